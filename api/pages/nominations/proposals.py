"""Pages for proposing: the open awards, the form for one award, and its review."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from datetime import date
from functools import partial
from secrets import token_hex
from typing import Any
from urllib.parse import urlencode

from starlette.concurrency import run_in_threadpool
from starlette.datastructures import FormData
from starlette.responses import RedirectResponse, Response

from api.pages.base.context import PageContext, SignedIn
from api.pages.base.form_handling import handle_submitted_form, save_form_draft, store_uploaded_files
from api.pages.base.forms import (
    PAPER_FIELD_PREFIX,
    AnyReceipt,
    ConfirmationNeeded,
    Form,
    FormError,
    FormErrors,
    RedisplayedForm,
    Review,
    parse_year,
    read_fields_collecting_errors,
    read_posted_form,
)
from api.pages.base.reviews import require_review_confirmed
from api.pages.nominations import proposal_facts
from api.pages.nominations.proposal_start import format_opening_year, render_proposal_start
from api.services.acts.openings import build_initial_nomination, choose_nomination_rulebook
from api.services.acts.printable_text import check_printable
from api.services.nominees import NomineeFinder, NomineeMatch, TypedNominee
from api.services.papers.of_nominations import NominationPaper, render_paper_for_draft_nomination
from api.services.papers.sources import Ending, Reader
from api.services.queries.allowances import AllowanceStatus, list_draft_allowances
from api.services.queries.explanations import EligibilityShown, build_eligibility_response, judge_eligibility_for_reader
from api.services.queries.open_awards import (
    AwardOpening,
    can_unit_still_propose,
    list_awards_open_to_unit_kind,
    list_awards_proposable_today,
)
from api.services.typed_proposals import (
    check_movement_and_year,
    fill_candidature_from_form,
    is_state_order_name_missing,
    lacks_occupation,
    suggest_fix_for_all_caps_name,
)
from api.services.visibility import check_visible, log_verdict_read, may_read_unit_data
from api.web.files import build_paper_or_page_response
from api.web.middleware.body_limit import accepts_uploads
from api.web.routing import create_page_router
from api.web.templating import build_case_url
from suyton.domain.authority import Role
from suyton.domain.decision.issue import calculate_prize
from suyton.domain.documents import DocumentReference
from suyton.domain.errors import DomainError, DossierIncomplete, PrizeUncertain, Unknown
from suyton.domain.merit import normalize_merit
from suyton.domain.names import slugify_name
from suyton.domain.nomination.appraisal import Evidence, Judgement, judge_nomination_eligibility
from suyton.domain.nomination.candidature import (
    Achievement,
    Candidature,
    check_candidature_dates,
    derive_achievement_year,
    fill_in_year,
    has_merit_year_just_begun,
    match_or_create_achievement_id,
    validate_candidature_get_route,
)
from suyton.domain.nomination.nomination import Nomination, build_nomination_id, check_dossier_complete
from suyton.domain.nomination.particulars import Honorific, requires_state_order
from suyton.domain.nomination.requests import Propose
from suyton.domain.record.eligibility import parse_needed_fact_code
from suyton.domain.record.fact_acts import Subject
from suyton.domain.record.identity import check_personal_details, describe_record, format_birth
from suyton.domain.record.record import INITIATIVE_SCOPES, Claim, Fact, Initiative, RatingLevel, SubjectRecord
from suyton.domain.record.suggestions import choose_ground_id
from suyton.domain.round.bloc_round import BlocRound
from suyton.domain.rules.rulebook import AwardRule, Rulebook
from suyton.domain.rules.terms import (
    NON_UNIT_SUBJECT_KINDS,
    CommendationKind,
    Ground,
    Measure,
    Occupation,
    Station,
    SubjectKind,
)
from suyton.domain.units.organisation import Province
from suyton.papers.merits import format_merit_citation, format_movement_summary

router = create_page_router()

DownloadLinks = Sequence[tuple[str, str]]
"""Pairs of URL and label."""


# --- open awards ---


class OpenAwards(AwardOpening):
    """Awards that a unit may propose now, in its bloc's round or at any time of year."""

    def build_form_url(self, award_id: str) -> str:
        return build_proposal_form_url(self.round, Candidature(self.unit_id, award_id, self.year, kind=self.kind))


def build_proposal_form_url(round_: BlocRound | None, candidature: Candidature) -> str:
    params = {"unit_id": candidature.unit_id, "award_id": candidature.award_id}
    if round_ is not None:
        return f"{build_case_url(round_.chain)}/proposal?{urlencode(params)}"
    return f"/proposals?{urlencode({'year': candidature.year, **params, 'kind': candidature.kind.value})}"


def list_proposable_awards(ctx: PageContext) -> list[OpenAwards]:
    found = list_awards_proposable_today(
        ctx.container.records, ctx.container.rulebooks, ctx.name_lookup, ctx.visibility, ctx.actor, ctx.now
    )
    return [OpenAwards(**vars(opening)) for opening in found]


# --- the form of one award -----------------------------------------------------------------------


@dataclass(frozen=True)
class AwardRequirements:
    """The requirements of an award on the chosen ground, and how the record meets them."""

    wanted: Candidature
    rule: AwardRule
    rulebook: Rulebook
    subjects: tuple[SubjectKind, ...]
    is_named: bool
    """True if the nominee's name is required, because the nominee cannot be the unit itself."""
    grounds: tuple[Ground, ...]
    papers: tuple[str, ...]
    people: tuple[Subject, ...]
    """The unit's subjects that have a record, to choose from."""
    initiatives: tuple[Initiative, ...]
    """The initiatives in the chosen subject's record."""
    achievements: tuple[Achievement, ...]
    """The unit's achievements from earlier nominations; empty for a commendation for merit."""
    eligibility: EligibilityShown
    prize_vnd: int
    allowances: Sequence[AllowanceStatus]
    facts: proposal_facts.FactQuestions
    standard_merit: str
    """The citation unless the unit writes its own; empty if the unit decides and prints the award itself."""


def _gather_award_requirements(
    ctx: PageContext, round_: BlocRound | None, candidature: Candidature, form: Form
) -> AwardRequirements:
    """Gather the award's requirements; raise AwardUnknown or RouteUnknown if the rules lack award or route."""
    venue, rulebook = _get_venue_and_rulebook(ctx, round_, candidature)
    rule = rulebook.award(candidature.award_id)
    subjects = rule.subjects_for(candidature.kind)
    if round_ is not None:  # a bloc ranks its units, and nobody within them
        subjects = tuple(one for one in subjects if one not in NON_UNIT_SUBJECT_KINDS)
    if candidature.subject_kind not in subjects:
        candidature = replace(candidature, subject_kind=subjects[0])
    fitting = tuple(
        one for one in rule.grounds if candidature.kind in one.kinds and candidature.subject_kind in one.subjects
    )
    records = ctx.container.database.subject_records
    people = records.subjects_of(candidature.unit_id)
    is_at_child = candidature.home_unit_id and may_read_unit_data(ctx.visibility, candidature.home_unit_id)
    at_home = records.subjects_of(candidature.home_unit_id) if is_at_child else people
    known = next((one for one in at_home if one.id == (candidature.subject_id or candidature.unit_id)), None)
    is_named = _needs_subject_name(rule, candidature)

    def judge(ground_id: str) -> tuple[Nomination, Judgement]:
        case = build_initial_nomination(replace(candidature, ground_id=ground_id), venue, rulebook, ctx.now)
        if is_named and not candidature.subject_name:  # nobody is named yet, and the unit's own record does not count
            nobody = SubjectRecord("", candidature.subject_kind, "", candidature.unit_id)
            return case, judge_nomination_eligibility(case, Evidence(nobody), rulebook, ctx.now)
        return case, judge_eligibility_for_reader(records, case, rulebook, ctx.now, ctx.visibility)

    if candidature.ground_id not in {one.id for one in fitting}:
        claim = Claim(rule.id, candidature.year, candidature.kind, on=ctx.today)
        candidature = replace(candidature, ground_id=choose_ground_id(judge("")[1].evidence.record, claim, rulebook))
    case, judgement = judge(candidature.ground_id)
    log_verdict_read(ctx.container.database, judgement.evidence.record, ctx.actor, ctx.now)
    unit_kind = ctx.name_lookup.unit_histories.get_history(candidature.unit_id).kind
    unworded = replace(case, merit="", is_school_year=rulebook.counts_school_years(candidature.kind, unit_kind))
    return AwardRequirements(
        candidature,
        rule,
        rulebook,
        subjects,
        is_named,
        fitting,
        rule.papers(candidature.kind, candidature.ground_id),
        people,
        records.record(known.id).initiatives if known else (),
        ()
        if candidature.kind is CommendationKind.MERIT
        else ctx.container.records.list_unit_achievements(candidature.unit_id),
        build_eligibility_response(case, judgement, ctx.container.wording, ctx.language),
        _estimate_prize_vnd(ctx, rule, rulebook, candidature),
        list_draft_allowances(ctx.container.database, _set_achievement_id(ctx, case)),
        proposal_facts.build_fact_questions(ctx, case, judgement, rulebook, form)
        if proposal_facts.may_declare_facts(ctx, candidature)
        else proposal_facts.FactQuestions(),
        "" if Station.UNIT_DECISION in rule.route(candidature.kind) else format_merit_citation(unworded),
    )


def _get_venue_and_rulebook(
    ctx: PageContext, round_: BlocRound | None, candidature: Candidature
) -> tuple[BlocRound | Province, Rulebook]:
    """Return the round or province in which the case would open, and its rulebook."""
    venue = round_ or ctx.container.records.get_province_of_unit(candidature.unit_id)
    return venue, choose_nomination_rulebook(ctx.container.rulebooks, candidature, venue, ctx.today)


def _needs_subject_name(rule: AwardRule, candidature: Candidature) -> bool:
    """Return whether the proposal must name a subject. Raises RouteUnknown.

    Outside its bloc, a unit cannot propose itself for an award that the bloc gives.
    """
    in_bloc = rule.route(candidature.kind)[0] is Station.BLOC
    return candidature.subject_kind in NON_UNIT_SUBJECT_KINDS or (in_bloc and not candidature.round_id)


def _set_achievement_id(ctx: PageContext, case: Nomination) -> Nomination:
    """Identify the typed achievement as proposing would, since a movement has allowances of its own."""
    if not case.achievement_name:
        return case
    typed = Candidature(case.unit_id, case.award_id, case.year, achievement_name=case.achievement_name)
    known = ctx.container.records.list_unit_achievements(case.unit_id)
    return replace(case, achievement_id=match_or_create_achievement_id(typed, known).achievement_id)


def _estimate_prize_vnd(ctx: PageContext, rule: AwardRule, rulebook: Rulebook, candidature: Candidature) -> int:
    """Estimate the prize at today's base wage; return 0 if it is uncertain."""
    try:
        order = candidature.particulars.state_order
        return calculate_prize(rule, candidature.subject_kind, rulebook, ctx.today, order)
    except PrizeUncertain:
        return 0


@router.get("/proposals")
def show_open_awards_or_form(
    ctx: SignedIn, year: int = 0, unit_id: str = "", award_id: str = "", kind: str = ""
) -> Response:
    """Help to choose an award, or with unit and award show the proposal form, prefilled from query parameters."""
    if not award_id or not _is_officer_of_active_unit(ctx, unit_id):
        return render_proposal_start(ctx, list_proposable_awards(ctx), build_proposal_form_url)
    typed = FormData({**ctx.query_params, "year": str(year), "kind": kind})
    return _render_form_with_saved_draft(ctx, None, Form(typed), unit_id, award_id)


@router.get("/rounds/{round_id}/proposal")
def show_round_proposal_form(round_id: str, ctx: SignedIn, unit_id: str = "", award_id: str = "") -> Response:
    """List the awards open in a round, or with unit and award show the proposal form."""
    round_ = ctx.get_visible_round(round_id)
    if not award_id or not _is_officer_of_active_unit(ctx, unit_id) or not can_unit_still_propose(round_, unit_id):
        open_in_round = [one for one in list_proposable_awards(ctx) if one.round and one.round.id == round_id]
        if len(open_in_round) == 1 and not award_id:
            return RedirectResponse(
                open_in_round[0].build_form_url(_pick_first_unproposed_award(ctx, open_in_round[0])), 303
            )
        return ctx.render_page(
            "nomination/openings.html", openings=open_in_round, format_year=partial(format_opening_year, ctx)
        )
    return _render_form_with_saved_draft(
        ctx, round_, Form(FormData({"ground_id": ctx.query_params.get("ground_id", "")})), unit_id, award_id
    )


def _pick_first_unproposed_award(ctx: PageContext, opening: OpenAwards) -> str:
    """Return the first award that the unit is not yet proposed for, or else the first of all."""
    unit, round_id = opening.unit_id, opening.round.id if opening.round else ""
    ids = {build_nomination_id(round_id, unit, rule.id): rule.id for rule in opening.awards}
    existing = ctx.container.records.find_nominations_by_id(ids)
    unproposed = (award for case, award in ids.items() if case not in existing)
    return next(unproposed, opening.awards[0].id)


def _render_form_with_saved_draft(
    ctx: PageContext, round_: BlocRound | None, form: Form, unit_id: str, award_id: str
) -> Response:
    candidature = parse_candidature(ctx, form, round_, unit_id, award_id)
    draft_id = ctx.query_params.get("draft_id", "")
    if not draft_id and (form.get_text("subject_kind") or candidature.achievement_id):
        draft_id = _choose_draft_id(ctx, round_, candidature, is_nominee_chosen=bool(form.get_text("subject_kind")))
    _set_form_draft_url_and_title(ctx, round_, candidature, draft_id)
    ctx.refusal = ctx.restore_form_draft()
    if ctx.refusal:
        candidature = parse_candidature(ctx, ctx.submitted_form, round_, unit_id, award_id)
    return _render_proposal_form(ctx, round_, candidature, draft_id)


def _choose_draft_id(
    ctx: PageContext, round_: BlocRound | None, chosen: Candidature, *, is_nominee_chosen: bool
) -> str:
    """Return the id of the latest draft for the chosen nominee and achievement, or else a new id."""
    for draft in ctx.saved_form_drafts:
        form = Form(FormData(list(draft.typed)))
        if draft.place != build_draft_url(round_, chosen, form.get_text("draft_id")):
            continue
        drafted = parse_candidature(ctx, form, round_, chosen.unit_id, chosen.award_id)
        is_same_nominee = not is_nominee_chosen or drafted.subject_id == chosen.subject_id
        if is_same_nominee and chosen.achievement_id in {"", drafted.achievement_id}:
            return form.get_text("draft_id")
    return token_hex(6)


def build_draft_url(round_: BlocRound | None, candidature: Candidature, draft_id: str) -> str:
    """Build the URL under which a draft is saved. The id keeps apart the drafts for one award."""
    url = build_proposal_form_url(round_, candidature)
    return f"{url}&{urlencode({'draft_id': draft_id})}" if draft_id else url


def _is_officer_of_active_unit(ctx: PageContext, unit_id: str) -> bool:
    return ctx.actor.holds(Role.UNIT_OFFICER, unit_id, ctx.now) and ctx.name_lookup.is_unit_active(unit_id)


def _render_proposal_form(ctx: PageContext, round_: BlocRound | None, wanted: Candidature, draft_id: str) -> Response:
    requirements = _gather_award_requirements(ctx, round_, wanted, ctx.submitted_form)
    unit_kind = ctx.name_lookup.unit_histories.get_history(wanted.unit_id).kind
    cut_off = requirements.rule.cut_off_for(wanted.kind, unit_kind)
    movement = replace(wanted, achievement_id=slugify_name(wanted.achievement_name) or wanted.achievement_id)
    return ctx.render_page(
        "nomination/proposal.html",
        round=round_,
        asked=requirements,
        drafts=build_links_to_unsigned_papers(round_, requirements.wanted, draft_id),
        wanted=requirements.wanted,
        goes_to=get_first_reviewing_body_name(ctx, round_, requirements),
        here=build_proposal_form_url(round_, wanted).partition("?")[0],
        draft_id=draft_id,
        movement_summary=_find_movement_summary(ctx, wanted),
        parse_fact_code=parse_needed_fact_code,
        describe_fact=partial(proposal_facts.describe_fact, ctx),
        rating_levels=tuple(RatingLevel),
        initiative_scopes=INITIATIVE_SCOPES,
        occupations=tuple(Occupation),
        honorifics=tuple(Honorific),
        for_foreigners=requirements.rule.requires(Measure.FOREIGNER),
        asks_for_year=wanted.kind is not CommendationKind.MERIT
        and wanted.year != derive_achievement_year(wanted.stated_last_day, ctx.today),
        is_year_just_begun=has_merit_year_just_begun(wanted.kind, wanted.achievement_period[1], ctx.today),
        asks_for_order=requires_state_order(requirements.rule),
        state_orders=[(one, one) for one in requirements.rule.orders],
        namesakes=_list_namesake_options(ctx, round_, wanted),
        reads_record=may_read_unit_data(ctx.visibility, wanted.record_unit_id),
        printed=_format_printed_name(ctx, wanted),
        last_day=cut_off.day_of(wanted.year) if cut_off else ctx.container.database.movements.find_last_day(movement),
        year_name=ctx.format_award_year(wanted.year, requirements.rulebook.counts_school_years(wanted.kind, unit_kind)),
        within=_build_member_proposal_url(requirements.rule, wanted) if round_ else "",
        others=OpenAwards(
            wanted.unit_id,
            wanted.year,
            wanted.kind,
            list_awards_open_to_unit_kind(
                unit_kind,
                requirements.rulebook,
                wanted.kind,
                in_bloc=round_ is not None,
            ),
            round_,
        ),
    )


def _find_movement_summary(ctx: PageContext, candidature: Candidature) -> str:
    """Word the unit's result in the named movement, if the unit itself is the nominee."""
    if candidature.kind is CommendationKind.MOVEMENT and not candidature.is_within_unit:
        with suppress(Unknown):
            movement = ctx.container.database.movements.get_movement(candidature.achievement_id)
            return format_movement_summary(movement, candidature.record_unit_id)
    return ""


def _build_member_proposal_url(rule: AwardRule, candidature: Candidature) -> str:
    """Build the form's URL for a person or group within the unit; empty if not allowed."""
    if True not in rule.ways(candidature.kind):
        return ""
    return build_proposal_form_url(
        None, Candidature(candidature.unit_id, rule.id, candidature.year, kind=candidature.kind)
    )


# --- papers generated before submission ---


@router.get("/proposals/papers/{paper}.{ending}")
def download_paper_to_sign(
    paper: NominationPaper,
    ending: Ending,
    ctx: SignedIn,
    unit_id: str,
    award_id: str,
    year: int = 0,
    kind: str = "",
    round_id: str = "",
    draft_id: str = "",
) -> Response:
    """Generate the submission letter or report from the form's draft, to sign and upload."""
    check_visible(_is_officer_of_active_unit(ctx, unit_id), "unit", unit_id)
    round_ = ctx.get_visible_round(round_id) if round_id else None
    form = Form(FormData({"year": str(year or ctx.year), "kind": kind}))
    _set_form_draft_url_and_title(ctx, round_, parse_candidature(ctx, form, round_, unit_id, award_id), draft_id)
    if draft := ctx.restore_form_draft():
        form = draft.form
    candidature = parse_candidature(ctx, form, round_, unit_id, award_id)
    before_sending = ctx.container.acts.openings.preview_nomination
    try:
        case = before_sending(ctx.actor, candidature, form.get_text("summary"))
    except DomainError as error:
        papers = draft.papers if draft else ()
        ctx.refusal = RedisplayedForm(ctx.format_domain_error(error), form, 422, papers=papers)
        return _render_proposal_form(ctx, round_, candidature, draft_id)
    reader = Reader(ctx.actor, ctx.now, ctx.visibility)
    return build_paper_or_page_response(
        render_paper_for_draft_nomination(ctx.container.papers, case, paper, ending, reader)
    )


def build_links_to_unsigned_papers(
    round_: BlocRound | None, candidature: Candidature, draft_id: str
) -> Mapping[str, DownloadLinks]:
    """Return download links by kind of paper. Each link first saves the form as a draft."""
    params = {"unit_id": candidature.unit_id, "award_id": candidature.award_id, "year": candidature.year}
    params |= {"draft_id": draft_id} if draft_id else {}
    route_params = {"round_id": round_.id} if round_ else {"kind": candidature.kind.value}
    form_url = build_proposal_form_url(round_, candidature).partition("?")[0]

    def build_download_url(paper: str, ending: str) -> str:
        paper_url = f"/proposals/papers/{paper}.{ending}?{urlencode({**params, **route_params})}"
        return f"{form_url}?{urlencode({'then': paper_url})}"

    return {
        paper.value: [(build_download_url(paper, "docx"), "Word"), (build_download_url(paper, "pdf"), "PDF")]
        for paper in NominationPaper
    }


# --- submission ---


@router.post("/proposals")
@accepts_uploads
async def propose_outside_bloc(ctx: SignedIn) -> Response:
    return await _submit_proposal_form(ctx, None)


@router.post("/rounds/{round_id}/proposal")
@accepts_uploads
async def propose_in_bloc(round_id: str, ctx: SignedIn) -> Response:
    return await _submit_proposal_form(ctx, await run_in_threadpool(ctx.get_visible_round, round_id))


async def _submit_proposal_form(ctx: PageContext, round_: BlocRound | None) -> Response:
    """Handle the form. The query parameter `award_id` moves what was typed to another award's form."""
    posted = await read_posted_form(ctx.request)
    award_id, draft_id = ctx.query_params.get("award_id") or posted.get_text("award_id"), posted.get_text("draft_id")
    candidature = await run_in_threadpool(parse_candidature, ctx, posted, round_, posted.get_text("unit_id"), award_id)
    old_draft_url = build_draft_url(round_, replace(candidature, award_id=posted.get_text("award_id")), draft_id)
    if award_id != posted.get_text("award_id"):
        draft_id = token_hex(6)  # so that it overwrites no draft for the new award
    _set_form_draft_url_and_title(ctx, round_, candidature, draft_id)

    async def validate_and_propose(form: Form) -> AnyReceipt:
        uploads = await store_uploaded_files(ctx, form)
        papers = tuple(one for one in uploads if one.kind != proposal_facts.EVIDENCE_PAPER)
        if form.get_text("review") == "look":
            await run_in_threadpool(save_form_draft, ctx, form)
            if old_draft_url != ctx.form_draft_path:
                drafts = ctx.container.database.form_drafts
                await run_in_threadpool(drafts.delete_draft, ctx.actor.account_id, old_draft_url, form.act_name)
            raise ConfirmationNeeded
        is_sudden = candidature.kind is CommendationKind.SUDDEN
        readers: dict[str, Callable[[], Any]] = {
            "subject_name": lambda: _check_subject_name(ctx, round_, candidature, form),
            "same_as": lambda: _check_namesake_answered(ctx, round_, candidature, form),
            "achievement": lambda: is_sudden and form.require_text("achievement"),
            "occupation": lambda: require_individual_occupation(candidature),
            "state_order": lambda: require_state_order_field(candidature, _get_award_rule(ctx, round_, candidature)),
            "achieved_from": lambda: form.parse_optional_date("achieved_from"),
            "achieved_to": lambda: form.parse_optional_date("achieved_to"),
            "summary": lambda: form.require_text("summary"),
            "facts": lambda: proposal_facts.read_declared_facts(ctx, form, candidature),
        }
        if form.asks_for_review:
            readers["papers"] = lambda: _check_required_papers(ctx, round_, papers, candidature)
        values = await run_in_threadpool(read_fields_collecting_errors, readers)
        facts = values["facts"]
        wanted = proposal_facts.add_declared_initiatives(candidature, facts)
        await require_review_confirmed(ctx, form, partial(_validate_and_build_review, ctx, round_, wanted, form, facts))
        return await ctx.container.acts.openings.propose_nomination(
            ctx.actor,
            form.idempotency_key,
            wanted,
            values["summary"],
            papers,
            allowance_reason=form.get_text("allowance_reason"),
            facts=tuple(facts.values()),
            evidence=proposal_facts.choose_evidence(uploads),
        )

    return await handle_submitted_form(
        ctx,
        validate_and_propose,
        redirect_to=build_case_url(f"nomination:{candidature.nomination_id}"),
        render_form=partial(_render_proposal_form, ctx, round_, candidature, draft_id),
    )


def _validate_and_build_review(
    ctx: PageContext, round_: BlocRound | None, wanted: Candidature, form: Form, facts: Mapping[str, Fact]
) -> Review:
    """Build the proposal's review; raise the DomainError that submitting it would raise, if any."""
    summary = form.get_text("summary")
    check_printable(ctx.container.papers.renderer.check_printable, Propose(ctx.actor, summary), wanted)
    requirements = _gather_award_requirements(ctx, round_, wanted, form)
    check_candidature_dates(wanted, ctx.today)
    check_personal_details(wanted.subject_kind, wanted.birth, wanted.staff_number, ctx.today)
    validate_candidature_get_route(wanted, requirements.rule)
    check_movement_and_year(ctx.container.database, wanted, requirements.rule, ctx.today)
    return Review(tuple(_list_review_rows(ctx, round_, wanted, requirements, summary, facts)))


def _check_required_papers(
    ctx: PageContext, round_: BlocRound | None, papers: tuple[DocumentReference, ...], candidature: Candidature
) -> None:
    rule = _get_award_rule(ctx, round_, candidature)
    try:
        check_dossier_complete(rule, papers, candidature.kind, candidature.ground_id)
    except DossierIncomplete as error:
        kinds = error.facts["missing"].split(", ")
        raise FormErrors([FormError("paper_missing", PAPER_FIELD_PREFIX + one) for one in kinds]) from None


def require_state_order_field(candidature: Candidature, rule: AwardRule) -> None:
    if is_state_order_name_missing(candidature, rule):
        raise FormError("missing", "state_order")


def _set_form_draft_url_and_title(
    ctx: PageContext, round_: BlocRound | None, candidature: Candidature, draft_id: str
) -> None:
    """Set the URL and the title under which the form's draft is saved."""
    nominee = candidature.subject_name or ctx.name_lookup.get_unit_name(candidature.unit_id)
    ctx.form_draft_path = build_draft_url(round_, candidature, draft_id)
    ctx.about = f"{ctx.get_label('award_short', candidature.award_id)}, {nominee}"


def _list_review_rows(
    ctx: PageContext,
    round_: BlocRound | None,
    candidature: Candidature,
    requirements: AwardRequirements,
    summary: str,
    facts: Mapping[str, Fact],
) -> Iterator[tuple[str, str]]:
    ground = next((one for one in requirements.grounds if one.id == candidature.ground_id), None)
    yield ctx.say("page.proposal.whom"), _format_printed_name(ctx, candidature)
    award = candidature.particulars.state_order or ctx.get_label("award", candidature.award_id)
    yield ctx.say("page.award"), award
    yield ctx.say("page.year"), str(candidature.year)
    if ground:
        yield ctx.say("page.proposal.ground"), ctx.get_localized_name(ground)
    yield from _list_optional_review_rows(ctx, candidature, requirements)
    yield ctx.say("page.nomination.summary"), summary
    if requirements.standard_merit:
        yield ctx.get_label("field", "merit"), candidature.merit or requirements.standard_merit
    for fact in facts.values():
        yield ctx.say("page.declare.declared"), proposal_facts.describe_fact(ctx, fact)
    if answer := requirements.facts.answer_if_confirmed:
        yield ctx.say("page.declare.if_confirmed"), ctx.get_label("answer", answer)
    else:
        yield ctx.say("page.proposal.verdict"), ctx.get_label("answer", requirements.eligibility.answer)
    if requirements.prize_vnd:
        yield ctx.say("page.proposal.prize"), ctx.say("page.proposal.vnd", vnd=requirements.prize_vnd)
    yield ctx.say("page.proposal.goes_to"), get_first_reviewing_body_name(ctx, round_, requirements)


def _list_optional_review_rows(
    ctx: PageContext, candidature: Candidature, requirements: AwardRequirements
) -> Iterator[tuple[str, str]]:
    if candidature.home_unit_id:
        yield ctx.say("page.identity.home_unit"), ctx.name_lookup.get_unit_name(candidature.home_unit_id)
    for field, value in (("birth", format_birth(candidature.birth)), ("staff_number", candidature.staff_number)):
        if value:
            yield ctx.get_label("field", field), value
    if candidature.occupation:
        yield ctx.say("page.proposal.occupation"), ctx.get_label("occupation", candidature.occupation)
    if candidature.achievement_name:
        yield ctx.say("page.proposal.achievement"), candidature.achievement_name
    if candidature.achieved_from:
        days = dict.fromkeys(filter(None, candidature.achievement_period))
        yield ctx.say("page.proposal.period"), " – ".join(map(ctx.format_day, days))
    if used := [one.name for one in requirements.initiatives if one.id in candidature.initiatives]:
        yield ctx.say("page.proposal.initiatives"), "; ".join(used)


def _format_printed_name(ctx: PageContext, candidature: Candidature) -> str:
    unit = ctx.name_lookup.get_unit_name(candidature.unit_id)
    return candidature.particulars.line(candidature.subject_name, unit)


def get_first_reviewing_body_name(ctx: PageContext, round_: BlocRound | None, requirements: AwardRequirements) -> str:
    if round_ is not None:
        return ctx.name_lookup.get_bloc_name(round_.bloc_id)
    first = requirements.rule.route(requirements.wanted.kind, within=requirements.is_named)[0]
    if first is Station.APPRAISAL:
        return ctx.container.records.get_province_of_unit(requirements.wanted.unit_id).standing_body_name
    return ctx.get_label("station", first)


def _get_award_rule(ctx: PageContext, round_: BlocRound | None, candidature: Candidature) -> AwardRule:
    return _get_venue_and_rulebook(ctx, round_, candidature)[1].award(candidature.award_id)


def _check_subject_name(ctx: PageContext, round_: BlocRound | None, candidature: Candidature, form: Form) -> None:
    check_name_not_all_caps(candidature, form)
    if not candidature.subject_name and _needs_subject_name(_get_award_rule(ctx, round_, candidature), candidature):
        raise FormError("missing", "subject_name")


def check_name_not_all_caps(candidature: Candidature, form: Form) -> None:
    """Raise FormError for a name in capitals, unless a record supplies its spelling."""
    if better := suggest_fix_for_all_caps_name(candidature, form.get_text("subject_name")):
        raise FormError("in_capitals", "subject_name", better=better)


def require_individual_occupation(candidature: Candidature) -> None:
    """Raise FormError if an individual has no occupation: the yearly statistics need it."""
    if lacks_occupation(candidature):
        raise FormError("missing", "occupation")


def parse_candidature(
    ctx: PageContext, form: Form, round_: BlocRound | None, unit_id: str, award_id: str
) -> Candidature:
    """Build a candidature from a possibly incomplete form, with defaults for unrecognised choices.

    Raises Unknown if the user may not read the unit's record, which the form would reveal.
    """
    check_visible(may_read_unit_data(ctx.visibility, unit_id), "unit", unit_id)
    base = Candidature(
        unit_id=unit_id,
        award_id=award_id,
        year=round_.year if round_ else parse_year(form.get_text("year")),
        round_id=round_.id if round_ else "",
        initiatives=form.get_all_values("initiatives"),
        achieved_from=_read_day_if_valid(form, "achieved_from"),
        achieved_to=_read_day_if_valid(form, "achieved_to"),
        merit=_read_own_merit(form),
    )
    match = _match_nominee(ctx, round_, base, form.get_fields_with_prefix(""))
    return match.apply_answer(form.get_text("same_as")) or match.as_new


def _read_day_if_valid(form: Form, field: str) -> date | None:
    with suppress(FormError):  # submitting the form reports it
        return form.parse_optional_date(field)
    return None


def _read_own_merit(form: Form) -> str:
    """Return the citation if the user changed it. The standard one keeps following the other fields."""
    merit = normalize_merit(form.get_text("merit"))
    return "" if merit == form.get_text("standard_merit") else merit


def _match_nominee(
    ctx: PageContext, round_: BlocRound | None, base: Candidature, fields: Mapping[str, str]
) -> NomineeMatch:
    database = ctx.container.database
    typed = fill_candidature_from_form(database, replace(base, subject_id="", home_unit_id=""), fields)
    typed = fill_in_year(typed, ctx.today, ctx.year)
    if not typed.subject_name:
        return NomineeMatch(typed)
    finder = NomineeFinder(
        database,
        ctx.name_lookup.unit_histories,
        ctx.actor,
        base.unit_id,
        {base.award_id: _get_award_rule(ctx, round_, typed)},
        ctx.now,
    )
    return finder.find_one(TypedNominee(typed, states_workplace=False))


def _list_namesake_options(
    ctx: PageContext, round_: BlocRound | None, candidature: Candidature
) -> list[tuple[str, str]]:
    """List the answers to “Who is meant?”, if the typed name is on record.

    “Somebody else” is the id of the new record, so that sending the form twice creates only one.
    """
    fields = ctx.refusal.form.get_fields_with_prefix("") if ctx.refusal else ctx.query_params
    match = _match_nominee(ctx, round_, candidature, fields)
    options = [(record.id, describe_record(record)) for record in match.namesakes]
    return options and [*options, (match.as_new.subject_id, ctx.say("page.identity.somebody_else"))]


def _check_namesake_answered(ctx: PageContext, round_: BlocRound | None, candidature: Candidature, form: Form) -> None:
    match = _match_nominee(ctx, round_, candidature, form.get_fields_with_prefix(""))
    if match.apply_answer(form.get_text("same_as")) is None:
        raise FormError("namesake_unanswered", "same_as")

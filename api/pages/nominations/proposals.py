"""Pages for proposing: the open awards, the form for one award, and its review."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Any
from urllib.parse import urlencode

from starlette.concurrency import run_in_threadpool
from starlette.datastructures import FormData
from starlette.responses import RedirectResponse, Response

from api.pages.base.context import PageContext, SignedIn
from api.pages.base.form_handling import handle_submitted_form, save_form_draft, store_files
from api.pages.base.forms import (
    PAPER_FIELD,
    AnyReceipt,
    ConfirmationNeeded,
    Form,
    FormError,
    FormErrors,
    Refusal,
    Review,
    parse_year,
    read_all,
    read_posted_form,
)
from api.pages.base.reviews import check_reviewed
from api.services.acts.openings import choose_nomination_rulebook, draft_nomination
from api.services.acts.printable_text import check_printable
from api.services.papers.of_nominations import NominationPaper, render_unsent_paper
from api.services.papers.sources import Ending, Reader
from api.services.queries.explanations import (
    EligibilityShown,
    build_eligibility_response,
    judge_for_reader,
)
from api.services.queries.open_awards import (
    AwardOpening,
    list_award_openings,
    list_unit_awards,
    may_propose,
)
from api.services.typed_proposals import (
    fill_candidature,
    lacks_occupation,
    lacks_state_order,
    suggest_spelling,
)
from api.services.visibility import check_visible, may_read
from api.web.files import send_paper
from api.web.middleware.body_limit import takes_files
from api.web.routing import page_router
from api.web.templating import case_address
from suyton.domain.authority import Role
from suyton.domain.decision.issue import calculate_prize
from suyton.domain.documents import DocumentReference
from suyton.domain.errors import DomainError, DossierIncomplete, PrizeUncertain
from suyton.domain.names import is_same_name, strip_namesake_suffix
from suyton.domain.nomination.candidature import (
    Achievement,
    Candidature,
    check_dated,
    resolve_candidature_route,
)
from suyton.domain.nomination.nomination import check_dossier, nomination_id
from suyton.domain.nomination.particulars import (
    Honorific,
    asks_for_order,
)
from suyton.domain.nomination.requests import Propose
from suyton.domain.record.keeping import Subject
from suyton.domain.record.record import Initiative
from suyton.domain.round.bloc_round import BlocRound
from suyton.domain.rules.rulebook import AwardRule, Rulebook
from suyton.domain.rules.terms import (
    NEVER_THE_UNIT,
    CommendationKind,
    Ground,
    Occupation,
    Station,
    SubjectKind,
)
from suyton.domain.units.organisation import Province

router = page_router()

Drafts = Sequence[tuple[str, str]]
"""Pairs of URL and label for the papers that the service generates."""


# --- open awards ---


class OpenAwards(AwardOpening):
    """An opening with links to its proposal forms."""

    def address(self, award_id: str) -> str:
        """Return the URL of the proposal form for one of the awards."""
        return proposal_form_url(
            self.round, Candidature(self.unit_id, award_id, self.year, kind=self.kind)
        )


def proposal_form_url(round_: BlocRound | None, wanted: Candidature) -> str:
    """Return the URL of the proposal form for a unit, award and kind of commendation."""
    params = {"unit_id": wanted.unit_id, "award_id": wanted.award_id}
    if round_ is not None:
        return f"{case_address(round_.chain)}/proposal?{urlencode(params)}"
    return f"/proposals?{urlencode({'year': wanted.year, **params, 'kind': wanted.kind.value})}"


def openings(ctx: PageContext) -> list[OpenAwards]:
    """List the awards that the user's units may propose today, bloc rounds first."""
    found = list_award_openings(
        ctx.container.records,
        ctx.container.rulebooks,
        ctx.names,
        ctx.visibility,
        ctx.actor,
        ctx.now,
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
    """Whether a subject's name is required, because the subject cannot be the unit itself."""
    grounds: tuple[Ground, ...]
    papers: tuple[str, ...]
    people: tuple[Subject, ...]
    """The unit's subjects that have a record, to choose from."""
    has_namesake: bool
    """Whether a subject on record has the typed name."""
    initiatives: tuple[Initiative, ...]
    """The initiatives in the chosen subject's record."""
    achievements: tuple[Achievement, ...]
    """The unit's achievements from earlier nominations; empty for a commendation for merit."""
    eligibility: EligibilityShown
    prize_vnd: int


def _gather_requirements(
    ctx: PageContext, round_: BlocRound | None, wanted: Candidature
) -> AwardRequirements:
    """Collect the data for the proposal form. Raises AwardUnknown or RouteUnknown."""
    where, rulebook = _find_venue_and_rulebook(ctx, round_, wanted)
    rule = rulebook.award(wanted.award_id)
    subjects = rule.subjects_for(wanted.kind)
    if round_ is not None:  # a bloc ranks its units, and nobody within them
        subjects = tuple(one for one in subjects if one not in NEVER_THE_UNIT)
    if wanted.subject_kind not in subjects:
        wanted = replace(wanted, subject_kind=subjects[0])
    fitting = tuple(
        one
        for one in rule.grounds
        if wanted.kind in one.kinds and wanted.subject_kind in one.subjects
    )
    if wanted.ground_id not in {one.id for one in fitting}:
        wanted = replace(wanted, ground_id=fitting[0].id if fitting else "")
    records = ctx.container.database.subject_records
    people = records.subjects_of(wanted.unit_id)
    known = next((one for one in people if one.id == (wanted.subject_id or wanted.unit_id)), None)
    case = draft_nomination(wanted, where, rulebook, ctx.now)
    judgement = judge_for_reader(records, case, rulebook, ctx.now, ctx.visibility)
    return AwardRequirements(
        wanted,
        rule,
        rulebook,
        subjects,
        _is_named(rule, wanted),
        fitting,
        rule.papers(wanted.kind, wanted.ground_id),
        people,
        any(_are_namesakes(one.name, wanted.subject_name) for one in people),
        records.record(known.id).initiatives if known else (),
        ()
        if wanted.kind is CommendationKind.MERIT
        else ctx.container.records.achievements_of(wanted.unit_id),
        build_eligibility_response(case, judgement, ctx.container.wording, ctx.language),
        _prize(ctx, rule, rulebook, wanted),
    )


def _are_namesakes(one: str, other: str) -> bool:
    return is_same_name(strip_namesake_suffix(one), strip_namesake_suffix(other))


def _find_venue_and_rulebook(
    ctx: PageContext, round_: BlocRound | None, wanted: Candidature
) -> tuple[BlocRound | Province, Rulebook]:
    """Return the round or province in which the case would open, and its rulebook."""
    where = round_ or ctx.container.records.province_of(wanted.unit_id)
    return where, choose_nomination_rulebook(ctx.container.rulebooks, wanted, where, ctx.today)


def _is_named(rule: AwardRule, wanted: Candidature) -> bool:
    """Return whether the proposal must name a subject. Raises RouteUnknown.

    Outside its bloc, a unit cannot propose itself for an award that the bloc gives.
    """
    in_bloc = rule.route(wanted.kind)[0] is Station.BLOC
    return wanted.subject_kind in NEVER_THE_UNIT or (in_bloc and not wanted.round_id)


def _prize(ctx: PageContext, rule: AwardRule, rulebook: Rulebook, wanted: Candidature) -> int:
    """Return the prize in whole VND at today's base wage, or 0 if it is uncertain."""
    try:
        order = wanted.particulars.state_order
        return calculate_prize(rule, wanted.subject_kind, rulebook, ctx.today, order)
    except PrizeUncertain:
        return 0


@router.get("/proposals")
def list_open_awards(
    ctx: SignedIn, year: int = 0, unit_id: str = "", award_id: str = "", kind: str = ""
) -> Response:
    """List the open awards, or with unit and award show the form for a proposal outside a bloc.

    Query parameters prefill the form.
    """
    if not award_id or not _is_unit_officer(ctx, unit_id):
        return ctx.page("nomination/openings.html", openings=openings(ctx))
    typed = FormData({**ctx.asked, "year": str(year or ctx.year), "kind": kind})
    return _open_form(ctx, None, Form(typed), unit_id, award_id)


@router.get("/rounds/{round_id}/proposal")
def show_bloc_proposal(
    round_id: str, ctx: SignedIn, unit_id: str = "", award_id: str = ""
) -> Response:
    """List the awards open in a round, or with unit and award show the proposal form."""
    round_ = ctx.find_round(round_id)
    if not award_id or not _is_unit_officer(ctx, unit_id) or not may_propose(round_, unit_id):
        here = [one for one in openings(ctx) if one.round and one.round.id == round_id]
        if len(here) == 1 and not award_id:
            return RedirectResponse(here[0].address(_first_unproposed_award(ctx, here[0])), 303)
        return ctx.page("nomination/openings.html", openings=here)
    return _open_form(ctx, round_, Form(FormData()), unit_id, award_id)


def _first_unproposed_award(ctx: PageContext, opening: OpenAwards) -> str:
    """Return the first award for which the unit itself is not yet proposed, else the first."""
    unit, round_id = opening.unit_id, opening.round.id if opening.round else ""
    ids = {nomination_id(round_id, unit, rule.id): rule.id for rule in opening.awards}
    there = ctx.container.records.nominations_by_id(ids)
    left = (award for case, award in ids.items() if case not in there)
    return next(left, opening.awards[0].id)


def _open_form(
    ctx: PageContext, round_: BlocRound | None, typed: Form, unit_id: str, award_id: str
) -> Response:
    """Render the proposal form, restoring a saved draft if there is one."""
    wanted = read_candidature(ctx, typed, round_, unit_id, award_id)
    _set_draft_location(ctx, round_, wanted)
    ctx.refusal = ctx.begun()
    if ctx.refusal:
        wanted = read_candidature(ctx, ctx.sent, round_, unit_id, award_id)
    return _render_proposal_form(ctx, round_, wanted)


def _is_unit_officer(ctx: PageContext, unit_id: str) -> bool:
    return ctx.actor.holds(Role.UNIT_OFFICER, unit_id, ctx.now) and ctx.names.is_active(unit_id)


def _render_proposal_form(
    ctx: PageContext, round_: BlocRound | None, wanted: Candidature
) -> Response:
    requirements = _gather_requirements(ctx, round_, wanted)
    cut_off = requirements.rule.cut_off_for(wanted.kind)
    return ctx.page(
        "nomination/proposal.html",
        round=round_,
        asked=requirements,
        drafts=papers_to_sign(round_, requirements.wanted),
        wanted=requirements.wanted,
        goes_to=goes_to(ctx, round_, requirements),
        here=proposal_form_url(round_, wanted).partition("?")[0],
        occupations=tuple(Occupation),
        honorifics=tuple(Honorific),
        asks_for_order=asks_for_order(requirements.rule),
        state_orders=[(one, one) for one in requirements.rule.orders],
        printed=_name_on_paper(ctx, wanted),
        last_day=cut_off.day_of(wanted.year) if cut_off else None,
        within=_within(requirements.rule, wanted) if round_ else "",
        others=OpenAwards(
            wanted.unit_id,
            wanted.year,
            wanted.kind,
            list_unit_awards(
                ctx.names.histories.of(wanted.unit_id).kind,
                requirements.rulebook,
                wanted.kind,
                in_bloc=round_ is not None,
            ),
            round_,
        ),
    )


def _within(rule: AwardRule, wanted: Candidature) -> str:
    """Return the form's URL for a subject within the unit, whom the bloc does not rank."""
    if True not in rule.ways(wanted.kind):
        return ""
    return proposal_form_url(
        None, Candidature(wanted.unit_id, rule.id, wanted.year, kind=wanted.kind)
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
) -> Response:
    """Generate the submission letter or report from the form's draft, to sign and upload."""
    check_visible(_is_unit_officer(ctx, unit_id), "unit", unit_id)
    round_ = ctx.find_round(round_id) if round_id else None
    typed = Form(FormData({"year": str(year or ctx.year), "kind": kind}))
    _set_draft_location(ctx, round_, read_candidature(ctx, typed, round_, unit_id, award_id))
    if begun := ctx.begun():
        typed = begun.form
    wanted = read_candidature(ctx, typed, round_, unit_id, award_id)
    before_sending = ctx.container.acts.openings.before_sending
    try:
        case = before_sending(ctx.actor, wanted, typed.text("summary"))
    except DomainError as lacking:
        papers = begun.papers if begun else ()
        ctx.refusal = Refusal(ctx.refused(lacking), typed, 422, papers=papers)
        return _render_proposal_form(ctx, round_, wanted)
    reader = Reader(ctx.actor, ctx.now, ctx.visibility)
    return send_paper(render_unsent_paper(ctx.container.papers, case, paper, ending, reader))


def papers_to_sign(round_: BlocRound | None, wanted: Candidature) -> Mapping[str, Drafts]:
    """Return download links by kind of paper. Each link first saves the form as a draft."""
    params = {"unit_id": wanted.unit_id, "award_id": wanted.award_id, "year": wanted.year}
    place = {"round_id": round_.id} if round_ else {"kind": wanted.kind.value}
    here = proposal_form_url(round_, wanted).partition("?")[0]

    def way(paper: str, ending: str) -> str:
        address = f"/proposals/papers/{paper}.{ending}?{urlencode({**params, **place})}"
        return f"{here}?{urlencode({'then': address})}"

    return {
        paper.value: [(way(paper, "docx"), "Word"), (way(paper, "pdf"), "PDF")]
        for paper in NominationPaper
    }


# --- submission ---


@router.post("/proposals")
@takes_files
async def propose_outside(ctx: SignedIn) -> Response:
    """Submit a proposal whose route does not start in a bloc."""
    return await _send_proposal(ctx, None)


@router.post("/rounds/{round_id}/proposal")
@takes_files
async def propose_in_bloc(round_id: str, ctx: SignedIn) -> Response:
    """Submit a proposal to the bloc."""
    return await _send_proposal(ctx, await run_in_threadpool(ctx.find_round, round_id))


async def _send_proposal(ctx: PageContext, round_: BlocRound | None) -> Response:
    typed = await read_posted_form(ctx.request)
    candidature = await run_in_threadpool(
        read_candidature, ctx, typed, round_, typed.text("unit_id"), typed.text("award_id")
    )

    _set_draft_location(ctx, round_, candidature)

    async def doing(form: Form) -> AnyReceipt:
        papers = await store_files(ctx, form)
        if form.text("review") == "look":
            await run_in_threadpool(save_form_draft, ctx, form)
            raise ConfirmationNeeded
        is_sudden = candidature.kind is CommendationKind.SUDDEN
        readers: dict[str, Callable[[], Any]] = {
            "subject_name": lambda: _check_named(ctx, round_, candidature, form),
            "achievement": lambda: is_sudden and form.needed("achievement"),
            "occupation": lambda: check_occupation(candidature),
            "state_order": lambda: check_order(candidature, _rule(ctx, round_, candidature)),
            "achieved_from": lambda: form.optional_day("achieved_from"),
            "achieved_to": lambda: form.optional_day("achieved_to"),
            "summary": lambda: form.needed("summary"),
        }
        if form.asks_for_review:
            readers["papers"] = lambda: _check_papers(ctx, round_, papers, candidature)
        read = await run_in_threadpool(read_all, readers)
        dated = replace(
            candidature, achieved_from=read["achieved_from"], achieved_to=read["achieved_to"]
        )
        await check_reviewed(ctx, form, partial(_review, ctx, round_, dated, read["summary"]))
        return await ctx.container.acts.openings.propose(
            ctx.actor, form.key, dated, read["summary"], papers
        )

    return await handle_submitted_form(
        ctx,
        doing,
        then=case_address(f"nomination:{candidature.nomination_id}"),
        again=partial(_render_proposal_form, ctx, round_, candidature),
    )


def _review(
    ctx: PageContext, round_: BlocRound | None, wanted: Candidature, summary: str
) -> Review:
    """Describe the proposal; raise the DomainError that sending it would meet."""
    check_printable(
        ctx.container.papers.renderer.check_printable, Propose(ctx.actor, summary), wanted
    )
    requirements = _gather_requirements(ctx, round_, wanted)
    check_dated(wanted, ctx.today)
    resolve_candidature_route(wanted, requirements.rule)
    return Review(tuple(_list_review_rows(ctx, round_, wanted, requirements, summary)))


def _check_papers(
    ctx: PageContext,
    round_: BlocRound | None,
    papers: tuple[DocumentReference, ...],
    wanted: Candidature,
) -> None:
    """Raise FormErrors with one error for each missing paper."""
    rule = _rule(ctx, round_, wanted)
    try:
        check_dossier(rule, papers, wanted.kind, wanted.ground_id)
    except DossierIncomplete as lacking:
        kinds = lacking.facts["missing"].split(", ")
        raise FormErrors([FormError("paper_missing", PAPER_FIELD + one) for one in kinds]) from None


def check_order(wanted: Candidature, rule: AwardRule) -> None:
    """Raise FormError if the award needs the name of a state order and none is given."""
    if lacks_state_order(wanted, rule):
        raise FormError("missing", "state_order")


def _set_draft_location(ctx: PageContext, round_: BlocRound | None, wanted: Candidature) -> None:
    """Set the URL and the title under which the form's draft is saved."""
    whom = wanted.subject_name or ctx.names.unit(wanted.unit_id)
    ctx.place = proposal_form_url(round_, wanted)
    ctx.about = f"{ctx.term('award_short', wanted.award_id)}, {whom}"


def _list_review_rows(
    ctx: PageContext,
    round_: BlocRound | None,
    wanted: Candidature,
    asked: AwardRequirements,
    summary: str,
) -> Iterator[tuple[str, str]]:
    """Yield the label and value of each row of the review."""
    ground = next((one for one in asked.grounds if one.id == wanted.ground_id), None)
    yield ctx.say("page.proposal.whom"), _name_on_paper(ctx, wanted)
    award = wanted.particulars.state_order or ctx.term("award", wanted.award_id)
    yield ctx.say("page.award"), award
    yield ctx.say("page.year"), str(wanted.year)
    if ground:
        yield ctx.say("page.proposal.ground"), ctx.name_of(ground)
    yield from _list_typed(ctx, wanted, asked)
    yield ctx.say("page.nomination.summary"), summary
    yield ctx.say("page.proposal.verdict"), ctx.term("answer", asked.eligibility.answer)
    if asked.prize_vnd:
        yield ctx.say("page.proposal.prize"), ctx.say("page.proposal.vnd", vnd=asked.prize_vnd)
    yield ctx.say("page.proposal.goes_to"), goes_to(ctx, round_, asked)


def _list_typed(
    ctx: PageContext, wanted: Candidature, asked: AwardRequirements
) -> Iterator[tuple[str, str]]:
    """Yield the review rows of the optional fields that are filled in."""
    if wanted.occupation:
        yield ctx.say("page.proposal.occupation"), ctx.term("occupation", wanted.occupation)
    if wanted.achievement_name:
        yield ctx.say("page.proposal.achievement"), wanted.achievement_name
    if wanted.achieved_from:
        days = dict.fromkeys(filter(None, wanted.period))
        yield ctx.say("page.proposal.period"), " – ".join(map(ctx.day, days))
    if used := [one.name for one in asked.initiatives if one.id in wanted.initiatives]:
        yield ctx.say("page.proposal.initiatives"), "; ".join(used)


def _name_on_paper(ctx: PageContext, wanted: Candidature) -> str:
    """Return the nominee's name as papers will print it."""
    unit = ctx.names.unit(wanted.unit_id)
    return wanted.particulars.line(wanted.subject_name, unit)


def goes_to(ctx: PageContext, round_: BlocRound | None, asked: AwardRequirements) -> str:
    """Return the name of the body that reviews the proposal first."""
    if round_ is not None:
        return ctx.names.bloc(round_.bloc_id)
    first = asked.rule.route(asked.wanted.kind, within=asked.is_named)[0]
    if first is Station.APPRAISAL:
        return ctx.container.records.province_of(asked.wanted.unit_id).standing_body_name
    return ctx.term("station", first)


def _rule(ctx: PageContext, round_: BlocRound | None, wanted: Candidature) -> AwardRule:
    return _find_venue_and_rulebook(ctx, round_, wanted)[1].award(wanted.award_id)


def _check_named(
    ctx: PageContext, round_: BlocRound | None, wanted: Candidature, form: Form
) -> None:
    check_subject_capitals(wanted, form)
    if not wanted.subject_name and _is_named(_rule(ctx, round_, wanted), wanted):
        raise FormError("missing", "subject_name")


def check_subject_capitals(wanted: Candidature, form: Form) -> None:
    """Raise FormError for a name in capitals, unless a record supplies its spelling."""
    if better := suggest_spelling(wanted, form.text("subject_name")):
        raise FormError("in_capitals", "subject_name", better=better)


def check_occupation(wanted: Candidature) -> None:
    """Raise FormError if an individual has no occupation: the yearly statistics need it."""
    if lacks_occupation(wanted):
        raise FormError("missing", "occupation")


def read_candidature(
    ctx: PageContext, typed: Form, round_: BlocRound | None, unit_id: str, award_id: str
) -> Candidature:
    """Build a candidature from a form that may be incomplete.

    Unrecognised choices fall back to their defaults.

    Raises:
        Unknown: the user may not read the unit's record, which the form would reveal.
    """
    check_visible(may_read(ctx.visibility, unit_id), "unit", unit_id)
    base = Candidature(
        unit_id=unit_id,
        award_id=award_id,
        year=round_.year if round_ else parse_year(typed.text("year")),
        round_id=round_.id if round_ else "",
        initiatives=typed.many("initiatives"),
    )
    return fill_candidature(
        ctx.container.database, base, ctx.names.unit(unit_id), typed.starting("")
    )

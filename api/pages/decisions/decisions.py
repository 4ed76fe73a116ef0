"""Decision pages: listing, drafting, signing, issuing, correcting and cancelling."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import datetime, time
from functools import partial
from typing import Annotated, Any
from urllib.parse import quote

from fastapi import Query
from starlette.concurrency import run_in_threadpool
from starlette.responses import RedirectResponse, Response

from api.pages.base.act_forms import (
    ActForm,
    FileField,
    Offer,
    Offers,
    build_forms,
    do_act,
    read_opening,
    takes_papers_of,
)
from api.pages.base.case_page import ProgressStep, StepStanding, Tab, mark_steps
from api.pages.base.context import AnyDay, PageContext, SignedIn
from api.pages.base.exports import FileKind, export_rows
from api.pages.base.form_handling import form_route, store_files
from api.pages.base.formatting import Options
from api.pages.base.forms import (
    AnyReceipt,
    ConfirmationNeeded,
    Form,
    Review,
    check_capitals,
    find_choice,
    parse_year,
    read_key_secret,
)
from api.pages.base.grouping import group_by
from api.pages.base.nomination_filter import list_with_chosen
from api.pages.base.reviews import check_reviewed
from api.pages.decisions.higher_decisions import find_forwarded_nominations, higher_answer_url
from api.pages.decisions.paper_entries import (
    ENTRY_FORMS,
    closed_acts,
    enter_sheet,
    paper_offers,
    show_scan,
)
from api.pages.decisions.recipient_labels import label_recipients
from api.pages.decisions.signing_options import SigningOptions, find_signing_options
from api.services.files import decision_file
from api.services.papers.of_decisions import (
    OF_DRAFTS,
    DecisionPaper,
    decision_drafts,
    decision_paper,
    papers_for,
    with_expected_prizes,
    with_later_changes,
)
from api.services.papers.previews import build_inline_preview, build_paper_preview
from api.services.papers.sources import Reader
from api.services.queries.history_search import says
from api.services.queries.retention import find_archived
from api.services.visibility import may_read
from api.web.files import as_picture
from api.web.middleware.body_limit import takes_files
from api.web.routing import page_router
from suyton.adapters.documents.page_pictures import render_page_png
from suyton.adapters.documents.uploads.previews import PREVIEWABLE_MEDIA_TYPES
from suyton.adapters.persistence.decision_queries import DecisionFilter
from suyton.adapters.persistence.nomination_queries import (
    CaseListRow,
    CaseOrder,
    NominationFilter,
    urgent_first,
)
from suyton.adapters.persistence.transactions import read_pages
from suyton.adapters.spreadsheets.sheet_writing import Value
from suyton.domain.authority import Role
from suyton.domain.calendar import HANOI
from suyton.domain.decision import requests as of_decision
from suyton.domain.decision.decision import (
    AS_PRINTED,
    PROCEDURE,
    CorrectedDetails,
    Decision,
    DecisionAct,
    DecisionKind,
    DecisionStage,
    scopes,
)
from suyton.domain.decision.issue import PaperStage, papers_of
from suyton.domain.errors import DomainError, NotAScan
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.openings import Cancellation, Correction, Granting
from suyton.domain.rules.rulebook import AwardRule
from suyton.domain.rules.terms import NEVER_THE_UNIT
from suyton.domain.units.organisation import Province
from suyton.papers.decision import (
    subject_of_cancellation,
    subject_of_correction,
    subject_of_grant,
)

router = page_router("/decisions")
NAME_FIELD = "name:"
"""The prefix of a corrected name's form field; the nomination id follows it."""
ALSO = "also"
"""The form field that adds another recipient to a correction, keeping what was typed."""


@router.get("/{decision_id}/corrections")
def choose_corrected(decision_id: str, ctx: SignedIn) -> Response:
    """Show the correction form: a search of the recipients, and the details printed for each."""
    decision = ctx.find_decision(decision_id)
    may_change = _may_change(ctx, decision)
    given, q = {*ctx.sent.many("picked"), ctx.sent.text(ALSO)}, ctx.sent.text("q")
    current = with_later_changes(ctx.container.papers, decision) if may_change else decision
    labels = label_recipients(ctx, decision)
    found = [
        one for one in current.standing if says(f"{labels[one.nomination_id]} {one.unit_name}", q)
    ]
    return ctx.page(
        "decision/correction.html",
        decision=decision,
        may_change=may_change,
        q=q,
        found=found,
        picked=[one for one in current.standing if one.nomination_id in given],
        signers=_signers_of(ctx, decision) if may_change else None,
        labels=labels,
    )


@router.post("/{decision_id}/corrections")
@form_route(choose_corrected)
async def draft_correction(decision_id: str, ctx: SignedIn, form: Form) -> AnyReceipt:
    """Draft a correction from the fields that were changed."""
    if form.text(ALSO):
        raise ConfirmationNeeded
    names, more = await run_in_threadpool(_read_corrections, ctx, form, decision_id)
    issued = await run_in_threadpool(ctx.find_decision, decision_id)
    title = read_subject(form) or subject_of_correction(issued, names, more)
    change = read_opening(
        form, Correction, title=title, decision_id=decision_id, names=names, corrections=more
    )
    return await _draft_change(ctx, form, change)


def _read_corrections(
    ctx: PageContext, form: Form, decision_id: str
) -> tuple[dict[str, str], dict[str, CorrectedDetails]]:
    """Return the changed names and other changed details, each by nomination id."""
    decision = ctx.find_decision(decision_id)
    names: dict[str, str] = {}
    more: dict[str, CorrectedDetails] = {}
    for one in with_later_changes(ctx.container.papers, decision).standing:
        nomination_id = one.nomination_id
        name = form.text(f"{NAME_FIELD}{nomination_id}")
        if name and name != one.honoured_name:
            names[nomination_id] = name
        before = {"post": one.particulars.post, "unit": one.unit_name, "merit": one.merit}
        typed = {what: form.text(f"{what}:{nomination_id}") for what in before}
        changed = {what: new for what, new in typed.items() if new and new != before[what]}
        if changed:
            more[nomination_id] = CorrectedDetails(**changed)
    return names, more


async def _draft_change(
    ctx: PageContext, form: Form, change: Correction | Cancellation
) -> AnyReceipt:
    """Draft a correction or cancellation once the user has confirmed its review."""
    if change.nomination_ids:
        await check_reviewed(ctx, form, lambda: Review(_build_change_review(ctx, change)))
    return await ctx.container.acts.openings.open(ctx.actor, form.key, change)


def _build_change_review(
    ctx: PageContext, change: Correction | Cancellation
) -> list[tuple[str, str]]:
    """Build the review rows of a cancellation (recipients, refund) or correction (changes)."""
    decision = ctx.find_decision(change.decision_id)
    concerned = [one for one in decision.standing if one.nomination_id in change.nomination_ids]
    labels = label_recipients(ctx, decision)
    rows = [
        (ctx.say("page.decision.refers_to"), decision.number),
        (ctx.say("page.decisions.subject"), change.title),
    ]
    if change.kind is DecisionKind.CANCEL:
        names = "; ".join(labels[one.nomination_id] for one in concerned)
        rows.append((ctx.say("page.decision.right_ends"), names))
        if refund := sum(one.prize_vnd for one in concerned):
            money = ctx.say("page.decisions.money", vnd=refund)
            rows.append((ctx.say("page.decision.money_back"), money))
        ground = ctx.term("cancellation_ground", change.ground)
        rows.append((ctx.say("page.decision.ground"), ground))
    else:
        for one in concerned:
            name = change.names.get(one.nomination_id, "")
            is_person = one.subject_kind in NEVER_THE_UNIT
            check_capitals(name, f"{NAME_FIELD}{one.nomination_id}", is_person=is_person)
            more = change.corrections.get(one.nomination_id, AS_PRINTED)
            new = "; ".join(filter(None, (name, more.post, more.unit, more.merit)))
            rows.append((ctx.say("page.decisions.for"), f"{labels[one.nomination_id]} → {new}"))
    signer = ctx.names.people.get(change.signer_id, "")
    return [
        *rows,
        (ctx.say("page.reason"), change.reason),
        (ctx.say("page.decisions.signer"), signer),
    ]


@router.get("/{decision_id}/papers/{stage}")
def show_stored_paper(decision_id: str, stage: PaperStage, ctx: AnyDay, page: int = 0) -> Response:
    """Redirect to the file's API URL, or with `page` return an image of that page."""
    if not page:
        file = f"/api/v1/decisions/{decision_id}/papers/{stage}{ctx.past_day_query}"
        return RedirectResponse(file, 303)
    if stage is PaperStage.ISSUED and (scan := ctx.find_decision(decision_id).scan):
        return as_picture(ctx.container.previews.picture(scan.sha256, page), page)
    return as_picture(render_page_png(_read_decision_pdf(ctx, decision_id, stage), page), page)


def _read_decision_pdf(ctx: PageContext, decision_id: str, stage: PaperStage) -> bytes:
    """Read a PDF of this decision; raises the same errors as `decision_file`."""
    records, store = ctx.records, ctx.container.store
    with decision_file(records, store, ctx.visibility, decision_id, stage) as content:
        return content.read()


_SIGNERS_OWN = {DecisionAct.SIGN, DecisionAct.PREPARE}
"""Acts that only the draft's own signer may do, not even the Chairman in their place."""
_OF_THE_DRAFT = {DecisionAct.STRIKE_RECIPIENT, DecisionAct.SEND_BACK}
"""Acts that the Chairman, as the competent authority, may do on any draft."""


def list_drafting_provinces(ctx: PageContext) -> tuple[Province, ...]:
    """Return the provinces for which the user may draft decisions."""
    found = ctx.list_provinces_for(PROCEDURE, DecisionAct.DRAFT, DecisionStage.NEW)
    return tuple(one for one in found if not one.merged_into)


@router.get("")
def list_decisions(ctx: AnyDay, cursor: str = "") -> Response:
    """List the decisions that match the filters, newest first."""
    given, records = ctx.asked, ctx.records
    page = records.decision_lines(_read_filter(ctx), cursor)
    drafts = records.decisions_by_id(
        one.id for one in page.items if one.stage is DecisionStage.IN_SIGNING
    )
    return ctx.page(
        "decision/list.html",
        decisions=page.items,
        foreseen={
            one.id: one
            for one in with_expected_prizes(ctx.container.papers, drafts.values(), ctx.moment)
        },
        next_cursor=page.next_cursor,
        asked={name: given[name] for name in ("stage", "year", "award_id") if given.get(name)},
        years=[str(ctx.register_year - back) for back in range(YEARS_BACK)],
        awards=records.awards_decided(ctx.visibility),
        stages=LISTED if ctx.visibility.is_central else (),
        may_draft=bool(list_drafting_provinces(ctx)),
        untold=records.untold("decision", ctx.visibility) if ctx.visibility.is_central else 0,
    )


def _read_filter(ctx: PageContext) -> DecisionFilter:
    """Parse the decision filter from the query parameters."""
    given = ctx.asked
    stage, year = find_choice(LISTED, given.get("stage")), parse_year(given.get("year", ""))
    return DecisionFilter(given.get("award_id", ""), stage, year, ctx.visibility)


files_router = page_router()


@files_router.get("/decisions.{kind}")
def export_decisions(kind: FileKind, ctx: AnyDay) -> Response:
    """Export the filtered decisions as a file, with one row per recipient."""
    columns = ("honoured", "unit", "award", "number", "dated", "stage", "signer", "prize")
    filters = _read_filter(ctx)
    pages = read_pages(lambda cursor: ctx.records.decisions(cursor, 200, filters))
    every = (
        one
        for page in pages
        for one in with_expected_prizes(ctx.container.papers, page, ctx.moment)
    )
    rows = (row for one in every for row in _rows(ctx, one))
    return export_rows(ctx, kind, f"quyet-dinh-{ctx.on or ctx.today:%Y-%m-%d}", columns, rows)


def _rows(ctx: PageContext, decision: Decision) -> Iterator[tuple[Value, ...]]:
    for one in decision.standing:
        yield (
            one.honoured_name,
            one.unit_name,
            ctx.term("award", decision.award_id),
            decision.number,
            decision.dated_on,
            ctx.term("stage.decision", decision.stage),
            decision.signer_name,
            one.prize_vnd or None,
        )


LISTED = (
    DecisionStage.IN_SIGNING,
    DecisionStage.SIGNED,
    DecisionStage.NUMBERED,
    DecisionStage.ISSUED,
    DecisionStage.SENT_BACK,
)
YEARS_BACK = 4


def build_decision_preview(ctx: PageContext, decision: Decision) -> dict[str, Any]:
    """Return the template variables for the preview of a decision's latest file.

    If it cannot be shown, `paper_fault` holds the reason.
    """
    here = f"/decisions/{quote(decision.id)}/papers"
    stages = [stage for stage, file in papers_of(decision).items() if file is not None]
    found: dict[str, object] = {
        "paper": None,
        "paper_fault": "",
        "rests_on_unread": False,
        "wage_changed": _wage_changed(ctx, decision),
    }
    try:
        if decision.scan:
            if decision.scan.media_type not in PREVIEWABLE_MEDIA_TYPES:
                raise NotAScan(name=decision.scan.name)
            return found | {
                "paper": show_scan(
                    ctx,
                    decision.scan,
                    f"/papers/{decision.scan.sha256}" if ctx.on else f"{here}/issued",
                )
            }
        if stages:
            content = _read_decision_pdf(ctx, decision.id, stages[-1])
            if ctx.on:
                return found | {"paper": build_inline_preview(content)}
            return found | {"paper": build_paper_preview(content, f"{here}/{stages[-1]}")}
        if ctx.on:
            return found | {"paper_fault": ctx.say("page.past.no_paper")}
        reader = Reader(ctx.actor, ctx.now, ctx.visibility)
        draft = decision_paper(ctx.container.papers, decision.id, DecisionPaper.DRAFT, reader)
        office = ctx.container.papers.office_of(decision.province_id)
        return found | {
            "paper": build_paper_preview(draft.content, f"{here}/drawn/draft"),
            "rests_on_unread": not all(one.confirmed for one in office.named_on(ctx.today)),
        }
    except DomainError as error:
        return found | {"paper_fault": ctx.refused(error)}


def _wage_changed(ctx: PageContext, decision: Decision) -> tuple[int, int] | None:
    """Return a draft's previous and current base wage, if they differ."""
    before, now = ctx.find_decision(decision.id).wage_vnd, decision.wage_vnd
    return (before, now) if before and before != now and not ctx.on else None


@router.get("/new")
def show_draft_form(
    ctx: SignedIn,
    award_id: str = "",
    nomination_id: Annotated[tuple[str, ...], Query()] = (),
    sent_back: str = "",
) -> Response:
    """Show the nominations awaiting a decision by award, and the draft form for one award.

    `nomination_id` preselects nominations; `sent_back` prefills from a draft that was sent back.
    """
    provinces, chosen = list_drafting_provinces(ctx), nomination_id
    before = ctx.find_decision(sent_back) if sent_back else None
    if before:
        award_id, chosen = before.award_id, tuple(one.nomination_id for one in before.standing)
    lines = urgent_first(_list_waiting(ctx, chosen))
    listed = (one for one in lines if not chosen or one.id in chosen or award_id)
    awards = group_by(listed, lambda one: one.award_id)
    if chosen and len(awards) == 1:
        award_id = next(iter(awards))
    nominations = [one for one in lines if one.award_id == award_id]
    return ctx.page(
        "decision/new.html",
        sent_back=before,
        subject=before.title
        if before
        else _default_subject(
            ctx, [one.id for one in nominations if one.id in chosen or not chosen]
        ),
        may_draft=bool(provinces),
        award_id=award_id,
        awards=awards,
        chosen=chosen,
        nominations=nominations,
        signers=_signers(ctx, provinces, nominations[0].id) if nominations else None,
    )


def _list_waiting(ctx: PageContext, chosen: tuple[str, ...]) -> tuple[CaseListRow, ...]:
    """List the nominations awaiting a decision, sorted by name."""
    stages = (NominationStage.AWAITING_DECISION,)
    filters = NominationFilter(stages=stages, is_free=True, visible_to=ctx.visibility)
    return list_with_chosen(partial(ctx.records.lines, order=CaseOrder.NAME), filters, chosen)


def read_subject(form: Form) -> str:
    """Read the decision's subject from the form, with whitespace collapsed."""
    return " ".join(form.text("title").split())


def _default_subject(ctx: PageContext, ids: Sequence[str]) -> str:
    """Return the default subject of a decision for these nominations; empty if there are none."""
    listed = list(ctx.records.nominations_by_id(ids).values())
    if not listed:
        return ""
    return subject_of_grant(_award(ctx, listed[0].id), listed[0].year, listed)


def _award(ctx: PageContext, nomination_id: str) -> AwardRule:
    """Return the rule of a nomination's award from the rulebook that applies to it."""
    nomination = ctx.records.nomination(nomination_id)
    return ctx.container.rulebooks.of(nomination).award(nomination.award_id)


@dataclass(frozen=True)
class Signers:
    """The signers who can receive a draft today, and those who cannot, each with the reason."""

    ready: Options
    barred: tuple[str, ...]


def _signers(ctx: PageContext, provinces: tuple[Province, ...], nomination_id: str) -> Signers:
    """List who can sign this nomination's award now: the Chairman and authorised deputies."""
    offices, award = (Role.CHAIRMAN, Role.VICE_CHAIRMAN), _award(ctx, nomination_id)
    database, ready, barred = ctx.container.database, [], []
    for province in provinces:
        for account, role in database.accounts.holders(offices, province.id, ctx.now):
            named = f"{account.name}, {ctx.term('role', role)}"
            assignment = database.register.assignment_for(account.id, province.id, ctx.now)
            if role is Role.CHAIRMAN:
                ready.append((account.id, named))
            elif role not in award.signed_for_by:
                barred.append(f"{named}: " + ctx.say("page.signer.chairman_alone"))
            elif assignment is None:
                barred.append(f"{named}: " + ctx.say("page.signer.unassigned"))
            elif assignment.valid_to is None:
                ready.append((account.id, named))
            else:
                last = ctx.day(ctx.day_of(assignment.valid_to))
                until = ctx.say("page.signer.assigned_to", day=last)
                ready.append((account.id, f"{named}, {until}"))
    return Signers(ready, tuple(barred))


def _show_draft_again(ctx: PageContext) -> Response:
    return show_draft_form(ctx, ctx.given("award_id"), sent_back=ctx.given("sent_back"))


@router.post("/new")
@form_route(_show_draft_again)
async def draft_decision(ctx: SignedIn, form: Form) -> AnyReceipt:
    """Draft a decision and submit it to its signer."""
    title, ticked, before = read_subject(form), form.many("nomination_id"), form.text("sent_back")
    opening = read_opening(form, Granting, title=title, nomination_ids=ticked, sent_back=before)
    return await ctx.container.acts.openings.open(ctx.actor, form.key, opening)


@router.get("/{decision_id}")
def show_decision(decision_id: str, ctx: AnyDay) -> Response:
    """Show a decision's file, its progress and the available acts."""
    return _render_decision_page(ctx, decision_id)


@router.get("/{decision_id}/recipients")
def show_recipients(decision_id: str, ctx: AnyDay) -> Response:
    """Show whom the decision names, and what later decisions changed for them."""
    return _render_decision_page(ctx, decision_id, part="recipients")


@router.get("/{decision_id}/history")
def show_decision_history(decision_id: str, ctx: AnyDay) -> Response:
    """Show the decision's audit log."""
    return _render_decision_page(ctx, decision_id, part="history")


def _render_decision_page(ctx: PageContext, decision_id: str, part: str = "text") -> Response:
    records = ctx.records
    decision = ctx.find_decision(decision_id)
    (decision,) = with_expected_prizes(ctx.container.papers, (decision,), ctx.moment)
    signing = find_signing_options(ctx, decision)
    acts, may_change = _acts(ctx, decision, signing), _may_change(ctx, decision)
    entries = records.chain(decision.chain, ctx.visibility)
    changes = records.changes_of(decision.id, ctx.visibility)
    return ctx.page(
        f"decision/{part}.html",
        decision=decision,
        steps=_steps(ctx, decision, entries[0].entry.at),
        tabs=_tabs(ctx, decision, len(entries)),
        copies=[] if signing.is_overtaken else _list_downloads(ctx, decision),
        acts=acts,
        signing=signing,
        forms=_forms(ctx, decision, acts),
        may_change=may_change,
        may_lay_again=decision.stage is DecisionStage.SENT_BACK
        and decision.kind.takes_from_lists
        and _province(ctx, decision) in list_drafting_provinces(ctx),
        standing=[*label_recipients(ctx, decision).items()],
        archived=ctx.visibility.has_all_of(decision.province_id)
        and find_archived(ctx.container.database, ctx.container.rulebooks, decision),
        signers=_signers_of(ctx, decision) if may_change else None,
        cancellation_subject=_subject_of_cancellation(ctx, decision) if may_change else "",
        changes=changes,
        changed_by={
            recipient.nomination_id: one
            for one in changes
            if one.stage is DecisionStage.ISSUED
            for recipient in one.standing
        },
        readable={
            one.nomination_id
            for one in decision.recipients
            if may_read(ctx.visibility, one.unit_id)
        },
        # The clerk's task for a paper signature has the signer's deadline; show that only once.
        awaited=[
            one for one in records.awaited(decision.chain) if one.act != DecisionAct.ISSUE_ON_PAPER
        ],
        asked_above=find_forwarded_nominations(ctx, decision),
        shows_placing=ctx.visibility.has_all_of(decision.province_id),
        to_answer=higher_answer_url(ctx, decision),
        entries=entries,
        **(build_decision_preview(ctx, decision) if part == "text" else {}),
    )


def _list_downloads(ctx: PageContext, decision: Decision) -> Options:
    """List a decision's downloads as (URL, label), the most useful first.

    The latest file comes first; next, for a draft, the copy to sign by hand, and later the
    certificates.
    """
    here, past = f"/decisions/{quote(decision.id)}/papers", ctx.past_day_query
    files = [
        (f"{here}/{stage}{past}", ctx.term("paper_stage", stage))
        for stage, file in reversed(papers_of(decision).items())
        if file is not None
    ]
    sources = replace(ctx.container.papers, records=ctx.records)
    rendered = [
        (f"{here}/drawn/{one}{past}", ctx.term("drawn", one))
        for one in sorted(
            papers_for(sources, decision, Reader(ctx.actor, ctx.now, ctx.visibility)),
            key=lambda one: one is DecisionPaper.CERTIFICATE_OVERPRINT,  # after the money table
        )
        if not (ctx.on and one in OF_DRAFTS)  # a draft can be rendered only for today
    ]
    drafts = () if ctx.on else decision_drafts(decision)
    word_drafts = [(f"{here}/drafts/{one}", ctx.term("draft", one)) for one in drafts]
    if word_drafts:
        word_drafts.append(("/drafts/fields", ctx.say("page.drafts.link")))
    if decision.stage is DecisionStage.IN_SIGNING:
        return [*files, *reversed(rendered), *word_drafts]  # the print copy before the reading copy
    return [*files[:1], *rendered, *files[1:], *word_drafts]


def _tabs(ctx: PageContext, decision: Decision, entries: int) -> tuple[Tab, ...]:
    here = f"/decisions/{quote(decision.id)}"
    return (
        Tab(here, ctx.say("page.decision.text")),
        Tab(
            f"{here}/recipients", ctx.say("page.decisions.recipients"), str(len(decision.standing))
        ),
        Tab(f"{here}/history", ctx.say("page.history.of_case"), str(entries)),
    )


_ENDED = {DecisionStage.SENT_BACK, DecisionStage.LAPSED}
_PROGRESS_STAGES = (
    DecisionStage.IN_SIGNING,
    DecisionStage.SIGNED,
    DecisionStage.NUMBERED,
    DecisionStage.ISSUED,
)


def _steps(ctx: PageContext, decision: Decision, drafted_at: datetime) -> tuple[ProgressStep, ...]:
    """Return the progress steps: drafted, signed, numbered, issued, or where it ended early."""
    drafted = ProgressStep(
        ctx.term("decision_step", "drafted"), StepStanding.DONE, ctx.due(drafted_at).day
    )
    since = ctx.due(decision.stage_since).day
    if decision.stage in _ENDED:
        ended = "taken_back" if decision.is_taken_back else decision.stage
        return drafted, ProgressStep(ctx.term("stage.office", ended), StepStanding.NOW, since)
    dated = datetime.combine(decision.dated_on, time(), HANOI) if decision.dated_on else None
    reached_at = {"signed": decision.signed_at, "numbered": dated, "issued": decision.issued_at}
    until = decision.due_at
    awaited = ctx.distance(until) if until else ctx.term("decision_step", "waiting")
    way = (
        (ctx.term("decision_step", name), ctx.due(at).day if at else "", awaited)
        for name, at in reached_at.items()
    )
    is_late = until is not None and until < ctx.moment
    return drafted, *mark_steps(way, _PROGRESS_STAGES.index(decision.stage), is_late=is_late)


def _acts(ctx: PageContext, decision: Decision, signing: SigningOptions) -> list[DecisionAct]:
    """List the acts that the user may do on a decision; some are only for its own signer."""
    acts = PROCEDURE.open_acts(decision.stage, ctx.acting_person, scopes(decision), ctx.now)
    chairman = ctx.actor.holds(Role.CHAIRMAN, decision.province_id, ctx.now)
    barred = set(closed_acts(ctx, decision))
    if ctx.actor.account_id != decision.signer_id:
        barred |= _SIGNERS_OWN if chairman else {*_SIGNERS_OWN, *_OF_THE_DRAFT}
    if DecisionAct.HAND_IN in acts:
        barred.discard(DecisionAct.PREPARE)  # whoever uploads the signed file also prepares it
    return [one for one in acts if one not in barred | signing.hidden_acts]


def _forms(ctx: PageContext, decision: Decision, acts: list[DecisionAct]) -> list[ActForm]:
    """Build the forms of the user's acts, except those that have their own, such as signing."""
    names, signers = [*label_recipients(ctx, decision).items()], _signers_of(ctx, decision)
    is_shared = shares_register(ctx, decision.province_id)
    offers: Offers = {
        of_decision.StrikeRecipient: Offer({"nomination_id": names}, is_grave=True),
        of_decision.Reassign: Offer(
            {"signer_id": signers.ready}, barred={"signer_id": signers.barred}
        ),
        of_decision.SendBack: Offer(is_grave=True),
        of_decision.Renumber: Offer(is_grave=True),
        of_decision.ReleaseNumber: Offer(is_grave=True),
        **paper_offers(ctx, decision),
        of_decision.HandInSigned: Offer(
            lead=[ctx.say("page.decision_paper.signed_hint")],
            papers=[FileField("signed_paper", needed=True)],
        ),
        of_decision.Prepare: Offer(lead=[ctx.say("page.decision_paper.prepare_lead")]),
        of_decision.Number: Offer(
            lead=[] if is_shared else [_number_lead(ctx, decision)],
            required={"number": is_shared},
            is_grave=True,
            hidden=() if decision.kind is DecisionKind.GRANT else ("golden_number",),
        ),
    }
    elsewhere = {
        of_decision.Draft,
        of_decision.WordMerit,
        of_decision.Sign,
        of_decision.Issue,
        *([of_decision.StrikeRecipient] if len(names) < 2 else []),
    }
    if decision.paper is None:
        elsewhere.add(of_decision.HandInSigned)
    offered = [one for one in of_decision.REQUESTS if one.act in acts and one not in elsewhere]
    return build_forms(ctx, offered, offers)


def _signers_of(ctx: PageContext, decision: Decision) -> Signers:
    return _signers(ctx, (_province(ctx, decision),), decision.recipients[0].nomination_id)


def shares_register(ctx: PageContext, province_id: str) -> bool:
    """Return whether other papers share the register of numbers, so numbers must be typed in."""
    return ctx.container.papers.office_of.own(province_id).is_register_shared


def _number_lead(ctx: PageContext, decision: Decision) -> str:
    following = ctx.records.next_number(decision, ctx.register_year)
    return ctx.say("page.decision_paper.number_lead", next=following)


def _subject_of_cancellation(ctx: PageContext, decision: Decision) -> str:
    return subject_of_cancellation(decision, _award(ctx, decision.recipients[0].nomination_id))


def _may_change(ctx: PageContext, decision: Decision) -> bool:
    """Return whether the user may draft a correction or cancellation of the decision."""
    is_grant = decision.kind is DecisionKind.GRANT and decision.stage is DecisionStage.ISSUED
    return is_grant and _province(ctx, decision) in list_drafting_provinces(ctx)


def _province(ctx: PageContext, decision: Decision) -> Province:
    """Return the decision's province, or its successor after a merger."""
    return ctx.records.province(decision.province_id)


@router.post("/{decision_id}/acts/{name}")
@takes_papers_of(of_decision.REQUESTS)
async def do_decision_act(decision_id: str, name: str, ctx: SignedIn) -> Response:
    """Submit an act on a decision."""
    again = partial(show_decision, decision_id, ctx)
    if name in ENTRY_FORMS:
        return await enter_sheet(ctx, decision_id, name, again)
    return await do_act(ctx, f"decision:{decision_id}", of_decision.REQUESTS, name, again)


@router.post("/{decision_id}/cancellations")
@form_route(show_decision)
async def draft_cancellation(decision_id: str, ctx: SignedIn, form: Form) -> AnyReceipt:
    """Draft a cancellation for the names that were ticked."""
    title, ticked = read_subject(form), form.many("nomination_id")
    change = read_opening(
        form, Cancellation, title=title, decision_id=decision_id, nomination_ids=ticked
    )
    return await _draft_change(ctx, form, change)


@router.post("/{decision_id}/signature")
@takes_files
@form_route(show_decision, "/decisions/{decision_id}")
async def sign_decision(decision_id: str, ctx: SignedIn, form: Form) -> AnyReceipt:
    """Sign a decision with a password or PIN, or upload a file that was signed elsewhere."""
    signing = ctx.container.acts.signing
    if files := await store_files(ctx, form):
        return await signing.submit_signed(ctx.actor, form.key, decision_id, files[0])
    secret = read_key_secret(form, or_file="signed_paper")
    return await signing.sign(ctx.actor, form.key, decision_id, secret)


@router.post("/{decision_id}/issue")
@takes_files
@form_route(show_decision, "/decisions/{decision_id}")
async def issue_decision(decision_id: str, ctx: SignedIn, form: Form) -> AnyReceipt:
    """Seal and issue a decision with a password or PIN, or upload a file sealed elsewhere."""
    signing = ctx.container.acts.signing
    publish = form.text("publish") == "yes"
    if files := await store_files(ctx, form):
        return await signing.submit_sealed(ctx.actor, form.key, decision_id, files[0], publish)
    secret = read_key_secret(form, or_file="sealed_paper")
    return await signing.issue(ctx.actor, form.key, decision_id, secret, publish)

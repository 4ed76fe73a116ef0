"""Bulk acts on the nominations ticked in a list: review, execution and results."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime
from functools import partial
from typing import Any
from urllib.parse import urlencode

from starlette.concurrency import run_in_threadpool
from starlette.responses import RedirectResponse, Response

from api.pages.base.act_forms import (
    FileField,
    Offer,
    build_form,
    do_each,
    find_expected_revision,
    list_agencies,
    list_recent_reasons,
    read_act,
    split_by_agency,
)
from api.pages.base.context import PageContext, SignedIn
from api.pages.base.form_handling import form_route, store_files
from api.pages.base.forms import Form, FormError, local_path, parse_count
from api.pages.base.grouping import group_by
from api.services.bulk_act_id import derive_bulk_act_id
from api.services.queries.explanations import judge_for_reader
from api.services.visibility import may_read_nomination
from api.web.middleware.body_limit import takes_files
from api.web.routing import page_router
from suyton.domain.errors import ActedOnSince, CaseChanged, DomainError
from suyton.domain.event import TO_UNDO
from suyton.domain.many import ManyActs
from suyton.domain.nomination import requests as of_nomination
from suyton.domain.nomination.appraisal import decisive_findings
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import PROCEDURE
from suyton.domain.record.record import Answer
from suyton.domain.request import Request
from workflows.base.ids import update_id

router = page_router("/many")

MOST = 500
"""The most cases in one bulk act; more than a unit honours in one decision."""
REFRESH_SECONDS = 2

REQUESTS: Mapping[str, type[Request[Any]]] = {
    "pass_appraisal": of_nomination.PassAppraisal,
    "return_for_supplement": of_nomination.ReturnForSupplement,
    "consult": of_nomination.Consult,
    "answer_consultation": of_nomination.AnswerConsultation,
    "record_unit_decision": of_nomination.RecordUnitDecision,
    "record_higher_decision": of_nomination.RecordHigherDecision,
    "take_back": of_nomination.TakeBack,
}
PAPERS = {
    "answer_consultation": FileField("agency_answer"),
    "record_unit_decision": FileField("award_decision"),
    "record_higher_decision": FileField("higher_decision"),
}
"""The upload field of each act; one file serves all cases."""
PAGES = {"convene": "/sittings/new", "draft": "/decisions/new"}
"""Acts that put all cases on one agenda or decision, with the URL of their own page."""


def bulk_act_url(act: str, back: str, ids: Sequence[str], **more: str) -> str:
    """Return the URL of the review of a bulk act; `more` prefills its form."""
    params = {"act": act, "back": back, **more, "nomination_id": ids}
    return f"/many?{urlencode(params, doseq=True)}"


@router.get("")
def show_chosen(
    ctx: SignedIn, act: str = "", back: str = "/nominations", waiting_in: str = "", of: str = ""
) -> Response:
    """Show the review of a bulk act on the ticked cases.

    `waiting_in` adds all cases that await the act in one unit; `of` adds those of an earlier bulk
    act.
    """
    ids = ctx.asked.getlist("nomination_id")
    if waiting_in:
        ids += _list_waiting(ctx, act, waiting_in)
    if of:
        ids += ctx.container.database.personal.find_many_acts(ctx.actor.account_id, of).done
    if not ids or act not in {*REQUESTS, *PAGES}:
        return RedirectResponse(local_path(back), 303)
    if act in PAGES:
        return RedirectResponse(f"{PAGES[act]}?{_encode_cases(ctx, act, ids[:MOST])}", 303)
    return _review(ctx, act, ids, local_path(back), of)


def _list_waiting(ctx: PageContext, act: str, scope_id: str) -> list[str]:
    """List the nominations on which the user has this task in one scope, most urgent first."""
    found = (one for one in ctx.tasks if (one.act, one.scope_id) == (act, scope_id))
    return [one.subject.removeprefix("nomination:") for one in found]


def _encode_cases(ctx: PageContext, act: str, ids: list[str]) -> str:
    """Encode cases as a query string; for a draft decision, add their award if they share one."""
    params = [("nomination_id", one) for one in ids]
    awards = {
        one.award_id for one in ctx.container.records.lines_by_id(ids, ctx.visibility).values()
    }
    if act == "draft" and len(awards) == 1:
        params = [("award_id", awards.pop()), *params]
    return urlencode(params)


@dataclass(frozen=True)
class ChosenCase:
    """A selected case with the result of checking the act against it."""

    case: Nomination
    open: int = 0
    """The number of conditions that the record leaves unclear."""
    refusal: str = ""
    """Why the act cannot be done on this case now; empty if it can."""


def _review(ctx: PageContext, act: str, ids: list[str], back: str, of: str = "") -> Response:
    """Render the review: the cases that allow the act, and the others with their reasons.

    `of` is the id of the bulk act to undo.
    """
    found = ctx.container.records.nominations_by_id(ids[:MOST])
    cases = [found[one] for one in ids[:MOST] if one in found]
    cases = [one for one in cases if may_read_nomination(ctx.visibility, one)]
    is_undo = act == of_nomination.TakeBack.act
    changed = _find_overtaken(ctx, cases, of) if of and is_undo else _find_changed(ctx, cases)
    chosen = [
        ChosenCase(one, refusal=changed[one.id])
        if one.id in changed
        else _dry_run_act(ctx, act, one)
        for one in cases
    ]
    fit = [one for one in chosen if not one.refusal]
    unclear = [one for one in fit if one.open]
    answers = ctx.given("consultation_id" if ctx.refusal else "agency_id")
    return ctx.page(
        "nomination/many.html",
        act=act,
        asked=build_form(ctx, REQUESTS[act], _offer(ctx, act, answers, is_explained=bool(unclear))),
        fit=fit,
        unclear=unclear,
        groups=group_by(sorted(fit, key=lambda one: not one.open), partial(_name_group, ctx)),
        unfit=[one for one in chosen if one.refusal],
        most=MOST,
        beyond=len(ids[MOST:]),
        back=back,
    )


def _find_overtaken(ctx: PageContext, cases: Sequence[Nomination], many_id: str) -> dict[str, str]:
    """Find the cases whose last act is not that of this batch, each with the refusal in words."""
    last = ctx.container.database.watching.written_at({(one.chain, one.revision) for one in cases})
    of_batch = update_id(ctx.actor.account_id, f"{many_id}:")
    return {
        one.id: ctx.refused(ActedOnSince())
        for one in cases
        if not last[one.chain, one.revision].key.startswith(of_batch)
    }


def _find_changed(ctx: PageContext, cases: Sequence[Nomination]) -> dict[str, str]:
    """Find the cases that have changed since the review that is shown again was first shown."""
    return {
        one.id: ctx.refused(CaseChanged())
        for one in cases
        if (seen := _read_seen(ctx.sent, one.id)) not in {None, one.revision}
        and find_expected_revision(ctx, one.chain, seen) != one.revision
    }


def _read_seen(form: Form, case_id: str) -> int | None:
    """Read the revision at which the review showed a case."""
    return parse_count(form.text(f"seen:{case_id}"))


def _offer(ctx: PageContext, act: str, agency_id: str, *, is_explained: bool) -> Offer:
    """Build the offer for a bulk act's form.

    `agency_id` is the agency that answers. `is_explained` makes the remark required: passing
    unclear cases takes one reason for all of them.
    """
    phrases = {name: list_recent_reasons(ctx, REQUESTS[act]) for name in _REASONS.get(act, ())}
    papers = [PAPERS[act]] if act in PAPERS else []
    hidden = {"record_unit_decision": "remark", "answer_consultation": "consultation_id"}
    return Offer(
        options={
            "agrees": [
                ("yes", ctx.term("agency_answer", "positive")),
                ("no", ctx.term("agency_answer", "negative")),
            ],
            "to_bring": ctx.worded("paper", DOSSIER),
            "agency_id": list_agencies(ctx) if act == "consult" else [],
        },
        required={"remark": is_explained, "reason": False},
        papers=papers,
        defaults={"consultation_id": agency_id},
        hidden=[hidden.get(act, "")],
        phrases=phrases,
        takes_more=["to_bring", "agency_id"],
    )


DOSSIER = ("submission_letter", "achievement_report", "selection_minutes", "confirmation")
"""The kinds of paper that nearly every dossier has."""
_REASONS = {
    "pass_appraisal": ("remark",),
    "return_for_supplement": ("reason",),
    "consult": ("question",),
}
"""The fields in which the user's recent entries are suggested, by act."""


def _dry_run_act(ctx: PageContext, act: str, case: Nomination) -> ChosenCase:
    """Check whether the act would be accepted on a case, without recording anything."""
    if REQUESTS[act] not in of_nomination.open_requests(case, ctx.actor, ctx.now):
        return ChosenCase(case, refusal=ctx.term("stage.office", case.stage))
    if act != of_nomination.PassAppraisal.act:
        return ChosenCase(case)
    subject_records = ctx.container.database.subject_records
    try:
        rulebook = ctx.container.rulebooks.of(case)
        judgement = judge_for_reader(subject_records, case, rulebook, ctx.now, ctx.visibility)
        request = of_nomination.PassAppraisal(ctx.actor, remark="–", judgement=judgement)
        request.on(case, request.to_act("", ctx.now), rulebook)
    except DomainError as refusal:
        return ChosenCase(case, refusal=ctx.refused(refusal))
    is_unclear = judgement.verdict.answer is Answer.CANNOT_TELL
    left = decisive_findings(judgement.verdict, Answer.CANNOT_TELL) if is_unclear else ()
    return ChosenCase(case, open=len(left))


def _check_explained(ctx: PageContext, ids: tuple[str, ...]) -> None:
    """Raise `FormError` if any of the cases can pass appraisal only with a remark."""
    found = ctx.container.records.nominations_by_id(ids).values()
    if any(_dry_run_act(ctx, of_nomination.PassAppraisal.act, one).open for one in found):
        raise FormError("missing", "remark")


def _name_group(ctx: PageContext, one: ChosenCase) -> str:
    """Return a case's group heading: “unclear” if a condition is, otherwise its award."""
    return ctx.say("page.many.unclear") if one.open else ctx.term("award", one.case.award_id)


def _review_again(ctx: PageContext) -> Response:
    form = ctx.sent
    act = form.act if form.act in REQUESTS else "return_for_supplement"
    return _review(ctx, act, list(form.many("nomination_id"))[:MOST], local_path(form.text("back")))


@router.post("")
@takes_files
@form_route(_review_again, lambda many: f"/many/{many.id}")
async def begin_many_acts(ctx: SignedIn, form: Form) -> ManyActs:
    """Start the act on each selected case and redirect to the results."""
    if form.act not in REQUESTS:
        raise FormError("choice_unknown", given=form.act)
    ticked = tuple(dict.fromkeys(form.many("nomination_id")))
    if len(ticked) > MOST:
        raise FormError("too_many_ticked", most=str(MOST))
    visible = await run_in_threadpool(ctx.container.records.lines_by_id, ticked, ctx.visibility)
    ids = tuple(one for one in ticked if one in visible)
    if not ids:
        raise FormError("no_case_ticked")
    many = ManyActs(
        id=derive_bulk_act_id(ctx.actor.account_id, form.key),
        account_id=ctx.actor.account_id,
        act=form.act,
        case_ids=ids,
        back=local_path(form.text("back")),
        beat_at=datetime.now(UTC),
    )
    papers = await store_files(ctx, form)
    request = read_act(form, REQUESTS[form.act], ctx.actor, papers)
    if isinstance(request, of_nomination.PassAppraisal) and not request.remark:
        await run_in_threadpool(_check_explained, ctx, ids)
    requests = split_by_agency(form, request)
    seen_at = {one: _read_seen(form, one) for one in ids}
    await ctx.container.many_acts.begin(
        many, lambda case_id, key: do_each(ctx, case_id, key, requests, seen_at[case_id])
    )
    return many


@router.get("/{many_id}")
def show_many_acts(many_id: str, ctx: SignedIn) -> Response:
    """Show each case's result; the page reloads itself while the bulk act is running."""
    many = ctx.container.database.personal.find_many_acts(ctx.actor.account_id, many_id)
    under_way = many.is_under_way(ctx.now)
    again = () if under_way else (*many.refused, *many.left)
    return ctx.page(
        "nomination/many_done.html",
        many=many,
        under_way=under_way,
        cases=ctx.container.records.lines_by_id(many.case_ids, ctx.visibility),
        again=f"{many.back}&again={many.id}" if many.papers else _url_with_ticked(many.back, again),
        taking_back=_bulk_undo_url(many) if not under_way else "",
        refresh=REFRESH_SECONDS if under_way else 0,
    )


def _bulk_undo_url(many: ManyActs) -> str:
    """Return the URL that undoes a bulk act; empty if it cannot be undone."""
    tags = {row.tag for row in PROCEDURE.transitions if row.act == many.act}
    if not many.done or not tags & TO_UNDO.keys():
        return ""
    return f"/many?{urlencode({'act': of_nomination.TakeBack.act.value, 'of': many.id, 'back': many.back})}"


def _url_with_ticked(back: str, ids: tuple[str, ...]) -> str:
    """Return the URL `back` with these nominations ticked."""
    if not ids:
        return back
    ticked = urlencode([("nomination_id", one) for one in ids])
    return f"{back}{'&' if '?' in back else '?'}{ticked}"

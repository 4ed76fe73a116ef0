"""The page on which the standing body changes the citation of one name in a draft."""

from dataclasses import replace

from starlette.concurrency import run_in_threadpool
from starlette.responses import Response

from api.pages.base.act_forms import do_each
from api.pages.base.context import PageContext, SignedIn
from api.pages.base.form_handling import form_route
from api.pages.base.forms import AnyReceipt, Form, Review, parse_count
from api.pages.base.reviews import check_reviewed
from api.pages.decisions.recipient_labels import label_recipients
from api.services.queries.history_search import says
from api.web.routing import page_router
from suyton.domain.decision.decision import PROCEDURE, Decision, DecisionAct, scopes
from suyton.domain.decision.requests import WordMerit

router = page_router("/decisions")


@router.get("/{decision_id}/citations")
def choose_citation(decision_id: str, ctx: SignedIn) -> Response:
    """List the draft's names with their citations, and show the form for the chosen one."""
    decision = ctx.find_decision(decision_id)
    acts = PROCEDURE.open_acts(decision.stage, ctx.acting_person, scopes(decision), ctx.now)
    labels, q, chosen_id = label_recipients(ctx, decision), ctx.given("q"), ctx.given("chosen")
    if len(labels) == 1 and not chosen_id:
        (chosen_id,) = labels
    return ctx.page(
        "decision/citations.html",
        decision=decision,
        may_change=DecisionAct.WORD_MERIT in acts and decision.kind.takes_from_lists,
        labels=labels,
        q=q,
        found=[one for one in decision.standing if says(labels[one.nomination_id], q)],
        chosen=next((one for one in decision.standing if one.nomination_id == chosen_id), None),
        alike=len(_list_cited_alike(decision, chosen_id)),
    )


@router.post("/{decision_id}/citations")
@form_route(choose_citation)
async def change_citation(decision_id: str, ctx: SignedIn, form: Form) -> AnyReceipt:
    """Change the chosen name's citation, or on request that of all names with the same text."""
    request = await run_in_threadpool(_read_request, ctx, form, decision_id)
    await check_reviewed(ctx, form, lambda: Review(_describe_change(ctx, decision_id, request)))
    seen = parse_count(form.text("seen")) if form.is_confirmation else None
    return await do_each(ctx, decision_id, form.key, [request], seen)


def _read_request(ctx: PageContext, form: Form, decision_id: str) -> WordMerit:
    decision = ctx.find_decision(decision_id)
    chosen, for_all = form.needed("chosen"), form.text("whose") == "alike"
    # The hash covers only what was typed: once the act is done, other names share the text.
    request = WordMerit(ctx.actor, form.needed("merit"), (chosen,)).with_content_sum(for_all)
    if for_all:
        request = replace(request, nomination_ids=_list_cited_alike(decision, chosen) or (chosen,))
    return request


def _list_cited_alike(decision: Decision, nomination_id: str) -> tuple[str, ...]:
    """List the nominations that have the same citation as this one, itself included."""
    merits = {one.nomination_id: one.merit for one in decision.standing}
    return tuple(one for one, merit in merits.items() if merit == merits.get(nomination_id))


def _describe_change(ctx: PageContext, decision_id: str, request: WordMerit) -> list[tuple[str, str]]:
    """Say whose citation changes from what to what; raise DomainError if it would be refused."""
    decision = ctx.find_decision(decision_id)
    request.permit(decision, ctx.now)
    request.check_citation(decision)
    labels, ids = label_recipients(ctx, decision), request.nomination_ids
    old = next(one.merit for one in decision.standing if one.nomination_id in ids)
    return [
        (ctx.say("page.citation.names", count=len(ids)), "; ".join(labels[one] for one in ids)),
        (ctx.say("page.citation.old"), old),
        (ctx.say("page.citation.new"), request.citation),
    ]

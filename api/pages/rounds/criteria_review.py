"""Pages on which a bloc reviews its criteria against a year's scores and drafts the next table."""

from dataclasses import replace

from starlette.concurrency import run_in_threadpool
from starlette.responses import Response

from api.pages.base.context import PageContext, SignedIn
from api.pages.base.forms import Form, read_posted_form
from api.pages.rounds import rounds, score_tables
from api.web.routing import page_router
from suyton.adapters.spreadsheets.criteria_lists import TypedCriterion
from suyton.domain.round import bloc_round
from suyton.domain.round.bloc_round import BlocRound, RoundAct
from suyton.domain.round.criteria_review import CriterionAdvice, weigh_criteria

router = page_router("/rounds/{round_id}/criteria")


@router.get("")
def review_criteria(round_id: str, ctx: SignedIn) -> Response:
    """Show how each criterion was scored, with options to keep, change or drop it next year."""
    round_ = ctx.find_round(round_id)
    return ctx.page(
        "round/criteria.html",
        round=round_,
        weighed=list(weigh_criteria(round_, ctx.records.score_sheets(round_))),
        following=_find_following(ctx, round_),
    )


def _find_following(ctx: PageContext, round_: BlocRound) -> BlocRound | None:
    """Return the bloc's next round if the user may adopt its score table now."""
    id_ = bloc_round.round_id(round_.bloc_id, round_.year + 1)
    found = ctx.records.rounds_by_id([id_]).get(id_)
    return found if found and RoundAct.ADOPT_SCORE_TABLE in rounds.open_acts(ctx, found) else None


@router.post("")
async def begin_next_table(round_id: str, ctx: SignedIn) -> Response:
    """Open next year's score table in the editor with the review applied; nothing is saved."""
    return await run_in_threadpool(_begin_next_table, ctx, round_id, await read_posted_form(ctx.request))


def _begin_next_table(ctx: PageContext, round_id: str, form: Form) -> Response:
    round_ = ctx.find_round(round_id)
    following = _find_following(ctx, round_)
    if following is None:
        return ctx.go_on(f"/rounds/{round_id}/criteria")
    rows = []
    for row in score_tables.rows_of(round_.table):
        advice, name, maximum = (form.text(f"{one}:{row.code}") for one in ("do", "name", "maximum"))
        if advice == CriterionAdvice.CHANGE:
            rows.append(replace(row, name=name, maximum=maximum))
        elif advice != CriterionAdvice.DROP:
            rows.append(row)
    ctx.case = following.chain
    return score_tables.render_table(ctx, following.id, rows=rows or [TypedCriterion()])

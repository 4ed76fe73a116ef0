"""The user's recent acts, each of which can be undone until a later act on its case prevents that."""

from dataclasses import dataclass
from datetime import date
from itertools import groupby

from fastapi import APIRouter
from starlette.responses import Response

from api.pages.base.case_titles import CaseTitles
from api.pages.base.dependencies import SignedIn
from api.web.route_classes import SnapshotRoute
from suyton.domain.working_days import to_local_date
from suyton.services.queries.recent_acts import RecentAct, list_recent_acts

router = APIRouter(route_class=SnapshotRoute)


@dataclass(frozen=True)
class RecentActRow:
    """One row of the page: a single act, or a bulk act on many cases."""

    acts: tuple[RecentAct, ...]

    @property
    def representative_act(self) -> RecentAct:
        return next((act for act in self.acts if act.undone_by), self.acts[0])

    @property
    def day(self) -> date:
        return to_local_date(self.acts[0].line.entry.at)


@router.get("/recent")
def show_recent_acts(ctx: SignedIn) -> Response:
    recent_acts = tuple(list_recent_acts(ctx.container.database, ctx.visibility, ctx.actor.account_id, ctx.now))
    bulk_act_ids = ctx.container.database.user_data.list_bulk_act_ids(ctx.actor.account_id)

    def get_row_key(act: RecentAct) -> str:
        """Give the acts of one bulk act the same key. A signing batch's id only looks like a bulk act's."""
        return act.bulk_act_id if act.bulk_act_id in bulk_act_ids else act.line.hash

    rows = [RecentActRow(tuple(row_acts)) for _, row_acts in groupby(recent_acts, get_row_key)]
    chains = {act.line.entry.chain for act in recent_acts}
    return ctx.render_page(
        "recent_acts.html",
        groups_by_day=[(day, tuple(day_rows)) for day, day_rows in groupby(rows, lambda row: row.day)],
        case_titles=CaseTitles(ctx, ctx.visibility, chains),
    )

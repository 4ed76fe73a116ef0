"""The user's recent acts, each of which can be undone until someone builds on it."""

from dataclasses import dataclass
from datetime import date
from itertools import groupby

from starlette.responses import Response

from api.pages.base.case_titles import CaseTitles
from api.pages.base.context import SignedIn
from api.services.queries.recent_acts import RecentAct, find_recent_acts
from api.web.routing import page_router
from suyton.domain.calendar import HANOI

router = page_router()


@dataclass(frozen=True)
class RecentActRow:
    """One row of the page: a single act, or a bulk act on many cases."""

    acts: tuple[RecentAct, ...]

    @property
    def first(self) -> RecentAct:
        """The act that represents the row."""
        return next((one for one in self.acts if one.undone_by), self.acts[0])

    @property
    def day(self) -> date:
        return self.acts[0].line.entry.at.astimezone(HANOI).date()


@router.get("/recent")
def show_recent(ctx: SignedIn) -> Response:
    """List the user's recent acts by day."""
    found = tuple(find_recent_acts(ctx.container.database, ctx.actor.account_id, ctx.now))
    deeds = [RecentActRow(tuple(same)) for _, same in groupby(found, lambda one: one.done_with or one.line.hash)]
    chains = {one.line.entry.chain for one in found}
    return ctx.page(
        "recent.html",
        days=[(day, tuple(same)) for day, same in groupby(deeds, lambda one: one.day)],
        called=CaseTitles(ctx, ctx.visibility, chains),
    )

"""Warns a bloc that its vote would leave out dossiers returned for changes, and asks for a reason to vote anyway."""

from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from typing import Any

from api.pages.base.context import PageContext
from api.pages.base.form_parsing import FormError
from api.services.queries.status_explanation import find_rulebook
from suyton.adapters.persistence.paging import iterate_all_items
from suyton.adapters.persistence.queries.nomination_filters import NominationFilter
from suyton.domain.nomination.state import Nomination
from suyton.domain.request import Request
from suyton.domain.round.ballot import list_returned_dossiers_missing_vote
from suyton.domain.round.procedure import RoundStage
from suyton.domain.round.requests import EnterPaperCount, OpenBallot
from suyton.domain.round.state import BlocRound


def list_round_nominations(ctx: PageContext, round_: BlocRound) -> tuple[Nomination, ...]:
    filters = NominationFilter(round_id=round_.id, as_of=ctx.past_day)
    return tuple(iterate_all_items(partial(ctx.queries_as_of_day.list_nominations, filters)))


def describe_open_dossiers(ctx: PageContext, round_: BlocRound, nominations: Sequence[Nomination]) -> list[str]:
    return [
        ctx.say("page.round.open_dossier", unit=case.unit_name, award=case.award_id, until=case.clock.due_at)
        for case in _list_returned_dossiers(ctx, round_, nominations)
    ]


def require_reason_to_skip_open_dossiers(ctx: PageContext, round_id: str, request: Request[Any]) -> None:
    """Raise FormError if a vote would leave out returned dossiers without a reason. The JSON API only warns."""
    if not isinstance(request, OpenBallot | EnterPaperCount) or request.reason:
        return
    round_ = ctx.get_visible_round(round_id)
    rulebook = find_rulebook(ctx.container.rulebooks, round_)
    vote_request = replace(request, nominations=list_round_nominations(ctx, round_))
    if (
        rulebook
        and round_.stage is RoundStage.ADOPTED
        and vote_request.list_skipped_dossiers(round_, rulebook, ctx.now)
    ):
        raise FormError("missing", "reason")


def _list_returned_dossiers(
    ctx: PageContext, round_: BlocRound, nominations: Sequence[Nomination]
) -> tuple[Nomination, ...]:
    rulebook = find_rulebook(ctx.container.rulebooks, round_)
    if rulebook is None or round_.stage is not RoundStage.ADOPTED:
        return ()
    return list_returned_dossiers_missing_vote(round_, nominations, rulebook, ctx.now)

"""The awards reserved for a bloc's top-ranked units, for the pages of a round and of its nominations."""

from dataclasses import dataclass

from api.pages.base.context import PageContext
from suyton.domain.round.state import BlocRound, count_leading_places
from suyton.domain.rules.pack_display import Stated, extract_pack_name, get_edition
from suyton.domain.rules.rulebook import AwardRule, CandidateRule
from suyton.services.queries.status_explanation import find_rulebook


@dataclass(frozen=True)
class TopRankAward:
    """An award that only a bloc's top-ranked units can get; `rank_count` ranks qualify."""

    award: AwardRule
    rank_count: int
    leading_condition: Stated | None
    """The Law's condition on leading the bloc."""


def list_top_rank_awards(ctx: PageContext, round_: BlocRound | None) -> list[TopRankAward]:
    if round_ is None or (rulebook := find_rulebook(ctx.container.rulebooks, round_)) is None:
        return []
    edition = get_edition(ctx.rules_in_force.list_editions(), extract_pack_name(round_.pack_id))
    awards = (
        TopRankAward(award, count_leading_places(round_, award), edition.find_leading_condition(award.id))
        for award in rulebook.awards
        if award.begins_in_bloc
    )
    return [
        top_award
        for top_award in awards
        if top_award.leading_condition or top_award.award.candidates is CandidateRule.TOP_SCORER
    ]

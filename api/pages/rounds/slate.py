"""A round's candidates, grouped by award."""

from collections.abc import Sequence
from dataclasses import dataclass, replace

from api.pages.base.context import PageContext
from api.pages.base.grouping import group_by
from api.pages.rounds.roles import find_case_rulebook
from suyton.domain.ballot.ballot import (
    Candidate,
)
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.round import score_table
from suyton.domain.round.ballot import (
    SlateExclusion,
    find_ballot_exclusion_reason,
)
from suyton.domain.round.bloc_round import (
    BlocRound,
    build_award_ballot_rule,
    count_leading_places,
    list_awaited_candidates,
)
from suyton.domain.round.procedure import RoundStage
from suyton.domain.round.score_table import ScoreLine
from suyton.domain.rules.rulebook import AwardRule


@dataclass(frozen=True)
class SlateRow:
    """A unit with one of its nominations, or with none."""

    unit: ScoreLine
    place: int
    """The rank by adopted scores, or else by the scores so far; 0 if unranked."""
    nomination: Nomination | None = None
    hindrance: SlateExclusion | None = None
    awaited: Candidate | None = None
    """The row of the bloc's minutes, if the bloc has voted on the unit before its nomination."""

    @property
    def award_id(self) -> str:
        entry = self.nomination or self.awaited
        return entry.award_id if entry else ""


@dataclass(frozen=True)
class SlateSection:
    """The candidates for one award; if ``award`` is None, the rows that are not on the ballot paper."""

    lines: tuple[SlateRow, ...]
    award: AwardRule | None = None
    winner_quota: int | None = None
    leading_places: int = 1


def group_candidates_by_award(
    ctx: PageContext, round_: BlocRound, nominations: Sequence[Nomination]
) -> list[SlateSection]:
    """Group the candidates by award, with a last group for non-candidates.

    If the ballot has not opened yet, group them as if it opened now.
    """
    rulebook = find_case_rulebook(ctx, round_)
    ranks_by_unit = score_table.compute_unit_ranks(round_.scores)

    def build_candidate_row(unit_id: str, nomination: Nomination | None = None) -> SlateRow:
        obstacle = find_ballot_exclusion_reason(round_, nomination, rulebook) if nomination and rulebook else None
        return SlateRow(round_.line(unit_id), ranks_by_unit.get(unit_id, 0), nomination, obstacle)

    proposed_ids = {case.id for case in nominations}
    awaited = [
        candidate for candidate in list_awaited_candidates(round_) if candidate.nomination_id not in proposed_ids
    ]
    proposed = {case.unit_id for case in nominations} | {candidate.unit_id for candidate in awaited}
    lines = [
        *(replace(build_candidate_row(candidate.unit_id), awaited=candidate) for candidate in awaited),
        *(build_candidate_row(one.unit_id, one) for one in nominations if round_.find_line(one.unit_id)),
        *(build_candidate_row(one.unit_id) for one in round_.scores if one.unit_id not in proposed),
    ]
    lines.sort(key=lambda one: one.place or len(ranks_by_unit) + 1)
    slate_ids = {one.nomination_id for one in (*round_.slate, *(round_.second.slate if round_.second else ()))}

    def is_on_ballot_paper(row: SlateRow) -> bool:
        if row.nomination is None:
            return row.awaited is not None
        if round_.stage is RoundStage.SCORING:  # who leads is not known yet
            return row.hindrance is not SlateExclusion.NOT_BEFORE_BLOC
        if round_.stage is RoundStage.ADOPTED:
            return row.hindrance is None
        return row.nomination.id in slate_ids or row.nomination.stage is NominationStage.AWAITING_FRESH_BALLOT

    on_paper = group_by(filter(is_on_ballot_paper, lines), lambda row: row.award_id)
    awards = rulebook.awards if rulebook else ()
    parts = [
        SlateSection(
            on_paper[one.id], one, build_award_ballot_rule(round_, one).quota, count_leading_places(round_, one)
        )
        for one in awards
        if one.id in on_paper
    ]
    others = tuple(one for one in lines if not is_on_ballot_paper(one))
    return [*parts, *([SlateSection(others)] if others else [])]

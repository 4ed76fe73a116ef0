"""Candidates as the pages show them: their profiles, groups and results."""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from itertools import groupby

from api.pages.base.context import PageContext
from suyton.domain.ballot.ballot import Candidate, Choice, Tally, TallyLine
from suyton.domain.sitting.state import Opinion
from suyton.services.queries.candidate_profiles import CandidateProfile, build_candidate_profiles


def load_candidate_profiles(ctx: PageContext, candidates: Iterable[Candidate]) -> dict[str, CandidateProfile]:
    """Load profiles by nomination id without checking visibility: whoever votes on a round may read it."""
    cases = ctx.queries_as_of_day.find_nominations_by_id(candidate.nomination_id for candidate in candidates)
    return build_candidate_profiles(ctx.queries_as_of_day, cases.values(), ctx.load_case_summaries(cases.values()))


@dataclass(frozen=True)
class CandidateGroup:
    award_id: str
    bloc_name: str
    items: tuple[Candidate, ...]


def group_by_award_and_bloc(
    candidates: Iterable[Candidate], profiles: Mapping[str, CandidateProfile]
) -> tuple[CandidateGroup, ...]:
    """Group consecutive candidates that have the same award and bloc."""

    def get_award_and_bloc(candidate: Candidate) -> tuple[str, str]:
        profile = profiles.get(candidate.nomination_id)
        return candidate.award_id, profile.bloc_name if profile else ""

    groups = groupby(candidates, get_award_and_bloc)
    return tuple(CandidateGroup(award_id, bloc_name, tuple(group)) for (award_id, bloc_name), group in groups)


@dataclass(frozen=True)
class CandidateResult:
    """One candidate's result, as a bar chart shows it."""

    tally_line: TallyLine
    voter_count: int
    """The size of the electorate, which is the full length of the bar."""
    written_yes_count: int = 0
    """The yes votes that absent members sent in writing."""

    @property
    def yes_votes_on_ballot_papers(self) -> int:
        return self.tally_line.yes - self.written_yes_count


def build_candidate_results(tally: Tally | None, opinions: Sequence[Opinion] = ()) -> dict[str, CandidateResult]:
    """Build each candidate's result. Pass only this count's `opinions`: a second ballot has its own."""
    if tally is None:
        return {}

    written_yes_counts: Counter[str] = Counter()
    for opinion in opinions:
        for nomination_id, choice in opinion.choices.items():
            if choice is Choice.YES:
                written_yes_counts[nomination_id] += 1

    return {
        tally_line.nomination_id: CandidateResult(
            tally_line, tally.get_electorate(tally_line), written_yes_counts[tally_line.nomination_id]
        )
        for tally_line in tally.lines
    }

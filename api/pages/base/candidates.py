"""What voters are shown about each candidate: score, rank and the votes of the bloc."""

from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from decimal import Decimal
from itertools import groupby

from suyton.adapters.persistence.register_queries import RegisterQueries
from suyton.domain.ballot.ballot import Candidate, Choice, Tally, TallyLine
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.round.bloc_round import BlocRound
from suyton.domain.round.score_table import ranks
from suyton.domain.sitting.state import Opinion


@dataclass(frozen=True)
class CandidateProfile:
    """What is known about a candidate before the vote; unknown fields are empty."""

    name: str = ""
    details: str = ""
    """A person's unit, or a unit's bloc."""

    state_order: str = ""
    """The name of the State order that is requested."""
    bloc_name: str = ""
    score: Decimal | None = None
    """The score adopted by the bloc; only units have one."""
    place: int = 0
    bloc_yes: int = 0
    bloc_of: int = 0
    """How many in the bloc were entitled to vote on it; 0 if the bloc has not voted."""


def find_profiles(records: RegisterQueries, candidates: Iterable[Candidate]) -> dict[str, CandidateProfile]:
    """Load the candidates' profiles, by nomination id.

    Visibility is not checked: whoever votes on a round may read it.
    """
    cases = records.nominations_by_id(one.nomination_id for one in candidates)
    return build_candidate_profiles(records, cases.values())


def build_candidate_profiles(records: RegisterQueries, cases: Collection[Nomination]) -> dict[str, CandidateProfile]:
    """Build the profiles of nominations that are already loaded, by nomination id."""
    rounds = records.rounds_by_id({one.round_id for one in cases})
    return {one.id: _make_profile(one, rounds.get(one.round_id)) for one in cases}


def _name(case: Nomination, bloc_name: str) -> tuple[str, str]:
    if not case.subject_name:
        return case.unit_name, bloc_name
    return case.particulars.name(case.subject_name), case.particulars.details(case.unit_name)


def _make_profile(case: Nomination, round_: BlocRound | None) -> CandidateProfile:
    order = case.particulars.state_order
    if round_ is None:
        return CandidateProfile(*_name(case, ""), order)
    place, score = (0, None) if case.subject_id else _rank_and_score(round_, case.unit_id)
    votes = 0, 0
    if tally := round_.tally:
        mine = (line for line in tally.counted_lines if line.nomination_id == case.id)
        votes = next(((line.yes, tally.electorate - line.recused) for line in mine), votes)
    name = _name(case, round_.bloc_name)
    return CandidateProfile(*name, order, round_.bloc_name, score, place, *votes)


def _rank_and_score(round_: BlocRound, unit_id: str) -> tuple[int, Decimal | None]:
    """Return a unit's rank (ties share one) and final score, or (0, None) before adoption."""
    finals = {one.unit_id: one.final_score for one in round_.scores}
    final = finals.get(unit_id)
    return (0, None) if final is None else (ranks(round_.scores)[unit_id], final)


@dataclass(frozen=True)
class CandidateGroup:
    """The candidates of one bloc for one award."""

    award_id: str
    bloc_name: str
    items: tuple[Candidate, ...]


def group_candidates(
    candidates: Iterable[Candidate], profiles: Mapping[str, CandidateProfile]
) -> tuple[CandidateGroup, ...]:
    """Group consecutive candidates by award and bloc."""

    def group_of(one: Candidate) -> tuple[str, str]:
        profile = profiles.get(one.nomination_id)
        return one.award_id, profile.bloc_name if profile else ""

    return tuple(CandidateGroup(*same, tuple(items)) for same, items in groupby(candidates, group_of))


@dataclass(frozen=True)
class CandidateResult:
    """One candidate's result, as a bar chart shows it."""

    line: TallyLine
    of: int
    """The size of the electorate, which is the full length of the bar."""
    in_writing: int = 0
    """How many of the yes votes were written opinions of absent members."""

    @property
    def on_paper(self) -> int:
        return self.line.yes - self.in_writing


def build_candidate_results(tally: Tally | None, opinions: Sequence[Opinion] = ()) -> dict[str, CandidateResult]:
    """Return each candidate's result by nomination id; empty before the count.

    `opinions` must be those included in this count: a second ballot has its own.
    """
    if tally is None:
        return {}
    yes = Counter(id_ for one in opinions for id_, choice in one.choices.items() if choice is Choice.YES)
    return {
        line.nomination_id: CandidateResult(line, tally.electorate, yes[line.nomination_id]) for line in tally.lines
    }

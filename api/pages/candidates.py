"""What whoever votes needs to know of each name on a list: its score, its place, what its bloc said."""

from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from decimal import Decimal
from itertools import groupby

from suyton.domain.ballot.ballot import Candidate, Choice, Tally, TallyLine
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.round.bloc_round import BlocRound
from suyton.domain.round.score_table import ranks
from suyton.domain.sitting.state import Opinion
from suyton.persistence.register_queries import RegisterQueries


@dataclass(frozen=True)
class CandidateProfile:
    """What is known of one candidate before the vote; what is not known is empty."""

    name: str = ""
    details: str = ""
    """Of a person their unit, of a unit its bloc."""

    state_order: str = ""
    """The order that is asked for, by its name."""
    bloc_name: str = ""
    score: Decimal | None = None
    """As the bloc adopted it; of a unit alone, not of one of its people."""
    place: int = 0
    bloc_yes: int = 0
    bloc_of: int = 0
    """How many in the bloc could say yes; 0 where the bloc has not voted on it."""


def find_profiles(
    records: RegisterQueries, candidates: Iterable[Candidate]
) -> dict[str, CandidateProfile]:
    """Find what is known of each candidate, by nomination. A round is within sight of whoever votes
    on it."""
    cases = records.nominations_by_id(one.nomination_id for one in candidates)
    return known_of(records, cases.values())


def known_of(
    records: RegisterQueries, cases: Collection[Nomination]
) -> dict[str, CandidateProfile]:
    """Find what is known of each candidate whose case was read already, by nomination."""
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
    place, score = (0, None) if case.subject_id else _place(round_, case.unit_id)
    votes = 0, 0
    if tally := round_.tally:
        mine = (line for line in tally.counted_lines if line.nomination_id == case.id)
        votes = next(((line.yes, tally.electorate - line.recused) for line in mine), votes)
    name = _name(case, round_.bloc_name)
    return CandidateProfile(*name, order, round_.bloc_name, score, place, *votes)


def _place(round_: BlocRound, unit_id: str) -> tuple[int, Decimal | None]:
    """Return a unit's place, shared by equals, and its score; 0 and None before that is adopted."""
    finals = {one.unit_id: one.final_score for one in round_.scores}
    final = finals.get(unit_id)
    return (0, None) if final is None else (ranks(round_.scores)[unit_id], final)


@dataclass(frozen=True)
class CandidateGroup:
    """The items of one award that come from one bloc, as a body goes through them."""

    award_id: str
    bloc_name: str
    items: tuple[Candidate, ...]


def group_candidates(
    candidates: Iterable[Candidate], behind: Mapping[str, CandidateProfile]
) -> tuple[CandidateGroup, ...]:
    """Group candidates that follow one another, by award and bloc."""

    def group_of(one: Candidate) -> tuple[str, str]:
        known = behind.get(one.nomination_id)
        return one.award_id, known.bloc_name if known else ""

    return tuple(
        CandidateGroup(*same, tuple(items)) for same, items in groupby(candidates, group_of)
    )


@dataclass(frozen=True)
class CandidateResult:
    """What the count says of one candidate, as a bar shows it."""

    line: TallyLine
    of: int
    """N of this line: the bar's whole length."""
    in_writing: int = 0
    """How many of those who said yes were absent and wrote so."""

    @property
    def on_paper(self) -> int:
        return self.line.yes - self.in_writing


def outcomes(tally: Tally | None, opinions: Sequence[Opinion] = ()) -> dict[str, CandidateResult]:
    """Each candidate's outcome, by nomination; empty before the count.

    ``opinions`` are those that this count took in: a second ballot has its own.
    """
    if tally is None:
        return {}
    yes = Counter(
        id_ for one in opinions for id_, said in one.choices.items() if said is Choice.YES
    )
    return {
        line.nomination_id: CandidateResult(line, tally.electorate, yes[line.nomination_id])
        for line in tally.lines
    }

"""Counts that end in a tie at the last place, for the tests of what comes after it.

Ten voters vote on four candidates, `A` to `D`, for two places. A candidate needs half of the votes. Tuples of votes
give the yes votes of the candidates in that order.
"""

from collections.abc import Sequence
from dataclasses import replace

from suyton.domain.ballot.ballot import Tally
from suyton.domain.ballot.ties import SecondBallot
from suyton.domain.rules.rulebook import BallotRule
from suyton.domain.rules.terms import Ratio, TieRule
from tests.domain.cases import MERIT, build_ballot, build_ballot_rule, build_candidate, tally_of

ELECTORATE = 10
SLATE = tuple(build_candidate(name, MERIT) for name in "abcd")
A, B, C, D = (item.nomination_id for item in SLATE)
"""The nomination ids of the four candidates."""


def build_tie_rule(times: int, tie: TieRule = TieRule.CASTING) -> BallotRule:
    """Build the rule for two places, which allows ``times`` second ballots before ``tie`` settles a tie."""
    rule = build_ballot_rule(threshold=Ratio(1, 2), quorum=Ratio(1, 2), quota=2, tie=tie)
    return replace(rule, second_ballots=times)


def count_first_ballot(rule: BallotRule, votes: Sequence[int] = (9, 7, 7, 4)) -> Tally:
    """By default a is in, b and c are tied for the one place left, d has too few."""
    box = build_ballot(SLATE, electorate=ELECTORATE, rules={MERIT: rule})
    return tally_of(box, ELECTORATE, votes)


def build_second_count(
    second: SecondBallot | None, ballot_id: str, votes: Sequence[int], cast: int = ELECTORATE
) -> Tally:
    """The count of a second ballot by itself; one must be under way."""
    assert second
    box = replace(build_ballot(second.slate, electorate=ELECTORATE), rules=second.rules, id=ballot_id)
    return tally_of(box, cast, votes)


def list_results(tally: Tally) -> list[str]:
    """Return each candidate's result, in the order of the slate."""
    return [line.result.value for line in tally.lines]

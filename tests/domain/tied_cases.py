"""Counts that end in a tie at the last place, for the tests of what comes after it.

Ten voters vote on four candidates, `A` to `D`, for two places. A candidate needs half of the votes.
"""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from suyton.domain.ballot.ballot import Tally
from suyton.domain.ballot.ties import SecondBallot
from suyton.domain.rules.award_rules import Ratio, TieRule
from suyton.domain.rules.rulebook import BallotRule
from tests.domain.cases import MERIT, build_ballot, build_ballot_rule, build_candidate, tally_of

ELECTORATE = 10
SLATE = tuple(build_candidate(name, MERIT) for name in "abcd")
A, B, C, D = (item.nomination_id for item in SLATE)
"""The nomination ids of the four candidates."""
B_AND_C_TIED = {A: 9, B: 7, C: 7, D: 4}
"""Yes votes by which A is in, B and C are tied for the one place left, and D has too few."""


def build_tie_rule(times: int, tie: TieRule = TieRule.CASTING) -> BallotRule:
    """Build the rule for two places, which allows ``times`` second ballots before ``tie`` settles a tie."""
    rule = build_ballot_rule(threshold=Ratio(1, 2), quorum=Ratio(1, 2), quota=2, tie=tie)
    return replace(rule, second_ballots=times)


def count_first_ballot(rule: BallotRule, votes: Mapping[str, int] = B_AND_C_TIED) -> Tally:
    box = build_ballot(SLATE, electorate=ELECTORATE, rules={MERIT: rule})
    return tally_of(box, ELECTORATE, [votes[case_id] for case_id in (A, B, C, D)])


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

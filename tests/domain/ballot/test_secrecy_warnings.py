"""Voters are warned accurately of what the count of a small ballot can reveal."""

from collections import Counter
from dataclasses import replace
from itertools import product

import pytest

from suyton.domain.ballot.ballot import Choice
from suyton.domain.ballot.published_count import Leak, assess_ballot_secrecy
from tests.domain.cases import build_ballot_rule

SECRET_RULE = build_ballot_rule()
OPEN = replace(SECRET_RULE, secret=False)

Votes = tuple[Choice, ...]


def certain(seen: Counter[Choice], known: dict[int, Choice], voters: int) -> dict[int, Choice]:
    """Find by brute force what follows for certain from the totals and some known papers."""
    ways = [
        votes
        for votes in product(Choice, repeat=voters)
        if Counter(votes) == seen and all(votes[index] is choice for index, choice in known.items())
    ]
    return {
        index: ways[0][index]
        for index in range(voters)
        if index not in known and len({votes[index] for votes in ways}) == 1
    }


def infer_papers(votes: Votes, *watchers: int) -> set[int]:
    """Return whose papers these voters can infer from the count by sharing their own."""
    known = {place: votes[place] for place in watchers}
    return set(certain(Counter(votes), known, len(votes)))


def test_the_only_paper_is_known_to_all():
    assert assess_ballot_secrecy(paper_count=1, rules=[SECRET_RULE]).leaks == (Leak.ALL,)
    assert all(infer_papers((choice,)) == {0} for choice in Choice)


def test_each_of_two_learns_how_the_other_voted():
    assert assess_ballot_secrecy(paper_count=2, rules=[SECRET_RULE]).leaks == (Leak.EACH_OTHER,)
    assert all(infer_papers(votes, 0) == {1} for votes in product(Choice, repeat=2))


@pytest.mark.parametrize("voters", [3, 4, 5])
def test_with_more_voters_each_warning_names_something_that_a_count_can_reveal(voters):
    assert assess_ballot_secrecy(voters, [SECRET_RULE]).leaks == (Leak.UNANIMOUS, Leak.ALL_BUT_ONE, Leak.TOGETHER)
    everyone = set(range(voters))
    alike = (Choice.YES,) * voters
    assert infer_papers(alike) == everyone
    differs = (Choice.NO, *alike[1:])
    assert infer_papers(differs, 0) == everyone - {0}
    assert infer_papers(differs, 1) == set()
    for votes in product(Choice, repeat=voters):
        assert infer_papers(votes, *range(voters - 1)) == {voters - 1}


def test_secrecy_is_promised_to_as_many_as_the_pack_states_and_by_default_to_all():
    five = replace(SECRET_RULE, secrecy_least=5)
    assert [assess_ballot_secrecy(papers, [five]).is_secrecy_promised for papers in (4, 5)] == [False, True]
    assert assess_ballot_secrecy(paper_count=1, rules=[SECRET_RULE]).is_secrecy_promised
    assert (
        assess_ballot_secrecy(paper_count=4, rules=[SECRET_RULE, five, replace(SECRET_RULE, secrecy_least=3)]).least
        == 5
    )


def test_an_open_vote_hides_nothing_and_promises_nothing():
    warning = assess_ballot_secrecy(paper_count=9, rules=[OPEN])
    assert (warning.secret, warning.is_secrecy_promised, warning.leaks) == (False, False, ())
    assert assess_ballot_secrecy(paper_count=9, rules=[OPEN, SECRET_RULE]).secret

"""Checking a published count: every alteration is found and named, and a true count passes."""

from dataclasses import replace
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from suyton.domain.ballot.ballot import Candidate, Choice, Voter
from suyton.domain.ballot.published_count import (
    PublishedBallotPaper,
    PublishedCount,
    is_receipt_published,
    verify_published_count,
)
from suyton.domain.ballot.published_count import build_published_count as lay_open
from suyton.domain.rules.award_rules import Recusal
from tests.support.counts import CULTURE, FLAG, HEALTH, build_published_count_from_letters, fake_paper_hash, with_votes

HONEST_COUNT = build_published_count_from_letters()
YES_ONCE = {HEALTH: Choice.YES, CULTURE: Choice.NO}


def list_recount_faults(count: PublishedCount) -> set[str]:
    """What does not hold: the codes of findings, and candidates whose line differs."""
    recount = verify_published_count(count)
    wrong = {finding.code for finding in recount.findings if not finding.holds}
    differing = {line.counted.nomination_id for line in recount.lines if not line.holds}
    assert recount.discrepancy_count == len(wrong) + len(differing)
    return wrong | differing


def in_ballot(**changed: Any) -> PublishedCount:
    return replace(HONEST_COUNT, ballot=replace(HONEST_COUNT.ballot, **changed))


def in_tally(**changed: Any) -> PublishedCount:
    return replace(HONEST_COUNT, tally=replace(HONEST_COUNT.tally, **changed))


def test_a_true_count_holds_in_every_part():
    assert list_recount_faults(HONEST_COUNT) == set()
    assert [line.counted for line in verify_published_count(HONEST_COUNT).lines] == list(HONEST_COUNT.tally.lines)


FIRST, *REST = HONEST_COUNT.papers
RULE = HONEST_COUNT.ballot.rules[0]
ALTERED: list[tuple[set[str], PublishedCount]] = [
    ({HEALTH}, with_votes(HONEST_COUNT, yes=9)),
    ({"totals"}, in_tally(cast=10)),
    ({"totals"}, in_tally(quorum_met=False)),
    ({"totals"}, in_tally(ballot_id="another")),
    ({"candidates"}, in_tally(lines=HONEST_COUNT.tally.lines[:1])),
    ({"candidates"}, in_tally(lines=HONEST_COUNT.tally.lines[::-1])),
    ({HEALTH}, replace(HONEST_COUNT, papers=(*REST, replace(FIRST, choices=dict.fromkeys((HEALTH, CULTURE), Choice.NO))))),
    ({"lengths", "totals", HEALTH, CULTURE}, replace(HONEST_COUNT, papers=tuple(REST))),
    ({"lengths"}, replace(HONEST_COUNT, sealed=HONEST_COUNT.sealed[:-1])),
    ({"once"}, replace(HONEST_COUNT, sealed=(HONEST_COUNT.sealed[0], *HONEST_COUNT.sealed[:-1]))),
    ({"sorted"}, replace(HONEST_COUNT, sealed=HONEST_COUNT.sealed[::-1])),
    ({"sums"}, replace(HONEST_COUNT, sealed=("0" * 63, *HONEST_COUNT.sealed[1:]))),
    ({"valid"}, replace(HONEST_COUNT, papers=(PublishedBallotPaper({HEALTH: Choice.YES}), *REST))),
    ({"valid"}, replace(HONEST_COUNT, opinions=({**YES_ONCE, "x": Choice.YES},))),
    ({"names_secret"}, replace(HONEST_COUNT, papers=(replace(FIRST, voter_id="u0"), *REST))),
    ({"names_open"}, in_ballot(secret=False)),
    ({"roll"}, in_ballot(roll=HONEST_COUNT.ballot.roll[:5])),
    ({"roll"}, in_ballot(roll=(*HONEST_COUNT.ballot.roll, Voter("u0", "again")))),
    ({"electorate", "totals", HEALTH, CULTURE}, in_ballot(electorate=5)),
    ({"rules"}, in_ballot(rules=())),
    ({"rules"}, in_ballot(rules=(replace(RULE, rule=replace(RULE.rule, quota=-1)),))),
    ({"slate"}, in_ballot(slate=(*HONEST_COUNT.ballot.slate, Candidate(HEALTH, "u", "Sở Y tế", FLAG)))),
    ({HEALTH}, in_ballot(rules=(replace(RULE, rule=replace(RULE.rule, quota=0)),))),
]  # fmt: skip


@pytest.mark.parametrize(("wrong", "altered"), ALTERED)
def test_a_recount_names_what_was_altered(wrong, altered):
    assert list_recount_faults(altered) == wrong


def test_a_count_that_cannot_be_made_is_not_made():
    broken = replace(HONEST_COUNT, papers=(PublishedBallotPaper({HEALTH: Choice.YES}), *REST))
    assert verify_published_count(broken).lines == ()


def test_the_papers_of_an_open_ballot_bear_the_names_of_the_roll():
    named = tuple(
        replace(paper, voter_id=voter.id, voter_name=voter.name)
        for paper, voter in zip(HONEST_COUNT.papers, HONEST_COUNT.ballot.roll, strict=False)
    )
    held = replace(in_ballot(secret=False), papers=named)
    assert list_recount_faults(held) == set()
    twice = (named[1], *named[1:])
    assert list_recount_faults(replace(held, papers=twice)) == {"names_open"}


def with_recusal(how: Recusal, *, secret: bool = True) -> PublishedCount:
    """Ten units, of which two stand and do not vote on themselves; everybody votes."""
    rules = (replace(RULE, rule=replace(RULE.rule, recusal=how)),)
    roll = (Voter("so-y-te", "Sở Y tế"), Voter("so-vhttdl", "Sở Văn hóa"), *HONEST_COUNT.ballot.roll[2:])
    held = replace(HONEST_COUNT.ballot, rules=rules, roll=roll, secret=secret)
    papers = []
    for voter in roll:
        choices = {**YES_ONCE}
        for candidate in held.slate:
            if candidate.unit_id == voter.id:
                del choices[candidate.nomination_id]
        named = (voter.id, voter.name) if not secret else ()
        papers.append(PublishedBallotPaper(choices, *named))
    paper_hashes = tuple(sorted(fake_paper_hash(index) for index in range(len(roll))))
    return lay_open(held, paper_hashes, tuple(papers), opinions=(), ranking=())


@pytest.mark.parametrize("how", [Recusal.STAYS, Recusal.DROPS])
def test_who_does_not_vote_on_themselves_leaves_a_count_that_holds(how):
    for secret in (True, False):
        held = with_recusal(how, secret=secret)
        assert list_recount_faults(held) == set()
        assert bool(held.lines) is secret
        line = held.tally.line(HEALTH)
        assert (line.yes, line.recused, line.needed) == (9, 1, 8)


def test_papers_that_must_be_cut_apart_are_so_and_whole():
    held = with_recusal(Recusal.STAYS)
    first, second = held.lines
    whole = with_recusal(Recusal.STAYS, secret=False)
    nameless = tuple(PublishedBallotPaper(paper.choices) for paper in whole.papers)
    assert "cut" in list_recount_faults(replace(held, lines=(), papers=nameless[2:]))
    assert "cut" in list_recount_faults(replace(held, papers=nameless[2:]))
    assert "cut" in list_recount_faults(replace(held, lines=(first,)))
    assert "cut" in list_recount_faults(replace(held, lines=(first, replace(second, nomination_id="x"))))
    mixed = replace(first, choices=(Choice.YES, Choice.NO, *first.choices[2:]))
    assert "cut" in list_recount_faults(replace(held, lines=(mixed, second)))
    needless = replace(held.ballot, rules=HONEST_COUNT.ballot.rules)
    assert "cut" in list_recount_faults(replace(held, ballot=needless))
    fewer = replace(first, choices=first.choices[2:])
    assert list_recount_faults(replace(held, lines=(fewer, second))) == {"line_lengths", HEALTH}


def test_a_receipt_is_found_as_it_is_pasted():
    assert is_receipt_published(HONEST_COUNT, f"  {fake_paper_hash(number=3).upper()}\n")
    assert not is_receipt_published(HONEST_COUNT, fake_paper_hash(number=9))
    assert not is_receipt_published(HONEST_COUNT, paper_hash="")


@given(letters=st.lists(st.sampled_from("yna"), max_size=10), flipped=st.data())
def test_one_vote_changed_on_any_paper_is_always_found(letters, flipped):
    marks = "".join(letters)
    true = build_published_count_from_letters(health=marks, culture=marks)
    assert list_recount_faults(true) == set()
    if not marks:
        return
    place = flipped.draw(st.integers(0, len(marks) - 1))
    was = true.papers[place].choices[HEALTH]
    now = flipped.draw(st.sampled_from([choice for choice in Choice if choice is not was]))
    papers = list(true.papers)
    papers[place] = PublishedBallotPaper({**papers[place].choices, HEALTH: now})
    assert HEALTH in list_recount_faults(replace(true, papers=tuple(papers)))

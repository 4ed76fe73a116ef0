"""Counting a ballot: exact, total, and the same for everyone who counts again."""

from dataclasses import replace
from fractions import Fraction

import pytest
from hypothesis import given
from hypothesis import strategies as st

from suyton.domain.ballot.ballot import Candidate, Choice, Choices, LineResult, Ranking, Voter, tally_ballot
from suyton.domain.roles_and_permissions import Role
from suyton.domain.rules.award_rules import Ratio
from suyton.domain.rules.rulebook import BallotRule
from tests.domain.cases import FLAG, MERIT, build_ballot, build_ballot_rule, build_candidate, tally_of
from tests.domain.tied_cases import list_results

SHARES = (Ratio(4, 5), Ratio(9, 10), Ratio(2, 3), Ratio(1, 2), Ratio(0, 1), Ratio(1, 1))


def fraction_of(share: Ratio) -> Fraction:
    return Fraction(share.numerator, share.denominator)


@pytest.mark.parametrize("share", SHARES, ids=str)
def test_the_least_number_is_exact_for_every_electorate_up_to_a_hundred(share):
    fraction = fraction_of(share)
    for total in range(101):
        least = share.least_of(total)
        assert least >= fraction * total
        assert least - 1 < fraction * total


@pytest.mark.parametrize(
    ("share", "total", "least"),
    [
        (Ratio(4, 5), 17, 14),
        (Ratio(9, 10), 17, 16),
        (Ratio(4, 5), 10, 8),
        (Ratio(9, 10), 10, 9),
        (Ratio(4, 5), 15, 12),
        (Ratio(2, 3), 15, 10),
        (Ratio(1, 2), 10, 5),
        (Ratio(1, 2, more_than=True), 10, 6),
        (Ratio(1, 2, more_than=True), 15, 8),
    ],
)
def test_the_worked_examples_of_the_domain_notes_hold(share, total, least):
    assert share.least_of(total) == least


@pytest.mark.parametrize(("above", "below"), [(5, 4), (-1, 5), (0, 0), (1, 0), (1, -2)])
def test_a_share_outside_nought_to_one_is_no_ratio(above, below):
    with pytest.raises(ValueError, match="is not a share"):
        Ratio(above, below)


def count_one_candidate(rule: BallotRule, *, yes: int, no: int, electorate: int) -> LineResult:
    box = build_ballot((build_candidate(),), electorate=electorate, rules={FLAG: rule})
    return tally_of(box, yes + no, [yes]).lines[0].result


def test_an_absent_member_weighs_like_a_no_because_the_base_is_the_whole_membership():
    four_fifths = build_ballot_rule(threshold=Ratio(4, 5), quorum=Ratio(2, 3))
    assert count_one_candidate(four_fifths, yes=12, no=0, electorate=15) is LineResult.CARRIED
    assert count_one_candidate(four_fifths, yes=11, no=0, electorate=15) is LineResult.BELOW_THRESHOLD
    assert count_one_candidate(four_fifths, yes=11, no=4, electorate=15) is LineResult.BELOW_THRESHOLD


def test_exactly_the_threshold_carries_and_one_less_does_not():
    nine_tenths = build_ballot_rule(threshold=Ratio(9, 10), quorum=Ratio(0, 1))
    assert count_one_candidate(nine_tenths, yes=9, no=1, electorate=10) is LineResult.CARRIED
    assert count_one_candidate(nine_tenths, yes=8, no=2, electorate=10) is LineResult.BELOW_THRESHOLD


def test_nobody_is_carried_without_a_single_vote():
    no_minimum = build_ballot_rule(threshold=Ratio(0, 1), quorum=Ratio(0, 1))
    assert count_one_candidate(no_minimum, yes=0, no=3, electorate=10) is LineResult.BELOW_THRESHOLD
    assert count_one_candidate(no_minimum, yes=1, no=2, electorate=10) is LineResult.CARRIED


def test_a_missed_quorum_decides_nothing_however_the_papers_read():
    assert (
        count_one_candidate(build_ballot_rule(quorum=Ratio(2, 3)), yes=6, no=0, electorate=10)
        is LineResult.QUORUM_MISSED
    )
    assert count_one_candidate(build_ballot_rule(quorum=Ratio(2, 3)), yes=7, no=0, electorate=10) is LineResult.CARRIED


def test_a_member_who_is_there_and_casts_no_paper_is_no_voter_for_the_quorum():
    slate = (build_candidate(),)
    rules = {FLAG: build_ballot_rule(threshold=Ratio(1, 2), quorum=Ratio(4, 5))}
    present = tuple(Voter(f"m{n}", f"m{n}") for n in range(8))
    council = build_ballot(slate, electorate=10, rules=rules, voter_role=Role.COUNCIL_MEMBER, roll=present)
    by_papers = replace(council, quorum_by_votes=True)
    assert tally_of(by_papers, cast=8, votes=[8]).lines[0].result is LineResult.CARRIED
    assert tally_of(by_papers, cast=7, votes=[7]).lines[0].result is LineResult.QUORUM_MISSED
    # A count that was published before is counted again as it was then.
    assert tally_of(council, cast=7, votes=[7]).lines[0].result is LineResult.CARRIED


def test_the_quorum_is_that_of_the_awards_still_on_the_slate():
    strict = build_ballot_rule(quorum=Ratio(1, 1))
    lenient = build_ballot_rule(quorum=Ratio(1, 2))
    left = build_ballot((build_candidate(award_id=MERIT),), electorate=10, rules={FLAG: strict, MERIT: lenient})
    tally = tally_of(left, cast=6, votes=[6])
    assert (tally.quorum_needed, tally.quorum_met) == (5, True)


def test_an_empty_slate_counts_to_nothing():
    tally = tally_ballot(build_ballot(slate=(), electorate=4, rules={FLAG: build_ballot_rule()}), [{}, {}])
    assert (tally.lines, tally.cast, tally.quorum_met) == ((), 2, True)


def count_three_candidates(votes: tuple[int, int, int], quota: int, ranking: Ranking = ()) -> list[str]:
    slate = tuple(build_candidate(name, MERIT) for name in ("a", "b", "c"))
    rules = {MERIT: build_ballot_rule(threshold=Ratio(1, 2), quota=quota)}
    return list_results(
        tally_of(build_ballot(slate, electorate=10, rules=rules), cast=10, votes=votes, ranking=ranking)
    )


def test_over_the_quota_the_highest_votes_go_forward():
    assert count_three_candidates(votes=(7, 9, 8), quota=2) == ["over_quota", "carried", "carried"]
    assert count_three_candidates(votes=(7, 9, 4), quota=2) == ["carried", "carried", "below_threshold"]


def test_a_tie_at_the_last_place_is_settled_by_the_adopted_scores():
    ranking = (["n.c.provincial_certificate_of_merit"], ["n.a.provincial_certificate_of_merit"])
    assert count_three_candidates(votes=(8, 9, 8), quota=2, ranking=ranking) == ["over_quota", "carried", "carried"]


def test_equal_scores_do_not_settle_a_tie():
    ranking = (["n.c.provincial_certificate_of_merit", "n.a.provincial_certificate_of_merit"],)
    assert count_three_candidates(votes=(8, 9, 8), quota=2, ranking=ranking) == ["tie_lost", "carried", "tie_lost"]


def test_a_tie_that_nothing_settles_carries_none_of_those_tied():
    assert count_three_candidates(votes=(8, 9, 8), quota=2) == ["tie_lost", "carried", "tie_lost"]
    assert count_three_candidates(votes=(8, 8, 8), quota=2) == ["tie_lost"] * 3
    assert count_three_candidates(votes=(9, 8, 8), quota=3) == ["carried"] * 3


# --- by property -------------------------------------------------------------------------------

choices = st.sampled_from(Choice)


@st.composite
def elections(draw: st.DrawFn) -> tuple[Candidate, ...]:
    flags = draw(st.integers(0, 3))
    merits = draw(st.integers(0 if flags else 1, 3))
    return tuple(
        [build_candidate(f"f{n}", FLAG) for n in range(flags)]
        + [build_candidate(f"m{n}", MERIT) for n in range(merits)]
    )


@st.composite
def votes(draw: st.DrawFn) -> tuple[tuple[Candidate, ...], int, list[Choices]]:
    slate = draw(elections())
    electorate = draw(st.integers(1, 12))
    names = [candidate.nomination_id for candidate in slate]
    paper_strategy = st.fixed_dictionaries(dict.fromkeys(names, choices))
    return slate, electorate, draw(st.lists(paper_strategy, max_size=electorate))


shares = st.sampled_from(SHARES[:4])
rules_drawn = st.fixed_dictionaries(
    {
        FLAG: st.builds(build_ballot_rule, shares, shares, st.sampled_from([None, 1, 2])),
        MERIT: st.builds(build_ballot_rule, shares, shares, st.sampled_from([None, 0, 1, 2])),
    }
)


@given(votes(), rules_drawn)
def test_the_count_agrees_with_one_made_by_hand_on_fractions(vote, rules):
    slate, electorate, papers = vote
    tally = tally_ballot(build_ballot(slate, electorate=electorate, rules=rules), papers)
    turnout = Fraction(len(papers), electorate)
    enough = all(turnout >= fraction_of(rules[item.award_id].quorum) for item in slate)
    by_name = {line.nomination_id: line for line in tally.lines}
    for item in slate:
        rule = rules[item.award_id]
        yes = sum(1 for choices in papers if choices[item.nomination_id] == "yes")
        passes = Fraction(yes, electorate) >= fraction_of(rule.threshold)
        counted = by_name[item.nomination_id]
        assert counted.yes == yes
        assert counted.yes + counted.no + counted.abstain == len(papers)
        if not enough:
            assert counted.result is LineResult.QUORUM_MISSED
        elif not passes:
            assert counted.result is LineResult.BELOW_THRESHOLD
        else:
            assert counted.result in {LineResult.CARRIED, LineResult.OVER_QUOTA, LineResult.TIE_LOST}


@pytest.mark.slow
@given(votes(), rules_drawn, st.randoms(use_true_random=False))
def test_the_order_of_the_papers_does_not_change_the_count(vote, rules, shuffler):
    slate, electorate, papers = vote
    box = build_ballot(slate, electorate=electorate, rules=rules)
    mixed = list(papers)
    shuffler.shuffle(mixed)
    assert tally_ballot(box, mixed) == tally_ballot(box, papers)


@pytest.mark.slow
@given(votes(), rules_drawn)
def test_never_more_are_carried_than_the_quota_and_none_with_fewer_votes_than_one_cut(vote, rules):
    slate, electorate, papers = vote
    tally = tally_ballot(build_ballot(slate, electorate=electorate, rules=rules), papers)
    for award_id, rule in rules.items():
        lines = [line for line in tally.lines if line.award_id == award_id]
        carried = [line for line in lines if line.result is LineResult.CARRIED]
        lost = {LineResult.OVER_QUOTA, LineResult.TIE_LOST}
        cut = [line for line in lines if line.result in lost]
        if rule.quota is None:
            assert not cut
        else:
            assert len(carried) <= rule.quota
        assert all(winner.yes > loser.yes for winner in carried for loser in cut)


@pytest.mark.slow
@given(votes(), st.data())
def test_one_more_yes_never_hurts_a_candidate_where_no_quota_cuts(vote, data):
    slate, electorate, papers = vote
    rules = {award: build_ballot_rule(Ratio(4, 5), Ratio(1, 2)) for award in (FLAG, MERIT)}
    box = build_ballot(slate, electorate=electorate, rules=rules)
    lucky = data.draw(st.sampled_from(slate)).nomination_id
    changed: list[Choices] = list(papers)
    if changed:
        place = data.draw(st.integers(0, len(changed) - 1))
        changed[place] = dict(changed[place]) | {lucky: Choice.YES}
    before = tally_ballot(box, papers).line(lucky)
    after = tally_ballot(box, changed).line(lucky)
    assert after.yes >= before.yes
    if before.result is LineResult.CARRIED:
        assert after.result is LineResult.CARRIED

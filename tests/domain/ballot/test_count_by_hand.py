"""Ours and a count by hand agree on every paper, every line, every tie and every second ballot."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from fractions import Fraction

import pytest
from hypothesis import assume, given
from hypothesis import strategies as st

from suyton.domain import errors
from suyton.domain.ballot import ties
from suyton.domain.ballot.ballot import (
    Ballot,
    Candidate,
    Choice,
    Choices,
    Tally,
    Voter,
    list_recused_nominations,
    tally_ballot,
    validate_ballot_paper,
)
from suyton.domain.ballot.published_count import (
    PublishedBallotPaper,
    build_published_count,
    recount_published_votes,
    verify_published_count,
)
from suyton.domain.rules.award_rules import PaperForm, Ratio, Recusal, TieRule
from suyton.domain.rules.rulebook import BallotRule
from tests.domain.cases import FLAG, MERIT, build_ballot, build_ballot_rule, build_candidate
from tests.domain.reference_count import HandRule, paper_error, results_of

SHARES = [Ratio(0, 1), Ratio(1, 2), Ratio(1, 2, more_than=True), Ratio(2, 3), Ratio(4, 5)]
REFUSED = (errors.VoteOnOwnNomination, errors.NotAMark, errors.PaperIncomplete, errors.TooManyMarks)


@dataclass(frozen=True)
class Election:
    """A ballot and what each voter would write on the paper."""

    box: Ballot
    wishes: tuple[Choices, ...]
    rank: Mapping[str, int]


@st.composite
def rules(draw: st.DrawFn) -> BallotRule:
    """Any rule that a pack may state."""
    form = draw(st.sampled_from(PaperForm))
    quota = draw(st.sampled_from([None, 1, 2, 3]))
    most = draw(st.sampled_from([None, 1, 2]))
    return replace(
        build_ballot_rule(draw(st.sampled_from(SHARES)), draw(st.sampled_from(SHARES[:2])), quota),
        tie=draw(st.sampled_from(TieRule)),
        form=form,
        choose_at_most=most if form is PaperForm.CHOOSE else None,
        caps_yes=form is PaperForm.EACH and quota is not None and draw(st.booleans()),
        second_ballots=0 if quota is None else draw(st.integers(0, 2)),
        recusal=draw(st.sampled_from(Recusal)),
    )


@st.composite
def elections(draw: st.DrawFn) -> Election:
    """Up to 12 units, of whom up to 5 stand, for two awards; some do not vote, or wrongly."""
    units = [f"u{n:02}" for n in range(draw(st.integers(1, 12)))]
    standing = draw(st.integers(1, min(5, len(units))))
    slate = tuple(build_candidate(unit, draw(st.sampled_from([FLAG, MERIT]))) for unit in units[:standing])
    box = build_ballot(
        slate,
        electorate=len(units),
        rules={award: draw(rules()) for award in (FLAG, MERIT)},
        roll=tuple(Voter(unit, unit) for unit in units),
    )
    rank = {candidate.nomination_id: draw(st.integers(0, 2)) for candidate in slate}
    return Election(box, tuple(draw(wishes(box, voter)) for voter in box.roll), rank)


@st.composite
def wishes(draw: st.DrawFn, box: Ballot, voter: Voter) -> Choices:
    """Generate a voter's choices; most are valid, so that there is much to count."""
    careful = draw(st.integers(0, 5)) > 0
    own = list_recused_nominations(box.slate, box.rules, voter) if careful else ()
    choices: dict[str, Choice] = {}
    for candidate in box.slate:
        marked = box.rule(candidate.award_id).form is PaperForm.CHOOSE
        allowed = [Choice.YES, Choice.NO] if marked and careful else list(Choice)
        if candidate.nomination_id not in own and (careful or draw(st.booleans())):
            choices[candidate.nomination_id] = draw(st.sampled_from(allowed))
    return choices


def by_hand(rule: BallotRule) -> HandRule:
    """The rule copied out, figure by figure."""
    limit = rule.quota if rule.caps_yes or rule.form.value == "choose" else None
    return HandRule(
        share=Fraction(rule.threshold.numerator, rule.threshold.denominator),
        more_than=rule.threshold.more_than,
        quorum=Fraction(rule.quorum.numerator, rule.quorum.denominator),
        quota=rule.quota,
        tie=rule.tie.value,
        marked=rule.form.value == "choose",
        limit=limit if rule.choose_at_most is None else rule.choose_at_most,
        recusal=rule.recusal.value,
        second_ballots=rule.second_ballots,
    )


def copied(box: Ballot) -> dict[str, HandRule]:
    return {line.award_id: by_hand(line.rule) for line in box.rules}


def standing(slate: Sequence[Candidate]) -> dict[str, tuple[str, str]]:
    return {candidate.nomination_id: (candidate.unit_id, candidate.award_id) for candidate in slate}


def cast(election: Election, box: Ballot) -> list[Choices]:
    """Return the papers that are valid by an independent reading of the rules."""
    papers: list[Choices] = []
    names = {candidate.nomination_id for candidate in box.slate}
    for voter, wish in zip(box.roll, election.wishes, strict=True):
        choices = {name: choice for name, choice in wish.items() if name in names}
        paper = accepted(box, voter, choices)
        assert (paper is None) == bool(paper_error(choices, voter.id, standing(box.slate), copied(box)))
        papers += [] if paper is None else [paper]
    return papers


def accepted(box: Ballot, voter: Voter, choices: Choices) -> Choices | None:
    """Return the paper as it is accepted, or None if it is refused."""
    try:
        return validate_ballot_paper(
            box.slate, box.rules, choices, list_recused_nominations(box.slate, box.rules, voter)
        )
    except REFUSED:
        return None


def list_ranking(election: Election) -> list[list[str]]:
    return [[name for name, place in election.rank.items() if place == rank] for rank in range(3)]


def map_results(tally: Tally) -> dict[str, tuple[int, str]]:
    return {line.nomination_id: (line.yes, line.result.value) for line in tally.lines}


def count_by_hand(election: Election, box: Ballot, papers: Sequence[Choices]) -> dict[str, tuple[int, str]]:
    units = [voter.id for voter in box.roll]
    return results_of(papers, units, standing(box.slate), copied(box), election.rank)


@pytest.mark.slow
@given(elections())
def test_papers_lines_and_ties_come_out_as_by_hand(election):
    box = election.box
    papers = cast(election, box)
    tally = tally_ballot(box, papers, list_ranking(election))
    assert map_results(tally) == count_by_hand(election, box, papers)


@pytest.mark.slow
@given(elections())
def test_what_is_published_counts_to_the_same_and_holds_no_paper_that_lacks_a_line(election):
    box = election.box
    papers = cast(election, box)
    hashes = tuple(f"{index:064}" for index in range(len(papers)))
    order = tuple(tuple(names) for names in list_ranking(election))
    published = build_published_count(box, hashes, tuple(map(PublishedBallotPaper, papers)), opinions=(), ranking=order)
    assert verify_published_count(published).discrepancies == ()
    assert recount_published_votes(published) == published.tally
    whole = {candidate.nomination_id for candidate in box.slate}
    assert all(set(paper.choices) == whole for paper in published.papers)
    assert bool(published.papers) == bool(papers and not published.lines)


@st.composite
def tied_elections(draw: st.DrawFn) -> Election:
    """All but the first on the slate have equal votes, and the first as many or more."""
    units = [f"u{n:02}" for n in range(draw(st.integers(3, 6)))]
    slate = tuple(build_candidate(unit, MERIT) for unit in units[: draw(st.integers(2, 3))])
    rule = replace(
        build_ballot_rule(Ratio(1, 3), draw(st.sampled_from(SHARES[:2]))),
        quota=draw(st.integers(1, len(slate) - 1)),
        tie=draw(st.sampled_from(TieRule)),
        second_ballots=draw(st.integers(1, 2)),
        recusal=draw(st.sampled_from(Recusal)),
    )
    box = build_ballot(
        slate, electorate=len(units), rules={MERIT: rule}, roll=tuple(Voter(unit, unit) for unit in units)
    )
    first_is_ahead = draw(st.booleans())

    def wish(place: int, voter: Voter) -> Choices:
        against = {candidate.nomination_id for candidate in slate[1:]} if first_is_ahead and not place else ()
        own = list_recused_nominations(slate, box.rules, voter)
        return {
            candidate.nomination_id: Choice.NO if candidate.nomination_id in against else Choice.YES
            for candidate in slate
            if candidate.nomination_id not in own
        }

    papers = tuple(wish(place, voter) for place, voter in enumerate(box.roll))
    return Election(box, papers, {candidate.nomination_id: 0 for candidate in slate})


@st.composite
def wishes_again(draw: st.DrawFn, box: Ballot) -> tuple[Choices, ...]:
    """Often all alike, so that they are tied again; often by few, so that the quorum is missed."""
    alike = draw(st.sampled_from([None, Choice.YES]))
    coming = draw(st.integers(0, len(box.roll)))
    return tuple(
        {
            candidate.nomination_id: alike or draw(st.sampled_from(Choice))
            for candidate in box.slate
            if candidate.nomination_id not in list_recused_nominations(box.slate, box.rules, voter)
        }
        if place < coming
        else {}
        for place, voter in enumerate(box.roll)
    )


@pytest.mark.slow
@given(tied_elections(), st.data())
def test_second_ballots_come_out_as_by_hand_until_no_more_are_left(election, data):
    box = election.box
    order = list_ranking(election)
    tally = tally_ballot(box, cast(election, box), order)
    rules_first = {line.award_id: line.rule for line in box.rules}
    allowed = box.rules[0].rule.second_ballots
    second = None
    assume(ties.needs_second_ballot(tally))
    for held in range(allowed):
        try:
            second = ties.build_next_second_ballot(tally, box.slate, rules_first, second)
        except errors.NoSecondBallot:
            break
        again = replace(box, id=f"b{second.number + 1}", slate=second.slate, rules=second.rules)
        places = box.rules[0].rule.quota or 0
        carried = sum(line.result.value == "carried" for line in tally.lines)
        assert again.rules[0].rule.quota == places - carried
        next_election = replace(election, wishes=data.draw(wishes_again(again)))
        assert again.rules[0].rule.second_ballots == allowed - held - 1
        papers = cast(next_election, again)
        expected = map_results(tally) | {
            name: result if result[1] != "quorum_missed" else (map_results(tally)[name][0], _left(again, name))
            for name, result in count_by_hand(next_election, again, papers).items()
        }
        tally = ties.merge_second_ballot(second, tally_ballot(again, papers, order))
        assert map_results(tally) == expected
    assert not ties.needs_second_ballot(tally)


def _left(box: Ballot, nomination_id: str) -> str:
    """What a tie comes to that a second ballot without its quorum left as it was."""
    award = standing(box.slate)[nomination_id][1]
    rule = copied(box)[award]
    if rule.second_ballots:
        return "tie_again"
    return "tie_open" if rule.tie == "casting" else "tie_lost"

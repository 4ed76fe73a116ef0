"""Where the pack says so, nobody votes on themselves, and no published paper reveals its voter."""

from dataclasses import replace

import pytest

from suyton.domain.ballot.ballot import (
    Ballot,
    Choice,
    Choices,
    LineResult,
    Voter,
    list_recused_nominations,
    tally_ballot,
    validate_ballot_paper,
)
from suyton.domain.ballot.published_count import (
    PublishedBallotPaper,
    PublishedCount,
    PublishedLine,
    build_published_count,
    explain_tally_arithmetic,
    recount_published_votes,
    verify_published_count,
)
from suyton.domain.errors import PaperIncomplete, VoteOnOwnNomination
from suyton.domain.rules.award_rules import Ratio, Recusal
from tests.domain.cases import MERIT, build_ballot, build_ballot_rule, build_candidate

UNITS = tuple(f"u{n}" for n in range(5))
SLATE = tuple(build_candidate(unit, MERIT) for unit in UNITS[:2])
OWN, OTHER = (item.nomination_id for item in SLATE)
ROLL = tuple(Voter(unit, f"Unit {unit}") for unit in UNITS)


def build_ballot_with_recusal(recusal: Recusal, threshold: Ratio = Ratio(4, 5)) -> Ballot:
    rule = replace(build_ballot_rule(threshold, Ratio(1, 2)), recusal=recusal)
    return build_ballot(SLATE, electorate=len(UNITS), rules={MERIT: rule}, roll=ROLL)


def build_uniform_papers(ballot_box: Ballot, choice: Choice = Choice.YES) -> list[Choices]:
    """Return papers on which every unit makes the same choice for everyone it votes on."""
    return [
        {
            name: choice
            for name in (OWN, OTHER)
            if name not in list_recused_nominations(ballot_box.slate, ballot_box.rules, voter)
        }
        for voter in ballot_box.roll
    ]


def test_a_unit_has_no_line_on_itself_only_where_the_pack_says_so():
    for recusal, own in ((Recusal.NONE, set()), (Recusal.STAYS, {OWN}), (Recusal.DROPS, {OWN})):
        ballot_box = build_ballot_with_recusal(recusal)
        assert list_recused_nominations(ballot_box.slate, ballot_box.rules, ROLL[0]) == own
        assert list_recused_nominations(ballot_box.slate, ballot_box.rules, ROLL[4]) == set()


def test_the_own_line_is_left_out_and_everyone_else_is_answered_for():
    ballot_box = build_ballot_with_recusal(Recusal.STAYS)
    assert validate_ballot_paper(SLATE, ballot_box.rules, {OTHER: Choice.NO}, {OWN}) == {OTHER: Choice.NO}
    with pytest.raises(VoteOnOwnNomination) as refused:
        validate_ballot_paper(SLATE, ballot_box.rules, {OWN: Choice.YES, OTHER: Choice.NO}, {OWN})
    assert refused.value.facts == {"names": "Unit u0"}
    with pytest.raises(PaperIncomplete):
        validate_ballot_paper(SLATE, ballot_box.rules, {}, {OWN})


@pytest.mark.parametrize(
    ("recusal", "base", "needed", "yes", "result"),
    [
        (Recusal.NONE, 5, 5, 5, LineResult.CARRIED),
        (Recusal.STAYS, 5, 5, 4, LineResult.BELOW_THRESHOLD),
        (Recusal.DROPS, 4, 4, 4, LineResult.CARRIED),
    ],
)
def test_the_pack_says_whether_n_is_without_the_unit_itself(recusal, base, needed, yes, result):
    ballot_box = build_ballot_with_recusal(recusal, Ratio(9, 10))
    tally = tally_ballot(ballot_box, build_uniform_papers(ballot_box))
    line = tally.line(OWN)
    assert (line.needed, line.yes, line.result) == (needed, yes, result)
    assert explain_tally_arithmetic(ballot_box, tally).lines[0].base == base
    assert line.recused == (recusal is not Recusal.NONE)


def test_a_paper_that_lacks_a_line_of_nobodys_own_cannot_be_counted():
    ballot_box = build_ballot_with_recusal(Recusal.NONE)
    with pytest.raises(KeyError):
        tally_ballot(ballot_box, [{OWN: Choice.YES}])


# --- what is published -------------------------------------------------------------------------


def publish(ballot_box: Ballot, cast: list[Choices]) -> PublishedCount:
    opened = tuple(
        PublishedBallotPaper(paper) if ballot_box.secret else PublishedBallotPaper(paper, voter.id, voter.name)
        for paper, voter in zip(cast, ballot_box.roll, strict=False)
    )
    hashes = tuple(f"{index:064}" for index in range(len(cast)))
    return build_published_count(ballot_box, hashes, opened, opinions=(), ranking=())


def list_published_choices(ballot_box: Ballot, cast: list[Choices]) -> list[tuple[str, ...]]:
    published = publish(ballot_box, cast)
    assert verify_published_count(published).discrepancies == ()
    assert recount_published_votes(published) == published.tally == tally_ballot(ballot_box, cast)
    return [tuple(paper.choices) for paper in published.papers]


def test_no_whole_paper_is_published_where_one_would_lack_its_voters_line():
    for recusal in (Recusal.STAYS, Recusal.DROPS):
        ballot_box = build_ballot_with_recusal(recusal)
        assert list_published_choices(ballot_box, build_uniform_papers(ballot_box)) == []
    whole = list_published_choices(
        build_ballot_with_recusal(Recusal.NONE), build_uniform_papers(build_ballot_with_recusal(Recusal.NONE))
    )
    assert whole == [(OWN, OTHER)] * len(UNITS)


def test_the_marks_of_each_line_are_sorted_so_that_no_order_ties_them_together():
    ballot_box = build_ballot_with_recusal(Recusal.STAYS)
    cast: list[Choices] = [
        {OTHER: Choice.NO},
        {OWN: Choice.YES},
        {OWN: Choice.NO, OTHER: Choice.YES},
        {OWN: Choice.ABSTAIN, OTHER: Choice.YES},
    ]
    published = publish(ballot_box, cast)
    assert published.lines == (
        PublishedLine(OWN, (Choice.ABSTAIN, Choice.NO, Choice.YES)),
        PublishedLine(OTHER, (Choice.NO, Choice.YES, Choice.YES)),
    )
    assert published == publish(ballot_box, cast[::-1])


def test_an_open_ballot_names_its_voters_and_is_published_whole():
    ballot_box = replace(build_ballot_with_recusal(Recusal.STAYS), secret=False)
    assert len(list_published_choices(ballot_box, build_uniform_papers(ballot_box))) == len(UNITS)


def test_with_those_withdrawn_whose_own_it_was_papers_are_whole_again():
    ballot_box = build_ballot_with_recusal(Recusal.STAYS)
    left = replace(ballot_box, slate=SLATE[1:], roll=ROLL[2:])
    assert len(list_published_choices(left, [{OTHER: Choice.YES}] * 3)) == 3


def test_a_line_that_was_tampered_with_is_found():
    ballot_box = build_ballot_with_recusal(Recusal.STAYS)
    published = publish(ballot_box, build_uniform_papers(ballot_box))
    first, second = published.lines
    turned = replace(first, choices=(Choice.NO, *first.choices[1:]))
    turned = replace(turned, choices=tuple(sorted(turned.choices)))
    assert verify_published_count(replace(published, lines=(turned, second))).discrepancies == (OWN,)
    fewer = replace(first, choices=first.choices[:3])
    assert "line_lengths" in verify_published_count(replace(published, lines=(fewer, second))).discrepancies
    assert verify_published_count(replace(published, lines=(first,))).discrepancies == ("cut",)

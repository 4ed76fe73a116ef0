"""Who may cast a paper, and what it must contain."""

from dataclasses import replace

import pytest

from suyton.domain.ballot.ballot import (
    AwardBallotRule,
    Choice,
    Choices,
    Voter,
    get_voter_for_actor,
    split_paper_by_award,
    validate_ballot_paper,
)
from suyton.domain.errors import BallotPaperHasUnknownNames, NotAMark, NotOnRoll, PaperIncomplete, TooManyMarks
from suyton.domain.roles_and_permissions import Actor, Role
from suyton.domain.rules.award_rules import PaperForm
from suyton.domain.rules.rulebook import BallotRule
from tests.domain.cases import (
    COUNCIL,
    DAY,
    FLAG,
    MERIT,
    NOW,
    OTHER_UNIT,
    UNIT,
    build_actor,
    build_ballot,
    build_ballot_rule,
    build_candidate,
)

SLATE = (build_candidate("a"), build_candidate("b"))
A, B = (item.nomination_id for item in SLATE)


def test_a_unit_votes_through_its_officer():
    box = build_ballot(SLATE, electorate=4)
    assert get_voter_for_actor(box, build_actor(Role.UNIT_OFFICER, OTHER_UNIT), NOW).id == OTHER_UNIT


@pytest.mark.parametrize(
    "stranger",
    [
        build_actor(Role.UNIT_OFFICER, "a-unit-of-another-bloc"),
        build_actor(Role.UNIT_OFFICER, UNIT, until=NOW),
        build_actor(Role.UNIT_OFFICER, UNIT, since=NOW + DAY),
        build_actor(Role.BLOC_LEADER, UNIT),
        build_actor(Role.COUNCIL_MEMBER, account_id=UNIT),
        Actor(UNIT, "an account named like the unit"),
    ],
    ids=["other bloc", "expired", "not yet", "leader role", "member named so", "no role"],
)
def test_nobody_votes_for_a_unit_that_is_not_theirs(stranger):
    with pytest.raises(NotOnRoll):
        get_voter_for_actor(build_ballot(SLATE, electorate=4), stranger, NOW)


@pytest.mark.parametrize(
    ("until", "account_id", "may"),
    [(None, "m1", True), (NOW, "m1", False), (None, "m2", False)],
    ids=["on the roll", "no longer a member", "absent"],
)
def test_a_council_member_votes_in_person_while_appointed(until, account_id, may):
    box = build_ballot(SLATE, electorate=2, voter_role=Role.COUNCIL_MEMBER, roll=(Voter("m1", "Member 1"),))
    actor = build_actor(Role.COUNCIL_MEMBER, COUNCIL, account_id=account_id, until=until)
    if may:
        assert get_voter_for_actor(box, actor, NOW) == Voter("m1", "Member 1")
    else:
        with pytest.raises(NotOnRoll):
            get_voter_for_actor(box, actor, NOW)


def test_a_paper_answers_for_everyone_on_the_slate_and_for_nobody_else():
    rules = [AwardBallotRule(FLAG, build_ballot_rule())]
    whole = {A: Choice.YES, B: Choice.ABSTAIN}
    assert validate_ballot_paper(SLATE, rules, whole) == whole
    with pytest.raises(PaperIncomplete) as missing:
        validate_ballot_paper(SLATE, rules, {A: Choice.YES})
    assert missing.value.facts == {"missing": "Unit b", "nomination_ids": B}
    rest = validate_ballot_paper(SLATE, rules, {A: Choice.NO}, default_choice=Choice.YES)
    assert rest == {A: Choice.NO, B: Choice.YES}
    with pytest.raises(BallotPaperHasUnknownNames) as foreign:
        validate_ballot_paper(SLATE, rules, {A: Choice.YES, B: Choice.NO, "x": Choice.YES})
    assert foreign.value.facts == {"names": "x"}


# --- the form of a paper, by pack ------------------------------------------------------------------

THREE = tuple(build_candidate(name, MERIT) for name in "abc")
NOMINATION_IDS = [item.nomination_id for item in THREE]


def fill_paper(rule: BallotRule, **marks: Choice) -> Choices:
    """Build a whole paper from answers that are keyed by the candidates' short names."""
    choices = {f"n.{name}.{MERIT}": choice for name, choice in marks.items()}
    return validate_ballot_paper(THREE, [AwardBallotRule(MERIT, rule)], choices)


YES, NO, ABSTAIN = Choice
CAPPED = replace(build_ballot_rule(quota=2), caps_yes=True)
CHOOSING_RULE = replace(build_ballot_rule(quota=2), form=PaperForm.CHOOSE)


def test_a_paper_that_says_yes_to_more_than_the_quota_is_refused_where_the_pack_caps_it():
    with pytest.raises(TooManyMarks) as refused:
        fill_paper(CAPPED, a=YES, b=YES, c=YES)
    assert refused.value.facts == {"award": MERIT, "most": "2", "marked": "3"}
    assert fill_paper(CAPPED, a=YES, b=YES, c=ABSTAIN)[NOMINATION_IDS[1]] is YES
    assert list(fill_paper(build_ballot_rule(quota=2), a=YES, b=YES, c=YES).values()) == [YES] * 3


def test_a_capped_paper_must_still_answer_for_everyone():
    with pytest.raises(PaperIncomplete):
        fill_paper(CAPPED, a=YES, b=NO)


def test_whoever_is_left_unmarked_is_not_supported():
    assert fill_paper(CHOOSING_RULE, b=YES) == dict(zip(NOMINATION_IDS, (NO, YES, NO), strict=True))
    assert fill_paper(CHOOSING_RULE, b=YES) == fill_paper(CHOOSING_RULE, a=NO, b=YES, c=NO)


def test_a_paper_that_marks_nobody_is_valid_and_supports_nobody():
    assert fill_paper(CHOOSING_RULE) == dict.fromkeys(NOMINATION_IDS, NO)


def test_as_many_may_be_marked_as_the_pack_says_or_else_as_the_quota():
    with pytest.raises(TooManyMarks) as refused:
        fill_paper(CHOOSING_RULE, a=YES, b=YES, c=YES)
    assert refused.value.facts["most"] == "2"
    assert fill_paper(replace(CHOOSING_RULE, choose_at_most=3), a=YES, b=YES, c=YES) == dict.fromkeys(
        NOMINATION_IDS, YES
    )
    with pytest.raises(TooManyMarks):
        fill_paper(replace(CHOOSING_RULE, choose_at_most=1), a=YES, b=YES)


def test_nobody_abstains_from_a_candidate_who_is_marked_or_not():
    with pytest.raises(NotAMark) as refused:
        fill_paper(CHOOSING_RULE, a=YES, c=ABSTAIN)
    assert refused.value.facts == {"names": "Unit c"}


def test_each_award_of_a_slate_has_its_own_form_and_limit():
    slate = (build_candidate("a", FLAG), *THREE[:2])
    rules = [AwardBallotRule(FLAG, build_ballot_rule(quota=1)), AwardBallotRule(MERIT, CHOOSING_RULE)]
    with pytest.raises(PaperIncomplete):
        validate_ballot_paper(slate, rules, {NOMINATION_IDS[0]: YES})
    whole = validate_ballot_paper(slate, rules, {slate[0].nomination_id: ABSTAIN, NOMINATION_IDS[0]: YES})
    assert list(whole.values()) == [ABSTAIN, YES, NO]
    assert [(part.award_id, part.max_yes_votes) for part in split_paper_by_award(slate, rules)] == [
        (FLAG, None),
        (MERIT, None),
    ]

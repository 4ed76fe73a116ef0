"""A member has one vote on each item, whether they vote, leave, come late or answer in writing.

The council has fifteen members, ``uy-vien-01`` to ``uy-vien-15``, and two nominations on its agenda. `CONVENED` is its
sitting before the vote; in `VOTING`, the first twelve members are present.
"""

from dataclasses import replace

import pytest

from suyton.domain import errors
from suyton.domain.ballot.ballot import Choice, Turnout, Voter
from suyton.domain.roles_and_permissions import SYSTEM_ACTOR
from suyton.domain.rules.award_rules import VoteBy
from suyton.domain.rules.policies import Unreturned
from suyton.domain.sitting import agenda_items, vote_entitlement
from suyton.domain.sitting.ballot import build_item_ballot
from suyton.domain.sitting.change_notices import announce_sitting
from suyton.domain.sitting.requests import (
    CorrectPresence,
    GiveOpinion,
    OpenItem,
    RecordOpinion,
    RemoveOpinion,
    SetAsideItem,
    TakeBackSittingAct,
)
from suyton.domain.sitting.state import Aside, Sitting, StandIn
from suyton.domain.sitting.tasks import list_open_tasks
from tests.domain.cases import NOW, apply_request, build_act, build_council_member, build_document, build_rulebook
from tests.domain.sitting_cases import EVERY_YES, SECRETARY, VOTING, list_member_ids

BY_ITEM = replace(VOTING, vote_by=VoteBy.ITEM_BY_ITEM)
FIRST, SECOND = EVERY_YES
M12, M13, M14, M15 = list_member_ids(count=15)[11:]


def vote_on(case: Sitting, item: str) -> Sitting:
    case = apply_request(case, OpenItem(SECRETARY, item)).state
    return agenda_items.close_item_vote(case, case.ballot_id, build_act(SYSTEM_ACTOR)).state


def correct_presence(case: Sitting, *present: str) -> Sitting:
    return apply_request(case, CorrectPresence(SECRETARY, present)).state


def give_written_opinion(case: Sitting, number: int, choice: Choice = Choice.YES) -> Sitting:
    return apply_request(case, GiveOpinion(build_council_member(number), dict.fromkeys(EVERY_YES, choice))).state


def build_opinion_entry(member_id: str, scan: str = "a") -> RecordOpinion:
    return RecordOpinion(SECRETARY, member_id, EVERY_YES, build_document("written_opinion", scan))


def map_unanswered_by_member(case: Sitting) -> dict[str, list[str]]:
    return {
        task.account_id: [
            item.nomination_id
            for item in vote_entitlement.list_items_owed_written_opinion(case, case.seat_of(task.account_id))
        ]
        for task in list_open_tasks(case)
        if task.act == "give_opinion"
    }


def test_who_leaves_answers_the_later_items_and_who_comes_late_the_earlier():
    case = correct_presence(vote_on(BY_ITEM, FIRST), *list_member_ids(count=11), M13, M14)
    assert map_unanswered_by_member(case) == {M12: [SECOND], M13: [FIRST], M14: [FIRST], M15: [FIRST, SECOND]}
    for number in (12, 13, 14, 15):
        case = give_written_opinion(case, number)
    assert map_unanswered_by_member(case) == {}
    assert vote_entitlement.list_accounts_with_opinion(case, FIRST) == (M13, M14, M15)
    assert vote_entitlement.list_accounts_with_opinion(case, SECOND) == (M12, M15)
    ballot = build_item_ballot(case, case.item_votes[0], build_rulebook())
    assert tuple(voter.id for voter in ballot.roll) == list_member_ids(count=12)


def test_who_voted_on_every_item_and_leaves_is_not_asked():
    case = correct_presence(vote_on(vote_on(BY_ITEM, FIRST), SECOND), *list_member_ids(count=11))
    assert M12 not in map_unanswered_by_member(case)
    with pytest.raises(errors.AlreadyVoted):
        give_written_opinion(case, number=12)
    with pytest.raises(errors.AlreadyVoted):
        apply_request(case, build_opinion_entry(M12))


def test_who_left_before_casting_a_paper_is_asked_about_that_item():
    case = vote_on(BY_ITEM, FIRST)
    case = vote_entitlement.record_item_non_voters(
        case, Turnout(case.ballot_id, cast=11, roll=12, awaited=(Voter(M12, name=""),))
    )
    assert M12 not in map_unanswered_by_member(case)
    assert map_unanswered_by_member(correct_presence(case, *list_member_ids(count=11)))[M12] == [FIRST, SECOND]


def test_who_comes_late_answers_and_then_leaves_is_asked_about_the_rest():
    case = correct_presence(
        give_written_opinion(correct_presence(vote_on(BY_ITEM, FIRST), *list_member_ids(count=13)), number=13),
        *list_member_ids(count=12),
    )
    assert map_unanswered_by_member(case)[M13] == [SECOND]
    assert M13 not in map_unanswered_by_member(correct_presence(case, *list_member_ids(count=13)))
    case = give_written_opinion(case, number=13)
    assert [list(opinion.choices) for opinion in case.opinions] == [[FIRST], [SECOND]]
    with pytest.raises(errors.AlreadyVoted):
        correct_presence(case, *list_member_ids(count=13))


def test_the_paper_of_a_stand_in_is_the_members_voice():
    sent = StandIn(member_id=M13, account_id="deputy", name="Deputy", number="1/GUQ", dated_on=NOW.date(), came=True)
    case = correct_presence(vote_on(replace(BY_ITEM, stand_ins=(sent,)), FIRST), *list_member_ids(count=12))
    assert map_unanswered_by_member(case)[M13] == [SECOND]
    assert vote_entitlement.list_accounts_with_opinion(give_written_opinion(case, number=13), SECOND) == (M13, "deputy")


def test_who_has_a_paper_in_a_box_is_never_left_out_of_the_electorate():
    rules = replace(build_rulebook(), unreturned_opinions=Unreturned.LEFT_OUT)
    assert (
        vote_entitlement.count_electorate(correct_presence(vote_on(BY_ITEM, FIRST), *list_member_ids(count=11)), rules)
        == 12
    )


def test_a_vote_stored_without_its_roll_gets_it_before_the_attendance_changes():
    case = vote_on(BY_ITEM, FIRST)
    stored = replace(case, item_votes=(replace(case.item_votes[0], off_roll=None),))
    assert map_unanswered_by_member(correct_presence(stored, *list_member_ids(count=11)))[M12] == [SECOND]


def test_a_sitting_corrected_by_an_earlier_release_awaits_the_same_members_and_counts_each_once():
    correction = CorrectPresence(SECRETARY, (*list_member_ids(count=11), M13))
    corrected = apply_request(vote_on(vote_on(BY_ITEM, FIRST), SECOND), correction).state
    case = replace(corrected, asks_absent_only=True)
    assert list(map_unanswered_by_member(case)) == [M12, M14, M15]
    case = give_written_opinion(case, number=12)
    assert list(map_unanswered_by_member(case)) == [M14, M15]
    assert agenda_items.list_item_opinion_choices(case, FIRST) == ()


def list_notified(before: Sitting, request) -> list[tuple[str, str]]:
    return [(notice.code, notice.account_id) for notice in announce_sitting(before, apply_request(before, request))]


def test_a_members_own_answer_replaces_the_entered_one_and_is_final():
    entered = apply_request(VOTING, build_opinion_entry(M13)).state
    assert list_notified(entered, GiveOpinion(build_council_member(13), EVERY_YES)) == []
    case = give_written_opinion(entered, number=13, choice=Choice.NO)
    assert [(opinion.paper, opinion.agreed) for opinion in case.opinions] == [(None, frozenset())]
    with pytest.raises(errors.AlreadyVoted):
        apply_request(case, build_opinion_entry(M13))
    with pytest.raises(errors.NoOpinionEntered):
        apply_request(case, RemoveOpinion(SECRETARY, M13, "wrong member"))


def test_any_entered_opinion_can_be_removed_and_its_member_is_notified_of_both():
    assert list_notified(VOTING, build_opinion_entry(M13)) == [("opinion_entered", M13)]
    sitting_with_opinion = apply_request(VOTING, build_opinion_entry(M13)).state
    both = apply_request(sitting_with_opinion, build_opinion_entry(M14, "b")).state
    removal = RemoveOpinion(SECRETARY, M13, "wrong member")
    assert list_notified(both, removal) == [("opinion_removed", M13)]
    assert list(map_unanswered_by_member(apply_request(both, removal).state)) == [M13, M15]
    assert list_notified(both, TakeBackSittingAct(SECRETARY, before=sitting_with_opinion)) == [("opinion_removed", M14)]


def test_a_member_who_comes_votes_in_place_of_the_entered_opinion():
    entered = apply_request(VOTING, build_opinion_entry(M13)).state
    assert correct_presence(entered, *list_member_ids(count=13)).opinions == ()
    assert list_notified(entered, CorrectPresence(SECRETARY, list_member_ids(count=13))) == [("opinion_removed", M13)]


def test_one_scan_does_not_serve_two_members():
    entered = apply_request(VOTING, build_opinion_entry(M13)).state
    with pytest.raises(errors.ScanOfAnotherMember):
        build_opinion_entry(M14).check_before_accepting(entered, NOW)
    build_opinion_entry(M14, "b").check_before_accepting(entered, NOW)
    build_opinion_entry(M14).check_before_accepting(
        apply_request(entered, RemoveOpinion(SECRETARY, M13, "slip")).state, NOW
    )


def test_the_office_cannot_set_an_item_aside_as_withdrawn():
    with pytest.raises(errors.OnlyUnitWithdraws):
        SetAsideItem(SECRETARY, FIRST, Aside.WITHDRAWN, "gone").check_before_accepting(VOTING, NOW)

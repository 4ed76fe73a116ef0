"""An act stores its messages, and the receiver takes each once and in order."""

from dataclasses import replace
from datetime import timedelta

import pytest

from suyton.domain.ballot.vote_progress import OwnerState
from suyton.domain.case_messages import build_strike_key
from suyton.domain.decision.drafting import strike_nomination
from suyton.domain.errors import ActedOnSince, StaleRevision, Unsettled
from suyton.domain.nomination.outgoing_signals import find_reply_to_refused_act
from suyton.domain.nomination.requests import Withdraw
from suyton.domain.nomination.signalled_acts import record_act_from_other_case
from suyton.domain.procedure import Act
from suyton.domain.roles_and_permissions import SYSTEM_ACTOR
from suyton.domain.round.requests import ReportRound, TakeBackRoundAct
from suyton.domain.sitting.requests import AddItems, Postpone, TakeBackSittingAct
from tests.adapters.persistence.plain_sql import read_column
from tests.factories.blanks import MERIT
from tests.factories.registrar import MINUTES, Registrar

pytestmark = pytest.mark.slow


class Bloc:
    """A round whose scores are adopted, with three nominations."""

    def __init__(self, database):
        self.there = there = replace(Registrar.begin(database), keeps_messages=True)
        awards = (replace(award, bloc_ballot=replace(award.bloc_ballot, quota=None)) for award in there.rulebook.awards)
        there.rulebook = replace(there.rulebook, awards=tuple(awards))
        self.records = database.case_queries
        self.messages = database.messages
        self.leader = self.records.get_bloc_year("vhxh", 2023).leader_unit_id
        self.adopted = there.score_round(there.open_round("vhxh", 2023, self.leader), self.leader)
        self.units = [line.unit_id for line in self.adopted.scores]
        self.ids = [there.record_proposal(self.adopted, unit, MERIT).id for unit in self.units[:3]]

    @property
    def cases(self):
        return [self.records.get_nomination(case_id) for case_id in self.ids]

    def open_ballot(self):
        return self.there.open_bloc_ballot(self.records.get_round(self.adopted.id), self.leader, self.cases)

    def take(self, message):
        act = Act(message.key, SYSTEM_ACTOR, self.there.now, "x")
        case = self.records.get_case(message.receiver)
        self.there.record_and_reload(record_act_from_other_case(case, message.content, act, self.there.rulebook))

    def take_all(self, sender):
        """Take the messages one by one, and return the list's progress before each and after the last."""
        seen = [self.progress(sender)]
        for message in self.messages.list_outbox(sender.chain):
            self.take(message)
            seen.append(self.progress(sender))
        return seen

    def progress(self, case):
        progress = self.records.get_nomination_update_progress(case.chain)
        return progress.placed, progress.total

    def bring_to_council(self):
        self.take_all(round_ := self.open_ballot())
        self.there.cast_bloc_votes(round_, self.units)
        self.take_all(round_ := self.there.count_bloc_ballot(round_))
        self.take_all(self.there.record_request(round_, ReportRound(self.there.actor(self.leader), (MINUTES,))))
        return [self.there.appraise(case) for case in self.cases]

    def withdraw(self, case, key="withdrawal"):
        request = Withdraw(self.there.actor(case.unit_id), "Rút")
        step = request.validate_and_apply(case, request.to_act(key, self.there.now), self.there.rulebook)
        return self.there.record_and_reload(step)


@pytest.fixture
def bloc(database):
    return Bloc(database)


def test_the_progress_of_a_list_is_the_number_of_its_messages_that_were_taken(bloc):
    there = bloc.there
    cases = bloc.bring_to_council()
    sitting = there.record_sitting("s-1", cases[:1])
    secretary = there.actor("thu-ky")
    assert bloc.take_all(sitting) == [(0, 1), (1, 1)]
    before = there.record_request(sitting, Postpone(secretary, there.now + timedelta(days=2), "Bận"))
    assert bloc.take_all(before) == [(0, 1), (1, 1)]
    added = there.record_request(before, AddItems(secretary, tuple(bloc.ids[1:]), tuple(cases[1:])))
    assert [bloc.messages.count_awaited("", [case_id]) for case_id in bloc.ids] == [0, 2, 2]
    assert bloc.take_all(added) == [(1, 3), (2, 3), (3, 3)]
    undone = there.record_request(added, TakeBackSittingAct(secretary, before=before))
    assert bloc.take_all(undone) == [(1, 3), (1, 2), (1, 1)]
    assert [case.stage for case in bloc.cases] == ["in_council", "awaiting_council", "awaiting_council"]
    assert read_column(there.database, "SELECT id FROM messages") == []


def test_no_act_overtakes_a_message(bloc):
    round_ = bloc.open_ballot()
    bloc.there.record_request(round_, TakeBackRoundAct(bloc.there.actor(bloc.leader), before=bloc.adopted))
    placing, taking_off = bloc.messages.list_inbox(bloc.cases[0].chain)
    with pytest.raises(StaleRevision):
        bloc.withdraw(bloc.cases[0])
    with pytest.raises(StaleRevision):
        bloc.take(replace(placing, content=replace(placing.content, key=taking_off.key)))
    bloc.take(placing)
    bloc.take(taking_off)
    assert bloc.withdraw(bloc.cases[0]).stage == "withdrawn"


def test_no_ballot_opens_while_a_nomination_has_yet_to_hear_of_the_last(bloc):
    undone = bloc.there.record_request(
        bloc.open_ballot(), TakeBackRoundAct(bloc.there.actor(bloc.leader), before=bloc.adopted)
    )
    with pytest.raises(Unsettled):
        bloc.open_ballot()
    bloc.take_all(undone)
    assert len(bloc.open_ballot().slate) == 3


def test_a_refused_message_leaves_a_trace_and_one_reply_and_never_applies(bloc):
    round_ = bloc.open_ballot()
    case = bloc.cases[0]
    (placing,) = bloc.messages.list_inbox(case.chain)
    reply = find_reply_to_refused_act(case, placing.content)
    for _ in range(2):
        bloc.messages.refuse(placing, "case_held", reply, bloc.there.now)
    assert bloc.messages.list_inbox(case.chain) == []
    assert bloc.messages.list_inbox(round_.chain) == [reply]
    assert read_column(bloc.there.database, "SELECT refusal FROM messages WHERE content IS NULL") == ["case_held"]
    with pytest.raises(ActedOnSince):
        bloc.take(placing)


def test_a_box_is_closed_only_on_the_stored_state_with_no_withdrawal_waiting(bloc):
    box = bloc.there.database.ballot_box
    now = bloc.there.now
    round_ = bloc.open_ballot()
    assert not box.is_slate_settled(round_.chain)
    bloc.take_all(round_)
    assert box.is_slate_settled(round_.chain)
    known = OwnerState(round_.chain, round_.revision)
    box.check_owner(known, now)
    for stale in (replace(known, revision=known.revision - 1), replace(known, voters_left=("uy-vien-03",))):
        with pytest.raises(StaleRevision):
            box.check_owner(stale, now)
    bloc.withdraw(bloc.cases[0])
    with pytest.raises(StaleRevision):
        box.check_owner(known, now)


def test_a_withdrawal_takes_the_place_of_the_release_from_its_draft(bloc):
    cases = bloc.bring_to_council()
    there = bloc.there
    bloc.take_all(sitting := there.record_sitting("s-1", cases))
    sitting = there.record_attendance(sitting)
    there.open_sitting_ballot(sitting)
    there.cast_yes_votes(sitting.ballot_id, sitting.agenda, [voter.id for voter in sitting.roll])
    bloc.take_all(there.conclude(sitting, there.close_and_tally(sitting.ballot_id)))
    bloc.take_all(draft := there.draft_decision("d-1", tuple(bloc.cases)))
    for key, name in zip(("withdrawal", "lost"), bloc.ids, strict=False):
        draft = there.record_and_reload(
            strike_nomination(draft, name, Act(build_strike_key(key), SYSTEM_ACTOR, there.now, "Rút"))
        )
    bloc.withdraw(bloc.cases[0])
    bloc.take_all(draft)
    assert [case.stage for case in bloc.cases] == ["withdrawn", "awaiting_decision", "in_signing"]

"""A nomination is on one agenda and in one draft at a time, until it is signalled that it is free."""

from dataclasses import replace

import pytest

from suyton.adapters.persistence.database import Database
from suyton.domain.decision.requests import SendBack
from suyton.domain.errors import ActedOnSince, CaseHeld, NominationNotReady, StaleRevision, Unknown
from suyton.domain.nomination.incidents.holds import HoldCause, HoldConclusion
from suyton.domain.nomination.procedure import NominationAct, NominationStage
from suyton.domain.nomination.requests import (
    CloseHold,
    OnNomination,
    OpenHold,
    PassAppraisal,
    Resubmit,
    ReturnForSupplement,
    TakeBack,
)
from suyton.domain.nomination.state import Nomination
from suyton.domain.nomination.transitions import apply_nomination_act
from suyton.domain.procedure import Act, LastAct
from suyton.domain.roles_and_permissions import SYSTEM_ACTOR, Role
from suyton.domain.sitting.requests import Cancel
from tests.adapters.persistence import samples
from tests.adapters.persistence.samples import NOW, SIGNER, STANDING_OFFICER, apply_with_key, build_keyed_act
from tests.factories.databases import drop_messages


def _apply_signal(database: Database, before: Nomination, what: NominationAct) -> Nomination:
    message = database.messages.list_inbox(before.chain)[0]
    assert message.content.act is what
    return samples.move(database, before, what, Act(message.key, SYSTEM_ACTOR, NOW, reason="Theo danh sách"))


def _list_waiting_acts(database: Database, case: Nomination) -> list[tuple[str, NominationAct]]:
    return [(message.sender, message.content.act) for message in database.messages.list_inbox(case.chain)]


def test_an_agenda_lists_only_nominations_that_await_the_council(database):
    early = samples.store_nomination(database, NominationStage.IN_APPRAISAL)
    with pytest.raises(NominationNotReady):
        database.cases.record_sitting(samples.build_convene_step((early,)))
    with pytest.raises(Unknown):
        database.cases.record_sitting(samples.build_convene_step((samples.new_nomination("x"),)))
    assert database.case_queries.list_chain_entries("sitting:s-1") == ()


def test_a_second_agenda_cannot_list_what_the_first_has(database):
    item = samples.store_nomination(database, NominationStage.AWAITING_COUNCIL)
    receipt = database.cases.record_sitting(samples.build_convene_step((item,)))
    with pytest.raises(NominationNotReady):
        database.cases.record_sitting(samples.build_convene_step((item,), "s-2"))
    assert database.cases.record_sitting(samples.build_convene_step((item,))) == receipt


def test_a_cancelled_sitting_frees_a_nomination_once_it_is_signalled(database):
    item = samples.store_nomination(database, NominationStage.AWAITING_COUNCIL)
    step = samples.build_convene_step((item,))
    database.cases.record_sitting(step)
    called_off = apply_with_key(step.state, Cancel(STANDING_OFFICER, "Bận"), "cancel")
    database.cases.record_sitting(called_off)
    with pytest.raises(NominationNotReady):
        database.cases.record_sitting(samples.build_convene_step((item,), "s-2"))
    listed = _apply_signal(database, item, NominationAct.PLACE_ON_AGENDA)
    free = _apply_signal(database, listed, NominationAct.TAKE_OFF_AGENDA)
    database.cases.record_sitting(samples.build_convene_step((free,), "s-3"))


def test_a_sitting_that_ends_releases_the_nominations_that_got_its_signal(database):
    item = samples.store_nomination(database, NominationStage.AWAITING_COUNCIL)
    step = samples.build_convene_step((item,))
    database.cases.record_sitting(step)
    listed = _apply_signal(database, item, NominationAct.PLACE_ON_AGENDA)
    called_off = apply_with_key(step.state, Cancel(STANDING_OFFICER, "Bận"), "cancel")
    database.cases.record_sitting(called_off)
    with pytest.raises(NominationNotReady, match="in_council"):
        database.cases.record_sitting(samples.build_convene_step((listed,), "s-2"))
    free = _apply_signal(database, listed, NominationAct.TAKE_OFF_AGENDA)
    database.cases.record_sitting(samples.build_convene_step((free,), "s-3"))


def test_a_draft_sent_back_frees_its_nominations(database):
    item = samples.store_nomination(database, NominationStage.AWAITING_DECISION)
    step = samples.build_draft_step((item,))
    database.cases.record_decision(step)
    with pytest.raises(NominationNotReady):
        database.cases.record_decision(samples.build_draft_step((item,), "d-2"))
    listed = _apply_signal(database, item, NominationAct.PLACE_ON_DECISION)
    returned = apply_with_key(step.state, SendBack(SIGNER, "Sai tên"), "back")
    database.cases.record_decision(returned)
    free = _apply_signal(database, listed, NominationAct.SEND_BACK)
    database.cases.record_decision(samples.build_draft_step((free,), "d-2"))


def test_a_withdrawn_nomination_is_free_when_it_is_put_forward_again(database):
    item = samples.store_nomination(database, NominationStage.AWAITING_COUNCIL)
    database.cases.record_sitting(samples.build_convene_step((item,)))
    unit = samples.build_officer(item.unit_id)
    listed = _apply_signal(database, item, NominationAct.PLACE_ON_AGENDA)
    gone = samples.move(database, listed, NominationAct.WITHDRAW, build_keyed_act("out", unit, reason="Xin rút"))
    back = apply_nomination_act(gone, NominationAct.PROPOSE, build_keyed_act("in", unit))
    ready = samples.alter_step(back, stage=NominationStage.AWAITING_COUNCIL)
    database.cases.record_nomination(ready)
    database.cases.record_sitting(samples.build_convene_step((ready.state,), "s-2"))
    assert _list_waiting_acts(database, item) == [("sitting:s-2", NominationAct.PLACE_ON_AGENDA)]


NO_FAULT = CloseHold(STANDING_OFFICER, "h1", HoldConclusion.NO_FAULT, "Không có vi phạm")


def _apply_acts(database: Database, case: Nomination, *requests: OnNomination) -> Nomination:
    """The nomination once people have done this to it."""
    for request in requests:
        step = apply_with_key(case, request, f"{case.revision + 1}")
        database.cases.record_nomination(step)
        case = step.state
    return case


def test_a_held_nomination_goes_on_an_agenda_only_after_its_hold_is_closed(database):
    item = samples.store_nomination(database, NominationStage.AWAITING_COUNCIL)
    held = _apply_acts(database, item, OpenHold(STANDING_OFFICER, HoldCause.PRESS, "Báo nêu"))
    with pytest.raises(CaseHeld):
        database.cases.record_sitting(samples.build_convene_step((held,)))
    database.cases.record_sitting(samples.build_convene_step((_apply_acts(database, held, NO_FAULT),)))


def test_a_case_held_before_a_drafts_signal_arrives_is_free_for_another(database):
    """It declines the first draft, so no signal from that draft will free it."""
    item = samples.store_nomination(database, NominationStage.AWAITING_DECISION)
    database.cases.record_decision(samples.build_draft_step((item,)))
    drop_messages(database)
    free = _apply_acts(database, item, OpenHold(STANDING_OFFICER, HoldCause.PRESS, "Báo nêu"), NO_FAULT)
    database.cases.record_decision(samples.build_draft_step((free,), "d-2"))
    assert _list_waiting_acts(database, item) == [("decision:d-2", NominationAct.PLACE_ON_DECISION)]


def test_a_case_returned_before_an_agendas_signal_arrives_is_free_for_another(database):
    item = samples.store_nomination(database, NominationStage.AWAITING_COUNCIL)
    database.cases.record_sitting(samples.build_convene_step((item,)))
    drop_messages(database)
    unit = samples.build_officer(item.unit_id)
    again = ReturnForSupplement(STANDING_OFFICER, "Thiếu báo cáo"), Resubmit(unit), PassAppraisal(STANDING_OFFICER)
    ready = _apply_acts(database, item, *again)
    database.cases.record_sitting(samples.build_convene_step((ready,), "s-2"))
    assert _list_waiting_acts(database, item) == [("sitting:s-2", NominationAct.PLACE_ON_AGENDA)]


def test_an_appraisal_cannot_be_undone_once_a_list_has_taken_the_nomination(database):
    item = samples.store_nomination(database, NominationStage.AWAITING_COUNCIL)
    database.cases.record_sitting(samples.build_convene_step((item,)))
    passed = LastAct("pass_appraisal", Role.STANDING_OFFICER, item.standing_body_id)
    before = replace(item, stage=NominationStage.IN_APPRAISAL, revision=item.revision - 1)
    undo = apply_with_key(replace(item, last_act=passed), TakeBack(STANDING_OFFICER, before=before), "undo")
    with pytest.raises(StaleRevision):
        database.cases.record_nomination(undo)
    drop_messages(database)
    with pytest.raises(ActedOnSince):
        database.cases.record_nomination(undo)

"""Each write stores a change, its audit entry and its tasks. Repeating it changes nothing."""

from dataclasses import replace

import pytest

from suyton.adapters.persistence.history.entry_filters import HistoryFilter
from suyton.domain.ballot.ballot import Meeting
from suyton.domain.errors import IdempotencyKeyReused, StaleRevision, Unknown
from suyton.domain.nomination.procedure import NominationAct, NominationStage
from suyton.domain.nomination.transitions import apply_nomination_act
from suyton.domain.procedure import Act
from suyton.domain.roles_and_permissions import SYSTEM_ACTOR, Role
from suyton.domain.round.requests import ExtendScoring
from tests.adapters.persistence import samples
from tests.adapters.persistence.samples import LEADER, NOW, add_to_now, apply_with_key, build_keyed_act


def test_a_nomination_is_stored_with_its_dossier_its_entry_and_no_blank(database):
    step = samples.build_proposal_step()
    full = samples.alter_step(
        step,
        reason="Lý do",
        returned_from=NominationStage.IN_APPRAISAL,
        due_at=add_to_now(days=5),
        sitting_id="s-1",
        decision_id="d-1",
        decision_number="7/QĐ-UBND",
        dossier=(samples.PAPER, replace(samples.PAPER, kind="achievement_report", name="b")),
    )
    receipt = database.cases.record_nomination(full)
    assert database.cases.nomination(full.state.id) == full.state
    (hashed,) = database.case_queries.list_chain_entries(full.state.chain)
    stored_fields = {name: getattr(hashed.entry, name) for name in ("state_sum", "salt", "told_sum")}
    assert hashed.entry == replace(full.entry, facts={"awaits": "[]"}, **stored_fields)
    assert (receipt.sequence, receipt.key, receipt.stage, receipt.at) == (1, "k1", "in_bloc", NOW)


def test_a_nomination_delivered_twice_is_recorded_once(database):
    step = samples.build_proposal_step()
    first = database.cases.record_nomination(step)
    assert database.cases.record_nomination(step) == first
    assert len(database.case_queries.list_chain_entries(step.state.chain)) == 1
    assert database.case_queries.find_act_receipt(step.state.chain, "k1") == first


def test_a_key_used_for_another_act_is_refused(database):
    case = samples.propose(database)
    other = build_keyed_act("k1", samples.build_officer("ban-dan-toc"), reason="Xin rút")
    with pytest.raises(IdempotencyKeyReused):
        samples.move(database, case, NominationAct.WITHDRAW, other)


def test_a_step_that_does_not_follow_the_stored_state_is_refused(database):
    case = samples.propose(database)
    with pytest.raises(StaleRevision):
        database.cases.record_nomination(samples.build_proposal_step(key="k2"))
    assert len(database.case_queries.list_chain_entries(case.chain)) == 1


def test_papers_that_leave_a_dossier_leave_the_table(database):
    case = samples.propose(database)
    back = apply_nomination_act(case, NominationAct.RETURN, build_keyed_act("k2", LEADER, reason="Thiếu"))
    other_paper = replace(samples.PAPER, sha256="ef" * 32)
    after = samples.alter_step(back, dossier=(other_paper,))
    database.cases.record_nomination(after)
    stored = database.cases.nomination(case.id)
    assert stored == after.state


def test_a_round_is_stored_with_scores_slate_and_tally(database):
    step = samples.build_open_round_step()
    database.cases.record_round(step)
    next_step = samples.build_scoring_step(step.state, "u1", "98.50", "score")
    full = samples.alter_step(
        next_step,
        slate=samples.unit_ballot().slate,
        tally=samples.tally(),
        minutes=(samples.PAPER,),
        ballot_id="2023.vhxh.b1",
        ballots_held=1,
        ballot_closes_at=add_to_now(days=2),
        second=samples.second_ballot(),
        meeting=Meeting("Phòng họp số 1", ("Nguyễn Văn Đếm",)),
    )
    receipt = database.cases.record_round(full)
    assert database.cases.record_round(full) == receipt
    assert database.cases.round(full.state.id) == full.state
    assert database.case_queries.get_round(full.state.id) == full.state


def test_a_second_ballot_replaces_the_slate_of_the_first(database):
    step = samples.build_open_round_step()
    database.cases.record_round(step)
    both = samples.unit_ballot().slate
    first = samples.build_scoring_step(step.state, "u1", "90", "one")
    first = samples.alter_step(first, slate=both)
    database.cases.record_round(first)
    again = apply_with_key(first.state, ExtendScoring(LEADER, add_to_now(days=40), "Bầu lại"), "two")
    again = samples.alter_step(again, slate=both[1:], tally=None)
    database.cases.record_round(again)
    assert database.case_queries.get_round(step.state.id).slate == both[1:]


def test_a_score_is_found_in_the_history_of_its_unit(database):
    opened = samples.build_open_round_step()
    database.cases.record_round(opened)
    scored = samples.build_scoring_step(opened.state, "u1", "98.5", "score")
    named = replace(scored, entry=replace(scored.entry, facts={"unit": "u1", "score": "98.5"}))
    database.cases.record_round(named)
    entries = database.case_queries.list_audit_entries(HistoryFilter(unit_id="u1")).items
    assert [hashed.entry.key for hashed in entries] == ["score"]


def test_questions_about_what_is_not_there(database):
    assert database.cases.nomination("2023.x") is None
    assert database.cases.round("2023.x") is None
    with pytest.raises(Unknown):
        database.cases.load_nominations(["2023.x"])


def test_nominations_are_returned_in_the_order_requested(database):
    steps = [samples.build_proposal_step(unit_id) for unit_id in ("a", "b", "c")]
    for step in steps:
        database.cases.record_nomination(step)
    ids = [step.state.id for step in steps]
    requested = [ids[2], ids[0]]
    assert [case.id for case in database.cases.load_nominations(requested)] == requested
    assert [case.id for case in database.cases.nominations_of_round("2023.vhxh")] == ids
    assert database.cases.nominations_of_round("2024.vhxh") == ()


def test_the_workflow_records_acts_as_people_do(database):
    case = samples.propose(database)
    slated = apply_nomination_act(case, NominationAct.PLACE_ON_SLATE, Act("w1", SYSTEM_ACTOR, NOW))
    receipt = database.cases.record_nomination(slated)
    assert (receipt.sequence, receipt.stage) == (2, "in_ballot")
    assert database.case_queries.list_chain_entries(case.chain)[1].entry.role == Role.PROCESS

"""Number series are independent, and an award is cancelled only once."""

from dataclasses import replace
from functools import partial

import pytest

from suyton.adapters.persistence.database import Database
from suyton.domain.decision.procedure import DecisionStage
from suyton.domain.decision.requests import Draft, ReleaseNumber
from suyton.domain.decision.state import Decision, DecisionKind
from suyton.domain.errors import AlreadyCancelled, DossierDestroyed, Unknown
from suyton.domain.nomination.outcomes.codes import CancellationGround
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.procedure import Step
from tests.adapters.persistence import samples
from tests.adapters.persistence.racing import run_concurrently
from tests.adapters.persistence.samples import ASSIGNMENT, CHAIRMAN, STANDING_OFFICER, apply_with_key
from tests.adapters.persistence.signing_walk import to_be_numbered


def _prepare_signed_decision(database: Database, place: int, kind: DecisionKind) -> Step[Decision]:
    """A decision of this kind, signed, and the step that gives it its number."""
    item = samples.store_nomination(database, NominationStage.AWAITING_DECISION, f"unit-{place}")
    name = f"d-{place}"
    draft = replace(samples.new_decision((item,), name), kind=kind)
    return to_be_numbered(database, apply_with_key(draft, Draft(STANDING_OFFICER), f"{name}:draft"))


@pytest.mark.slow
def test_two_series_are_each_without_a_gap_whoever_numbers_at_once(database):
    database.accounts.record_signing_assignment(ASSIGNMENT, CHAIRMAN, "assign", samples.LONG_AGO)
    kinds = (DecisionKind.GRANT, DecisionKind.FORWARD, DecisionKind.GRANT)
    numberings = [_prepare_signed_decision(database, place, kinds[place % 3]) for place in range(24)]

    def number_some(thread: int) -> list[str]:
        return [database.cases.record_decision(step).decision.number for step in numberings[thread::4]]

    done, errors = run_concurrently([partial(number_some, thread) for thread in range(4)])
    assert errors == []
    numbers = [number.split("/") for some in done for number in some]
    for symbol, count in (("QĐ-UBND", 16), ("TTr-UBND", 8)):
        series = sorted(int(number) for number, of in numbers if of == symbol)
        assert series == list(range(1, count + 1))


def _prepare_cancellation(database: Database, name: str, kind: DecisionKind, grant_id: str = "d-old") -> Step[Decision]:
    item = samples.build_step_to_stage(NominationStage.AWARDED)
    draft = replace(
        samples.new_decision((item.state,), name),
        kind=kind,
        refers_to=grant_id,
        refers_to_number="1/QĐ-UBND",
        explanation="Kết luận",
        ground=CancellationGround.FORGED_EVIDENCE,
    )
    return to_be_numbered(database, apply_with_key(draft, Draft(STANDING_OFFICER), f"{name}:draft"))


def test_an_award_is_cancelled_once_whoever_numbers_at_once(database):
    database.accounts.record_signing_assignment(ASSIGNMENT, CHAIRMAN, "assign", samples.LONG_AGO)
    database.cases.record_nomination(samples.build_step_to_stage(NominationStage.AWARDED))
    numberings = [_prepare_cancellation(database, f"c-{place}", DecisionKind.CANCEL) for place in range(4)]
    late = _prepare_cancellation(database, "e-1", DecisionKind.CORRECT)

    def number(step: Step[Decision]) -> str:
        try:
            return database.cases.record_decision(step).decision.number
        except AlreadyCancelled:
            return ""

    done, errors = run_concurrently([partial(number, step) for step in numberings])
    assert errors == []
    assert sorted(done) == ["", "", "", "01/QĐ-UBND"], "one is numbered, and no number is lost"
    with pytest.raises(AlreadyCancelled):
        database.cases.record_decision(late)


def test_an_award_stays_cancelled_once_its_cancellation_is_issued(database):
    database.accounts.record_signing_assignment(ASSIGNMENT, CHAIRMAN, "assign", samples.LONG_AGO)
    database.cases.record_nomination(samples.build_step_to_stage(NominationStage.AWARDED))
    late = _prepare_cancellation(database, "c-2", DecisionKind.CANCEL)
    state = database.cases.record_decision(_prepare_cancellation(database, "c-1", DecisionKind.CANCEL)).decision
    for step in (samples.record_numbered_paper, samples.build_issue_step):
        state = database.cases.record_decision(step(state)).decision
    assert (state.stage, state.number) == (DecisionStage.ISSUED, "01/QĐ-UBND")
    with pytest.raises(AlreadyCancelled):
        database.cases.record_decision(late)
    assert database.case_queries.get_decision("c-2").number == ""


def test_a_signed_change_that_another_has_overtaken_awaits_its_signer_and_not_the_clerk(database):
    database.accounts.record_signing_assignment(ASSIGNMENT, CHAIRMAN, "assign", samples.LONG_AGO)
    database.cases.record_nomination(samples.build_step_to_stage(NominationStage.AWARDED))
    late = _prepare_cancellation(database, "c-2", DecisionKind.CANCEL).state
    assert [task.act for task in database.case_queries.list_case_tasks(late.chain)] == ["issue"]
    database.cases.record_decision(_prepare_cancellation(database, "c-1", DecisionKind.CANCEL))
    (task,) = database.case_queries.list_case_tasks(late.chain)
    assert (task.act, task.account_id) == ("send_back", late.signer_id)
    assert [task.act for task in database.case_queries.list_case_tasks("decision:c-1")] == ["issue"]


def test_an_unsigned_change_is_to_be_sent_back_while_a_cancellation_has_its_number(database):
    database.accounts.record_signing_assignment(ASSIGNMENT, CHAIRMAN, "assign", samples.LONG_AGO)
    database.cases.record_nomination(samples.build_step_to_stage(NominationStage.AWARDED))
    record = database.cases.record_decision
    numbering = _prepare_cancellation(database, "c-1", DecisionKind.CANCEL)
    blank = replace(numbering.state, id="c-2", stage=DecisionStage.NEW, revision=0, number="")
    late = record(apply_with_key(replace(blank, code="", paper=None), Draft(STANDING_OFFICER), "late")).decision

    def awaited():
        return {task.act for task in database.case_queries.list_case_tasks(late.chain)}

    assert "sign" in awaited()
    numbered = record(numbering).decision
    database.unsigned_drafts.refresh_draft_tasks(samples.NOW)
    assert awaited() == {"send_back"}
    record(apply_with_key(numbered, ReleaseNumber(samples.CLERK, "Nhầm"), "release"))
    assert "sign" in awaited()


def test_what_a_decision_says_and_who_refers_to_it_is_read_back(database):
    database.accounts.record_signing_assignment(ASSIGNMENT, CHAIRMAN, "assign", samples.LONG_AGO)
    step = _prepare_cancellation(database, "c-1", DecisionKind.CANCEL)
    (change,) = database.case_queries.list_decision_changes("d-old")
    assert (change.id, change.kind, change.ground) == ("c-1", step.state.kind, step.state.ground)
    assert change.explanation == "Kết luận"  # conclusion
    assert database.case_queries.list_decision_changes("c-1") == ()


def test_an_award_granted_again_is_cancelled_by_its_new_grant_only(database):
    database.accounts.record_signing_assignment(ASSIGNMENT, CHAIRMAN, "assign", samples.LONG_AGO)
    database.cases.record_nomination(samples.build_step_to_stage(NominationStage.AWARDED))
    database.cases.record_decision(_prepare_cancellation(database, "c-1", DecisionKind.CANCEL))
    with pytest.raises(AlreadyCancelled):
        _prepare_cancellation(database, "c-2", DecisionKind.CANCEL)
    with pytest.raises(Unknown):
        database.case_queries.get_decision("c-2")
    of_new_grant = _prepare_cancellation(database, "c-3", DecisionKind.CANCEL, "d-new")
    assert database.cases.record_decision(of_new_grant).decision.number == "02/QĐ-UBND"


def test_no_change_is_drafted_that_a_destroyed_dossier_could_not_record(database):
    samples.store_nomination(database, NominationStage.AWARDED, destroyed_at=samples.NOW)
    with pytest.raises(DossierDestroyed):
        _prepare_cancellation(database, "c-1", DecisionKind.CANCEL)

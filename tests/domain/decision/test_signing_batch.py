"""A batch works through its list, and one decision's failure affects no other."""

from datetime import UTC, datetime, timedelta

import pytest

from suyton.domain.decision.signing_batches import (
    BATCH_FATAL_ERRORS,
    BATCH_HEARTBEAT_TIMEOUT,
    BatchAct,
    BatchItem,
    ItemStanding,
    SigningBatchStatus,
    create_signing_batch,
    end_batch,
    find_next_decision_in_batch,
    mark_decision_done_in_batch,
    mark_decision_failed_in_batch,
    request_batch_stop,
)
from suyton.domain.errors import NotTheSigner, WrongSecret

AT = datetime(2024, 1, 5, 3, tzinfo=UTC)
LATER = AT + timedelta(seconds=5)
BATCH = create_signing_batch("b-1", "chu-tich", BatchAct.SIGN, ("d-1", "d-2", "d-1", "d-3"), AT)


def test_the_list_is_done_in_its_order_and_each_decision_once():
    batch = BATCH
    order = []
    while (decision_id := find_next_decision_in_batch(batch)) is not None:
        order.append(decision_id)
        batch = mark_decision_done_in_batch(batch, decision_id, LATER)
    assert order == ["d-1", "d-2", "d-3"]
    assert end_batch(batch, LATER).get_status_at(LATER) is SigningBatchStatus.FINISHED


def test_a_refused_decision_keeps_its_own_error_and_the_next_is_tried():
    batch = mark_decision_failed_in_batch(BATCH, "d-1", NotTheSigner(signer="A"), LATER)
    assert batch.items[0] == BatchItem("d-1", ItemStanding.FAILED, "not_the_signer", {"signer": "A"})
    assert find_next_decision_in_batch(batch) == "d-2"
    assert batch.get_status_at(LATER) is SigningBatchStatus.RUNNING


@pytest.mark.parametrize("kind", BATCH_FATAL_ERRORS)
def test_an_error_that_would_hit_every_decision_stops_the_batch_at_the_first(kind):
    batch = mark_decision_failed_in_batch(BATCH, "d-1", kind(), LATER)
    assert find_next_decision_in_batch(batch) is None
    assert batch.get_status_at(LATER) is SigningBatchStatus.STOPPED
    assert (batch.failed_decision_ids, batch.pending_decision_ids) == (("d-1",), ("d-2", "d-3"))


def test_a_wrong_secret_is_among_what_ends_a_batch():
    assert WrongSecret in BATCH_FATAL_ERRORS


def test_a_stop_lets_the_decision_in_hand_end_and_begins_no_other():
    batch = request_batch_stop(BATCH)
    assert batch.get_status_at(LATER) is SigningBatchStatus.STOPPING
    batch = mark_decision_done_in_batch(batch, "d-1", LATER)
    assert find_next_decision_in_batch(batch) is None
    batch = end_batch(batch, LATER)
    assert (batch.get_status_at(LATER), batch.pending_decision_ids) == (SigningBatchStatus.STOPPED, ("d-2", "d-3"))


def test_a_stop_after_the_end_changes_nothing():
    batch = end_batch(BATCH, LATER)
    assert request_batch_stop(batch) == batch
    assert end_batch(batch, LATER + BATCH_HEARTBEAT_TIMEOUT) == batch


def test_a_batch_whose_process_died_shows_as_interrupted():
    silent = AT + BATCH_HEARTBEAT_TIMEOUT + timedelta(microseconds=1)
    assert BATCH.get_status_at(AT + BATCH_HEARTBEAT_TIMEOUT) is SigningBatchStatus.RUNNING
    assert BATCH.get_status_at(silent) is SigningBatchStatus.INTERRUPTED
    assert mark_decision_done_in_batch(BATCH, "d-1", LATER).get_status_at(silent) is SigningBatchStatus.RUNNING
    assert request_batch_stop(BATCH).get_status_at(silent) is SigningBatchStatus.INTERRUPTED


def test_an_ended_batch_is_never_interrupted():
    batch = end_batch(BATCH, LATER)
    assert batch.get_status_at(LATER + 10 * BATCH_HEARTBEAT_TIMEOUT) is SigningBatchStatus.STOPPED


def test_only_the_same_confirmation_is_the_same_request():
    ids = ("d-1", "d-2", "d-3")
    again = create_signing_batch("b-1", "chu-tich", BatchAct.SIGN, ids, LATER)
    assert again.is_same_request_as(mark_decision_done_in_batch(BATCH, "d-1", LATER))
    others = (
        create_signing_batch("b-1", "pho-chu-tich", BatchAct.SIGN, ids, AT),
        create_signing_batch("b-1", "chu-tich", BatchAct.ISSUE, ids, AT),
        create_signing_batch("b-1", "chu-tich", BatchAct.SIGN, ids, AT, publish=True),
        create_signing_batch("b-1", "chu-tich", BatchAct.SIGN, ids[:2], AT),
    )
    assert not any(batch.is_same_request_as(BATCH) for batch in others)

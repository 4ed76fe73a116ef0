"""A batch's progress is stored for any process to read, and writers do not overwrite each other."""

from dataclasses import replace

import pytest

from suyton.domain.decision.signing_batches import BatchAct, BatchItem, ItemStanding, SigningBatch, create_signing_batch
from suyton.domain.errors import IdempotencyKeyReused, Unknown
from tests.adapters.persistence.racing import run_concurrently
from tests.adapters.persistence.samples import NOW, add_to_now


def make_batch(sending: str = "chu-tich:k", *ids: str, hours: float = 0) -> SigningBatch:
    return create_signing_batch(sending, "chu-tich", BatchAct.SIGN, ids or ("d-2", "d-1"), add_to_now(hours=hours))


REFUSED = BatchItem("d-2", ItemStanding.FAILED, "no_live_assignment", {"signer": "Lê Thị Hạnh"})


def test_a_batch_is_given_back_as_it_was_begun(database):
    batch = replace(make_batch(), act=BatchAct.ISSUE, publish=True)
    assert database.signing_batches.begin_batch(batch) is True
    assert database.signing_batches.get_batch(batch.id) == batch


def test_the_same_confirmation_begins_one_batch_and_another_under_its_key_is_refused(database):
    first = make_batch()
    assert database.signing_batches.begin_batch(first) is True
    database.signing_batches.record_item_result(first.id, REFUSED, NOW)
    assert database.signing_batches.begin_batch(make_batch(hours=1)) is False
    assert database.signing_batches.get_batch(first.id).failed_decision_ids == ("d-2",)
    with pytest.raises(IdempotencyKeyReused):
        database.signing_batches.begin_batch(make_batch("chu-tich:k", "d-3"))


def test_of_many_who_begin_the_same_batch_at_once_one_runs_it(database):
    begun, errors = run_concurrently([lambda: database.signing_batches.begin_batch(make_batch())] * 8)
    assert (sorted(begun), errors) == ([False] * 7 + [True], [])


def test_the_outcome_of_each_decision_is_stored(database):
    batch = make_batch()
    database.signing_batches.begin_batch(batch)
    database.signing_batches.record_item_result(batch.id, REFUSED, add_to_now(seconds=5))
    stored = database.signing_batches.get_batch(batch.id)
    assert stored.items == (REFUSED, BatchItem("d-1"))
    assert stored.heartbeat_at == add_to_now(seconds=5)


def test_a_stop_that_was_asked_for_survives_what_its_process_writes(database):
    batch = make_batch()
    database.signing_batches.begin_batch(batch)
    assert database.signing_batches.record_heartbeat(batch.id, NOW) is False
    database.signing_batches.request_stop(batch.id)
    database.signing_batches.record_item_result(batch.id, REFUSED, NOW)
    assert database.signing_batches.record_heartbeat(batch.id, add_to_now(seconds=9)) is True
    assert database.signing_batches.get_batch(batch.id).heartbeat_at == add_to_now(seconds=9)


def test_a_batch_that_is_ended_twice_keeps_its_first_end_time(database):
    batch = make_batch()
    database.signing_batches.begin_batch(batch)
    database.signing_batches.record_batch_ended(batch.id, add_to_now(seconds=7))
    database.signing_batches.record_batch_ended(batch.id, add_to_now(hours=7))
    assert database.signing_batches.get_batch(batch.id).ended_at == add_to_now(seconds=7)


def test_the_latest_batches_of_an_account_come_first_and_no_other_s(database):
    for hours, sending in enumerate(("a", "b", "c")):
        database.signing_batches.begin_batch(make_batch(sending, hours=hours))
    database.signing_batches.begin_batch(replace(make_batch("d", hours=9), account_id="pho-chu-tich"))
    batches = database.signing_batches.list_latest_batches("chu-tich", 2)
    assert [batch.begun_at for batch in batches] == [add_to_now(hours=2), add_to_now(hours=1)]
    assert batches[0].items == make_batch("c").items


def test_a_batch_that_was_never_begun_is_unknown(database):
    for method in (database.signing_batches.get_batch, database.signing_batches.request_stop):
        with pytest.raises(Unknown):
            method("b-none")

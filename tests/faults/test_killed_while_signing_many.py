"""The API dies in the middle of a batch: what is done is done once, the rest needs a new batch."""

import time
from datetime import UTC, datetime

import pytest

from suyton.client import Json
from suyton.demo.api_client import Site, SiteUser
from suyton.demo.stories.council_story import KEY_PASSWORD, STANDING_OFFICER
from suyton.domain.decision.signing_batches import BATCH_HEARTBEAT_TIMEOUT, SigningBatchStatus
from tests.environments.province import PASSWORD
from tests.factories.workload import draft

pytestmark = [pytest.mark.exhaustive, pytest.mark.longest]

UNITS = ("so-y-te", "so-khoa-hoc", "so-van-hoa", "so-giao-duc")
SIGNED = "signer:decision:signed"


@pytest.mark.timeout(180)
def test_a_killed_api_leaves_a_batch_that_is_seen_to_be_interrupted_and_can_be_done_again(sqlite_machine):
    machine = sqlite_machine
    with machine.database() as database, Site(machine.base_url, PASSWORD) as service:
        office = service.get_or_sign_in_user(STANDING_OFFICER)
        signer = service.get_or_sign_in_user("chu-tich")
        drafts = [draft(service.get_or_sign_in_user(unit), office, unit, "chu-tich") for unit in UNITS]
        for decision_id in drafts:
            signer.fetch_json(f"/decisions/{decision_id}/briefing")
        body = {"act": "sign", "decision_ids": drafts, "secret": KEY_PASSWORD}
        batch = signer.post_act("/signing-batches", "first", body)
        wait_for_batch(signer, batch, "done")
        machine.kill("api")
        machine.start_api()
        left = database.signing_batches.get_batch(batch["id"])
        assert left.ended_at is None
        assert left.pending_decision_ids
        later = datetime.now(UTC) + BATCH_HEARTBEAT_TIMEOUT
        assert left.get_status_at(later) is SigningBatchStatus.INTERRUPTED
        # The confirmation sent again starts nothing: its secret died with the process.
        assert signer.post_act("/signing-batches", "first", body)["id"] == batch["id"]
        second_batch = wait_for_batch(signer, signer.post_act("/signing-batches", "second", body), "")
        assert {result["error"] for result in second_batch["items"]} <= {"", "wrong_stage"}
        for decision_id in drafts:
            assert database.case_queries.get_decision(decision_id).stage == "signed"
            entries = database.case_queries.list_chain_entries(f"decision:{decision_id}")
            assert [line.entry.tag for line in entries].count(SIGNED) == 1
    status, output = machine.verify()
    assert status == 0, output


def wait_for_batch(signer: SiteUser, batch: Json, standing: str) -> Json:
    """The batch once something in it is ``standing``; or, where that is empty, once it is over."""
    for _ in range(600):
        batch = signer.fetch_json(f"/signing-batches/{batch['id']}")
        standings = {result["standing"] for result in batch["items"]}
        if standing in standings if standing else batch["ended_at"]:
            return batch
        time.sleep(0.05)
    raise AssertionError(batch)

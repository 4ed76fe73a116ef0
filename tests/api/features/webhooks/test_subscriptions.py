"""An administrator subscribes another system to events, through the API.

A test's province is its own, and has the people of tests/seed-data.md and no cases. The login `quan-tri` is the
administrator.
"""

from datetime import UTC, datetime, timedelta

import pytest

from suyton.adapters.persistence.history.log_positions import OrderedEntry
from suyton.domain.features.webhooks.model import SubscriptionAct
from tests.api.callers import make_unique_key, read_problem
from tests.environments.province import PASSWORD

WANTED = {"name": "Phần mềm văn thư", "address": "https://vanthu.example.vn/suyton"}


def fail_every_attempt(store, subscription_id: str, event: OrderedEntry) -> None:
    for days_ago in range(18, -1, -2):
        store.record_failed_delivery(subscription_id, event, "500", event.at - timedelta(days=days_ago))


async def test_administrators_alone_manage_subscriptions(client_without_temporal, auditor, admin, sqlite_database):
    assert read_problem(await auditor.post_act("/subscriptions", WANTED)) == (403, "not_authorised")
    for address in ("vanthu.example.vn", "ftp://vanthu.example.vn", "https://a:b@vanthu.example.vn"):
        refused = await admin.post_act("/subscriptions", {**WANTED, "address": address})
        assert read_problem(refused) == (422, "address_unfit")

    refused = await admin.post_act("/subscriptions", {**WANTED, "types": ["unit:nomination:proposd"]})
    assert read_problem(refused) == (422, "event_type_unknown"), "it would never hear anything"

    key = make_unique_key()
    begun = await admin.post_act("/subscriptions", WANTED, key=key)
    assert begun.status_code == 201, begun.text
    assert (await admin.post_act("/subscriptions", WANTED, key=key)).json() == begun.json()
    here = begun.headers["location"].removeprefix("/api/v1")
    (listed,) = await admin.read_list("/subscriptions")
    assert await admin.read(here) == listed
    assert listed["stage"] == "unproved"
    assert "whsk_" not in str(listed), "what signs never leaves the service"
    (secret,) = await admin.read_list(f"{here}/secrets")
    assert secret.startswith("whsec_")
    assert secret not in str(listed), "whoever may only read learns no secret"
    await client_without_temporal.post("/sign-in", data={"login": "quan-tri", "password": PASSWORD})
    page = await client_without_temporal.get(here)
    assert secret in page.text, page.text
    client_without_temporal.cookies.clear()
    for path in (here, f"{here}/unsent", f"{here}/secrets"):
        assert read_problem(await auditor.get(path)) == (404, "unknown")
    assert read_problem(await auditor.post_act(f"{here}/key", {})) == (404, "unknown")

    await admin.post_act_ok(f"{here}/key", {})
    assert (await admin.read(here))["keys"][1:] == listed["keys"]
    ended = await admin.post_act(f"{here}/end", {"reason": "Ngừng dùng"})
    assert ended.json()["stage"] == "ended"
    assert list(sqlite_database.case_queries.find_broken_audit_links()) == []


async def test_undelivered_events_can_be_listed_and_sent_again(admin, sqlite_database):
    now = datetime.now(UTC)
    begun = (await admin.post_act("/subscriptions", WANTED)).json()
    id_ = begun["chain"].partition(":")[2]
    here = f"/subscriptions/{id_}"
    subscription_store = sqlite_database.subscriptions
    lost = OrderedEntry(7, "unit:nomination:proposed", now, "nomination:x")
    fail_every_attempt(subscription_store, id_, lost)
    subscription_store.queue_behind_failed_event(
        id_, OrderedEntry(8, "unit:nomination:withdrawn", now, "nomination:x"), now
    )

    unsent_events = await admin.read_list(f"{here}/unsent", case="nomination:x")
    assert [(event["place"], event["answer"], event["tries"]) for event in unsent_events] == [
        (7, "500", 10),
        (8, "", 0),
    ]
    assert unsent_events[0]["due_at"] is None
    (task,) = await admin.read_list("/tasks")
    assert (task["act"], task["subject"]) == ("send_again", begun["chain"])

    await admin.post_act_ok(f"{here}/unsent/retry", {})
    (again,) = await admin.read_list(f"{here}/unsent", tag="unit:nomination:proposed")
    assert again["due_at"] is not None
    assert await admin.read_list("/tasks") == []
    due = subscription_store.list_events_due_for_retry(id_, datetime.now(UTC))
    assert [event.place for event in due] == [0, 7], "the next of the case waits behind the first"


async def test_the_task_to_resend_lasts_while_an_event_is_undelivered(admin, sqlite_database):
    id_ = await admin.open_case("/subscriptions", WANTED)
    store = sqlite_database.subscriptions
    now = datetime.now(UTC)
    fail_every_attempt(store, id_, OrderedEntry(7, "unit:nomination:proposed", now, "nomination:x"))
    (task,) = await admin.read_list("/tasks")
    await admin.post_act_ok(f"/subscriptions/{id_}/key", {})
    assert await admin.read_list("/tasks") == [task]


async def test_ending_a_subscription_ends_its_task_to_resend(admin, sqlite_database):
    id_ = await admin.open_case("/subscriptions", WANTED)
    store = sqlite_database.subscriptions
    now = datetime.now(UTC)
    fail_every_attempt(store, id_, OrderedEntry(7, "unit:nomination:proposed", now, "nomination:x"))
    store.record_receiver_answer(id_, SubscriptionAct.LEAVE, now)
    assert await admin.read_list("/tasks") == []


@pytest.mark.parametrize(("result", "told"), [("plain", "SUYTON_WEBHOOKS_INSIDE"), ("404", "HTTP 404")])
async def test_a_subscription_says_why_its_challenge_failed(admin, sqlite_database, result, told):
    id_ = await admin.open_case("/subscriptions", WANTED)
    store = sqlite_database.subscriptions
    assert (await admin.read(f"/subscriptions/{id_}"))["challenge_failure"] is None
    (challenge,) = store.list_undelivered_events(id_).items
    store.record_failed_delivery(id_, challenge, result, datetime.now(UTC))
    assert told in (await admin.read(f"/subscriptions/{id_}"))["challenge_failure"]

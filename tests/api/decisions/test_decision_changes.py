"""Who may leave a name out, reassign a draft, or draft a correction or cancellation.

The tests share a running service, in which the demonstration has played the awards of 2023 to their end. The logins are
those of tests/seed-data.md.
"""

from collections.abc import Callable, Iterator
from datetime import datetime
from functools import partial
from typing import Any

import pytest

from suyton.domain.working_days import HANOI
from tests.api.callers import ApiClient, format_days_ahead, make_unique_key, read_problem, sign_in_client
from tests.support.papers.plain_papers import SECRET, build_plain_pdf

pytestmark = pytest.mark.slow

STRANGERS = ("ban-dan-toc", "truong-khoi", "quan-tri", "uy-vien-01")
MISPRINT = {"title": "Sửa đổi", "reason": "In sai tên"}


async def find_issued_grant(office: ApiClient) -> dict[str, Any]:
    """Find a digitally signed grant to a unit, as the story has. Other tests add other decisions."""
    items = await office.read_list("/decisions")
    grants = (
        decision
        for decision in items
        if (decision["stage"], decision["kind"], decision["is_on_paper"]) == ("issued", "grant", False)
    )
    return next(grant for grant in grants if not grant["recipients"][0]["name"])


async def test_only_the_standing_body_drafts_a_change_and_only_of_what_was_granted(
    service_after_story, anonymous_client
):
    standing_body = await sign_in_client(anonymous_client, "so-noi-vu")
    decision = await find_issued_grant(standing_body)
    named = decision["recipients"][0]["nomination_id"]
    by = {"title": "Về việc cũ", "reason": "Kết luận 12", "signer_id": "chu-tich"}
    corrects = by | {"names": {named: "Tên đúng"}}
    cancels = by | {"nomination_ids": [named], "ground": "later_finding"}
    here = f"/decisions/{decision['id']}"
    for login in (*STRANGERS, "pho-chu-tich", "chu-tich"):
        person = await sign_in_client(anonymous_client, login)
        assert read_problem(await person.post_act(f"{here}/corrections", corrects)) == (403, "not_authorised")
        sees = (await person.get(f"/nominations/{named}")).is_success
        refusal = (403, "not_authorised") if sees else (404, "unknown")
        assert read_problem(await person.post_act(f"{here}/cancellations", cancels)) == refusal, login
    same = by | {"names": {named: decision["recipients"][0]["unit_name"]}}
    assert read_problem(await standing_body.post_act(f"{here}/corrections", same)) == (422, "name_unchanged")
    groundless = cancels | {"ground": "dislike"}
    assert read_problem(await standing_body.post_act(f"{here}/cancellations", groundless)) == (422, "request_invalid")
    nobody = cancels | {"signer_id": "so-noi-vu"}
    assert read_problem(await standing_body.post_act(f"{here}/cancellations", nobody)) == (403, "no_live_assignment")


async def test_a_correction_is_a_draft_that_can_be_reassigned_and_sent_back(service_after_story, anonymous_client):
    standing_body = await sign_in_client(anonymous_client, "so-noi-vu")
    decision = await find_issued_grant(standing_body)
    named = decision["recipients"][0]["nomination_id"]
    body = MISPRINT | {"signer_id": "pho-chu-tich", "names": {named: "Tên đúng"}}
    submitted = await standing_body.post_act_ok_twice(f"/decisions/{decision['id']}/corrections", body, 201)
    here = f"/decisions/{submitted['chain'].removeprefix('decision:')}"
    draft = await standing_body.read(here)
    assert (draft["kind"], draft["refers_to_number"]) == ("correct", decision["number"])
    leave_out = {"nomination_id": named, "reason": "Chưa rõ"}
    to_chairman = {"signer_id": "chu-tich", "reason": "Đi công tác"}
    for path, act, other in (("strikes", leave_out, "so-noi-vu"), ("reassignment", to_chairman, "pho-chu-tich")):
        for login in (*STRANGERS, other):
            person = await sign_in_client(anonymous_client, login)
            sees = (await person.get(here)).is_success
            refusal = (403, "not_authorised") if sees else (404, "unknown")
            assert read_problem(await person.post_act(f"{here}/{path}", act)) == refusal, login
    vice = await sign_in_client(anonymous_client, "pho-chu-tich")
    assert read_problem(await vice.post_act(f"{here}/strikes", leave_out)) == (409, "last_recipient")
    await standing_body.post_act_ok(f"{here}/reassignment", to_chairman)
    assert read_problem(await standing_body.post_act(f"{here}/reassignment", to_chairman)) == (409, "same_signer")
    chairman = await sign_in_client(anonymous_client, "chu-tich")
    await chairman.post_act_ok(f"{here}/sending-back", {"reason": "Không cần"})
    assert (await standing_body.read(f"/nominations/{named}"))["stage"] == "awarded"


async def test_a_retry_that_races_with_its_own_signature_or_issue_is_not_refused(
    service_after_story, anonymous_client, monkeypatch
):
    standing_body = await sign_in_client(anonymous_client, "so-noi-vu")
    decision = await find_issued_grant(standing_body)
    names = {decision["recipients"][0]["nomination_id"]: "Tên in đúng"}
    body = MISPRINT | {"signer_id": "chu-tich", "names": names}
    draft = await standing_body.open_case(f"/decisions/{decision['id']}/corrections", body)
    queries = service_after_story.database.case_queries
    for login, act in (("chu-tich", "signature"), ("van-thu", "issue")):
        person = await sign_in_client(anonymous_client, login)
        path = f"/decisions/{draft}/{act}"
        key = make_unique_key()
        before = queries.get_decision(draft)
        receipt = await person.post_act_ok(path, {"secret": SECRET}, key=key)
        with monkeypatch.context() as patch:
            # Written as soon as anything has been asked: that one answer is from before.
            early = iter([True])
            for name, answer in (("find_act_receipt", None), ("get_decision", before)):
                ask = getattr(queries, name)
                patch.setattr(queries, name, partial(_stale_then_current, early, answer, ask))
            assert await person.post_act_ok(path, {"secret": SECRET}, key=key) == receipt


def _stale_then_current(early: Iterator[bool], before: object, query: Callable[..., object], *args: str) -> object:
    """Answer the first query with ``before``, and later ones from the database."""
    return before if next(early, False) else query(*args)


async def test_a_correction_that_was_signed_by_hand_is_issued_with_its_scan(service_after_story, anonymous_client):
    standing_body = await sign_in_client(anonymous_client, "so-noi-vu")
    clerk = await sign_in_client(anonymous_client, "van-thu")
    decision = await find_issued_grant(standing_body)
    corrections = {decision["recipients"][0]["nomination_id"]: {"merit": "Đã cứu người"}}
    body = MISPRINT | {"signer_id": "pho-chu-tich", "corrections": corrections}
    draft = await standing_body.open_case(f"/decisions/{decision['id']}/corrections", body)
    here = f"/decisions/{draft}"
    scan = (await clerk.upload("quet.pdf", "paper_original", build_plain_pdf("scan"))).json()
    entry = {"number": 4127, "signed_on": f"{datetime.now(HANOI):%Y-%m-%d}", "scan": scan}
    assert read_problem(await standing_body.post_act(f"{here}/paper-original", entry)) == (403, "not_authorised")
    for wrong, refusal in (
        ({"signed_on": format_days_ahead(2)[:10]}, (422, "day_ahead")),
        ({"signed_on": "2001-01-01"}, (403, "no_live_assignment")),
        ({"scan": None}, (422, "dossier_incomplete")),
        ({"number": int(decision["number"].partition("/")[0])}, (409, "number_taken")),
    ):
        assert read_problem(await clerk.post_act(f"{here}/paper-original", entry | wrong)) == refusal
    await clerk.post_act_ok_twice(f"{here}/paper-original", entry)
    right = entry | {"number": 4128, "scan": None, "reason": "Gõ nhầm số"}
    await clerk.post_act_ok(f"{here}/paper-original/correction", right)
    stored = service_after_story.database.case_queries.get_decision(draft)
    verification = (await anonymous_client.get(f"/api/v1/verify/{stored.code}")).json()
    assert (verification["number"], verification["sha256"]) == ("4128/QĐ-UBND", scan["sha256"])
    assert verification["is_on_paper"] is True
    digital = await clerk.post_act(f"/decisions/{decision['id']}/paper-original/correction", right)
    assert read_problem(digital) == (409, "not_on_paper")

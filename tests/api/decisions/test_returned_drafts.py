"""What the pages offer after a draft came back, and what its signer learns of names that have left it."""

import re
from functools import partial

import pytest

from tests.api.callers import read_problem, sign_in_client
from tests.api.decisions.reviewers import appoint_reviewer, list_bodies
from tests.api.nominations.stages import STANDING_BODY, UNIT, advance_nomination, create_nomination_at
from tests.pages.page_reading import open_page, open_review, read_page, submit_form
from tests.pages.signing_in import open_as
from tests.support.papers.paper_office import do_act
from tests.support.papers.plain_papers import SECRET
from tests.support.waiting import wait_until

pytestmark = pytest.mark.slow

HEAD = "so-y-te"
"""The login of the standing body's reviewer."""
SIGNER = "pho-chu-tich"
CHANGE = {"title": "Sửa theo kết luận", "signer_id": SIGNER, "reason": "Theo kết luận số 12"}
GROUND = {"ground": "forged_evidence"}


async def act_as(client, login, path, **body):
    return await do_act(await sign_in_client(client, login), path, body)


async def nominate(client, *names):
    cases = [
        await create_nomination_at(client, "awaiting_decision", subject_kind="individual", subject_name=name)
        for name in names
    ]
    return [case["id"] for case in cases]


async def wait_for_stage(client, case_ids, stage):
    office = await sign_in_client(client, STANDING_BODY)
    for case_id in case_ids:
        await wait_until(partial(office.read, f"/nominations/{case_id}"), lambda case: case["stage"] == stage)


async def draft(client, case_ids, **fields):
    case = await advance_nomination(client, case_ids[0], "in_signing", draft={"nomination_ids": case_ids, **fields})
    await wait_for_stage(client, case_ids, "in_signing")
    return f"/decisions/{case['decision_id']}"


async def grant(client, *names):
    case_ids = await nominate(client, *names)
    path = await draft(client, case_ids)
    await advance_nomination(client, case_ids[0], "awarded")
    await wait_for_stage(client, case_ids, "awarded")
    return path, case_ids


async def issue_change(client, changes_path, **fields):
    path = f"/decisions/{await act_as(client, STANDING_BODY, changes_path, **CHANGE, **fields)}"
    await act_as(client, SIGNER, f"{path}/signature", secret=SECRET)
    await act_as(client, "van-thu", f"{path}/issue", secret=SECRET)
    return path


async def confirm(client, form, typed):
    """Send a form, confirm its review, and return the page that follows."""
    review = await open_review(client, form, typed)
    confirmation = review.form(form.value("act"))
    answer = await client.post(confirmation.action, data=confirmation.untouched)
    return await open_page(client, answer.headers["location"])


async def list_own(client, login, collection, path):
    items = await (await sign_in_client(client, login)).read_list(collection)
    return [item for item in items if item["subject"] == f"decision:{path.rpartition('/')[2]}"]


async def test_a_draft_that_was_drafted_again_links_to_its_successor_and_ticks_nobody_else(own_province):
    client = own_province.client
    await appoint_reviewer(own_province, HEAD, STANDING_BODY)
    await list_bodies(own_province, STANDING_BODY)
    *case_ids, unrelated_id = await nominate(client, "Hà Văn An", "Hà Văn Bình", "Lý Thị Khác")
    old_path = await draft(client, case_ids)
    await act_as(client, HEAD, f"{old_path}/return", reason="Thiếu căn cứ pháp lý")
    await wait_for_stage(client, case_ids, "awaiting_decision")

    form_url = f"/decisions/new?sent_back={old_path.rpartition('/')[2]}"
    assert form_url in (await open_as(client, STANDING_BODY, old_path)).links
    form = (await open_page(client, form_url)).form("draft")
    assert sorted(form.untouched["nomination_id"]) == sorted(case_ids)
    review = await open_review(client, form, {})
    assert "Gửi soát xét" in review.words  # "Send for review"
    new_page = await confirm(client, form, {})
    assert "Đã gửi đến Sở Nội vụ" in new_page.words  # "Sent to"
    await wait_for_stage(client, case_ids, "in_signing")
    new_id = (await own_province.office.read(f"/nominations/{case_ids[0]}"))["decision_id"]

    for url in (old_path, form_url):
        page = await open_as(client, STANDING_BODY, url)
        assert f"/decisions/{new_id}" in page.links
        assert form_url not in page.links
        assert "draft" not in page.acts
    stale_page = await open_page(
        client, "/decisions/new", {"award_id": form.value("award_id"), "nomination_id": case_ids}
    )
    assert stale_page.form("draft").fields["nomination_id"] == [unrelated_id]
    assert not stale_page.form("draft").untouched.get("nomination_id")

    assert "Thiếu căn cứ pháp lý" in (await open_as(client, HEAD, f"/decisions/{new_id}")).words


async def test_a_new_draft_says_how_it_differs_from_the_one_that_came_back(own_province):
    client = own_province.client
    leaves, stays, reworded, joins = await nominate(client, "Hà Văn An", "Hà Văn Bình", "Hà Văn Cường", "Lý Thị Mới")
    old_path = await draft(client, [leaves, stays, reworded])
    await act_as(client, SIGNER, f"{old_path}/sending-back", reason="Sửa thành tích")
    await wait_for_stage(client, [leaves, stays, reworded], "awaiting_decision")
    path = await draft(client, [stays, reworded, joins])
    await act_as(client, STANDING_BODY, f"{path}/merits", merit="Đã dập cháy", nomination_ids=[reworded])

    briefing = await (await sign_in_client(client, SIGNER)).read(f"{path}/briefing")
    changes = {warning["code"]: warning for warning in briefing["warnings"] if warning["earlier_draft_id"]}
    names_by_code = {"redraft_left": "Hà Văn An", "redraft_reworded": "Hà Văn Cường", "redraft_joined": "Lý Thị Mới"}
    assert changes.keys() == names_by_code.keys()
    page = await open_as(client, SIGNER, "/signing")
    assert old_path in page.links
    for code, name in names_by_code.items():
        assert name in changes[code]["text"]
        assert "Hà Văn Bình" not in changes[code]["text"]
        assert changes[code]["text"] in page.words


async def map_redraft_warnings(client, path):
    warnings = (await (await sign_in_client(client, SIGNER)).read(f"{path}/briefing"))["warnings"]
    return {warning["code"]: warning["text"] for warning in warnings if warning["earlier_draft_id"]}


async def test_a_new_draft_without_any_of_the_earlier_names_is_compared_too(own_province):
    client = own_province.client
    wrong, right = await nominate(client, "Hà Văn An", "Hà Văn Bình")
    old_path = await draft(client, [wrong])
    await act_as(client, SIGNER, f"{old_path}/sending-back", reason="Sai người")
    await wait_for_stage(client, [wrong], "awaiting_decision")
    page = await open_as(client, STANDING_BODY, f"/decisions/new?sent_back={old_path.rpartition('/')[2]}")
    await confirm(client, page.form("draft"), {"nomination_id": [right]})
    await wait_for_stage(client, [right], "in_signing")

    new_id = (await own_province.office.read(f"/nominations/{right}"))["decision_id"]
    warnings = await map_redraft_warnings(client, f"/decisions/{new_id}")
    assert "Hà Văn An" in warnings["redraft_left"]
    assert "Hà Văn Bình" in warnings["redraft_joined"]


async def test_the_cancellation_of_another_name_is_compared_with_the_one_that_came_back(own_province):
    client = own_province.client
    grant_path, (wrong, right) = await grant(client, "Hà Văn An", "Hà Văn Bình")
    cancel = partial(act_as, client, STANDING_BODY, f"{grant_path}/cancellations", **CHANGE, **GROUND)
    await act_as(client, SIGNER, f"/decisions/{await cancel(nomination_ids=[wrong])}/sending-back", reason="Sai người")

    warnings = await map_redraft_warnings(client, f"/decisions/{await cancel(nomination_ids=[right])}")
    assert "Hà Văn An" in warnings["redraft_left"]
    assert "Hà Văn Bình" in warnings["redraft_joined"]


async def test_a_withdrawn_draft_does_not_hide_the_difference_from_the_one_that_was_sent_back(own_province):
    client = own_province.client
    stays, leaves, joins = await nominate(client, "Hà Văn An", "Hà Văn Bình", "Lý Thị Mới")
    await act_as(client, SIGNER, f"{await draft(client, [stays, leaves])}/sending-back", reason="Xem lại")
    await wait_for_stage(client, [stays, leaves], "awaiting_decision")
    await act_as(client, STANDING_BODY, f"{await draft(client, [stays, joins])}/taking-back")
    await wait_for_stage(client, [stays, joins], "awaiting_decision")

    warnings = await map_redraft_warnings(client, await draft(client, [stays, joins]))
    assert "Hà Văn Bình" in warnings["redraft_left"]
    assert "Lý Thị Mới" in warnings["redraft_joined"]


async def test_the_page_for_many_signatures_shows_every_name_and_says_that_words_have_changed(own_province):
    client = own_province.client
    case_ids = await nominate(client, "Hà Văn An", "Hà Văn Bình")
    path = await draft(client, case_ids)
    form = (await open_as(client, SIGNER, "/signing/all")).form("sign")
    await act_as(client, STANDING_BODY, f"{path}/merits", merit="Đã dập cháy", nomination_ids=case_ids[1:])

    words = read_page((await client.post(form.action, data=form.untouched | {"secret": SECRET})).text).words
    assert "Mới có sau khi mở trang này: Tên, thành tích" in words  # "New since you opened this page: A name"
    assert re.search(r"Hà Văn Bình[^:;]*: Đã dập cháy", words)


async def test_whoever_has_had_a_draft_is_notified_and_warned_of_the_names_that_left_it(own_province):
    client = own_province.client
    await appoint_reviewer(own_province, HEAD, STANDING_BODY)
    await list_bodies(own_province, STANDING_BODY)
    case_ids = await nominate(client, "Hà Văn An", "Hà Văn Bình", "Hà Văn Cường")
    path = await draft(client, case_ids, title="Tặng Bằng khen cho 03 cá nhân")
    await draft(client, await nominate(client, "Lý Thị Khác"))

    await act_as(client, UNIT, f"/nominations/{case_ids[1]}/withdrawal", reason="Đã chuyển công tác")
    for url in (path, "/decisions/clearances"):
        assert "Không còn trong dự thảo này: Hà Văn Bình." in (await open_as(client, HEAD, url)).words
    assert await list_own(client, SIGNER, "/notices", path) == []
    await act_as(client, HEAD, f"{path}/clearances")
    await act_as(client, STANDING_BODY, f"/nominations/{case_ids[2]}/holds", cause="complaint", reason="Có đơn tố cáo")

    for login, names in ((HEAD, ["Hà Văn Cường", "Hà Văn Bình"]), (SIGNER, ["Hà Văn Cường"])):
        notices = await list_own(client, login, "/notices", path)
        assert [notice["facts"]["name"] for notice in notices if notice["code"] == "name_left_draft"] == names
    for url in (path, "/signing", "/signing/all"):
        page = await open_as(client, SIGNER, url)
        assert "Hà Văn Bình; Hà Văn Cường. Dự thảo còn 1 trong 3 tên" in page.words  # "1 of its 3 names"
    briefing = await (await sign_in_client(client, SIGNER)).read(f"{path}/briefing")
    assert "names_left" in [warning["code"] for warning in briefing["warnings"]]

    await act_as(client, SIGNER, f"{path}/signature", secret=SECRET)
    assert "Dự thảo còn 1 trong 3 tên" in (await open_as(client, "van-thu", "/signing")).words


async def test_a_correction_that_is_sent_back_is_a_task_until_it_is_drafted_again(own_province):
    client = own_province.client
    grant_path, (case_id, _) = await grant(client, "Hà Văn Hung", "Lý Thị Khác")
    body = CHANGE | {"names": {case_id: "Hà Văn Hưng"}, "corrections": {case_id: {"post": "Trưởng ban"}}}
    old_id = await act_as(client, STANDING_BODY, f"{grant_path}/corrections", **body)
    old_path = f"/decisions/{old_id}"
    assert "Hà Văn Hưng, Trưởng ban" in (await open_as(client, SIGNER, "/signing/all")).words

    await act_as(client, SIGNER, f"{old_path}/sending-back", reason="Kèm bản sao căn cước")
    (task,) = await list_own(client, STANDING_BODY, "/tasks", old_path)
    assert (task["act"], task["href"]) == ("correct", f"/api/v1{grant_path}/corrections")

    assert "Dự thảo đã bị trả lại" in (await open_as(client, STANDING_BODY, "/tasks?act=correct")).words  # "sent back"

    form_url = f"{grant_path}/corrections?sent_back={old_id}"
    assert form_url in (await open_as(client, STANDING_BODY, old_path)).links
    new_page = await confirm(client, (await open_page(client, form_url)).form("correct_decision"), {})
    for words in ("Hà Văn Hưng, Trưởng ban", CHANGE["title"], CHANGE["reason"], "Kèm bản sao căn cước"):
        assert words in new_page.words

    assert await list_own(client, STANDING_BODY, "/tasks", old_path) == []
    old_page = await open_as(client, STANDING_BODY, old_path)
    assert "Đã dự thảo lại" in old_page.words  # "Drafted again"
    assert form_url not in old_page.links
    assert "abandon_draft" not in old_page.acts

    new_id = (await own_province.office.read_list("/decisions"))[0]["id"]
    await act_as(client, STANDING_BODY, f"/decisions/{new_id}/taking-back")
    assert len(await list_own(client, STANDING_BODY, "/tasks", old_path)) == 1


async def test_a_cancellation_that_is_sent_back_can_be_drafted_again_or_given_up(own_province):
    client = own_province.client
    grant_path, (case_id, _) = await grant(client, "Hà Văn An", "Lý Thị Khác")
    body = CHANGE | GROUND | {"nomination_ids": [case_id]}
    path = f"/decisions/{await act_as(client, STANDING_BODY, f'{grant_path}/cancellations', **body)}"
    await act_as(client, SIGNER, f"{path}/sending-back", reason="Chưa đủ căn cứ")
    assert [task["act"] for task in await list_own(client, STANDING_BODY, "/tasks", path)] == ["cancel_award"]

    page = await open_as(client, STANDING_BODY, path)
    form = page.form("cancel_decision")
    assert form.action == f"{grant_path}/cancellations"
    assert (form.untouched["nomination_id"], form.untouched["ground"]) == ([case_id], [GROUND["ground"]])

    assert (await submit_form(client, page.form("abandon_draft"), {"reason": "Không hủy nữa"})).status_code == 303
    assert await list_own(client, STANDING_BODY, "/tasks", path) == []
    page = await open_page(client, path)
    assert "Không dự thảo lại" in page.words  # "Not to be drafted again"
    assert "cancel_decision" not in page.acts
    for url in (path, f"{path}/recipients", "/decisions?stage=sent_back"):
        assert "thu hồi" not in (await open_page(client, url)).words  # "recovery"
    assert "3800000" not in (await client.get("/decisions.csv?stage=sent_back")).text
    office = await sign_in_client(client, STANDING_BODY)
    assert read_problem(await office.post_act(f"{path}/abandonment", {"reason": "Lần hai"}))[1] == "not_called_for"


async def test_an_empty_amendment_says_what_is_missing_and_a_cancelled_award_is_not_offered(own_province):
    client = own_province.client
    grant_path, case_ids = await grant(client, "Hà Văn An", "Lý Thị Khác")
    form = (await open_as(client, STANDING_BODY, grant_path)).form("cancel_decision")
    refusal = await submit_form(client, form, CHANGE | GROUND | {"nomination_id": []})
    assert "Hãy chọn ít nhất một tên" in read_page(refusal.text).words  # "Choose at least one name"
    office = await sign_in_client(client, STANDING_BODY)
    refusal = await office.post_act(f"{grant_path}/corrections", CHANGE)
    assert "Nothing was changed" in refusal.json()["detail"]

    async def cancel(case_id):
        await issue_change(client, f"{grant_path}/cancellations", nomination_ids=[case_id], **GROUND)
        return await open_as(client, STANDING_BODY, grant_path)

    assert (await cancel(case_ids[0])).form("cancel_decision").fields["nomination_id"] == [case_ids[1]]
    page = await cancel(case_ids[1])
    assert "cancel_decision" not in page.acts
    assert f"{grant_path}/corrections" not in page.links


async def test_the_button_on_a_nominees_page_ticks_only_that_nominee(own_province):
    client = own_province.client
    case_ids = await nominate(client, "Hà Văn An", "Lý Thị Khác")
    page = await open_as(client, STANDING_BODY, f"/nominations/{case_ids[0]}")
    form_url = f"/decisions/new?nomination_id={case_ids[0]}"
    assert form_url in page.links
    page = await open_page(client, form_url)
    assert page.form("draft").untouched["nomination_id"] == case_ids[:1]

    (tick_all_url,) = (link for link in page.links if link.startswith("/decisions/new?award_id="))
    assert sorted((await open_page(client, tick_all_url)).form("draft").untouched["nomination_id"]) == sorted(case_ids)


async def test_a_signed_correction_of_an_award_that_was_cancelled_since_is_not_offered_for_sealing(own_province):
    client = own_province.client
    grant_path, (case_id,) = await grant(client, "Hà Văn Hung")
    correction = CHANGE | {"names": {case_id: "Hà Văn Hưng"}}
    path = f"/decisions/{await act_as(client, STANDING_BODY, f'{grant_path}/corrections', **correction)}"
    await act_as(client, SIGNER, f"{path}/signature", secret=SECRET)
    await issue_change(client, f"{grant_path}/cancellations", nomination_ids=[case_id], **GROUND)

    page = await open_as(client, "van-thu", path)
    assert "đã bị quyết định khác hủy bỏ" in page.words  # "was cancelled by another decision"
    assert not page.acts & {"number", "issue"}
    assert not [link for link in page.links if link.startswith("/signing?act=issue")]


async def test_an_amendment_shows_the_name_that_it_gave_after_a_later_one(own_province):
    client = own_province.client
    grant_path, (case_id,) = await grant(client, "Hà Văn Hòa")
    path = await issue_change(client, f"{grant_path}/corrections", names={case_id: "Hà Văn Hóa"})
    await issue_change(client, f"{grant_path}/corrections", names={case_id: "Hà Văn Họa"})
    for url in (f"{path}/history", "/decisions"):
        assert "Hà Văn Hòa → Hà Văn Hóa → Hà Văn Họa" in (await open_as(client, STANDING_BODY, url)).words


async def test_an_auditor_finds_a_persons_cancellations_and_what_they_did_to_one_nominee(own_province):
    client = own_province.client
    grant_path, (case_id,) = await grant(client, "Hà Văn An")
    await issue_change(client, f"{grant_path}/cancellations", nomination_ids=[case_id], **GROUND)
    await wait_for_stage(client, [case_id], "in_recovery")

    auditor = await sign_in_client(client, "kiem-toan")
    for account_id, count in ((SIGNER, 1), ("chu-tich", 0)):
        found = await auditor.read_list("/history", account_id=account_id, tag="decision:nomination:cancelled")
        assert len(found) == count
    page = await open_as(client, "kiem-toan", f"/history?account_id={SIGNER}&honoured=Hà Văn An")
    assert CHANGE["reason"] in page.words


async def test_a_withdrawn_draft_is_listed_as_such_and_its_subject_is_not_kept_for_fewer_names(own_province):
    client = own_province.client
    case_ids = await nominate(client, "Hà Văn An", "Hà Văn Bình")
    path = await draft(client, case_ids, title="Tặng Bằng khen cho 02 cá nhân")
    await act_as(client, STANDING_BODY, f"{path}/taking-back")
    await wait_for_stage(client, case_ids, "awaiting_decision")
    assert "Đã rút lại để sửa" in (await open_as(client, STANDING_BODY, "/decisions")).words  # "Withdrawn"

    form_url = f"/decisions/new?sent_back={path.rpartition('/')[2]}"
    assert "02 cá nhân" in (await open_page(client, form_url)).form("draft").untouched["title"][0]
    await act_as(client, UNIT, f"/nominations/{case_ids[1]}/withdrawal", reason="Đã chuyển công tác")
    assert "02 cá nhân" not in (await open_page(client, form_url)).form("draft").untouched["title"][0]


async def test_a_draft_says_that_its_signer_or_its_last_name_has_left(own_province):
    client = own_province.client
    case_ids = await nominate(client, "Hà Văn An")
    path = await draft(client, case_ids)
    await act_as(client, "quan-tri", f"/people/{SIGNER}/dismissal", reason="Nghỉ hưu")
    assert "không còn giữ chức vụ" in (await open_as(client, STANDING_BODY, path)).words  # "no longer holds"

    await act_as(client, UNIT, f"/nominations/{case_ids[0]}/withdrawal", reason="Đã chuyển công tác")
    assert "không còn tên nào" in (await open_page(client, path)).words  # "has no names left"


async def test_a_cancellation_is_not_called_the_new_draft_of_a_correction(own_province):
    client = own_province.client
    grant_path, (case_id,) = await grant(client, "Hà Văn Hung")
    correction = CHANGE | {"names": {case_id: "Hà Văn Hưng"}}
    path = f"/decisions/{await act_as(client, STANDING_BODY, f'{grant_path}/corrections', **correction)}"
    await act_as(client, SIGNER, f"{path}/sending-back", reason="Phải hủy bỏ")
    await issue_change(client, f"{grant_path}/cancellations", nomination_ids=[case_id], **GROUND)
    assert "Thay vào đó (Hủy bỏ" in (await open_as(client, STANDING_BODY, path)).words  # "Instead (Cancellation"

    await wait_for_stage(client, [case_id], "in_recovery")
    assert "chưa phải làm gì" not in (await open_as(client, UNIT, f"/nominations/{case_id}")).words  # "nothing to do"


async def test_a_correction_does_not_end_the_task_to_draft_a_cancellation_again(own_province):
    client = own_province.client
    grant_path, (case_id,) = await grant(client, "Hà Văn Hung")
    body = CHANGE | GROUND | {"nomination_ids": [case_id]}
    path = f"/decisions/{await act_as(client, STANDING_BODY, f'{grant_path}/cancellations', **body)}"
    await act_as(client, SIGNER, f"{path}/sending-back", reason="Bổ sung kết luận thanh tra")
    await issue_change(client, f"{grant_path}/corrections", names={case_id: "Hà Văn Hưng"})
    assert [task["act"] for task in await list_own(client, STANDING_BODY, "/tasks", path)] == ["cancel_award"]

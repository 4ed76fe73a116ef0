"""The list to sign, and the page of a batch, as whoever signs finds them.

The tests start from the cases of tests/seed-data.md, where the flag of `ban-dan-toc` (Ban Dân tộc) for 2023 is awarded,
the decision `d-0` is issued as 01/QĐ-UBND, the draft `d-1` awaits its signature, and the correction `d-8` is signed.
The acts of ``recording_visitor`` are only recorded, not executed.
"""

import re
from datetime import UTC, datetime

import pytest

from api.pages.decisions import signing
from suyton.domain.decision.signing_batches import BatchAct, create_signing_batch
from tests.factories.stored_drafts import FLOOD, HUONG, store_draft
from tests.pages.page_reading import open_page, read_page, read_refresh_seconds, submit_form
from tests.pages.signing_in import open_as, sign_in

NOW = datetime.now(UTC)


@pytest.mark.slow
async def test_signer_clerk_and_standing_body_each_see_only_their_own_papers_to_sign(recording_visitor):
    signer = (await open_as(recording_visitor, "pho-chu-tich", "/signing")).form("sign")
    assert signer.fields["here"] == ["d-1"]
    assert "publish" not in signer.fields
    records = (await open_as(recording_visitor, "van-thu", "/signing")).form("issue")
    assert records.fields["publish"] == ["yes"]
    page = await open_as(recording_visitor, "so-noi-vu", "/signing")
    assert "Không có văn bản nào chờ ký" in page.text  # "Nothing awaits a signature"


async def test_the_signing_page_shows_the_paper_its_recipients_its_sum_and_on_whose_behalf(recording_visitor):
    page = await open_as(recording_visitor, "pho-chu-tich", "/signing?act=sign&decision_id=d-1")
    assert "/decisions/d-1/papers/drawn/draft" in page.links
    picture = await recording_visitor.get("/decisions/d-1/papers/drawn/draft?page=1")
    assert picture.headers["content-type"] == "image/png"
    page_text = page.words
    for expected in (
        # In English: "Awards the Chairman's certificate of merit to the Department of Education"
        "Tặng Bằng khen của Chủ tịch Ủy ban nhân dân tỉnh cho Sở Giáo dục và Đào tạo",
        "Tiền thưởng kèm theo: 7.590.000 đồng",  # "Prize money: 7,590,000 dong"
        "cho 1 tập thể, từ Quỹ thi đua, khen thưởng của tỉnh",  # "for 1 collective, from the province's award fund"
        "Ký thay Chủ tịch Ủy ban nhân dân tỉnh",  # "Signing for the Chairman"
        "Ký văn bản này 7.590.000 đ",  # "Sign this one, 7,590,000 dong"
    ):
        assert expected in page_text, expected


@pytest.mark.slow
async def test_a_batch_is_reviewed_with_ticks_that_a_refusal_keeps(recording_visitor, populated):
    names = ["2023.vhxh.ban-dan-toc.provincial_emulation_flag"]
    populated.draft_correction("d-7", "d-0", populated.database.cases.load_nominations(names))
    page = await open_as(recording_visitor, "pho-chu-tich", "/signing")
    assert "Ký cả 2, xem lại trước 7.590.000 đ" in page.words  # "Sign both, review first"
    form = (await open_page(recording_visitor, "/signing/all?act=sign")).form("sign")
    assert sorted(form.untouched["listed"]) == ["d-1", "d-7"]
    answer = await submit_form(recording_visitor, form, {"listed": "d-7", "secret": ""})
    assert answer.status_code == 422
    assert read_page(answer.text).form("sign").untouched["listed"] == ["d-7"]
    outdated = await submit_form(recording_visitor, form, {"listed": "d-7", "shown": "d-7/1/other//", "secret": "x"})
    assert outdated.status_code == 409


@pytest.mark.parametrize("ticked", [["yes"], []])
async def test_the_choice_on_publishing_carries_over_into_a_batch_and_a_refused_form(visitor, ticked):
    form = (await open_as(visitor, "van-thu", "/signing")).form("issue")
    typed = form.untouched | {"publish": ticked}
    review = await visitor.post("/signing/all", data=typed, follow_redirects=True)
    batch = read_page(review.text).form("issue")
    assert batch.untouched["publish"] == ticked
    for refused in (typed | {"which": "this"}, batch.untouched):  # which=this signs the open paper only
        answer = await visitor.post("/signing", data=refused)
        assert read_page(answer.text).form("issue").untouched["publish"] == ticked


async def test_a_paper_that_changed_while_its_page_was_open_is_not_signed(recording_visitor):
    form = (await open_as(recording_visitor, "pho-chu-tich", "/signing")).form("sign")
    typed = {"which": "this", "secret": "x", "shown": "d-1/1/other//"}  # which=this signs the open paper only
    answer = await submit_form(recording_visitor, form, typed)
    assert answer.status_code == 409
    assert "tiền thưởng đã thay đổi" in answer.text  # "a prize has changed"


@pytest.mark.slow
async def test_no_batch_begins_without_a_paper_or_the_right_pin_and_the_page_says_why(visitor, app):
    before = app.state.container.database.signing_batches.list_latest_batches("pho-chu-tich")
    form = (await open_as(visitor, "pho-chu-tich", "/signing")).form("sign")
    for typed, status, message in (
        ({"which": "listed", "secret": "x"}, 422, "Hãy chọn ít nhất một văn bản"),  # "Choose at least one paper"
        ({"which": "this", "secret": ""}, 422, "Hãy nhập mật khẩu hoặc mã PIN"),  # "Enter the password or PIN"
        ({"secret": "x", "csrf": "forged"}, 422, "đã cũ hoặc không thuộc phiên"),  # "is outdated or of another session"
        ({"which": "this", "secret": "x"}, 422, "không đúng nên chưa ký"),  # "is wrong, so nothing was signed"
    ):
        answer = await submit_form(visitor, form, typed)
        assert answer.status_code == status, typed
        assert message in answer.text, read_page(answer.text).text
        assert read_page(answer.text).form("sign")
    assert app.state.container.database.signing_batches.list_latest_batches("pho-chu-tich") == before


async def test_the_page_of_a_running_batch_refreshes_and_that_of_an_ended_batch_does_not(recording_visitor):
    await sign_in(recording_visitor, "pho-chu-tich")
    running = await recording_visitor.get("/signing/running")
    assert read_refresh_seconds(running) == 2
    offered = [form.fields["act"] for form in read_page(running.text).forms if "act" in form.fields]
    assert offered == [["stop"]]
    ended = await recording_visitor.get("/signing/ended")
    assert not read_refresh_seconds(ended)
    assert "Xong 1, không thực hiện được 1, còn lại 1." in ended.text  # "1 done, 1 failed, 1 left."
    assert "Việc này chỉ làm được ở bước" in ended.text  # "This can be done only at the stage"


async def test_another_users_batch_is_not_found(visitor):
    form = (await open_as(visitor, "pho-chu-tich", "/signing/running")).form("stop")
    await sign_in(visitor, "chu-tich")
    assert (await visitor.get("/signing/running")).status_code == 404
    token = (await open_page(visitor, "/assignments")).form("assign").value("csrf")
    sent = form.given | {"csrf": token}
    assert (await visitor.post("/signing/running/stop", data=sent)).status_code == 404


async def test_the_title_of_a_hidden_decision_is_not_revealed(visitor, app):
    """Anyone may start a batch on any id; it is refused, and reveals nothing."""
    batches = app.state.container.database.signing_batches
    batches.begin_batch(create_signing_batch("probing", "ban-dan-toc", BatchAct.SIGN, ("d-1", "d-0"), NOW))
    draft = app.state.container.database.case_queries.get_decision("d-1")
    page = await open_as(visitor, "ban-dan-toc", "/signing/probing")
    assert "/decisions/d-0" in page.links
    assert "/decisions/d-1" not in page.links
    assert draft.title not in page.text
    assert "Giáo dục" in draft.recipients[0].unit_name  # a visible row would be titled by this recipient
    assert "Giáo dục" not in page.text
    assert page.text.count("Văn bản ngoài phạm vi được xem") == 1  # "A decision you do not have access to"


async def test_the_administrator_reads_what_waits_for_a_signer_before_dismissing_them(visitor):
    page = await open_as(visitor, "quan-tri", "/people/pho-chu-tich/leaving")
    # In English: "Waiting for this very person: Sign a decision"
    assert "Đang chờ chính người này: Ký quyết định (" in page.form("dismiss_person").text


async def test_where_other_papers_share_the_register_the_clerk_enters_each_number_first(recording_visitor, monkeypatch):
    monkeypatch.setattr(signing, "has_shared_numbering", lambda *_: True)
    page = await open_as(recording_visitor, "van-thu", "/signing?act=issue&decision_id=d-8")
    assert "/decisions/d-8#number" in page.links
    assert "Ban hành văn bản này" not in page.text  # "Issue this one"


@pytest.mark.slow
async def test_the_signing_page_lists_drafts_up_to_a_number_of_names_and_always_the_one_asked_for(
    populated, visitor, monkeypatch
):
    monkeypatch.setattr("api.pages.decisions.waiting_decisions.MAX_NAMES_LISTED", 4)
    for draft_id in ("d-71", "d-72"):
        store_draft(populated, draft_id, [(HUONG, f"Bác sĩ {draft_id} {number}", FLOOD) for number in range(4)])

    page = await open_as(visitor, "pho-chu-tich", "/signing")
    assert "/signing?act=sign&decision_id=d-72" not in page.links
    assert re.search(r"[1-9]\d* văn bản khác, hạn muộn hơn", page.text)  # "… more papers, due later"
    page = await open_page(visitor, "/signing?act=sign&decision_id=d-72")
    assert page.form("sign").value("here") == "d-72"

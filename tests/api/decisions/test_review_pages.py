"""A reviewer clears several drafts on one page, against the real workflows."""

import pytest

from tests.api.decisions.test_review import HEAD, STANDING_BODY, appoint_reviewer, create_draft, list_bodies
from tests.pages.page_reading import read_page, submit_form
from tests.pages.signing_in import open_as

pytestmark = pytest.mark.slow


@pytest.mark.completes("/decisions/clearances", status=200)
async def test_a_draft_that_changed_since_it_was_listed_is_refused_and_the_other_is_cleared(own_province):
    await appoint_reviewer(own_province, HEAD, STANDING_BODY)
    await list_bodies(own_province, STANDING_BODY)
    reworded, unchanged = [await create_draft(own_province) for _ in range(2)]
    form = (await open_as(own_province.client, HEAD, "/decisions/clearances")).form("clear_draft")
    await reworded.do(STANDING_BODY, "merits", merit="Đã xóa 150 nhà tạm")

    for _ in range(2):  # sending the form again changes nothing
        answer = await submit_form(own_province.client, form, {"decision_id": form.fields["decision_id"]})
        page = read_page(answer.text)
        assert "Đã thông qua 1 dự thảo" in page.words  # "Drafts cleared: 1"
        assert page.words.count("Chưa thông qua:") == 1  # "Not cleared"
        assert page.form("clear_draft").fields["decision_id"] == [reworded.case["decision_id"]]

    assert await reworded.list_cleared_bodies() == []
    assert await unchanged.list_cleared_bodies() == [STANDING_BODY]

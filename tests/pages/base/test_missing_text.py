"""A missing text fails a test, and never a page."""

import pytest

from suyton.wording import Wording
from tests.pages.signing_in import open_as


def test_a_missing_text_is_an_error_in_tests():
    with pytest.raises(UserWarning, match="Missing text"):
        Wording.load().format_notice("vi", "unwritten", {})


@pytest.mark.slow
async def test_a_notice_without_a_text_is_shown_by_its_key(populated, visitor):
    nomination = populated.database.case_queries.get_nomination("2024.vhxh.ban-dan-toc.provincial_emulation_flag")
    populated.send_notice(nomination, "unwritten")
    with pytest.warns(UserWarning, match="Missing text"):
        page = await open_as(visitor, "ban-dan-toc", "/notices")
    assert "notice.unwritten" in page.text

"""Operators see on one page what is wrong, and whether the audit log verifies.

The tests start from the cases of tests/seed-data.md, where the sitting `s-1` is voting.
"""

import re

import pytest
from sqlalchemy import text

from suyton.domain.consistency import repair_instructions
from suyton.version import VERSION
from tests.pages.signing_in import sign_in

pytestmark = pytest.mark.slow


async def test_only_auditors_and_administrators_can_open_the_condition_page(visitor):
    for login, sees in {"kiem-toan": True, "quan-tri": True, "so-noi-vu": False}.items():
        visitor.cookies.clear()
        await sign_in(visitor, login)
        assert ('href="/condition"' in (await visitor.get("/tasks")).text) is sees, login
        assert (await visitor.get("/condition")).status_code == (200 if sees else 404), login


async def test_each_nightly_check_is_listed_with_its_findings(visitor, populated):
    await sign_in(visitor, "kiem-toan")
    assert "Chưa có lần kiểm tra nào" in (await visitor.get("/condition")).text  # "No check has run yet"
    assert f"Phiên bản {VERSION}" in (await visitor.get("/condition")).text  # "Version"
    database = populated.database
    database.verifications.verify("first night")
    assert "Nguyên vẹn" in (await visitor.get("/condition")).text  # "All intact"
    with database.engine.begin() as connection:
        connection.execute(text("UPDATE audit_chains SET length = 99 WHERE chain = 'sitting:s-1'"))
    database.verifications.verify("second night")
    page = re.sub(r"\s+", " ", (await visitor.get("/condition")).text)
    assert "1 chuỗi không nguyên vẹn" in page  # "1 chain is not intact"
    assert "sitting:s-1" in page


async def test_a_violated_invariant_is_shown_with_its_repair(visitor, populated):
    await sign_in(visitor, "quan-tri")
    with populated.database.engine.begin() as connection:
        connection.execute(text("DELETE FROM tasks WHERE subject LIKE 'round:%'"))
    populated.database.verifications.verify("tonight")
    page = re.sub(r"\s+", " ", (await visitor.get("/condition")).text)
    assert "Không ai xử lý tiếp được hồ sơ" in page  # "Nobody can move a case on"
    assert "Người vận hành chạy lệnh “suyton repair data”" in page  # "The operator runs “suyton repair data”"
    assert "round:2024" not in page
    assert "Nguyên vẹn" in page  # "All intact"


def test_every_remedy_is_worded(app):
    named = {
        getattr(repair_instructions, name)
        for name in dir(repair_instructions)
        if name.isupper() and name != "REMEDY_CODES"
    }
    assert named == set(repair_instructions.REMEDY_CODES)
    for code in repair_instructions.REMEDY_CODES.values():
        assert "{" not in app.state.container.wording.format_message("vi", f"remedy.{code}", code="3fa29c01d7")


async def test_the_page_has_a_line_for_mail(visitor, populated, monkeypatch):
    monkeypatch.setattr("suyton.services.background.service_health.CACHE_SECONDS", 0)
    await sign_in(visitor, "quan-tri")
    populated.database.emails.record_outage("ConnectionRefusedError")
    page = (await visitor.get("/condition")).text
    assert "Chưa đặt máy chủ thư" in page  # "No mail server is set"
    assert "ConnectionRefusedError" in page
    ready = await visitor.get("/health/ready")
    assert "mail_away" in ready.text
    assert "ConnectionRefusedError" not in ready.text
    populated.database.emails.end_outage()
    assert "mail_away" not in (await visitor.get("/health/ready")).text

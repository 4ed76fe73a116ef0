"""Documents over HTTP: stored, fetched, limited.

A test's province is its own, and has the people of tests/seed-data.md and no cases.
"""

import hashlib
from collections.abc import AsyncIterator
from urllib.parse import quote

from tests.api.callers import API, read_problem, sign_in_client
from tests.environments.service import NO_SERVER, UPLOAD_LIMIT_MB
from tests.factories.databases import set_up_province
from tests.support.in_process import build_app, open_http_client
from tests.support.papers.plain_papers import build_plain_pdf

MEGABYTE = 1024 * 1024


async def test_a_document_is_returned_unchanged_and_never_as_a_web_page(client_without_temporal, unit):
    content = "Báo cáo thành tích".encode()  # "Achievement report"
    stored = await unit.upload("../../Báo cáo.TXT", "achievement_report", content)
    assert stored.status_code == 201, stored.text
    reference = stored.json()
    assert reference["sha256"] == hashlib.sha256(content).hexdigest()
    assert (reference["name"], reference["size"]) == ("Bao-cao.txt", len(content))
    assert reference["media_type"] == "text/plain"
    fetched = await client_without_temporal.get(stored.headers["location"], headers=unit.headers)
    assert fetched.content == content
    assert fetched.headers["content-type"] == "application/octet-stream"
    disposition = fetched.headers["content-disposition"]
    assert disposition == f"attachment; filename*=UTF-8''{quote('Báo cáo.TXT')}"
    assert fetched.headers["x-content-type-options"] == "nosniff"


async def test_a_web_page_named_as_a_pdf_is_refused_by_its_content(unit):
    content = b"<html><script>alert(1)</script>"
    refused = await unit.upload("bao-cao.pdf", "achievement_report", content)
    assert read_problem(refused) == (422, "file_kind_refused")
    assert "một trang web" in refused.json()["detail"]  # "a web page"
    assert "pdf, csv, xls" in refused.json()["detail"]
    digest = hashlib.sha256(content).hexdigest()
    assert read_problem(await unit.get(f"/documents/{digest}")) == (404, "unknown")
    misnamed = await unit.upload("bao-cao.bat", "achievement_report", b"echo")
    assert read_problem(misnamed) == (422, "file_misnamed")


async def test_a_document_over_the_limit_is_refused(unit):
    fits = await unit.upload("a.pdf", "other", build_plain_pdf(size=UPLOAD_LIMIT_MB * MEGABYTE))
    assert fits.status_code == 201
    longer = await unit.upload("a.pdf", "other", build_plain_pdf(size=UPLOAD_LIMIT_MB * MEGABYTE + 1))
    assert read_problem(longer) == (413, "file_too_large")
    assert longer.json()["facts"] == {"limit": str(UPLOAD_LIMIT_MB)}


async def test_a_body_far_over_the_limit_is_cut_off_during_the_upload(client_without_temporal):
    # No file, so that the store's own limit is not what answers; and no word of its length.
    async def body() -> AsyncIterator[bytes]:
        for _ in range(UPLOAD_LIMIT_MB * 6):
            yield b" " * MEGABYTE

    headers = {"Content-Type": "application/json"}
    answer = await client_without_temporal.post(f"{API}/session", content=body(), headers=headers)
    assert read_problem(answer) == (413, "request_too_large")


async def test_documents_require_signing_in(client_without_temporal, unit):
    url = f"{API}/documents/{'0' * 64}"
    assert read_problem(await client_without_temporal.get(url)) == (401, "not_signed_in")
    assert read_problem(await unit.get(f"/documents/{'0' * 64}")) == (404, "unknown")
    assert read_problem(await unit.get("/documents/..%2F..%2Fetc%2Fpasswd"))[0] == 404


async def test_while_the_virus_scanner_is_unavailable_nothing_is_accepted(sqlite_database, tmp_path):
    set_up_province(sqlite_database)
    app = await build_app(sqlite_database, tmp_path, clamav_address=NO_SERVER)
    async with open_http_client(app) as client:
        unit = await sign_in_client(client, "ban-dan-toc")
        answer = await unit.upload("a.pdf", "other", build_plain_pdf())
    assert read_problem(answer) == (503, "scanner_away")
    assert answer.headers["retry-after"]
    assert not (tmp_path / "documents").exists()


async def test_an_accounts_unused_uploads_have_a_quota(sqlite_database, tmp_path):
    half = build_plain_pdf(size=MEGABYTE // 2)
    set_up_province(sqlite_database)
    app = await build_app(sqlite_database, tmp_path, upload_unused_mb=1)
    async with open_http_client(app) as client:
        unit = await sign_in_client(client, "ban-dan-toc")
        other = await sign_in_client(client, "so-y-te")
        proof = (await unit.upload("a.pdf", "evidence", half)).json()
        assert read_problem(await unit.upload("b.pdf", "other", half + b"b")) == (413, "files_unused")
        assert (await other.upload("b.pdf", "other", half + b"b")).status_code == 201
        rating = {"kind": "rating", "content": {"year": 2022, "level": "excellent"}}
        await unit.post_act_ok("/subjects/ban-dan-toc/facts", rating | {"evidence": proof}, 201)
        assert (await unit.upload("b.pdf", "other", half + b"c")).status_code == 201

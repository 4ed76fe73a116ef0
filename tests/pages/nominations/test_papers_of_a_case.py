"""A case's uploaded papers come first, and rendered papers show the facts of their time.

The tests start from the cases of tests/seed-data.md, where the flag of `ban-dan-toc` (Ban Dân tộc) for 2023 is awarded,
the nomination of `so-y-te` is returned, the nomination of `so-van-hoa` is in appraisal, and the decision `d-0` is
issued as 01/QĐ-UBND.
"""

import io

import pypdf
import pytest

from suyton.domain.nomination.procedure import NominationAct
from tests.factories.blanks import FLAG, MERIT
from tests.pages.signing_in import open_as, sign_in
from tests.support.in_process import build_app, open_http_client

pytestmark = pytest.mark.slow

AWARDED = f"2023.vhxh.ban-dan-toc.{FLAG}"
REPORT = f"/api/v1/nominations/{AWARDED}/papers/achievement_report"


async def test_the_report_for_an_award_does_not_list_that_award_as_received(visitor, populated):
    held = populated.database.subject_records.record("ban-dan-toc").honours
    assert [honour.decision_number for honour in held] == ["01/QĐ-UBND"]
    await sign_in(visitor, "kiem-toan")
    rendered = pypdf.PdfReader(io.BytesIO((await visitor.get(REPORT)).content))
    assert "01/QĐ-UBND" not in " ".join(page.extract_text() for page in rendered.pages)
    proposed_at = populated.database.case_queries.get_nomination(AWARDED).proposed_at
    assert proposed_at is not None
    assert rendered.metadata is not None
    assert rendered.metadata.creation_date == proposed_at.replace(microsecond=0)


async def test_the_report_that_the_unit_handed_in_is_open_first(visitor, app, populated):
    sentence = "Đã vận động 120 hộ dân hiến đất làm đường."
    store = app.state.container.store
    queries = populated.database.case_queries
    report = store.put(io.BytesIO(sentence.encode()), "text/plain", "bao-cao.txt", "achievement_report")
    returned = queries.get_nomination(f"2023.vhxh.so-y-te.{MERIT}")
    sent = populated.build_act(populated.actor("so-y-te"), "", report)
    dossier = (*returned.dossier, report)
    populated.record_nomination_act(returned, NominationAct.RESUBMIT, sent, dossier=dossier)
    page = await open_as(visitor, "so-noi-vu", f"/nominations/{returned.id}")
    assert sentence in page.text
    opened = [link for link in page.links if "?paper=" in link]
    assert opened[0].endswith(f"?paper={report.sha256[:12]}")


async def test_the_photos_of_one_paper_are_numbered(visitor, app, populated):
    store = app.state.container.store
    case = populated.database.case_queries.get_nomination(f"2023.vhxh.so-van-hoa.{MERIT}")
    pages = [store.put(io.BytesIO(text), "text/plain", "trang.txt", "submission_letter") for text in (b"mot", b"hai")]
    returned = populated.record_nomination_act(
        case, NominationAct.RETURN, populated.build_act(populated.actor("so-noi-vu"), "Thiếu")
    )
    sent = populated.build_act(populated.actor("so-van-hoa"), "", *pages)
    populated.record_nomination_act(returned, NominationAct.RESUBMIT, sent, dossier=(*returned.dossier, *pages))
    words = (await open_as(visitor, "so-noi-vu", f"/nominations/{case.id}")).words
    # In English: "Submission letter 1/2", "Submission letter 2/2"
    assert ("Tờ trình 1/2" in words, "Tờ trình 2/2" in words) == (True, True)


async def open_uploaded_report(registrar, folder, content, media_type):
    """Open a case whose unit has just sent this file as its report."""
    app = await build_app(registrar.database, folder)
    report = app.state.container.store.put(io.BytesIO(content), media_type, "bao-cao", "achievement_report")
    returned = registrar.database.case_queries.get_nomination(f"2023.vhxh.so-y-te.{MERIT}")
    sent = registrar.build_act(registrar.actor("so-y-te"), "", report)
    registrar.record_nomination_act(returned, NominationAct.RESUBMIT, sent, dossier=(*returned.dossier, report))
    async with open_http_client(app) as visitor:
        return await open_as(visitor, "so-noi-vu", f"/nominations/{returned.id}")


async def test_a_long_scan_shows_its_last_page_and_names_the_omitted_pages(registrar, tmp_path):
    writer = pypdf.PdfWriter()
    file = io.BytesIO()
    for _ in range(120):
        writer.add_blank_page(595, 842)
    writer.write(file)
    page = await open_uploaded_report(registrar, tmp_path, file.getvalue(), "application/pdf")
    assert any(link.endswith("?page=120") for link in page.links)
    assert "120 trang. Các trang từ 91 đến 110 không hiện" in page.words  # "120 pages. Pages 91 to 110 are not shown"


async def test_a_long_text_in_utf_16_is_readable_and_marked_as_truncated(registrar, tmp_path):
    content = ("Báo cáo thành tích. " * 6000).encode("utf-16")
    page = await open_uploaded_report(registrar, tmp_path, content, "text/plain")
    assert "Báo cáo thành tích. Báo" in page.words
    assert "chỉ hiện phần đầu" in page.words  # "only the beginning is shown"

"""Every view names the signer of a paper as its signer, and the clerk as who entered it.

``anonymous_client`` and ``service`` belong to one shared service with Temporal. The logins are those of
tests/seed-data.md.
"""

import csv
import re
from dataclasses import dataclass
from datetime import datetime
from itertools import count
from zipfile import ZipFile

import pytest
from pypdfium2 import PdfDocument

from suyton.__main__ import run
from suyton.cli.terminal import Terminal
from suyton.domain.working_days import HANOI
from tests.api.callers import ApiClient, sign_in_client
from tests.api.nominations.stages import create_nomination_at
from tests.pages.page_reading import open_page, read_page
from tests.pages.signing_in import sign_in
from tests.support.papers.plain_papers import build_plain_pdf
from tests.support.waiting import wait_until

pytestmark = pytest.mark.slow

SIGNER = "Vi Thị Hoài An"
CHAIRMAN = "Lường Minh Khải"
NUMBERS = count(3217, 10)


@dataclass
class Paper:
    """A decision that the clerk has entered as signed by the vice-chairman."""

    id: str
    nomination: str
    entry: dict
    clerk: ApiClient
    clerk_name: str

    async def correct(self, records, **right):
        body = self.entry | right | {"scan": None, "reason": "Ghi nhầm"}
        await self.clerk.post_act_ok(f"/decisions/{self.id}/paper-original/correction", body)
        number = f"{body['number']}/QĐ-UBND"
        await wait_until(lambda: records.get_nomination(self.nomination).decision_number == number)


@pytest.fixture
def records(service):
    return service.database.case_queries


async def enter_paper(caller, service, unit_id, name):
    person = {"subject_kind": "individual", "occupation": "worker", "subject_name": name}
    drafted = await create_nomination_at(caller, "in_signing", unit_id, **person)
    case = drafted["id"]
    id_ = drafted["decision_id"]
    clerk = await sign_in_client(caller, "van-thu")
    scan = (await clerk.upload("quet.pdf", "paper_original", build_plain_pdf(id_))).json()
    entry = {"number": next(NUMBERS), "signed_on": f"{datetime.now(HANOI):%Y-%m-%d}", "scan": scan}
    await clerk.read(f"/decisions/{id_}/briefing")
    await clerk.post_act_ok(f"/decisions/{id_}/paper-original", entry)
    await wait_until(lambda: service.database.case_queries.get_nomination(case).stage == "awarded")
    return Paper(
        id=id_,
        nomination=case,
        entry=entry,
        clerk=clerk,
        clerk_name=service.database.accounts.get_account("van-thu").name,
    )


async def ask(caller, question):
    """Return the answer in large type with its grounds, and the whole page."""
    sent = await caller.get("/history", params={"q": question})
    html = (await caller.get(sent.headers["location"])).text
    answer = html.partition('<div class="answer">')[2].partition("</div>")[0]
    return read_page(answer).words, read_page(html).words


async def test_the_auditor_sees_the_signer_and_who_entered_the_paper(anonymous_client, service):
    paper = await enter_paper(anonymous_client, service, "so-y-te", "Giàng A Sử")
    number = f"{paper.entry['number']}/QĐ-UBND"
    clerk = paper.clerk_name
    await sign_in(anonymous_client, "kiem-toan")
    for question in (
        "Ai đã ký cho Sở Y tế, thay mặt ai?",  # "Who signed for the Department of Health, on whose behalf?"
        "Ai ký cho Giàng A Sử",  # "Who signed for Giàng A Sử"
        f"ai ky giang a su nam {datetime.now(HANOI).year}",
        f"Ai ký quyết định {number}?",  # "Who signed decision …"
        f"{SIGNER} đã ký gì cho Sở Y tế?",  # "What did … sign for the Department of Health?"
        f"Ai ký thay {CHAIRMAN} cho Sở Y tế?",  # "Who signed on behalf of …"
    ):
        answer, page = await ask(anonymous_client, question)
        assert answer.startswith(f"{SIGNER} ký"), question  # "signed"
        assert f"thay mặt {CHAIRMAN}" in answer  # "on behalf of"
        assert f". Người ghi: {clerk}." in answer  # "Entered by"
        assert "không lọc theo" not in page  # "not filtered by"
    # In English: "What did … sign?", "No act “Sign” was found"
    assert (await ask(anonymous_client, f"{clerk} đã ký gì?"))[0].startswith("Không tìm thấy việc “Ký”")
    issued, _ = await ask(anonymous_client, f"Ai ban hành {number}?")  # "Who issued …"
    assert issued.startswith(f"{clerk} ban hành")  # "issued"
    assert CHAIRMAN not in issued
    for path in ("/history?act=signed", "/history.csv?act=signed", f"/decisions/{paper.id}/history"):
        # In English: "signed for the Chairman; entered by"
        assert f"{SIGNER} ký thay Chủ tịch; người ghi: {clerk}" in (await anonymous_client.get(path)).text
    await sign_in(anonymous_client, "van-thu")
    # In English: "signed for the Chairman; entered by"
    assert f"{SIGNER} ký thay Chủ tịch; người ghi" in (await open_page(anonymous_client, "/recent")).text


async def test_after_a_correction_the_corrected_signer_is_named_once(anonymous_client, service, records):
    paper = await enter_paper(anonymous_client, service, "so-khoa-hoc", "Lý Thị Mây")
    old = paper.entry["number"]
    await paper.correct(records, number=old + 1, signer_id="chu-tich")
    await sign_in(anonymous_client, "kiem-toan")
    # In English: "Who signed for Lý Thị Mây", "Who signed …", "Who signed decision no. …"
    for question in ("Ai ký cho Lý Thị Mây", f"Ai ký {old}/QĐ-UBND", f"Ai ký quyết định số {old}?", f"ai ky {old}"):
        answer, _ = await ask(anonymous_client, question)
        assert answer.startswith(f"{CHAIRMAN} ký Quyết định {old + 1}/QĐ-UBND"), question  # "signed Decision …"
        assert SIGNER not in answer
    # In English: "signed for Lý Thị Mây", "No act “Sign” was found"
    assert (await ask(anonymous_client, f"{SIGNER} ký cho Lý Thị Mây"))[0].startswith("Không tìm thấy việc “Ký”")
    history = (await open_page(anonymous_client, f"/nominations/{paper.nomination}/history")).text
    assert history.count(f"{CHAIRMAN} ký; người ghi: {paper.clerk_name}") == 1  # "signed; entered by"
    # In English: "entered the signer as", "this entry was corrected later"
    assert f"ghi người ký là {SIGNER}; lần ghi này sau đó có sửa đổi" in history
    log = (await open_page(anonymous_client, "/history", {"chain": f"nomination:{paper.nomination}"})).text
    assert log.count(f"{CHAIRMAN} ký, {old + 1}/QĐ-UBND; người ghi: {paper.clerk_name}") == 2  # "signed", "entered by"
    assert log.count("(theo lần sửa sau đó)") == 1  # "(as corrected later)"
    assert f"{paper.clerk_name} ký" not in history  # "signed"
    own = (await open_page(anonymous_client, f"/decisions/{paper.id}/history")).text
    assert f"ghi người ký là {SIGNER}; lần ghi này sau đó có sửa đổi" in own
    exceptions = [
        row
        for row in csv.reader((await anonymous_client.get("/exceptions.csv")).text.splitlines())
        if f"{old + 1}/QĐ-UBND" in row[2]
    ]
    assert {row[4] for row in exceptions} == {paper.clerk_name}
    assert any(re.search(r"Ngày văn bản: \d\d/", row[5]) for row in exceptions)  # "Date of the document"
    by_number = await anonymous_client.get("/search", params={"q": f"{old}/QĐ-UBND"})
    assert by_number.headers["location"] == f"/decisions/{paper.id}"
    assert f"/decisions/{paper.id}" in (await open_page(anonymous_client, "/search", {"q": old})).links


async def test_an_annulled_entry_is_no_signature_and_a_new_entry_is(anonymous_client, service, records):
    paper = await enter_paper(anonymous_client, service, "so-xay-dung", "Bàn Văn Lộc")
    here = f"/decisions/{paper.id}/paper-original"
    question = "Ai ký cho Bàn Văn Lộc"  # "Who signed for Bàn Văn Lộc"
    signer = await sign_in_client(anonymous_client, "pho-chu-tich")
    await signer.post_act_ok(f"{here}/annulment", {"reason": "Tôi chưa ký"})
    await wait_until(lambda: records.get_nomination(paper.nomination).stage == "in_signing")
    await sign_in(anonymous_client, "kiem-toan")
    # In English: "No act “Sign” was found"
    assert (await ask(anonymous_client, question))[0].startswith("Không tìm thấy việc “Ký”")
    # In English: "Who signed …"
    assert (await ask(anonymous_client, f"Ai ký {paper.entry['number']}/QĐ-UBND"))[0].startswith(
        "Không tìm thấy việc “Ký”"
    )
    history = (await open_page(anonymous_client, f"/nominations/{paper.nomination}/history")).text
    # In English: "entered the signer as", "this entry was cancelled"
    assert f"ghi người ký là {SIGNER}; việc ghi này đã bị hủy" in history
    assert f"{SIGNER} ký" not in history  # "signed"

    scan = (await paper.clerk.upload("moi.pdf", "paper_original", build_plain_pdf("ký lại"))).json()
    await paper.clerk.post_act_ok(here, paper.entry | {"scan": scan, "signer_id": "chu-tich"})
    answer, _ = await ask(anonymous_client, question)
    assert answer.startswith(f"{CHAIRMAN} ký Quyết định")  # "signed Decision"
    assert SIGNER not in answer


async def test_api_clients_find_signatures_by_their_signer(anonymous_client, service, records):
    paper = await enter_paper(anonymous_client, service, "bao-hiem", "Hà Văn Tú")
    await paper.correct(records, number=paper.entry["number"] + 1, signer_id="chu-tich")
    auditor = await sign_in_client(anonymous_client, "kiem-toan")
    chain = f"decision:{paper.id}"
    *_, first, second = await auditor.read_list("/history", chain=chain)
    assert first["entry"]["account_id"] == second["entry"]["account_id"] == "van-thu"
    assert (first["signature"]["name"], first["signature"]["status"]) == (SIGNER, "corrected")
    assert second["signature"] == {
        "name": CHAIRMAN,
        "account_id": "chu-tich",
        "capacity": "chairman",
        "on_behalf_of": "",
        "entered_by": paper.clerk_name,
        "dated_on": paper.entry["signed_on"],
        "status": "current",
        "is_from_later_correction": False,
    }
    for signer, signed in (("chu-tich", [second]), ("pho-chu-tich", []), ("van-thu", [])):
        assert await auditor.read_list("/history", chain=chain, signer_id=signer) == signed
    lines = await auditor.read_list(f"/nominations/{paper.nomination}/history")
    assert [line["caused_by"]["account_id"] for line in lines[-2:]] == ["chu-tich"] * 2
    formatted = Terminal("en").format_signer_and_enterer(second["signature"])
    assert formatted == f"Signed by {CHAIRMAN}; entered by {paper.clerk_name}"


async def test_events_and_the_case_file_name_the_signer(anonymous_client, service, tmp_path, capsys):
    paper = await enter_paper(anonymous_client, service, "so-lao-dong", "Nông Thị Huệ")
    auditor = await sign_in_client(anonymous_client, "kiem-toan")
    params = {"case": f"decision:{paper.id}", "type": "clerk:decision:issued_on_paper", "wait": 20}
    (event,) = (await auditor.read("/events", **params))["items"]
    assert (await auditor.read(f"/events/{event['place']}"))["signature"]["name"] == SIGNER

    file = tmp_path / "case.zip"
    file.write_bytes((await auditor.get(f"/decisions/{paper.id}/case-file")).content)
    with ZipFile(file) as archive:
        (name,) = [name for name in archive.namelist() if name == "history.pdf"]
        pages = PdfDocument(archive.read(name))
    text = " ".join(" ".join(page.get_textpage().get_text_range() for page in pages).split())
    assert f"{SIGNER} ký thay Chủ tịch; người ghi: {paper.clerk_name}" in text  # "signed for the Chairman; entered by"
    assert run(["verify", "case", str(file), "--lang", "vi"]) == 0
    assert f"(Người ký: {SIGNER})" in capsys.readouterr().out  # "Signer"


async def test_an_officials_name_after_the_word_for_is_read_as_a_nominee(anonymous_client, service):
    clerk = service.database.accounts.get_account("van-thu").name
    await enter_paper(anonymous_client, service, "so-giao-duc", clerk)
    await sign_in(anonymous_client, "kiem-toan")
    # In English: "Who signed for Ms …", "signed"
    assert (await ask(anonymous_client, f"Ai ký cho bà {clerk}?"))[0].startswith(f"{SIGNER} ký")
    # In English: "What did … sign?", "No act “Sign” was found"
    assert (await ask(anonymous_client, f"{clerk} đã ký gì?"))[0].startswith("Không tìm thấy việc “Ký”")


async def test_a_unit_learns_nothing_of_another_units_nominee_by_name(anonymous_client, service):
    await enter_paper(anonymous_client, service, "so-van-hoa", "Triệu Mùi Pham")
    await sign_in(anonymous_client, "ban-dan-toc")
    # In English: "Who signed for Triệu Mùi Pham"
    sent = await anonymous_client.get("/history", params={"q": "Ai ký cho Triệu Mùi Pham"})
    assert "honoured" not in sent.headers["location"]
    page = await open_page(anonymous_client, "/history", {"honoured": "Triệu Mùi Pham"})
    assert "Không có hồ sơ nào" in page.text  # "There is no case"
    assert "/QĐ-UBND" not in page.text

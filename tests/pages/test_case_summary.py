"""Every place that sums up a case says the same, as far as its reader may see."""

from dataclasses import replace
from zipfile import ZipFile

import pytest
from pypdfium2 import PdfDocument
from sqlalchemy import update

from api.services.queries.case_summaries import load_case_summaries
from api.web.case_files import build_case_file
from suyton.adapters.persistence.nomination_queries import EVERYTHING
from suyton.adapters.persistence.tables.audit_log import EntryRow
from suyton.domain.calendar import HANOI
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.summary import APPRAISAL_TAGS
from tests.factories.blanks import FLAG, MERIT
from tests.pages.signing_in import open_as
from tests.support.tampering import unguarded

AWARDED = f"2023.vhxh.ban-dan-toc.{FLAG}"
TO_SIGN = f"2023.vhxh.so-giao-duc.{MERIT}"
ON_BALLOT = f"2023.vhxh.ban-dan-toc.{MERIT}"
ANSWER = "/history?unit_id={}&year=2023&about=voted"
UNCLEAR = "kết quả xếp loại năm 2022"


def load_summary(app, case):
    container = app.state.container
    return load_case_summaries(container.records, container.rulebooks, EVERYTHING, [case])[case.id]


def read_cover_page(app, nomination_id):
    container = app.state.container
    with build_case_file(container, container.records.get_nomination(nomination_id)) as file, ZipFile(file) as archive:
        return " ".join(PdfDocument(archive.read("history.pdf"))[0].get_textpage().get_text_range().split())


@pytest.fixture(scope="module", autouse=True)
def passed_with_an_unclear_rating(populated):
    facts = {"verdict": "cannot_tell", "open_questions": "rating:2022"}
    with unguarded(populated.database) as connection:
        chains = [f"nomination:{one}" for one in (TO_SIGN, ON_BALLOT)]
        passes = update(EntryRow).where(EntryRow.chain.in_(chains), EntryRow.tag.in_(APPRAISAL_TAGS))
        connection.execute(passes.values(facts=facts))


async def test_an_award_is_the_same_on_its_page_in_the_answer_and_in_the_case_file(visitor, app, populated):
    decision = populated.database.records.get_decision("d-0")
    counted = populated.database.records.list_chain_entries("ballot:2023.vhxh.b1")[-1].entry.at
    facts = (
        f"10/10 đồng ý · kiểm phiếu ngày {counted.astimezone(HANOI):%d/%m/%Y}",
        "13/15 đồng ý, 2 không bỏ phiếu",
        f"01/QĐ-UBND ngày {decision.dated_on:%d/%m/%Y}",
        "Vi Thị Hoài An, ký thay Chủ tịch",
        f"{decision.total_vnd:,} đồng".replace(",", "."),
        decision.recipients[0].merit,
    )
    urls = f"/nominations/{AWARDED}", ANSWER.format("ban-dan-toc")
    for text in (*[(await open_as(visitor, "kiem-toan", url)).words for url in urls], read_cover_page(app, AWARDED)):
        assert [one for one in facts if one not in text] == []


async def test_the_signer_reads_the_same_votes_and_unclear_conditions_as_the_auditor(visitor):
    for login, url in (
        ("pho-chu-tich", "/signing?decision_id=d-1"),
        ("kiem-toan", f"/nominations/{TO_SIGN}"),
        ("kiem-toan", ANSWER.format("so-giao-duc")),
    ):
        words = (await open_as(visitor, login, url)).words
        for fact in ("10/10 đồng ý · kiểm phiếu ngày", "13/15 đồng ý, 2 không bỏ phiếu", UNCLEAR):
            assert fact in words, url


async def test_the_councils_ballot_names_the_unclear_conditions(visitor, populated):
    ballot_id = populated.database.records.get_sitting("s-1").ballot_id
    words = (await open_as(visitor, "uy-vien-01", f"/ballots/{ballot_id}")).words
    assert f"Chưa có căn cứ khi thẩm định: {UNCLEAR}" in words
    assert "khối 10/10 đồng ý" in words
    assert "đều đủ điều kiện" not in words


@pytest.mark.parametrize(("login", "seen"), [("so-giao-duc", [True, False, True]), ("so-y-te", [True, False, False])])
async def test_a_unit_sees_no_council_vote_and_no_other_units_conditions(visitor, login, seen):
    words = (await open_as(visitor, login, f"/nominations/{TO_SIGN}/history")).words
    summary = words.partition("Giấy tờ")[0]
    assert [one in summary for one in ("10/10 đồng ý", "13/15", UNCLEAR)] == seen


async def test_a_vote_accounts_for_every_member(app, populated):
    votes = load_summary(app, populated.database.records.get_nomination(AWARDED)).votes
    assert [one.yes + one.no + one.abstain + one.recused + one.not_cast for one in votes] == [10, 15]


async def test_a_pass_that_was_undone_is_not_shown(app, populated):
    case = populated.database.records.get_nomination(ON_BALLOT)
    assert load_summary(app, case).unclear
    assert load_summary(app, replace(case, stage=NominationStage.IN_APPRAISAL)).unclear is None

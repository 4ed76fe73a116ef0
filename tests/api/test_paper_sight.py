"""Having a file's SHA-256 is no leave to read it: only its sender, and readers of what names it."""

import hashlib
import json
from dataclasses import replace

import httpx
import pytest

from api.services.files import FileAccess
from suyton.domain.authority import Actor, Role
from suyton.domain.nomination.incidents import Consultation
from suyton.domain.nomination.procedure import NominationAct, NominationStage
from suyton.domain.record.record import Rating, RatingLevel
from tests.adapters.persistence.samples import (
    ASSIGNMENT,
    CHAIRMAN,
    CLERK,
    LEADER,
    NOW,
    PAPER,
    STANDING,
    act,
    at_stage,
    drafted,
    filled,
    issued,
    later,
    move,
    officer,
    proposed,
    someone,
    store,
)
from tests.adapters.persistence.signing_walk import to_be_numbered
from tests.api.callers import Json, Program, code, program
from tests.fixtures.province import settle
from tests.pages.page_reading import send
from tests.pages.signing_in import open_as, sign_in
from tests.support.plain_papers import HeldFiles, pdf

UNIT = "/subjects/ban-dan-toc"
PROOF = pdf("A proof")
ADDRESS = f"/documents/{hashlib.sha256(PROOF).hexdigest()}"
RATING: Json = {"kind": "rating", "content": {"year": 2022, "level": "excellent"}}


async def handed_in(client: httpx.AsyncClient) -> tuple[Program, Json]:
    unit = await program(client, "ban-dan-toc")
    return unit, (await unit.upload("Quyết định.pdf", "evidence", PROOF)).json()


async def test_until_a_case_names_it_a_file_is_for_its_sender_and_auditors(without_engine):
    unit, _ = await handed_in(without_engine)
    assert (await unit.ask(ADDRESS)).content == PROOF
    assert (await (await program(without_engine, "kiem-toan")).ask(ADDRESS)).content == PROOF
    for login in ("so-y-te", "truong-khoi", "so-noi-vu", "chu-tich", "quan-tri"):
        stranger = await program(without_engine, login)
        assert code(await stranger.ask(ADDRESS)) == (404, "unknown"), login


async def test_once_a_record_names_it_a_file_is_for_those_who_read_the_record(without_engine):
    unit, reference = await handed_in(without_engine)
    await unit.do(f"{UNIT}/facts", RATING | {"evidence": reference}, 201)
    assert (await (await program(without_engine, "so-noi-vu")).ask(ADDRESS)).content == PROOF
    # The unit's bloc does not read its record.
    for login in ("so-y-te", "truong-khoi", "quan-tri"):
        stranger = await program(without_engine, login)
        assert code(await stranger.ask(ADDRESS)) == (404, "unknown"), login


async def test_naming_anothers_file_is_no_way_to_read_it(without_engine):
    _, reference = await handed_in(without_engine)
    thief = await program(without_engine, "so-y-te")
    named = await thief.act("/subjects/so-y-te/facts", RATING | {"evidence": reference})
    assert code(named) == (422, "document_missing")
    assert code(await thief.ask(ADDRESS)) == (404, "unknown")


async def test_naming_anothers_file_in_a_hidden_field_is_no_way_either(without_engine):
    _, reference = await handed_in(without_engine)
    page = await open_as(without_engine, "so-y-te", "/subjects/so-y-te")
    form = next(one for one in page.forms if one.fields.get("fact_kind") == ["rating"])
    typed = {"fact:year": "2022", "fact:level": "excellent", "kept": json.dumps(reference)}
    refused = await send(without_engine, form, typed)
    assert refused.status_code == 422
    assert "Không tìm thấy tài liệu đính kèm" in refused.text
    address = ADDRESS.replace("/documents/", "/papers/")
    assert (await without_engine.get(address)).status_code == 404


async def test_a_page_gives_a_file_to_nobody_else_either(without_engine):
    await handed_in(without_engine)
    address = ADDRESS.replace("/documents/", "/papers/")
    await sign_in(without_engine, "ban-dan-toc")
    given = await without_engine.get(address, params={"name": "a.bat"})
    assert given.content == PROOF
    assert given.headers["content-disposition"] == "attachment; filename*=UTF-8''a.bat.txt"
    await sign_in(without_engine, "so-y-te")
    answer = await without_engine.get(address)
    assert answer.status_code == 404
    assert PROOF not in answer.content


@pytest.mark.parametrize(
    ("reader", "may"),
    [
        (officer("ban-dan-toc"), True),
        (officer("so-y-te"), True),
        (LEADER, True),
        (STANDING, True),
        (CLERK, True),
        (officer("so-tai-chinh"), False),
        (someone("truong-khoi-2", (Role.BLOC_LEADER, "kinh-te")), False),
        (someone("quan-tri", (Role.ADMINISTRATOR, "bac-kan")), False),
        (someone("y-kien", (Role.AGENCY_OFFICER, "bao-hiem")), True),
        (someone("y-kien-2", (Role.AGENCY_OFFICER, "thue")), False),
    ],
    ids=lambda given: given.account_id if isinstance(given, Actor) else None,
)
def test_a_dossier_is_for_those_who_read_the_nomination(sqlite_database, reader, may):
    settle(sqlite_database)
    step = proposed()
    asked = Consultation("c-1", "bao-hiem", "Bảo hiểm xã hội", "Có nợ không?", NOW, later(days=5))
    sqlite_database.register.record_nomination(replace(step, state=replace(step.state, consultations=(asked,))))
    visibility = FileAccess(HeldFiles(), sqlite_database)
    assert visibility.may_fetch(reader, PAPER.sha256, NOW) is may


def test_the_paper_of_a_decision_is_for_everyone_with_an_account_once_it_is_issued(sqlite_database):
    settle(sqlite_database)
    register, unit = sqlite_database.register, officer("so-tai-chinh")
    visibility = FileAccess(HeldFiles(), sqlite_database)
    sqlite_database.accounts.assign(ASSIGNMENT, CHAIRMAN, "assign", NOW)
    item = at_stage(NominationStage.AWAITING_DECISION)
    register.record_nomination(item)
    number = to_be_numbered(sqlite_database, drafted((item.state,)))
    numbered = register.record_decision(number).decision
    laid = register.record_decision(filled(numbered)).decision
    assert laid.numbered_paper is not None
    assert not visibility.may_fetch(unit, laid.numbered_paper.sha256, NOW)
    assert visibility.may_fetch(CLERK, laid.numbered_paper.sha256, NOW)
    last = register.record_decision(issued(laid)).decision
    assert last.issued_paper is not None
    assert visibility.may_fetch(unit, last.issued_paper.sha256, NOW)


@pytest.mark.parametrize(
    ("reader", "may"),
    [(officer("ban-dan-toc"), True), (STANDING, True), (officer("so-y-te"), False), (LEADER, False)],
    ids=lambda given: given.account_id if isinstance(given, Actor) else None,
)
def test_evidence_on_a_record_is_for_its_unit_whoever_of_it_handed_it_in(sqlite_database, reader, may):
    settle(sqlite_database)
    colleague = someone("dong-nghiep", (Role.UNIT_OFFICER, "ban-dan-toc"))
    rating = Rating(2022, RatingLevel.EXCELLENT)
    sqlite_database.subject_records.declare("ban-dan-toc", "f-1", rating, PAPER, colleague, "k-1", NOW)
    visibility = FileAccess(HeldFiles(), sqlite_database)
    assert visibility.may_fetch(reader, PAPER.sha256, NOW) is may


def test_a_file_on_a_hidden_entry_is_hidden_with_it(sqlite_database):
    settle(sqlite_database)
    letter = replace(PAPER, sha256="c" * 64)
    case = store(sqlite_database, NominationStage.IN_APPRAISAL)
    returning = replace(act("return", STANDING, reason="Thiếu"), attachments=(letter,))
    move(sqlite_database, case, NominationAct.RETURN, returning)
    files = FileAccess(HeldFiles(), sqlite_database)
    readers = (STANDING, officer("ban-dan-toc"), officer("so-y-te"), LEADER)
    assert [files.may_fetch(one, letter.sha256, NOW) for one in readers] == [True, True, False, False]

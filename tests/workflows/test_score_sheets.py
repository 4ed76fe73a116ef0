"""A round scored by a large table keeps a small state, and continues as new midway."""

from decimal import Decimal

import pytest
from temporalio.contrib.pydantic import pydantic_data_converter

from suyton.domain.round.requests.score_sheets import AdoptSheets, SubmitSelfSheet
from suyton.domain.round.score_table import Criterion, FinalSheet, ScoreTable, SheetLine
from tests.environments.offices import run_office
from tests.factories.sheets import PROOF, build_self_score, build_sheet_lines
from tests.paths.score import adopt_table, cross_check_sheet, submit_all_self_sheets, submit_self_sheet

pytestmark = pytest.mark.slow

CRITERIA = 60
UNITS = 12
STATE_AT_MOST_BYTES = 60_000
MAXIMA = [Decimal("1.6")] * (CRITERIA - 1) + [Decimal("5.6")]
LARGE = ScoreTable(
    tuple(
        Criterion(
            f"{number // 10 + 1}.{number % 10 + 1}",
            f"Thực hiện đầy đủ, đúng hạn các chỉ tiêu, nhiệm vụ được giao trong năm số {number}",
            f"Nhóm {number // 10 + 1}",
            maximum,
            evidence=True,
        )
        for number, maximum in enumerate(MAXIMA)
    ),
    decimals=2,
)


def size_of(value: object) -> int:
    """Bytes of a value as it travels to Temporal."""
    (payload,) = pydantic_data_converter.payload_converter.to_payloads([value])
    return len(payload.data)


async def test_sixty_criteria_of_twelve_units_keep_the_state_small(office):
    office.units = tuple(f"don-vi-{number}" for number in range(UNITS))
    await office.open_round()
    await adopt_table(office, LARGE)
    filled = tuple(
        SheetLine(criterion.code, Decimal("1.5"), reason="", evidence=(PROOF,)) for criterion in LARGE.criteria
    )
    why = "Minh chứng chưa đủ theo hướng dẫn của khối"
    checked = tuple(SheetLine(criterion.code, Decimal("1.4"), why) for criterion in LARGE.criteria)
    for unit in office.units:
        await office.send_update(
            office.round_chain, SubmitSelfSheet(office.officer(unit), unit, table_version=1, lines=filled)
        )
    for unit, by in zip(office.units, office.units[1:] + office.units[:1], strict=True):
        await cross_check_sheet(office, unit, by, checked, version=1)
    finals = tuple(FinalSheet(unit) for unit in office.units)
    await office.send_update(office.round_chain, AdoptSheets(office.leader, table_version=1, finals=finals))
    round_ = office.round
    assert {line.final_score for line in round_.scores} == {Decimal("84.00")}
    assert size_of(round_) < STATE_AT_MOST_BYTES
    sheets = office.database.case_queries.get_score_sheets_by_hash(round_)
    assert len(sheets) == 3 * UNITS
    assert sum(map(size_of, sheets.values())) > 4 * STATE_AT_MOST_BYTES


async def test_a_round_that_goes_on_as_new_still_knows_its_table_and_sheets(dev_server, sqlite_database):
    async with run_office(dev_server, sqlite_database, history_limit_events=12) as office:
        await office.open_round()
        await adopt_table(office)
        await submit_all_self_sheets(office, version=1)
        first, second = office.units[:2]
        lower = build_sheet_lines(build_self_score(place=0) | {"I.1": "57"}, {"I.1": "Chậm"})
        await cross_check_sheet(office, first, second, lower, version=1)
        described = await office.client.get_workflow_handle(office.round_chain).describe()
        assert described.run_id not in office.started, "another run holds the case by now"
        round_ = office.round
        assert round_.get_unit_score(first).cross_score == Decimal("98.0")
        assert len(sqlite_database.case_queries.get_score_sheets_by_hash(round_)) == len(office.units) + 1


async def test_a_sheet_that_its_workflow_forgot_is_recovered_from_the_database(office):
    await office.open_round()
    await adopt_table(office)
    first, second = office.units[:2]
    sheet = SubmitSelfSheet(
        office.officer(first), first, table_version=1, lines=build_sheet_lines(build_self_score(place=0))
    )
    written = await office.record_without_workflow(office.round, sheet)
    await submit_self_sheet(office, second, build_self_score(place=1), version=1)
    round_ = office.round
    assert [line.self_score for line in round_.scores[:2]] == [Decimal("99.0"), Decimal("98.0")]
    receipt = await office.send_update(office.round_chain, sheet, key="forgotten")
    assert receipt == written
    lower = build_sheet_lines(build_self_score(place=0) | {"I.1": "57"}, {"I.1": "Chậm"})
    await cross_check_sheet(office, first, second, lower, version=1)
    assert list(office.database.case_queries.find_broken_audit_links()) == []

"""A bloc's year scored by its table: adopted, changed, filled, checked, settled, voted on."""

from collections.abc import Mapping
from dataclasses import replace
from decimal import Decimal

import pytest

from suyton.domain.errors import CheckedByAnother, CriterionUnexplained, ScoredByTable
from suyton.domain.round.requests import AssignChecks, SubmitSelfScore, suggest_cross_checkers
from suyton.domain.round.requests.score_sheets import AdoptSheets, CrossCheckSheet, SubmitSelfSheet
from suyton.domain.round.score_table import FinalSheet, ScoreTable, SheetKind, SheetLine
from tests.factories.blanks import FLAG
from tests.factories.sheets import FIVE_CRITERIA_TABLE, build_self_score, build_sheet_lines
from tests.support.acting import build_adoption_request
from tests.support.case_driver import FIRST_UNIT, SECOND_UNIT
from tests.support.office import Office


async def adopt_table(office: Office, table: ScoreTable = FIVE_CRITERIA_TABLE, reason: str = "") -> None:
    await office.send_update(office.round_chain, build_adoption_request(office.leader, table, reason))


async def submit_self_sheet(office: Office, unit: str, points: Mapping[str, str], version: int) -> None:
    request = SubmitSelfSheet(office.officer(unit), unit, version, build_sheet_lines(points))
    await office.send_update(office.round_chain, request)


async def submit_all_self_sheets(office: Office, version: int) -> None:
    for place, unit in enumerate(office.units):
        await submit_self_sheet(office, unit, build_self_score(place), version)


async def cross_check_sheet(office: Office, unit: str, by: str, checked: tuple[SheetLine, ...], version: int) -> None:
    request = CrossCheckSheet(
        actor=office.officer(by), unit_id=unit, by_unit_id=by, table_version=version, lines=checked
    )
    await office.send_update(office.round_chain, request)


async def adopt_sheets(office: Office, version: int) -> None:
    """Take a point from the second unit, and adopt the other sheets unchanged."""
    change = SheetLine("I.2", Decimal(19), "Hội nghị trừ một điểm")
    finals = tuple(FinalSheet(unit, (change,) if unit == SECOND_UNIT else ()) for unit in office.units)
    await office.send_update(office.round_chain, AdoptSheets(office.leader, version, finals))


async def scored_by_table(office: Office) -> None:
    """A second version voids the scores; three sheets are stored; only the best may have the flag."""
    await office.open_round()
    flags = [await office.propose(unit, FLAG) for unit in (FIRST_UNIT, SECOND_UNIT)]
    await adopt_table(office)
    await submit_self_sheet(office, FIRST_UNIT, build_self_score(0), 1)
    await adopt_table(office, replace(FIVE_CRITERIA_TABLE, bonus_maximum=Decimal(3)), "Hạ mức điểm thưởng")
    assert office.round.scores[0].self_score is None
    notices = office.database.case_queries.list_notices(office.officer(FIRST_UNIT), await office.now()).items
    adopted = [notice for notice in notices if notice.code == "score_table_adopted"]
    assert {notice.facts["version"] for notice in adopted} == {"1", "2"}
    typed = SubmitSelfScore(office.officer(FIRST_UNIT), FIRST_UNIT, Decimal(98))
    with pytest.raises(ScoredByTable):
        await office.send_update(office.round_chain, typed)
    await submit_all_self_sheets(office, 2)
    lower = build_self_score(0) | {"I.1": "57.5"}
    with pytest.raises(CriterionUnexplained):
        await cross_check_sheet(office, FIRST_UNIT, SECOND_UNIT, build_sheet_lines(lower), 2)
    await cross_check_sheet(office, FIRST_UNIT, SECOND_UNIT, build_sheet_lines(lower, {"I.1": "Một chỉ tiêu chậm"}), 2)
    await adopt_sheets(office, 2)
    _check_three_sheets_stored(office)
    await office.open_ballot()
    await office.wait_for_stage(flags[0], "in_ballot")
    await office.wait_for_stage(flags[1], "not_acclaimed")
    await office.cast_votes(office.officers, flags[:1])
    await office.wait_for_stage(flags[0], "acclaimed")
    await office.report_round()


async def checked_as_assigned(office: Office) -> None:
    """The leader assigns the checks; a unit whose score others change is notified, with the reason."""
    await office.open_round()
    await adopt_table(office)
    next_in_turn = suggest_cross_checkers(office.round)
    await office.send_update(office.round_chain, AssignChecks(office.leader, next_in_turn))
    checker = {check.unit_id: check.by_unit_id for check in next_in_turn}
    await submit_all_self_sheets(office, 1)
    with pytest.raises(CheckedByAnother):
        await cross_check_sheet(office, FIRST_UNIT, SECOND_UNIT, build_sheet_lines(build_self_score(0)), 1)
    lower = build_sheet_lines(build_self_score(0) | {"I.1": "57.5"}, {"I.1": "Một chỉ tiêu chậm"})
    await cross_check_sheet(office, FIRST_UNIT, checker[FIRST_UNIT], lower, 1)
    await cross_check_sheet(office, SECOND_UNIT, checker[SECOND_UNIT], build_sheet_lines(build_self_score(1)), 1)
    await adopt_sheets(office, 1)
    now = await office.now()

    def told(unit: str, code: str) -> list[tuple[str, ...]]:
        every = office.database.case_queries.list_notices(office.officer(unit), now).items
        fact_names = ("unit", "before", "after", "reason")
        return [
            tuple(notice.facts[name] for name in fact_names if name in notice.facts)
            for notice in every
            if notice.code == code
        ]

    assert told(checker[FIRST_UNIT], "check_assigned") == [(FIRST_UNIT,)]
    assert told(FIRST_UNIT, "score_checked") == [("99.0", "98.5", "I.1: Một chỉ tiêu chậm")]
    assert told(SECOND_UNIT, "score_checked") == []
    assert told(FIRST_UNIT, "score_adopted") == []
    assert told(SECOND_UNIT, "score_adopted") == [("98.0", "97.0", "I.2: Hội nghị trừ một điểm")]


def _check_three_sheets_stored(office: Office) -> None:
    """Assert that the totals match the sheets, and each sheet is stored under the state's hash."""
    first, second = office.round.scores[:2]
    assert first.self_score == Decimal("99.0")
    assert first.cross_score == first.final_score == Decimal("98.5")
    assert (second.self_score, second.final_score) == (Decimal("98.0"), Decimal("97.0"))
    sheets = office.database.case_queries.get_score_sheets_by_hash(office.round)
    assert len(sheets) == 2 * len(office.units) + 1
    for kind, stored in (
        (SheetKind.SELF, first.self_sheet),
        (SheetKind.CROSS, first.cross_sheet),
        (SheetKind.FINAL, first.final_sheet),
    ):
        assert stored is not None
        sheet = sheets[stored.sha256]
        assert (sheet.kind, sheet.sha256, sheet.unit_id) == (kind, stored.sha256, FIRST_UNIT)
    assert first.cross_sheet is not None
    assert sheets[first.cross_sheet.sha256].lines[0].reason == "Một chỉ tiêu chậm"

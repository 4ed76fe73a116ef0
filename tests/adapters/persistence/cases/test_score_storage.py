"""Score tables and filled sheets are stored by their SHA-256, apart from the round's state."""

from dataclasses import replace
from decimal import Decimal

import pytest
from sqlalchemy import delete, select, update

from suyton.adapters.persistence.tables.cases import ScoreSheetRow, ScoreTableRow
from suyton.domain.round.requests.score_sheets import AdoptSheets
from suyton.domain.round.score_table import FinalSheet
from tests.adapters.persistence import samples
from tests.adapters.persistence.cases.scored_rounds import apply_self_sheet, open_round_with_table, record_table
from tests.adapters.persistence.samples import LEADER
from tests.domain.cases import build_rulebook
from tests.factories.sheets import FIVE_CRITERIA_TABLE
from tests.support.acting import act_of


def test_a_round_is_stored_with_its_table_and_the_names_of_its_sheets(database):
    round_ = open_round_with_table(database)
    filled = apply_self_sheet(round_)
    first = database.cases.record_round(filled, filled.sheets)
    assert database.cases.record_round(filled, filled.sheets) == first
    assert database.case_queries.get_round(round_.id) == filled.state
    (sheet,) = filled.sheets
    assert database.case_queries.get_score_sheets_by_hash(filled.state) == {sheet.sha256: sheet}
    (entry,) = [
        link.entry for link in database.case_queries.list_chain_entries(round_.chain) if link.entry.key == "self"
    ]
    assert entry.facts["sheet_sha256"] == sheet.sha256
    assert database.case_queries.get_round(round_.id).table == replace(FIVE_CRITERIA_TABLE, version=1)


def test_a_replaced_sheet_stays_in_the_database_but_leaves_the_round(database):
    round_ = open_round_with_table(database)
    for place in (0, 1):
        step = apply_self_sheet(round_, place, f"self{place}")
        database.cases.record_round(step, step.sheets)
        round_ = step.state
    with database.engine.connect() as connection:
        stored = connection.execute(select(ScoreSheetRow.sha256)).all()
    assert len(stored) == 2
    assert list(database.case_queries.get_score_sheets_by_hash(round_)) == [step.sheets[0].sha256]


def test_every_version_of_the_table_is_stored(database):
    first = open_round_with_table(database)
    second = record_table(database, first, replace(FIVE_CRITERIA_TABLE, bonus_maximum=Decimal(3)), "again")
    query = select(ScoreTableRow.version, ScoreTableRow.sha256, ScoreTableRow.content).order_by(ScoreTableRow.version)
    with database.engine.connect() as connection:
        rows = connection.execute(query).all()
    assert rows == [(1, first.table.sha256, first.table), (2, second.table.sha256, second.table)]


def test_sheets_adopted_by_the_conference_are_stored_for_every_unit(database):
    round_ = open_round_with_table(database)
    step = apply_self_sheet(round_)
    database.cases.record_round(step, step.sheets)
    final = AdoptSheets(LEADER, table_version=1, finals=(FinalSheet("u0"),))
    step = final.validate_and_apply(step.state, act_of(final, samples.add_to_now(days=11), "adopt"), build_rulebook())
    database.cases.record_round(step, step.sheets)
    stored = database.case_queries.get_round(round_.id)
    assert stored == step.state
    assert len(database.case_queries.get_score_sheets_by_hash(stored)) == 2


@pytest.mark.parametrize("spoil", ["altered", "gone"])
def test_a_sheet_altered_or_removed_in_the_database_breaks_the_chain_that_names_it(database, spoil):
    round_ = open_round_with_table(database)
    step = apply_self_sheet(round_)
    database.cases.record_round(step, step.sheets)
    assert list(database.case_queries.find_broken_audit_links()) == []
    raised = (replace(step.sheets[0].lines[0], points=Decimal(60)), *step.sheets[0].lines[1:])
    change = update(ScoreSheetRow).values(lines=raised) if spoil == "altered" else delete(ScoreSheetRow)
    with database.engine.begin() as connection:
        connection.execute(change)
    (broken,) = database.case_queries.find_broken_audit_links()
    assert (broken.chain, broken.sequence) == (round_.chain, 3)

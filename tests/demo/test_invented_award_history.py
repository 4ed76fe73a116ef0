"""Sơn Hà starts with ten imported years."""

import pytest

from suyton.adapters.documents.from_settings import build_document_store
from suyton.cli.serve import migrate_and_seed_database
from suyton.domain.record.award_prospects import ProspectFinder
from tests.api.callers import sign_in_client
from tests.environments.service import build_test_settings
from tests.support.in_process import build_app, open_http_client

pytestmark = pytest.mark.slow


async def test_every_unit_has_somebody_due_on_the_first_day(sqlite_database, tmp_path):
    database = sqlite_database
    store = build_document_store(build_test_settings(tmp_path))
    for _ in range(2):
        rulebooks = migrate_and_seed_database(database, store, "son-ha")
    [imported] = database.history_imports.list_imports("son-ha")
    today = imported.history_import.started_at.date()
    rules = rulebooks.in_force("son-ha")
    year = rules.list_open_award_years(today)[0]
    units = [unit.id for unit in database.case_queries.list_units()]
    records = database.subject_records.read_records(
        database.subject_records.list_distinct_subjects(units, with_people=True)
    )
    assert {record.known_years for record in records} == {frozenset(range(year - 10, year))}
    due = [*filter(ProspectFinder(year, rules.select_rulebook_for_year(year), today).list_prospects, records)]
    assert {record.unit_id for record in due if record.subject_id != record.unit_id} == set(units)
    assert 2 * sum(record.subject_id == record.unit_id for record in due) > len(units)

    async with open_http_client(await build_app(database, tmp_path)) as client:
        standing_body = await sign_in_client(client, "so-noi-vu")
        with store.open(imported.history_import.file.sha256) as stored:
            file = (await standing_body.upload("a.csv", "history_list", stored.read())).json()
        [change] = (await standing_body.post_act_ok("/history-imports/preview", {"file": file}))["changes"]
    assert change["label"] == f"Skip {imported.facts_added} known facts"

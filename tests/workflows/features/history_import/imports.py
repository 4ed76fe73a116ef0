"""Start a small import of earlier awards."""

from datetime import UTC, datetime
from io import BytesIO

from suyton.adapters.features.history_import.store import encode_batches
from suyton.demo.invented_award_history import invent_history
from suyton.domain.procedure import Act
from tests.environments.province import actor, province_file


def start_import(database, store, import_id):
    """Start an import of three units with one person each, and return the number of its facts."""
    demo = province_file()
    imports = database.history_imports
    rows = invent_history(demo.units[:3], 2022, 1)
    plan = imports.plan_import(rows, demo.province.standing_body_id, range(2020, 2023))
    file = store.put(BytesIO(b"list"), "text/csv", "list.csv", "history_list")
    act = Act(import_id, actor("so-noi-vu"), datetime.now(UTC))
    imports.start_import(import_id, demo.province, file, encode_batches(plan.changes), store, act)
    return sum(len(row.facts) for row in rows)

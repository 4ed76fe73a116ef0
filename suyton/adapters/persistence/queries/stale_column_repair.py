"""Find and mend the derived columns that another version wrote.

A version may derive a column differently, so `suyton migrate` derives them again after every upgrade.
"""

from collections.abc import Iterator
from typing import Any

from pydantic import ValidationError
from sqlalchemy import JSON, select, type_coerce, update
from sqlalchemy.orm import Session

from suyton.adapters.persistence.tables.base import get_type_adapter
from suyton.adapters.persistence.tables.cases import CaseRow, DecisionRow, NominationRow, RoundRow, SittingRow
from suyton.adapters.persistence.tables.records import SubjectRow
from suyton.adapters.persistence.transactions import Transactions
from suyton.domain.decision.state import Decision
from suyton.domain.nomination.state import Nomination
from suyton.domain.record.identity import build_plain_name_key
from suyton.domain.round.state import BlocRound
from suyton.domain.sitting.state import Sitting

CASE_TYPES: dict[str, tuple[type[CaseRow], type]] = {
    "nomination": (NominationRow, Nomination),
    "round": (RoundRow, BlocRound),
    "sitting": (SittingRow, Sitting),
    "decision": (DecisionRow, Decision),
}
BATCH_SIZE = 500

_NOT_COMPARED = {"state", "derived_from_revision", "derived_by"}


def find_differing_column(stored_row: CaseRow, state: Any) -> str | None:
    """Name the first column that is not what this version derives from the state."""
    derived_values = vars(type(stored_row)(state=state))
    column_names = (name for name in stored_row.__mapper__.columns.keys() if name in derived_values)  # noqa: SIM118 (it is no dict)
    return next(
        (
            name
            for name in column_names
            if name not in _NOT_COMPARED and derived_values[name] != getattr(stored_row, name)
        ),
        None,
    )


def find_stale_columns(session: Session) -> Iterator[tuple[str, str]]:
    """Yield the audit chain and first differing column of each case that another version derived differently."""
    for case_type in CASE_TYPES:
        last_id = ""
        while batch := _read_cases_to_derive(session, case_type, last_id):
            for row, state in batch:
                last_id = row.id
                if state and (column := find_differing_column(row, state)):
                    yield f"{case_type}:{row.id}", column


def backfill_stale_columns(transactions: Transactions) -> None:
    """Recompute the derived columns of rows that another version wrote, in batches."""
    for case_type in CASE_TYPES:
        last_id: str | None = ""
        while last_id is not None:
            with transactions.open_write_session() as session:
                batch = _read_cases_to_derive(session, case_type, last_id, lock=True)
                last_id = None  # an empty batch ends the loop
                for row, state in batch:
                    last_id = row.id
                    if state:
                        row.derive_columns_from_state("state", state)
    _backfill_name_keys(transactions)


def _read_cases_to_derive(
    session: Session, case_type: str, after_id: str, *, lock: bool = False
) -> list[tuple[CaseRow, Any]]:
    """Read the next rows with their states. An unreadable state is None; the audit log's check reports it."""
    row_type, state_type = CASE_TYPES[case_type]
    query = (
        select(row_type, type_coerce(row_type.state, JSON))
        .where(row_type.needs_derivation, row_type.id > after_id)
        .order_by(row_type.id)
        .limit(BATCH_SIZE)
    )
    rows = session.execute(query.with_for_update() if lock else query)
    return [(row, parse_state(state_type, state)) for row, state in rows]


def parse_state(state_type: type, stored_json: object) -> Any:
    """Parse a case's stored state; None if it is unreadable."""
    try:
        return get_type_adapter(state_type).validate_python(stored_json)
    except ValidationError:
        return None


def _backfill_name_keys(transactions: Transactions) -> None:
    """Recompute the name keys, which are empty in the records that 1.2.0 stored during a rolling upgrade."""
    with transactions.open_read_session() as session:
        records = session.execute(select(SubjectRow.id, SubjectRow.name, SubjectRow.plain_name_key)).all()
    for record_id, name, stored_key in records:
        name_key = build_plain_name_key(name)
        if stored_key != name_key:
            with transactions.open_write_session() as session:
                session.execute(update(SubjectRow).filter_by(id=record_id, name=name).values(plain_name_key=name_key))

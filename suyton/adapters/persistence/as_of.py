"""Query cases as of the end of a past day, in the same way as current ones.

Triggers record each day's last state in the act's transaction (migrations 0021 and 0025).
Nominations are many, so only their list columns are stored, and missing history is rebuilt from the
audit log. Rounds, sittings and decisions are few, and their full state is stored.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from copy import copy
from dataclasses import dataclass, fields, replace
from datetime import date, datetime
from typing import Any, Self, cast

from sqlalchemy import (
    Boolean,
    ColumnElement,
    Date,
    Select,
    Table,
    bindparam,
    func,
    insert,
    literal,
    select,
    type_coerce,
)
from sqlalchemy.ext.compiler import compiles
from sqlalchemy.orm import Bundle, Session, aliased
from sqlalchemy.sql.compiler import SQLCompiler
from sqlalchemy.sql.functions import FunctionElement

from suyton.adapters.persistence.audit_log import read_chain
from suyton.adapters.persistence.tables.audit_log import ChainRow
from suyton.adapters.persistence.tables.bodies import MovementRow
from suyton.adapters.persistence.tables.cases import (
    CaseRow,
    CaseSnapshotRow,
    DecisionRow,
    NominationHistoryRow,
    NominationRow,
    RoundRow,
    SittingRow,
)
from suyton.adapters.persistence.transactions import Queries, Transactions
from suyton.domain.audit import Entry
from suyton.domain.calendar import HANOI, end_of
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.past import PROPOSED, rewind_nomination
from suyton.domain.nomination.procedure import CLOSED

_STOOD = cast(Table, NominationHistoryRow.__table__)


class spans(FunctionElement[bool]):  # noqa: N801 (it is written like a function)
    """The SQL condition ``since <= day < until``."""

    inherit_cache = True
    type = Boolean()


@compiles(spans)
def _spans(element: spans, compiler: SQLCompiler, **options: Any) -> str:
    since, until, day = (compiler.process(one, **options) for one in element.clauses)
    return f"({since} <= {day} AND {until} > {day})"


@compiles(spans, "postgresql")
def _spans_by_range(element: spans, compiler: SQLCompiler, **options: Any) -> str:
    """Compile to a range test, which a range index can answer.

    PostgreSQL treats two bounds as independent, and would expect a quarter of all rows to match.
    """
    since, until, day = (compiler.process(one, **options) for one in element.clauses)
    return f"daterange({since}, {until}) @> {day}"


def nomination_rows_on(day: date | None, *, under_way: bool = False) -> type[NominationRow]:
    """Return an alias of :class:`NominationRow` as of the end of a day in Hanoi.

    Without a day, return the current rows. Columns that have no history, such as names, have their
    current values.

    ``under_way`` selects only open cases, which is fast because they are few on any day.
    """
    if day is None:
        return NominationRow
    that_day = literal(day, Date())
    is_meant = [NominationHistoryRow.since <= that_day, NominationHistoryRow.until > that_day]
    # Free text has no history outside the audit log, so that it can be erased.
    then: dict[str, ColumnElement[Any]] = {
        **_STOOD.columns,
        "id": _STOOD.columns.nomination_id,
        "reason": literal(""),
    }
    if under_way:
        is_meant = [
            ~NominationHistoryRow.is_closed,
            spans(NominationHistoryRow.since, NominationHistoryRow.until, that_day),
        ]
        # An expression that no index covers. Otherwise PostgreSQL scans all nominations, newest
        # first, expecting to fill the page soon, and on a quiet day it never does.
        then["proposed_at"] = func.coalesce(
            NominationHistoryRow.proposed_at, NominationHistoryRow.stage_since
        )
    columns = (
        then.get(column.key, column).label(column.key) for column in NominationRow.__table__.columns
    )
    # An outer join, so that a query that only counts can skip the nominations table.
    stood = (
        select(*columns)
        .outerjoin_from(
            NominationHistoryRow,
            NominationRow,
            NominationRow.id == NominationHistoryRow.nomination_id,
        )
        # Redundant, but lets the indexes that begin with this column be used.
        .where(*is_meant, NominationHistoryRow.proposed_at <= end_of(day))
    )
    return aliased(NominationRow, stood.subquery("stood"), adapt_on_names=True)


# --- whole cases ----------------------------------------------------------------------------------

_STANDING = tuple(one.key for one in _STOOD.columns if one.key in NominationRow.__table__.columns)
_OF_THEN = tuple(one.name for one in fields(Nomination) if one.name in _STANDING)


def select_past_columns(row: type[NominationRow]) -> Bundle[Any]:
    """Select what :func:`read_past_states` needs, from what :func:`nomination_rows_on` returns."""
    return Bundle("then", row.state, *(getattr(row, name) for name in _OF_THEN))


def read_past_states(
    session: Session, found: Iterable[Sequence[Any]], day: date
) -> tuple[Nomination, ...]:
    """Reconstruct the states of these nominations as of the end of a day."""
    cases = [replace(state, **dict(zip(_OF_THEN, then, strict=True))) for state, *then in found]
    logs = _read_entries_by_chain(session, [one.chain for one in cases])
    return tuple(rewind_nomination(one, logs[one.chain], end_of(day)) for one in cases)


def _read_entries_by_chain(
    session: Session, chains: Sequence[str]
) -> defaultdict[str, list[Entry]]:
    logs: defaultdict[str, list[Entry]] = defaultdict(list)
    for sealed in read_chain(session, *chains):
        logs[sealed.entry.chain].append(sealed.entry)
    return logs


# --- rounds, sittings, decisions and movements ----------------------------------------------------

CASES: dict[str, type[CaseRow]] = {
    "round": RoundRow,
    "sitting": SittingRow,
    "decision": DecisionRow,
}
SNAPSHOT_ROWS: dict[str, type[CaseRow | MovementRow]] = {**CASES, "movement": MovementRow}
_NOUNS = {row: noun for noun, row in SNAPSHOT_ROWS.items()}


def chain_of(row: type[CaseRow | MovementRow]) -> ColumnElement[str]:
    """Build the SQL expression for the chain name of each row."""
    return literal(f"{_NOUNS[row]}:").concat(row.id)


def state_on(row: type[CaseRow | MovementRow], day: date | None) -> ColumnElement[Any]:
    """Build the expression for each row's state, now or at the end of a day; NULL if unknown."""
    if day is None:
        return row.state.expression
    evenings = select(type_coerce(CaseSnapshotRow.state, row.state.type)).where(
        CaseSnapshotRow.chain == chain_of(row), CaseSnapshotRow.since <= day
    )
    last = evenings.order_by(CaseSnapshotRow.since.desc()).limit(1)
    return last.correlate(row).scalar_subquery()


def past_state_query(row: type[CaseRow | MovementRow], day: date | None) -> Select[Any]:
    """Select the states of the cases that exist now, or existed at the end of a day."""
    state = state_on(row, day)
    return select(state).select_from(row).where(state.is_not(None))


# --- backfill from the audit log ------------------------------------------------------------------

NEVER = date(9999, 1, 1)
AT_ONCE = 500
"""How many cases are backfilled in one transaction."""


@dataclass(frozen=True)
class PastState:
    """A case's state at the end of each day from ``since`` (inclusive) to ``until`` (exclusive)."""

    since: date
    until: date
    last: Entry
    stage_since: datetime
    proposed_at: datetime


def evenings(entries: Sequence[Entry]) -> Iterator[PastState]:
    """Derive a case's end-of-day states from its audit entries.

    An entry dated before its predecessor counts from the predecessor's day.
    """
    if not entries:
        return
    since, stage_since, proposed_at = date.min, entries[0].at, entries[0].at
    for entry, following in zip(entries, (*entries[1:], None), strict=True):
        since = max(since, entry.at.astimezone(HANOI).date())
        stage_since = entry.at if entry.stage_from != entry.stage_to else stage_since
        proposed_at = entry.at if entry.tag in PROPOSED else proposed_at
        until = following.at.astimezone(HANOI).date() if following else NEVER
        if until > since:
            yield PastState(since, until, entry, stage_since, proposed_at)


def backfill_missing_history(transactions: Transactions) -> None:
    """Backfill from the audit log the history of each nomination that has none.

    It works in small transactions, so that users are not blocked. The audit log has no deadlines,
    sittings or numbers, so only the last period gets these, from the current row.
    """
    last = ""
    while last := _backfill_history_batch(transactions, last):
        pass


def _backfill_history_batch(transactions: Transactions, after: str) -> str:
    """Backfill one batch, and return its last id; empty when there are no more."""
    is_there = (
        select(NominationHistoryRow)
        .where(NominationHistoryRow.nomination_id == NominationRow.id)
        .exists()
    )
    lacking = select(NominationRow.id).where(NominationRow.id > after, ~is_there)
    with transactions.write() as session:
        ids = session.scalars(lacking.order_by(NominationRow.id).limit(AT_ONCE)).all()
        # Lock the chains, so that a concurrent act is either read here or written afterwards.
        chains = [f"nomination:{one}" for one in ids]
        heads = select(ChainRow.chain).where(ChainRow.chain.in_(chains)).order_by(ChainRow.chain)
        session.execute(heads.with_for_update())
        logs = _read_entries_by_chain(session, chains)
        rows = session.scalars(select(NominationRow).where(NominationRow.id.in_(ids)))
        past = [
            one for row in rows for one in _build_history_rows(row, logs[f"nomination:{row.id}"])
        ]
        if past:
            session.connection().execute(insert(_STOOD), past)
        return ids[-1] if ids else ""


def _build_history_rows(row: NominationRow, entries: Sequence[Entry]) -> Iterator[dict[str, Any]]:
    """Yield the history rows of one nomination."""
    now = {name: getattr(row, name) for name in _STANDING}
    for one in evenings(entries):
        derived = {
            "stage": one.last.stage_to,
            "stage_since": one.stage_since,
            "proposed_at": one.proposed_at,
            "is_closed": one.last.stage_to in CLOSED,
            "is_held": False,
            **dict.fromkeys(("due_at", "decided_at")),
            **dict.fromkeys(("sitting_id", "decision_id", "decision_number", "outcome"), ""),
        }
        then = now if one.until == NEVER else now | derived
        yield {"nomination_id": row.id, "since": one.since, "until": one.until, **then}


# Built once: building a frequent statement costs more than running it.
_STATES: dict[type[CaseRow], Select[Any]] = {
    row: select(row.state).where(row.id == bindparam("id"))
    for row in (NominationRow, RoundRow, SittingRow, DecisionRow)
}


class DatedQueries(Queries):
    """The base class for queries that can read the state of a past day."""

    day: date | None = None
    """The past day as of whose end rounds, sittings, decisions, ballots and chains are read.

    None means now. For nominations, the filter's ``on`` sets the day.
    """

    def as_of(self, day: date | None) -> Self:
        """Return a copy whose queries read the state as of the end of a past day."""
        then = copy(self)
        then.day = day
        return then

    def _find_state(self, row: type[CaseRow], case_id: str, day: date | None) -> Any:
        """Find a case's current state, or its state at the end of ``day``."""
        if day is not None:
            return self._find(past_state_query(row, day).where(row.id == case_id))
        return next((state for (state,) in self._fetch(_STATES[row], id=case_id)), None)

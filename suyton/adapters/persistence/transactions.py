"""The SQLAlchemy engine, read and write transactions, and cursor pagination.

SQLite has one writer at a time. A write transaction starts with BEGIN IMMEDIATE, because a read
transaction that later tries to write fails instead of waiting.
"""

import base64
import json
import threading
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import AbstractContextManager, contextmanager, nullcontext
from contextvars import ContextVar
from dataclasses import dataclass, replace
from datetime import datetime
from itertools import chain
from typing import Any, Generic, TypeVar, TypeVarTuple

from sqlalchemy import (
    URL,
    ColumnElement,
    Connection,
    Engine,
    Row,
    Select,
    and_,
    create_engine,
    event,
    func,
    literal,
    make_url,
    or_,
    select,
    tuple_,
    type_coerce,
)
from sqlalchemy.exc import DataError, DBAPIError, StatementError
from sqlalchemy.orm import InstrumentedAttribute, Session

from suyton.adapters.persistence.mapping import from_row
from suyton.adapters.persistence.tables.base import UtcDateTime
from suyton.domain.errors import Unknown, Unrecordable

T = TypeVar("T")
OtherT = TypeVar("OtherT")
ColumnsT = TypeVarTuple("ColumnsT")


@dataclass(frozen=True)
class Page(Generic[T]):
    """One page of a list; ``next_cursor`` is empty on the last one."""

    items: tuple[T, ...]
    next_cursor: str = ""

    def of(self, shown: Callable[[T], OtherT]) -> "Page[OtherT]":
        """Return the page with a function applied to each item."""
        return Page(tuple(map(shown, self.items)), self.next_cursor)


BUSY_TIMEOUT_MS = 15_000
"""How long SQLite waits for a writer in another process before it gives up."""

CONNECTIONS = 15
"""The default pool size per process.

Four API processes and two workers need 90 connections, and PostgreSQL allows 97 by default.
"""
WAIT_SECONDS = 10
"""How long a caller waits for a connection when the pool is exhausted."""

# The timeout comes first: another process may be changing a new file's journal mode too.
_PRAGMAS = (
    f"PRAGMA busy_timeout={BUSY_TIMEOUT_MS}",
    "PRAGMA journal_mode=WAL",
    "PRAGMA synchronous=FULL",
    "PRAGMA foreign_keys=ON",
)


def make_engine(
    address: str, connections: int = CONNECTIONS, wait_seconds: int = WAIT_SECONDS
) -> Engine:
    """Create an engine for a SQLAlchemy URL; ``postgresql://`` means psycopg 3 here.

    The pool never exceeds ``connections``, and keeps them open, since each new one costs PostgreSQL
    a process.
    """
    url = _with_driver(make_url(address))
    is_sqlite = url.get_backend_name() == "sqlite"
    engine = create_engine(
        url,
        pool_size=connections,
        max_overflow=0,
        pool_timeout=wait_seconds,
        pool_pre_ping=not is_sqlite,
        # Database errors are logged, and their parameters could reveal a secret ballot paper.
        hide_parameters=True,
    )
    if is_sqlite:
        event.listen(engine, "connect", _set_pragmas)
        event.listen(engine, "begin", _begin)
    return engine


def _with_driver(url: URL) -> URL:
    if url.drivername in {"postgresql", "postgres"}:
        return url.set(drivername="postgresql+psycopg")
    return url


def _set_pragmas(connection: Any, _record: object) -> None:
    # Disable the driver's own deferred BEGIN: `_begin` chooses the kind of transaction.
    connection.isolation_level = None
    cursor = connection.cursor()
    for pragma in _PRAGMAS:
        cursor.execute(pragma)
    cursor.close()


def _begin(connection: Connection) -> None:
    writes = connection.get_execution_options().get("suyton_writes", True)
    if writes is not None:  # None: a single statement, which needs no transaction
        connection.exec_driver_sql("BEGIN IMMEDIATE" if writes else "BEGIN")


@contextmanager
def _raise_unrecordable() -> Iterator[None]:
    """Raise Unrecordable for values that the database can never store, such as a NUL in a text.

    A lost connection, a lock or a serialization failure passes unchanged, so that it is retried.
    """
    try:
        yield
    except (StatementError, OverflowError, UnicodeError) as error:
        if isinstance(error, StatementError) and not _is_permanent_error(error):
            raise
        raise Unrecordable() from error


def _is_permanent_error(fault: StatementError) -> bool:
    if isinstance(fault, DBAPIError):
        # PostgreSQL's error class 54: a value exceeds a limit of an index or a statement.
        state = getattr(fault.orig, "sqlstate", None) or ""
        return isinstance(fault, DataError) or state.startswith("54")
    # The error arose while converting a value for the driver, before the statement was sent.
    return isinstance(fault.orig, ValueError | OverflowError)


def take_advisory_lock(connection: Connection, lock: int) -> None:
    """Take a PostgreSQL advisory lock until the transaction ends.

    On SQLite this does nothing, since it has only one writer at a time.
    """
    if connection.dialect.name == "postgresql":
        connection.execute(select(func.pg_advisory_xact_lock(lock)))


class Transactions:
    """Opens sessions on one engine. Leaving the block commits; an exception rolls back."""

    def __init__(self, engine: Engine) -> None:
        self.engine = engine
        self._moment: ContextVar[_ReadSnapshot | None] = ContextVar("moment", default=None)
        self._writer = engine.execution_options(suyton_writes=True)
        if engine.dialect.name == "sqlite":
            self._reader = engine.execution_options(suyton_writes=False)
            self._autocommit = engine.execution_options(suyton_writes=None)
            # This process's threads queue on this lock. Left to SQLite they would poll the file,
            # and some would wait far longer than others.
            self._turn: AbstractContextManager[object] = threading.Lock()
        else:
            # One snapshot for all statements of a read, so that their results are consistent.
            self._reader = engine.execution_options(
                isolation_level="REPEATABLE READ", postgresql_readonly=True
            )
            self._autocommit = engine.execution_options(isolation_level="AUTOCOMMIT")
            self._turn = nullcontext()

    @contextmanager
    def read(self) -> Iterator[Session]:
        """Open a session that reads one snapshot of the database, or join the shared one."""
        snapshot = self._current_snapshot()
        with _raise_unrecordable():
            if snapshot is None:
                with self._reading() as session:
                    yield session
                return
            try:
                yield snapshot.session
            except DBAPIError:
                # After an error, PostgreSQL rejects all further statements in the transaction.
                snapshot.session.rollback()
                raise

    @contextmanager
    def read_once(self) -> Iterator[Session]:
        """Open a session for a single statement, which needs no transaction of its own."""
        if self._current_snapshot():
            with self.read() as session:
                yield session
        else:
            with _raise_unrecordable(), Session(self._autocommit) as session:
                yield session

    def fetch(
        self, statement: Select[*ColumnsT], values: Mapping[str, object]
    ) -> Sequence[Row[*ColumnsT]]:
        """Run one query of plain columns, in the shared snapshot or else without a transaction.

        With a statement that is built once, this costs a tenth of the same through :meth:`read`.
        """
        if self._current_snapshot():
            with self.read() as session:
                return session.connection().execute(statement, values).all()
        with _raise_unrecordable(), self._autocommit.connect() as connection:
            return connection.execute(statement, values).all()

    def _current_snapshot(self) -> "_ReadSnapshot | None":
        moment = self._moment.get()
        return None if moment is None or moment.is_over else moment

    def _reading(self) -> Session:
        return Session(self._reader, expire_on_commit=False, autoflush=False)

    @contextmanager
    def read_snapshot(self) -> Iterator[Callable[[], None]]:
        """Share one read snapshot among all queries in the block.

        This saves a transaction per query, which costs as much as a short query. A write in the
        block ends the snapshot, and the next read begins a new one.

        Yields a function that ends the snapshot early; nothing else here may block on the database.
        A nested block joins the outer snapshot, and needs no second connection.
        """
        if self._current_snapshot():
            yield lambda: None
            return
        snapshot = _ReadSnapshot(self._reading())
        before = self._moment.set(snapshot)
        try:
            yield snapshot.end
        finally:
            self._moment.reset(before)
            snapshot.end()

    @contextmanager
    def outside_moment(self) -> Iterator[None]:
        """Query without starting the shared snapshot, so that no connection is held afterwards."""
        snapshot = self._current_snapshot()
        before = self._moment.set(
            snapshot if snapshot and snapshot.session.in_transaction() else None
        )
        try:
            yield
        finally:
            self._moment.reset(before)

    @contextmanager
    def write(self) -> Iterator[Session]:
        """Open a write transaction, which commits at the end of the block or rolls back."""
        if snapshot := self._moment.get():
            # End the snapshot: it would miss this write, and nobody may hold two connections.
            snapshot.session.rollback()
        with (
            _raise_unrecordable(),
            self._turn,
            Session(self._writer, expire_on_commit=False) as session,
            session.begin(),
        ):
            yield session


@dataclass
class _ReadSnapshot:
    """A read transaction shared by several queries. Tasks may outlive it: check ``is_over``."""

    session: Session
    is_over: bool = False

    def end(self) -> None:
        self.is_over = True
        self.session.close()


class Queries:
    """The base class for groups of queries on one database.

    A method with several statements opens its own transaction, so that they see the same snapshot.
    """

    def __init__(self, transactions: Transactions) -> None:
        self._transactions = transactions

    def _fetch(self, statement: Select[*ColumnsT], **values: object) -> Sequence[Row[*ColumnsT]]:
        """Run a query that is built once, with its bound values; see :meth:`Transactions.fetch`."""
        return self._transactions.fetch(statement, values)

    def _find(self, statement: Select[T]) -> T | None:
        """Return the first value that a statement selects, or None."""
        with self._transactions.read_once() as session:
            return session.scalar(statement)

    def _list(self, statement: Select[T]) -> tuple[T, ...]:
        """Return all values that a one-column statement selects."""
        with self._transactions.read_once() as session:
            return tuple(session.scalars(statement))

    def _list_as(self, kind: type[T], statement: Select[Any]) -> tuple[T, ...]:
        """Return the selected rows of one table, each converted to the dataclass ``kind``."""
        with self._transactions.read_once() as session:
            return tuple(from_row(row, kind) for row in session.scalars(statement))

    def _list_rows(self, statement: Select[*ColumnsT]) -> Sequence[Row[*ColumnsT]]:
        """Return all rows that a statement of several columns selects."""
        with self._transactions.read_once() as session:
            return session.execute(statement).all()


ItemT = TypeVar("ItemT")

Value = int | str | datetime


@dataclass(frozen=True)
class SortColumn:
    """One column of a list's order. The last of them must be unique."""

    column: InstrumentedAttribute[Any]
    kind: type[int] | type[str] | type[datetime]
    falls: bool = False
    """Whether the order is descending."""

    def order(self) -> ColumnElement[Any]:
        return self.column.desc() if self.falls else self.column.asc()

    def turned(self) -> "SortColumn":
        """Return the column sorted the other way round."""
        return replace(self, falls=not self.falls)


def fetch_page(
    session: Session,
    statement: Select[ItemT],
    order: Sequence[SortColumn],
    cursor: str,
    limit: int,
) -> Page[ItemT]:
    """Fetch one page of at most ``limit`` items. Raises Unknown for an invalid cursor."""
    if cursor:
        statement = statement.where(_after(order, _read_cursor(cursor, order)))
    ordered = statement.order_by(*(by.order() for by in order)).limit(limit + 1)
    rows = session.execute(ordered.add_columns(*(_cursor_column(by) for by in order))).all()
    page_rows = rows[:limit]
    following = _encode_cursor(page_rows[-1][1:]) if len(rows) > limit else ""
    return Page(tuple(row[0] for row in page_rows), following)


def read_pages(read: Callable[[str], Page[ItemT]]) -> Iterator[tuple[ItemT, ...]]:
    """Yield all pages of a list; ``read`` returns the page at a cursor."""
    page = read("")
    yield page.items
    while page.next_cursor:
        page = read(page.next_cursor)
        yield page.items


def read_all(ask: Callable[..., Page[ItemT]]) -> Iterator[ItemT]:
    """Iterate over the items of all pages; the function takes a cursor and a limit."""
    return chain.from_iterable(read_pages(lambda cursor: ask(cursor=cursor, limit=500)))


def _cursor_column(by: SortColumn) -> ColumnElement[Any]:
    """Select a sort column's stored value for the cursor, so that "no deadline" has one too."""
    stored_type = UtcDateTime() if by.kind is datetime else by.column.type
    return type_coerce(by.column, stored_type).label(f"place_by_{by.column.key}")


def _after(order: Sequence[SortColumn], values: Sequence[Value]) -> ColumnElement[bool]:
    """Build the condition for what comes after these values, so that an index can begin there."""
    columns = [by.column for by in order]
    bound = [literal(value, column.type) for column, value in zip(columns, values, strict=True)]
    if len({by.falls for by in order}) == 1:
        here, there = tuple_(*columns), tuple_(*bound)
        return here < there if order[0].falls else here > there
    # Equal on the first columns and beyond on the next. The databases evaluate an OR row by row, so
    # the first column gets a separate bound that an index can use.
    first = columns[0] <= bound[0] if order[0].falls else columns[0] >= bound[0]
    choices = [
        and_(
            *(column == value for column, value in zip(columns[:n], bound[:n], strict=True)),
            columns[n] < bound[n] if by.falls else columns[n] > bound[n],
        )
        for n, by in enumerate(order)
    ]
    return and_(first, or_(*choices))


def _encode_cursor(values: Iterable[Value]) -> str:
    key = [value.isoformat() if isinstance(value, datetime) else value for value in values]
    return base64.urlsafe_b64encode(json.dumps(key).encode()).decode()


def _read_cursor(cursor: str, order: Sequence[SortColumn]) -> tuple[Value, ...]:
    try:
        found: Any = json.loads(base64.urlsafe_b64decode(cursor.encode()))
        return tuple(_value(part, by) for part, by in zip(found, order, strict=True))
    except (ValueError, TypeError, RecursionError) as error:
        raise Unknown(noun="cursor", id=cursor) from error


def _value(part: object, by: SortColumn) -> Value:
    if by.kind is datetime and isinstance(part, str):
        moment = datetime.fromisoformat(part)
        if moment.tzinfo is not None:
            return moment
    # A bool is an int to isinstance; no list is sorted by one.
    elif type(part) is by.kind and isinstance(part, int | str):
        return part
    raise ValueError(part)


FoundT = TypeVar("FoundT")


def require_found(found: FoundT | None, noun: str, subject_id: str) -> FoundT:
    """Return the value, or raise Unknown if it is None."""
    if found is None:
        raise Unknown(noun=noun, id=subject_id)
    return found

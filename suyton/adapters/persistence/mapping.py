"""Maps domain dataclasses to rows and back, matching fields and columns by name.

The column types convert enums, datetimes and nested values, so little is mapped by hand.
"""

from dataclasses import fields, replace
from datetime import datetime
from functools import cache
from typing import Any, TypeVar, cast

from pydantic import TypeAdapter
from sqlalchemy import inspect
from sqlalchemy.orm import Bundle

from suyton.adapters.persistence.tables.ballots import BallotRow
from suyton.adapters.persistence.tables.base import Base
from suyton.adapters.persistence.tables.records import FactRow
from suyton.domain.ballot.ballot import Ballot, Turnout, Voter
from suyton.domain.record.keeping import RecordedFact
from suyton.domain.record.record import FACTS, Fact, FactKind

SnapshotT = TypeVar("SnapshotT")
RowT = TypeVar("RowT", bound=Base)


@cache
def _list_shared_names(kind: type[Any], row_kind: type[Base]) -> tuple[str, ...]:
    """List the names that are both a field and a column. Cached, since every write needs them."""
    columns = {column.key for column in inspect(row_kind).column_attrs}
    return tuple(field.name for field in fields(kind) if field.name in columns)


def to_columns(snapshot: Any, row_kind: type[Base]) -> dict[str, Any]:
    """Return the values of those fields of a dataclass that the row has columns for."""
    names = _list_shared_names(snapshot.__class__, row_kind)
    return {name: getattr(snapshot, name) for name in names}


def to_row(snapshot: Any, row_kind: type[RowT], **columns: object) -> RowT:
    """Build a row from a dataclass. ``columns`` add or override values."""
    return row_kind(**to_columns(snapshot, row_kind) | columns)


def from_row(row: Base, kind: type[SnapshotT], **given: object) -> SnapshotT:
    """Build a dataclass from a row. ``given`` adds or overrides fields."""
    names = _list_shared_names(cast(type, kind), type(row))
    return kind(**{name: getattr(row, name) for name in names} | given)


def columns_of(kind: type[Any], row_kind: type[Base]) -> Bundle[Any]:
    """Bundle the columns for a dataclass's fields, in field order.

    Long lists select these, since building ORM objects takes several times as long.
    """
    return Bundle(kind.__name__, *list_columns(kind, row_kind))


def list_columns(kind: type[Any], row_kind: type[Base]) -> list[Any]:
    """List the columns for a dataclass's fields, for a query that bypasses the ORM session."""
    return [getattr(row_kind, field.name) for field in fields(kind)]


def ballot_from(row: BallotRow) -> Ballot:
    """Build the ballot with its current roll and closing time."""
    return replace(row.state, roll=tuple(Voter(line.voter_id, line.name) for line in row.roll))


def turnout_from(row: BallotRow) -> Turnout:
    """Count who has voted, and list who has not."""
    awaited = tuple(Voter(line.voter_id, line.name) for line in row.roll if not line.has_voted)
    return Turnout(row.id, len(row.roll) - len(awaited), len(row.roll), awaited)


_SHAPES: dict[FactKind, TypeAdapter[Fact]] = {kind: TypeAdapter(shape) for kind, shape in FACTS.items()}


def content_to_json(content: Fact, kind: FactKind) -> dict[str, object]:
    written: dict[str, object] = _SHAPES[kind].dump_python(content, mode="json")
    return written


def fact_row(fact: RecordedFact, declared_at: datetime) -> FactRow:
    content = content_to_json(fact.content, fact.kind)
    return to_row(fact, FactRow, kind=fact.kind, year=fact.year, content=content, declared_at=declared_at)


def fact_from(row: FactRow) -> RecordedFact:
    return from_row(row, RecordedFact, content=_SHAPES[row.kind].validate_python(row.content))

"""Maps dataclasses to rows and back by attribute or column name; the column types convert the values."""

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
from suyton.domain.record.fact_acts import RecordedFact
from suyton.domain.record.record import FACT_CLASS_BY_KIND, Fact, FactKind

SnapshotT = TypeVar("SnapshotT")
RowT = TypeVar("RowT", bound=Base)


@cache
def _map_fields_to_attributes(dataclass_type: type[Any], row_type: type[Base]) -> dict[str, str]:
    columns = inspect(row_type).columns
    attributes = {name: column.key for column in columns for name in (column.name, column.key)}
    return {field.name: attributes[field.name] for field in fields(dataclass_type) if field.name in attributes}


def dataclass_to_columns(instance: Any, row_type: type[Base]) -> dict[str, Any]:
    """Return the values of those fields of a dataclass that the row has columns for."""
    attributes = _map_fields_to_attributes(instance.__class__, row_type)
    return {attribute: getattr(instance, field) for field, attribute in attributes.items()}


def to_row(instance: Any, row_type: type[RowT], **columns: object) -> RowT:
    """Build a row from a dataclass. ``columns`` add or override values."""
    return row_type(**dataclass_to_columns(instance, row_type) | columns)


def from_row(row: Base, dataclass_type: type[SnapshotT], **overrides: object) -> SnapshotT:
    attributes = _map_fields_to_attributes(cast(type, dataclass_type), type(row))
    return dataclass_type(**{field: getattr(row, attribute) for field, attribute in attributes.items()} | overrides)


def bundle_columns(dataclass_type: type[Any], row_type: type[Base]) -> Bundle[Any]:
    """Bundle the columns of a dataclass's fields, in order; several times faster than loading ORM objects."""
    return Bundle(dataclass_type.__name__, *list_columns(dataclass_type, row_type))


def list_columns(dataclass_type: type[Any], row_type: type[Base]) -> list[Any]:
    """List the columns for a dataclass's positional fields, for a query that bypasses the ORM session."""
    # `row_type` may be an alias.
    attributes = _map_fields_to_attributes(cast(type, dataclass_type), inspect(row_type).mapper.class_)
    names = (attributes.get(field.name, field.name) for field in fields(dataclass_type) if not field.kw_only)
    return [getattr(row_type, name) for name in names]


def build_ballot_from_row(row: BallotRow) -> Ballot:
    return replace(row.state, roll=tuple(Voter(roll_row.voter_id, roll_row.name) for roll_row in row.roll))


def build_turnout_from_row(row: BallotRow) -> Turnout:
    awaited_voters = tuple(Voter(roll_row.voter_id, roll_row.name) for roll_row in row.roll if not roll_row.has_voted)
    return Turnout(row.id, len(row.roll) - len(awaited_voters), len(row.roll), awaited_voters)


@cache
def _get_fact_adapter(kind: FactKind) -> TypeAdapter[Fact]:
    return TypeAdapter(FACT_CLASS_BY_KIND[kind])


def fact_content_to_json(content: Fact, kind: FactKind) -> dict[str, object]:
    content_json: dict[str, object] = _get_fact_adapter(kind).dump_python(content, mode="json")
    return content_json


def build_fact_row(fact: RecordedFact, declared_at: datetime) -> FactRow:
    content = fact_content_to_json(fact.content, fact.kind)
    return to_row(fact, FactRow, kind=fact.kind, year=fact.year, content=content, declared_at=declared_at)


def parse_fact_content(content: object, kind: FactKind) -> Fact:
    return _get_fact_adapter(kind).validate_python(content)


def build_fact_from_row(row: FactRow) -> RecordedFact:
    return from_row(row, RecordedFact, content=parse_fact_content(row.content, row.kind))

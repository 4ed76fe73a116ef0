"""Cursor pagination: a page of a query's results, and the cursor that leads to the next page."""

import base64
import json
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from itertools import chain
from typing import Any, Generic, TypeVar

from sqlalchemy import (
    ColumnElement,
    Select,
    and_,
    literal,
    or_,
    select,
    tuple_,
    type_coerce,
    union_all,
)
from sqlalchemy.orm import InstrumentedAttribute, Session

from suyton.adapters.persistence.tables.base import UtcDateTime
from suyton.domain.errors import CursorInvalid

ItemT = TypeVar("ItemT")
OtherT = TypeVar("OtherT")


@dataclass(frozen=True)
class Page(Generic[ItemT]):
    """One page of a list; ``next_cursor`` is empty on the last one."""

    items: tuple[ItemT, ...]
    next_cursor: str = ""

    def map_items(self, convert: Callable[[ItemT], OtherT]) -> "Page[OtherT]":
        return Page(tuple(map(convert, self.items)), self.next_cursor)


SortValue = int | str | datetime


@dataclass(frozen=True)
class SortColumn:
    """One column of a list's order. The last of them must be unique."""

    column: InstrumentedAttribute[Any] | ColumnElement[Any]
    value_type: type[int] | type[str] | type[datetime]
    is_descending: bool = False

    def build_order_clause(self) -> ColumnElement[Any]:
        return self.column.desc() if self.is_descending else self.column.asc()

    def reverse_direction(self) -> "SortColumn":
        return replace(self, is_descending=not self.is_descending)


def fetch_page(
    session: Session,
    statement: Select[ItemT],
    sort_columns: Sequence[SortColumn],
    cursor: str,
    limit: int,
    *,
    any_of: Sequence[ColumnElement[bool]] = (),
) -> Page[ItemT]:
    """Fetch the page of results after ``cursor``; raise CursorInvalid if the cursor belongs to another query.

    A row must match one of the ``any_of`` conditions. Each condition is queried separately, so that an index can
    provide the order.
    """
    if cursor:
        statement = statement.where(_build_after_cursor_filter(sort_columns, decode_cursor(cursor, sort_columns)))
    page_query = statement.order_by(*(sort_column.build_order_clause() for sort_column in sort_columns)).limit(
        limit + 1
    )
    if any_of:
        unique_column = sort_columns[-1].column
        condition_queries = (
            select(page_query.with_only_columns(unique_column).where(condition).subquery()) for condition in any_of
        )
        page_query = page_query.where(unique_column.in_(union_all(*condition_queries)))

    rows = session.execute(
        page_query.add_columns(*(_build_cursor_column(sort_column) for sort_column in sort_columns))
    ).all()
    page_rows = rows[:limit]
    # Each row holds the item, followed by the values by which it is sorted.
    next_cursor = encode_cursor(page_rows[-1][1:]) if len(rows) > limit else ""
    return Page(tuple(row[0] for row in page_rows), next_cursor)


def iterate_pages(read_page: Callable[[str], Page[ItemT]]) -> Iterator[tuple[ItemT, ...]]:
    page = read_page("")
    yield page.items
    while page.next_cursor:
        page = read_page(page.next_cursor)
        yield page.items


def iterate_all_items(read_page: Callable[..., Page[ItemT]]) -> Iterator[ItemT]:
    return chain.from_iterable(iterate_pages(lambda cursor: read_page(cursor=cursor, limit=500)))


def _build_cursor_column(sort_column: SortColumn) -> ColumnElement[Any]:
    """Select the value as stored, so that a row without a deadline has a cursor too."""
    stored_type = UtcDateTime() if sort_column.value_type is datetime else sort_column.column.type
    return type_coerce(sort_column.column, stored_type).label(f"place_by_{sort_column.column.key}")


def _build_after_cursor_filter(
    sort_columns: Sequence[SortColumn], cursor_values: Sequence[SortValue]
) -> ColumnElement[bool]:
    """Match the rows that come after the cursor's values in this order."""
    columns = [sort_column.column for sort_column in sort_columns]
    bounds = [literal(value, column.type) for column, value in zip(columns, cursor_values, strict=True)]
    has_one_direction = len({sort_column.is_descending for sort_column in sort_columns}) == 1
    if has_one_direction:
        row_key = tuple_(*columns)
        cursor_key = tuple_(*bounds)
        return row_key < cursor_key if sort_columns[0].is_descending else row_key > cursor_key

    # Equal on the first columns and beyond on the next.
    alternatives = []
    equalities: list[ColumnElement[bool]] = []
    for sort_column, column, bound in zip(sort_columns, columns, bounds, strict=True):
        is_after_cursor = column < bound if sort_column.is_descending else column > bound
        alternatives.append(and_(*equalities, is_after_cursor))
        equalities.append(column == bound)

    # The databases evaluate an OR row by row, so the first column gets a separate bound that an index can use.
    index_condition = columns[0] <= bounds[0] if sort_columns[0].is_descending else columns[0] >= bounds[0]
    return and_(index_condition, or_(*alternatives))


def encode_cursor(values: Iterable[SortValue]) -> str:
    json_values = [value.isoformat() if isinstance(value, datetime) else value for value in values]
    return base64.urlsafe_b64encode(json.dumps(json_values).encode()).decode()


def decode_cursor(cursor: str, sort_columns: Sequence[SortColumn]) -> tuple[SortValue, ...]:
    try:
        raw_values: Any = json.loads(base64.urlsafe_b64decode(cursor.encode()))
        return tuple(
            _parse_cursor_value(raw_value, sort_column)
            for raw_value, sort_column in zip(raw_values, sort_columns, strict=True)
        )
    except (ValueError, TypeError, RecursionError) as error:
        raise CursorInvalid() from error


def _parse_cursor_value(raw_value: object, sort_column: SortColumn) -> SortValue:
    if sort_column.value_type is datetime and isinstance(raw_value, str):
        timestamp = datetime.fromisoformat(raw_value)
        if timestamp.tzinfo is not None:
            return timestamp
    # A bool is an int to isinstance; no list is sorted by one.
    elif type(raw_value) is sort_column.value_type and isinstance(raw_value, int | str):
        return raw_value
    raise ValueError(raw_value)

"""The declarative base: constraint names, column types, and rows that store a state as JSON.

Foreign keys point only to a row's own parent. Each type of case is written by its own workflow, so
a foreign key between two types would make one writer wait for another.

An attribute whose column has another name repeats its own as ``key``, so that Core statements use it too.
"""

from datetime import UTC, datetime
from enum import StrEnum
from functools import cache
from typing import Any, ClassVar, Generic, TypeVar

from pydantic import TypeAdapter
from sqlalchemy import JSON, BigInteger, DateTime, Dialect, Integer, MetaData, String, Text, text
from sqlalchemy.dialects.postgresql import JSONB
from sqlalchemy.orm import DeclarativeBase, Mapped, mapped_column, validates
from sqlalchemy.types import TypeDecorator, TypeEngine

EnumT = TypeVar("EnumT", bound=StrEnum)

BIG_ID = BigInteger().with_variant(Integer(), "sqlite")
"""The type of an auto-increment key. SQLite auto-increments only the type INTEGER."""


class UtcDateTime(TypeDecorator[datetime]):
    """A timezone-aware datetime with microseconds, returned in UTC.

    PostgreSQL stores it as TIMESTAMPTZ, and SQLite as fixed-width ISO text, which sorts by time.
    """

    impl = DateTime(timezone=True)
    cache_ok = True

    def load_dialect_impl(self, dialect: Dialect) -> TypeEngine[Any]:
        if dialect.name == "sqlite":
            return dialect.type_descriptor(String(32))
        return dialect.type_descriptor(DateTime(timezone=True))

    def process_bind_param(self, value: datetime | None, dialect: Dialect) -> object:
        if value is None:
            return None
        if value.tzinfo is None:
            raise ValueError("a stored datetime needs a time zone")
        in_utc = value.astimezone(UTC)
        return in_utc.isoformat(timespec="microseconds") if dialect.name == "sqlite" else in_utc

    def process_result_value(self, value: object, dialect: Dialect) -> datetime | None:
        if value is None:
            return None
        timestamp = value if isinstance(value, datetime) else datetime.fromisoformat(str(value))
        return timestamp.astimezone(UTC)


class EnumText(TypeDecorator[EnumT], Generic[EnumT]):
    """A StrEnum stored as its value. A database enum would need a migration for every new value."""

    impl = String
    cache_ok = True

    def __init__(self, kind: type[EnumT]) -> None:
        super().__init__(40)
        self.kind = kind

    def process_bind_param(self, value: EnumT | None, dialect: Dialect) -> str | None:
        return None if value is None else self.kind(value).value

    def process_result_value(self, value: object, dialect: Dialect) -> EnumT | None:
        return None if value is None else self.kind(str(value))


class DeadlineDateTime(UtcDateTime):
    """A deadline. None is stored as the year 9999, so that it sorts last on every database."""

    cache_ok = True
    never = datetime(9999, 1, 1, tzinfo=UTC)

    def process_bind_param(self, value: datetime | None, dialect: Dialect) -> object:
        return super().process_bind_param(value or self.never, dialect)

    def process_result_value(self, value: object, dialect: Dialect) -> datetime | None:
        deadline = super().process_result_value(value, dialect)
        return None if deadline == self.never else deadline


@cache
def get_type_adapter(kind: Any) -> TypeAdapter[Any]:
    return TypeAdapter(kind)


class Structured(TypeDecorator[Any]):
    """A domain value, such as a whole case, stored as JSON according to its declared type.

    A field that was added after the value was stored takes its default. PostgreSQL reorders the
    keys of a mapping, so nothing may depend on their order.
    """

    impl = JSON
    cache_ok = True

    def __init__(self, kind: Any) -> None:
        super().__init__(none_as_null=True)
        self.kind = kind

    def load_dialect_impl(self, dialect: Dialect) -> TypeEngine[Any]:
        json = JSONB if dialect.name == "postgresql" else JSON
        return dialect.type_descriptor(json(none_as_null=True))

    def process_bind_param(self, value: Any, dialect: Dialect) -> Any:
        return None if value is None else get_type_adapter(self.kind).dump_python(value, mode="json")

    def process_result_value(self, value: Any, dialect: Dialect) -> Any:
        return None if value is None else get_type_adapter(self.kind).validate_python(value)

    def coerce_compared_value(self, op: Any, value: Any) -> Any:
        return self.impl_instance


def partial_index_where(condition: str) -> dict[str, Any]:
    return dict.fromkeys(("sqlite_where", "postgresql_where"), text(condition))


CONSTRAINT_NAMES = {
    "ix": "ix_%(table_name)s_%(column_0_N_name)s",
    "uq": "uq_%(table_name)s_%(column_0_N_name)s",
    "ck": "ck_%(table_name)s_%(constraint_name)s",
    "fk": "fk_%(table_name)s_%(column_0_N_name)s",
    "pk": "pk_%(table_name)s",
}

Json = dict[str, Any]


class Base(DeclarativeBase):
    metadata = MetaData(naming_convention=CONSTRAINT_NAMES)
    type_annotation_map: ClassVar[dict[Any, Any]] = {
        str: Text(),
        datetime: UtcDateTime(),
        Json: JSON(none_as_null=True),
    }


class StateRow(Base):
    """A row that stores a state as JSON, with a column for each field that queries need.

    A column named like an attribute of the state is copied from it whenever the state is set, so
    the two cannot disagree. A new field needs neither column nor migration unless it is used for
    filtering, sorting or a constraint.
    """

    __abstract__ = True

    id: Mapped[str] = mapped_column(primary_key=True)

    @validates("state")
    def derive_columns_from_state(self, _name: str, state: Any) -> Any:
        for column in self.__mapper__.columns.keys():  # noqa: SIM118 (it is no dict)
            if hasattr(state, column):
                setattr(self, column, getattr(state, column))
        return state


def deferred_json_column(kind: type) -> Any:
    return mapped_column(Structured(kind), deferred=True)

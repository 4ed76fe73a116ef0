"""What a column gives back is what was put in, whatever the database."""

from datetime import UTC, datetime, timedelta, timezone

import pytest
from sqlalchemy import Column, Integer, MetaData, Table, insert, select
from sqlalchemy.exc import StatementError

from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.tables.base import UtcDateTime

TABLE = Table(
    "sample", MetaData(), Column("id", Integer, primary_key=True), Column("at", UtcDateTime()), prefixes=["TEMPORARY"]
)
HANOI = timezone(timedelta(hours=7))


def _store_and_read(database: Database, at: datetime) -> object:
    with database.engine.begin() as connection:
        TABLE.create(connection)
        connection.execute(insert(TABLE).values(at=at))
        return connection.scalars(select(TABLE.c.at)).one()


def test_a_timestamp_comes_back_in_utc_to_the_microsecond(database):
    at = _store_and_read(database, datetime(2023, 11, 2, 7, 0, 0, 1, tzinfo=HANOI))
    assert at == datetime(2023, 11, 2, 0, 0, 0, 1, tzinfo=UTC)
    assert isinstance(at, datetime)
    assert at.tzinfo is UTC


def test_a_timestamp_without_its_zone_is_refused(database):
    with pytest.raises(StatementError, match="needs a time zone"):
        _store_and_read(database, datetime(2023, 11, 2))  # noqa: DTZ001 (the fault under test)


def test_moments_sort_in_the_order_of_time(database):
    moments = [
        datetime(2023, 1, 1, tzinfo=UTC),
        datetime(2023, 1, 1, 0, 0, 0, 1, tzinfo=UTC),
        datetime(2023, 1, 1, 8, 0, tzinfo=HANOI),
    ]
    with database.engine.begin() as connection:
        TABLE.create(connection)
        connection.execute(insert(TABLE), [{"at": at} for at in reversed(moments)])
        assert connection.scalars(select(TABLE.c.at).order_by(TABLE.c.at)).all() == moments

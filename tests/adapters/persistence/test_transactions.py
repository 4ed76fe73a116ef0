"""A permanent database error becomes a refusal; a transient one is left to be retried."""

import secrets
from contextlib import suppress
from datetime import datetime

import pytest
from sqlalchemy import bindparam, cast, select, text
from sqlalchemy.exc import DBAPIError
from sqlalchemy.types import Integer, String

from suyton.adapters.persistence.accounts.directory import Account
from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.tables.base import UtcDateTime
from suyton.adapters.persistence.tables.organisation import UnitRow
from suyton.adapters.persistence.transactions import Transactions
from suyton.domain.errors import Unrecordable
from tests.support.not_run import needs_postgresql

BEYOND = datetime.fromisoformat("9999-12-31T23:59:59-12:00")


@pytest.mark.parametrize(("value", "kind"), [("\ud800", String()), (10**25, Integer()), (BEYOND, UtcDateTime())])
def test_a_value_that_no_database_accepts_is_refused_without_a_retry(database, value, kind):
    with pytest.raises(Unrecordable), Transactions(database.engine).open_read_session() as session:
        session.execute(select(cast(bindparam("given", value, kind), kind)))


@needs_postgresql
@pytest.mark.parametrize("name", ["NUL \0", secrets.token_hex(20_000)], ids=["NUL", "longer than an index holds"])
def test_a_value_that_only_postgresql_rejects_is_refused_too(postgres_url, name):
    with Database.connect(postgres_url) as database:
        transactions = Transactions(database.engine)
        with pytest.raises(Unrecordable), transactions.open_write_session() as session:
            session.add(UnitRow(id=name, name="Sở", short_name="", province_id=""))


def test_any_other_error_of_the_database_passes_unchanged(database):
    with pytest.raises(DBAPIError), Transactions(database.engine).open_read_session() as session:
        session.execute(text("SELECT nothing FROM nowhere"))


def list_unit_names(database: Database) -> set[str]:
    return {unit.name for unit in database.case_queries.list_units()}


def add_unit(database: Database, unit_id: str) -> None:
    with Transactions(database.engine).open_write_session() as session:
        session.add(UnitRow(id=unit_id, name=unit_id, short_name="", province_id=""))


def test_all_queries_in_one_snapshot_see_the_same_data(database):
    with database.read_snapshot():
        before = list_unit_names(database)
        add_unit(database, "of-somebody-else")
        assert list_unit_names(database) == before
    assert list_unit_names(database) == before | {"of-somebody-else"}


def test_a_write_within_a_snapshot_is_seen_at_once(database):
    with database.read_snapshot():
        before = database.accounts.list_accounts()
        new = Account("moi", "moi", "Người mới")
        database.accounts.save_account(new, None)
        assert database.accounts.list_accounts() == tuple(sorted((*before, new), key=lambda account: account.id))


def test_a_failed_query_leaves_the_snapshot_usable(database):
    with database.read_snapshot():
        with pytest.raises(Unrecordable):
            database.accounts.get_account("\ud800")
        assert list_unit_names(database) == set()


def test_a_reader_that_outlives_a_snapshot_queries_afresh(database):
    with database.read_snapshot() as end:
        before = list_unit_names(database)
        end()
        add_unit(database, "later")
        assert list_unit_names(database) == before | {"later"}


def test_a_snapshot_within_another_sees_the_same_and_does_not_end_it(database):
    with database.read_snapshot():
        before = list_unit_names(database)
        add_unit(database, "later")
        with database.read_snapshot():
            assert list_unit_names(database) == before
        assert (list_unit_names(database), database.connections_in_use) == (before, 1)


def test_a_query_outside_the_snapshot_leaves_no_connection_taken(database):
    with database.read_snapshot():
        with database.bypass_snapshot():
            database.case_queries.list_provinces()
        assert database.connections_in_use == 0
        database.case_queries.list_provinces()
        assert database.connections_in_use == 1


def test_a_failed_write_is_rolled_back_on_a_connection_that_ran_a_query_without_a_transaction(database):
    database.case_queries.list_provinces()
    before = list_unit_names(database)
    with suppress(KeyError), Transactions(database.engine).open_write_session() as session:
        session.add(UnitRow(id="undone", name="", short_name="", province_id=""))
        session.flush()
        raise KeyError
    assert list_unit_names(database) == before

"""Ten thousand numbers, asked for by two services of four threads each, on PostgreSQL."""

from collections.abc import Iterator
from functools import partial

import pytest
from sqlalchemy import select

from suyton.adapters.persistence.decisions.number_series import NumberSeries, allocate_number
from suyton.adapters.persistence.tables.cases import DecisionNumberRow, NumberGivenRow
from suyton.adapters.persistence.transactions import Transactions, make_engine
from suyton.domain.errors import StaleRevision
from tests.adapters.persistence.racing import run_concurrently
from tests.support.not_run import needs_postgresql

WANTED = 10_000
THREADS = 8
SERIES = NumberSeries("bac-kan", 2023, "QĐ-UBND")
SPOILT_EACH = 7
"""Every so many-th transaction takes its number and then fails, as one that meets a fault does."""


@pytest.fixture
def services(postgres_url: str) -> Iterator[tuple[Transactions, ...]]:
    """Two services on one database, each with connections of its own."""
    engines = [make_engine(postgres_url) for _ in range(2)]
    yield tuple(map(Transactions, engines))
    for engine in engines:
        engine.dispose()


@needs_postgresql
@pytest.mark.timeout(900)
@pytest.mark.exhaustive
def test_ten_thousand_numbers_leave_no_gap_and_no_twin(services):
    def take(thread: int) -> list[int]:
        taken_numbers = []
        for place in range(thread, WANTED, THREADS):
            if place % SPOILT_EACH == 0:
                with pytest.raises(StaleRevision):
                    _spoil(services[thread % 2], f"spoilt-{place}")
            taken_numbers.append(_give(services[thread % 2], f"d-{place}"))
        return taken_numbers

    done, errors = run_concurrently([partial(take, thread) for thread in range(THREADS)])
    assert errors == []
    for some in done:
        assert some == sorted(some), "whoever asks later gets a later number"
    assert sorted(number for some in done for number in some) == list(range(1, WANTED + 1))
    with services[0].open_read_session() as session:
        stored = session.execute(select(NumberGivenRow.number, NumberGivenRow.decision_id)).all()
        assert sorted(number for number, _ in stored) == list(range(1, WANTED + 1))
        assert {decision for _, decision in stored} == {f"d-{place}" for place in range(WANTED)}
        assert session.scalars(select(DecisionNumberRow.last_number)).one() == WANTED


def _give(service: Transactions, name: str) -> int:
    with service.open_write_session() as session:
        return allocate_number(session, SERIES, name)


def _spoil(service: Transactions, name: str) -> None:
    with service.open_write_session() as session:
        allocate_number(session, SERIES, name)
        session.flush()
        raise StaleRevision(subject=name)

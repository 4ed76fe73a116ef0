"""The series from which decisions get their numbers."""

from dataclasses import asdict, dataclass
from itertools import count

from sqlalchemy import ColumnElement, case, func, select, update
from sqlalchemy.orm import Session

from suyton.adapters.persistence.inserts import insert_if_absent
from suyton.adapters.persistence.tables.cases import DecisionNumberRow, NumberGivenRow
from suyton.domain import errors
from suyton.domain.decision.state import Decision, format_decision_number


@dataclass(frozen=True)
class NumberSeries:
    """The sequence of numbers with one symbol that a province issues in a year."""

    province_id: str
    year: int
    symbol: str


def release_decision_number(session: Session, decision: Decision) -> None:
    """Free a decision's number; if it was the last one assigned, it is assigned again next."""
    row = session.scalar(select(NumberGivenRow).filter_by(decision_id=decision.id))
    if row is None:
        return
    # After an annulment a signed sheet may bear the number, and is still to be entered.
    if not decision.is_on_paper:
        series = NumberSeries(row.province_id, row.year, row.symbol)
        update_if_last = update(DecisionNumberRow).filter_by(**asdict(series), last_number=row.number)
        session.execute(update_if_last.values(last_number=_at_least_floor(row.number - 1)))
    session.delete(row)


def peek_next_number(session: Session, series: NumberSeries) -> int:
    last_number = read_last_number_of_series(session, series)
    query = select(NumberGivenRow.number).filter_by(**asdict(series))
    taken_numbers = {*session.scalars(query.where(NumberGivenRow.number > last_number))}
    return next(number for number in count(last_number + 1) if number not in taken_numbers)


def set_next_number_of_series(session: Session, series: NumberSeries, number: int) -> None:
    """Make ``number`` the next number of the series; raise NumberTaken if it was already assigned."""
    series_key = asdict(series)
    insert_if_absent(session, DecisionNumberRow, **series_key, last_number=0)
    session.execute(update(DecisionNumberRow).filter_by(**series_key).values(last_number=number - 1, floor=number - 1))
    # Checked after the update, whose row lock keeps others from giving a number meanwhile.
    if session.get(NumberGivenRow, (*series_key.values(), number)):
        raise errors.NumberTaken(number=format_decision_number(number, series.symbol))


def keep_numbers_taken(session: Session, series: NumberSeries, last_number: int) -> None:
    """Keep the series above ``last_number``, up to which its numbers stand on papers that the database has lost."""
    insert_if_absent(session, DecisionNumberRow, **asdict(series), last_number=0)
    update_series = update(DecisionNumberRow).filter_by(**asdict(series))
    session.execute(update_series.values(floor=_at_least_floor(last_number)))
    session.execute(update_series.where(DecisionNumberRow.last_number < last_number).values(last_number=last_number))


def set_last_number(session: Session, series: NumberSeries, last_number: int) -> None:
    session.execute(
        update(DecisionNumberRow).filter_by(**asdict(series)).values(last_number=_at_least_floor(last_number))
    )


def _at_least_floor(number: int) -> ColumnElement[int]:
    return case((DecisionNumberRow.floor > number, DecisionNumberRow.floor), else_=number)


def continue_series_from_highest(session: Session, series: NumberSeries, minimum: int = 0) -> None:
    """Continue the series from its highest number, since papers are often entered out of order."""
    highest_number_query = select(func.max(NumberGivenRow.number)).filter_by(**asdict(series))
    set_last_number(session, series, max(minimum, session.scalar(highest_number_query) or 0))


def read_last_number_of_series(session: Session, series: NumberSeries) -> int:
    query = select(DecisionNumberRow.last_number).filter_by(**asdict(series))
    return session.scalar(query) or 0


def allocate_number(session: Session, series: NumberSeries, holder_id: str, requested_number: int = 0) -> int:
    """Give ``holder_id`` the requested or next free number, unless it has one; raise NumberTaken.

    The series continues from that number or from its floor. A rollback frees the number, so a failure leaves no gap.
    """
    series_key = asdict(series)
    insert_if_absent(session, DecisionNumberRow, **series_key, last_number=0)
    update_series = update(DecisionNumberRow).filter_by(**series_key)
    # Write before reading, so that concurrent callers wait at the row lock.
    increment = update_series.values(last_number=DecisionNumberRow.last_number + 1).returning(
        DecisionNumberRow.last_number
    )
    next_number = session.execute(increment).scalar_one()

    number = requested_number or next_number
    while not insert_if_absent(session, NumberGivenRow, **series_key, number=number, decision_id=holder_id):
        holder_query = select(NumberGivenRow.number).filter_by(decision_id=holder_id)
        if (existing_number := session.scalar(holder_query)) is not None:
            number = existing_number
            break
        if requested_number:
            raise errors.NumberTaken(number=format_decision_number(number, series.symbol))
        number += 1

    if number != next_number:
        set_last_number(session, series, number)
    return number

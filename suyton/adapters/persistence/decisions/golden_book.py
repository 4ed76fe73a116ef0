"""Golden-book numbers: one series for each province and year, one number for each certificate."""

from collections.abc import Iterator, Sequence
from dataclasses import asdict, replace
from datetime import date
from itertools import count, islice

from sqlalchemy import delete, insert, or_, select, update
from sqlalchemy.orm import Session

from suyton.adapters.persistence.audit.log import insert_if_absent
from suyton.adapters.persistence.decisions.reserved_numbers import take_reserved_golden_numbers
from suyton.adapters.persistence.decisions.signing import NumberSeries, read_last_number_of_series
from suyton.adapters.persistence.tables.cases import DecisionNumberRow, DecisionRow, NumberGivenRow
from suyton.domain.decision.decision import GOLDEN_BOOK_SERIES, Decision, DecisionKind, format_decision_number
from suyton.domain.decision.issue import get_decision_date
from suyton.domain.decision.procedure import DecisionStage
from suyton.domain.errors import DomainError, NumberTaken
from suyton.domain.procedure import Step


def assign_or_free_golden_numbers(session: Session, step: Step[Decision], before: Decision | None) -> Step[Decision]:
    """Assign or free golden-book numbers when a decision gains or loses its number.

    A decision that is dated into another year moves to that year's series. Return the step with the
    numbers that were given.

    Raises:
        NumberTaken: the first number that the clerk typed belongs to another certificate.
    """
    decision = step.state
    old = _find_golden_book_series(before)
    new = _find_golden_book_series(decision)
    if old == new:
        return step
    if before is not None and old is not None:
        _release_golden_numbers(session, old, before)
    if new is None:
        return step
    last = _lock_number_series(session, new)
    reserved = take_reserved_golden_numbers(session, decision, new.year) if old is None else []
    if old is None:
        numbers = reserved or _choose_golden_numbers(session, new, decision, last)
    else:
        numbers = _choose_numbers_in_other_year(session, new, decision, last)
    # Papers are often entered after later ones, and so are lost decisions, so neither moves the series back.
    _set_last_number(session, new, max(last, numbers[-1]) if decision.is_on_paper or reserved else numbers[-1])
    given = dict(zip((one.nomination_id for one in decision.standing), numbers, strict=True))
    rows = [
        {**asdict(new), "number": number, "decision_id": _join_decision_nomination_ids(decision, nomination_id)}
        for nomination_id, number in given.items()
    ]
    session.execute(insert(NumberGivenRow), rows)
    recipients = tuple(replace(one, golden_number=given.get(one.nomination_id, 0)) for one in decision.recipients)
    span = " - ".join(map(str, dict.fromkeys((numbers[0], numbers[-1]))))
    entry = replace(step.entry, facts={**step.entry.facts, "golden_number": span})
    return Step(replace(decision, recipients=recipients), entry)


def peek_next_golden_number(session: Session, series: NumberSeries) -> int:
    last = read_last_number_of_series(session, series)
    return next(_iter_free_numbers(session, series, _find_last_number_including_legacy(session, series, last) + 1))


def _find_golden_book_series(decision: Decision | None) -> NumberSeries | None:
    if decision is None or decision.kind is not DecisionKind.GRANT or not decision.stage.has_number:
        return None
    return NumberSeries(decision.province_id, get_decision_date(decision).year, GOLDEN_BOOK_SERIES)


def _join_decision_nomination_ids(decision: Decision, nomination_id: str) -> str:
    return f"{decision.id}:{nomination_id}"


def _choose_golden_numbers(session: Session, series: NumberSeries, decision: Decision, last: int) -> Sequence[int]:
    """Choose golden-book numbers, starting at the number that the clerk typed, or else after ``last``."""
    typed = decision.standing[0].golden_number
    numbers = [*islice(_iter_free_numbers(session, series, typed or last + 1), decision.names)]
    if typed and numbers[0] != typed:
        refusal: DomainError = NumberTaken(number=format_decision_number(typed, series.symbol))
        refusal.concerns = ("golden_number",)
        raise refusal
    return numbers


def _choose_numbers_in_other_year(
    session: Session, series: NumberSeries, decision: Decision, last: int
) -> Sequence[int]:
    """Reuse the certificates' old numbers if all are free and above ``last``; otherwise take the next free ones."""
    old_numbers = [one.golden_number or position for position, one in enumerate(decision.standing, 1)]
    if min(old_numbers) > last and not _list_taken_numbers(session, series, last + 1).intersection(old_numbers):
        return old_numbers
    return [*islice(_iter_free_numbers(session, series, last + 1), decision.names)]


def _iter_free_numbers(session: Session, series: NumberSeries, first: int) -> Iterator[int]:
    taken = _list_taken_numbers(session, series, first)
    return (number for number in count(first) if number not in taken)


def _list_taken_numbers(session: Session, series: NumberSeries, first: int) -> set[int]:
    query = select(NumberGivenRow.number).filter_by(**asdict(series))
    return {*session.scalars(query.where(NumberGivenRow.number >= first))}


def _lock_number_series(session: Session, series: NumberSeries) -> int:
    """Lock the series until the transaction ends, and return its last number."""
    insert_if_absent(session, DecisionNumberRow, **asdict(series), last=0)
    locking = update(DecisionNumberRow).filter_by(**asdict(series))
    locking = locking.values(last=DecisionNumberRow.last)
    last = session.execute(locking.returning(DecisionNumberRow.last)).scalar_one()
    return _find_last_number_including_legacy(session, series, last)


def _find_last_number_including_legacy(session: Session, series: NumberSeries, last: int) -> int:
    """Return ``last``, or the highest golden-book number that an earlier version used without storing it.

    Earlier versions stored no number unless the clerk typed one, and such a decision's certificates count from 1.
    """
    row = DecisionRow
    in_year = row.dated_on.between(date(series.year, 1, 1), date(series.year, 12, 31))
    longer = select(row.state).where(
        row.province_id == series.province_id,
        row.kind == DecisionKind.GRANT,
        row.stage.in_([stage for stage in DecisionStage if stage.has_number]),
        or_(in_year, row.dated_on.is_(None)),
        row.names > last,
    )
    unlisted = (one for one in session.scalars(longer) if not one.standing[0].golden_number)
    return max((one.names for one in unlisted if _find_golden_book_series(one) == series), default=last)


def _release_golden_numbers(session: Session, series: NumberSeries, decision: Decision) -> None:
    """Free a decision's numbers, and rewind the series if they were the last ones assigned."""
    numbers = [one.golden_number for one in decision.standing if one.golden_number]
    last = _lock_number_series(session, series)
    # Earlier versions entered a number under the nomination's id alone.
    ids = [one.nomination_id for one in decision.standing]
    holders = [*ids, *(_join_decision_nomination_ids(decision, one) for one in ids)]
    held = NumberGivenRow.number.in_(numbers) & NumberGivenRow.decision_id.in_(holders)
    session.execute(delete(NumberGivenRow).filter_by(**asdict(series)).where(held))
    if last in numbers:
        _set_last_number(session, series, min(numbers) - 1)


def _set_last_number(session: Session, series: NumberSeries, last: int) -> None:
    session.execute(update(DecisionNumberRow).filter_by(**asdict(series)).values(last=last))

"""The numbers of decisions that the database has lost. A sealed PDF bears them, so no other decision may get them.

A lost decision may have to be drafted again under a new id. So a reservation is held by the decision's kind and
recipients, and only a decision with the same ones gets the numbers back. Of several reservations it gets the lowest.
"""

from hashlib import sha256

from sqlalchemy import func, select, update
from sqlalchemy.orm import Session

from suyton.adapters.persistence.audit.log import insert_if_absent
from suyton.adapters.persistence.tables.audit_log import EntryRow, LostActRow, match_chains_and_tags
from suyton.adapters.persistence.tables.cases import DecisionNumberRow, NumberGivenRow
from suyton.domain.authority import Role
from suyton.domain.decision.decision import GOLDEN_BOOK_SERIES, Decision
from suyton.domain.decision.issue import get_decision_date
from suyton.domain.decision.procedure import (
    NUMBER_RELEASED,
    NUMBERED,
    RENUMBERED,
    SENT_BACK,
    SIGNED,
    SIGNED_FILE_HANDED_IN,
    DecisionAct,
    DecisionStage,
)
from suyton.domain.errors import StepMissing, build_acts_lost_error

_NUMBER_CHANGES = {RENUMBERED: DecisionAct.RENUMBER, NUMBER_RELEASED: DecisionAct.RELEASE_NUMBER}


def check_numbering_allowed(session: Session, decision: Decision) -> None:
    """Raise StaleRevision while a loss of acts awaits its repair, because not every lost number may be known yet."""
    if session.scalar(select(LostActRow.hash).filter_by(accepted_at=None).limit(1)):
        raise build_acts_lost_error(decision.chain)


def check_lost_steps_repeated(session: Session, before: DecisionStage | None, decision: Decision) -> None:
    """Raise StepMissing if the decision would get its number or its seal, although a lost act had stopped that."""
    match before, decision.stage:
        case DecisionStage.SIGNED, DecisionStage.NUMBERED:
            role = decision.signer_role
            acts = {SENT_BACK: DecisionAct.SEND_BACK}
            outdated_by = [SIGNED, SIGNED_FILE_HANDED_IN]
        case DecisionStage.NUMBERED, DecisionStage.ISSUED:
            role = Role.RECORDS_CLERK
            acts = _NUMBER_CHANGES
            outdated_by = [NUMBERED, *_NUMBER_CHANGES]
        case _:
            return
    since = select(func.max(EntryRow.at)).where(match_chains_and_tags([decision.chain], outdated_by)).scalar_subquery()
    lost = select(LostActRow.tag).filter_by(chain=decision.chain).order_by(LostActRow.at)
    if tag := session.scalar(lost.where(LostActRow.tag.in_(acts), LostActRow.at > since)):
        raise StepMissing(act=acts[tag], role=role)


def reserve_numbers(session: Session, lost: Decision) -> None:
    """Reserve a lost decision's number and its golden-book numbers where they are free, and go on above them."""
    holder = _name_holder(lost)
    year = get_decision_date(lost).year
    numbers = [(lost.symbol, _parse_number(lost), "")]
    numbers += [
        (GOLDEN_BOOK_SERIES, one.golden_number, one.nomination_id) for one in lost.standing if one.golden_number
    ]
    for symbol, number, nomination_id in numbers:
        series = {"province_id": lost.province_id, "year": year, "symbol": symbol}
        insert_if_absent(session, DecisionNumberRow, **series, last=0)
        session.execute(
            update(DecisionNumberRow).filter_by(**series).where(DecisionNumberRow.last < number).values(last=number)
        )
        insert_if_absent(
            session, NumberGivenRow, **series, number=number, decision_id=f"{holder}{year}/{number}:{nomination_id}"
        )


def is_number_taken(session: Session, decision: Decision) -> bool:
    """Return whether another decision has this decision's number, or a reservation of it."""
    series = decision.province_id, get_decision_date(decision).year, decision.symbol
    given = session.get(NumberGivenRow, (*series, _parse_number(decision)))
    return (
        given is not None
        and given.decision_id != decision.id
        and not given.decision_id.startswith(_name_holder(decision))
    )


def find_reserved_number(session: Session, decision: Decision, year: int) -> int:
    """Return the number that is reserved for the decision in this year, or 0."""
    return next((one.number for one in _list_reservations(session, decision, year, decision.symbol)), 0)


def take_reserved_number(session: Session, decision: Decision, year: int, requested: int) -> int:
    """End the decision's reservation and return its number; return 0 if the clerk has requested another."""
    for one in _list_reservations(session, decision, year, decision.symbol):
        if requested in {0, one.number}:
            _end_reservations(session, [one])
            return one.number
    return 0


def take_reserved_golden_numbers(session: Session, decision: Decision, year: int) -> list[int]:
    """End the reservations of the decision's certificates and return their numbers, unless the clerk typed others."""
    highest_first = reversed(_list_reservations(session, decision, year, GOLDEN_BOOK_SERIES))
    holder = _name_holder(decision)
    lowest = {one.decision_id.removeprefix(holder).partition(":")[2]: one for one in highest_first}
    rows = [lowest[one.nomination_id] for one in decision.standing if one.nomination_id in lowest]
    if len(rows) < len(decision.standing) or decision.standing[0].golden_number not in {0, rows[0].number}:
        return []
    _end_reservations(session, rows)
    return [one.number for one in rows]


def _list_reservations(session: Session, decision: Decision, year: int, symbol: str) -> list[NumberGivenRow]:
    series = select(NumberGivenRow).filter_by(province_id=decision.province_id, year=year, symbol=symbol)
    held = series.where(NumberGivenRow.decision_id.startswith(_name_holder(decision)))
    return [*session.scalars(held.order_by(NumberGivenRow.number))]


def _end_reservations(session: Session, rows: list[NumberGivenRow]) -> None:
    for one in rows:
        session.delete(one)
    session.flush()


def _name_holder(decision: Decision) -> str:
    """Return the prefix of the `decision_id` of the decision's reservations."""
    recipients = " ".join(sorted(one.nomination_id for one in decision.standing))
    return f"lost:{decision.kind.value}:{sha256(recipients.encode()).hexdigest()}:"


def _parse_number(decision: Decision) -> int:
    return int(decision.number.partition("/")[0])

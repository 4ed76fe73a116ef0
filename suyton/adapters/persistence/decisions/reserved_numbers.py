"""The numbers of decisions that the database has lost. A sealed PDF bears them, so no other decision may get them.

A lost decision may have to be drafted again under a new id. So a reservation is held by the decision's kind and
recipients, and only a decision with the same ones gets the numbers back.
"""

from hashlib import sha256

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.audit.log import insert_if_absent
from suyton.adapters.persistence.tables.audit_log import LostActRow
from suyton.adapters.persistence.tables.cases import NumberGivenRow
from suyton.domain.decision.decision import GOLDEN_BOOK_SERIES, Decision
from suyton.domain.decision.issue import get_decision_date
from suyton.domain.errors import build_acts_lost_error


def check_numbering_allowed(session: Session, decision: Decision) -> None:
    """Raise StaleRevision while a loss of acts awaits its repair, because not every lost number may be known yet."""
    if session.scalar(select(LostActRow.hash).filter_by(accepted_at=None).limit(1)):
        raise build_acts_lost_error(decision.chain)


def reserve_numbers(session: Session, lost: Decision) -> None:
    """Reserve a lost decision's number and its golden-book numbers, where they are free."""
    numbers = [(lost.symbol, _parse_number(lost), _name_holder(lost))]
    certificates = zip(lost.standing, _name_golden_holders(lost), strict=True)
    numbers += [(GOLDEN_BOOK_SERIES, one.golden_number, holder) for one, holder in certificates if one.golden_number]
    series = {"province_id": lost.province_id, "year": get_decision_date(lost).year}
    for symbol, number, holder in numbers:
        insert_if_absent(session, NumberGivenRow, **series, symbol=symbol, number=number, decision_id=holder)


def is_number_taken(session: Session, decision: Decision) -> bool:
    """Return whether another decision has this decision's number, or a reservation of it."""
    series = decision.province_id, get_decision_date(decision).year, decision.symbol
    given = session.get(NumberGivenRow, (*series, _parse_number(decision)))
    return given is not None and given.decision_id not in {decision.id, _name_holder(decision)}


def find_reserved_number(session: Session, decision: Decision, year: int) -> int:
    """Return the number that is reserved for the decision in this year, or 0."""
    query = select(NumberGivenRow.number).filter_by(decision_id=_name_holder(decision), year=year)
    return session.scalar(query) or 0


def take_reserved_number(session: Session, decision: Decision, year: int, requested: int) -> int:
    """End the decision's reservation and return its number, unless the clerk has requested another."""
    reserved = find_reserved_number(session, decision, year)
    if not reserved or requested not in {0, reserved}:
        return requested
    session.execute(delete(NumberGivenRow).filter_by(decision_id=_name_holder(decision)))
    return reserved


def take_reserved_golden_numbers(session: Session, decision: Decision, year: int) -> list[int]:
    """End the reservations of the decision's certificates and return their numbers, unless the clerk typed others."""
    holders = _name_golden_holders(decision)
    is_reserved = NumberGivenRow.decision_id.in_(holders) & (NumberGivenRow.year == year)
    reserved = dict(session.execute(select(NumberGivenRow.decision_id, NumberGivenRow.number).where(is_reserved)).all())
    if len(reserved) < len(holders) or decision.standing[0].golden_number not in {0, reserved[holders[0]]}:
        return []
    session.execute(delete(NumberGivenRow).where(is_reserved))
    return [reserved[one] for one in holders]


def _name_holder(decision: Decision) -> str:
    recipients = " ".join(sorted(one.nomination_id for one in decision.standing))
    return f"lost:{decision.kind.value}:{sha256(recipients.encode()).hexdigest()}"


def _name_golden_holders(decision: Decision) -> list[str]:
    holder = _name_holder(decision)
    return [f"{holder}:{one.nomination_id}" for one in decision.standing]


def _parse_number(decision: Decision) -> int:
    return int(decision.number.partition("/")[0])

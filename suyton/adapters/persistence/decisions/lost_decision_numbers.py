"""The numbers of decisions that the database has lost. A sealed PDF bears them, so no other decision may get them.

A lost decision may have to be drafted again under a new id. So a reservation is held by the decision's kind and
recipients, and only a decision with the same ones gets the numbers back. Of several reservations it gets the lowest.
If the nominations were lost too, they may get other ids. The clerk can then type the number, if the names are the same.
"""

from dataclasses import asdict
from hashlib import sha256

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.decisions.number_series import NumberSeries, keep_numbers_taken
from suyton.adapters.persistence.decisions.unconfirmed_series import list_series_behind_restore
from suyton.adapters.persistence.inserts import insert_if_absent
from suyton.adapters.persistence.tables.audit_log import EntryRow, LostActRow, match_chains_and_tags
from suyton.adapters.persistence.tables.cases import NumberGivenRow
from suyton.domain.decision.issuing.paper import get_decision_date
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
from suyton.domain.decision.state import GOLDEN_BOOK_SERIES, Decision, format_decision_number
from suyton.domain.errors import NextNumberUnconfirmed, NumberMissing, NumberTaken, StepMissing, build_acts_lost_error
from suyton.domain.record.identity import build_plain_name_key
from suyton.domain.roles_and_permissions import Role

RESERVATION_PREFIX = "lost:"

_NUMBER_CHANGES = {RENUMBERED: DecisionAct.RENUMBER, NUMBER_RELEASED: DecisionAct.RELEASE_NUMBER}


def check_numbering_allowed(session: Session, decision: Decision) -> None:
    """Raise StaleRevision or NextNumberUnconfirmed while not every lost number is known."""
    if session.scalar(select(LostActRow.hash).filter_by(accepted_at=None).limit(1)):
        raise build_acts_lost_error(decision.chain)
    if list_series_behind_restore(session, decision.province_id):
        raise NextNumberUnconfirmed(variant="restored")


def check_lost_steps_repeated(session: Session, stage_before: DecisionStage | None, decision: Decision) -> None:
    """Raise StepMissing if an act that was lost in a database restore must be repeated before numbering or issue."""
    match stage_before, decision.stage:
        case DecisionStage.SIGNED, DecisionStage.NUMBERED:
            role = decision.signer_role
            acts_by_tag = {SENT_BACK: DecisionAct.SEND_BACK}
            superseding_tags = [SIGNED, SIGNED_FILE_HANDED_IN]
        case DecisionStage.NUMBERED, DecisionStage.ISSUED:
            role = Role.RECORDS_CLERK
            acts_by_tag = _NUMBER_CHANGES
            superseding_tags = [NUMBERED, *_NUMBER_CHANGES]
        case _:
            return

    superseded_at_query = (
        select(func.max(EntryRow.at)).where(match_chains_and_tags([decision.chain], superseding_tags)).scalar_subquery()
    )
    lost_tags_query = select(LostActRow.tag).filter_by(chain=decision.chain).order_by(LostActRow.at)
    if lost_tag := session.scalar(
        lost_tags_query.where(LostActRow.tag.in_(acts_by_tag), LostActRow.at > superseded_at_query)
    ):
        raise StepMissing(act=acts_by_tag[lost_tag], role=role)


def reserve_numbers(session: Session, lost_decision: Decision) -> None:
    """Reserve a lost decision's number and its golden-book numbers where they are free, and go on above them."""
    holder_prefix = _build_holder_prefix(lost_decision)
    year = get_decision_date(lost_decision).year
    # The decision's own number has no nomination, and holds the hash of the names instead.
    symbols_numbers_and_case_ids = [(lost_decision.symbol, _parse_number(lost_decision), _hash_names(lost_decision))]
    symbols_numbers_and_case_ids += [
        (GOLDEN_BOOK_SERIES, recipient.golden_number, recipient.nomination_id)
        for recipient in lost_decision.current_recipients
        if recipient.golden_number
    ]

    for symbol, number, nomination_id in symbols_numbers_and_case_ids:
        series = NumberSeries(lost_decision.province_id, year, symbol)
        keep_numbers_taken(session, series, number)
        insert_if_absent(
            session,
            NumberGivenRow,
            **asdict(series),
            number=number,
            decision_id=f"{holder_prefix}{year}/{number}:{nomination_id}",
        )


def mark_last_number_unknown(session: Session, series: NumberSeries) -> None:
    """Record that a past year's series may have lost numbers. The mark is a reservation of the number 0."""
    holder_id = f"{RESERVATION_PREFIX}{series.province_id}:{series.year}:{series.symbol}"
    insert_if_absent(session, NumberGivenRow, **asdict(series), number=0, decision_id=holder_id)


def is_last_number_unknown(session: Session, series: NumberSeries) -> bool:
    return session.get(NumberGivenRow, (series.province_id, series.year, series.symbol, 0)) is not None


def is_number_taken(session: Session, decision: Decision) -> bool:
    """Return whether another decision has this decision's number, or a reservation of it."""
    series = decision.province_id, get_decision_date(decision).year, decision.symbol
    row = session.get(NumberGivenRow, (*series, _parse_number(decision)))
    return (
        row is not None
        and row.decision_id != decision.id
        and not row.decision_id.startswith(_build_holder_prefix(decision))
    )


def find_reserved_number(session: Session, decision: Decision, year: int) -> int:
    """Return the number that is reserved for the decision in this year, or 0."""
    return next((row.number for row in _list_reservations(session, decision, year, decision.symbol)), 0)


def take_reserved_number(session: Session, decision: Decision, year: int, requested_number: int) -> int:
    """End the decision's reservation and return its number; return 0 if the clerk has requested another."""
    for row in _list_reservations(session, decision, year, decision.symbol):
        if requested_number in {0, row.number}:
            _end_reservations(session, [row])
            return row.number
    if requested_number:
        _release_for_same_names(session, decision, year, requested_number)
    else:
        _check_no_reservation_for_same_names(session, decision, year)
    return 0


def _check_no_reservation_for_same_names(session: Session, decision: Decision, year: int) -> None:
    """Raise NumberMissing if this may be a lost decision with new nominations, which only the clerk can tell."""
    series = select(NumberGivenRow.number).filter_by(
        province_id=decision.province_id, year=year, symbol=decision.symbol
    )
    if number := session.scalar(series.where(NumberGivenRow.decision_id.endswith(_hash_names(decision))).limit(1)):
        raise NumberMissing(variant="same_names", number=format_decision_number(number, decision.symbol))


def _release_for_same_names(session: Session, decision: Decision, year: int, number: int) -> None:
    """Free a lost decision's numbers for one with its names; raise NumberTaken if they are reserved for others."""
    row = session.get(NumberGivenRow, (decision.province_id, year, decision.symbol, number))
    if row is None or not row.decision_id.startswith(RESERVATION_PREFIX):
        return
    holder_prefix, _, names_hash = row.decision_id.rpartition(f"{year}/{number}:")
    if names_hash != _hash_names(decision):
        raise NumberTaken(number=format_decision_number(number, decision.symbol), variant="reserved")

    golden_book = select(NumberGivenRow).filter_by(
        province_id=decision.province_id, year=year, symbol=GOLDEN_BOOK_SERIES
    )
    golden_rows = session.scalars(golden_book.where(NumberGivenRow.decision_id.startswith(holder_prefix)))
    _end_reservations(session, [row, *golden_rows])


def take_reserved_golden_numbers(session: Session, decision: Decision, year: int) -> list[int]:
    """End the reservations of the decision's certificates and return their numbers, unless the clerk typed others."""
    reservations_highest_first = reversed(_list_reservations(session, decision, year, GOLDEN_BOOK_SERIES))
    holder_prefix = _build_holder_prefix(decision)
    # A reservation's `decision_id` is "<holder_prefix><year>/<number>:<nomination id>".
    # If a nomination has several reservations, the lowest number comes last and overwrites the others.
    reservations_by_nomination_id = {
        reservation.decision_id.removeprefix(holder_prefix).partition(":")[2]: reservation
        for reservation in reservations_highest_first
    }
    reservations = [
        reservations_by_nomination_id[recipient.nomination_id]
        for recipient in decision.current_recipients
        if recipient.nomination_id in reservations_by_nomination_id
    ]

    if len(reservations) < len(decision.current_recipients):
        return []  # every recipient needs a reservation
    typed_number = decision.current_recipients[0].golden_number  # 0 unless the clerk typed one
    if typed_number not in {0, reservations[0].number}:
        return []
    _end_reservations(session, reservations)
    return [reservation.number for reservation in reservations]


def _list_reservations(session: Session, decision: Decision, year: int, symbol: str) -> list[NumberGivenRow]:
    series = select(NumberGivenRow).filter_by(province_id=decision.province_id, year=year, symbol=symbol)
    query = series.where(NumberGivenRow.decision_id.startswith(_build_holder_prefix(decision)))
    return [*session.scalars(query.order_by(NumberGivenRow.number))]


def _end_reservations(session: Session, rows: list[NumberGivenRow]) -> None:
    for row in rows:
        session.delete(row)
    session.flush()


def _build_holder_prefix(decision: Decision) -> str:
    """Return the prefix of the `decision_id` of the decision's reservations."""
    recipients = " ".join(sorted(recipient.nomination_id for recipient in decision.current_recipients))
    return f"{RESERVATION_PREFIX}{decision.kind.value}:{sha256(recipients.encode()).hexdigest()}:"


def _hash_names(decision: Decision) -> str:
    name_keys = sorted(build_plain_name_key(recipient.honoured_name) for recipient in decision.current_recipients)
    return sha256("\n".join([decision.kind.value, decision.award_id, *name_keys]).encode()).hexdigest()


def _parse_number(decision: Decision) -> int:
    return int(decision.number.partition("/")[0])

"""What the book seals of the register: one sum over the rows that are the subject of a chain.

The rows are read back as the database keeps them, when an entry is written and when the book is
verified. So a state that nobody has touched keeps its sum, whatever fields its class is given later.
"""

from collections.abc import Iterable, Mapping
from typing import Any

from sqlalchemy import (
    JSON,
    BindParameter,
    ColumnElement,
    Select,
    bindparam,
    literal,
    select,
    type_coerce,
)
from sqlalchemy.orm import InstrumentedAttribute, Session

from suyton.domain.audit import canonical_sum
from suyton.persistence.tables.ballots import BallotRow
from suyton.persistence.tables.base import Structured
from suyton.persistence.tables.bodies import (
    AccountRow,
    AppointmentRow,
    AssignmentRow,
    ExemplarRow,
    HandoverRow,
    MovementRow,
    OwnPapersRow,
    UnitEndingRow,
    UnitNameRow,
)
from suyton.persistence.tables.cases import DecisionRow, NominationRow, RoundRow, SittingRow
from suyton.persistence.tables.records import ClosedYearRow, FactRow
from suyton.persistence.tables.rules import OwnRulesRow
from suyton.persistence.tables.signing import CertificateRow
from suyton.persistence.tables.subscriptions import SubscriptionRow

Column = InstrumentedAttribute[Any]

_KEPT: dict[str, dict[Column, tuple[Column, ...]]] = {
    "nomination": {NominationRow.id: (NominationRow.state,)},
    "round": {RoundRow.id: (RoundRow.state,)},
    "sitting": {SittingRow.id: (SittingRow.state,)},
    "decision": {DecisionRow.id: (DecisionRow.state,)},
    "ballot": {BallotRow.id: ()},
    "subject": {FactRow.subject_id: (), ClosedYearRow.subject_id: ()},
    "unit": {UnitNameRow.unit_id: (), UnitEndingRow.unit_id: ()},
    "assignment": {AssignmentRow.id: ()},
    "movement": {MovementRow.id: (MovementRow.state,)},
    "exemplar": {ExemplarRow.id: (ExemplarRow.state,)},
    "certificate": {CertificateRow.fingerprint: ()},
    "subscription": {SubscriptionRow.id: (SubscriptionRow.state,)},
    "province": {
        OwnRulesRow.province_id: (),
        OwnPapersRow.province_id: (),
        HandoverRow.province_id: (),
    },
    "account": {
        AccountRow.id: (
            AccountRow.login,
            AccountRow.name,
            AccountRow.active,
            AccountRow.closes_at,
        ),
        AppointmentRow.account_id: (),
    },
}
"""For each kind of chain: the column that names its subject, and what of those rows is sealed (all
that they have, where nothing is named). A bloc's chain says in its own words who leads it, and the
chain of whoever is absent, who stands in for them."""


def _rows(noun: str, key: Column, sealed: tuple[Column, ...]) -> Select[Any]:
    columns = [column.expression for column in sealed] or key.class_.__table__.columns
    chain = literal(f"{noun}:").concat(key).label("of_chain")
    subjects: BindParameter[str] = bindparam("subjects", expanding=True)
    rows = select(chain, *map(_as_kept, columns)).where(key.in_(subjects))
    return rows.where(AppointmentRow.in_place_of == "") if key.class_ is AppointmentRow else rows


def _as_kept(column: ColumnElement[Any]) -> ColumnElement[Any]:
    """A value of the domain as the JSON that stands for it."""
    is_value = isinstance(column.type, Structured)
    return type_coerce(column, JSON).label(column.key) if is_value else column


# Statements are made once: making one anew costs more than having it done.
_ROWS = {
    noun: tuple(_rows(noun, *kept) for kept in tables.items()) for noun, tables in _KEPT.items()
}

SUBJECTS = (
    *(
        select(literal(f"{noun}:").concat(key).label("chain"))
        for noun, tables in _KEPT.items()
        for key in tables
        if noun != "account"  # one that came with the province's file has none before its first act
    ),
    select(literal("account:").concat(AppointmentRow.in_place_of).label("chain")).where(
        AppointmentRow.in_place_of != ""
    ),
)
"""The chains that there must be, since their subjects are there."""


def state_sums(session: Session, chains: Iterable[str]) -> dict[str, str]:
    """The sum over the subject of each chain as it stands now; none where nothing is kept of it."""
    found: dict[str, list[Mapping[str, Any]]] = {}
    for noun, subjects in subjects_of(chains).items():
        for statement in _ROWS.get(noun, ()):
            for row in session.execute(statement, {"subjects": subjects}).mappings():
                # What is empty is left out, so that a column added later changes nothing.
                kept = {name: value for name, value in row.items() if value}
                found.setdefault(kept.pop("of_chain"), []).append(kept)
    return {chain: sum_over(rows) for chain, rows in found.items()}


def sum_of_state(kept: object) -> str:
    """Return what :func:`state_sums` gives for a case whose state the database keeps as this JSON."""
    return sum_over([{"state": kept}])


def sum_over(rows: Iterable[Mapping[str, Any]]) -> str:
    """The sum over what is kept of one subject, row by row."""
    return canonical_sum(sorted(map(canonical_sum, rows)))


def subjects_of(chains: Iterable[str]) -> dict[str, list[str]]:
    """The ids of what the chains are about, by its noun."""
    found: dict[str, list[str]] = {}
    for chain in chains:
        noun, _, subject = chain.partition(":")
        found.setdefault(noun, []).append(subject)
    return found

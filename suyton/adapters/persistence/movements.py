"""Emulation movements. Each act and its audit entry are written in one transaction."""

from collections.abc import Iterable, Iterator
from datetime import date, datetime

from sqlalchemy import select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.as_of import past_state_query
from suyton.adapters.persistence.audit_log import (
    Concern,
    append_entry,
    drop_task,
    find_receipt_by_key,
    insert_notice,
    lock_chain,
    replace_tasks,
)
from suyton.adapters.persistence.organisation_queries import read_provinces, units_under
from suyton.adapters.persistence.tables.bodies import MovementRow
from suyton.adapters.persistence.tables.cases import NominationRow
from suyton.adapters.persistence.transactions import Queries, require_found
from suyton.adapters.persistence.unit_histories import histories
from suyton.domain.audit import Receipt
from suyton.domain.authority import Role
from suyton.domain.calendar import HANOI
from suyton.domain.movement.movement import Movement, MovementStage, OnMovement, awaited_tasks
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.rules.terms import CommendationKind
from suyton.ports import Notice


def invitations(movement: Movement, unit_ids: Iterable[str], at: datetime) -> Iterator[Notice]:
    """Yield a notice for each unit that it may join the movement, and until when."""
    facts = {"title": movement.name, "until": movement.ends_on.isoformat()}
    for unit_id in unit_ids:
        key = f"{movement.chain}:movement_launched:{unit_id}"
        whom = Role.UNIT_OFFICER, unit_id
        yield Notice(key, *whom, movement.chain, "movement_launched", at, facts=facts)


def _units(session: Session, movement: Movement, at: datetime) -> Iterator[str]:
    """List the units of the movement's province that have not ended."""
    units, day = histories(session), at.astimezone(HANOI).date()
    for unit_id in units_under(session, read_provinces(session), movement.province_id):
        if units.of(unit_id).is_active_on(day):
            yield unit_id


def _list_nominated(session: Session, movement: Movement) -> set[str]:
    """Return the units that have nominated themselves for the movement."""
    state = NominationRow.state
    found = select(NominationRow.unit_id).where(
        NominationRow.year >= movement.begins_on.year,
        NominationRow.kind == CommendationKind.MOVEMENT,
        state["achievement_id"].as_string() == movement.id,
        NominationRow.honoured_name == NominationRow.unit_name,
    )
    return set(session.scalars(found))


def find_movement(session: Session, case: Nomination) -> Movement | None:
    """Find the movement for which a unit nominates itself with this case."""
    if case.kind is not CommendationKind.MOVEMENT or case.honoured_id != case.unit_id:
        return None
    return session.scalar(select(MovementRow.state).where(MovementRow.id == case.achievement_id))


def note_nominated(session: Session, case: Nomination) -> None:
    """Delete a unit's task to submit a dossier for a movement, now that it has."""
    movement = find_movement(session, case)
    if movement and movement.award_for(case.unit_id):
        drop_task(session, movement.chain, case.unit_id, "")


class Movements(Queries):
    """Stores movements. Repeating an idempotency key returns the same receipt."""

    def every(self, on: date | None = None) -> tuple[Movement, ...]:
        """List all movements, latest end first, optionally as of the end of a day."""
        found = self._list(past_state_query(MovementRow, on))
        return tuple(sorted(found, key=lambda one: (one.ends_on, one.id), reverse=True))

    def movement(self, movement_id: str, on: date | None = None) -> Movement:
        query = past_state_query(MovementRow, on).where(MovementRow.id == movement_id)
        found: Movement | None = self._find(query)
        return require_found(found, "movement", movement_id)

    def do(
        self, case: Movement, request: OnMovement, key: str, at: datetime, rulebook: Rulebook
    ) -> Receipt:
        """Apply an act to the stored movement, or to ``case`` if the act creates it."""
        request = request.with_content_sum()
        act = request.to_act(key, at)
        (tag,) = request.tags
        with self._transactions.write() as session:
            head = lock_chain(session, case.chain)
            if receipt := find_receipt_by_key(session, case.chain, tag, act):
                return receipt
            row = session.get(MovementRow, case.id)
            step = request.step(row.state if row else case, act, rulebook)
            request.check_revision(head.length)
            session.merge(MovementRow(state=step.state))
            replace_tasks(
                session, case.chain, awaited_tasks(step.state, _list_nominated(session, case))
            )
            if step.state.stage is MovementStage.LAUNCHED and row is None:
                for notice in invitations(step.state, _units(session, step.state, at), at):
                    insert_notice(session, notice)
            unit_id = step.entry.facts.get("unit")
            return append_entry(session, head, step.entry, Concern(unit_id=unit_id))

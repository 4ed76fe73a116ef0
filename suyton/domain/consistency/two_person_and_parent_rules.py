"""Check who really acted: two people where two are needed, and what parent units did for the units under them.

Entries of 1.1 do not say that a role was inherited, so that is derived from the appointments and the unit changes.
"""

from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from datetime import datetime

from suyton.domain.audit import Entry
from suyton.domain.consistency import repair_instructions
from suyton.domain.decision.procedure import ISSUED_ON_PAPER
from suyton.domain.invariants import Invariant, Violation
from suyton.domain.roles_and_permissions import Actor, Appointment, Author, Role
from suyton.domain.units.lifecycle import format_unit_chain_name
from suyton.domain.units.organisation import UnitEnding, UnitHistories, UnitHistory
from suyton.domain.units.parents import derive_unit_roles, does_change_grant_role
from suyton.domain.units.unit_procedure import MERGED, PARENT_SET

DRAFTED = "standing:decision:drafted"
FIRST_STEPS: Mapping[str, str] = {
    "bloc:paper_count:confirmed": "bloc:paper_count:entered",
    "council:paper_count:confirmed": "council:paper_count:entered",
    ISSUED_ON_PAPER: DRAFTED,
}
"""The audit tag of each act that needs a second person, with the tag of the first person's act."""

Appointments = Mapping[str, Collection[Appointment]]
"""The stored appointments by account id."""


def verify_two_person_rules(entries: Iterable[Entry]) -> Iterator[Violation]:
    """Check that nobody did both steps of a two-person rule through a substitute. Entries must be in log order."""
    last_authors_by_chain_and_tag: dict[tuple[str, str], Author] = {}
    for entry in entries:
        author = entry.author
        last_authors_by_chain_and_tag[entry.chain, entry.tag] = author
        first_author = last_authors_by_chain_and_tag.get((entry.chain, FIRST_STEPS.get(entry.tag, "")))
        if not first_author or first_author.account_id == author.account_id or first_author.is_independent_of(author):
            continue

        if entry.tag == ISSUED_ON_PAPER:
            steps_text = "drafted and issued it"
            remedy = repair_instructions.REVIEW
        else:
            steps_text = f"entered and confirmed the count {entry.facts.get('ballot')}"
            remedy = repair_instructions.REVIEW_COUNT
        detail = f"the account {min(first_author.people & author.people)} both {steps_text}, through a substitute"
        yield Violation(Invariant.TWO_ACCOUNTS, entry.chain, detail, remedy)


@dataclass(frozen=True)
class UnitChange:
    """The audit entry of a unit's new parent or merger, or of taking a merger back."""

    id: int
    """Its position in the audit log."""
    unit_id: str
    tag: str
    account_id: str
    at: datetime
    parent_name: str
    merger: UnitEnding | None = None
    """The merger that the entry recorded."""


@dataclass(frozen=True)
class OfficerAct:
    """The audit entry of an act in a unit's name."""

    id: int
    """Its position in the audit log."""
    chain: str
    sequence: int
    account_id: str
    at: datetime
    unit_id: str


@dataclass(frozen=True)
class ParentAct:
    """An act for a unit by an officer of another unit, normally its parent."""

    act: OfficerAct
    author: Actor
    """The author, with the roles that they held then."""

    @property
    def parent_id(self) -> str:
        """The id of the parent unit through which the author had the role, or else of the author's first own unit."""
        appointment = self.author.held(Role.UNIT_OFFICER, self.act.unit_id, self.act.at)
        return appointment.inherited_from if appointment else self.author.scopes(Role.UNIT_OFFICER, self.act.at)[0]


class UnitTimeline:
    """Replays the changes of parents and the mergers, to give the units as they were known at an audit entry."""

    def __init__(self, current_units: UnitHistories, changes: Collection[UnitChange]) -> None:
        """Rewind today's units to before the changes, so that the changes can be replayed in log order."""
        self._current_units = current_units
        self._pending_changes = sorted(changes, key=lambda change: change.id, reverse=True)
        self._last_parent_change = {
            change.unit_id: change.id for change in reversed(self._pending_changes) if change.tag == PARENT_SET
        }

        self._units = dict(current_units.by_id)
        for change in changes:
            unit = self._units[change.unit_id]
            self._units[change.unit_id] = (
                replace(unit, parent_id="") if change.tag == PARENT_SET else replace(unit, ending=None)
            )

    def advance_to(self, entry_id: int) -> UnitHistories:
        """Return the units as they were just before this audit entry.

        Call it with entries in log order. The result is valid only until the next call.
        """
        while self._pending_changes and self._pending_changes[-1].id < entry_id:
            change = self._pending_changes.pop()
            self._units[change.unit_id] = self.build_changed_unit(change)
        return UnitHistories(self._units)

    def build_changed_unit(self, change: UnitChange) -> UnitHistory:
        """Return the unit as it was just after this change of its parent or its ending."""
        unit = self._units[change.unit_id]
        current_unit = self._current_units.get_history(change.unit_id)
        if change.tag != PARENT_SET:
            return replace(unit, ending=change.merger)
        if change.id == self._last_parent_change[change.unit_id]:
            return replace(unit, parent_id=current_unit.parent_id)

        # The entry has only the parent's name.
        parent_ids = [
            candidate.unit_id
            for candidate in self._current_units.by_id.values()
            if change.parent_name in candidate.all_names
        ]
        return replace(unit, parent_id=parent_ids[0] if len(parent_ids) == 1 else "")


def verify_no_role_gained(
    units: UnitHistories, changes: Collection[UnitChange], appointments_by_account_id: Appointments
) -> Iterator[Violation]:
    """Check that no account gained a role by setting a unit's parent or recording its merger."""
    timeline = UnitTimeline(units, changes)
    for change in sorted(changes, key=lambda change: change.id):
        units_before = timeline.advance_to(change.id)
        live_appointments = tuple(
            appointment
            for appointment in appointments_by_account_id.get(change.account_id, ())
            if appointment.is_live(change.at)
        )
        actor = Actor(change.account_id, name="", appointments=live_appointments)
        if does_change_grant_role(actor, units_before, timeline.build_changed_unit(change), change.at):
            act_text = {MERGED: "recording its merger", PARENT_SET: "setting its parent"}.get(
                change.tag, "undoing a merger"
            )
            detail = (
                f"the account {change.account_id} gave itself a role by {act_text} at {change.at:%Y-%m-%d %H:%M:%S%z}"
            )
            chain = format_unit_chain_name(change.unit_id)
            yield Violation(Invariant.TWO_ACCOUNTS, chain, detail, repair_instructions.REVIEW_UNIT)


def list_parent_acts(
    units: UnitHistories,
    changes: Collection[UnitChange],
    appointments_by_account_id: Appointments,
    acts: Iterable[OfficerAct],
) -> Iterator[ParentAct]:
    """Yield the acts that a parent unit's officer did for a unit under it. ``acts`` must be in log order."""
    timeline = UnitTimeline(units, changes)
    for act in acts:
        actor = Actor(act.account_id, name="", appointments=tuple(appointments_by_account_id.get(act.account_id, ())))
        own_unit_ids = actor.scopes(Role.UNIT_OFFICER, act.at)
        # Entries that the public-service portal wrote before 2.0.0 have an author without an appointment.
        if own_unit_ids and act.unit_id not in own_unit_ids:
            derived_appointments = derive_unit_roles(actor.appointments, timeline.advance_to(act.id))
            author = replace(actor, appointments=derived_appointments)
            if not author.without_inherited_roles().holds(Role.UNIT_OFFICER, act.unit_id, act.at):
                yield ParentAct(act, author)


def verify_parent_act_authorised(parent_act: ParentAct, round_unit_ids: Collection[str]) -> Iterator[Violation]:
    """Check that the author's unit was above the unit it acted for at the time, and was not in the same round."""
    act = parent_act.act
    author = parent_act.author
    act_text = f"the account {act.account_id} of {parent_act.parent_id} acted for {act.unit_id} by entry {act.sequence}"
    if not author.holds(Role.UNIT_OFFICER, act.unit_id, act.at):
        detail = f"{act_text}, when that unit was no longer under it"
        yield Violation(Invariant.VISIBILITY, act.chain, detail, repair_instructions.REVIEW_PARENT_ACT)
    elif not author.among_units(round_unit_ids, act.at).holds(Role.UNIT_OFFICER, act.unit_id, act.at):
        detail = f"{act_text}, in a round in which both take part"
        yield Violation(Invariant.TWO_ACCOUNTS, act.chain, detail, repair_instructions.REVIEW_PARENT_ACT)

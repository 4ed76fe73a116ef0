"""The province's bodies: units, blocs, the standing body and the emulation council."""

from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from datetime import date

from suyton.domain.errors import UnitDissolved, UnitMerged, Unknown
from suyton.domain.roles_and_permissions import Role
from suyton.domain.rules.award_rules import Station, UnitKind


@dataclass(frozen=True)
class Unit:
    """An agency, school or enterprise that takes part in emulation."""

    id: str
    name: str
    short_name: str = ""
    province_id: str = ""
    kind: UnitKind | None = None
    """None until somebody sets it."""


@dataclass(frozen=True)
class BlocYear:
    """A bloc in one emulation year: its members, and the units that lead it that year.

    Leader and deputy are units, not persons, and change yearly.
    Source: Law 06/2022/QH15 Art. 16.2c for blocs as a scope of emulation.
    """

    bloc_id: str
    year: int
    leader_unit_id: str
    deputy_unit_id: str
    member_unit_ids: tuple[str, ...]


@dataclass(frozen=True)
class Bloc:
    """An emulation bloc (agencies of like function) or cluster (localities)."""

    id: str
    name: str
    province_id: str


POSTS = ("chair", "vice_chair", "member")
"""The council's posts, in the order in which its minutes name them."""


@dataclass(frozen=True)
class Seat:
    """A member of the emulation council, as on its founding decision."""

    account_id: str
    name: str
    post: str
    """The position on the council: ``chair``, ``vice_chair``, ``secretary`` or ``member``."""
    on_committee: bool = False
    """Whether the member also sits on the council's standing committee."""
    votes: bool = True
    """Whether the seat votes and counts as a member; a non-member secretary does not."""


_STAND_IN = "stand_in"


@dataclass(frozen=True)
class Council:
    """The provincial emulation council; it advises and does not decide (Law 06/2022 Art. 90.4)."""

    id: str
    name: str
    province_id: str
    founding_decision: str
    seats: tuple[Seat, ...]

    def list_seats(self, body: Station) -> tuple[Seat, ...]:
        """Return the seats of the whole council, or of its standing committee."""
        if body is Station.STANDING_COMMITTEE:
            return tuple(seat for seat in self.seats if seat.on_committee)
        return tuple(seat for seat in self.seats if seat.post != _STAND_IN)

    def with_posts(
        self, founding_decision: str, chair: str, vice_chairs: Collection[str], committee: Collection[str]
    ) -> "Council":
        posts_by_account_id = dict.fromkeys(vice_chairs, "vice_chair") | {chair: "chair"}
        unsorted_seats = (
            replace(
                seat, post=posts_by_account_id.get(seat.account_id, "member"), on_committee=seat.account_id in committee
            )
            for seat in self.seats
        )
        seats = tuple(sorted(unsorted_seats, key=lambda seat: POSTS.index(seat.post)))
        return replace(self, founding_decision=founding_decision, seats=seats)

    def with_stand_ins(self, account_ids: Collection[str]) -> "Council":
        """Return the council with these plain members marked as stand-ins, who have no seat of their own."""
        seats = (
            replace(seat, post=_STAND_IN) if seat.account_id in account_ids and seat.post == "member" else seat
            for seat in self.seats
        )
        return replace(self, seats=tuple(seats))


@dataclass(frozen=True)
class Province:
    """A province, with its standing body and council."""

    id: str
    name: str
    standing_body_id: str
    standing_body_name: str
    council_id: str
    merged_into: str = ""
    """The province that it was merged into, or empty."""
    merged_on: date | None = None
    """The day on which the merger took effect."""
    keyed_roles: tuple[Role, ...] = ()
    """The province-level roles whose holders need a passkey besides the password."""

    @property
    def province_level_scope_ids(self) -> tuple[str, str, str]:
        """The scopes of province-level roles: the province, its standing body and its council."""
        return self.id, self.standing_body_id, self.council_id


def get_responsible_province(provinces: Mapping[str, Province], province_id: str, day: date = date.max) -> Province:
    """Return the province responsible on a day: this one, or the one it was merged into."""
    province = provinces[province_id]
    while province.merged_on and province.merged_on <= day:
        province = provinces[province.merged_into]
    return province


@dataclass(frozen=True)
class UnitName:
    """A name that a unit bears from the day ``valid_from``, by a decision."""

    name: str
    valid_from: date
    decision_number: str
    short_name: str = ""


@dataclass(frozen=True)
class UnitEnding:
    """A unit's merger or dissolution. ``ended_on`` is the first day on which it no longer exists."""

    ended_on: date
    decision_number: str
    successor_id: str = ""
    """The unit that it was merged into; empty if it was dissolved."""


@dataclass(frozen=True)
class UnitHistory:
    """One unit: the name it was founded under, later names oldest first, and its end if any."""

    unit_id: str
    founding_name: str
    names: tuple[UnitName, ...] = ()
    """The later names, oldest first."""
    ending: UnitEnding | None = None
    """The closure: the unit's merger or dissolution, if one is recorded."""
    founding_short_name: str = ""
    kind: UnitKind | None = None
    parent_id: str = ""
    """The unit that it is under, which may act for it; empty for none."""

    def name_on(self, day: date) -> str:
        """Return the unit's own name on a day; after its end, its last name."""
        renaming = self.find_renaming_on(day)
        return renaming.name if renaming else self.founding_name

    def short_name_on(self, day: date) -> str:
        renaming = self.find_renaming_on(day)
        return renaming.short_name if renaming else self.founding_short_name

    @property
    def all_names(self) -> tuple[str, ...]:
        later_names = (name for renaming in self.names for name in (renaming.name, renaming.short_name))
        return (self.founding_name, self.founding_short_name, *later_names)

    def is_active_on(self, day: date) -> bool:
        return self.ending is None or day < self.ending.ended_on

    def find_renaming_on(self, day: date) -> UnitName | None:
        return next((renaming for renaming in reversed(self.names) if renaming.valid_from <= day), None)


@dataclass(frozen=True)
class UnitHistories:
    """The histories of all units of the province, linked by their mergers."""

    by_id: Mapping[str, UnitHistory] = field(default_factory=dict)

    def get_history(self, unit_id: str) -> UnitHistory:
        if unit_id not in self.by_id:
            raise Unknown(noun="unit", id=unit_id)
        return self.by_id[unit_id]

    def map_endings(self, unit_ids: Iterable[str], day: date) -> dict[str, date]:
        """Map each of these units that was merged or dissolved by ``day`` to the day on which that took effect."""
        closures = ((unit_id, self.by_id[unit_id].ending) for unit_id in unit_ids if unit_id in self.by_id)
        return {unit_id: closure.ended_on for unit_id, closure in closures if closure and closure.ended_on <= day}

    def find_kind(self, unit_id: str) -> UnitKind | None:
        return self.by_id[unit_id].kind if unit_id in self.by_id else None

    def resolve_active_unit_id(self, unit_id: str, day: date) -> str:
        """Return the id of the unit that acts for this one on ``day``: itself, its successor, or "" if dissolved.

        The search always ends, because mergers never form a cycle.
        """
        while unit_id and (unit := self.by_id.get(unit_id)) is not None:
            if unit.ending is None or day < unit.ending.ended_on:
                break
            unit_id = unit.ending.successor_id
        return unit_id

    @property
    def successions(self) -> list[tuple[str, date, str]]:
        """A (unit, day, successor) triple for each day on which a merged unit gets a successor."""
        successions = []
        for unit_id, unit in self.by_id.items():
            if not unit.ending:
                continue
            end_days = {
                history.ending.ended_on for history in self._iter_unit_and_successors(unit_id) if history.ending
            }
            for day in end_days:
                successor_id = self.resolve_active_unit_id(unit_id, day)
                if successor_id not in {"", unit_id}:
                    successions.append((unit_id, day, successor_id))
        return sorted(successions)

    def list_units_merged_into(self, unit_id: str) -> tuple[UnitHistory, ...]:
        """List the units merged directly into this one, whatever the effective date."""
        return tuple(
            unit for unit in self.by_id.values() if unit.ending is not None and unit.ending.successor_id == unit_id
        )

    def list_search_names(self) -> Mapping[str, tuple[str, ...]]:
        """List the search names of each renamed or ended unit: its own and its successors'."""
        names_by_unit_id = {}
        for unit_id, unit in self.by_id.items():
            if unit.names or unit.ending:
                histories = self._iter_unit_and_successors(unit_id)
                names_by_unit_id[unit_id] = tuple(name for history in histories for name in history.all_names)
        return names_by_unit_id

    def _iter_unit_and_successors(self, unit_id: str) -> Iterator[UnitHistory]:
        while (unit := self.by_id.get(unit_id)) is not None:
            yield unit
            unit_id = unit.ending.successor_id if unit.ending else ""

    def get_printed_name(self, unit_id: str, day: date) -> str:
        """Return a unit's name on a day: its own, its successor's if merged, or its last if dissolved."""
        active_id = self.resolve_active_unit_id(unit_id, day)
        return self.get_history(active_id or unit_id).name_on(day)

    def check_active(self, unit_id: str, day: date) -> None:
        """Raise Unknown, or UnitMerged (naming the successor) or UnitDissolved if it has ended by ``day``."""
        unit = self.get_history(unit_id)
        if unit.ending is None or unit.is_active_on(day):
            return

        name = unit.name_on(day)
        ended_on = unit.ending.ended_on.isoformat()
        successor_id = self.resolve_active_unit_id(unit_id, day)
        if not successor_id:
            raise UnitDissolved(unit=name, day=ended_on)
        raise UnitMerged(unit=name, day=ended_on, successor=self.get_history(successor_id).name_on(day))

"""Blocs and their yearly members and leaders, entered by the standing body or an administrator.

Leader and deputy are elected at the year-end meeting for the next year. In the demonstration's bloc
last year's deputy became leader (we infer), so the deputy is suggested, but any member may be
named.
"""

from collections.abc import Collection, Iterable, Sequence
from datetime import date
from enum import StrEnum

from suyton.domain.calendar import HANOI
from suyton.domain.errors import LeadersAlike, MemberElsewhere, NameTaken, NotAMember
from suyton.domain.names import is_same_name
from suyton.domain.procedure import Act, Procedure, Scopes, Step, make_entry, row
from suyton.domain.units.changes import UNIT_MANAGER_ROLES, scopes
from suyton.domain.units.organisation import Bloc, BlocYear, UnitHistories


class BlocYearStage(StrEnum):
    NEW = "new"
    PLANNED = "planned"
    BEGUN = "begun"
    """The year's round is open, and its leaders can no longer change."""


class BlocAct(StrEnum):
    FOUND = "found_bloc"
    ROTATE = "rotate_bloc"


_S = BlocYearStage
FOUNDED, ROTATED = "standing:bloc:founded", "standing:bloc:rotated"
"""The audit tags of the acts."""

PROCEDURE: Procedure[BlocAct, BlocYearStage] = Procedure(
    "bloc",
    (
        row(BlocAct.FOUND, {_S.NEW}, _S.PLANNED, UNIT_MANAGER_ROLES, FOUNDED),
        row(BlocAct.ROTATE, {_S.PLANNED}, None, UNIT_MANAGER_ROLES, ROTATED),
    ),
)


def chain_of(bloc_id: str) -> str:
    """Return the name of a bloc's audit chain."""
    return f"bloc:{bloc_id}"


def found_bloc(new: Bloc, blocs: Iterable[Bloc], standing_body_id: str, act: Act) -> Step[Bloc]:
    """Create a bloc. Its members are set with its first year.

    Raises:
        NotAuthorised.
        NameTaken: another bloc has this name.
    """
    where = scopes(standing_body_id, new.province_id)
    permission = PROCEDURE.permit(BlocAct.FOUND, _S.NEW, act.actor, where, act.at)
    if any(new.id == one.id or is_same_name(new.name, one.name) for one in blocs):
        raise NameTaken(name=new.name)
    facts = {"new_name": new.name}
    entry = make_entry(permission, act, chain_of(new.id), _S.NEW, _S.PLANNED, facts)
    return Step(new, entry)


def plan_bloc_year(bloc_id: str, year: int, years: Sequence[BlocYear], units: UnitHistories, day: date) -> BlocYear:
    """Return the bloc's stored year, or derive one from the latest earlier year.

    A derived year keeps the members that still exist, and suggests the earlier deputy as leader if
    that is one of them.
    """
    stored = next((one for one in years if one.year == year), None)
    if stored is not None:
        return stored
    earlier = max((one for one in years if one.year < year), key=lambda one: one.year, default=None)
    if earlier is None:
        return BlocYear(bloc_id, year, "", "", ())
    members = active_members(earlier, units, day)
    leader = earlier.deputy_unit_id if earlier.deputy_unit_id in members else ""
    return BlocYear(bloc_id, year, leader, "", members)


def rotation_order(plan: BlocYear) -> tuple[str, ...]:
    """Return the members, rotated so that the suggested leader comes first."""
    members = plan.member_unit_ids
    if plan.leader_unit_id not in members:
        return members
    place = members.index(plan.leader_unit_id)
    return (*members[place:], *members[:place])


def active_members(year: BlocYear, units: UnitHistories, day: date) -> tuple[str, ...]:
    """List the members that have not ended by ``day``, in the order of the founding decision."""
    return tuple(unit_id for unit_id in year.member_unit_ids if units.of(unit_id).is_active_on(day))


def rotate_leaders(
    wanted: BlocYear,
    units: UnitHistories,
    stage: BlocYearStage,
    where: Scopes,
    act: Act,
    elsewhere: Collection[str] = (),
) -> Step[BlocYear]:
    """Set a bloc's leader, deputy and members for a year, as given in ``wanted``.

    ``elsewhere`` are the members of other blocs in that year.

    Raises:
        NotAuthorised.
        WrongStage: the year's round is already open.
        LeadersAlike: leader and deputy are the same unit.
        NotAMember: leader or deputy does not belong to the bloc in that year.
        UnitMerged, UnitDissolved: leader or deputy has ended.
        MemberElsewhere: a unit belongs to another bloc in that year.
    """
    permission = PROCEDURE.permit(BlocAct.ROTATE, stage, act.actor, where, act.at)
    leader_unit_id, deputy_unit_id = wanted.leader_unit_id, wanted.deputy_unit_id
    if leader_unit_id == deputy_unit_id:
        raise LeadersAlike()
    day = act.at.astimezone(HANOI).date()
    for unit_id in (leader_unit_id, deputy_unit_id):
        units.check_active(unit_id, day)
        if unit_id not in wanted.member_unit_ids:
            raise NotAMember(unit=units.of(unit_id).name_on(day))
    for unit_id in wanted.member_unit_ids:
        if unit_id in elsewhere:
            raise MemberElsewhere(unit=units.of(unit_id).name_on(day))
    facts = {
        "year": str(wanted.year),
        "leader": leader_unit_id,
        "deputy": deputy_unit_id,
        "member_units": ", ".join(wanted.member_unit_ids),
    }
    entry = make_entry(permission, act, chain_of(wanted.bloc_id), stage, stage, facts)
    return Step(wanted, entry)

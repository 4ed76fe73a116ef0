"""Blocs, who belongs to them and who leads them in a year: the standing body enters it, or an
administrator who sets a province up.

Leader and deputy are elected at the year-end meeting and take over for the next year; in the
bloc of the demonstration last year's deputy became leader (we infer). So the
deputy is suggested, and any other member may be named.
"""

from collections.abc import Collection, Iterable, Sequence
from datetime import date
from enum import StrEnum

from suyton.domain.calendar import HANOI
from suyton.domain.errors import LeadersAlike, MemberElsewhere, NameTaken, NotAMember
from suyton.domain.names import is_same
from suyton.domain.procedure import Act, Procedure, Scopes, Step, make_entry, row
from suyton.domain.units.changes import KEEPERS, scopes
from suyton.domain.units.organisation import Bloc, BlocYear, UnitHistories


class BlocYearStage(StrEnum):
    NEW = "new"
    PLANNED = "planned"
    BEGUN = "begun"
    """The round of that year is open: it names its leaders and keeps them."""


class BlocAct(StrEnum):
    FOUND = "found_bloc"
    ROTATE = "rotate_bloc"


_S = BlocYearStage
FOUNDED, ROTATED = "standing:bloc:founded", "standing:bloc:rotated"
"""The tags of the acts in the book."""

PROCEDURE: Procedure[BlocAct, BlocYearStage] = Procedure(
    "bloc",
    (
        row(BlocAct.FOUND, {_S.NEW}, _S.PLANNED, KEEPERS, FOUNDED),
        row(BlocAct.ROTATE, {_S.PLANNED}, None, KEEPERS, ROTATED),
    ),
)


def chain_of(bloc_id: str) -> str:
    """The audit chain of one bloc."""
    return f"bloc:{bloc_id}"


def found_bloc(new: Bloc, blocs: Iterable[Bloc], standing_body_id: str, act: Act) -> Step[Bloc]:
    """Found a bloc. Who belongs to it is said with its first year.

    Raises:
        NotAuthorised.
        NameTaken: a bloc is called so.
    """
    where = scopes(standing_body_id, new.province_id)
    permission = PROCEDURE.permit(BlocAct.FOUND, _S.NEW, act.actor, where, act.at)
    if any(new.id == one.id or is_same(new.name, one.name) for one in blocs):
        raise NameTaken(name=new.name)
    facts = {"new_name": new.name}
    entry = make_entry(permission, act, chain_of(new.id), _S.NEW, _S.PLANNED, facts)
    return Step(new, entry)


def plan_bloc_year(
    bloc_id: str, year: int, years: Sequence[BlocYear], units: UnitHistories, day: date
) -> BlocYear:
    """The bloc's year as it stands, or as it follows from the latest year before it.

    The members of that year go on, without those that have ended; its deputy is suggested as
    leader. Nobody is named where nobody can be.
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
    """The members with the one suggested as leader, then the one after it in the order, first."""
    members = plan.member_unit_ids
    if plan.leader_unit_id not in members:
        return members
    place = members.index(plan.leader_unit_id)
    return (*members[place:], *members[:place])


def active_members(year: BlocYear, units: UnitHistories, day: date) -> tuple[str, ...]:
    """The members that have not ended by ``day``, in the order of the founding decision."""
    return tuple(unit_id for unit_id in year.member_unit_ids if units.of(unit_id).is_active_on(day))


def rotate_leaders(
    wanted: BlocYear,
    units: UnitHistories,
    stage: BlocYearStage,
    where: Scopes,
    act: Act,
    elsewhere: Collection[str] = (),
) -> Step[BlocYear]:
    """Leader and deputy of a year are named, and who belongs to the bloc: ``wanted`` is the planned
    year with all of them in it. ``elsewhere`` are the members of other blocs in that year.

    Raises:
        NotAuthorised.
        WrongStage: the year's round is open already.
        LeadersAlike: one unit is named for both.
        NotAMember: one of them does not belong to the bloc in that year.
        UnitMerged, UnitDissolved: one of them has ended.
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

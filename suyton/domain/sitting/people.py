"""Attendance at a sitting: members, their stand-ins and guests."""

from collections.abc import Collection
from dataclasses import replace
from datetime import datetime

from suyton.domain.authority import Actor, Role
from suyton.domain.errors import MemberCame, NotASeat, StandInNotAppointed
from suyton.domain.sitting.state import Sitting


def check_appointed(sitting: Sitting, who: Actor, at: datetime) -> None:
    """Check that a stand-in has the member's role. The written appointment is not enough.

    Raises:
        StandInNotAppointed: they hold no valid appointment as a member of the council.
    """
    if not who.holds(Role.COUNCIL_MEMBER, sitting.council_id, at):
        raise StandInNotAppointed(name=who.name)


def record_arrivals(sitting: Sitting, came: Collection[str]) -> Sitting:
    """Record which members and stand-ins are present.

    Raises:
        NotASeat: somebody is neither a member nor a stand-in.
        MemberCame: both a member and their stand-in are recorded.
    """
    seats = {seat.account_id: seat for seat in sitting.seats}
    unknown = set(came) - set(seats) - {one.account_id for one in sitting.stand_ins}
    if unknown:
        raise NotASeat(names=", ".join(sorted(unknown)))
    for one in sitting.stand_ins:
        if {one.account_id, one.member_id} <= set(came):
            raise MemberCame(member=seats[one.member_id].name, name=one.name)
    return replace(
        sitting,
        present=tuple(account_id for account_id in came if account_id in seats),
        stand_ins=tuple(replace(one, came=one.account_id in came) for one in sitting.stand_ins),
    )


def guest_and_stand_in_facts(sitting: Sitting) -> dict[str, str]:
    """Return the guests and stand-ins who came, as facts for the audit log."""
    members = {seat.account_id: seat.name for seat in sitting.seats}
    facts = {
        "guests": "; ".join(guest.name for guest in sitting.guests),
        "stand_ins": "; ".join(f"{one.name} ({members[one.member_id]})" for one in sitting.standing_in),
    }
    return {name: value for name, value in facts.items() if value}

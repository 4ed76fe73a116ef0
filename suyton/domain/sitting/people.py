"""Attendance at a sitting: members, their stand-ins and guests."""

from collections.abc import Collection, Iterable
from dataclasses import replace
from datetime import datetime

from suyton.domain.authority import Actor, Role
from suyton.domain.errors import ListFact, MemberCame, NotASeat, StandInNotAppointed
from suyton.domain.procedure import drop_empty_values
from suyton.domain.sitting.state import Sitting
from suyton.domain.units.organisation import Council, Seat


def check_stand_in_has_role(sitting: Sitting, stand_in: Actor, at: datetime) -> None:
    """Raise StandInNotAppointed unless the stand-in has a council member's role; a letter is not enough."""
    if not stand_in.holds(Role.COUNCIL_MEMBER, sitting.council_id, at):
        raise StandInNotAppointed(name=stand_in.name)


def check_still_members(sitting: Sitting, council: Council, account_ids: Collection[str]) -> None:
    """Raise NotASeat if one of these accounts has a seat in the sitting but has since left the council."""
    members = {seat.account_id for seat in council.seats}
    if left := [seat.name for seat in sitting.seats if seat.account_id in {*account_ids} - members]:
        raise NotASeat(names=ListFact(left), variant="left")


def record_attendance(sitting: Sitting, present_ids: Collection[str]) -> Sitting:
    """Record which members and stand-ins are present.

    Raises:
        NotASeat: somebody is neither a member nor a stand-in.
        MemberCame: both a member and their stand-in are recorded.
    """
    seats = {seat.account_id: seat for seat in sitting.seats}
    unknown = set(present_ids) - set(seats) - {one.account_id for one in sitting.stand_ins}
    if unknown:
        raise NotASeat(names=ListFact(sorted(unknown)))
    for one in sitting.stand_ins:
        if {one.account_id, one.member_id} <= set(present_ids):
            raise MemberCame(member=seats[one.member_id].name, name=one.name)
    return replace(
        sitting,
        present=tuple(account_id for account_id in present_ids if account_id in seats),
        stand_ins=tuple(replace(one, came=one.account_id in present_ids) for one in sitting.stand_ins),
    )


def build_guest_and_stand_in_facts(sitting: Sitting) -> dict[str, str]:
    members = {seat.account_id: seat.name for seat in sitting.seats}
    facts = {
        "guests": "; ".join(guest.name for guest in sitting.guests),
        "stand_ins": "; ".join(f"{one.name} ({members[one.member_id]})" for one in sitting.standing_in),
    }
    return drop_empty_values(facts)


def build_seat_change_facts(before: Iterable[Seat], after: Iterable[Seat]) -> dict[str, str]:
    old, new = ({seat.account_id: seat.name for seat in seats} for seats in (before, after))
    facts = {
        "joined": "; ".join(name for account_id, name in new.items() if account_id not in old),
        "departed": "; ".join(name for account_id, name in old.items() if account_id not in new),
    }
    return drop_empty_values(facts)

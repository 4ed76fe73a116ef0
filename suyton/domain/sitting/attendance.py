"""Attendance at a sitting: members, their stand-ins and guests."""

from collections.abc import Collection, Iterable, Iterator
from dataclasses import replace

from suyton.domain.errors import ListFact, MemberIsPresent, NotASeat
from suyton.domain.procedure import drop_empty_values
from suyton.domain.roles_and_permissions import Appointment
from suyton.domain.rules.award_rules import Station
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.sitting.state import Sitting
from suyton.domain.units.organisation import Council, Seat
from suyton.domain.working_days import end_of_day, to_local_date


def derive_stand_in_roles(sitting: Sitting, memberships: Iterable[Appointment]) -> Iterator[Appointment]:
    """Yield the roles that a letter gives: the absent member's, limited to this sitting and until its last day ends."""
    sitting_end = end_of_day(to_local_date(max(sitting.stage_since, sitting.meets_at))) if sitting.is_closed else None
    for membership in memberships:
        end_times = [end_time for end_time in (membership.valid_to, sitting_end) if end_time]
        yield replace(membership, scope_id=sitting.chain, valid_to=min(end_times, default=None))


def unseat_if_surplus(council: Council, listed_seats: Collection[Seat], account_id: str) -> Council:
    """Take the seat from a stand-in who has a member's role but is evidently no member.

    That is so if the account is not among the ``listed_seats`` of the decision that assigned the posts, and fills no
    vacancy.
    """
    is_surplus = len(council.list_seats(Station.COUNCIL)) > len(listed_seats) > 0
    is_listed = any(seat.account_id == account_id for seat in listed_seats)
    return council.with_stand_ins([account_id]) if is_surplus and not is_listed else council


def check_still_members(sitting: Sitting, council: Council, account_ids: Collection[str]) -> None:
    """Raise NotASeat if one of these accounts has, or stands in for, a seat whose member has since left the council."""
    member_ids = {seat.account_id for seat in council.seats}
    represented_ids = {stand_in.member_id for stand_in in sitting.stand_ins if stand_in.account_id in account_ids}
    non_member_ids = {*account_ids, *represented_ids} - member_ids
    former_member_names = [seat.name for seat in sitting.seats if seat.account_id in non_member_ids]
    if former_member_names:
        raise NotASeat(names=ListFact(former_member_names), variant="left")


def check_were_members(sitting: Sitting, council_today: Council, account_ids: Collection[str]) -> None:
    """Raise NotASeat if one of these accounts has a seat today, but had none at the sitting's vote on paper."""
    new_seats = [seat for seat in council_today.list_seats(sitting.body) if seat.account_id not in sitting.invitee_ids]
    if new_member_names := [seat.name for seat in new_seats if seat.account_id in account_ids]:
        raise NotASeat(names=ListFact(new_member_names), variant="joined_later")


def record_attendance(sitting: Sitting, present_ids: Collection[str]) -> Sitting:
    """Record which members and stand-ins are present.

    Raises:
        NotASeat: somebody is neither a member nor a stand-in.
        MemberIsPresent: both a member and their stand-in are recorded.
    """
    seats_by_account_id = {seat.account_id: seat for seat in sitting.seats}
    unknown_ids = set(present_ids) - set(seats_by_account_id) - {stand_in.account_id for stand_in in sitting.stand_ins}
    if unknown_ids:
        raise NotASeat(names=ListFact(sorted(unknown_ids)))
    for stand_in in sitting.stand_ins:
        if {stand_in.account_id, stand_in.member_id} <= set(present_ids):
            raise MemberIsPresent(member=seats_by_account_id[stand_in.member_id].name, name=stand_in.name)

    return replace(
        sitting,
        present=tuple(account_id for account_id in present_ids if account_id in seats_by_account_id),
        stand_ins=tuple(replace(stand_in, came=stand_in.account_id in present_ids) for stand_in in sitting.stand_ins),
    )


def build_guest_and_stand_in_facts(sitting: Sitting) -> dict[str, str]:
    member_names_by_id = {seat.account_id: seat.name for seat in sitting.seats}
    details = {
        "guests": "; ".join(guest.name for guest in sitting.guests),
        "stand_ins": "; ".join(
            f"{stand_in.name} ({member_names_by_id[stand_in.member_id]})" for stand_in in sitting.standing_in
        ),
    }
    return drop_empty_values(details)


def build_seat_change_facts(old_seats: Iterable[Seat], new_seats: Iterable[Seat]) -> dict[str, str]:
    old_names_by_id = {seat.account_id: seat.name for seat in old_seats}
    new_names_by_id = {seat.account_id: seat.name for seat in new_seats}
    details = {
        "joined": "; ".join(name for account_id, name in new_names_by_id.items() if account_id not in old_names_by_id),
        "departed": "; ".join(
            name for account_id, name in old_names_by_id.items() if account_id not in new_names_by_id
        ),
    }
    return drop_empty_values(details)


def compute_attendance_quorum(sitting: Sitting, rulebook: Rulebook) -> int:
    """Return how many members must attend: the strictest quorum of the awards on the agenda."""
    rules = (rulebook.award(item.award_id).council_ballot for item in sitting.agenda)
    return max((1, *(rule.quorum.least_of(sitting.member_count) for rule in rules)))

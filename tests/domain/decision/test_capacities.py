"""What follows from a unit's officer's appointment when units merge and lead blocs by year."""

from dataclasses import replace
from datetime import UTC, date, datetime, timedelta

import pytest

from suyton.domain import errors
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.requests import ReturnForSupplement
from suyton.domain.roles_and_permissions import Actor, Appointment, Capacity, Role
from suyton.domain.round.procedure import RoundStage
from suyton.domain.round.requests import AdoptScores, OpenRound
from suyton.domain.units.blocs import (
    BlocYearStage,
    get_or_derive_bloc_year,
    list_active_members,
    set_bloc_leaders_and_members,
)
from suyton.domain.units.derived_roles import derive_bloc_roles, derive_merged_unit_roles
from suyton.domain.units.lifecycle import build_role_scopes
from suyton.domain.units.organisation import BlocYear, UnitEnding, UnitHistories, UnitHistory
from tests.domain import cases
from tests.domain.cases import BLOC, BODY, NOW, build_act, build_actor

WHERE = build_role_scopes(BODY)
LONG_AGO = datetime(2020, 1, 1, tzinfo=UTC)
YEARS = (
    BlocYear(bloc_id=BLOC, year=2023, leader_unit_id="a", deputy_unit_id="b", member_unit_ids=("a", "b", "c")),
    BlocYear(bloc_id=BLOC, year=2024, leader_unit_id="b", deputy_unit_id="c", member_unit_ids=("a", "b", "c")),
)


def build_ended_unit(unit_id: str, day: date, into: str = "") -> UnitHistory:
    return UnitHistory(unit_id, unit_id, ending=UnitEnding(day, "1/QĐ", into))


def build_unit_histories(*ends: UnitHistory) -> UnitHistories:
    histories = {unit_id: UnitHistory(unit_id, unit_id) for unit_id in "abcd"}
    return UnitHistories(histories | {history.unit_id: history for history in ends})


def build_officer_appointment(unit_id: str, until: datetime | None = None) -> Appointment:
    return Appointment(Role.UNIT_OFFICER, unit_id, LONG_AGO, until)


def build_leader(unit_id: str) -> Actor:
    held = (build_officer_appointment(unit_id),)
    return Actor("x", "X", (*held, *derive_bloc_roles(held, YEARS)))


def test_an_officer_of_the_successor_acts_for_the_merged_unit_from_midnight_of_that_day():
    units = build_unit_histories(build_ended_unit("a", date(2024, 1, 1), "b"))
    (follows,) = derive_merged_unit_roles([build_officer_appointment("b")], units)
    midnight = datetime(2023, 12, 31, 17, tzinfo=UTC)
    assert follows == Appointment(Role.UNIT_OFFICER, "a", midnight)
    assert derive_merged_unit_roles([build_officer_appointment("a")], units) == ()


def test_a_chain_of_mergers_is_followed_from_its_last_day():
    units = build_unit_histories(
        build_ended_unit("a", date(2024, 1, 1), "b"), build_ended_unit("b", date(2025, 1, 1), "c")
    )
    since = {
        appointment.scope_id: appointment.valid_from
        for appointment in derive_merged_unit_roles([build_officer_appointment("c")], units)
    }
    assert since == dict.fromkeys(("a", "b"), datetime(2024, 12, 31, 17, tzinfo=UTC))


def test_a_role_derived_from_a_merger_ends_with_its_source_appointment():
    units = build_unit_histories(build_ended_unit("a", date(2021, 1, 1), "b"), build_ended_unit("d", date(2021, 1, 1)))
    (follows,) = derive_merged_unit_roles([build_officer_appointment("b", until=NOW)], units)
    assert not follows.is_live(NOW)
    assert follows.is_live(NOW - timedelta(days=1))


def test_last_years_leader_leads_last_years_round_to_its_end_and_no_other():
    after_new_year = datetime(2024, 3, 1, tzinfo=UTC)
    last = cases.build_round(RoundStage.SCORING)
    this = cases.build_round(RoundStage.NEW)
    this = replace(this, year=2024)
    AdoptScores(build_leader("a"), finals=()).require_permission(last, after_new_year)
    with pytest.raises(errors.NotAuthorised):
        OpenRound(build_leader("a")).require_permission(this, after_new_year)
    OpenRound(build_leader("b")).require_permission(this, after_new_year)
    with pytest.raises(errors.NotAuthorised):
        OpenRound(build_leader("d")).require_permission(this, after_new_year)


def test_a_dossier_is_returned_by_the_leaders_of_its_own_year():
    case = cases.build_nomination(NominationStage.IN_BLOC)
    for unit_id in ("a", "b"):
        ReturnForSupplement(build_leader(unit_id), "why").require_permission(case, NOW)
    with pytest.raises(errors.NotAuthorised):
        ReturnForSupplement(build_leader("c"), "why").require_permission(case, NOW)


def test_whoever_is_appointed_to_the_whole_bloc_leads_it_in_every_year():
    whole = build_actor(Role.BLOC_LEADER, BLOC)
    for year in (2023, 2024):
        round_ = replace(cases.build_round(RoundStage.NEW), year=year)
        permit = OpenRound(whole).require_permission(round_, NOW)
        assert permit.capacity == Capacity(Role.BLOC_LEADER, f"{BLOC}/{year}")


STANDING = build_act(build_actor(Role.STANDING_OFFICER))


def make_bloc_year(leader: str, deputy: str, year: int = 2025) -> BlocYear:
    return BlocYear(
        bloc_id=BLOC, year=year, leader_unit_id=leader, deputy_unit_id=deputy, member_unit_ids=("a", "b", "c")
    )


def test_the_next_year_takes_over_the_members_and_suggests_the_deputy_as_leader():
    day = date(2025, 1, 2)
    assert get_or_derive_bloc_year(BLOC, 2025, YEARS, build_unit_histories(), day) == make_bloc_year("c", deputy="")
    without = build_unit_histories(build_ended_unit("c", date(2025, 1, 1), "a"))
    assert get_or_derive_bloc_year(BLOC, 2025, YEARS, without, day) == BlocYear(
        BLOC, 2025, leader_unit_id="", deputy_unit_id="", member_unit_ids=("a", "b")
    )
    assert get_or_derive_bloc_year(BLOC, 2024, YEARS, without, day) == YEARS[1]
    assert get_or_derive_bloc_year(BLOC, 2022, YEARS, without, day).member_unit_ids == ()
    assert list_active_members(YEARS[0], without, date(2024, 12, 31)) == ("a", "b", "c")


def test_leader_and_deputy_are_two_active_members_named_before_the_round():
    stage = BlocYearStage.PLANNED
    step = set_bloc_leaders_and_members(make_bloc_year("c", "a"), build_unit_histories(), stage, WHERE, STANDING)
    assert dict(step.entry.facts) == {"year": "2025", "leader": "c", "deputy": "a", "member_units": "a, b, c"}
    with pytest.raises(errors.LeaderIsAlsoDeputy):
        set_bloc_leaders_and_members(make_bloc_year("c", "c"), build_unit_histories(), stage, WHERE, STANDING)
    with pytest.raises(errors.NotAMember):
        set_bloc_leaders_and_members(make_bloc_year("c", "d"), build_unit_histories(), stage, WHERE, STANDING)
    with pytest.raises(errors.MemberElsewhere):
        set_bloc_leaders_and_members(
            make_bloc_year("c", "a"), build_unit_histories(), stage, WHERE, STANDING, other_blocs_unit_ids=["b"]
        )
    merged = build_unit_histories(build_ended_unit("c", date(2023, 12, 1), "a"))
    with pytest.raises(errors.UnitMerged):
        set_bloc_leaders_and_members(make_bloc_year("c", "a"), merged, stage, WHERE, STANDING)
    with pytest.raises(errors.WrongStage):
        set_bloc_leaders_and_members(
            make_bloc_year("c", "a"), build_unit_histories(), BlocYearStage.BEGUN, WHERE, STANDING
        )

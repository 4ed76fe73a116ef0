"""A bloc's year before its scores: the plan, and what its units register."""

from dataclasses import replace
from datetime import UTC, datetime

import pytest

from suyton.domain.errors import AwardNotATarget, NotAuthorised, PlanNeeded
from suyton.domain.roles_and_permissions import Role
from suyton.domain.round.requests import LaunchYear, OpenRound, Register, ReviewYear
from suyton.domain.round.state import BlocRound
from suyton.domain.round.tasks import list_open_tasks
from suyton.domain.rules.award_rules import Citation, Limit, SubjectKind
from suyton.domain.rules.policies import YearPlan
from tests.domain.cases import MERIT, OTHER_UNIT, UNIT, UNITS, apply_request, build_actor, build_round, build_rulebook

FEBRUARY, AUGUST = (datetime(2023, month, 6, 2, tzinfo=UTC) for month in (2, 8))
LEADER = build_actor(Role.BLOC_LEADER, since=FEBRUARY)
OFFICER = build_actor(Role.UNIT_OFFICER, since=FEBRUARY)
LIMIT = Limit(value=10, citation=Citation("Kế hoạch", confirmed=False))
RULES = replace(build_rulebook(), limits={"registration_limit_working_days": LIMIT, "review_limit_working_days": LIMIT})


def launch_year(at: datetime = FEBRUARY) -> BlocRound:
    return apply_request(build_round(), LaunchYear(LEADER, "Kế hoạch"), RULES, at).state


def test_a_province_may_want_a_plan_before_the_scores():
    needing = replace(build_rulebook(), year_plan=YearPlan.NEEDED)
    with pytest.raises(PlanNeeded):
        apply_request(build_round(), OpenRound(LEADER), needing)


def test_a_unit_registers_for_itself_what_the_province_gives():
    aims = Register(OFFICER, UNIT, (MERIT, MERIT), "100%")
    registered = apply_request(launch_year(), aims, RULES, FEBRUARY).state.get_unit_score(UNIT).registration
    assert registered is not None
    assert registered.award_ids == (MERIT,)
    with pytest.raises(NotAuthorised):
        apply_request(launch_year(), replace(aims, unit_id=OTHER_UNIT), RULES, FEBRUARY)
    with pytest.raises(AwardNotATarget):  # a round has the rules of its own awards only
        apply_request(
            launch_year(), replace(aims, award_ids=("provincial_emulation_fighter",)), RULES.only([MERIT]), FEBRUARY
        )
    rules_for_people = replace(RULES, awards=(replace(RULES.award(MERIT), subjects=(SubjectKind.INDIVIDUAL,)),))
    with pytest.raises(AwardNotATarget):
        apply_request(launch_year(), aims, rules_for_people, FEBRUARY)


def test_the_leader_reviews_a_year_begun_early_and_then_has_it_scored():
    registering = [("register", unit) for unit in UNITS]
    reviewed = apply_request(launch_year(), ReviewYear(LEADER, "Đúng tiến độ"), RULES, AUGUST).state
    for case, leaders in (
        (launch_year(), "review_year"),
        (launch_year(AUGUST), "open_scoring"),
        (reviewed, "open_scoring"),
    ):
        awaited = [(task.act, task.scope_id) for task in list_open_tasks(case)]
        assert awaited == [*registering, (leaders, "vhxh/2023")]

"""Every role, act and stage of every case type: each permission and each refusal.

The expectation is the table in ``authority_table.py``, written by hand from the regulation.
"""

from itertools import product

import pytest

from suyton.domain.errors import NotAuthorised, ReasonMissing, WrongStage
from suyton.domain.nomination import procedure as nomination_procedure
from suyton.domain.nomination.outcomes.codes import RefusalGround
from suyton.domain.nomination.procedure import NominationAct, NominationStage
from suyton.domain.nomination.requests import Refuse
from suyton.domain.nomination.state import build_role_scopes
from suyton.domain.roles_and_permissions import BLOC_ROLES, SYSTEM_ACTOR, Actor, Appointment, Role
from tests.domain import cases
from tests.domain.authority_table import TABLES
from tests.domain.case_types import CASE_TYPES
from tests.domain.cases import DAY, NOW, SCOPE_OF, UNIT, build_actor
from tests.support.rows import check_each_row

PEOPLE = tuple(role for role in Role if role is not Role.PROCESS)
each_noun = check_each_row({noun: (noun,) for noun in CASE_TYPES})
each_role_at_each_noun = check_each_row({f"{noun}, {role}": (noun, role) for noun in CASE_TYPES for role in Role})


def build_role_holder(role: Role) -> Actor:
    return SYSTEM_ACTOR if role is Role.PROCESS else build_actor(role)


def check_powerless(case_type: str, actor: Actor) -> None:
    """Assert that every act is refused at every stage for lack of the role."""
    procedure, acts, stages, scopes = CASE_TYPES[case_type]
    for act, stage in product(acts, stages):
        with pytest.raises(NotAuthorised):
            procedure.permit(act, stage, actor, scopes, NOW, "a reason")


def test_the_table_knows_every_act_and_no_other():
    for case_type, (_, acts, stages, _) in CASE_TYPES.items():
        table = TABLES[case_type]
        assert set(table) == {act.value for act in acts}, case_type
        known = {stage.value for stage in stages}
        for leaves in table.values():
            assert set(leaves) <= known
            assert {leave.to for leave in leaves.values()} <= known | {""}


@each_role_at_each_noun
def test_each_act_at_each_stage_is_allowed_or_refused_as_the_table_says(noun, role):
    procedure, acts, stages, scopes = CASE_TYPES[noun]
    actor = build_role_holder(role)
    for act, stage in product(acts, stages):
        leaves = TABLES[noun][act.value]
        leave = leaves.get(stage.value)
        if leave is not None and role.value in leave.roles:
            permit = procedure.permit(act, stage, actor, scopes, NOW, "a reason")
            assert permit.capacity.role is role
            assert permit.capacity.scope_id == ("" if role is Role.PROCESS else SCOPE_OF[role])
            assert (permit.transition.to or "") == leave.to, (act, stage)
        elif any(role.value in other.roles for other in leaves.values()):
            with pytest.raises(WrongStage) as wrong:
                procedure.permit(act, stage, actor, scopes, NOW, "a reason")
            possible = {at for at, other in leaves.items() if role.value in other.roles}
            assert set(wrong.value.facts["allowed"].split(", ")) == possible
        else:
            with pytest.raises(NotAuthorised):
                procedure.permit(act, stage, actor, scopes, NOW, "a reason")


@each_role_at_each_noun
def test_an_act_that_must_be_explained_is_refused_without_a_reason(noun, role):
    procedure, acts, stages, scopes = CASE_TYPES[noun]
    for act, leaves in TABLES[noun].items():
        for stage, leave in leaves.items():
            if role.value not in leave.roles:
                continue
            arguments = (acts(act), stages(stage), build_role_holder(role), scopes, NOW)
            if leave.needs_reason:
                for nothing in ("", " \n"):
                    with pytest.raises(ReasonMissing):
                        procedure.permit(*arguments, reason=nothing)
            else:
                procedure.permit(*arguments, reason="")


WITHOUT_POWER = {
    "expired": lambda role: build_actor(role, since=NOW - 30 * DAY, until=NOW),
    "not yet appointed": lambda role: build_actor(role, since=NOW + DAY),
    "same role elsewhere": lambda role: build_actor(role, f"not-{SCOPE_OF[role]}"),
    "role at no scope": lambda role: Actor("x", "X", (Appointment(role, scope_id="", valid_from=NOW - DAY),)),
    "scope of another role": lambda role: build_actor(role, UNIT if role in BLOC_ROLES else cases.BLOC),
    "the year before": lambda role: build_actor(role, f"{SCOPE_OF[role].partition('/')[0]}/2022"),
}


@pytest.mark.slow
@check_each_row(
    {f"{noun}, {kind}, {role}": (noun, kind, role) for noun, kind, role in product(CASE_TYPES, WITHOUT_POWER, PEOPLE)}
)
def test_an_appointment_that_is_not_live_or_not_here_gives_no_power(noun, kind, role):
    procedure, _, stages, scopes = CASE_TYPES[noun]
    actor = WITHOUT_POWER[kind](role)
    check_powerless(noun, actor)
    for stage in stages:
        assert procedure.open_acts(stage, actor, scopes, NOW) == ()


@each_noun
def test_nobody_appointed_to_the_role_of_the_process_becomes_the_process(noun):
    impostors = (
        Actor("x", "X", (Appointment(Role.PROCESS, scope_id="", valid_from=NOW - DAY),)),
        Actor(SYSTEM_ACTOR.account_id, "Someone", appointments=()),
        Actor(SYSTEM_ACTOR.account_id, SYSTEM_ACTOR.name, (Appointment(Role.PROCESS, "bac-kan", NOW - DAY),)),
    )
    for actor in impostors:
        check_powerless(noun, actor)


@each_noun
def test_someone_with_every_role_elsewhere_can_do_nothing_here(noun):
    elsewhere = tuple(Appointment(role, f"other-{SCOPE_OF[role]}", NOW - DAY) for role in PEOPLE)
    check_powerless(noun, Actor("x", "X", elsewhere))


@each_role_at_each_noun
def test_the_acts_shown_as_open_are_exactly_those_that_are_permitted(noun, role):
    procedure, _, stages, scopes = CASE_TYPES[noun]
    for stage in stages:
        offered = {act.value for act in procedure.open_acts(stage, build_role_holder(role), scopes, NOW)}
        table = TABLES[noun]
        expected = {
            act for act, leaves in table.items() if stage.value in leaves and role.value in leaves[stage.value].roles
        }
        assert offered == expected, (stage, role)


def test_an_officer_with_several_roles_acts_in_the_one_that_fits_the_stage():
    both = Actor(
        "x",
        "X",
        (
            Appointment(Role.STANDING_OFFICER, cases.BODY, NOW - DAY),
            Appointment(Role.BLOC_LEADER, cases.BLOC, NOW - DAY),
        ),
    )
    scopes = build_role_scopes(cases.build_nomination())
    for stage, role in (
        (NominationStage.IN_BLOC, Role.BLOC_LEADER),
        (NominationStage.IN_APPRAISAL, Role.STANDING_OFFICER),
    ):
        permit = nomination_procedure.PROCEDURE.permit(NominationAct.RETURN, stage, both, scopes, NOW, "why")
        assert permit.capacity.role is role


def test_an_outsider_learns_nothing_of_the_stage():
    outsider = Actor("x", "X")
    for stage in NominationStage:
        with pytest.raises(NotAuthorised) as refusal:
            Refuse(outsider, "why", RefusalGround.STANDARDS).require_permission(cases.build_nomination(stage), NOW)
        assert "stage" not in refusal.value.facts

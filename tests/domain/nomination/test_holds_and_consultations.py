"""Holds, consultations, lateness: what each changes, and what it does to the clock."""

from dataclasses import replace
from datetime import date, timedelta

import pytest
from hypothesis import given
from hypothesis import strategies as st

from suyton.domain import errors
from suyton.domain.nomination import requests as of_nomination
from suyton.domain.nomination.acts_from_other_cases import record_agency_silence, record_dossier_arrival
from suyton.domain.nomination.incidents.consultations import AgencyAnswer
from suyton.domain.nomination.incidents.holds import HoldCause, HoldConclusion
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.state import Clock, Nomination
from suyton.domain.nomination.tasks import list_open_tasks
from suyton.domain.nomination.time_limits import pause_clock, resume_clock
from suyton.domain.roles_and_permissions import SYSTEM_ACTOR, Role
from suyton.domain.rules.award_rules import CommendationKind, CutOff
from suyton.domain.rules.policies import Silence
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.working_days import deadline_in_working_days
from tests.domain.cases import (
    AGENCY,
    DAY,
    FLAG,
    NOW,
    SOURCE,
    apply_request,
    build_act,
    build_actor,
    build_award_rule,
    build_document,
    build_nomination,
    build_rulebook,
)

STANDING_OFFICER = build_actor(Role.STANDING_OFFICER)
CHAIRMAN = build_actor(Role.CHAIRMAN)
AGENT = build_actor(Role.AGENCY_OFFICER)
UNIT_OFFICER = build_actor(Role.UNIT_OFFICER)
RULES = build_rulebook()


def build_case_in_appraisal() -> Nomination:
    """A case in appraisal with ten working days left."""
    due = deadline_in_working_days(NOW, day_count=10, rulebook=RULES)
    return replace(build_nomination(NominationStage.IN_APPRAISAL), due_at=due, due_because="Điều 1")


def build_consulted_case() -> Nomination:
    return apply_request(
        build_case_in_appraisal(), of_nomination.Consult(STANDING_OFFICER, AGENCY, "Any case?", "Công an tỉnh")
    ).state


def can_pass_appraisal(case: Nomination, rules: Rulebook = RULES) -> bool:
    after = apply_request(case, of_nomination.PassAppraisal(STANDING_OFFICER), rules).state
    return after.stage is not NominationStage.IN_APPRAISAL


def test_a_hold_stops_the_clock_and_its_end_gives_back_the_days_left():
    held = apply_request(
        build_case_in_appraisal(), of_nomination.OpenHold(STANDING_OFFICER, HoldCause.INSPECTION, "why")
    ).state
    assert (held.due_at, held.clock_left, held.due_because) == (None, 10, "Điều 1")  # Article 1
    later = NOW + 60 * DAY
    closing = of_nomination.CloseHold(STANDING_OFFICER, "h1", HoldConclusion.NO_FAULT, "nothing found")
    free = apply_request(held, closing, at=later).state
    assert (free.is_held, free.due_at) == (False, deadline_in_working_days(later, day_count=10, rulebook=RULES))


def test_a_fault_keeps_the_case_held_and_its_clock_stopped():
    held = apply_request(
        build_case_in_appraisal(), of_nomination.OpenHold(STANDING_OFFICER, HoldCause.DISCIPLINE, "why")
    ).state
    after = apply_request(held, of_nomination.CloseHold(STANDING_OFFICER, "h1", HoldConclusion.FAULT, "found")).state
    assert (after.is_held, after.due_at, after.clock_left) == (True, None, 10)
    assert after.outcome == "hold_confirmed"
    (task,) = list_open_tasks(after)
    assert task.act == "refuse"  # nothing is left to conclude


@pytest.mark.parametrize(
    ("stage", "expected"),
    [
        ("awaiting_unit_decision", ("refuse", Role.STANDING_OFFICER)),
        ("awaiting_fresh_ballot", ("refuse", Role.STANDING_OFFICER)),
        ("returned", ("withdraw", Role.UNIT_OFFICER)),  # by the bloc
    ],
)
def test_a_fault_found_before_the_appraisal_gives_somebody_the_task_to_end_the_case(stage, expected):
    case = build_nomination(NominationStage(stage))
    held = apply_request(case, of_nomination.OpenHold(STANDING_OFFICER, HoldCause.DISCIPLINE, "why")).state
    after = apply_request(held, of_nomination.CloseHold(STANDING_OFFICER, "h1", HoldConclusion.FAULT, "found")).state
    assert [(task.act, task.role) for task in list_open_tasks(after)] == [expected]


def test_one_of_two_holds_concluded_does_not_free_the_case():
    held = apply_request(
        build_case_in_appraisal(), of_nomination.OpenHold(STANDING_OFFICER, HoldCause.PRESS, "why")
    ).state
    held = apply_request(held, of_nomination.OpenHold(STANDING_OFFICER, HoldCause.COMPLAINT, "why")).state
    closing = of_nomination.CloseHold(STANDING_OFFICER, "h2", HoldConclusion.NO_FAULT, "no")
    after = apply_request(held, closing).state
    assert (after.is_held, after.due_at) == (True, None)
    with pytest.raises(errors.Unknown):
        apply_request(after, closing)


@given(left=st.integers(1, 60), pause=st.integers(0, 400))
def test_a_stopped_clock_never_gains_or_loses_a_working_day(left, pause):
    start = NOW.replace(hour=1)
    clock = Clock(deadline_in_working_days(start, left, RULES), "Điều 1")
    again = start + timedelta(days=pause)
    assert resume_clock(pause_clock(clock, start, RULES), again, RULES) == Clock(
        deadline_in_working_days(again, left, RULES),
        "Điều 1",  # Article 1
    )


def test_an_agency_is_asked_once_and_answers_only_for_itself():
    case = build_consulted_case()
    with pytest.raises(errors.AlreadyConsulted):
        apply_request(case, of_nomination.Consult(STANDING_OFFICER, AGENCY, "again?", "Công an tỉnh"))
    stranger = build_actor(Role.AGENCY_OFFICER, "elsewhere")
    with pytest.raises(errors.NotAuthorised):
        apply_request(case, of_nomination.AnswerConsultation(stranger, "c1", agrees=True))
    with pytest.raises(errors.Unknown):
        apply_request(case, of_nomination.AnswerConsultation(AGENT, "c2", agrees=True))
    agreed = apply_request(case, of_nomination.AnswerConsultation(AGENT, "c1", agrees=True)).state
    assert agreed.consultations[0].answer is AgencyAnswer.POSITIVE
    assert can_pass_appraisal(agreed)


def test_an_objection_is_a_hold_until_it_is_concluded():
    objected = apply_request(
        build_consulted_case(), of_nomination.AnswerConsultation(AGENT, "c1", agrees=False, remark="a debt")
    ).state
    assert (objected.is_held, objected.holds[0].cause) == (True, HoldCause.CONSULTATION)
    assert (objected.due_at, objected.clock_left) == (None, 10)


@pytest.mark.parametrize(
    ("policy", "answer", "outcome", "open_still"),
    [
        (Silence.ESCALATE, AgencyAnswer.SILENT, "agency_silent", True),
        (Silence.CONSENT, AgencyAnswer.CONSENT_BY_SILENCE, "agency_silence_consents", False),
    ],
)
def test_silence_is_consent_only_where_the_pack_says_so(policy, answer, outcome, open_still):
    rules = replace(RULES, silence=policy)
    after = record_agency_silence(build_consulted_case(), "c1", rules, build_act(SYSTEM_ACTOR, "time over")).state
    assert (after.consultations[0].answer, after.consultations[0].is_open) == (answer, open_still)
    assert after.outcome == outcome
    if open_still:
        assert ("close_consultation", Role.STANDING_OFFICER) in {
            (task.act, task.role) for task in list_open_tasks(after)
        }
        with pytest.raises(errors.ConsultationOpen):
            can_pass_appraisal(after)
        assert can_pass_appraisal(
            apply_request(after, of_nomination.AnswerConsultation(AGENT, "c1", agrees=True)).state
        )
        dispensed = apply_request(after, of_nomination.CloseConsultation(STANDING_OFFICER, "c1", "not needed")).state
        assert dispensed.outcome == "agency_dispensed"
        assert can_pass_appraisal(dispensed)
    else:
        assert can_pass_appraisal(after)


def test_a_returned_dossier_is_sent_again_with_something_new():
    there = (build_document("achievement_report"),)
    case = replace(build_nomination(NominationStage.RETURNED), summary="First line\n", dossier=there)
    with pytest.raises(errors.NothingChanged):
        of_nomination.Resubmit(UNIT_OFFICER, "First line", there).check_before_accepting(case, NOW)
    for new in (
        of_nomination.Resubmit(UNIT_OFFICER, "Another line"),
        of_nomination.Resubmit(UNIT_OFFICER, dossier=(build_document("achievement_report", "b"),)),
        of_nomination.Resubmit(UNIT_OFFICER, remark="It stands on page 3"),
        of_nomination.Resubmit(UNIT_OFFICER, post="Head of division"),
    ):
        new.check_before_accepting(case, NOW)


def test_a_late_dossier_waits_for_the_one_whom_the_pack_names():
    rule = replace(build_award_rule(FLAG), cut_off=CutOff(month=12, day=10, years_later=0, citation=SOURCE))
    rules = build_rulebook(rule)
    case = record_dossier_arrival(build_case_in_appraisal(), rules, NOW)
    assert (case.outcome, case.received_at) == ("late", NOW)
    with pytest.raises(errors.LateUnwaived, match="role: chairman"):
        can_pass_appraisal(case, rules)
    with pytest.raises(errors.NotAuthorised):
        apply_request(case, of_nomination.WaiveLateness(STANDING_OFFICER, "the post was late"), rules)
    waived = apply_request(case, of_nomination.WaiveLateness(CHAIRMAN, "the post was late"), rules).state
    assert can_pass_appraisal(waived, rules)
    with pytest.raises(errors.StepNotNeeded):
        apply_request(waived, of_nomination.WaiveLateness(CHAIRMAN, "again"), rules)
    assert record_dossier_arrival(waived, rules, NOW + DAY) == waived


def test_only_the_work_of_a_year_can_be_late():
    """A flood in December is rewarded in December, whatever the last day of the year's dossiers."""
    rule = replace(
        build_award_rule(FLAG),
        cut_off=CutOff(month=12, day=10, years_later=0, citation=SOURCE, kinds=(CommendationKind.MERIT,)),
    )
    rescue = replace(build_case_in_appraisal(), kind=CommendationKind.SUDDEN)
    assert record_dossier_arrival(rescue, build_rulebook(rule), NOW).lateness is None


def test_a_dossier_on_the_last_day_is_in_time():
    rule = replace(build_award_rule(FLAG), cut_off=CutOff(month=12, day=27, years_later=0, citation=SOURCE))
    case = record_dossier_arrival(build_case_in_appraisal(), build_rulebook(rule), NOW)
    assert (case.received_at, case.lateness) == (NOW, None)


def test_a_case_whose_year_contradicts_its_dates_does_not_pass():
    deed = date(build_case_in_appraisal().year - 1, 12, 10)
    case = replace(build_case_in_appraisal(), round_id="", proposed_at=NOW, achieved_from=deed, achieved_to=deed)
    with pytest.raises(errors.YearContradictsDates, match=f"right: {deed.year}"):
        of_nomination.PassAppraisal(STANDING_OFFICER).check_before_accepting(case, NOW)
    of_nomination.PassAppraisal(STANDING_OFFICER).check_before_accepting(replace(case, year=deed.year), NOW)


def test_an_appraisal_by_an_officer_of_the_nominating_unit_says_so():
    both = replace(STANDING_OFFICER, appointments=(*STANDING_OFFICER.appointments, *UNIT_OFFICER.appointments))
    facts = [
        apply_request(build_case_in_appraisal(), of_nomination.PassAppraisal(officer)).entry.facts.get("own_unit")
        for officer in (STANDING_OFFICER, both)
    ]
    assert facts == [None, build_case_in_appraisal().unit_name]

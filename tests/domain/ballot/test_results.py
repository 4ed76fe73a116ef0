"""A case's latest result is shown with its own reason."""

import pytest

from suyton.domain.nomination import requests as of_nomination
from suyton.domain.nomination.acts_from_other_cases import record_agency_silence
from suyton.domain.nomination.incidents.holds import HoldCause, HoldConclusion
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.state import Nomination
from suyton.domain.roles_and_permissions import SYSTEM_ACTOR, Role
from tests.domain.cases import AGENCY, apply_request, build_act, build_actor, build_nomination, build_rulebook

STANDING_OFFICER = build_actor(Role.STANDING_OFFICER)
UNIT_OFFICER = build_actor(Role.UNIT_OFFICER)
AGENT = build_actor(Role.AGENCY_OFFICER)
CONSULT = of_nomination.Consult(STANDING_OFFICER, AGENCY, "Any case?", "Công an tỉnh")
RETURN = of_nomination.ReturnForSupplement(STANDING_OFFICER, "a copy is missing")
HOLD = of_nomination.OpenHold(STANDING_OFFICER, HoldCause.INSPECTION, "an inspection")
CLEAR = of_nomination.CloseHold(STANDING_OFFICER, "h1", HoldConclusion.NO_FAULT, "nothing found")


def apply_in_appraisal(*requests: of_nomination.OnNomination) -> Nomination:
    case = build_nomination(NominationStage.IN_APPRAISAL)
    for request in requests:
        case = apply_request(case, request).state
    return case


def outcome_and_reason(case: Nomination) -> tuple[str, str]:
    return case.outcome, case.reason


@pytest.mark.parametrize(
    "later_requests",
    [
        (of_nomination.AnswerConsultation(AGENT, "c1", agrees=True, remark="no opinion"),),
        (of_nomination.AnswerConsultation(AGENT, "c1", agrees=False, remark="a debt"),),
        (of_nomination.CloseConsultation(STANDING_OFFICER, "c1", "they never answer"),),
        (HOLD,),
        (HOLD, CLEAR),
    ],
)
def test_a_unit_reads_why_its_dossier_came_back_whatever_happens_meanwhile(later_requests):
    assert outcome_and_reason(apply_in_appraisal(CONSULT, RETURN, *later_requests)) == ("returned", "a copy is missing")


def test_a_returned_dossier_keeps_its_reason_when_a_consultation_times_out():
    timed_out = record_agency_silence(
        apply_in_appraisal(CONSULT, RETURN), "c1", build_rulebook(), build_act(SYSTEM_ACTOR, "Công an tỉnh")
    )
    assert outcome_and_reason(timed_out.state) == ("returned", "a copy is missing")


def test_an_act_without_a_result_leaves_the_last_one_until_the_stage_ends():
    resubmitted = apply_in_appraisal(
        RETURN, of_nomination.Resubmit(UNIT_OFFICER, summary="", dossier=(), remark="here it is"), CONSULT
    )
    assert outcome_and_reason(resubmitted) == ("supplemented", "here it is")
    assert outcome_and_reason(apply_in_appraisal(HOLD, CLEAR, CONSULT)) == ("hold_cleared", "nothing found")
    passed = apply_in_appraisal(HOLD, CLEAR, of_nomination.PassAppraisal(STANDING_OFFICER, "the papers agree"))
    assert passed.stage is NominationStage.AWAITING_COUNCIL
    assert outcome_and_reason(passed) == ("", "")

"""Where the rules ask for it, a name lies open to objections before it goes up."""

from dataclasses import replace
from datetime import timedelta

import pytest

from suyton.domain.errors import ObjectionOpen, ObjectionPeriodOpen, PublicationNeeded, StepMissing, StepNotNeeded
from suyton.domain.nomination.acts_from_other_cases import record_dossier_arrival
from suyton.domain.nomination.incidents.complaints import Publication
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.redaction import redact_for_own_unit
from suyton.domain.nomination.requests import AnswerObjection, InviteObjections, PassAppraisal, RecordObjection
from suyton.domain.roles_and_permissions import Role
from tests.domain.cases import NOW, apply_request, build_actor, build_nomination, build_rulebook

STANDING_OFFICER = build_actor(Role.STANDING_OFFICER)
LATER = NOW + timedelta(days=30)
ASKING = build_rulebook(*(replace(award, publication=10) for award in build_rulebook().awards))
WAITING = record_dossier_arrival(build_nomination(NominationStage.IN_APPRAISAL), ASKING, NOW)
PUBLISHED = apply_request(WAITING, InviteObjections(STANDING_OFFICER), ASKING).state


def test_nothing_is_published_where_the_rules_do_not_ask_for_it():
    case = record_dossier_arrival(build_nomination(NominationStage.IN_APPRAISAL), build_rulebook(), NOW)
    assert case.publication is None
    with pytest.raises(StepNotNeeded):
        apply_request(case, InviteObjections(STANDING_OFFICER), build_rulebook())


def test_a_name_goes_up_once_its_time_is_over_and_every_objection_is_answered():
    assert WAITING.publication == Publication(working_days=10)
    with pytest.raises(PublicationNeeded):
        apply_request(WAITING, PassAppraisal(STANDING_OFFICER), ASKING)
    with pytest.raises(ObjectionPeriodOpen):
        apply_request(PUBLISHED, PassAppraisal(STANDING_OFFICER), ASKING)
    objected = apply_request(PUBLISHED, RecordObjection(STANDING_OFFICER, "Số liệu không đúng"), ASKING).state
    with pytest.raises(ObjectionOpen):
        apply_request(objected, PassAppraisal(STANDING_OFFICER), ASKING, LATER)
    answered = apply_request(objected, AnswerObjection(STANDING_OFFICER, "o1", "Đã đối chiếu"), ASKING).state
    passed = apply_request(answered, PassAppraisal(STANDING_OFFICER), ASKING, LATER).state
    assert passed.stage is NominationStage.AWAITING_COUNCIL


def test_the_unit_does_not_read_who_objects():
    objected = apply_request(PUBLISHED, RecordObjection(STANDING_OFFICER, "Ông A: …"), ASKING).state
    assert objected.publication is not None
    assert redact_for_own_unit(objected).publication == replace(objected.publication, objections=())


def test_an_act_that_comes_too_early_or_too_late_for_the_publication_is_refused_with_the_reason():
    objection = RecordObjection(STANDING_OFFICER, "Số liệu không đúng")
    with pytest.raises(StepMissing) as early:
        apply_request(WAITING, objection, ASKING)
    assert early.value.facts == {"act": "invite_objections", "role": "standing_officer"}
    for case, request, why in (
        (replace(WAITING, publication=None), objection, "no_publication"),
        (PUBLISHED, InviteObjections(STANDING_OFFICER), "published"),
    ):
        with pytest.raises(StepNotNeeded) as refusal:
            apply_request(case, request, ASKING)
        assert refusal.value.facts == {"why": why}

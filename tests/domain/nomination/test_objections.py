"""Where the rules ask for it, a name lies open to objections before it goes up."""

from dataclasses import replace
from datetime import timedelta

import pytest

from suyton.domain.authority import Role
from suyton.domain.errors import NotCalledFor, ObjectionOpen, PublicationNeeded, PublicationRuns, StepMissing
from suyton.domain.nomination.incidents import Publication
from suyton.domain.nomination.list_acts import record_dossier_arrival
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.redaction import redact_for_own_unit
from suyton.domain.nomination.requests import AnswerObjection, InviteObjections, PassAppraisal, RecordObjection
from tests.domain.cases import NOW, done, nomination, rulebook, someone

OFFICE = someone(Role.STANDING_OFFICER)
LATER = NOW + timedelta(days=30)
ASKING = rulebook(*(replace(one, publication=10) for one in rulebook().awards))
WAITING = record_dossier_arrival(nomination(NominationStage.IN_APPRAISAL), ASKING, NOW)
PUBLISHED = done(WAITING, InviteObjections(OFFICE), ASKING).state


def test_nothing_is_published_where_the_rules_do_not_ask_for_it():
    case = record_dossier_arrival(nomination(NominationStage.IN_APPRAISAL), rulebook(), NOW)
    assert case.publication is None
    with pytest.raises(NotCalledFor):
        done(case, InviteObjections(OFFICE), rulebook())


def test_a_name_goes_up_once_its_time_is_over_and_every_objection_is_answered():
    assert WAITING.publication == Publication(10)
    with pytest.raises(PublicationNeeded):
        done(WAITING, PassAppraisal(OFFICE), ASKING)
    with pytest.raises(PublicationRuns):
        done(PUBLISHED, PassAppraisal(OFFICE), ASKING)
    objected = done(PUBLISHED, RecordObjection(OFFICE, "Số liệu không đúng"), ASKING).state
    with pytest.raises(ObjectionOpen):
        done(objected, PassAppraisal(OFFICE), ASKING, LATER)
    answered = done(objected, AnswerObjection(OFFICE, "o1", "Đã đối chiếu"), ASKING).state
    passed = done(answered, PassAppraisal(OFFICE), ASKING, LATER).state
    assert passed.stage is NominationStage.AWAITING_COUNCIL


def test_the_unit_does_not_read_who_objects():
    objected = done(PUBLISHED, RecordObjection(OFFICE, "Ông A: …"), ASKING).state
    assert objected.publication is not None
    assert redact_for_own_unit(objected).publication == replace(objected.publication, objections=())


def test_an_act_that_the_publication_does_not_allow_yet_or_any_more_says_why():
    objection = RecordObjection(OFFICE, "Số liệu không đúng")
    with pytest.raises(StepMissing) as early:
        done(WAITING, objection, ASKING)
    assert early.value.facts == {"act": "invite_objections", "role": "standing_officer"}
    for case, request, why in (
        (replace(WAITING, publication=None), objection, "no_publication"),
        (PUBLISHED, InviteObjections(OFFICE), "published"),
    ):
        with pytest.raises(NotCalledFor) as refusal:
            done(case, request, ASKING)
        assert refusal.value.facts == {"why": why}

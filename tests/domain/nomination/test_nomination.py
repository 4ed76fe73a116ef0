"""A nomination, act by act: what each changes, and what the audit log records."""

from dataclasses import replace

import pytest

from suyton.domain.errors import DossierIncomplete, NotAuthorised, WrongStage
from suyton.domain.nomination.dossier import check_dossier_complete
from suyton.domain.nomination.procedure import CLOSED_STAGES, NominationAct, NominationStage
from suyton.domain.nomination.requests import Propose
from suyton.domain.nomination.state import Nomination, build_nomination_id
from suyton.domain.nomination.tasks import list_open_tasks
from suyton.domain.nomination.transitions import apply_nomination_act
from suyton.domain.procedure import Act, Change
from suyton.domain.roles_and_permissions import SYSTEM_ACTOR, Actor, Role
from suyton.domain.rules.award_rules import Ground
from tests.domain.cases import (
    BODY,
    DAY,
    NOW,
    OTHER_UNIT,
    SOURCE,
    UNIT,
    apply_request,
    build_act,
    build_actor,
    build_award_rule,
    build_document,
    build_nomination,
)

UNIT_OFFICER = build_actor(Role.UNIT_OFFICER)
LEADER = build_actor(Role.BLOC_LEADER)
STANDING_OFFICER = build_actor(Role.STANDING_OFFICER)


def do(case: Nomination, what: NominationAct, actor: Actor, reason: str = "") -> Nomination:
    return apply_nomination_act(case, what, build_act(actor, reason)).state


def test_the_same_unit_award_and_round_name_the_same_nomination():
    assert build_nomination_id("2023.vhxh", "ban-dan-toc", "flag") == "2023.vhxh.ban-dan-toc.flag"


def test_a_proposal_enters_the_bloc_with_its_papers_and_its_time():
    papers = (build_document("submission_letter"), build_document("achievement_report", "b"))
    proposed = apply_request(build_nomination(), Propose(UNIT_OFFICER, "Well", papers))
    case = proposed.state
    entry = proposed.entry
    assert case.stage is NominationStage.IN_BLOC
    assert (case.dossier, case.summary, case.proposed_at) == (papers, "Well", NOW)
    assert (case.stage_since, case.revision) == (NOW, 1)
    assert entry.chain == case.chain
    assert entry.tag == "unit:nomination:proposed"
    assert (entry.stage_from, entry.stage_to) == ("new", "in_bloc")
    assert (entry.role, entry.scope_id, entry.on_behalf_of) == ("unit_officer", UNIT, UNIT)
    assert entry.attachments == papers


def test_an_officer_of_another_unit_may_not_propose_for_this_one():
    with pytest.raises(NotAuthorised):
        apply_nomination_act(
            build_nomination(), NominationAct.PROPOSE, build_act(build_actor(Role.UNIT_OFFICER, OTHER_UNIT))
        )


@pytest.mark.parametrize(
    ("stage", "returner"),
    [(NominationStage.IN_BLOC, LEADER), (NominationStage.IN_APPRAISAL, STANDING_OFFICER)],
    ids=["bloc", "standing body"],
)
def test_a_returned_dossier_goes_back_to_whoever_returned_it(stage, returner):
    returned = do(build_nomination(stage), NominationAct.RETURN, returner, "the report is unsigned")
    assert (returned.stage, returned.returned_from) == (NominationStage.RETURNED, stage)
    assert returned.reason == "the report is unsigned"
    again = do(returned, NominationAct.RESUBMIT, UNIT_OFFICER, "signed now")
    assert (again.stage, again.returned_from) == (stage, None)
    assert again.reason == "signed now"


def test_a_resubmission_adds_papers_and_keeps_the_same_file_once():
    letter = build_document("submission_letter")
    report = build_document("achievement_report", "b")
    returned = replace(build_nomination(NominationStage.RETURNED), dossier=(letter,))
    resubmission = Act("k2", UNIT_OFFICER, NOW, attachments=(letter, report))
    after = apply_nomination_act(returned, NominationAct.RESUBMIT, resubmission).state
    assert after.dossier == (letter, report)


def test_the_reason_of_an_old_return_does_not_stand_beside_the_award():
    case = replace(build_nomination(NominationStage.IN_SIGNING), reason="the report is unsigned")
    awarded = apply_nomination_act(
        case,
        NominationAct.AWARD,
        build_act(SYSTEM_ACTOR),
        apply_effects=lambda case: Change(replace(case, decision_number="12/QĐ-UBND")),
    ).state
    assert (awarded.stage, awarded.reason) == (NominationStage.AWARDED, "")
    assert awarded.decision_number == "12/QĐ-UBND"


def test_a_bloc_may_end_a_dossier_it_returned_but_not_one_that_appraisal_returned():
    by_bloc = build_nomination(NominationStage.RETURNED)
    ended = do(by_bloc, NominationAct.NOT_ACCLAIM, SYSTEM_ACTOR, "not supplemented in time")
    assert ended.stage is NominationStage.NOT_ACCLAIMED
    by_office = replace(by_bloc, returned_from=NominationStage.IN_APPRAISAL)
    with pytest.raises(WrongStage):
        do(by_office, NominationAct.NOT_ACCLAIM, SYSTEM_ACTOR, "too late")


def test_a_withdrawn_nomination_may_be_proposed_again_and_starts_clean():
    held = replace(build_nomination(NominationStage.IN_SIGNING), sitting_id="s-1", decision_id="d-1", revision=9)
    withdrawn = do(held, NominationAct.WITHDRAW, UNIT_OFFICER, "an error in the report")
    assert (withdrawn.is_closed, withdrawn.reason) == (True, "an error in the report")
    assert (withdrawn.sitting_id, withdrawn.decision_id) == ("s-1", "")
    again = do(withdrawn, NominationAct.PROPOSE, UNIT_OFFICER)
    assert (again.stage, again.revision) == (NominationStage.IN_BLOC, 11)
    assert (again.sitting_id, again.decision_id, again.reason) == ("", "", "")


def test_a_case_leaves_its_list_when_it_is_taken_off_an_agenda_or_sent_back():
    listed = replace(build_nomination(NominationStage.IN_COUNCIL), sitting_id="s-1")
    assert do(listed, NominationAct.TAKE_OFF_AGENDA, SYSTEM_ACTOR, "called off").sitting_id == ""
    drafted = replace(build_nomination(NominationStage.IN_SIGNING), decision_id="d-1", sitting_id="s-1")
    back = do(drafted, NominationAct.SEND_BACK, SYSTEM_ACTOR, "a name is wrong")
    assert (back.decision_id, back.sitting_id, back.reason) == ("", "s-1", "a name is wrong")


def test_the_dossier_must_hold_every_kind_the_award_asks_for():
    rule = build_award_rule()
    check_dossier_complete(
        rule, (build_document("submission_letter"), build_document("achievement_report"), build_document("other"))
    )
    with pytest.raises(DossierIncomplete) as lacking:
        check_dossier_complete(rule, (build_document("submission_letter"),))
    assert lacking.value.facts == {"missing": "achievement_report"}


def test_a_claimed_ground_asks_for_its_own_papers_besides_the_dossier():
    ground = Ground("by_initiative", "Có sáng kiến", "By an initiative", SOURCE, evidence=("proof",))
    rule = replace(build_award_rule(), grounds=(ground,))
    plain = (build_document("submission_letter"), build_document("achievement_report"))
    check_dossier_complete(rule, plain)
    with pytest.raises(DossierIncomplete) as lacking:
        check_dossier_complete(rule, plain, ground_id="by_initiative")
    assert lacking.value.facts == {"missing": "proof"}
    check_dossier_complete(rule, (*plain, build_document("proof")), ground_id="by_initiative")


@pytest.mark.parametrize(
    ("stage", "role", "scope"),
    [
        (NominationStage.RETURNED, Role.UNIT_OFFICER, UNIT),
        (NominationStage.IN_APPRAISAL, Role.STANDING_OFFICER, BODY),
        (NominationStage.AWAITING_COUNCIL, Role.STANDING_OFFICER, BODY),
        (NominationStage.AWAITING_DECISION, Role.STANDING_OFFICER, BODY),
        (NominationStage.AWAITING_UNIT_DECISION, Role.UNIT_OFFICER, UNIT),
        (NominationStage.IN_RECOVERY, Role.STANDING_OFFICER, BODY),
    ],
)
def test_a_nomination_that_waits_for_an_office_has_one_task_for_it(stage, role, scope):
    (task,) = list_open_tasks(replace(build_nomination(stage), due_at=NOW + DAY))
    assert (task.role, task.scope_id, task.until) == (role, scope, NOW + DAY)
    assert task.subject == build_nomination().chain


@pytest.mark.parametrize(
    "stage",
    [
        NominationStage.IN_BLOC,
        NominationStage.IN_BALLOT,
        NominationStage.ACCLAIMED,
        NominationStage.IN_COUNCIL,
        NominationStage.IN_SIGNING,
        *sorted(CLOSED_STAGES),
    ],
)
def test_a_nomination_has_no_task_while_in_a_round_sitting_or_decision_or_once_closed(stage):
    assert list_open_tasks(build_nomination(stage)) == ()


def test_a_person_is_named_with_their_unit_and_a_unit_by_itself():
    case = build_nomination(NominationStage.AWAITING_COUNCIL)
    assert case.title == case.unit_name
    person = replace(case, subject_name="Hoàng Thị B")
    assert person.title == f"Hoàng Thị B, {case.unit_name}"

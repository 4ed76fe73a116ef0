"""A nomination that is sent back, undone or reopened has the deadline, warnings and parts of its stage."""

from dataclasses import replace

import pytest

from suyton.domain import errors
from suyton.domain.decision import outgoing_signals as decision_signals
from suyton.domain.decision.drafting import build_recipients
from suyton.domain.nomination import requests
from suyton.domain.nomination.acts_from_other_cases import build_ballot_candidate
from suyton.domain.nomination.incidents.complaints import Complaint
from suyton.domain.nomination.incidents.holds import HoldCause, HoldConclusion
from suyton.domain.nomination.notices import NominationNotices
from suyton.domain.nomination.outcomes.codes import RefusalGround
from suyton.domain.nomination.procedure import NominationStage as Stage
from suyton.domain.nomination.signalled_acts import record_act_from_other_case
from suyton.domain.nomination.state import carry_over_from_withdrawn_case
from suyton.domain.nomination.tasks import list_open_tasks
from suyton.domain.procedure import Act
from suyton.domain.roles_and_permissions import SYSTEM_ACTOR, Role
from suyton.domain.round.outgoing_signals import build_called_off_act
from suyton.domain.round.procedure import RoundStage
from suyton.domain.round.state import has_gone_on_without
from suyton.domain.rules.award_rules import Limit, Station
from suyton.domain.sitting import outgoing_signals as sitting_signals
from tests.domain import cases
from tests.domain.cases import AGENCY, DAY, NOW, SOURCE, build_actor, build_document, build_nomination
from tests.domain.nomination.possible_requests import list_possible_requests
from tests.factories.blanks import MERIT

STANDING_OFFICER = build_actor(Role.STANDING_OFFICER)
UNIT_OFFICER = build_actor(Role.UNIT_OFFICER)
RULES = replace(
    cases.build_rulebook(replace(cases.build_award_rule(MERIT), publication=5)),
    limits={
        f"{name}_limit_working_days": Limit(value=10, citation=SOURCE)
        for name in ("council", "decision", "consultation")
    },
)
DOSSIER = (build_document("submission_letter"), build_document("achievement_report"))
DRAFT = replace(build_nomination(), award_id=MERIT, round_id="", route=(Station.APPRAISAL, Station.DECISION))
WEEK_LATER = NOW + 7 * DAY
MONTH_LATER = NOW + 30 * DAY


def apply_requests(case, *acts, at=NOW):
    for request in acts:
        case = cases.apply_request(case, request, RULES, at).state
    return case


def receive_signal(case, addressed_acts, at=NOW):
    ((_, message),) = addressed_acts
    return record_act_from_other_case(case, message, Act(message.key, SYSTEM_ACTOR, at, message.reason), RULES).state


def appraise(*route, at=NOW):
    """Pass a dossier whose route has these stations after the appraisal."""
    case = replace(DRAFT, stage=Stage.IN_APPRAISAL, route=(Station.APPRAISAL, *route))
    return apply_requests(case, requests.PassAppraisal(STANDING_OFFICER), at=at)


def put_in_draft(case):
    draft = replace(cases.build_decision(), recipients=build_recipients([case]), reason="Sửa căn cứ")
    return receive_signal(case, decision_signals.list_acts_on_drafting(draft)), draft


def put_on_agenda(case):
    sitting = replace(cases.build_sitting(), agenda=(build_ballot_candidate(case),))
    return receive_signal(case, sitting_signals.list_acts_on_convening(sitting)), sitting


def consult():
    return apply_requests(
        DRAFT,
        requests.Propose(UNIT_OFFICER, summary="", dossier=DOSSIER),
        requests.Consult(STANDING_OFFICER, AGENCY, "Có vi phạm không?"),
    )


def test_a_draft_that_is_sent_back_starts_a_new_period():
    signing, draft = put_in_draft(appraise(Station.DECISION))
    back = receive_signal(signing, decision_signals.list_acts_on_send_back(draft), WEEK_LATER)
    assert back.due_at == appraise(Station.DECISION, at=WEEK_LATER).due_at is not None
    assert [task.until for task in list_open_tasks(back)] == [back.due_at]


def test_a_cancelled_sitting_starts_a_new_period():
    listed, sitting = put_on_agenda(appraise(Station.COUNCIL))
    back = receive_signal(listed, sitting_signals.list_acts_on_cancellation(sitting, "Trùng lịch"), WEEK_LATER)
    assert back.due_at == appraise(Station.COUNCIL, at=WEEK_LATER).due_at is not None


def test_a_hold_that_takes_a_case_out_of_its_draft_pauses_a_new_period():
    signing, _ = put_in_draft(appraise(Station.DECISION))
    held = apply_requests(signing, requests.OpenHold(STANDING_OFFICER, HoldCause.PRESS, "Báo nêu"))
    assert (held.due_at, held.clock_left) == (None, 10)
    cleared = apply_requests(
        held, requests.CloseHold(STANDING_OFFICER, "h1", HoldConclusion.NO_FAULT, "Không đúng"), at=WEEK_LATER
    )
    assert cleared.due_at == appraise(Station.DECISION, at=WEEK_LATER).due_at


def test_an_undone_draft_gives_the_earlier_deadline_back():
    waiting = appraise(Station.DECISION)
    signing, draft = put_in_draft(waiting)
    back = receive_signal(
        signing, decision_signals.list_acts_on_send_back(replace(draft, is_taken_back=True)), WEEK_LATER
    )
    assert (back.clock, back.outcome) == (waiting.clock, "draft_taken_back")


@pytest.mark.parametrize(("outcome", "reason"), [("", ""), ("item_put_off", "Cần làm rõ")])  # needs clarifying
def test_an_undone_convening_gives_the_earlier_deadline_and_warning_back(outcome, reason):
    waiting = replace(appraise(Station.COUNCIL), outcome=outcome, reason=reason)
    listed, sitting = put_on_agenda(waiting)
    back = receive_signal(listed, sitting_signals.list_acts_on_undone_listing(sitting, [waiting.id]), WEEK_LATER)
    assert (back.clock, back.outcome, back.reason) == (waiting.clock, outcome, reason)


def test_the_warning_of_a_setback_ends_with_its_stage():
    signing, draft = put_in_draft(appraise(Station.DECISION))
    back = receive_signal(signing, decision_signals.list_acts_on_send_back(draft))
    assert (back.outcome, back.reason) == ("sent_back_by_signer", "Sửa căn cứ")  # correct the legal basis
    again, _ = put_in_draft(back)
    assert (again.outcome, again.reason) == ("", "")


def test_a_case_that_is_withdrawn_from_a_draft_names_no_decision():
    signing, _ = put_in_draft(appraise(Station.DECISION))
    assert apply_requests(signing, requests.Withdraw(UNIT_OFFICER, "Xin rút")).decision_id == ""  # asks to withdraw


def test_a_consultation_lapses_with_its_case_and_gets_a_new_deadline_when_the_case_goes_on():
    refused = apply_requests(consult(), requests.Refuse(STANDING_OFFICER, "Thiếu giấy tờ", RefusalGround.DOSSIER))
    assert [consultation.answer for consultation in refused.consultations] == ["lapsed"]
    (consultation,) = apply_requests(
        refused, requests.Resubmit(UNIT_OFFICER, remark="Đã bổ sung"), at=MONTH_LATER
    ).open_consultations
    assert (consultation.id, consultation.answer) == ("c1", "pending")
    assert consultation.due_at > MONTH_LATER


@pytest.mark.parametrize(("at", "keeps_deadline"), [(NOW + DAY, True), (MONTH_LATER, False)])
def test_an_undone_refusal_gives_an_agency_its_deadline_back_unless_that_has_passed(at, keeps_deadline):
    asking = consult()
    refused = apply_requests(asking, requests.Refuse(STANDING_OFFICER, "Nhầm", RefusalGround.STANDARDS))
    (consultation,) = apply_requests(
        refused, requests.TakeBack(STANDING_OFFICER, before=asking), at=at
    ).open_consultations
    assert consultation.due_at > at
    assert (consultation == asking.consultations[0]) is keeps_deadline


def test_an_objection_outlasts_a_withdrawal():
    published = apply_requests(
        DRAFT, requests.Propose(UNIT_OFFICER, summary="", dossier=DOSSIER), requests.InviteObjections(STANDING_OFFICER)
    )
    withdrawn = apply_requests(
        published, requests.RecordObjection(STANDING_OFFICER, "Sai số liệu"), requests.Withdraw(UNIT_OFFICER, "Xin rút")
    )
    again = apply_requests(
        carry_over_from_withdrawn_case(DRAFT, withdrawn), requests.Propose(UNIT_OFFICER, summary="", dossier=DOSSIER)
    )
    assert [objection.text for objection in again.publication.open_objections] == ["Sai số liệu"]  # wrong figures
    assert again.publication.until is None


def test_the_office_can_refuse_a_dossier_that_it_returned():
    returned = apply_requests(
        appraise(Station.DECISION), requests.ReturnForSupplement(STANDING_OFFICER, "Thiếu báo cáo", ("report",))
    )
    refused = apply_requests(returned, requests.Refuse(STANDING_OFFICER, "Không bổ sung", RefusalGround.DOSSIER))
    assert (refused.stage, refused.due_at, refused.to_bring) == ("refused", None, ())


def test_the_office_cannot_refuse_a_dossier_that_the_bloc_returned():
    returned = replace(build_nomination(Stage.RETURNED), award_id=MERIT)
    assert requests.Refuse not in list_possible_requests(returned, STANDING_OFFICER, NOW)
    with pytest.raises(errors.WrongStage):
        apply_requests(returned, requests.Refuse(STANDING_OFFICER, "Không bổ sung", RefusalGround.STANDARDS))


@pytest.mark.parametrize("stage", [Stage.AWAITING_FRESH_BALLOT, Stage.AWAITING_UNIT_DECISION])
def test_a_refused_case_resumes_before_the_vote_or_decision_that_it_lacks(stage):
    refusal = requests.Refuse(STANDING_OFFICER, "Thiếu giấy tờ", RefusalGround.DOSSIER)
    refused = apply_requests(replace(build_nomination(stage), award_id=MERIT), refusal)
    assert apply_requests(refused, requests.Resubmit(UNIT_OFFICER, remark="Đã bổ sung")).stage is stage  # supplemented
    assert (
        apply_requests(
            refused,
            requests.Complain(UNIT_OFFICER, "Sai"),
            requests.AnswerComplaint(STANDING_OFFICER, upheld=True, reason="Đúng"),  # correct
        ).stage
        is stage
    )


def test_a_withdrawal_can_be_undone():
    waiting = appraise(Station.DECISION)
    withdrawn = apply_requests(waiting, requests.Withdraw(UNIT_OFFICER, "Nhầm"))
    back = apply_requests(withdrawn, requests.TakeBack(UNIT_OFFICER, before=waiting), at=WEEK_LATER)
    assert back == replace(waiting, revision=back.revision, last_act=None)


@pytest.mark.parametrize("stage", [Stage.IN_BALLOT, Stage.IN_COUNCIL, Stage.IN_SIGNING])
def test_a_withdrawal_from_a_ballot_agenda_or_draft_is_final(stage):
    withdrawn = apply_requests(
        replace(build_nomination(stage), award_id=MERIT), requests.Withdraw(UNIT_OFFICER, "Xin rút")
    )
    assert requests.TakeBack not in list_possible_requests(withdrawn, UNIT_OFFICER, NOW)


def test_whoever_was_to_answer_a_complaint_hears_that_it_was_undone():
    refused = apply_requests(
        appraise(Station.DECISION), requests.Refuse(STANDING_OFFICER, "Chưa đủ tiêu chuẩn", RefusalGround.STANDARDS)
    )
    contested = apply_requests(refused, requests.Complain(UNIT_OFFICER, "Nhầm"))
    undo = requests.TakeBack(UNIT_OFFICER, before=refused)
    notices = NominationNotices(contested, NOW, Role.CHAIRMAN).list_for_act(undo, apply_requests(contested, undo))
    assert [(notice.code, notice.role) for notice in notices] == [("act_taken_back", Role.STANDING_OFFICER)]


def test_an_undone_convening_names_the_earlier_sitting_again():
    waiting = replace(appraise(Station.COUNCIL), sitting_id="whose-vote-was-superseded")
    listed, sitting = put_on_agenda(waiting)
    back = receive_signal(listed, sitting_signals.list_acts_on_undone_listing(sitting, [waiting.id]))
    assert back.sitting_id == waiting.sitting_id


def test_a_fresh_ballot_is_still_awaited_if_it_is_called_off_after_a_later_complaint_was_rejected():
    round_ = cases.build_round()
    answered = (Complaint("Sai", NOW, upheld=upheld, answered_at=NOW) for upheld in (True, False))
    on_ballot = build_nomination(Stage.IN_BALLOT).with_complaints(answered)
    back = receive_signal(on_ballot, [(on_ballot.id, build_called_off_act(round_))])
    assert back.stage is Stage.AWAITING_FRESH_BALLOT


def test_an_unanswered_complaint_outlasts_a_withdrawal():
    withdrawn = replace(DRAFT, stage=Stage.WITHDRAWN, complaint=Complaint("Sai", NOW, about=Stage.NOT_RECOMMENDED))
    again = apply_requests(
        carry_over_from_withdrawn_case(DRAFT, withdrawn), requests.Propose(UNIT_OFFICER, summary="", dossier=DOSSIER)
    )
    assert again.open_complaint == withdrawn.complaint


def test_the_blocs_report_makes_only_the_withdrawal_final_and_not_a_later_answer_to_a_complaint():
    reported = replace(cases.build_round(RoundStage.REPORTED), stage_since=WEEK_LATER)
    contested = replace(build_nomination(Stage.AWAITING_FRESH_BALLOT), complaint=Complaint("Sai", NOW))
    withdrawn = apply_requests(replace(contested, award_id=MERIT), requests.Withdraw(UNIT_OFFICER, "Xin rút"))
    answered = apply_requests(
        withdrawn, requests.AnswerComplaint(STANDING_OFFICER, upheld=False, reason="Đã rút"), at=MONTH_LATER
    )
    assert has_gone_on_without(reported, withdrawn)
    assert not has_gone_on_without(reported, answered)


def test_a_dossier_returned_during_a_hold_is_not_asked_for_by_a_day():
    held = apply_requests(
        DRAFT,
        requests.Propose(UNIT_OFFICER, dossier=DOSSIER),
        requests.OpenHold(STANDING_OFFICER, HoldCause.INSPECTION, "Tra"),
    )
    request = requests.ReturnForSupplement(STANDING_OFFICER, "Thiếu")
    (notice,) = NominationNotices(held, NOW, Role.CHAIRMAN).list_for_act(request, apply_requests(held, request))
    assert (notice.facts["until"], notice.facts["variant"]) == ("", "held")

"""The acts on a nomination: their input, what they change, and who is notified.

``PROCEDURE`` says who may perform each act at which stage, and the stage that follows. Each ``apply_change`` receives
the case with its stage and clock already updated, and applies the other changes.
"""

from collections.abc import Mapping
from dataclasses import field, replace
from datetime import date, datetime, time
from typing import Annotated

from suyton.domain import errors
from suyton.domain.audit import HASHED_IF_SET
from suyton.domain.authority import Actor, Role
from suyton.domain.calendar import HANOI, deadline_in_working_days, end_of_day
from suyton.domain.endpoint import EXAMPLE_FILE, Endpoint, example_file
from suyton.domain.merit import check_merit_length, normalize_merit
from suyton.domain.nomination import appraisal, opinions, receipt
from suyton.domain.nomination.appraisal import Judgement
from suyton.domain.nomination.bodies import record_consultation_answer, record_dossier_arrival
from suyton.domain.nomination.incidents import (
    AgencyAnswer,
    AllowanceReason,
    Complaint,
    Consultation,
    HoldCause,
    HoldConclusion,
    Objection,
    Outcome,
    Recovery,
    RefusalGround,
)
from suyton.domain.nomination.limits import (
    complaint_answer_deadline,
    compute_clock_after_act,
    consultation_deadline,
    pause_clock,
    recompute_clock,
    resume_clock,
    start_stage_clock,
)
from suyton.domain.nomination.nomination import (
    ACTS_BLOCKED_BY_HOLD,
    Nomination,
    apply_nomination_act,
    build_role_scopes,
    check_dossier_complete,
    get_complaint_answerer_role,
    get_next_route_stage,
    get_stage_after_reopening,
    is_refused_for_papers,
    without_personal_data,
)
from suyton.domain.nomination.particulars import Honorific, Particulars
from suyton.domain.nomination.procedure import (
    PROCEDURE,
    STAGES_AFTER_VOTE,
    NominationAct,
    NominationStage,
    list_audit_tags,
)
from suyton.domain.nomination.tasks import list_complaint_tasks
from suyton.domain.procedure import Act, Change, Scopes, Step, drop_empty_values, may_undo_last_act, undo_last_act
from suyton.domain.request import File, Files, LookedUp, Reason, Remark, Request, Text, find_requests
from suyton.domain.rules.rulebook import Rulebook

UNIT, STANDING_BODY, AGENCY = Role.UNIT_OFFICER, Role.STANDING_OFFICER, Role.AGENCY_OFFICER


class OnNomination(Request[Nomination]):
    """Base class of the acts on a nomination."""

    procedure = PROCEDURE

    @property
    def outcome(self) -> str:
        """The outcome code if the input determines it; empty for the act's default."""
        return ""

    def get_role_scopes(self, case: Nomination) -> Scopes:
        return build_role_scopes(case)

    def build_notice_facts(self, case: Nomination) -> Mapping[str, str]:
        return {"reason": self.reason_given}

    def leads_to(self, case: Nomination) -> NominationStage | None:
        """Return the next stage if the input determines it, else None."""
        return None

    def what(self, case: Nomination) -> NominationAct:
        """Return the act to record. Overridden where the input chooses between two acts."""
        return NominationAct(self.act)

    def validate_and_apply(self, case: Nomination, act: Act, rulebook: Rulebook) -> Step[Nomination]:
        nomination_act = self.what(case)
        return apply_nomination_act(
            case,
            nomination_act,
            act,
            to=self.leads_to(case),
            outcome=self.outcome,
            clock=compute_clock_after_act(case, nomination_act, act.at, rulebook),
            apply_effects=lambda moved: opinions.advance_opinions(
                case.stage, self.apply_change(moved, act, rulebook), act.at, rulebook
            ),
            role_scopes=self.get_role_scopes(case),
        )

    @staticmethod
    def is_called_for(case: Nomination) -> bool:
        """Return whether the act is relevant to the case, so that it should be offered."""
        return True


class Propose(OnNomination):
    """The unit nominates its subject. After a withdrawal it may do so again in the same round."""

    summary: Text = ""
    dossier: Files = ()
    allowance_reason: Text = field(default="", kw_only=True, metadata=HASHED_IF_SET)
    """Why it is proposed although an allowance is used up."""

    def apply_change(self, case: Nomination, act: Act, rulebook: Rulebook) -> Change[Nomination]:
        check_dossier_complete(rulebook.award(case.award_id), self.dossier, case.kind, case.ground_id)
        if case.stage is NominationStage.IN_APPRAISAL:
            case = record_dossier_arrival(case, rulebook, act.at)
        text = self.allowance_reason.strip()
        reason = AllowanceReason(text, act.actor.name, act.at) if text else None
        facts = drop_empty_values({"allowance_reason": text}) | {"rules_sha256": case.pack_sha256}
        return Change(replace(case, summary=self.summary, allowance_reason=reason), facts)

    def validate_and_apply(self, case: Nomination, act: Act, rulebook: Rulebook) -> Step[Nomination]:
        try:
            return super().validate_and_apply(case, act, rulebook)
        except errors.WrongStage as refusal:
            raise build_already_proposed_error(case) from refusal


def build_already_proposed_error(case: Nomination) -> errors.AlreadyProposed:
    variant = "another" if case.subject_id else "ended" if case.is_closed else "itself"
    return errors.AlreadyProposed(unit=case.unit_name, name=case.honoured_name, nomination=case.id, whom=variant)


class PassAppraisal(OnNomination):
    """The standing body passes the dossier on to those who review or decide.

    Lateness, consultations and objections must be settled first, and the subject's record must not
    contradict the claim.
    """

    remark: Remark = ""
    papers: Files = ()
    judgement: Annotated[Judgement | None, LookedUp] = None
    endpoint = Endpoint("/appraisal", "Pass a dossier at appraisal", stage="awaiting_council")
    example = {"remark": "Hồ sơ đủ điều kiện trình Hội đồng.", "papers": []}
    refusals = """case_held consultation_open late_unwaived achievement_rewarded initiative_used award_held_once
        not_eligible eligibility_unproven pass_unexplained publication_needed publication_runs
        objection_open allowance_used_up allowance_reason_needed award_repeated movement_not_entered"""

    def apply_change(self, case: Nomination, act: Act, rulebook: Rulebook) -> Change[Nomination]:
        late = case.lateness
        if late is not None and not late.waived_by:
            raise errors.LateUnwaived(last_day=late.last_day.astimezone(HANOI).date().isoformat())
        opinions.check_opinions_and_objections_settled(case, act.at, is_after_council=False)
        if self.judgement is None:
            return Change(case)
        appraisal.check_eligible_to_pass_appraisal(self.judgement.verdict, rulebook, self.remark)
        return Change(case, appraisal.build_verdict_audit_facts(self.judgement.verdict, self.actor.name))


class ConcludeOpinions(OnNomination):
    """The standing body passes the case on to the decision, after the opinions and objections that follow the council."""

    remark: Remark = ""
    notice = (UNIT, "opinions_concluded")
    endpoint = Endpoint("/opinions-conclusion", "Conclude the opinions after the council", stage="awaiting_decision")
    example = {"remark": "Ban Thường vụ Tỉnh ủy đã nhất trí."}
    refusals = "case_held opinion_required consultation_open publication_needed publication_runs objection_open"

    def apply_change(self, case: Nomination, act: Act, rulebook: Rulebook) -> Change[Nomination]:
        opinions.check_opinions_and_objections_settled(case, act.at, is_after_council=True)
        return Change(case)


class Resubmit(OnNomination):
    """The unit resubmits a dossier that was returned, or refused because of its papers."""

    summary: Text = ""
    dossier: Files = ()
    remark: Remark = ""
    honorific: Honorific | None = None
    post: str = ""
    address: str = ""
    """Details printed besides the name. Empty ones stay unchanged."""
    merit: Text = field(default="", kw_only=True, metadata=HASHED_IF_SET)
    """The citation for the decision and the certificate. Empty: unchanged."""
    endpoint = Endpoint("/resubmission", "Send the updated dossier", stage="in_bloc")
    example = {"summary": "", "dossier": [EXAMPLE_FILE], "remark": "Đã bổ sung số liệu"}
    refusals = "nothing_changed allowance_used_up merit_too_long"

    def check_before_accepting(self, case: Nomination, at: datetime) -> None:
        """Raise NothingChanged or DossierIncomplete unless it has a remark, or a change and all requested papers."""
        if self.remark.strip():
            return
        known = {(paper.kind, paper.sha256) for paper in case.dossier}
        new_kinds = {one.kind for one in self.dossier if (one.kind, one.sha256) not in known}
        if lacking := [one for one in case.to_bring if one not in new_kinds]:
            raise errors.DossierIncomplete(missing=", ".join(lacking))
        is_same_summary = self.summary.split() in ([], case.summary.split())
        is_same_text = is_same_summary and normalize_merit(self.merit) in {"", case.merit}
        if not new_kinds and is_same_text and self._merge_honorific_post_address(case) == case.particulars:
            raise errors.NothingChanged()

    def apply_change(self, case: Nomination, act: Act, rulebook: Rulebook) -> Change[Nomination]:
        particulars = self._merge_honorific_post_address(case)
        if particulars != case.particulars:
            particulars.check(case.subject_kind, rulebook.award(case.award_id))
        merit = normalize_merit(self.merit) or case.merit
        check_merit_length(merit)
        after = replace(case, summary=self.summary or case.summary, particulars=particulars, merit=merit)
        is_changed = {
            "summary": after.summary.split() != case.summary.split(),
            "merit": merit != case.merit,
            "particulars": particulars != case.particulars,
        }
        changed = ", ".join(name for name, differs in is_changed.items() if differs)
        return Change(after, {"changed_texts": changed} if changed else {})

    def _merge_honorific_post_address(self, case: Nomination) -> Particulars:
        before = case.particulars
        return replace(
            before,
            honorific=self.honorific or before.honorific,
            post=self.post or before.post,
            address=self.address or before.address,
        )

    @staticmethod
    def is_called_for(case: Nomination) -> bool:
        return case.stage is NominationStage.RETURNED or is_refused_for_papers(case)


class ReturnForSupplement(OnNomination):
    """The bloc leader or the standing body returns the dossier to the unit, which stops its time limit."""

    reason: Reason
    to_bring: tuple[str, ...] = ()
    """The papers to supply or redo, by kind or by name."""
    notice = (UNIT, "nomination_returned")
    endpoint = Endpoint("/return", "Return a dossier for changes")
    example = {"reason": "Báo cáo thành tích thiếu số liệu; đề nghị bổ sung."}

    def apply_change(self, case: Nomination, act: Act, rulebook: Rulebook) -> Change[Nomination]:
        named = (name.strip() for one in self.to_bring for name in one.split(","))
        papers = tuple(dict.fromkeys(filter(None, named)))
        facts = {"to_bring": ", ".join(papers)} if papers else {}
        return Change(replace(case, to_bring=papers), facts)


# --- clearing what stands in the way of appraisal -------------------------------------------------


class Consult(OnNomination):
    """The standing body asks an agency for its opinion by a deadline."""

    agency_id: str
    """The agency's id, or the name of an agency outside the system that is asked by letter."""
    question: Reason
    agency_name: Annotated[str, LookedUp] = ""
    letter: str = ""
    """The letter's number and date, if the request goes on paper."""
    answer_by: date | None = None
    """The deadline for the answer; by default the rule pack's limit."""
    notice = (AGENCY, "agency_asked")
    endpoint = Endpoint("/consultations", "Consult an agency")
    example = {"agency_id": "so-tai-chinh", "question": "Đề nghị cho ý kiến về thuế."}
    refusals = "already_consulted nobody_answers"

    def check_before_accepting(self, case: Nomination, at: datetime) -> None:
        if self.answer_by is not None and end_of_day(self.answer_by) <= at:
            raise errors.DeadlineInPast(given=end_of_day(self.answer_by).isoformat())

    def get_notice(self, case: Nomination) -> tuple[Role, str] | None:
        return None if self.letter else self.notice

    def apply_change(self, case: Nomination, act: Act, rulebook: Rulebook) -> Change[Nomination]:
        if any(one.agency_id == self.agency_id for one in case.open_consultations):
            raise errors.AlreadyConsulted(agency=self.agency_name)
        # Asking such a body again replaces its opinion, which is how a wrong entry is put right later.
        required = {one.agency_name for one in case.consultations if one.is_required}
        consultation = Consultation(
            id=f"c{len(case.consultations) + 1}",
            agency_id=self.agency_id,
            agency_name=self.agency_name,
            question=self.question,
            asked_at=act.at,
            due_at=end_of_day(self.answer_by) if self.answer_by else consultation_deadline(act.at, rulebook),
            letter=self.letter,
            is_required=case.stage is NominationStage.AWAITING_OPINIONS and self.agency_name in required,
        )
        facts = {"agency": self.agency_name, "until": consultation.due_at.isoformat()}
        facts |= {"letter": self.letter} if self.letter else {}
        return Change(replace(case, consultations=(*case.consultations, consultation)), facts)

    def get_role_scopes(self, case: Nomination) -> Scopes:
        return build_role_scopes(case, self.agency_id)

    def build_notice_facts(self, case: Nomination) -> Mapping[str, str]:
        until = case.consultations[-1].due_at
        return {"question": self.question, "until": until.isoformat()}


class AnswerConsultation(OnNomination):
    """The agency agrees or objects. An objection puts the case on hold.

    If the agency was asked by letter, the standing body enters its answer. An opinion that the rules require after the
    council needs its scan; after an objection, that body is asked again once the hold is cleared.
    """

    consultation_id: str
    """The id of the consultation or of the agency, so that one letter can answer many cases."""
    agrees: bool
    remark: Remark = ""
    paper: File = None
    """The agency's letter."""
    scan_uses: Annotated[tuple[opinions.ScanUse, ...], LookedUp] = ()
    """The answers for which the same file was entered before, even if they were undone."""
    notice = (STANDING_BODY, "agency_answered")
    endpoint = Endpoint("/consultations/{consultation_id}/answer", "Answer for an agency", stage="in_appraisal")
    example = {"agrees": True, "remark": "Đã hoàn thành nghĩa vụ thuế."}
    refusals = "paper_not_attached scan_of_another_answer scan_of_another_body"

    @property
    def outcome(self) -> str:
        return Outcome.AGENCY_AGREED if self.agrees else Outcome.AGENCY_OBJECTED

    @property
    def answer(self) -> AgencyAnswer:
        return AgencyAnswer.POSITIVE if self.agrees else AgencyAnswer.NEGATIVE

    def check_before_accepting(self, case: Nomination, at: datetime) -> None:
        entered = opinions.ScanUse(case.chain, self._get_consultation(case).agency_name, self.answer)
        opinions.check_scan_fits_earlier_uses(entered, self.scan_uses)

    def apply_change(self, case: Nomination, act: Act, rulebook: Rulebook) -> Change[Nomination]:
        consultation = self._get_consultation(case)
        if not (consultation.is_on_paper or act.actor.holds(AGENCY, consultation.agency_id, act.at)):
            raise errors.NotAuthorised(act=self.act.value, roles=AGENCY.value)
        if consultation.is_required and self.paper is None:
            raise errors.PaperNotAttached(paper="agency_answer")
        change = record_consultation_answer(case, consultation.id, self.answer, act)
        if self.agrees:
            return change
        held = change.state.held(HoldCause.CONSULTATION, act)
        return Change(held.with_clock(pause_clock(case.clock, act.at, rulebook)), change.facts)

    def get_role_scopes(self, case: Nomination) -> Scopes:
        return build_role_scopes(case, self._get_consultation(case).agency_id)

    def get_notice(self, case: Nomination) -> tuple[Role, str] | None:
        return None if self._get_consultation(case).is_on_paper else self.notice

    def _get_consultation(self, case: Nomination) -> Consultation:
        for consultation in reversed(case.consultations):
            if self.consultation_id in (consultation.id, consultation.agency_id):
                return consultation
        raise errors.Unknown(noun="consultation", id=self.consultation_id)


class CloseConsultation(OnNomination):
    """The standing body goes on without an agency's answer, and says why."""

    consultation_id: str
    reason: Reason
    endpoint = Endpoint(
        "/consultations/{consultation_id}/closing", "Continue without an agency's answer", stage="in_appraisal"
    )
    example = {"reason": "Đã hết thời hạn và không có dấu hiệu vi phạm."}
    refusals = "opinion_required"

    def apply_change(self, case: Nomination, act: Act, rulebook: Rulebook) -> Change[Nomination]:
        for awaited in opinions.list_awaited_opinions(case):
            if awaited.id == self.consultation_id:
                raise errors.OpinionRequired(agency=awaited.agency_name)
        return record_consultation_answer(case, self.consultation_id, AgencyAnswer.DISPENSED, act)

    @staticmethod
    def is_called_for(case: Nomination) -> bool:
        return any(not one.is_required for one in case.open_consultations)


class InviteObjections(OnNomination):
    """The standing body publishes the nominee's name, opening the period for objections to the award."""

    notice = (UNIT, "objections_invited")
    endpoint = Endpoint("/publication", "Publish a name for objections")
    refusals = "opinion_required"

    def apply_change(self, case: Nomination, act: Act, rulebook: Rulebook) -> Change[Nomination]:
        if awaited := opinions.list_awaited_opinions(case):
            raise errors.OpinionRequired(agency=awaited[0].agency_name)
        if case.publication is None:
            raise errors.NotCalledFor(why="no_publication")
        if not opinions.is_publication_due(case):
            raise errors.NotCalledFor(why="published" if case.publication.until else "publication_not_due")
        until = deadline_in_working_days(act.at, case.publication.working_days, rulebook)
        published = replace(case.publication, until=until)
        return Change(replace(case, publication=published), {"until": until.isoformat()})

    def build_notice_facts(self, case: Nomination) -> Mapping[str, str]:
        until = case.publication and case.publication.until
        return {"until": until.isoformat()} if until else {}

    @staticmethod
    def is_called_for(case: Nomination) -> bool:
        return opinions.is_publication_due(case)


class RecordObjection(OnNomination):
    """The standing body records an objection to the award. Only the central offices can read it."""

    text: Text
    endpoint = Endpoint("/objections", "Record an objection")
    example = {"text": "Ông Nguyễn Văn A: thành tích năm 2024 không đúng số liệu."}

    def apply_change(self, case: Nomination, act: Act, rulebook: Rulebook) -> Change[Nomination]:
        publication = case.publication
        if publication is None:
            raise errors.NotCalledFor(why="no_publication")
        if publication.until is None:
            raise errors.StepMissing(act=NominationAct.INVITE_OBJECTIONS, role=Role.STANDING_OFFICER)
        objection = Objection(f"o{len(publication.objections) + 1}", self.text, act.at)
        updated = replace(publication, objections=(*publication.objections, objection))
        return Change(replace(case, publication=updated), {"objection": objection.id})

    @staticmethod
    def is_called_for(case: Nomination) -> bool:
        return case.publication is not None and case.publication.until is not None


class AnswerObjection(OnNomination):
    """The standing body answers an objection. Holding or refusing the case is a separate act."""

    objection_id: str
    answer: Text
    endpoint = Endpoint("/objections/{objection_id}/answer", "Answer an objection")
    example = {"answer": "Đã đối chiếu với báo cáo thống kê; số liệu đúng."}

    def apply_change(self, case: Nomination, act: Act, rulebook: Rulebook) -> Change[Nomination]:
        publication = case.publication
        unanswered = publication.open_objections if publication else ()
        found = next((one for one in unanswered if one.id == self.objection_id), None)
        if publication is None or found is None:
            raise errors.Unknown(noun="objection", id=self.objection_id)
        answered = replace(found, answer=self.answer, answered_at=act.at)
        objections = tuple(answered if one is found else one for one in publication.objections)
        after = replace(case, publication=replace(publication, objections=objections))
        return Change(after, {"objection": found.id})

    @staticmethod
    def is_called_for(case: Nomination) -> bool:
        return case.publication is not None and bool(case.publication.open_objections)


class CloseHold(OnNomination):
    """The standing body closes a hold. The case goes on or, if at fault, can only be refused or withdrawn."""

    hold_id: str
    conclusion: HoldConclusion
    reason: Reason
    notice = (UNIT, "nomination_hold_closed")
    endpoint = Endpoint("/holds/{hold_id}/conclusion", "End a hold", stage="in_appraisal")
    example = {"conclusion": "no_fault", "reason": "Kết luận thanh tra: không có vi phạm."}
    refusals = "case_held"

    @property
    def outcome(self) -> str:
        is_cleared = self.conclusion is HoldConclusion.NO_FAULT
        return Outcome.HOLD_CLEARED if is_cleared else Outcome.HOLD_CONFIRMED

    def apply_change(self, case: Nomination, act: Act, rulebook: Rulebook) -> Change[Nomination]:
        found = next((one for one in case.open_holds if one.id == self.hold_id), None)
        if found is None:
            raise errors.Unknown(noun="hold", id=self.hold_id)
        closed = replace(found, closed_at=act.at, conclusion=self.conclusion, closing_reason=self.reason)
        after = replace(case, holds=tuple(closed if hold is found else hold for hold in case.holds))
        if not after.is_held:
            after = after.with_clock(resume_clock(case.clock, act.at, rulebook))
        return Change(after, {"hold": self.hold_id, "conclusion": self.conclusion.value})

    @staticmethod
    def is_called_for(case: Nomination) -> bool:
        return bool(case.open_holds)


class WaiveLateness(OnNomination):
    """The body named by the rule pack accepts a late dossier, with a reason."""

    reason: Reason
    endpoint = Endpoint("/lateness-waiver", "Accept a late dossier")
    example = {"reason": "Bưu điện chuyển chậm."}

    def apply_change(self, case: Nomination, act: Act, rulebook: Rulebook) -> Change[Nomination]:
        late = case.lateness
        if late is None or late.waived_by:
            raise errors.NotCalledFor(why="not_late")
        role = rulebook.lateness_waived_by
        if not act.actor.holds(role, build_role_scopes(case)[role], act.at):
            raise errors.NotAuthorised(act=self.act.value, roles=role.value)
        waived = replace(late, waived_by=act.actor.name, reason=self.reason)
        return Change(replace(case, lateness=waived), {"last_day": late.last_day.isoformat()})

    @staticmethod
    def is_called_for(case: Nomination) -> bool:
        return case.lateness is not None and not case.lateness.waived_by


# --- what happened on paper ----------------------------------------------------------------------


class SetDayOfReceipt(OnNomination):
    """The standing body enters the day on which it really received the dossier, and says why.

    The day decides whether the dossier is late, when the appraisal is due and, outside a bloc's round, which national
    rules apply. The province's own rules stay those under which the case began.
    """

    received_on: date
    """The day on which the complete dossier reached the standing body."""
    reason: Reason
    rules: Annotated[Rulebook | None, LookedUp] = None
    """The rules for a dossier of that day; None if the case follows its round's."""
    beginning: Annotated[receipt.Beginning | None, LookedUp] = None
    """None in older workflow histories, where the deadline stayed as it was."""
    notice = (UNIT, "day_of_receipt_set")
    endpoint = Endpoint("/day-of-receipt", "Enter the real day of receipt", stage="in_appraisal")
    example = {"received_on": "2023-12-08", "reason": "Hồ sơ giấy đến trước khi dùng hệ thống, số đến 412."}
    refusals = "day_ahead day_too_early other_rules_do_not_fit own_rules_not_kept"

    def apply_change(self, case: Nomination, act: Act, rulebook: Rulebook) -> Change[Nomination]:
        receipt.check_day_of_receipt(case, self.received_on, act.at)
        ground_id = (self.beginning or case).ground_id
        after = receipt.with_rulebook(case, self.rules, ground_id) if self.rules else case
        after = receipt.with_day_of_receipt(after, self.received_on, self.rules or rulebook)
        facts = {"day_of_receipt": self.received_on.isoformat()}
        if case.received_at:
            facts["day_of_receipt_before"] = case.received_at.astimezone(HANOI).date().isoformat()
        if after.pack_sha256 != case.pack_sha256:
            facts |= {"rule_pack": after.pack_id, "rule_pack_before": case.pack_id, "rules_sha256": after.pack_sha256}
        if case.ground_id and not after.ground_id:
            facts["ground_before"] = case.ground_id
        if self.beginning:
            since = receipt.get_limit_start(after, self.beginning)
            after = after.with_clock(recompute_clock(after, since, self.rules or rulebook))
            facts[receipt.LIMIT_FROM_FACT] = since.astimezone(HANOI).date().isoformat()
        return Change(after, facts)

    def build_notice_facts(self, case: Nomination) -> Mapping[str, str]:
        return {"day": self.received_on.isoformat(), "reason": self.reason}


class AnnulPaperVote(OnNomination):
    """The standing body annuls a result that was wrongly entered from paper, and confirmed.

    The case goes back to its bloc or the council, where the count is entered or the vote held again.
    """

    reason: Reason
    notice = (UNIT, "paper_vote_annulled")
    endpoint = Endpoint("/paper-vote-annulment", "Cancel a result that was entered from paper")
    example = {"reason": "Nhập nhầm số phiếu của dòng bên cạnh."}
    refusals = "not_voted_on_paper"

    def validate_and_apply(self, case: Nomination, act: Act, rulebook: Rulebook) -> Step[Nomination]:
        self.require_permission(case, act.at)
        if not self.is_called_for(case):
            raise errors.NotVotedOnPaper()
        return super().validate_and_apply(case, act, rulebook)

    def apply_change(self, case: Nomination, act: Act, rulebook: Rulebook) -> Change[Nomination]:
        return Change(replace(case.settle_complaints(), sitting_id=""))

    @staticmethod
    def is_called_for(case: Nomination) -> bool:
        return case.paper_vote is not None and case.stage in STAGES_AFTER_VOTE[case.paper_vote]


class JustifyExcess(OnNomination):
    """The standing body, or a unit that decides for itself, says why the case may go over an allowance.

    It replaces an earlier reason. No reason helps against an allowance that refuses.
    """

    reason: Reason
    endpoint = Endpoint("/allowance-reason", "Give the reason for going over an allowance", stage="in_appraisal")
    example = {"reason": "Khối bỏ phiếu lại sau khiếu nại; hai đơn vị cùng dẫn đầu."}

    def apply_change(self, case: Nomination, act: Act, rulebook: Rulebook) -> Change[Nomination]:
        is_from_standing_body = act.actor.holds(STANDING_BODY, case.standing_body_id, act.at)
        reason = AllowanceReason(self.reason, act.actor.name, act.at, is_from_standing_body)
        return Change(replace(case, allowance_reason=reason))

    @staticmethod
    def is_called_for(case: Nomination) -> bool:
        """Return whether there is a reason to replace. Only other cases show whether a first one is needed."""
        return case.allowance_reason is not None and not case.is_closed


# --- the unit's own decision, and acts after a result --------------------------------------------


def _check_date_not_in_future(day: date, at: datetime) -> None:
    if day > at.astimezone(HANOI).date():
        raise errors.DayAhead(day=f"{day:%d/%m/%Y}")


def _check_date_after_achievement(case: Nomination, day: date) -> None:
    """Check that a decision is not older than what it rewards.

    It may be older than the nomination: a unit often enters both after its head has decided.
    """
    if day.year < case.year:
        raise errors.DayBeforeAwardYear(day=day.isoformat(), year=case.year)
    if case.achieved_from and day < case.achieved_from:
        raise errors.DayBeforeAchievement(day=day.isoformat(), first=case.achieved_from.isoformat())


def _set_outside_decision_and_date(case: Nomination, number: str, day: date) -> Change[Nomination]:
    """Set a unit's or higher level's decision number and date, the day that the ministry's statistics use."""
    after = replace(case, decision_number=number, decided_at=datetime.combine(day, time(), HANOI))
    return Change(after, {"number": number, "decided_on": day.isoformat()})


class RecordUnitDecision(OnNomination):
    """The unit or commune enters the decision that its own head has made."""

    number: str
    decided_on: date
    remark: Remark = ""
    paper: File = None
    """The signed decision."""
    endpoint = Endpoint("/unit-decision", "Record the unit's own decision")
    example = {"number": "12/QĐ-SYT", "decided_on": "2023-12-29", "paper": example_file("award_decision", "qd.pdf"),
               "remark": ""}  # fmt: skip
    refusals = """reason_missing day_ahead day_before_award_year day_before_achievement case_held
        achievement_rewarded initiative_used award_held_once allowance_used_up allowance_reason_needed"""

    def check_before_accepting(self, case: Nomination, at: datetime) -> None:
        _check_date_not_in_future(self.decided_on, at)
        _check_date_after_achievement(case, self.decided_on)

    def apply_change(self, case: Nomination, act: Act, rulebook: Rulebook) -> Change[Nomination]:
        if not self.number.strip():
            raise errors.ReasonMissing(act=self.act.value)
        return _set_outside_decision_and_date(case, self.number, self.decided_on)


class RecordHigherDecision(OnNomination):
    """The office enters the higher level's decision on a forwarded nomination, replacing any earlier answer."""

    granted: bool
    number: str
    """The number of the decision, or of the letter of refusal."""
    decided_on: date
    paper: File = None
    remark: Remark = ""
    """Why it was not granted, or any other remark."""
    forwarded_on: Annotated[date | None, LookedUp] = None
    """The date of the letter that forwarded the nomination to the higher level."""
    endpoint = Endpoint("/higher-decision", "Record what a higher level has decided")
    example = {"granted": True, "number": "1234/QĐ-TTg", "decided_on": "2024-03-15",
               "paper": example_file("higher_decision", "quyet-dinh.pdf"), "remark": ""}  # fmt: skip
    refusals = """reason_missing day_ahead day_before_forwarding day_before_award_year
        day_before_achievement"""

    def check_before_accepting(self, case: Nomination, at: datetime) -> None:
        if self.forwarded_on and self.decided_on < self.forwarded_on:
            raise errors.DayBeforeForwarding(day=self.decided_on.isoformat(), first=self.forwarded_on.isoformat())
        _check_date_after_achievement(case, self.decided_on)

    @property
    def possible_audit_tags(self) -> frozenset[str]:
        return super().possible_audit_tags | list_audit_tags(NominationAct.RECORD_HIGHER_REFUSAL)

    @staticmethod
    def is_called_for(case: Nomination) -> bool:
        return case.is_decided_above

    def what(self, case: Nomination) -> NominationAct:
        act = NominationAct
        return act.RECORD_HIGHER_DECISION if self.granted else act.RECORD_HIGHER_REFUSAL

    def apply_change(self, case: Nomination, act: Act, rulebook: Rulebook) -> Change[Nomination]:
        if not self.number.strip():
            raise errors.ReasonMissing(act=self.act.value)
        if not case.is_decided_above:
            raise errors.WrongStage(
                stage=NominationStage.AWARDED, act=self.act.value, allowed=NominationStage.FORWARDED.value
            )
        _check_date_not_in_future(self.decided_on, act.at)
        return _set_outside_decision_and_date(case, self.number, self.decided_on)


class Complain(OnNomination):
    """The unit complains about the result. Only one complaint can be open at a time."""

    reason: Reason
    notice = (STANDING_BODY, "complaint_made")
    endpoint = Endpoint("/complaint", "Complain about the result", stage="refused")
    example = {"reason": "Kết quả kiểm phiếu chưa đúng."}

    def apply_change(self, case: Nomination, act: Act, rulebook: Rulebook) -> Change[Nomination]:
        if case.open_complaint is not None:
            raise errors.NotCalledFor(why="complaint_open")
        due_at, answerer = complaint_answer_deadline(act.at, rulebook), get_complaint_answerer_role(case)
        made = Complaint(self.reason, act.at, due_at, answerer=answerer, about=case.stage.value)
        after = case.with_complaints((*case.complaints, made))
        return Change(after, {"outcome": made.outcome.value})

    def get_notice(self, case: Nomination) -> tuple[Role, str]:
        return get_complaint_answerer_role(case), "complaint_made"

    @staticmethod
    def is_called_for(case: Nomination) -> bool:
        return case.open_complaint is None


class AnswerComplaint(OnNomination):
    """Whoever made the decision answers a complaint about it.

    If the complaint is upheld, the case resumes where it went wrong, unless another result has
    replaced the contested one.
    """

    upheld: bool
    reason: Reason
    goes_on: Annotated[bool, LookedUp] = True
    """Whether an upheld complaint reopens the case. False in older workflow histories."""
    votes_afresh: Annotated[bool, LookedUp] = True
    """Whether a bloc's contested vote is held again. In older histories the case moved on."""
    spares_later_result: Annotated[bool, LookedUp] = True
    """Whether a result reached after the complaint is kept. In older histories it was undone."""
    notice = (UNIT, "complaint_answered")
    endpoint = Endpoint("/complaint/answer", "Answer a complaint", stage="refused")
    example = {"upheld": False, "reason": "Kết quả kiểm phiếu đã được đối chiếu lại."}
    refusals = "allowance_used_up"

    def check_before_accepting(self, case: Nomination, at: datetime) -> None:
        if not may_answer_complaint(case, self.actor, at):
            raise errors.NotAuthorised(act=self.act.value, roles=_get_open_complaint_answerer(case).value)

    def leads_to(self, case: Nomination) -> NominationStage | None:
        if not (self.upheld and self.goes_on):
            return None
        if self.spares_later_result and case.complaint and not case.has_result_of(case.complaint):
            return None
        if case.stage is NominationStage.NOT_ACCLAIMED and not self.votes_afresh:
            return get_next_route_stage(case, NominationAct.REPORT)
        return get_stage_after_reopening(case)

    def apply_change(self, case: Nomination, act: Act, rulebook: Rulebook) -> Change[Nomination]:
        complaint = case.open_complaint
        if complaint is None:
            raise errors.NotCalledFor(why="no_complaint")
        answered = replace(complaint, upheld=self.upheld, answer=self.reason, answered_at=act.at)
        return Change(replace(case, complaint=answered), {"outcome": answered.outcome.value})

    def validate_and_apply(self, case: Nomination, act: Act, rulebook: Rulebook) -> Step[Nomination]:
        answered = super().validate_and_apply(case, act, rulebook)
        if answered.state.stage is case.stage:
            return answered
        return Step(_reopen_after_complaint(answered.state, act, rulebook), answered.entry)

    @staticmethod
    def is_called_for(case: Nomination) -> bool:
        return case.open_complaint is not None


def may_answer_complaint(case: Nomination, actor: Actor, at: datetime) -> bool:
    role = _get_open_complaint_answerer(case)
    return actor.holds(role, build_role_scopes(case)[role], at)


def _get_open_complaint_answerer(case: Nomination) -> Role:
    return case.open_complaint.answerer if case.open_complaint else STANDING_BODY


_STAGES_BEFORE_ARRIVAL = {NominationStage.AWAITING_UNIT_DECISION, NominationStage.AWAITING_FRESH_BALLOT}
"""Stages of a case that has yet to reach the standing body."""


def _reopen_after_complaint(case: Nomination, act: Act, rulebook: Rulebook) -> Nomination:
    """Clear the case's decision and any findings of fault, and restart its time limit."""
    cleared = HoldConclusion.NO_FAULT
    holds = tuple(replace(one, conclusion=cleared) if one.closed_at else one for one in case.holds)
    case = replace(
        case.settle_complaints(),
        holds=holds,
        recovery=None,
        decided_at=None,
        sitting_id="",
        decision_id="",
        decision_number="",
    )
    if case.received_at is None and case.stage not in _STAGES_BEFORE_ARRIVAL:
        case = record_dossier_arrival(case, rulebook, act.at)
    clock = start_stage_clock(case.stage, act.at, rulebook)
    return case.with_clock(pause_clock(clock, act.at, rulebook) if case.is_held else clock)


class RecordRecovery(OnNomination):
    """The standing body records the artefact and money (VND) returned after a cancellation.

    The case ends once everything is returned, or the rest cannot be recovered.
    """

    artefact_returned: bool
    money_returned_vnd: int
    """The amount returned this time. Instalments are added up."""
    reason: Reason
    is_final: bool = False
    """Whether the rest cannot be recovered."""
    endpoint = Endpoint("/recovery", "Record what was recovered")
    example = {"artefact_returned": True, "money_returned_vnd": 11_700_000,
               "reason": "Biên bản thu hồi số 3."}  # fmt: skip
    refusals = "recovery_too_much"

    @property
    def possible_audit_tags(self) -> frozenset[str]:
        return super().possible_audit_tags | list_audit_tags(NominationAct.RECOVER_PART)

    def what(self, case: Nomination) -> NominationAct:
        is_over = self.is_final or case.recovery is None or self._add_returned_items(case.recovery).is_whole
        return NominationAct.RECORD_RECOVERY if is_over else NominationAct.RECOVER_PART

    def apply_change(self, case: Nomination, act: Act, rulebook: Rulebook) -> Change[Nomination]:
        if case.recovery is None:
            raise errors.NotCalledFor(why="no_recovery")
        left = case.recovery.money_left_vnd
        if left is not None and self.money_returned_vnd > left:
            raise errors.RecoveryTooMuch(due=str(left))
        recovery = replace(self._add_returned_items(case.recovery), recorded_at=act.at)
        returned = "yes" if self.artefact_returned else "no"
        facts = {"artefact": returned, "money": str(self.money_returned_vnd)}
        return Change(replace(case, recovery=recovery), facts)

    def _add_returned_items(self, recovery: Recovery) -> Recovery:
        return replace(
            recovery,
            artefact_returned=recovery.artefact_returned or self.artefact_returned,
            money_returned_vnd=recovery.money_returned_vnd + self.money_returned_vnd,
        )


# --- stopping, undoing and archiving --------------------------------------------------------------


class OpenHold(OnNomination):
    """The standing body puts the case on hold until a matter is concluded. Its clock pauses."""

    cause: HoldCause
    reason: Reason
    """The reason shown to the unit."""
    note: Text = ""
    """An internal note, hidden from the unit."""
    notice = (UNIT, "nomination_held")
    endpoint = Endpoint("/holds", "Put on hold", stage="in_appraisal")
    example = {"cause": "inspection", "reason": "Đang thanh tra theo Quyết định số 12."}

    def apply_change(self, case: Nomination, act: Act, rulebook: Rulebook) -> Change[Nomination]:
        held = replace(case.held(self.cause, act, self.note), decision_id="")
        return Change(held, {"hold": held.holds[-1].id, "cause": self.cause.value})


class Refuse(OnNomination):
    """The standing body refuses, on one of the four grounds and with a reason."""

    reason: Reason
    ground: RefusalGround | None = None
    judgement: Annotated[Judgement | None, LookedUp] = None
    """The verdict on the record, which may identify the missed standard."""
    endpoint = Endpoint("/refusal", "Refuse a nomination")
    example = {"reason": "Chưa đủ hai năm liên tục.", "ground": "standards"}

    @property
    def outcome(self) -> str:
        return appraisal.choose_refusal_outcome(self.ground, self.judgement)

    def apply_change(self, case: Nomination, act: Act, rulebook: Rulebook) -> Change[Nomination]:
        return Change(case, {} if self.ground is None else {"ground": self.ground.value})


class Withdraw(OnNomination):
    """The unit takes its nomination back, at any stage before signature."""

    reason: Reason
    endpoint = Endpoint("/withdrawal", "Withdraw a nomination")
    example = {"reason": "Đơn vị xin rút để hoàn thiện thành tích."}
    refusals = "already_signed"


class TakeBack(OnNomination):
    """Whoever acted last on the case undoes that act, provided nobody has acted since."""

    remark: Remark = ""
    before: Annotated[Nomination | None, LookedUp] = None
    """The case as it was before that act."""
    endpoint = Endpoint("/taking-back", "Undo the last step", stage="in_appraisal")
    example = {"remark": "Bấm nhầm hồ sơ."}
    refusals = "acted_on_since allowance_used_up allowance_reason_needed"

    def get_role_scopes(self, case: Nomination) -> Scopes:
        last = {case.last_act.role: case.last_act.scope_id} if case.last_act else {}
        return {**build_role_scopes(case), **last}

    def validate_and_apply(self, case: Nomination, act: Act, rulebook: Rulebook) -> Step[Nomination]:
        return undo_last_act(case, self.before, self.require_permission(case, act.at), act)


class KeepDossier(OnNomination):
    """The office extends the dossier's retention, so that it is not destroyed before a date."""

    until: date
    reason: Reason
    endpoint = Endpoint("/keeping", "Keep a dossier longer", stage="awarded")
    example = {"until": "2050-12-31", "reason": "Đang phục vụ thanh tra."}
    refusals = "dossier_destroyed"

    def apply_change(self, case: Nomination, act: Act, rulebook: Rulebook) -> Change[Nomination]:
        return Change(replace(case, kept_until=self.until), {"until": self.until.isoformat()})


class DestroyDossier(OnNomination):
    """The records clerk destroys the dossier's personal data after its retention period."""

    reason: Reason
    keep_until: Annotated[date | None, LookedUp] = None
    """The last day of the retention period by the rules; None if it is permanent."""
    endpoint = Endpoint("/destruction", "Destroy a dossier whose time is over", stage="awarded")
    example = {"reason": "Quyết định tiêu hủy tài liệu hết giá trị số 12/QĐ-SNV."}
    refusals = "still_kept kept_for_good dossier_destroyed complaint_unsettled"

    def check_before_accepting(self, case: Nomination, at: datetime) -> None:
        if any(list_complaint_tasks(case)):
            raise errors.ComplaintUnsettled()

    def apply_change(self, case: Nomination, act: Act, rulebook: Rulebook) -> Change[Nomination]:
        if self.keep_until is None:
            raise errors.KeptForGood()
        until = max(self.keep_until, case.kept_until or self.keep_until)
        if act.at.astimezone(HANOI).date() <= until:
            raise errors.StillKept(until=f"{until:%d/%m/%Y}")
        return Change(without_personal_data(case, act.at))


REQUESTS = find_requests(globals(), OnNomination)
"""All acts that a user can perform on a nomination, in display order."""


def list_available_requests(case: Nomination, actor: Actor, at: datetime) -> tuple[type[OnNomination], ...]:
    """List the acts to offer this user now. Each is fully validated only when it is performed."""
    consulted = (one.agency_id for one in case.open_consultations)
    agency = next((one for one in consulted if actor.holds(AGENCY, one, at)), "")
    acts = {*PROCEDURE.open_acts(case.stage, actor, build_role_scopes(case, agency), at)}
    if case.is_held:
        acts -= ACTS_BLOCKED_BY_HOLD
    if not may_answer_complaint(case, actor, at):
        acts.discard(NominationAct.ANSWER_COMPLAINT)
    if not (agency or any(one.is_on_paper for one in case.open_consultations)):
        acts.discard(NominationAct.ANSWER_CONSULTATION)
    if not may_undo_last_act(case, actor, at):
        acts.discard(NominationAct.TAKE_BACK)
    return tuple(one for one in REQUESTS if one.act in acts and one.is_called_for(case))


def find_role_notified_of_last_act(case: Nomination) -> Role | None:
    """Return the role that was notified of the last act: the unit if the case is closed."""
    if case.is_closed:
        return UNIT
    last = case.last_act.act if case.last_act else ""
    return next((one.notice[0] for one in REQUESTS if one.act == last and one.notice), None)

"""The acts that stop a nomination, undo its last act, or archive it."""

from dataclasses import replace
from datetime import date, datetime
from typing import Annotated

from suyton.domain import errors
from suyton.domain.endpoint_declaration import Endpoint
from suyton.domain.nomination import appraisal
from suyton.domain.nomination.appraisal import Judgement
from suyton.domain.nomination.incidents.consultations import AgencyAnswer
from suyton.domain.nomination.incidents.holds import DIRECT_HOLD_CAUSES, HoldCause, check_hold_cause
from suyton.domain.nomination.outcomes.codes import RefusalGround
from suyton.domain.nomination.procedure import LISTED_STAGES
from suyton.domain.nomination.requests.base import UNIT, OnNomination
from suyton.domain.nomination.state import Nomination, build_role_scopes, without_personal_data
from suyton.domain.nomination.tasks import list_complaint_tasks
from suyton.domain.procedure import Act, Change, Scopes, Step, undo_last_act
from suyton.domain.request import LookedUp, Reason, Remark, Text
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.working_days import to_local_date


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
    refusals = [errors.HoldCauseReserved]

    def check_before_accepting(self, case: Nomination, at: datetime) -> None:
        check_hold_cause(self.cause, DIRECT_HOLD_CAUSES)

    def apply_change(self, case: Nomination, act: Act, rulebook: Rulebook) -> Change[Nomination]:
        after = case.held(self.cause, act, self.note)
        return Change(after, {"hold": after.holds[-1].id, "cause": self.cause.value})


class Refuse(OnNomination):
    """The standing body refuses, on one of the four grounds and with a reason.

    It also ends in this way a case that will not go on, such as a dossier that it returned and that never came back.
    """

    reason: Reason
    ground: RefusalGround
    judgement: Annotated[Judgement | None, LookedUp] = None
    """The verdict on the record, which may identify the missed standard."""
    endpoint = Endpoint("/refusal", "Refuse a nomination")
    example = {"reason": "Chưa đủ hai năm liên tục.", "ground": "standards"}

    @property
    def outcome(self) -> str:
        return appraisal.choose_refusal_outcome(self.ground, self.judgement)

    def apply_change(self, case: Nomination, act: Act, rulebook: Rulebook) -> Change[Nomination]:
        return Change(case, {"ground": self.ground.value})

    @classmethod
    def is_called_for(cls, case: Nomination) -> bool:
        return not case.is_returned_by_bloc


class Withdraw(OnNomination):
    """The unit takes its nomination back, at any stage before signature.

    It can undo that, unless the nomination was taken off a ballot, agenda or draft, or its bloc has gone on without it.
    """

    reason: Reason
    endpoint = Endpoint("/withdrawal", "Withdraw a nomination")
    example = {"reason": "Đơn vị xin rút để hoàn thiện thành tích."}
    refusals = [errors.AlreadySigned]

    def validate_and_apply(self, case: Nomination, act: Act, rulebook: Rulebook) -> Step[Nomination]:
        step = super().validate_and_apply(case, act, rulebook)
        return Step(replace(step.state, last_act=None), step.entry) if case.stage in LISTED_STAGES else step


class TakeBack(OnNomination):
    """Whoever acted last on the case undoes that act, provided nobody has acted since."""

    remark: Remark = ""
    before: Annotated[Nomination | None, LookedUp] = None
    """The case as it was before that act."""
    endpoint = Endpoint("/taking-back", "Undo the last step", stage="in_appraisal")
    example = {"remark": "Bấm nhầm hồ sơ."}
    refusals = [errors.ActedOnSince, errors.AllowanceUsedUp, errors.AllowanceReasonNeeded]

    def get_role_scopes(self, case: Nomination) -> Scopes:
        last_act_scopes = {case.last_act.role: case.last_act.scope_id} if case.last_act else {}
        return {**build_role_scopes(case), **last_act_scopes}

    def validate_and_apply(self, case: Nomination, act: Act, rulebook: Rulebook) -> Step[Nomination]:
        step = undo_last_act(case, self.before, self.require_permission(case, act.at), act)

        # An agency could not answer while the case was closed, so it is asked again if its deadline passed meanwhile.
        overdue_ids = {
            consultation.id
            for consultation in case.consultations
            if consultation.resumes and consultation.due_at <= act.at
        }
        consultations = []
        for consultation in step.state.consultations:
            if consultation.id in overdue_ids and consultation.answer is AgencyAnswer.PENDING:
                consultations.append(consultation.ask_again(act.at, rulebook))
            else:
                consultations.append(consultation)
        return Step(replace(step.state, consultations=tuple(consultations)), step.entry)


class KeepDossier(OnNomination):
    """The office extends the dossier's retention, so that it is not destroyed before a date."""

    until: date
    reason: Reason
    endpoint = Endpoint("/keeping", "Keep a dossier longer", stage="awarded")
    example = {"until": "2050-12-31", "reason": "Đang phục vụ thanh tra."}
    refusals = [errors.DossierDestroyed]

    def apply_change(self, case: Nomination, act: Act, rulebook: Rulebook) -> Change[Nomination]:
        return Change(replace(case, kept_until=self.until), {"until": self.until.isoformat()})


class DestroyDossier(OnNomination):
    """The records clerk destroys the dossier's personal data after its retention period."""

    reason: Reason
    keep_until: Annotated[date | None, LookedUp] = None
    """The last day of the retention period by the rules; None if it is permanent."""
    endpoint = Endpoint("/destruction", "Destroy a dossier whose time is over", stage="awarded")
    example = {"reason": "Quyết định tiêu hủy tài liệu hết giá trị số 12/QĐ-SNV."}
    refusals = [errors.StillKept, errors.KeptForGood, errors.DossierDestroyed, errors.ComplaintUnsettled]

    def check_before_accepting(self, case: Nomination, at: datetime) -> None:
        if any(list_complaint_tasks(case)):
            raise errors.ComplaintUnsettled()

    def apply_change(self, case: Nomination, act: Act, rulebook: Rulebook) -> Change[Nomination]:
        if self.keep_until is None:
            raise errors.KeptForGood()
        last_retention_day = max(self.keep_until, case.kept_until or self.keep_until)
        if to_local_date(act.at) <= last_retention_day:
            raise errors.StillKept(until=f"{last_retention_day:%d/%m/%Y}")
        return Change(without_personal_data(case, act.at))

"""Outcomes and incidents of a case: holds, consultations, lateness, complaints, cancellation.

Sources: Decree 152/2025 Art. 4(4) for holds, Law 06/2022/QH15 Art. 93 for cancellation.
"""

from abc import ABC, abstractmethod
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from datetime import datetime
from enum import StrEnum
from typing import NamedTuple, Self

from suyton.domain.ballot.ballot import LineResult, Tally, TallyLine
from suyton.domain.errors import HoldCauseReserved, ListFact, ObjectionOpen, ObjectionPeriodOpen, PublicationNeeded
from suyton.domain.nomination.nominee_details import Particulars
from suyton.domain.nomination.procedure import (
    CLOSED_STAGES,
    DECIDED_STAGES,
    NominationAct,
    NominationStage,
    list_audit_tags,
)
from suyton.domain.roles_and_permissions import Role
from suyton.domain.rules.award_rules import Limit
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.working_days import deadline_in_working_days


class Outcome(StrEnum):
    """The codes for a nomination's intermediate and final results; stored, so they never change."""

    # Intermediate outcomes
    RETURNED = "returned"
    SUPPLEMENTED = "supplemented"
    HELD = "held"
    HOLD_CLEARED = "hold_cleared"
    HOLD_CONFIRMED = "hold_confirmed"
    AGENCY_AGREED = "agency_agreed"
    AGENCY_OBJECTED = "agency_objected"
    AGENCY_SILENT = "agency_silent"
    AGENCY_SILENCE_CONSENTS = "agency_silence_consents"
    AGENCY_DISPENSED = "agency_dispensed"
    LATE = "late"
    LATENESS_WAIVED = "lateness_waived"
    BALLOT_WITHOUT_QUORUM = "ballot_without_quorum"
    BALLOT_UNCOUNTED = "ballot_uncounted"
    BALLOT_CALLED_OFF = "ballot_called_off"
    SITTING_PUT_OFF = "sitting_put_off"
    ITEM_PUT_OFF = "item_put_off"
    ITEM_SENT_BACK = "item_sent_back"
    ITEM_HELD = "item_held"
    PAPER_VOTE_ANNULLED = "paper_vote_annulled"
    TIE_OPEN = "tie_open"
    SENT_BACK_BY_SIGNER = "sent_back_by_signer"
    SENT_BACK_BY_REVIEWER = "sent_back_by_reviewer"
    DRAFT_TAKEN_BACK = "draft_taken_back"
    ENTRY_ANNULLED = "entry_annulled"
    STRUCK_BY_SIGNER = "struck_by_signer"
    LEFT_DRAFT = "left_draft"
    COMPLAINT_MADE = "complaint_made"
    COMPLAINT_UPHELD = "complaint_upheld"
    COMPLAINT_REJECTED = "complaint_rejected"
    CORRECTED = "corrected"
    # Final outcomes
    AWARDED = "awarded"
    AWARDED_BY_UNIT = "awarded_by_unit"
    FORWARDED = "forwarded"
    AWARDED_ABOVE = "awarded_above"
    NOT_GRANTED = "not_granted"
    NOT_ACCLAIMED = "not_acclaimed"
    """The bloc's report left the case out, or the case is older than the more specific codes."""
    NOT_TOP_SCORER = "not_top_scorer"
    BLOC_BELOW_THRESHOLD = "bloc_below_threshold"
    BLOC_OVER_QUOTA = "bloc_over_quota"
    BLOC_TIE_LOST = "bloc_tie_lost"
    HELD_AT_REPORT = "held_at_report"
    NOT_RECOMMENDED = "not_recommended"
    COUNCIL_BELOW_THRESHOLD = "council_below_threshold"
    COUNCIL_OVER_QUOTA = "council_over_quota"
    COUNCIL_TIE_LOST = "council_tie_lost"
    REFUSED = "refused"
    REFUSED_OBJECT = "refused_object"
    REFUSED_STANDARDS = "refused_standards"
    REFUSED_DOSSIER = "refused_dossier"
    REFUSED_VIOLATION = "refused_violation"
    REFUSED_DUPLICATE_ACHIEVEMENT = "refused_duplicate_achievement"
    REFUSED_INITIATIVE_USED = "refused_initiative_used"
    WITHDRAWN = "withdrawn"
    CANCELLED_FALSE_DECLARATION = "cancelled_false_declaration"
    CANCELLED_FORGED_EVIDENCE = "cancelled_forged_evidence"
    CANCELLED_UNLAWFUL_APPRAISAL = "cancelled_unlawful_appraisal"
    CANCELLED_LATER_FINDING = "cancelled_later_finding"


class HoldCause(StrEnum):
    """The reason why a case is on hold."""

    DISCIPLINE = "discipline"
    INVESTIGATION = "investigation"
    INSPECTION = "inspection"
    COMPLAINT = "complaint"
    PRESS = "press"
    CONSULTATION = "consultation"
    """An agency that was consulted objects."""
    LEAD_LOST = "lead_lost"
    """The award is for the leader of a bloc, and by the corrected scores the unit does not lead."""
    UNSAID = "unsaid"
    """Shown to the unit in place of the real cause, to protect whoever reported it."""


CHOSEN_HOLD_CAUSES = tuple(cause for cause in HoldCause if cause not in {HoldCause.LEAD_LOST, HoldCause.UNSAID})
"""The causes for which the council holds an item."""
DIRECT_HOLD_CAUSES = tuple(cause for cause in CHOSEN_HOLD_CAUSES if cause is not HoldCause.CONSULTATION)
"""The causes for which the standing body holds a case. An agency's objection holds it without them."""


def check_hold_cause(cause: HoldCause, allowed_causes: tuple[HoldCause, ...]) -> None:
    if cause not in allowed_causes:
        raise HoldCauseReserved(causes=ListFact(allowed_causes))


class HoldConclusion(StrEnum):
    """The conclusion of a hold. If fault is found, the case can only be refused or withdrawn."""

    NO_FAULT = "no_fault"
    FAULT = "fault"


class Duty(NamedTuple):
    """The act, role and period of a task. The nomination adds its own fields to make a full `Task`."""

    act: NominationAct
    role: Role
    since: datetime
    until: datetime | None = None
    """The deadline; None if there is none."""
    agency_id: str = ""


class Part(ABC):
    """Base class of a nomination's repeatable items, such as holds and consultations, with a history and tasks."""

    @abstractmethod
    def rewind(self, at: datetime) -> Self | None:
        """Return this item as it was at that time, or None if it did not exist yet."""

    def list_duties(self) -> Iterator[Duty]:
        """Yield this item's tasks. The nomination shows those whose act is allowed at its stage."""
        yield from ()

    def enter_stage(self, before: NominationStage, after: NominationStage, at: datetime, rulebook: Rulebook) -> Self:
        """Return this item after its nomination has changed its stage. By default, it stays as it is."""
        return self


SPELLING_TAGS = list_audit_tags(NominationAct.CORRECT_SPELLING)


@dataclass(frozen=True)
class SpellingCorrection(Part):
    """A change that the standing body made to the words by which papers name the nominee."""

    at: datetime
    corrected_by: str
    reason: str
    old_line: str
    """The nominee's name, post and unit as papers printed them before."""
    new_line: str
    old_name: str
    old_particulars: Particulars
    """The nominee's details before the correction."""
    printed_address: str
    """The workplace or address that papers print after this correction."""
    stated_address: str
    """The one that the unit stated, which still counts for the nominee's record."""

    def rewind(self, at: datetime) -> Self | None:
        return self if self.at <= at else None


@dataclass(frozen=True)
class Hold(Part):
    """A matter that blocks the case from ``opened_at`` until it is concluded. It outlasts every change of stage."""

    id: str
    cause: HoldCause
    opened_at: datetime
    reason: str
    """The reason shown to the unit."""
    closed_at: datetime | None = None
    conclusion: HoldConclusion | None = None
    closing_reason: str = ""
    note: str = ""
    """The office's internal note."""

    @property
    def stands(self) -> bool:
        """Whether the hold is still open, or ended with a finding of fault."""
        return self.closed_at is None or self.conclusion is HoldConclusion.FAULT

    @property
    def is_about_nominee(self) -> bool:
        """Whether it stands, and casts doubt on the nominee's other awards too."""
        return self.stands and self.cause is not HoldCause.LEAD_LOST

    def rewind(self, at: datetime) -> Self | None:
        if self.opened_at > at:
            return None
        is_closed_later = self.closed_at is not None and self.closed_at > at
        return replace(self, closed_at=None, conclusion=None, closing_reason="") if is_closed_later else self

    def enter_stage(self, before: NominationStage, after: NominationStage, at: datetime, rulebook: Rulebook) -> Self:
        """End a hold for a lost lead if a decision on paper has overtaken it. `suyton verify` reports that award."""
        is_overtaken = self.cause is HoldCause.LEAD_LOST and self.stands and after in DECIDED_STAGES
        return replace(self, closed_at=at, conclusion=None) if is_overtaken else self


class AgencyAnswer(StrEnum):
    """The answer of a consulted agency, or why there is none."""

    PENDING = "pending"
    POSITIVE = "positive"
    NEGATIVE = "negative"
    SILENT = "silent"
    """The deadline has passed. The agency may still answer, or the standing body may go on."""
    CONSENT_BY_SILENCE = "consent_by_silence"
    """The deadline has passed, and the rule pack treats silence as consent."""
    DISPENSED = "dispensed"
    """The standing body went on without the answer, and gave a reason."""
    LAPSED = "lapsed"
    """The case ended before the answer came, or was returned before a required opinion came."""


@dataclass(frozen=True)
class Consultation(Part):
    """A request for one agency's opinion."""

    id: str
    agency_id: str
    agency_name: str
    question: str
    asked_at: datetime
    due_at: datetime
    answer: AgencyAnswer = AgencyAnswer.PENDING
    """The agency's opinion, or why there is none."""
    answered_at: datetime | None = None
    remark: str = ""
    letter: str = ""
    """The letter's number, if the request went on paper. The standing body then enters the answer.
    """
    is_required: bool = False
    """Whether the rules require this opinion after the council. Neither silence nor a reason replaces it."""
    resumes: bool = False
    """Whether it lapsed because its case ended, so that the agency is asked again if the case goes on."""

    @property
    def is_on_paper(self) -> bool:
        """True if the standing body enters the answer."""
        return bool(self.letter) or self.is_required

    @property
    def is_open(self) -> bool:
        """True if the case still waits for the agency's answer."""
        return self.answer in {AgencyAnswer.PENDING, AgencyAnswer.SILENT}

    @property
    def label(self) -> str:
        return ": ".join(filter(None, (self.agency_name, self.question)))

    def rewind(self, at: datetime) -> Self | None:
        if self.asked_at > at:
            return None
        is_settled = (self.answered_at or self.due_at) <= at
        return (
            self
            if is_settled
            else replace(self, answer=AgencyAnswer.PENDING, answered_at=None, remark="", resumes=False)
        )

    def list_duties(self) -> Iterator[Duty]:
        """Yield the agency's task and, after its deadline, the standing body's task to go on without it."""
        if self.is_open and not self.is_required:
            duty_to_answer = Duty(
                act=NominationAct.ANSWER_CONSULTATION,
                role=Role.AGENCY_OFFICER,
                since=self.asked_at,
                until=self.due_at,
                agency_id=self.agency_id,
            )
            yield duty_to_answer
            if self.answer is AgencyAnswer.SILENT:
                yield duty_to_answer._replace(act=NominationAct.CLOSE_CONSULTATION, role=Role.STANDING_OFFICER)

    def enter_stage(self, before: NominationStage, after: NominationStage, at: datetime, rulebook: Rulebook) -> Self:
        """End the deadline with the case. The question stays, so that a unit cannot escape it by withdrawing."""
        if after in CLOSED_STAGES:
            lapses = self.is_open and not self.is_required
            return (
                replace(self, answer=AgencyAnswer.LAPSED, answered_at=at, remark="", resumes=True) if lapses else self
            )
        was_left_pending = before in CLOSED_STAGES and self.answer is AgencyAnswer.PENDING  # states of 1.4.0
        return self.ask_again(at, rulebook) if self.resumes or was_left_pending else self

    def ask_again(self, at: datetime, rulebook: Rulebook) -> Self:
        due_at = consultation_deadline(at, rulebook)
        return replace(self, due_at=due_at, answer=AgencyAnswer.PENDING, answered_at=None, resumes=False)


def get_consultation_limit(rulebook: Rulebook) -> Limit:
    """Return the limit for an agency's answer, which defaults to the appraisal's limit."""
    return rulebook.limit("consultation_limit_working_days") or rulebook.appraisal_limit_working_days


def consultation_deadline(at: datetime, rulebook: Rulebook) -> datetime:
    return deadline_in_working_days(at, get_consultation_limit(rulebook).value, rulebook)


@dataclass(frozen=True)
class Lateness:
    """A dossier's arrival after the cut-off. The role named by the rule pack may waive it."""

    last_day: datetime
    """The deadline for dossiers: the close of business on the last day."""
    received_at: datetime
    waived_by: str = ""
    """The name of the person who accepted the late dossier; empty until somebody has."""
    reason: str = ""


@dataclass(frozen=True)
class AllowanceReason:
    """Why a case may go over its allowances."""

    text: str
    """The reason."""
    given_by: str
    """The name of the person who gave it."""
    at: datetime
    """When it was given."""
    is_from_standing_body: bool = False
    """False if the proposing unit gave it."""


@dataclass(frozen=True)
class Complaint:
    """A unit's complaint about a result. Whoever made the decision answers it."""

    text: str
    at: datetime
    due_at: datetime | None = None
    upheld: bool | None = None
    """Whether the complaint was upheld; None until it is answered."""
    answer: str = ""
    """The response to the complaint."""
    answered_at: datetime | None = None
    answerer: Role = Role.STANDING_OFFICER
    is_settled: bool = False
    """Whether the contested result has been changed, or is being reconsidered."""
    about: str = ""
    """The stage whose result is contested; empty in older complaints."""
    settled_by: str = ""
    """The chain of the correction that settled it, so that annulling its entry reopens it."""

    @property
    def is_open(self) -> bool:
        return self.answered_at is None

    @property
    def outcome(self) -> Outcome:
        """The complaint's outcome, which is separate from that of the contested result."""
        if self.is_open:
            return Outcome.COMPLAINT_MADE
        return Outcome.COMPLAINT_UPHELD if self.upheld else Outcome.COMPLAINT_REJECTED


@dataclass(frozen=True)
class Objection:
    """An objection to the award, and the standing body's answer."""

    id: str
    text: str
    at: datetime
    answer: str = ""
    """The standing body's response; empty until it has given one."""
    answered_at: datetime | None = None


@dataclass(frozen=True)
class Publication:
    """The period for public objections before a nomination goes to a higher authority."""

    working_days: int
    """The length of the period, as the rule pack requires."""
    until: datetime | None = None
    """The end of the period; None until the standing body has published the name."""
    objections: tuple[Objection, ...] = ()
    is_after_council: bool = False
    """Whether it belongs to the station after the council, not to the appraisal."""

    @property
    def open_objections(self) -> tuple[Objection, ...]:
        return tuple(objection for objection in self.objections if objection.answered_at is None)

    def check_over(self, at: datetime) -> None:
        """Raise PublicationNeeded, ObjectionPeriodOpen or ObjectionOpen unless it is over and fully answered."""
        if self.until is None:
            raise PublicationNeeded(days=str(self.working_days))
        if at < self.until:
            raise ObjectionPeriodOpen(until=self.until.isoformat())
        if self.open_objections:
            raise ObjectionOpen(count=str(len(self.open_objections)))


class RefusalGround(StrEnum):
    """The four grounds on which the standing body refuses a nomination."""

    OBJECT = "object"
    STANDARDS = "standards"
    DOSSIER = "dossier"
    VIOLATION = "violation"


class CancellationGround(StrEnum):
    """The four grounds for cancelling an award (Law 06/2022/QH15 Art. 93.2)."""

    FALSE_DECLARATION = "false_declaration"
    FORGED_EVIDENCE = "forged_evidence"
    UNLAWFUL_APPRAISAL = "unlawful_appraisal"
    LATER_FINDING = "later_finding"


@dataclass(frozen=True)
class Recovery:
    """The recovery of artefact and money after a cancellation (Law 06/2022/QH15 Art. 93)."""

    cancelled_by: str
    """The number of the cancelling decision."""
    ground: CancellationGround
    """The legal reason for the cancellation."""
    artefact_returned: bool = False
    money_returned_vnd: int = 0
    recorded_at: datetime | None = None
    money_due_vnd: int | None = None
    """The prize that was granted; None in older cases, which did not store it."""
    decision_id: str = ""
    """The id of the cancelling decision; empty in older recoveries."""

    @property
    def money_left_vnd(self) -> int | None:
        """The money still to be recovered; None if the prize is unknown."""
        due_vnd = self.money_due_vnd
        return None if due_vnd is None else max(0, due_vnd - self.money_returned_vnd)

    @property
    def is_whole(self) -> bool:
        """Whether the artefact and all the money have been returned."""
        return self.artefact_returned and not self.money_left_vnd


# Reasons that workflows store on a case. Stored states are recognised by these texts, so they must
# not change. Users read the versions under ``retold`` in ``suyton/wording``.

NOT_TOP_SCORER = (
    "Đơn vị không dẫn đầu khối theo bảng điểm đã thông qua, nên không thuộc danh sách bầu chọn danh hiệu này."
)
LEAD_LOST = (
    "Đơn vị đã mất vị trí dẫn đầu khối nên không còn được khối suy tôn danh hiệu này. "
    "Hãy xem bảng điểm của khối, vì điểm có thể đã được sửa lại."
)
ROUND_CLOSED_WITHOUT_IT = "Khối đã kết thúc bình xét mà đề nghị chưa được đưa vào danh sách bầu chọn."
HELD_AT_REPORT = "Vụ việc liên quan chưa có kết luận khi khối báo cáo, nên đề nghị bị để lại."
UNCOUNTED = (
    "Không mở được phiếu niêm phong nên không kiểm phiếu được. Cuộc bỏ phiếu không có giá trị; phải bỏ phiếu lại."
)
CALLED_OFF = "Khối rút lại cuộc bỏ phiếu mở nhầm; đề nghị chờ cuộc bỏ phiếu khác."
SITTING_PUT_OFF = "Hoãn phiên họp: {reason}"
SITTING_WITHOUT_QUORUM = "không đủ số thành viên dự họp"
ITEM_NOT_REACHED = "Phiên họp đã hết thời gian mà mục này chưa được biểu quyết."
NO_LONGER_THERE = "Đề nghị không còn ở bước này khi danh sách được lập."
SITTING_CANCELLED = "Phiên họp bị hủy: {reason}"
DRAFT_TAKEN_BACK = "Cơ quan thường trực đã rút lại dự thảo quyết định."
DRAFT_RETURNED = "Dự thảo quyết định được trả lại cơ quan thường trực khi soát xét."
LEFT_DRAFT = "Đề nghị đã được đưa ra khỏi dự thảo để rút hoặc tạm dừng; nếu vẫn cần, hãy thực hiện lại việc đó."
LISTED_BY_MISTAKE = "Đề nghị được đưa vào chương trình phiên họp do nhầm lẫn nên đã được rút ra."

_VOTES = "{yes} phiếu đồng ý, cần {needed} trên tổng số {electorate}"
TIE_LOST_ON_SCORES = f"Đủ phiếu ({_VOTES}) và bằng phiếu ở vị trí cuối; không được chọn vì có điểm thấp hơn."
TIE_LOST_IN_BALLOT = f"Bằng phiếu ở vị trí cuối; khi bỏ phiếu lại ({_VOTES}) được ít phiếu hơn nên không được chọn."
_TALLY_REASONS = {
    LineResult.CARRIED: "",
    LineResult.BELOW_THRESHOLD: f"Không đủ phiếu: {_VOTES}.",
    LineResult.OVER_QUOTA: f"Đủ phiếu ({_VOTES}) nhưng vượt số lượng được đề nghị.",
    LineResult.TIE_OPEN: f"Đủ phiếu ({_VOTES}) và bằng phiếu ở vị trí cuối; chờ người chủ trì quyết định.",
    LineResult.TIE_AGAIN: f"Đủ phiếu ({_VOTES}) và bằng phiếu ở vị trí cuối; sẽ bỏ phiếu lại giữa những đề nghị bằng phiếu.",
    LineResult.TIE_LOST: f"Đủ phiếu ({_VOTES}) nhưng bằng phiếu ở vị trí cuối và không được chọn.",
    LineResult.QUORUM_MISSED: "Không đủ số phiếu để cuộc bỏ phiếu có giá trị: {cast} trên {electorate}, cần {quorum}.",
}

STORED_REASONS: Mapping[str, str] = {
    "papers_to_bring": "Cần bổ sung hoặc làm lại: {papers}.",
    "not_top_scorer": NOT_TOP_SCORER,
    "lead_lost": LEAD_LOST,
    "tie_lost_on_scores": TIE_LOST_ON_SCORES,
    "tie_lost_in_ballot": TIE_LOST_IN_BALLOT,
    "round_closed_without_it": ROUND_CLOSED_WITHOUT_IT,
    "held_at_report": HELD_AT_REPORT,
    "uncounted": UNCOUNTED,
    "called_off": CALLED_OFF,
    "sitting_put_off": SITTING_PUT_OFF,
    "sitting_without_quorum": SITTING_WITHOUT_QUORUM,
    "item_not_reached": ITEM_NOT_REACHED,
    "no_longer_there": NO_LONGER_THERE,
    "sitting_cancelled": SITTING_CANCELLED,
    "listed_by_mistake": LISTED_BY_MISTAKE,
    "draft_taken_back": DRAFT_TAKEN_BACK,
    "draft_returned": DRAFT_RETURNED,
    "left_draft": LEFT_DRAFT,
    **{result.value: text for result, text in _TALLY_REASONS.items() if text},
}
"""The stored reasons, keyed by their code in ``suyton/wording``."""


def format_reason_for_losing_vote(candidate_tally: TallyLine, tally: Tally) -> str:
    """Format why a candidate lost the vote, with the counts; return "" if the candidate won."""
    if candidate_tally.result is LineResult.QUORUM_MISSED:
        return format_quorum_missed_reason(tally)
    return format_votes(_TALLY_REASONS[candidate_tally.result], candidate_tally, tally)


def format_votes(reason_template: str, candidate_tally: TallyLine, tally: Tally) -> str:
    return reason_template.format(
        yes=candidate_tally.yes, needed=candidate_tally.needed, electorate=tally.get_electorate(candidate_tally)
    )


def choose_void_ballot_outcome(reason: str) -> Outcome:
    return Outcome.BALLOT_UNCOUNTED if reason == UNCOUNTED else Outcome.BALLOT_WITHOUT_QUORUM


def format_quorum_missed_reason(tally: Tally) -> str:
    return _TALLY_REASONS[LineResult.QUORUM_MISSED].format(
        cast=tally.cast, electorate=tally.electorate, quorum=tally.quorum_needed
    )


def format_sitting_cancelled(reason: str) -> str:
    return SITTING_CANCELLED.format(reason=reason)


def format_sitting_postponed(reason: str) -> str:
    """Format why a sitting was postponed. The default reason is a missed quorum."""
    return SITTING_PUT_OFF.format(reason=reason or SITTING_WITHOUT_QUORUM)

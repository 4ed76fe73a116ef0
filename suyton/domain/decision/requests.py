"""The acts on a decision: draft it, change the draft, sign, number and issue it.

The Chairman decides (Law 06/2022/QH15 Art. 79.4); whoever signs for him uses their own certificate.
The records clerk numbers the signed decision and puts the office's seal on it (Decree
30/2020/NĐ-CP).
"""

from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from datetime import date, datetime
from typing import Annotated

from suyton.domain import errors
from suyton.domain.audit import HASHED_IF_SET
from suyton.domain.authority import Assignment, Role
from suyton.domain.calendar import HANOI, end_of_day
from suyton.domain.decision import decision as drafting
from suyton.domain.decision.annulment import revert_entry_to_draft
from suyton.domain.decision.decision import (
    AnnulmentRequest,
    Decision,
    DecisionKind,
    Recipient,
    Signer,
    build_role_scopes,
    check_actor_is_signer,
    check_role_may_sign,
    check_signer_or_chairman,
    check_signer_or_drafting_office,
    format_decision_number,
)
from suyton.domain.decision.issue import (
    with_base_wage,
    with_calculated_prizes,
    with_paper_signer_and_capacity,
    with_recipients,
    with_signing_capacity,
)
from suyton.domain.decision.procedure import PROCEDURE, DecisionAct
from suyton.domain.documents import DocumentReference
from suyton.domain.endpoint import EXAMPLE_ID, Endpoint, example_file
from suyton.domain.merit import check_merit_length, normalize_merit
from suyton.domain.nomination.limits import artefact_exchange_deadline, issue_deadline, signing_deadline
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.procedure import Act, Change, Scopes, Step, build_case_step
from suyton.domain.request import File, Files, LookedUp, Reason, Remark, Request, Text, find_requests
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.rules.terms import BaseWage

FINAL_CHECK_REFUSALS = """award_already_held award_repeated prize_already_paid allowance_used_up allowance_reason_needed
    movement_not_entered"""


class OnDecision(Request[Decision]):
    """Base class of the acts on a decision."""

    procedure = PROCEDURE

    def get_role_scopes(self, case: Decision) -> Scopes:
        return build_role_scopes(case)


@dataclass(frozen=True)
class NamedCases:
    """The current state of a decision's nominations, and of the decision that it would change."""

    nominations: tuple[Nomination, ...]
    referred: Decision | None = None


def check_draft_nominations(decision: Decision, named_cases: NamedCases) -> None:
    if decision.kind.takes_from_lists:
        drafting.check_ready_for_decision(named_cases.nominations, decision.award_id)
    else:
        drafting.check_correction_or_cancellation(decision, named_cases.referred, named_cases.nominations)


# --- the draft -----------------------------------------------------------------------------------


class Draft(OnDecision):
    """The standing body sends the draft to its signer."""

    remark: Remark = ""
    named: Annotated[NamedCases | None, LookedUp] = None

    def apply_change(self, case: Decision, act: Act, rulebook: Rulebook) -> Change[Decision]:
        if not case.recipients:
            raise errors.NoCandidates()
        check_role_may_sign(case.signer_role, case.award_id, rulebook)
        if self.named is not None:
            check_draft_nominations(case, self.named)
        corrects = case.kind is DecisionKind.CORRECT
        after = replace(
            case,
            due_at=signing_deadline(act.at, rulebook),
            exchange_due_at=artefact_exchange_deadline(act.at, rulebook) if corrects else None,
        )
        facts = {"signer": case.signer_name, "recipients": str(len(case.recipients))}
        return Change(with_base_wage(after, rulebook, act.at), facts)


# --- the paper -----------------------------------------------------------------------------------


@dataclass(frozen=True)
class DrawnPaper:
    """A rendered paper, the draft that it was rendered from, and the recipients as printed."""

    draft: Decision
    recipients: Sequence[Recipient]
    paper: DocumentReference


class Prepare(OnDecision):
    """The signer or the office renders the paper for signing, with the current names.

    The audit log lists each nomination whose printed name differs from the draft.
    """

    drawn: Annotated[DrawnPaper | None, LookedUp] = None
    base_wages: Annotated[tuple[BaseWage, ...], LookedUp] = ()
    """The base wages known now, including any entered after the draft was made."""
    endpoint = Endpoint("/preparation", "Prepare the signing copy")
    refusals = f"""not_the_signer no_live_assignment prize_uncertain already_cancelled
        document_not_prepared template_failed signs_on_paper
        {FINAL_CHECK_REFUSALS}"""

    def apply_change(self, case: Decision, act: Act, rulebook: Rulebook) -> Change[Decision]:
        check_signer_or_drafting_office(case, act.actor, self.require_permission(case, act.at).capacity.role)
        if self.drawn is None:
            return Change(case)
        draft, recipients, paper = self.drawn.draft, self.drawn.recipients, self.drawn.paper
        if case.revision != draft.revision:
            # Another act changed the draft while it was being rendered.
            raise errors.DocumentNotPrepared(title=case.title)
        renamed = {
            now.nomination_id: now.unit_name
            for drafted, now in zip(draft.recipients, recipients, strict=True)
            if now.unit_name != drafted.unit_name
        }
        after = replace(with_recipients(draft, recipients), paper=paper)
        return Change(after, {"sha256": paper.sha256} | renamed)


class Sign(OnDecision):
    """The signer submits the signed paper.

    A vice-chairman needs a valid assignment from the Chairman, and the audit log records on whose
    behalf he signed.
    """

    document: File = None
    """The signed file."""
    assignment: Annotated[Assignment | None, LookedUp] = None
    is_looked_up: Annotated[bool, LookedUp] = False
    """Whether the handler has loaded ``assignment`` from the database."""
    base_wages: Annotated[tuple[BaseWage, ...], LookedUp] = ()
    """The base wages known now. After signing, a new wage no longer changes the prizes."""

    def validate_and_apply(self, case: Decision, act: Act, rulebook: Rulebook) -> Step[Decision]:
        permission = self.require_permission(case, act.at)
        self.check_actor(case, act)
        check_role_may_sign(case.signer_role, case.award_id, rulebook)
        if not self.is_looked_up:
            return build_case_step(case, case, permission, act, {})
        after = with_signing_capacity(case, self.assignment, act)
        if case.paper is None or self.document is None or after.capacity != case.capacity:
            raise errors.DocumentNotPrepared(title=case.title)
        due_at = issue_deadline(act.at, rulebook)
        after = replace(after, signed_at=act.at, signed_paper=self.document, due_at=due_at)
        facts = {"capacity": after.capacity, "assignment": after.assignment_id}
        if self.act is DecisionAct.HAND_IN:
            facts |= {"signer": case.signer_name, "signer_id": case.signer_id}
        facts |= {**_build_prize_audit_facts(after), "sha256": self.document.sha256}
        chairman = self.assignment.chairman_id if self.assignment and after.assignment_id else ""
        return build_case_step(case, after, permission, act, facts, on_behalf_of=chairman)

    def check_actor(self, case: Decision, act: Act) -> None:
        """Raise NotTheSigner unless the actor may submit the signed file."""
        check_actor_is_signer(case, act.actor)


def _build_prize_audit_facts(case: Decision) -> dict[str, str]:
    return {"total_vnd": str(case.total_vnd), "fund": case.fund} if case.total_vnd else {}


class HandInSigned(Sign):
    """The office hands in the prepared paper, which its signer has signed elsewhere.

    The certificate in the signature identifies the signer.
    """

    endpoint = Endpoint("/signed-file", "Hand in what the signer has signed elsewhere")
    example = {"document": example_file("signed_paper", "quyet-dinh-da-ky.pdf")}
    refusals = f"""not_signed document_altered document_malformed signature_covers signature_locks weak_digest
        wrong_certificate certificate_expired certificate_revoked certificate_untrusted
        signs_on_paper drafter_cannot_sign not_the_signer no_live_assignment prize_uncertain
        already_cancelled document_not_prepared template_failed
        {FINAL_CHECK_REFUSALS}"""

    def check_actor(self, case: Decision, act: Act) -> None:
        """Allow any member of the office to hand in the signed file."""


class Number(OnDecision):
    """The records clerk gives a signed decision its number.

    It gets the next number of the year, unless the clerk enters one from the office's own number series, which also
    covers other papers.
    """

    number: int | None = None
    golden_number: int | None = None
    """The first recipient's number in the golden book; by default the next free one."""
    remark: Remark = ""
    endpoint = Endpoint("/number", "Number a signed decision")
    example = {"number": None, "golden_number": None, "remark": ""}
    refusals = f"""document_not_prepared number_missing number_taken wage_changed grant_changed
        earlier_signature_invalid other_title_not_issued
        {FINAL_CHECK_REFUSALS}"""

    def apply_change(self, case: Decision, act: Act, rulebook: Rulebook) -> Change[Decision]:
        dated_on = act.at.astimezone(HANOI).date()
        number = format_decision_number(self.number, case.symbol) if self.number else ""
        after = with_first_golden_number(replace(case, dated_on=dated_on, number=number), self.golden_number)
        return Change(after, {"dated_on": dated_on.isoformat()})


class Renumber(OnDecision):
    """The records clerk corrects a mistyped number before sealing. The old one is released; the date stays."""

    number: int
    reason: Reason
    endpoint = Endpoint("/number-correction", "Correct a number before the seal")
    example = {"number": 3128, "reason": "Gõ nhầm số."}
    refusals = "number_taken"

    def apply_change(self, case: Decision, act: Act, rulebook: Rulebook) -> Change[Decision]:
        after = replace(case, number=format_decision_number(self.number, case.symbol), numbered_paper=None)
        return Change(after, {"number_before": case.number})


class ReleaseNumber(OnDecision):
    """The records clerk releases the number of a decision that is not sealed yet.

    This is needed if its signature turns out to be invalid, for instance. The signer can then send
    it back.
    """

    reason: Reason
    endpoint = Endpoint("/number-release", "Free a number before the seal")
    example = {"reason": "Chứng thư của người ký đã bị thu hồi."}

    def apply_change(self, case: Decision, act: Act, rulebook: Rulebook) -> Change[Decision]:
        recipients = tuple(replace(one, golden_number=0) for one in case.recipients)
        after = replace(case, number="", dated_on=None, numbered_paper=None, recipients=recipients)
        return Change(after, {"number_before": case.number})


class Issue(OnDecision):
    """The records clerk issues the sealed paper, and its recipients are notified."""

    document: File = None
    """The sealed file."""
    publish: bool = False
    """Whether to put it on the public list. A submission to a higher level is never listed."""

    def apply_change(self, case: Decision, act: Act, rulebook: Rulebook) -> Change[Decision]:
        if case.numbered_paper is None or self.document is None:
            raise errors.DocumentNotPrepared(title=case.title)
        facts = {"sha256": self.document.sha256, "number": case.number}
        return _mark_issued_and_maybe_published(
            replace(case, issued_paper=self.document), facts, act, publish=self.publish
        )


def _mark_issued_and_maybe_published(
    case: Decision, facts: dict[str, str], act: Act, *, publish: bool
) -> Change[Decision]:
    """Mark the decision as issued. A submission to a higher level is never published."""
    is_published = publish and case.kind is not DecisionKind.FORWARD
    published_at = act.at if is_published else None
    after = replace(case, issued_at=act.at, published_at=published_at, due_at=None)
    return Change(after, facts | {"published": act.at.isoformat()} if is_published else facts)


# --- signed by hand ------------------------------------------------------------------------------

PAPER_ORIGINAL_KIND = "paper_original"
"""The file kind of the scan of a decision signed by hand."""


class OnPaper(OnDecision):
    """The details that the records clerk enters from a paper signed by hand and stamped."""

    number: int
    signed_on: date
    """The date on the paper."""
    signer_id: str = ""
    """Who signed; empty for the signer to whom the draft was sent."""
    scan: File = None
    signer: Annotated[Signer | None, LookedUp] = None
    """The signer, in the role that they held on that date."""
    assignment: Annotated[Assignment | None, LookedUp] = None
    """The assignment under which they signed for the Chairman on that date."""
    photos: Files = field(default=(), kw_only=True, metadata=HASHED_IF_SET)
    """One photo per page, in place of ``scan``. The API turns them into a PDF."""
    refusals = """day_ahead day_before_draft no_live_assignment chairman_alone number_taken
        number_invalid document_missing not_a_scan scan_in_parts scan_is_draft scan_taken
        scan_of_other_decision scan_of_other_print file_too_hard checker_busy prize_uncertain
        drafter_cannot_sign"""

    def check_before_accepting(self, case: Decision, at: datetime) -> None:
        if self.number < 1:
            raise errors.NumberInvalid()

    def validate_and_apply(self, case: Decision, act: Act, rulebook: Rulebook) -> Step[Decision]:
        permission = self.require_permission(case, act.at)
        change = self.apply_change(case, act, rulebook)
        assignment = self.assignment if change.state.assignment_id else None
        chairman = assignment.chairman_id if assignment else ""
        facts = dict(change.facts)
        return build_case_step(case, change.state, permission, act, facts, on_behalf_of=chairman)

    def enter(self, case: Decision, act: Act, rulebook: Rulebook) -> Change[Decision]:
        """Record the paper's details, after checking that its signer had authority on its date."""
        if self.signed_on > act.at.astimezone(HANOI).date():
            raise errors.DayAhead(day=f"{self.signed_on:%d/%m/%Y}")
        signer = self.signer or Signer(case.signer_id, case.signer_name, case.signer_role)
        check_role_may_sign(signer.role, case.award_id, rulebook)
        after = replace(
            with_paper_signer_and_capacity(case, signer, self.assignment, self.signed_on),
            is_on_paper=True,
            number=format_decision_number(self.number, case.symbol),
            dated_on=self.signed_on,
            signed_at=min(act.at, end_of_day(self.signed_on)),
            issued_paper=self.scan or case.issued_paper,
        )
        if after.issued_paper is None:
            raise errors.DossierIncomplete(missing=PAPER_ORIGINAL_KIND)
        facts = {
            "dated_on": self.signed_on.isoformat(),
            "signer": signer.name,
            "signer_id": signer.account_id,
            "capacity": after.capacity,
            "assignment": after.assignment_id,
            "sha256": after.issued_paper.sha256,
        }
        return Change(after, facts)


class IssueOnPaper(OnPaper):
    """The records clerk issues a decision that was signed by hand. The issued file is its scan.

    The entry is refused if the draft has changed since the print named by `print_version`; without
    one, since the print that the scan shows, or else the last one.
    """

    golden_number: int | None = None
    """The first recipient's number in the golden book; by default the next free one."""
    publish: bool = False
    """Whether to put it on the public list. A submission to a higher level is never listed."""
    base_wages: Annotated[tuple[BaseWage, ...], LookedUp] = ()
    drawn: Annotated[DrawnPaper | None, LookedUp] = None
    """The draft with the names and prizes as of the date on the sheet."""
    print_version: int | None = field(default=None, kw_only=True, metadata=HASHED_IF_SET)
    endpoint = Endpoint("/paper-original", "Issue a decision signed by hand")
    example = {"number": 3128, "signed_on": "2024-01-19", "signer_id": "pho-chu-tich",
               "scan": example_file("paper_original", "quyet-dinh.pdf"), "publish": True,
               "print_version": 1}  # fmt: skip
    refusals = """signs_digitally dossier_incomplete already_cancelled draft_changed print_unknown
        authority_ended_before_print drafter_cannot_issue"""

    def apply_change(self, case: Decision, act: Act, rulebook: Rulebook) -> Change[Decision]:
        if self.drawn is not None:
            if case.revision != self.drawn.draft.revision:
                raise errors.DocumentNotPrepared(title=case.title)
            named = with_recipients(self.drawn.draft, self.drawn.recipients)
            case = replace(named, paper=self.drawn.paper)
        entered = self.enter(case, act, rulebook)
        after = replace(entered.state, print_version=self.print_version or 0)
        after = with_first_golden_number(after, self.golden_number)
        return _mark_issued_and_maybe_published(
            after, {**entered.facts, **_build_prize_audit_facts(after)}, act, publish=self.publish
        )


class CorrectEntry(OnPaper):
    """The records clerk corrects a paper entry: its number, date, signer or scan.

    Without a new scan the existing one stays. Prizes are recalculated if the date changes.
    """

    reason: Reason = field(kw_only=True)
    base_wages: Annotated[tuple[BaseWage, ...], LookedUp] = field(default=(), kw_only=True)
    """The base wages known now; empty in older workflow histories, where a new date changed no prize."""
    endpoint = Endpoint("/paper-original/correction", "Correct what was entered of a decision on paper")
    example = {"number": 3129, "signed_on": "2024-01-19", "signer_id": "pho-chu-tich",
               "scan": example_file("paper_original", "quyet-dinh.pdf"), "reason": "Gõ nhầm số."}  # fmt: skip
    refusals = "not_on_paper day_after_change day_after_answer"

    def apply_change(self, case: Decision, act: Act, rulebook: Rulebook) -> Change[Decision]:
        _check_signed_on_paper(case)
        entered = self.enter(case, act, rulebook)
        after = entered.state
        if (after.number, after.dated_on) != (case.number, case.dated_on):
            after = replace(after, numbers_before=(*case.numbers_before, case.number))
        if self.base_wages and self.signed_on != case.dated_on:
            rules = replace(rulebook, base_wages=self.base_wages)
            after = with_calculated_prizes(after, rules, end_of_day(self.signed_on))
        return Change(after, {**entered.facts, "number_before": case.number})


def _check_is_signer_or_has_role(decision: Decision, act: Act, *roles: Role) -> None:
    has_role = any(act.actor.holds(role, decision.province_id, act.at) for role in roles)
    if not has_role and act.actor.account_id != decision.signer_id:
        raise errors.EntryOfOtherSigner(signer=decision.signer_name)


def _check_signed_on_paper(case: Decision) -> None:
    if not case.is_on_paper:
        raise errors.NotOnPaper(number=case.number)


class RequestAnnulment(OnDecision):
    """The records clerk asks the signer or the Chairman to annul a paper entry made on the wrong draft.

    The decision stays issued until one of them confirms.
    """

    reason: Reason
    endpoint = Endpoint("/paper-original/annulment-request", "Ask the signer to annul a paper entry")
    example = {"reason": "Ghi nhầm vào dự thảo khác."}
    refusals = """not_on_paper changed_since_entry nomination_not_ready nomination_built_on_entry
        annulment_pending"""

    def apply_change(self, case: Decision, act: Act, rulebook: Rulebook) -> Change[Decision]:
        _check_signed_on_paper(case)
        if case.annulment_request is not None:
            raise errors.AnnulmentPending(signer=case.signer_name)
        request = AnnulmentRequest(act.actor.name, self.reason, act.at)
        return Change(replace(case, annulment_request=request), {"number": case.number})


class AnnulEntry(OnDecision):
    """The signer or the Chairman annuls a paper entry.

    The decision becomes a draft again, its number is released, and its nominations return to their
    previous stage. The reason may be left out to confirm the records clerk's request.
    """

    reason: Remark = ""
    endpoint = Endpoint("/paper-original/annulment", "Annul a paper entry")
    example = {"reason": "Tôi chưa ký dự thảo này."}
    refusals = """not_on_paper changed_since_entry nomination_not_ready nomination_built_on_entry
        entry_of_other_signer reason_missing"""

    def apply_change(self, case: Decision, act: Act, rulebook: Rulebook) -> Change[Decision]:
        _check_is_signer_or_has_role(case, act, Role.CHAIRMAN)
        _check_signed_on_paper(case)
        request = case.annulment_request
        reason = self.reason.strip() or (request.reason if request else "")
        if not reason:
            raise errors.ReasonMissing(act=self.act.value)
        return Change(revert_entry_to_draft(case, reason, act.at, rulebook), {"number": case.number})

    def validate_and_apply(self, case: Decision, act: Act, rulebook: Rulebook) -> Step[Decision]:
        step = super().validate_and_apply(case, act, rulebook)
        return Step(step.state, replace(step.entry, reason=step.state.annulled_entries[-1].reason))


class DeclineAnnulment(OnDecision):
    """The signer or the Chairman keeps a paper entry, or the records clerk withdraws her request."""

    reason: Reason
    endpoint = Endpoint("/paper-original/annulment-refusal", "Keep a paper entry whose annulment was requested")
    example = {"reason": "Đã đối chiếu bản gốc: ghi đúng."}
    refusals = "entry_of_other_signer no_annulment_pending"

    def apply_change(self, case: Decision, act: Act, rulebook: Rulebook) -> Change[Decision]:
        _check_is_signer_or_has_role(case, act, Role.CHAIRMAN, Role.RECORDS_CLERK)
        if case.annulment_request is None:
            raise errors.NoAnnulmentPending()
        return Change(replace(case, annulment_request=None), {"number": case.number})


# --- the public list -----------------------------------------------------------------------------


class UnpublishDecision(OnDecision):
    """The records clerk takes a decision off the public list. It stays in force, and verifiable by its code."""

    reason: Reason
    endpoint = Endpoint("/unpublishing", "Take a decision off the public list")
    example = {"reason": "Công bố nhầm."}
    refusals = "not_published"

    def apply_change(self, case: Decision, act: Act, rulebook: Rulebook) -> Change[Decision]:
        if case.published_at is None:
            raise errors.NotPublished(number=case.number)
        return Change(replace(case, published_at=None), {"number": case.number})


class PublishDecision(OnDecision):
    """The records clerk puts an issued decision on the public list."""

    remark: Remark = ""
    endpoint = Endpoint("/publishing", "Put a decision on the public list")
    example = {"remark": "Theo ý kiến Chánh Văn phòng."}
    refusals = "cannot_publish"

    def apply_change(self, case: Decision, act: Act, rulebook: Rulebook) -> Change[Decision]:
        if not case.can_be_published:
            raise errors.CannotPublish(number=case.number)
        return Change(replace(case, published_at=act.at), {"number": case.number})


def with_first_golden_number(decision: Decision, golden_number: int | None) -> Decision:
    if not golden_number or decision.kind is not DecisionKind.GRANT:
        return decision
    first = replace(decision.standing[0], golden_number=golden_number)
    others = (first if one is decision.standing[0] else one for one in decision.recipients)
    return replace(decision, recipients=tuple(others))


# --- changing a draft -----------------------------------------------------------------------------


class WordMerit(OnDecision):
    """The standing body changes the citations, before the decision is signed."""

    merit: Text
    nomination_ids: tuple[str, ...] = ()
    """The nominations to change; empty for all."""
    endpoint = Endpoint("/merits", "Change the citation")
    example = {"merit": "Đã hoàn thành xuất sắc nhiệm vụ năm 2023", "nomination_ids": [EXAMPLE_ID]}
    refusals = "merit_too_long not_a_recipient not_a_grant"

    @property
    def citation(self) -> str:
        """The description of the merit as it is printed, with whitespace collapsed."""
        return normalize_merit(self.merit)

    def check_citation(self, case: Decision) -> None:
        """Raise NotAGrant, MeritTooLong or NotARecipient if the draft cannot take this change."""
        if not case.kind.takes_from_lists:
            raise errors.NotAGrant()
        check_merit_length(self.citation)
        for nomination_id in {*self.nomination_ids} - {one.nomination_id for one in case.standing}:
            raise errors.NotARecipient(number=case.number or case.title, nomination=nomination_id)

    def apply_change(self, case: Decision, act: Act, rulebook: Rulebook) -> Change[Decision]:
        self.check_citation(case)
        names = {one.nomination_id: one.honoured_name for one in case.standing}
        whose = {*(self.nomination_ids or names)}
        recipients = tuple(
            replace(one, merit=self.citation) if one.nomination_id in whose else one for one in case.recipients
        )
        facts = {"merit": self.citation, "recipients": str(len(whose))}
        if len(self.nomination_ids) == 1:
            facts |= {"nomination": self.nomination_ids[0], "unit": names[self.nomination_ids[0]]}
        return Change(replace(case, recipients=recipients, paper=None), facts)


class Reassign(OnDecision):
    """The standing body or the Chairman sends an unsigned draft to another signer, with the same deadline."""

    signer_id: str
    reason: Reason
    signer_name: Annotated[str, LookedUp] = ""
    signer_role: Annotated[Role, LookedUp] = Role.VICE_CHAIRMAN
    endpoint = Endpoint("/reassignment", "Send a draft to another signer")
    example = {"signer_id": "chu-tich", "reason": "Phó Chủ tịch đi công tác"}
    refusals = "same_signer drafter_cannot_sign chairman_alone no_live_assignment"

    def apply_change(self, case: Decision, act: Act, rulebook: Rulebook) -> Change[Decision]:
        if self.signer_id == case.signer_id:
            raise errors.SameSigner(signer=self.signer_name)
        check_role_may_sign(self.signer_role, case.award_id, rulebook)
        after = replace(
            case, signer_id=self.signer_id, signer_name=self.signer_name, signer_role=self.signer_role, paper=None
        )
        return Change(after, {"signer_before": case.signer_name, "signer": self.signer_name})


class StrikeRecipient(OnDecision):
    """The signer or the Chairman removes a recipient before signing.

    Its nomination awaits another decision. The last recipient cannot be removed: send the draft
    back instead.
    """

    nomination_id: str
    reason: Reason
    endpoint = Endpoint("/strikes", "Leave a name out of a draft")
    example = {"nomination_id": EXAMPLE_ID, "reason": "Chờ xác minh thêm"}
    refusals = "not_the_signer not_a_recipient last_recipient"

    def apply_change(self, case: Decision, act: Act, rulebook: Rulebook) -> Change[Decision]:
        check_signer_or_chairman(case, act.actor, self.require_permission(case, act.at).capacity.role)
        named = {one.nomination_id: one for one in case.standing}
        if self.nomination_id not in named:
            raise errors.NotARecipient(number=case.number or case.title, nomination=self.nomination_id)
        if len(named) == 1:
            raise errors.LastRecipient(recipient=named[self.nomination_id].honoured_name)
        recipients = tuple(
            replace(one, struck=self.reason, struck_by_signer=True) if one.nomination_id == self.nomination_id else one
            for one in case.recipients
        )
        name = named[self.nomination_id].honoured_name
        after = replace(case, recipients=recipients, paper=None)
        return Change(after, {"nomination": self.nomination_id, "unit": name})


class SendBack(OnDecision):
    """The signer sends the draft back to the standing body, with a reason.

    The Chairman may send back any draft, since the power to decide is his (Art. 79.4). This also
    frees a draft whose vice-chairman has left office.
    """

    reason: Reason
    notice = (Role.STANDING_OFFICER, "decision_sent_back")
    endpoint = Endpoint("/sending-back", "Send a draft back")
    example = {"reason": "Sai tên đơn vị."}
    refusals = "not_the_signer"

    def apply_change(self, case: Decision, act: Act, rulebook: Rulebook) -> Change[Decision]:
        check_signer_or_chairman(case, act.actor, self.require_permission(case, act.at).capacity.role)
        return Change(replace(case, reason=self.reason))


class TakeBackDraft(OnDecision):
    """The standing body takes its draft back from the signer, as long as it is not signed."""

    remark: Remark = ""
    endpoint = Endpoint("/taking-back", "Withdraw a draft")
    example = {"remark": "Nhầm danh sách."}

    def apply_change(self, case: Decision, act: Act, rulebook: Rulebook) -> Change[Decision]:
        return Change(replace(case, reason=self.remark, is_taken_back=True))


REQUESTS = find_requests(globals(), OnDecision)
"""All acts that a user can perform on a decision, in display order."""

REQUESTS_AFTER_ISSUE = (
    CorrectEntry,
    RequestAnnulment,
    AnnulEntry,
    DeclineAnnulment,
    UnpublishDecision,
    PublishDecision,
)
"""The requests for which the workflow of an issued decision is started again."""

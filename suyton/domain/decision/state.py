"""One award decision naming one or many recipients, signed by or for the Chairman.

The Chairman decides (Law 06/2022/QH15 Art. 79.4). A vice-chairman may sign “KT. CHỦ TỊCH” only
while he has a valid assignment from the Chairman.
"""

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date, datetime
from enum import StrEnum
from types import MappingProxyType
from typing import Literal

from suyton.domain import errors
from suyton.domain.audit import HASHED_IF_SET
from suyton.domain.authority import Actor, Assignment, Author, Role
from suyton.domain.ballot.ballot import Candidate
from suyton.domain.calendar import end_of_day, start_of_day
from suyton.domain.citation_text import check_merit_length
from suyton.domain.decision.compatibility import format_released_details
from suyton.domain.decision.procedure import (
    OFFICE_ROLES,
    PROCEDURE,
    SIGNED_STAGES,
    STAGES_AWAITING_SEAL,
    DecisionAct,
    DecisionStage,
)
from suyton.domain.decision.review import DraftReview, ReviewStep
from suyton.domain.decision.signing_mode import AllowedSigningMethods
from suyton.domain.documents import DocumentReference
from suyton.domain.nomination.incidents import CancellationGround
from suyton.domain.nomination.nominee_details import Particulars
from suyton.domain.nomination.procedure import CANCELLED_STAGES, NominationStage
from suyton.domain.nomination.recipient_line import RecipientLine, build_recipient_line
from suyton.domain.nomination.state import Nomination
from suyton.domain.procedure import Act, Permit, Scopes, Step, build_case_step
from suyton.domain.request import Line
from suyton.domain.rules.award_rules import Station, SubjectKind
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.task import Task


class DecisionKind(StrEnum):
    GRANT = "grant"
    FORWARD = "forward"
    """A submission to the Government or the State, which decides on the award."""
    CORRECT = "correct"
    """Corrects the printed names of recipients of an issued decision."""
    CANCEL = "cancel"
    """Cancels the award of recipients of an issued decision."""

    @property
    def takes_from_lists(self) -> bool:
        """Whether this kind names nominations that await a decision (grant, submission), not earlier recipients."""
        return self in {DecisionKind.GRANT, DecisionKind.FORWARD}

    @property
    def abbreviation(self) -> str:
        """The abbreviation of the kind of paper that follows its number (Decree 30/2020)."""
        return "TTr" if self is DecisionKind.FORWARD else "QĐ"


GOLDEN_BOOK_SERIES = "Sổ vàng"
"""The number series of the golden book, an office's yearly list of those it honours."""


def format_decision_number(number: int, symbol: str) -> str:
    """Format a decision number with at least two digits (Decree 30/2020/NĐ-CP Annex I)."""
    return f"{number:02}/{symbol}"


ErasableDetail = Literal["post", "workplace", "printed_details"]


@dataclass(frozen=True)
class CorrectedDetails:
    """Corrections to a recipient's details other than the name. Empty fields stay unchanged."""

    post: Line = ""
    unit: Line = ""
    merit: str = ""
    # Not in the repr, from which the hash of a draft that its signer has read is made.
    erase: tuple[ErasableDetail, ...] = field(default=(), repr=False, metadata=HASHED_IF_SET)
    """The fields to empty, unless they are given a new value."""
    workplace: Line = field(default="", repr=False, metadata=HASHED_IF_SET)
    """The workplace or address that papers print, which the proposal gave as `address`."""
    printed_details: Line = field(default="", repr=False, metadata=HASHED_IF_SET)
    """The exact words after the name, or `-` for none. They replace those from the post, workplace and unit."""

    @property
    def changes_post(self) -> bool:
        return bool(self.post) or "post" in self.erase

    @property
    def changes_workplace(self) -> bool:
        return bool(self.workplace) or "workplace" in self.erase

    @property
    def changes_printed_details(self) -> bool:
        return bool(self.printed_details) or "printed_details" in self.erase


NO_CORRECTIONS = CorrectedDetails()


@dataclass(frozen=True)
class Recipient:
    """One recipient of a decision. ``struck`` is the reason if it was removed before signing."""

    nomination_id: str
    unit_id: str
    unit_name: str
    """The unit's name as proposed; once the decision is signed, its name on the day of signing."""
    struck: str = ""
    name_at_achievement: str = ""
    """The unit's name when the achievement ended, if it differs from ``unit_name``."""
    struck_by_signer: bool = False
    """True if the signer removed it; otherwise its unit withdrew it, or a hold stopped it."""
    name: str = ""
    """The printed name of whoever is honoured; empty if it is the unit itself."""
    subject_kind: SubjectKind = SubjectKind.COLLECTIVE
    corrected_name: str = ""
    """In a correction: the new name; empty if the name is unchanged."""
    corrected: CorrectedDetails = NO_CORRECTIONS
    """In a correction: the other corrected details."""
    prize_vnd: int = 0
    """The prize in VND: granted or, in a cancellation, to be recovered."""
    paid_before_vnd: int = 0
    """Deducted from the prize, because another title of the same year paid it on the same day."""
    merit: str = ""
    """The citation on the certificate; empty in older drafts, and if nothing is granted."""
    golden_number: int = 0
    """The golden-book number; 0 until numbering, and in older decisions, whose certificates count from 1."""
    particulars: Particulars = field(default_factory=Particulars)
    place: int = 0
    """For a namesake in a correction or cancellation: the position among the recipients of the same
    kind in the original decision. Otherwise 0.
    """
    is_outsider: bool = False
    """Whether the recipient is known not to belong to the proposing unit; False in older decisions."""
    printed_line: RecipientLine | None = None
    """The words by which the decision names the recipient; None in older decisions."""
    corrected_line: RecipientLine | None = None
    """In a correction: the words that replace ``printed_line``."""
    corrected_by: tuple[str, ...] = ()
    """In a correction or cancellation: the numbers of the earlier corrections, whose words it quotes."""

    @property
    def honoured_name(self) -> str:
        name = self.name or self.unit_name
        return self.particulars.name(name) if self.particulars.name_prefix else name

    @property
    def line(self) -> RecipientLine:
        if self.printed_line:
            return self.printed_line
        details = format_released_details(self.particulars, self.unit_name, self.name) if self.name else ""
        return RecipientLine(self.particulars.name(self.honoured_name), details)

    @property
    def details(self) -> str:
        return self.line.details

    def with_updated_line(self, *, omits_unit: bool = False) -> "Recipient":
        """Build the line again after a change of its parts. An older decision gets one only for stated words."""
        if self.printed_line is None and not self.particulars.printed_details:
            return self
        line = build_recipient_line(
            self.name,
            self.subject_kind,
            self.particulars,
            proposer_name=self.unit_name,
            is_outsider=self.is_outsider or omits_unit,
        )
        return replace(self, printed_line=line)


@dataclass(frozen=True)
class Signer:
    """A person to whom a draft can be sent for signing, and the role in which they sign."""

    account_id: str
    name: str
    role: Role


@dataclass(frozen=True)
class AnnulmentRequest:
    """The records clerk's pending request that the signer annul a paper entry."""

    requested_by: str
    """The clerk's name."""
    reason: str
    at: datetime


@dataclass(frozen=True)
class AnnulledEntry:
    """A paper entry that was annulled: the number that it had, why, and when."""

    number: str
    reason: str
    at: datetime


@dataclass(frozen=True)
class Decision:
    """The state of one decision."""

    id: str
    award_id: str
    title: str
    province_id: str
    standing_body_id: str
    recipients: tuple[Recipient, ...]
    signer_id: str
    signer_name: str
    stage: DecisionStage
    stage_since: datetime
    due_at: datetime | None = None
    number: str = ""
    """Such as ``2051/QĐ-UBND``. The database assigns it in the transaction of the act NUMBER."""
    signed_at: datetime | None = None
    capacity: str = ""
    """``chairman``, or ``for_the_chairman`` (KT. CHỦ TỊCH)."""
    assignment_id: str = ""
    reason: str = ""
    revision: int = 0
    signer_role: Role = Role.VICE_CHAIRMAN
    """VICE_CHAIRMAN, or CHAIRMAN if the draft was sent to the Chairman himself."""
    kind: DecisionKind = DecisionKind.GRANT
    refers_to: str = ""
    """The id of the issued decision that this one corrects or cancels."""
    refers_to_number: str = ""
    explanation: str = ""
    """Why an issued decision is corrected or cancelled."""
    ground: CancellationGround | None = None
    exchange_due_at: datetime | None = None
    """The deadline to exchange corrected artefacts; None if the rule pack sets none."""
    is_title: bool = False
    """Whether the award is a title. Of several titles, only the highest is paid."""
    total_vnd: int = 0
    wage_vnd: int = 0
    """The base wage last used to calculate the prizes; 0 if none applies, and in older decisions.
    """
    fund: str = ""
    """The fund that pays, in the words of the decision."""
    code: str = ""
    """The lookup code with which anyone can verify the paper; empty in older decisions."""
    paper: DocumentReference | None = None
    """The file to be signed; None until it is prepared, and after the draft changes."""
    signed_paper: DocumentReference | None = None
    numbered_paper: DocumentReference | None = None
    """The signed file with number and date filled in, to be sealed."""
    issued_paper: DocumentReference | None = None
    dated_on: date | None = None
    """The date on the paper: the day in Hanoi on which it got its number."""
    issued_at: datetime | None = None
    published_at: datetime | None = None
    """When it was put on the public list; None if it is not listed."""
    effective_on: date | None = None
    """The date on which it takes effect; None for the day of signing."""
    proposal: str = ""
    """The submission that it follows, such as ``Tờ trình số 12/TTr-SNV ngày 03/12/2023``."""
    copies_to: tuple[str, ...] = ()
    """Who gets a copy; empty for the office's default list."""
    issuer: str = "UBND"
    """How the issuing body is abbreviated after the number."""
    is_taken_back: bool = False
    """True if the drafting office took it back, rather than the signer sending it back."""
    is_on_paper: bool = False
    """Whether it was signed by hand and stamped, so that the issued file is a scan of the original."""
    numbers_before: tuple[str, ...] = ()
    """The numbers that it had before its paper entry was corrected."""
    print_version: int = 0
    """The version of the print that was signed by hand; 0 if the service printed none."""
    draft_signer: Signer | None = None
    """To whom the draft was sent, if a paper entry has named another signer since."""
    annulment_request: AnnulmentRequest | None = None
    annulled_entries: tuple[AnnulledEntry, ...] = ()
    refers_to_day: date | None = None
    """The date of the changed decision, as this paper cites it; None in older decisions."""
    review: DraftReview = field(default_factory=DraftReview)
    """Who must clear the draft before its signer gets it, and who has. Units do not see it."""

    @property
    def pending_review(self) -> ReviewStep | None:
        """The step of the body that has the draft now; None if the draft is with its signer, or is no draft."""
        return self.review.next_step if self.stage is DecisionStage.IN_SIGNING else None

    @property
    def is_with_signer(self) -> bool:
        return self.stage is DecisionStage.IN_SIGNING and self.pending_review is None

    @property
    def chain(self) -> str:
        return f"decision:{self.id}"

    @property
    def symbol(self) -> str:
        """The suffix of the number, such as ``QĐ-UBND``. Each has its own number series."""
        return f"{self.kind.abbreviation}-{self.issuer}"

    @property
    def is_public(self) -> bool:
        """Whether it is on the public list. A submission to a higher level never is."""
        return self.published_at is not None and self.kind is not DecisionKind.FORWARD

    @property
    def scan(self) -> DocumentReference | None:
        """The issued file, if it is the scan of a paper original."""
        return self.issued_paper if self.is_on_paper else None

    @property
    def can_be_published(self) -> bool:
        """Whether it is issued, not yet public, and not a submission to a higher level."""
        is_unpublished = self.issued_paper is not None and self.published_at is None
        return is_unpublished and self.kind is not DecisionKind.FORWARD

    @property
    def is_closed(self) -> bool:
        return self.stage in {DecisionStage.ISSUED, DecisionStage.SENT_BACK, DecisionStage.LAPSED}

    @property
    def current_recipients(self) -> tuple[Recipient, ...]:
        """The recipients who are not struck out."""
        return tuple(recipient for recipient in self.recipients if not recipient.struck)

    @property
    def honoured_name(self) -> str:
        """The name of the first recipient, used as the decision's label."""
        return (self.current_recipients or self.recipients)[0].honoured_name

    @property
    def names(self) -> int:
        """The number of recipients who are not struck out."""
        return len(self.current_recipients)

    # The released name.
    standing = current_recipients


def sort_by_subject_kind(nominations: Iterable[Nomination]) -> tuple[Nomination, ...]:
    """Sort nominations as papers list them: units first, then people and households."""
    kinds = list(SubjectKind)
    return tuple(sorted(nominations, key=lambda nomination: kinds.index(nomination.subject_kind)))


def build_recipients(nominations: Iterable[Nomination]) -> tuple[Recipient, ...]:
    return tuple(
        Recipient(
            nomination_id=nomination.id,
            unit_id=nomination.unit_id,
            unit_name=nomination.unit_name,
            name=nomination.subject_name,
            subject_kind=nomination.subject_kind,
            particulars=nomination.particulars,
            is_outsider=nomination.is_outsider,
            printed_line=nomination.line,
        )
        for nomination in nominations
    )


def build_role_scopes(decision: Decision) -> Scopes:
    role_scopes = {
        Role.STANDING_OFFICER: decision.standing_body_id,
        Role.CHAIRMAN: decision.province_id,
        Role.VICE_CHAIRMAN: decision.province_id,
        Role.RECORDS_CLERK: decision.province_id,
    }
    if step := decision.pending_review:
        role_scopes[Role.DRAFT_REVIEWER] = step.body_id
    return role_scopes


def require_permission(decision: Decision, decision_act: DecisionAct, act: Act) -> Permit[DecisionAct, DecisionStage]:
    return PROCEDURE.permit(decision_act, decision.stage, act.actor, build_role_scopes(decision), act.at, act.reason)


def strike_nomination(decision: Decision, nomination_id: str, act: Act) -> Step[Decision]:
    """Remove a withdrawn nomination from the draft. With no recipient left, the draft lapses."""
    if decision.stage in SIGNED_STAGES:
        raise errors.AlreadySigned(nomination=nomination_id)

    recipients = tuple(
        replace(recipient, struck=act.reason) if recipient.nomination_id == nomination_id else recipient
        for recipient in decision.recipients
    )
    after = replace(decision, recipients=recipients, paper=None)

    decision_act = DecisionAct.STRIKE if after.current_recipients else DecisionAct.LAPSE
    permission = require_permission(decision, decision_act, act)
    if decision_act is DecisionAct.LAPSE:
        after = replace(after, reason=act.reason)
    return build_case_step(decision, after, permission, act, {"nomination": nomination_id})


def check_cleared(decision: Decision) -> None:
    """Raise StepMissing while a reviewer has the draft."""
    if decision.pending_review:
        raise errors.StepMissing(act=DecisionAct.CLEAR, role=Role.DRAFT_REVIEWER)


def check_signer_or_chairman(decision: Decision, actor: Actor, role: Role) -> None:
    if role is not Role.CHAIRMAN:
        check_actor_is_signer(decision, actor)


def check_actor_is_signer(decision: Decision, actor: Actor) -> None:
    if actor.account_id != decision.signer_id:
        raise errors.NotTheSigner(signer=decision.signer_name)


def check_not_drafted_by_signer(decision: Decision, drafter: Author) -> None:
    if decision.signer_id in drafter.people:
        raise errors.DrafterCannotSign(signer=decision.signer_name)


def check_signer_or_drafting_office(decision: Decision, actor: Actor, role: Role) -> None:
    """Raise NotTheSigner unless the actor is the signer or in the office that prepares drafts."""
    if role not in OFFICE_ROLES:
        check_actor_is_signer(decision, actor)


class SignerAuthority(StrEnum):
    """Whether a draft's signer can sign for the province now, and if not, why."""

    READY = "ready"
    UNASSIGNED = "unassigned"
    """A vice-chairman without a valid assignment from the Chairman."""
    GONE = "gone"
    """The signer no longer holds the role."""


SIGN_ON_PAPER = "sign_on_paper"
"""The signer's task if the province signs only on paper. It ends when the clerk enters the signed sheet."""
SIGNER_TASKS = (DecisionAct.SIGN.value, SIGN_ON_PAPER)


def list_signing_task_names(signing_methods: AllowedSigningMethods) -> tuple[str, ...]:
    """List the signer's task and, if the draft is signed on paper, also the clerk's."""
    signer_task = DecisionAct.SIGN.value if signing_methods.digital else SIGN_ON_PAPER
    return (signer_task, DecisionAct.ISSUE_ON_PAPER.value) if signing_methods.requires_paper else (signer_task,)


def list_open_tasks(
    decision: Decision,
    signer: SignerAuthority = SignerAuthority.READY,
    methods: AllowedSigningMethods = AllowedSigningMethods(),
) -> tuple[Task, ...]:
    """List the open tasks of a decision.

    Each reviewing body has a task in turn, then the signer, and then the records clerk. For a draft that is signed
    on paper, the clerk's task begins with the signer's. If the signer cannot sign, the standing body has the task of
    reassigning the draft.
    """

    def make_task(act: str, role: Role, scope_id: str, account_id: str = "") -> Task:
        return Task(
            subject=decision.chain,
            act=str(act),
            role=role,
            scope_id=scope_id,
            since=decision.stage_since,
            until=decision.due_at,
            account_id=account_id,
            title=decision.title,
        )

    if decision.annulment_request is not None:
        return _list_annulment_tasks(decision, decision.annulment_request)
    if decision.stage in STAGES_AWAITING_SEAL:
        return (make_task(DecisionAct.ISSUE, Role.RECORDS_CLERK, decision.province_id),)
    if decision.stage is not DecisionStage.IN_SIGNING:
        return ()
    if step := decision.pending_review:
        return (make_task(DecisionAct.CLEAR, Role.DRAFT_REVIEWER, step.body_id),)

    signer_act, *clerk_acts = list_signing_task_names(methods)
    signing_tasks = (
        make_task(signer_act, decision.signer_role, decision.province_id, decision.signer_id),
        *(make_task(act, Role.RECORDS_CLERK, decision.province_id) for act in clerk_acts),
    )
    reassignment_task = make_task(DecisionAct.REASSIGN, Role.STANDING_OFFICER, decision.standing_body_id)
    match signer:
        case SignerAuthority.READY:
            return signing_tasks
        case SignerAuthority.UNASSIGNED:
            return (*signing_tasks, reassignment_task)
        case SignerAuthority.GONE:
            return (reassignment_task,)


def list_review_tasks(draft: Decision, reviewers: Collection[Author]) -> tuple[Task, ...]:
    """List the tasks of a draft under review, given today's reviewers of the body that has it.

    If some of them may not review this draft, only the others get the task. If nobody at work may, the standing body
    gets a task instead.
    """
    (body_task,) = list_open_tasks(draft)
    free_reviewers = [reviewer for reviewer in reviewers if not draft.review.find_conflict(reviewer, draft.signer_id)]
    absent_ids = {reviewer.in_place_of for reviewer in reviewers}
    if all(reviewer.account_id in absent_ids for reviewer in free_reviewers):
        return (build_take_back_task(draft),)
    if len(free_reviewers) == len(reviewers):
        return (body_task,)
    account_ids = sorted({reviewer.account_id for reviewer in free_reviewers})
    return tuple(replace(body_task, account_id=account_id) for account_id in account_ids)


def build_take_back_task(draft: Decision) -> Task:
    """Build the standing body's task for a draft that cannot get past its reviewers."""
    return Task(
        subject=draft.chain,
        act=DecisionAct.TAKE_BACK.value,
        role=Role.STANDING_OFFICER,
        scope_id=draft.standing_body_id,
        since=draft.stage_since,
        until=draft.due_at,
        title=draft.title,
    )


def list_obsolete_draft_tasks(change: Decision) -> tuple[Task, ...]:
    """List the task for a correction or cancellation that cannot be issued: release its number, or send it back."""
    if change.pending_review:
        return (build_take_back_task(change),)

    if change.stage is DecisionStage.NUMBERED:
        act = DecisionAct.RELEASE_NUMBER
        role = Role.RECORDS_CLERK
        account_id = ""
    else:
        act = DecisionAct.SEND_BACK
        role = change.signer_role
        account_id = change.signer_id

    return (
        Task(
            subject=change.chain,
            act=act.value,
            role=role,
            scope_id=change.province_id,
            since=change.stage_since,
            until=None,
            account_id=account_id,
            title=change.title,
        ),
    )


def _list_annulment_tasks(decision: Decision, request: AnnulmentRequest) -> tuple[Task, ...]:
    """List an annulment task for the signer, and one for the Chairman in case the signer has left office."""
    assignees = {decision.signer_role: decision.signer_id, Role.CHAIRMAN: ""}
    return tuple(
        Task(
            subject=decision.chain,
            act=DecisionAct.ANNUL_ENTRY.value,
            role=role,
            scope_id=decision.province_id,
            since=request.at,
            until=None,
            account_id=account_id,
            title=decision.title,
        )
        for role, account_id in assignees.items()
    )


def build_change_recipients(
    grant: Decision,
    nominations: Sequence[Nomination],
    corrected_names: Mapping[str, str],
    corrections: Mapping[str, CorrectedDetails] = MappingProxyType({}),
) -> tuple[Recipient, ...]:
    """Build a correction's recipients with their new details, or a cancellation's with the prizes granted."""
    awardees_by_id = {recipient.nomination_id: recipient for recipient in grant.current_recipients}

    def add_correction_or_prize(recipient: Recipient) -> Recipient:
        awardee = awardees_by_id.get(recipient.nomination_id)
        correction = corrections.get(recipient.nomination_id)
        if awardee is not None and correction is not None:
            # Keep the printed details, so that the paper can show both old and new.
            recipient = replace(recipient, particulars=awardee.particulars, merit=awardee.merit, corrected=correction)

        is_correction = bool(corrected_names or corrections)
        return replace(
            recipient,
            corrected_name=corrected_names.get(recipient.nomination_id, "").strip(),
            prize_vnd=0 if is_correction or awardee is None else awardee.prize_vnd,
        )

    return tuple(map(add_correction_or_prize, build_recipients(nominations)))


def check_correction_or_cancellation(
    decision: Decision, referred: Decision | None, listed: Sequence[Nomination]
) -> None:
    """Check that a correction or cancellation can be applied to the issued decision ``referred``.

    ``listed`` are its nominations in their current state.

    Raises:
        NotAGrant: ``referred`` is not an issued grant.
        NotARecipient: the issued decision does not name one of the nominations.
        AlreadyCancelled: an award is already cancelled.
        NominationNotReady: a nomination has not recorded its award yet.
        NameUnchanged: nothing is corrected for a recipient.
        MeritTooLong: a corrected merit is too long.
        ReasonMissing: the ground of Art. 93.2, or the explanation, is missing.
    """
    if referred is None or referred.stage is not DecisionStage.ISSUED:
        raise errors.NotAGrant()
    if referred.kind is not DecisionKind.GRANT:
        raise errors.NotAGrant()

    recipient_ids = {recipient.nomination_id for recipient in referred.current_recipients}
    for recipient in decision.recipients:
        if recipient.nomination_id not in recipient_ids:
            raise errors.NotARecipient(number=referred.number, nomination=recipient.nomination_id)

    _check_all_awarded(listed)
    _check_change_reason_and_content(decision)


def _check_all_awarded(nominations: Sequence[Nomination]) -> None:
    for nomination in nominations:
        if nomination.stage in CANCELLED_STAGES:
            raise errors.AlreadyCancelled(nomination=nomination.id)
        check_all_at_stage([nomination], NominationStage.AWARDED)


def _check_change_reason_and_content(decision: Decision) -> None:
    is_cancellation = decision.kind is DecisionKind.CANCEL
    if not decision.explanation.strip() or (is_cancellation and decision.ground is None):
        raise errors.ReasonMissing(act=DecisionAct.DRAFT.value)
    for recipient in decision.recipients:
        check_merit_length(recipient.corrected.merit)
        is_name_unchanged = recipient.corrected_name in {"", recipient.honoured_name}
        if not is_cancellation and is_name_unchanged and recipient.corrected == NO_CORRECTIONS:
            raise errors.NameUnchanged(recipient=recipient.honoured_name)


def get_current_signer(actor: Actor, province_id: str, at: datetime) -> Signer:
    """Return the actor as a signer; raise NoLiveAssignment unless they are Chairman or vice-chairman."""
    for role in (Role.CHAIRMAN, Role.VICE_CHAIRMAN):
        if actor.holds(role, province_id, at):
            return Signer(actor.account_id, actor.name, role)
    raise errors.NoLiveAssignment(signer=actor.name, variant="no_office")


def get_signer_on_date(actor: Actor, province_id: str, day: date) -> Signer:
    """Return the actor as a signer in the role held at any time that day, or raise NoLiveAssignment."""
    period = start_of_day(day), end_of_day(day)
    for role in (Role.CHAIRMAN, Role.VICE_CHAIRMAN):
        if actor.holds_during(role, province_id, *period):
            return Signer(actor.account_id, actor.name, role)
    raise errors.NoLiveAssignment(signer=actor.name, variant="no_office_on_day", day=day.isoformat())


def has_signer_left(signer: Actor, decision: Decision, day: date) -> bool:
    """Return whether the signer held their role at signing, but no longer holds it on ``day``."""
    role = decision.signer_role
    had_role = decision.signed_at is not None and signer.holds(role, decision.province_id, decision.signed_at)
    return had_role and not signer.holds_during(role, decision.province_id, start_of_day(day), end_of_day(day))


def check_signer_has_authority(signer: Signer, assignment: Assignment | None) -> None:
    """Raise NoLiveAssignment if the signer is a vice-chairman without an assignment. Checked at drafting too."""
    if signer.role is not Role.CHAIRMAN and assignment is None:
        raise errors.NoLiveAssignment(signer=signer.name)


def check_role_may_sign(role: Role, award_id: str, rulebook: Rulebook) -> None:
    """Raise OnlyChairmanMaySign if the rules do not let ``role`` sign this award for the Chairman."""
    if role is not Role.CHAIRMAN and role not in rulebook.award(award_id).signed_for_by:
        raise errors.OnlyChairmanMaySign()


def build_ballot_candidate(nomination: Nomination) -> Candidate:
    return Candidate(nomination.id, nomination.unit_id, nomination.name_on_paper, nomination.award_id)


def check_ready_for_sitting(nominations: Sequence[Nomination], body: Station) -> None:
    """Raise NominationNotReady or NotForThisBody unless all nominations await a sitting of ``body``."""
    check_all_at_stage(nominations, NominationStage.AWAITING_COUNCIL)
    check_all_routed_to_review_body(nominations, body)


def check_ready_for_decision(nominations: Sequence[Nomination], award_id: str) -> None:
    """Raise MixedAwards or NominationNotReady unless all nominations await a decision on this award."""
    check_same_award(nominations, award_id)
    check_all_at_stage(nominations, NominationStage.AWAITING_DECISION)


def check_all_at_stage(nominations: Sequence[Nomination], required_stage: NominationStage) -> None:
    for nomination in nominations:
        if nomination.stage is not required_stage:
            raise errors.NominationNotReady(
                nomination=nomination.id, stage=nomination.stage.value, wanted=required_stage.value
            )


def choose_grant_or_forward(nominations: Sequence[Nomination]) -> DecisionKind:
    """Return FORWARD if a higher level decides the nominations, else GRANT; raise MixedDestinations if both."""
    decided_above_flags = {nomination.is_decided_above for nomination in nominations}
    if len(decided_above_flags) > 1:
        raise errors.MixedDestinations()
    return DecisionKind.FORWARD if decided_above_flags == {True} else DecisionKind.GRANT


def check_same_award(nominations: Sequence[Nomination], award_id: str) -> None:
    awards = {award_id, *(nomination.award_id for nomination in nominations)}
    if len(awards) > 1:
        raise errors.MixedAwards(awards=", ".join(sorted(awards)))


def check_all_routed_to_review_body(nominations: Sequence[Nomination], body: Station) -> None:
    for nomination in nominations:
        review_body = nomination.review_body
        if review_body is not body:
            raise errors.NotForThisBody(
                nomination=nomination.id, wanted=review_body.value if review_body else "", body=body.value
            )

"""Issuing a decision: signing capacity, prizes, lookup codes and public verification.

Whoever signs for the Chairman uses their own certificate. The records clerk numbers the signed
decision and puts the office's seal on it (Decree 30/2020/NĐ-CP).
"""

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime, timedelta
from decimal import Decimal
from enum import StrEnum
from math import ceil

from suyton.domain import errors
from suyton.domain.decision.corrections import PaperValidity, derive_present_state, list_later_changes
from suyton.domain.decision.namesakes import Namesake, describe_namesake, find_namesake_positions
from suyton.domain.decision.procedure import DecisionAct, DecisionStage
from suyton.domain.decision.state import (
    Decision,
    DecisionKind,
    Recipient,
    Signer,
    build_role_scopes,
    require_permission,
)
from suyton.domain.documents import DocumentReference
from suyton.domain.procedure import Act, Step, build_case_step
from suyton.domain.roles_and_permissions import Actor, Assignment, Role
from suyton.domain.rules.award_rules import AwardCategory, BaseWage, Prize, SubjectKind
from suyton.domain.rules.rulebook import AwardRule, Rulebook
from suyton.domain.working_days import end_of_day, to_local_date


def get_decision_date(decision: Decision) -> date:
    """Return the date on the decision's paper or, for an older decision without one, its signing date."""
    return decision.dated_on or get_signing_date(decision)


def get_signing_date(decision: Decision) -> date:
    return to_local_date(decision.signed_at or decision.stage_since)


def is_published_by_default(decision: Decision, amended_decision: Decision | None) -> bool:
    """Return whether the clerk's forms propose to publish the decision.

    A cancellation prints its ground, and an amendment the names of a decision that may not be public.
    """
    if decision.kind is DecisionKind.CORRECT:
        return amended_decision is not None and amended_decision.is_public
    return decision.kind is DecisionKind.GRANT


class PaperStage(StrEnum):
    """The stage of a decision's file."""

    PREPARED = "prepared"
    SIGNED = "signed"
    NUMBERED = "numbered"
    ISSUED = "issued"


def map_files_by_stage(decision: Decision) -> dict[PaperStage, DocumentReference | None]:
    return {
        PaperStage.PREPARED: decision.paper,
        PaperStage.SIGNED: decision.signed_paper,
        PaperStage.NUMBERED: decision.numbered_paper,
        PaperStage.ISSUED: decision.issued_paper,
    }


def with_signing_capacity(decision: Decision, assignment: Assignment | None, act: Act) -> Decision:
    """Set whether the Chairman signs or an assigned vice-chairman; raise NoLiveAssignment if neither."""
    is_office_acting_for_chairman = act.actor.account_id != decision.signer_id and decision.signer_role is Role.CHAIRMAN
    if is_office_acting_for_chairman or act.actor.holds(Role.CHAIRMAN, decision.province_id, act.at):
        return replace(decision, capacity="chairman", assignment_id="")
    if assignment is None or not (assignment.is_live(act.at) and _is_assignment_for_signer(assignment, decision)):
        raise errors.NoLiveAssignment(signer=decision.signer_name)
    return replace(decision, capacity="for_the_chairman", assignment_id=assignment.id)


def with_signer(decision: Decision, signer: Signer) -> Decision:
    return replace(decision, signer_id=signer.account_id, signer_name=signer.name, signer_role=signer.role)


def with_paper_signer_and_capacity(
    decision: Decision, signer: Signer, assignment: Assignment | None, day: date
) -> Decision:
    """Set who signed on paper, and in which capacity.

    The paper has a date but no time, so any assignment valid at some time of that day counts.
    Raises NoLiveAssignment.
    """
    signed_decision = with_signer(decision, signer)
    if signer.account_id != decision.signer_id and decision.draft_signer is None:
        draft_signer = Signer(decision.signer_id, decision.signer_name, decision.signer_role)
        signed_decision = replace(signed_decision, draft_signer=draft_signer)

    if signer.role is Role.CHAIRMAN:
        return replace(signed_decision, capacity="chairman", assignment_id="")
    if assignment is None or not is_signer_assigned_on(assignment, signed_decision, day):
        raise errors.NoLiveAssignment(signer=signer.name, variant="on_day", day=day.isoformat())
    return replace(signed_decision, capacity="for_the_chairman", assignment_id=assignment.id)


def is_signer_assigned_on(assignment: Assignment, decision: Decision, day: date) -> bool:
    """Return whether the assignment covered the signer at any time of a day in Vietnam."""
    day_before = end_of_day(day - timedelta(days=1))
    return (
        _is_assignment_for_signer(assignment, decision)
        and not assignment.is_void
        and assignment.valid_from <= end_of_day(day)
        and (assignment.valid_to is None or day_before < assignment.valid_to)
    )


def _is_assignment_for_signer(assignment: Assignment, decision: Decision) -> bool:
    is_to_signer = assignment.signer_id == decision.signer_id
    return is_to_signer and assignment.province_id == decision.province_id


def record_numbered_paper(decision: Decision, paper: DocumentReference, act: Act) -> Step[Decision]:
    permission = require_permission(decision, DecisionAct.FILL, act)
    after = replace(decision, numbered_paper=paper)
    return build_case_step(decision, after, permission, act, {"sha256": paper.sha256})


def calculate_prize(
    award: AwardRule, subject_kind: SubjectKind, rulebook: Rulebook, day: date, state_order: str = ""
) -> int:
    """Calculate one recipient's prize in VND: a fixed sum, or a multiple of the base wage, rounded up.

    Return 0 if the rule pack has no prize for this award, or for the State order (medal) ``state_order``.

    Raises:
        PrizeUncertain: no base wage is known for the day.
    """
    prize = next((prize for prize in award.prizes if prize.subject is subject_kind), None)
    if prize and prize.vnd:
        return prize.vnd

    wage_multiple = _find_wage_multiple(award, prize, state_order) if prize else None
    if wage_multiple is None:
        return 0

    wage = find_base_wage(rulebook.base_wages, day)
    if wage is None:
        raise errors.PrizeUncertain(award=award.id, date=day.isoformat())
    rounding_vnd = rulebook.prize_rounding
    return ceil(wage_multiple * wage.vnd / rounding_vnd) * rounding_vnd


def _find_wage_multiple(award: AwardRule, prize: Prize, state_order: str) -> Decimal | None:
    if not prize.by_class:
        return prize.multiple
    order_classes = [order for order in award.orders if prize.order and order.startswith(prize.order)]
    return dict(zip(order_classes, prize.by_class, strict=False)).get(state_order)


def find_base_wage(wages: Iterable[BaseWage], day: date) -> BaseWage | None:
    return max((wage for wage in wages if wage.valid_from <= day), key=lambda wage: wage.valid_from, default=None)


def with_base_wage(decision: Decision, rulebook: Rulebook, at: datetime) -> Decision:
    """Set the base wage in force at ``at``, or 0 if no prize of the decision depends on it."""
    prizes = rulebook.award(decision.award_id).prizes if decision.kind is DecisionKind.GRANT else ()
    depends_on_wage = any(prize.multiple for prize in prizes)
    wage = find_base_wage(rulebook.base_wages, to_local_date(at)) if depends_on_wage else None
    return replace(decision, wage_vnd=wage.vnd if wage else 0)


def with_calculated_prizes(decision: Decision, rulebook: Rulebook, at: datetime) -> Decision:
    """Set each recipient's prize, and the total, for a decision issued at ``at``.

    A submission and a correction have no prizes. A cancellation keeps the amounts that were
    granted, to be recovered. Raises PrizeUncertain.
    """
    if decision.kind is DecisionKind.GRANT:
        issue_day = to_local_date(at)
        award = rulebook.award(decision.award_id)

        def with_recipient_prize(recipient: Recipient) -> Recipient:
            prize_vnd = calculate_prize(award, recipient.subject_kind, rulebook, issue_day)
            return recipient if recipient.struck else replace(recipient, prize_vnd=prize_vnd, paid_before_vnd=0)

        is_title = award.category is AwardCategory.TITLE
        recipients = tuple(map(with_recipient_prize, decision.recipients))
        decision = replace(with_base_wage(decision, rulebook, at), recipients=recipients, is_title=is_title)
    return with_recipients(replace(decision, fund=rulebook.fund), decision.recipients)


def with_recipients(decision: Decision, recipients: Iterable[Recipient]) -> Decision:
    """Set the recipients and recalculate the total of their prizes."""
    after = replace(decision, recipients=tuple(recipients))
    total_vnd = sum(recipient.prize_vnd for recipient in after.current_recipients)
    return replace(after, total_vnd=total_vnd, fund=decision.fund if total_vnd else "")


def deduct_prize_already_paid(recipient: Recipient, paid_vnd: int) -> Recipient:
    """Deduct from the recipient's prize what their other titles of the same year paid on the same day.

    Of several titles only the highest is paid (Decree 152/2025/NĐ-CP Art. 49.5).
    """
    full_prize_vnd = recipient.prize_vnd + recipient.paid_before_vnd
    deduction_vnd = min(full_prize_vnd, paid_vnd)
    return replace(recipient, prize_vnd=full_prize_vnd - deduction_vnd, paid_before_vnd=deduction_vnd)


def deduct_other_title_prizes(decision: Decision, paid_vnd_by_nomination_id: Mapping[str, int]) -> Decision:
    """Deduct from each recipient's prize what their other titles paid."""
    recipients = (
        deduct_prize_already_paid(recipient, paid_vnd_by_nomination_id.get(recipient.nomination_id, 0))
        for recipient in decision.recipients
    )
    return with_recipients(decision, recipients)


def has_same_prizes(before: Decision, after: Decision) -> bool:
    """Return whether each recipient has the same prize in both decisions, before deductions."""
    return all(
        old_recipient.prize_vnd + old_recipient.paid_before_vnd
        == new_recipient.prize_vnd + new_recipient.paid_before_vnd
        for old_recipient, new_recipient in zip(before.current_recipients, after.current_recipients, strict=True)
    )


def check_prizes_match_wage(decision: Decision, rulebook: Rulebook, at: datetime) -> None:
    """Check that the prizes on the paper match the base wage at ``at``.

    The wage of the day of issue counts, not that of signing (Decree 152/2025/NĐ-CP Art. 49.1).

    Raises:
        DocumentNotPrepared: the wage changed after the draft was rendered; render it again.
        WageChanged: the wage changed after signing.
    """
    if has_same_prizes(decision, with_calculated_prizes(decision, rulebook, at)):
        return
    if decision.stage is DecisionStage.IN_SIGNING:
        raise errors.DocumentNotPrepared(title=decision.title)
    raise errors.WageChanged(title=decision.title)


LOOKUP_CODE_ALPHABET = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"
LOOKUP_CODE_LENGTH = 12
LOOKUP_CODE_GROUP_SIZE = 4

_LOOKALIKE_DIGITS = str.maketrans("ILO", "110")
_CODE_SEPARATORS = re.compile(r"[\s\u2010-\u2015-]+")
_MAX_CODE_INPUT_LENGTH = 64


def parse_lookup_code(submitted_code: str) -> str:
    """Normalise a typed code (ignore dashes, spaces, case; read I and L as 1, O as 0); "" if it is invalid."""
    if len(submitted_code) > _MAX_CODE_INPUT_LENGTH:
        return ""
    bare_code = _CODE_SEPARATORS.sub("", submitted_code)
    # Check before upper(): some non-ASCII characters have an ASCII capital.
    if not bare_code.isascii():
        return ""
    code = bare_code.upper().translate(_LOOKALIKE_DIGITS)
    return code if len(code) == LOOKUP_CODE_LENGTH and set(code) <= set(LOOKUP_CODE_ALPHABET) else ""


def format_lookup_code(code: str) -> str:
    """Format a lookup code in groups of four: ``7K3M-9QXT-24ND``."""
    return "-".join(
        code[start : start + LOOKUP_CODE_GROUP_SIZE] for start in range(0, len(code), LOOKUP_CODE_GROUP_SIZE)
    )


def build_verification_url(public_url: str, code: str) -> str:
    """Build the URL for a paper's QR code; return "" if there is no public URL or lookup code."""
    return f"{public_url.rstrip('/')}/verify/{code}" if public_url and code else ""


@dataclass(frozen=True)
class LaterChange:
    """A later decision that corrects or cancels part of a paper."""

    kind: DecisionKind
    number: str
    dated_on: date | None
    names: tuple[str, ...]
    """The recipients concerned, as the original paper names them."""
    corrected_names: tuple[str, ...] = ()
    """In a correction of names: the new name of each."""
    code: str = ""
    """The later decision's lookup code, if it is published. An amendment's status has none: it may name other people."""
    namesakes: tuple[Namesake | None, ...] = ()
    """For each of ``names``: what distinguishes it from a namesake, if it has one."""
    quoted_names: tuple[str, ...] = ()
    """For each of ``names``: the name as the later decision quotes it, which is after any earlier corrections."""


@dataclass(frozen=True)
class AmendedDecision:
    """The decision that a paper corrects or cancels."""

    number: str
    dated_on: date | None


@dataclass(frozen=True)
class PaperStanding:
    """An issued decision as printed, with the later corrections and cancellations that concern its recipients."""

    code: str
    """The lookup code."""
    number: str
    dated_on: date | None
    title: str
    award_id: str
    kind: DecisionKind
    province_id: str
    signer_name: str
    capacity: str
    recipients: tuple[str, ...]
    """The recipients' names."""
    changes: tuple[LaterChange, ...]
    sha256: str
    """SHA-256 hash of the issued file, against which a copy can be checked."""
    is_on_paper: bool = False
    """Whether the original was signed by hand and stamped; the file is its scan."""
    namesakes: tuple[Namesake | None, ...] = ()
    """For each of ``recipients``: what distinguishes it from a namesake, if it has one."""
    amends: AmendedDecision | None = None
    corrected_names: tuple[str, ...] = ()
    """In a correction of names: the new name of each of ``recipients``."""
    validity: PaperValidity = PaperValidity.ISSUED
    """Whether later decisions have corrected it, or cancelled it in whole or in part."""
    present_names: tuple[str, ...] = ()
    """The name that each of ``recipients`` has today."""
    cancelled_indexes: tuple[int, ...] = ()
    """The positions in ``recipients``, from 0, of those whose award was cancelled."""
    cancels_in_part: bool = False
    """Whether it is a cancellation that names only some of its decision's recipients."""


def build_public_decision_status(
    decision: Decision, amendments: Iterable[Decision], amended_decision: Decision | None = None
) -> PaperStanding | None:
    """Build the public status of a decision; None if it is not issued.

    ``amendments`` are its corrections and cancellations or, if it is one itself, those of ``amended_decision``.
    """
    if decision.stage is not DecisionStage.ISSUED or decision.issued_paper is None:
        return None

    names_by_id = {recipient.nomination_id: recipient.honoured_name for recipient in decision.current_recipients}

    # Recipients who share a name are told apart by their position in the original decision. A correction or
    # cancellation has stored that position in `recipient.place`, which is 0 for a unique name.
    is_correction_or_cancellation = bool(decision.refers_to)
    namesake_positions_by_id = (
        {} if is_correction_or_cancellation else find_namesake_positions(decision.current_recipients)
    )
    namesakes_by_id = {
        recipient.nomination_id: describe_namesake(
            recipient, namesake_positions_by_id.get(recipient.nomination_id, recipient.place)
        )
        for recipient in decision.current_recipients
    }

    later_changes = list_later_changes(decision, amendments)
    if amended_decision:
        later_changes = [replace(change, code="") for change in later_changes]

    present_state = derive_present_state(decision, later_changes, amended_decision)
    changed_recipients = present_state.changed_recipients
    present_names_by_id = names_by_id | {recipient.nomination_id: recipient.name for recipient in changed_recipients}
    cancelled_ids = {recipient.nomination_id for recipient in changed_recipients if recipient.is_cancelled}

    return PaperStanding(
        code=decision.code,
        number=decision.number,
        dated_on=decision.dated_on,
        title=decision.title,
        award_id=decision.award_id,
        kind=decision.kind,
        province_id=decision.province_id,
        signer_name=decision.signer_name,
        capacity=decision.capacity,
        recipients=tuple(names_by_id.values()),
        changes=tuple(_summarize_later_change(change, names_by_id, namesakes_by_id) for change in later_changes),
        sha256=decision.issued_paper.sha256,
        is_on_paper=decision.is_on_paper,
        namesakes=tuple(namesakes_by_id.values()),
        amends=AmendedDecision(amended_decision.number, amended_decision.dated_on) if amended_decision else None,
        corrected_names=_list_corrected_names(decision.current_recipients),
        validity=present_state.validity or PaperValidity.ISSUED,
        present_names=tuple(present_names_by_id.values()),
        cancelled_indexes=tuple(
            index for index, nomination_id in enumerate(names_by_id) if nomination_id in cancelled_ids
        ),
        cancels_in_part=present_state.cancels_in_part,
    )


def _list_corrected_names(recipients: Sequence[Recipient]) -> tuple[str, ...]:
    if not any(recipient.corrected_name for recipient in recipients):
        return ()
    return tuple(recipient.corrected_name or recipient.honoured_name for recipient in recipients)


def _summarize_later_change(
    amendment: Decision, names_by_id: dict[str, str], namesakes_by_id: dict[str, Namesake | None]
) -> LaterChange:
    """Summarize a correction or cancellation for the public, under the names that the original decision printed."""
    recipients = [recipient for recipient in amendment.current_recipients if recipient.nomination_id in names_by_id]
    return LaterChange(
        kind=amendment.kind,
        number=amendment.number,
        dated_on=amendment.dated_on,
        names=tuple(names_by_id[recipient.nomination_id] for recipient in recipients),
        corrected_names=_list_corrected_names(recipients),
        code=amendment.code if amendment.is_public else "",
        namesakes=tuple(namesakes_by_id[recipient.nomination_id] for recipient in recipients),
        quoted_names=tuple(recipient.honoured_name for recipient in recipients),
    )


class PrintingAct(StrEnum):
    """An act outside any procedure: it changes nothing and writes no audit entry."""

    PRINT = "print_certificates"


PRINTING_ROLES = (Role.STANDING_OFFICER, Role.RECORDS_CLERK, Role.CHAIRMAN)
"""The roles that may print a decision's certificates, besides its signer."""


def may_print_certificates(decision: Decision, actor: Actor, at: datetime) -> bool:
    role_scopes = build_role_scopes(decision)
    is_signer = actor.account_id == decision.signer_id
    roles = (*PRINTING_ROLES, decision.signer_role) if is_signer else PRINTING_ROLES
    return any(actor.holds(role, role_scopes[role], at) for role in roles)


def check_may_print_certificates(decision: Decision, actor: Actor, at: datetime) -> None:
    if not may_print_certificates(decision, actor, at):
        roles = ", ".join(sorted(PRINTING_ROLES))
        raise errors.NotAuthorised(act=PrintingAct.PRINT.value, roles=roles)

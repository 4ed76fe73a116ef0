"""The content of a decision that grants, submits upward, corrects or cancels.

Only the facts are built here. The text around them is in templates, which a province can change.
"""

import re
from collections.abc import Mapping, Sequence
from datetime import date
from unicodedata import normalize

from suyton.domain.calendar import format_official_date
from suyton.domain.decision.decision import NO_CORRECTIONS, CorrectedDetails, Decision, DecisionKind, Recipient
from suyton.domain.decision.issue import get_decision_date
from suyton.domain.decision.prints import build_print_qr_url
from suyton.domain.documents import DocumentKind
from suyton.domain.rules.rulebook import AwardRule, Rulebook
from suyton.papers.award_names import (
    Honoured,
    build_award_fields,
    describe_award_difference,
    format_award_in_sentence,
    format_granting_verb,
)
from suyton.papers.office import IssuingOffice
from suyton.papers.phrases import (
    Content,
    build_correction_fields,
    build_recipient_fields,
    build_verification_link_fields,
    count_recipients_by_kind,
    format_recipient_counts,
    format_recipient_kinds,
    format_vnd_digits,
    list_signer_title_lines,
    spell_vnd_amount,
)

_SUBJECT_PREFIX_PATTERN = re.compile(r"^(\s*(về việc|v/v)[\s:]+)+", re.IGNORECASE)
"""The template prints “Về việc” itself, so a typed one is removed from the subject."""

DOCUMENT_KINDS = {
    DecisionKind.GRANT: DocumentKind.DECISION,
    DecisionKind.FORWARD: DocumentKind.SUBMISSION_TO_GOVERNMENT,
    DecisionKind.CORRECT: DocumentKind.CORRECTION_DECISION,
    DecisionKind.CANCEL: DocumentKind.CANCELLATION_DECISION,
}


def format_grant_title(award: AwardRule, occasion: str, recipients: Honoured = ()) -> str:
    granted = f"{format_granting_verb(recipients) or 'tặng'} {format_award_in_sentence(award, recipients)}"
    return f"{granted[0].upper()}{granted[1:]} {occasion}"


def format_correction_title(
    issued: Decision, names: Mapping[str, str], corrections: Mapping[str, CorrectedDetails]
) -> str:
    corrected = {"tên"} if names else set()
    for one in corrections.values():
        changes = {
            "chức vụ": one.changes_post,
            "nơi công tác": one.changes_workplace,
            "đơn vị": one.unit,
            "thành tích": one.merit,
        }
        corrected |= {what for what, new in changes.items() if new}
    return (
        f"Sửa đổi {corrected.pop() if len(corrected) == 1 else 'thông tin'} trong {_format_decision_citation(issued)}"
    )


def format_cancellation_title(issued: Decision, award: AwardRule) -> str:
    granted = f"{format_granting_verb(issued.standing) or 'tặng'} {format_award_in_sentence(award, issued.standing)}"
    return f"Hủy bỏ việc {granted} tại {_format_decision_citation(issued)}"


def _format_decision_citation(issued: Decision) -> str:
    return f"Quyết định số {issued.number} {format_official_date(get_decision_date(issued))}"


def build_decision_content(
    decision: Decision,
    office: IssuingOffice,
    rulebook: Rulebook,
    on: date,
    *,
    lookup_url: str = "",
    refers_on: date | None = None,
) -> tuple[DocumentKind, Content]:
    """Build a decision's content, with a verification code only if ``lookup_url`` is given.

    ``refers_on`` is the date of the decision that this one corrects or cancels.
    """
    content = _build_header_and_closing_fields(decision, office, on) | _build_award_and_recipients(
        decision, office, rulebook
    )
    content["refers_to"] = {
        "number": decision.refers_to_number,
        "dated": format_official_date(refers_on) if refers_on else "",
    }
    return DOCUMENT_KINDS[decision.kind], content | _build_verification_footer(decision, lookup_url)


def _build_verification_footer(decision: Decision, verification_url: str) -> Content:
    if not decision.print_version or decision.is_on_paper:
        return build_verification_link_fields(verification_url)
    url = build_print_qr_url(verification_url, decision.print_version)
    return build_verification_link_fields(verification_url, url) | {"print_version": decision.print_version}


def _build_header_and_closing_fields(decision: Decision, office: IssuingOffice, on: date) -> Content:
    head = office.build_letterhead(office.committee, "", symbol=decision.symbol, open=True)
    return {
        "title": decision.title,
        "letterhead": head,
        "authority": office.authority,
        "committee": office.committee.name,
        "bases": office.list_legal_basis_texts(on),
        "proposal": {"by": office.standing.full_head_title, "paper": decision.proposal},
        "effective": format_official_date(decision.effective_on) if decision.effective_on else "",
        "carried_out_by": list(office.carried_out_by),
        "copies_to": list(decision.copies_to or list_usual_copy_recipients(decision.kind, office)),
        "signatures": [{"post": list_signer_title_lines(decision, office), "name": decision.signer_name, "open": True}],
    }


def list_usual_copy_recipients(kind: DecisionKind, office: IssuingOffice) -> tuple[str, ...]:
    """List the default recipients of copies. A submission to a higher level is not public, so it has fewer."""
    if kind is not DecisionKind.FORWARD:
        return office.copies_to
    return (office.standing.name, *(one for one in office.copies_to if one.startswith("Lưu")))


def put_filing_note_last(copies_to: Sequence[str]) -> tuple[str, ...]:
    """Keep “Lưu: VT” at the end of a list to which somebody has added an office."""
    return tuple(sorted(copies_to, key=lambda recipient: recipient.startswith("Lưu:")))


def _build_award_and_recipients(decision: Decision, office: IssuingOffice, rulebook: Rulebook) -> Content:
    award = rulebook.award(decision.award_id)
    standing = decision.standing
    return {
        "subject": _SUBJECT_PREFIX_PATTERN.sub("", normalize("NFC", decision.title)),
        "award": build_award_fields(award, standing),
        "granting": format_granting_verb(standing),
        "counts": count_recipients_by_kind(standing),
        "counted": format_recipient_counts(standing),
        "kinds": format_recipient_kinds(standing),
        "recipients": [
            build_recipient_fields(one, describe_award_difference(one, standing)) | build_correction_fields(one)
            for one in standing
        ],
        **({"corrects": _describe_what_is_corrected(standing)} if decision.kind is DecisionKind.CORRECT else {}),
        "listed": len(standing) <= office.listed_up_to,
        "money": _format_prize_money(decision),
        "ground": decision.ground.value if decision.ground else "",
        "explanation": decision.explanation,
    }


def _describe_what_is_corrected(recipients: Sequence[Recipient]) -> str:
    return "thông tin" if any(recipient.corrected != NO_CORRECTIONS for recipient in recipients) else "tên"


def _format_prize_money(decision: Decision) -> dict[str, object] | None:
    if not decision.total_vnd:
        return None
    prizes = ((one.subject_kind.value, one.prize_vnd + one.paid_before_vnd) for one in decision.standing)
    each = dict.fromkeys(one for one in prizes if one[1])
    return {
        "each": [{"subject": kind, "amount": format_vnd_digits(prize)} for kind, prize in each],
        "pays_highest": any(one.paid_before_vnd for one in decision.standing),
        "total": format_vnd_digits(decision.total_vnd),
        "in_words": spell_vnd_amount(decision.total_vnd),
        "fund": decision.fund,
    }

"""The content of a decision that grants, submits upward, corrects or cancels.

Only the facts are built here. The text around them is in templates, which a province can change.
"""

import re
from collections.abc import Mapping, Sequence
from datetime import date
from unicodedata import normalize

from suyton.domain.calendar import format_official_date
from suyton.domain.decision.decision import CorrectedDetails, Decision, DecisionKind, Recipient
from suyton.domain.decision.issue import decision_date
from suyton.domain.decision.prints import print_url
from suyton.domain.documents import DocumentKind
from suyton.domain.rules.rulebook import AwardRule, Rulebook
from suyton.papers.award_names import Honoured, award_facts, award_in_words, award_verb, own_grant
from suyton.papers.office import IssuingOffice
from suyton.papers.phrases import (
    Content,
    correction_facts,
    counts,
    in_figures,
    in_words,
    posts,
    recipient_facts,
    verification_facts,
)

_ABOUT = re.compile(r"^(\s*(về việc|v/v)[\s:]+)+", re.IGNORECASE)
"""The template prints “Về việc” itself, so a typed one is removed from the subject."""

KINDS = {
    DecisionKind.GRANT: DocumentKind.DECISION,
    DecisionKind.FORWARD: DocumentKind.SUBMISSION_TO_GOVERNMENT,
    DecisionKind.CORRECT: DocumentKind.CORRECTION_DECISION,
    DecisionKind.CANCEL: DocumentKind.CANCELLATION_DECISION,
}


def subject_of_grant(award: AwardRule, year: int, recipients: Honoured = ()) -> str:
    """Return the default subject of a decision that grants an award."""
    granted = f"{award_verb(recipients) or 'tặng'} {award_in_words(award, recipients)}"
    return f"{granted[0].upper()}{granted[1:]} năm {year}"


def subject_of_correction(
    issued: Decision, names: Mapping[str, str], corrections: Mapping[str, CorrectedDetails]
) -> str:
    """Return the default subject of a decision that corrects ``issued``."""
    corrected = {"tên"} if names else set()
    for one in corrections.values():
        changes = {"chức vụ": one.post, "đơn vị": one.unit, "thành tích": one.merit}
        corrected |= {what for what, new in changes.items() if new}
    return f"Sửa đổi {corrected.pop() if len(corrected) == 1 else 'thông tin'} trong {_cite(issued)}"


def subject_of_cancellation(issued: Decision, award: AwardRule) -> str:
    """Return the default subject of a decision that cancels ``issued``."""
    granted = f"{award_verb(issued.standing) or 'tặng'} {award_in_words(award, issued.standing)}"
    return f"Hủy bỏ việc {granted} tại {_cite(issued)}"


def _cite(issued: Decision) -> str:
    return f"Quyết định số {issued.number} {format_official_date(decision_date(issued))}"


def build_decision_content(
    decision: Decision,
    office: IssuingOffice,
    rulebook: Rulebook,
    on: date,
    *,
    address: str = "",
    refers_on: date | None = None,
) -> tuple[DocumentKind, Content]:
    """Return the document kind and content of a decision, as rendered on the day ``on``.

    ``address`` is the verification URL; if it is empty, no code is printed. ``refers_on`` is the
    date of the decision being corrected or cancelled.
    """
    content = _issued_by(decision, office, on) | _describe_award(decision, office, rulebook)
    content["refers_to"] = {
        "number": decision.refers_to_number,
        "dated": format_official_date(refers_on) if refers_on else "",
    }
    return KINDS[decision.kind], content | _footer(decision, address)


def _footer(decision: Decision, verification_url: str) -> Content:
    """Return the lookup code, plus the version if the print is to be signed by hand."""
    if not decision.print_version or decision.is_on_paper:
        return verification_facts(verification_url)
    url = print_url(verification_url, decision.print_version)
    return verification_facts(verification_url, url) | {"print_version": decision.print_version}


def _issued_by(decision: Decision, office: IssuingOffice, on: date) -> Content:
    """Build the letterhead, legal bases, copy list and signature block."""
    head = office.letterhead(office.committee, "", symbol=decision.symbol, open=True)
    return {
        "title": decision.title,
        "letterhead": head,
        "authority": office.authority,
        "committee": office.committee.name,
        "bases": office.bases_on(on),
        "proposal": {"by": office.standing.led_by, "paper": decision.proposal},
        "effective": format_official_date(decision.effective_on) if decision.effective_on else "",
        "carried_out_by": list(office.carried_out_by),
        "copies_to": list(decision.copies_to or _usual_copies(decision, office)),
        "signatures": [{"post": posts(decision, office), "name": decision.signer_name, "open": True}],
    }


def _usual_copies(decision: Decision, office: IssuingOffice) -> tuple[str, ...]:
    """Return the default copy list.

    A submission is not public yet, and its addressee needs no copy, so its list is shorter.
    """
    if decision.kind is not DecisionKind.FORWARD:
        return office.copies_to
    return (office.standing.name, *(one for one in office.copies_to if one.startswith("Lưu")))


def _describe_award(decision: Decision, office: IssuingOffice, rulebook: Rulebook) -> Content:
    """Build the fields for the award, its recipients and the prize money."""
    award = rulebook.award(decision.award_id)
    standing = decision.standing
    return {
        "subject": _ABOUT.sub("", normalize("NFC", decision.title)),
        "award": award_facts(award, standing),
        "granting": award_verb(standing),
        "counts": counts(standing),
        "recipients": [recipient_facts(one, own_grant(one, standing)) | correction_facts(one) for one in standing],
        **({"corrects": _name_what_is_corrected(standing)} if decision.kind is DecisionKind.CORRECT else {}),
        "listed": len(standing) <= office.listed_up_to,
        "money": _money(decision),
        "ground": decision.ground.value if decision.ground else "",
        "explanation": decision.explanation,
    }


def _name_what_is_corrected(standing: Sequence[Recipient]) -> str:
    """Return the Vietnamese word for what a correction changes: details or names."""
    return "thông tin" if any(map(correction_facts, standing)) else "tên"


def _money(decision: Decision) -> dict[str, object] | None:
    """Format the prize per kind of recipient and the total, or return None if there is none."""
    if not decision.total_vnd:
        return None
    prizes = ((one.subject_kind.value, one.prize_vnd + one.paid_before_vnd) for one in decision.standing)
    each = dict.fromkeys(one for one in prizes if one[1])
    return {
        "each": [{"subject": kind, "amount": in_figures(prize)} for kind, prize in each],
        "pays_highest": any(one.paid_before_vnd for one in decision.standing),
        "total": in_figures(decision.total_vnd),
        "in_words": in_words(decision.total_vnd),
        "fund": decision.fund,
    }

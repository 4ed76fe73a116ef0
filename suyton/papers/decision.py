"""What a decision's paper says: granting, submitting upward, correcting or cancelling.

Facts alone: the words around them stand in the templates, where a province can change them.
"""

import re
from collections.abc import Mapping, Sequence
from datetime import date
from unicodedata import normalize

from suyton.domain.calendar import day_in_words
from suyton.domain.decision.decision import CorrectedDetails, Decision, DecisionKind, Recipient
from suyton.domain.decision.issue import day_of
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
"""The paper says “Về việc” itself, whatever was typed before the subject."""

KINDS = {
    DecisionKind.GRANT: DocumentKind.DECISION,
    DecisionKind.FORWARD: DocumentKind.SUBMISSION_TO_GOVERNMENT,
    DecisionKind.CORRECT: DocumentKind.CORRECTION_DECISION,
    DecisionKind.CANCEL: DocumentKind.CANCELLATION_DECISION,
}


def subject_of_grant(award: AwardRule, year: int, those: Honoured = ()) -> str:
    """What a decision that grants is about, as long as nobody writes it otherwise."""
    granted = f"{award_verb(those) or 'tặng'} {award_in_words(award, those)}"
    return f"{granted[0].upper()}{granted[1:]} năm {year}"


def subject_of_correction(
    issued: Decision, names: Mapping[str, str], corrections: Mapping[str, CorrectedDetails]
) -> str:
    """Say what a correction of ``issued`` is about, for when nobody writes it otherwise."""
    corrected = {"tên"} if names else set()
    for one in corrections.values():
        said = {"chức vụ": one.post, "đơn vị": one.unit, "thành tích": one.merit}
        corrected |= {what for what, new in said.items() if new}
    return (
        f"Sửa đổi {corrected.pop() if len(corrected) == 1 else 'thông tin'} trong {_cite(issued)}"
    )


def subject_of_cancellation(issued: Decision, award: AwardRule) -> str:
    """What a decision that cancels what ``issued`` granted is about, unless written otherwise."""
    granted = f"{award_verb(issued.standing) or 'tặng'} {award_in_words(award, issued.standing)}"
    return f"Hủy bỏ việc {granted} tại {_cite(issued)}"


def _cite(issued: Decision) -> str:
    return f"Quyết định số {issued.number} {day_in_words(day_of(issued))}"


def content_of(
    decision: Decision,
    office: IssuingOffice,
    rulebook: Rulebook,
    on: date,
    *,
    address: str = "",
    refers_on: date | None = None,
) -> tuple[DocumentKind, Content]:
    """What the paper of ``decision`` says, as drawn on the day ``on``, and of which kind it is.

    ``address`` is where the issued paper can be verified; empty: the paper bears no code.
    ``refers_on`` is the day of the decision that is corrected or cancelled.
    """
    content = _issued_by(decision, office, on) | _describe_award(decision, office, rulebook)
    content["refers_to"] = {
        "number": decision.refers_to_number,
        "dated": day_in_words(refers_on) if refers_on else "",
    }
    return KINDS[decision.kind], content | _footer(decision, address)


def _footer(decision: Decision, address: str) -> Content:
    """Return the lookup code, and on a print for signing by hand its version."""
    if not decision.print_version or decision.is_on_paper:
        return verification_facts(address)
    url = print_url(address, decision.print_version)
    return verification_facts(address, url) | {"print_version": decision.print_version}


def _issued_by(decision: Decision, office: IssuingOffice, on: date) -> Content:
    """The head and the foot, and on what it rests."""
    head = office.letterhead(office.committee, "", symbol=decision.symbol, open=True)
    return {
        "title": decision.title,
        "letterhead": head,
        "authority": office.authority,
        "committee": office.committee.name,
        "bases": office.bases_on(on),
        "proposal": {
            "by": office.standing.led_by,
            "paper": decision.proposal,
        },
        "effective": day_in_words(decision.effective_on) if decision.effective_on else "",
        "carried_out_by": list(office.carried_out_by),
        "copies_to": list(decision.copies_to or _usual_copies(decision, office)),
        "signatures": [
            {"post": posts(decision, office), "name": decision.signer_name, "open": True}
        ],
    }


def _usual_copies(decision: Decision, office: IssuingOffice) -> tuple[str, ...]:
    """Who gets a copy unless the decision says otherwise. What is only proposed is not public yet, and
    whoever it is addressed to has it already."""
    if decision.kind is not DecisionKind.FORWARD:
        return office.copies_to
    return (office.standing.name, *(one for one in office.copies_to if one.startswith("Lưu")))


def _describe_award(decision: Decision, office: IssuingOffice, rulebook: Rulebook) -> Content:
    """What is granted, proposed, corrected or cancelled, and for whom."""
    award = rulebook.award(decision.award_id)
    standing = decision.standing
    return {
        "subject": _ABOUT.sub("", normalize("NFC", decision.title)),
        "award": award_facts(award, standing),
        "granting": award_verb(standing),
        "counts": counts(standing),
        "recipients": [
            recipient_facts(one, own_grant(one, standing)) | correction_facts(one)
            for one in standing
        ],
        **(
            {"corrects": _tell_corrected(standing)} if decision.kind is DecisionKind.CORRECT else {}
        ),
        "listed": len(standing) <= office.listed_up_to,
        "money": _money(decision),
        "ground": decision.ground.value if decision.ground else "",
        "explanation": decision.explanation,
    }


def _tell_corrected(standing: Sequence[Recipient]) -> str:
    """What a correction corrects, in a word."""
    return "thông tin" if any(map(correction_facts, standing)) else "tên"


def _money(decision: Decision) -> dict[str, object] | None:
    """The sum for each kind of recipient and the whole; None where no money goes with it."""
    if not decision.total_vnd:
        return None
    prizes = (
        (one.subject_kind.value, one.prize_vnd + one.paid_before_vnd) for one in decision.standing
    )
    each = dict.fromkeys(one for one in prizes if one[1])
    return {
        "each": [{"subject": kind, "amount": in_figures(prize)} for kind, prize in each],
        "pays_highest": any(one.paid_before_vnd for one in decision.standing),
        "total": in_figures(decision.total_vnd),
        "in_words": in_words(decision.total_vnd),
        "fund": decision.fund,
    }

"""The payment table for a decision's prize money."""

from datetime import date

from suyton.domain.decision.issuing.prizes import find_base_wage
from suyton.domain.decision.state import Decision, Recipient
from suyton.domain.rules.award_rules import SubjectKind
from suyton.domain.rules.rulebook import AwardRule, Rulebook
from suyton.papers.award_names import build_award_fields
from suyton.papers.formatting import (
    Content,
    build_decision_reference,
    build_recipient_fields,
    format_decimal,
    format_vnd_digits,
    spell_vnd_amount,
)
from suyton.papers.issuing_office import IssuingOffice


def build_prize_money_table(
    decision: Decision, office: IssuingOffice, rulebook: Rulebook, priced_on: date, decision_date: date
) -> Content:
    """Build the prize table with the base wage stored at signing or, for older decisions, the wage on ``priced_on``."""
    award = rulebook.award(decision.award_id)
    base_wage = find_base_wage(rulebook.base_wages, priced_on)
    wage_vnd = decision.wage_vnd or (base_wage.vnd if base_wage else 0)
    has_only_fixed_sums = bool(award.prizes) and all(prize.vnd for prize in award.prizes)
    is_rounded = rulebook.prize_rounding > 1 and not has_only_fixed_sums

    def build_recipient_row(recipient: Recipient) -> Content:
        return {**build_recipient_fields(recipient), "multiple": _format_wage_multiple(award, recipient.subject_kind)}

    return {
        "title": f"Bảng kê tiền thưởng theo {decision.title}",
        "letterhead": office.build_letterhead(office.standing_body, ""),
        "award": build_award_fields(award, decision.current_recipients),
        "decision": build_decision_reference(decision, decision_date),
        "committee": office.committee.name,
        "wage": format_vnd_digits(wage_vnd) if wage_vnd and not has_only_fixed_sums else "",
        "recipients": [build_recipient_row(recipient) for recipient in decision.current_recipients],
        "rounded_to": format_vnd_digits(rulebook.prize_rounding) if is_rounded else "",
        "pays_highest": any(recipient.paid_before_vnd for recipient in decision.current_recipients),
        "total": format_vnd_digits(decision.total_vnd),
        "in_words": spell_vnd_amount(decision.total_vnd),
        "fund": decision.fund,
        "signer": {"post": office.standing_body.head, "name": office.standing_body.head_name},
    }


def _format_wage_multiple(award: AwardRule, subject_kind: SubjectKind) -> str:
    return next(
        (format_decimal(prize.multiple) for prize in award.prizes if prize.subject is subject_kind and not prize.vnd),
        "",
    )

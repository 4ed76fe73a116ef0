"""The payment table for a decision's prize money."""

from datetime import date

from suyton.domain.decision.decision import Decision, Recipient
from suyton.domain.decision.issue import find_base_wage
from suyton.domain.rules.rulebook import AwardRule, Rulebook
from suyton.domain.rules.terms import SubjectKind
from suyton.papers.award_names import build_award_fields
from suyton.papers.office import IssuingOffice
from suyton.papers.phrases import (
    Content,
    build_decision_reference,
    build_recipient_fields,
    format_decimal,
    format_vnd_digits,
    spell_vnd_amount,
)


def build_prize_money_table(
    decision: Decision, office: IssuingOffice, rulebook: Rulebook, priced_on: date, decision_date: date
) -> Content:
    """Build the prize table with the base wage stored at signing or, for older decisions, the wage on ``priced_on``."""
    rule = rulebook.award(decision.award_id)
    known = find_base_wage(rulebook.base_wages, priced_on)
    wage = decision.wage_vnd or (known.vnd if known else 0)
    has_only_fixed_sums = bool(rule.prizes) and all(one.vnd for one in rule.prizes)

    def build_recipient_row(recipient: Recipient) -> Content:
        return {**build_recipient_fields(recipient), "multiple": _format_wage_multiple(rule, recipient.subject_kind)}

    return {
        "title": f"Bảng kê tiền thưởng theo {decision.title}",
        "letterhead": office.build_letterhead(office.standing, ""),
        "award": build_award_fields(rule, decision.standing),
        "decision": build_decision_reference(decision, decision_date),
        "committee": office.committee.name,
        "wage": format_vnd_digits(wage) if wage and not has_only_fixed_sums else "",
        "recipients": [build_recipient_row(one) for one in decision.standing],
        "rounded_to": format_vnd_digits(rulebook.prize_rounding)
        if rulebook.prize_rounding > 1 and not has_only_fixed_sums
        else "",
        "pays_highest": any(one.paid_before_vnd for one in decision.standing),
        "total": format_vnd_digits(decision.total_vnd),
        "in_words": spell_vnd_amount(decision.total_vnd),
        "fund": decision.fund,
        "signer": {"post": office.standing.head, "name": office.standing.head_name},
    }


def _format_wage_multiple(rule: AwardRule, subject: SubjectKind) -> str:
    return next((format_decimal(one.multiple) for one in rule.prizes if one.subject is subject and not one.vnd), "")

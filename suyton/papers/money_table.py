"""The payment table for a decision's prize money."""

from datetime import date

from suyton.domain.decision.decision import Decision, Recipient
from suyton.domain.decision.issue import wage_on
from suyton.domain.rules.rulebook import AwardRule, Rulebook
from suyton.domain.rules.terms import SubjectKind
from suyton.papers.award_names import award_facts
from suyton.papers.office import IssuingOffice
from suyton.papers.phrases import Content, decision_facts, in_figures, in_words, number, recipient_facts


def money_table_of(decision: Decision, office: IssuingOffice, rulebook: Rulebook, priced_on: date, on: date) -> Content:
    """Build the table of each recipient's wage multiple and amount, for a decision dated ``on``.

    Amounts and base wage are those fixed at signing. Older decisions did not record the wage, so
    the wage on ``priced_on``, the day of signing, is shown.
    """
    rule = rulebook.award(decision.award_id)
    known = wage_on(rulebook.base_wages, priced_on)
    wage = decision.wage_vnd or (known.vnd if known else 0)

    def row(one: Recipient) -> Content:
        return {**recipient_facts(one), "multiple": _multiple(rule, one.subject_kind)}

    return {
        "title": f"Bảng kê tiền thưởng theo {decision.title}",
        "letterhead": office.letterhead(office.standing, ""),
        "award": award_facts(rule, decision.standing),
        "decision": decision_facts(decision, on),
        "committee": office.committee.name,
        "wage": in_figures(wage) if wage else "",
        "recipients": [row(one) for one in decision.standing],
        "rounded_to": in_figures(rulebook.prize_rounding) if rulebook.prize_rounding > 1 else "",
        "pays_highest": any(one.paid_before_vnd for one in decision.standing),
        "total": in_figures(decision.total_vnd),
        "in_words": in_words(decision.total_vnd),
        "fund": decision.fund,
        "signer": {"post": office.standing.head, "name": office.standing.head_name},
    }


def _multiple(rule: AwardRule, subject: SubjectKind) -> str:
    """Format the multiple of the base wage, such as ``1,5``; empty if there is no prize."""
    return next((number(one.multiple) for one in rule.prizes if one.subject is subject), "")

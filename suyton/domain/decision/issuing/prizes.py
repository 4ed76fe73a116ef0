"""Calculates the prizes of a decision from the base wage."""

from collections.abc import Iterable, Mapping
from dataclasses import replace
from datetime import date, datetime
from decimal import Decimal
from math import ceil

from suyton.domain import errors
from suyton.domain.decision.procedure import DecisionStage
from suyton.domain.decision.state import (
    Decision,
    DecisionKind,
    Recipient,
)
from suyton.domain.rules.award_rules import AwardCategory, BaseWage, Prize, SubjectKind
from suyton.domain.rules.rulebook import AwardRule, Rulebook
from suyton.domain.working_days import to_local_date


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

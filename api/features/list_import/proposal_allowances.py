"""Checks a list of proposals against their allowances, as if its rows were proposed one after another."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import chain

from api.features.list_import.context import ImportContext
from api.services.queries.allowances import list_uses_if_proposed
from suyton.domain.errors import DomainError
from suyton.domain.nomination.allowance_use import AllowanceUse, check_within_allowances
from suyton.domain.nomination.incidents import AllowanceReason
from suyton.domain.nomination.state import Nomination
from suyton.domain.rules.allowance import IfExceeded


@dataclass(frozen=True)
class SpreadsheetAllowances:
    """How much of each allowance the proposals in a spreadsheet would use, and the reason given for any excess."""

    drafts: Sequence[Nomination]
    uses: dict[str, list[AllowanceUse]]
    """By nomination id, with the whole spreadsheet counted."""
    reason: AllowanceReason | None

    @classmethod
    def count(cls, ctx: ImportContext, drafts: Sequence[Nomination], reason: str) -> "SpreadsheetAllowances":
        """Count how much of each allowance the drafts would use; ``reason`` justifies any excess."""
        allowance_reason = AllowanceReason(reason.strip(), ctx.actor.name, ctx.now) if reason.strip() else None
        return cls(drafts, list_uses_if_proposed(ctx.database, drafts), allowance_reason)

    def list_taken_uses(self, nomination_id: str) -> list[AllowanceUse]:
        """List the allowances that a row counts against as soon as it is proposed."""
        return [use for use in self.uses[nomination_id] if nomination_id in use.holder_ids]

    def sort_for_submission(self) -> list[str]:
        """Order the nomination ids: rows that use an allowance come last, as others may raise a percentage limit."""
        return sorted(self.uses, key=lambda nomination_id: bool(self.list_taken_uses(nomination_id)))

    @property
    def must_submit_in_order(self) -> bool:
        return any(map(self.list_taken_uses, self.uses))

    @property
    def needs_reason(self) -> bool:
        taken_uses = (use for nomination_id in self.uses for use in self.list_taken_uses(nomination_id))
        return any(use.excess_ids and use.pool.allowance.if_exceeded is not IfExceeded.REFUSE for use in taken_uses)

    def find_reason(self, nomination_id: str) -> str:
        """Return the user's reason for the excess if an allowance that this row uses is exceeded, else ""."""
        is_needed = any(use.excess_ids for use in self.list_taken_uses(nomination_id))
        return self.reason.text if self.reason and is_needed else ""

    def list_refusals(self) -> Iterator[tuple[str, DomainError]]:
        for draft in self.drafts:
            try:
                check_within_allowances(replace(draft, allowance_reason=self.reason), self.list_taken_uses(draft.id))
            except DomainError as refusal:
                yield draft.id, refusal

    def summarize(self, ctx: ImportContext) -> Iterator[tuple[str, str]]:
        """Yield a line of the preview for each allowance."""
        uses_by_pool = {use.pool: use for use in chain.from_iterable(self.uses.values())}
        for use in uses_by_pool.values():
            rule = use.pool.allowance
            listed_count = len(self.uses.keys() & use.holder_ids)
            facts = {"per": rule.per, "recipients": rule.recipients or "all", "source": rule.source}
            yield (
                ctx.say("allowance.heading", award=rule.award_id, **facts),
                ctx.say("allowance.used_with_list", used=use.used, size=use.size, listed=listed_count),
            )

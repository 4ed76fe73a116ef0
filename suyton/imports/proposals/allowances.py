"""Checks a list of proposals against their allowances, as if its rows were proposed one after another."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import chain

from suyton.domain.errors import DomainError
from suyton.domain.nomination.allowance_use import AllowanceUse, check_within_allowances
from suyton.domain.nomination.incidents.waivers import AllowanceReason
from suyton.domain.nomination.state import Nomination
from suyton.domain.rules.allowance import IfExceeded
from suyton.imports.context import ImportContext
from suyton.services.queries.allowances import list_uses_if_proposed


@dataclass(frozen=True)
class SpreadsheetAllowances:
    """How much of each allowance the proposals in a spreadsheet would use, and the reason given for any excess."""

    drafts: Sequence[Nomination]
    """The unsaved nominations that the rows would open."""
    uses: dict[str, list[AllowanceUse]]
    """By nomination id, with the whole spreadsheet counted."""
    reason: AllowanceReason | None

    @classmethod
    def count(cls, ctx: ImportContext, draft_nominations: Sequence[Nomination], reason: str) -> "SpreadsheetAllowances":
        """Count how much of each allowance the drafts would use; ``reason`` justifies any excess."""
        allowance_reason = AllowanceReason(reason.strip(), ctx.actor.name, ctx.now) if reason.strip() else None
        return cls(draft_nominations, list_uses_if_proposed(ctx.database, draft_nominations), allowance_reason)

    def list_immediate_uses(self, nomination_id: str) -> list[AllowanceUse]:
        """List the allowances that a row counts against as soon as it is proposed."""
        return [
            allowance_use for allowance_use in self.uses[nomination_id] if nomination_id in allowance_use.holder_ids
        ]

    def sort_for_submission(self) -> list[str]:
        """Order the nomination ids: rows that use an allowance come last, as others may raise a percentage limit."""
        return sorted(self.uses, key=lambda nomination_id: bool(self.list_immediate_uses(nomination_id)))

    @property
    def must_submit_in_order(self) -> bool:
        return any(map(self.list_immediate_uses, self.uses))

    @property
    def needs_reason(self) -> bool:
        taken_uses = (
            allowance_use for nomination_id in self.uses for allowance_use in self.list_immediate_uses(nomination_id)
        )
        return any(
            allowance_use.excess_ids and allowance_use.pool.allowance.if_exceeded is not IfExceeded.REFUSE
            for allowance_use in taken_uses
        )

    def find_reason(self, nomination_id: str) -> str:
        """Return the user's reason for the excess if an allowance that this row uses is exceeded, else ""."""
        is_needed = any(allowance_use.excess_ids for allowance_use in self.list_immediate_uses(nomination_id))
        return self.reason.text if self.reason and is_needed else ""

    def list_refusals(self) -> Iterator[tuple[str, DomainError]]:
        for draft_nomination in self.drafts:
            try:
                check_within_allowances(
                    replace(draft_nomination, allowance_reason=self.reason),
                    self.list_immediate_uses(draft_nomination.id),
                )
            except DomainError as refusal:
                yield draft_nomination.id, refusal

    def summarize(self, ctx: ImportContext) -> Iterator[tuple[str, str]]:
        """Yield a line of the preview for each allowance."""
        uses_by_pool = {allowance_use.pool: allowance_use for allowance_use in chain.from_iterable(self.uses.values())}
        for allowance_use in uses_by_pool.values():
            allowance = allowance_use.pool.allowance
            listed_count = len(self.uses.keys() & allowance_use.holder_ids)
            params = {"per": allowance.per, "recipients": allowance.recipients or "all", "source": allowance.source}
            yield (
                ctx.say("allowance.heading", award=allowance.award_id, **params),
                ctx.say(
                    "allowance.used_with_list", used=allowance_use.used, size=allowance_use.size, listed=listed_count
                ),
            )

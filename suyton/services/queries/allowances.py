"""Reports how much of each allowance is used. A reader sees counts, but never which other cases use it."""

from collections.abc import Sequence
from dataclasses import dataclass, replace

from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.queries.visibility import Visibility
from suyton.domain.nomination.allowance_use import AllowanceUse, is_excess_justified, is_excess_refused
from suyton.domain.nomination.incidents.waivers import AllowanceReason
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.state import Nomination
from suyton.domain.rules.allowance import Allowance, AllowanceScope
from suyton.services.visibility import may_read_unit_data, redact_nomination


@dataclass(frozen=True)
class AllowanceStatus:
    """One allowance that applies to a nomination, and how much of it is used."""

    allowance: Allowance
    """The rule."""
    size: int
    """The number of places."""
    used: int
    """The places taken, also by imported awards; more than `size` if the allowance is exceeded."""
    holds_place: bool
    """Whether `used` includes this nomination."""
    is_over: bool
    """Whether the nomination is over the allowance, or would be if it took a place now."""
    needs_reason: bool
    """Whether it is over, and a reason is missing. Unless `if_exceeded` is `warn`, it cannot go on without one."""
    is_refused: bool
    """Whether it is over, and can go on only if a place becomes free."""

    @classmethod
    def from_use(cls, use: AllowanceUse, case: Nomination) -> "AllowanceStatus":
        allowance = use.pool.allowance
        is_over = use.lacks_place_for(case.id)
        is_refused = is_over and is_excess_refused(allowance, case)
        needs_reason = is_over and not is_refused and not is_excess_justified(allowance, case)
        return cls(allowance, use.size, use.used, case.id in use.holder_ids, is_over, needs_reason, is_refused)


@dataclass(frozen=True)
class CaseOverAllowance:
    """A nomination that is over an allowance."""

    nomination_id: str
    """The nomination."""
    title: str
    """Its nominee."""
    unit_id: str
    """The proposing unit."""
    stage: NominationStage
    """Its stage."""
    status: AllowanceStatus
    """The allowance and its use."""
    reason: AllowanceReason | None
    """The recorded reason; null if none was given."""


def list_case_allowances(database: Database, visibility: Visibility, case: Nomination) -> list[AllowanceStatus]:
    """List a case's allowances, for its unit and the central offices.

    Only the central offices see how much of a sitting's allowance is used.
    """
    if not may_read_unit_data(visibility, case.unit_id):
        return []
    is_central = visibility.can_read_whole_province(case.province_id)
    return [
        AllowanceStatus.from_use(use, case)
        for use in database.allowances.list_uses([case])[case.id]
        if is_central or use.pool.allowance.per is not AllowanceScope.SITTING
    ]


def list_uses_if_proposed(database: Database, drafts: Sequence[Nomination]) -> dict[str, list[AllowanceUse]]:
    """Map each draft's id to how much of its allowances would be used if all drafts were proposed in this order."""
    proposed_cases = [replace(draft, stage=NominationStage.IN_BLOC) for draft in drafts]
    return database.allowances.list_uses(proposed_cases, are_pending=True)


def list_draft_allowances(database: Database, draft: Nomination) -> list[AllowanceStatus]:
    """List the allowances of an unsent nomination, which is not counted as used."""
    statuses = []
    for use in list_uses_if_proposed(database, [draft])[draft.id]:
        status = AllowanceStatus.from_use(use, draft)
        used_count = status.used - 1 if status.holds_place else status.used
        statuses.append(replace(status, used=used_count, holds_place=False))
    return statuses


def list_cases_over_allowance(database: Database, visibility: Visibility, year: int) -> list[CaseOverAllowance]:
    """List a year's cases that are over an allowance, with their reasons, for the units that the reader may read."""
    cases_over_allowance = []
    for excess in database.excesses.list_cases_over_allowance(year):
        if may_read_unit_data(visibility, excess.case.unit_id):
            case = redact_nomination(visibility, excess.case)
            status = AllowanceStatus.from_use(excess.use, case)
            cases_over_allowance.append(
                CaseOverAllowance(
                    nomination_id=case.id,
                    title=case.title,
                    unit_id=case.unit_id,
                    stage=case.stage,
                    status=status,
                    reason=case.allowance_reason,
                )
            )
    return sorted(
        cases_over_allowance,
        key=lambda case_over_allowance: (
            case_over_allowance.unit_id,
            case_over_allowance.status.allowance.award_id,
            case_over_allowance.title,
        ),
    )

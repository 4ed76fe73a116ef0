"""Permanently retained dossiers, and their handover to the historical archive."""

from collections.abc import Callable
from dataclasses import dataclass
from datetime import date
from functools import partial

from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.decisions.queries import DecisionFilter
from suyton.adapters.persistence.paging import iterate_all_items
from suyton.adapters.persistence.queries.nomination_filters import NominationFilter
from suyton.adapters.rules.retention import load_retention_periods
from suyton.domain.decision.issuing.paper import get_decision_date
from suyton.domain.decision.procedure import DecisionStage
from suyton.domain.decision.state import Decision
from suyton.domain.nomination.procedure import ONCE_GRANTED_STAGES
from suyton.domain.nomination.state import Nomination
from suyton.domain.units.province_settings import Handover
from suyton.domain.working_days import to_local_date
from suyton.ports import Rulebooks

Dossier = Nomination | Decision


def list_permanent_dossiers(database: Database, rulebooks: Rulebooks, province_id: str, year: int) -> list[Dossier]:
    queries = database.case_queries
    visibility = queries.get_provincial_staff_visibility(province_id)
    decision_filter = DecisionFilter(stage=DecisionStage.ISSUED, dated_in=year, visible_to=visibility)
    nomination_filter = NominationFilter(
        stages=ONCE_GRANTED_STAGES, decided_between=(date(year, 1, 1), date(year, 12, 31)), visible_to=visibility
    )

    decisions = iterate_all_items(partial(queries.list_decisions, filters=decision_filter))
    nominations = iterate_all_items(partial(queries.list_nominations, nomination_filter))
    return [
        *sorted((decision for decision in decisions if decision.province_id == province_id), key=get_decision_date),
        *(nomination for nomination in nominations if _is_retained_permanently(nomination, rulebooks)),
    ]


def get_retention_end_date(case: Nomination, rulebooks: Rulebooks) -> date | None:
    """Return the last day of the dossier's retention, or None if it is retained permanently."""
    return load_retention_periods().compute_last_retention_day(case, rulebooks.of(case).award(case.award_id).decided_by)


def _is_retained_permanently(case: Nomination, rulebooks: Rulebooks) -> bool:
    return case.is_closed and get_retention_end_date(case, rulebooks) is None and case.destroyed_at is None


def list_awaiting_handover(
    database: Database, rulebooks: Rulebooks, province_id: str, year: int, today: date
) -> list[Dossier]:
    """List the year's permanent dossiers that the archive has not received; none until the year has ended."""
    if year >= today.year:
        return []

    archived_chains: set[str] = set()
    for handover in database.province_settings.list_archive_handovers(province_id):
        archived_chains.update(handover.dossiers)
    dossiers = list_permanent_dossiers(database, rulebooks, province_id, year)
    return [dossier for dossier in dossiers if dossier.chain not in archived_chains]


@dataclass(frozen=True)
class HandoverStatus:
    due_on: date
    handover: Handover | None
    """The handover in which the archive took the dossier; None if that is still to come."""


def find_handover_status(database: Database, rulebooks: Rulebooks, case: Dossier) -> HandoverStatus | None:
    """Return a dossier's handover and its deadline; None if the case is open or not retained permanently."""
    if isinstance(case, Decision):
        is_permanent = case.stage is DecisionStage.ISSUED
    else:
        is_permanent = _is_retained_permanently(case, rulebooks)
    if not is_permanent:
        return None
    deadline = load_retention_periods().compute_handover_deadline(get_dossier_end_date(case).year)
    return HandoverStatus(deadline, database.province_settings.find_dossier_handover(case.chain))


def list_missing_papers(case: Dossier, rulebooks: Rulebooks) -> list[str]:
    if isinstance(case, Decision):
        return []
    needed_kinds = rulebooks.of(case).award(case.award_id).papers(case.kind, case.ground_id)
    present_kinds = {file.kind for file in case.dossier}
    return [kind for kind in needed_kinds if kind not in present_kinds]


def get_dossier_start_date(case: Dossier) -> date:
    proposed_at = case.proposed_at if isinstance(case, Nomination) else None
    return to_local_date(proposed_at) if proposed_at else get_dossier_end_date(case)


def get_dossier_end_date(case: Dossier) -> date:
    if isinstance(case, Decision):
        return get_decision_date(case)
    return to_local_date(case.decided_at or case.stage_since)


def format_dossier_title(get_label: Callable[[str, str], str], case: Dossier) -> str:
    if isinstance(case, Decision):
        return f"{case.number}: {case.title}"
    return f"{get_label('award', case.named_award)}: {case.title}"

"""Permanently retained dossiers, and their handover to the historical archive."""

from collections.abc import Callable
from dataclasses import dataclass
from datetime import date
from functools import partial

from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.decision_queries import DecisionFilter
from suyton.adapters.persistence.nomination_queries import NominationFilter
from suyton.adapters.persistence.transactions import read_all
from suyton.adapters.rules.retention import GRANTED, retention
from suyton.domain.calendar import HANOI
from suyton.domain.decision.decision import Decision, DecisionStage
from suyton.domain.decision.issue import decision_date
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.units.centre import Handover
from suyton.ports import Rulebooks

Dossier = Nomination | Decision


def list_ended(
    database: Database, rulebooks: Rulebooks, province_id: str, year: int
) -> list[Dossier]:
    """List the permanently retained dossiers that ended in a year, decisions first."""
    records = database.records
    visibility = records.visibility_of_centre(province_id)
    issued = DecisionFilter(stage=DecisionStage.ISSUED, dated_in=year, visible_to=visibility)
    granted = NominationFilter(
        stages=GRANTED, decided=(date(year, 1, 1), date(year, 12, 31)), visible_to=visibility
    )
    decisions = read_all(partial(records.decisions, wanted=issued))
    nominations = read_all(partial(records.nominations, granted))
    return [
        *sorted((one for one in decisions if one.province_id == province_id), key=decision_date),
        *(one for one in nominations if _is_retained_permanently(one, rulebooks)),
    ]


def keep_until(case: Nomination, rulebooks: Rulebooks) -> date | None:
    """Return the last day of a closed case's retention, or None if it is permanent."""
    return retention().keep_until(case, rulebooks.of(case).award(case.award_id).decided_by)


def _is_retained_permanently(case: Nomination, rulebooks: Rulebooks) -> bool:
    return case.is_closed and keep_until(case, rulebooks) is None and case.destroyed_at is None


def list_awaiting_handover(
    database: Database, rulebooks: Rulebooks, province_id: str, year: int, today: date
) -> list[Dossier]:
    """List a year's dossiers not yet handed over; none until the year has ended."""
    if year >= today.year:
        return []
    taken = {of for one in database.centres.handovers(province_id) for of in one.dossiers}
    every = list_ended(database, rulebooks, province_id, year)
    return [one for one in every if one.chain not in taken]


@dataclass(frozen=True)
class Archived:
    """The handover status of a permanently retained dossier."""

    due: date
    """The deadline for the handover."""
    taken: Handover | None


def find_archived(database: Database, rulebooks: Rulebooks, case: Dossier) -> Archived | None:
    """Return the handover status; None if the case is open or not retained permanently."""
    if isinstance(case, Decision):
        is_for_good = case.stage is DecisionStage.ISSUED
    else:
        is_for_good = _is_retained_permanently(case, rulebooks)
    if not is_for_good:
        return None
    due = retention().archived_until(until(case).year)
    return Archived(due, database.centres.handover_of(case.chain))


def list_missing_papers(case: Dossier, rulebooks: Rulebooks) -> list[str]:
    """List the required kinds of paper that the dossier lacks."""
    if isinstance(case, Decision):
        return []
    needed = rulebooks.of(case).award(case.award_id).papers(case.kind, case.ground_id)
    present = {paper.kind for paper in case.dossier}
    return [kind for kind in needed if kind not in present]


def since(case: Dossier) -> date:
    """Return the dossier's start date."""
    begun = case.proposed_at if isinstance(case, Nomination) else None
    return begun.astimezone(HANOI).date() if begun else until(case)


def until(case: Dossier) -> date:
    """Return the date on which the case was decided."""
    if isinstance(case, Decision):
        return decision_date(case)
    return (case.decided_at or case.stage_since).astimezone(HANOI).date()


def title(term: Callable[[str, str], str], case: Dossier) -> str:
    """Return the dossier's title for a table of contents."""
    if isinstance(case, Decision):
        return f"{case.number}: {case.title}"
    return f"{term('award', case.named_award)}: {case.title}"

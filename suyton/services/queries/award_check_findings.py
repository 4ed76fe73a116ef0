"""Loads the findings against granting an award, and logs the reader if a finding reveals a disciplinary measure."""

from collections.abc import Collection, Iterable

from suyton.adapters.persistence.database import Database
from suyton.domain.award_check.warnings import reveals_discipline
from suyton.domain.decision.state import Decision
from suyton.domain.nomination.state import Nomination
from suyton.domain.record.record import Finding
from suyton.services.papers.dependencies import Reader

MAX_CASES_CHECKED = 50
"""With more waiting nominations, a form checks their conditions only on request, since each takes a millisecond."""


def load_findings(
    database: Database,
    reader: Reader,
    cases: Iterable[Nomination],
    decisions: Collection[Decision] = (),
    *,
    is_shown: bool = True,
) -> dict[str, tuple[Finding, ...]]:
    """Map the id of each case in the reader's province to its findings. Only the central offices get any.

    ``decisions`` are those that name the cases. With ``is_shown``, the reading of a disciplinary measure is logged.
    """
    readable_cases = [case for case in cases if reader.visibility.can_read_whole_province(case.province_id)]
    findings_by_case_id = (
        database.award_checks.map_findings(readable_cases, reader.at, decisions) if readable_cases else {}
    )
    if is_shown:
        for case in readable_cases:
            _log_read_if_disciplinary(database, reader, case, findings_by_case_id[case.id])
    return findings_by_case_id


def load_appraisal_findings(database: Database, reader: Reader, case: Nomination) -> list[Finding]:
    """List the findings that the appraiser should see in addition to the eligibility verdict."""
    warnings = database.award_checks.list_warnings(case, reader.at)
    _log_read_if_disciplinary(database, reader, case, warnings)
    return warnings


def _log_read_if_disciplinary(
    database: Database, reader: Reader, case: Nomination, findings: Iterable[Finding]
) -> None:
    if any(map(reveals_discipline, findings)):
        database.user_data.log_discipline_read(case.honoured_id, case.record_unit_id, reader.actor, reader.at)

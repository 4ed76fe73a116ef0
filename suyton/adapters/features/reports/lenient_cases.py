"""Finds the nominations whose route or decider is more lenient than the law."""

from collections.abc import Iterator

from sqlalchemy import literal, select
from sqlalchemy.orm import Session

from suyton.adapters.features.reports.lateness import SearchScope
from suyton.adapters.persistence.organisation.rulebooks import find_archived_rulebook
from suyton.adapters.persistence.tables.cases import NominationRow
from suyton.domain.audit_exceptions import AuditException, ExceptionSource
from suyton.domain.departures import ExceptionKind
from suyton.domain.rules.leniency import LegalProcedures, list_leniencies


def find_lenient_cases(session: Session, scope: SearchScope, laws: LegalProcedures) -> Iterator[AuditException]:
    """Yield an exception for each nomination of the period and each leniency of the rules that it follows."""
    row = NominationRow
    chain = literal("nomination:").concat(NominationRow.id)
    in_period = (row.proposed_at >= scope.since, row.proposed_at < scope.before)
    for edition, sha256 in session.execute(select(row.pack_id, row.pack_sha256).where(*in_period).distinct()).all():
        rulebook = find_archived_rulebook(session, edition, sha256)
        for one in list_leniencies([rulebook] if rulebook else [], laws):
            cases = select(row.state, row.proposed_at).filter_by(
                pack_id=edition, pack_sha256=sha256, award_id=one.award_id
            )
            for case, at in session.execute(cases.where(*in_period, scope.match_chain(chain))):
                if one.route in {(), case.route}:
                    source = ExceptionSource(one.kind)
                    details = {"legal_basis": one.source}
                    yield AuditException(ExceptionKind.SKIPPED, source, at, case.chain, details=details)

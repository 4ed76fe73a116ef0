"""Finds the nominations whose route or decider is more lenient than the law."""

from collections.abc import Iterator

from sqlalchemy import literal, select
from sqlalchemy.orm import Session

from suyton.adapters.features.reports.missed_deadlines import SearchScope
from suyton.adapters.persistence.organisation.rulebooks import find_archived_rulebook
from suyton.adapters.persistence.tables.cases import NominationRow
from suyton.domain.audit_exceptions import AuditException, ExceptionSource
from suyton.domain.exception_kinds import ExceptionKind
from suyton.domain.rules.leniency import LegalProcedures, list_leniencies


def find_lenient_cases(session: Session, scope: SearchScope, laws: LegalProcedures) -> Iterator[AuditException]:
    """Yield an exception for each nomination of the period and each leniency of the rules that it follows."""
    table = NominationRow
    chain_column = literal("nomination:").concat(NominationRow.id)
    period_conditions = (table.proposed_at >= scope.since, table.proposed_at < scope.before)

    for edition_id, rules_hash in session.execute(
        select(table.pack_id, table.pack_sha256).where(*period_conditions).distinct()
    ).all():
        rulebook = find_archived_rulebook(session, edition_id, rules_hash)
        for leniency in list_leniencies([rulebook] if rulebook else [], laws):
            cases_query = select(table.state, table.proposed_at).filter_by(
                pack_id=edition_id, pack_sha256=rules_hash, award_id=leniency.award_id
            )
            for case, proposed_at in session.execute(
                cases_query.where(*period_conditions, scope.match_chain(chain_column))
            ):
                applies_to_all_routes = leniency.route == ()
                if applies_to_all_routes or leniency.route == case.route:
                    source = ExceptionSource(leniency.kind)
                    details = {"legal_basis": leniency.source}
                    yield AuditException(ExceptionKind.SKIPPED, source, proposed_at, case.chain, details=details)

"""Finds the cases that have the same report file or summary as a given one."""

from sqlalchemy import Select, func, or_, select, union
from sqlalchemy.orm import aliased

from suyton.adapters.persistence.queries.visibility import Visibility, build_visibility_conditions
from suyton.adapters.persistence.tables.cases import NominationRow
from suyton.adapters.persistence.tables.documents import DocumentUseRow
from suyton.adapters.persistence.transactions import Queries
from suyton.domain.nomination.duplicate_dossiers import (
    PossibleCopy,
    find_possible_copy,
    hash_summary,
    list_report_hashes,
)
from suyton.domain.nomination.state import Nomination

MAX_COPIES = 20


def _select_cases_using(file_hashes: set[str]) -> Select[str]:
    case_id = func.substr(DocumentUseRow.chain, len("nomination:") + 1)
    return select(case_id).where(DocumentUseRow.sha256.in_(file_hashes), DocumentUseRow.chain.startswith("nomination:"))


def select_possible_copies(case: Nomination, visibility: Visibility) -> Select[Nomination]:
    """Select the cases with the same report file or summary as this case.

    Only cases of earlier years count, and cases of other units whose dossier does not share this case's proposal
    list.
    """
    table = NominationRow
    other_case = aliased(NominationRow)
    match_queries = [_select_cases_using(list_report_hashes(case))]
    if summary_hash := hash_summary(case.summary):
        match_queries.append(select(other_case.id).where(other_case.summary_hash == summary_hash))
    same_proposal_list_query = _select_cases_using(
        {file.sha256 for file in case.dossier if file.kind == "proposal_list"}
    )
    return (
        select(table.state)
        .where(table.id.in_(union(*match_queries)), *build_visibility_conditions(visibility))
        .where(or_(table.year < case.year, (table.unit_id != case.unit_id) & table.id.not_in(same_proposal_list_query)))
        .order_by(table.year.desc(), table.sort_name)
        .limit(MAX_COPIES)
    )


class DuplicateDossierQueries(Queries):
    def list_possible_copies(self, case: Nomination, visibility: Visibility) -> list[PossibleCopy]:
        other_cases = self._list_values(select_possible_copies(case, visibility))
        return [copy for other_case in other_cases if (copy := find_possible_copy(case, other_case))]

"""Finds the citations that the standing body wrote in drafts that went back, so that the next draft keeps them."""

from collections.abc import Mapping, Sequence

from suyton.adapters.persistence.case_queries import CaseQueries
from suyton.domain.audit import Entry
from suyton.domain.decision.decision import Decision
from suyton.domain.decision.procedure import MERIT_WORDED
from suyton.domain.nomination.summary import list_drafts_since_own_citation


def map_worded_citations(
    queries: CaseQueries, entries_by_case: Mapping[str, Sequence[Entry]]
) -> dict[str, tuple[str, Decision]]:
    """Map a case's id to the citation last written for it and to that draft, unless its unit wrote one since.

    The entries of each case are those with `CITATION_TAGS`.
    """
    drafts = [(id_, one) for id_, entries in entries_by_case.items() for one in list_drafts_since_own_citation(entries)]
    worded = queries.map_entries_by_chain({chain for _, chain in drafts}, {MERIT_WORDED}) if drafts else {}
    if not worded:
        return {}
    decisions = queries.find_decisions_by_id([chain.partition(":")[2] for chain in worded]).values()
    written = {
        (to.nomination_id, one.chain): (to.merit, one)
        for one in decisions
        for to in one.recipients
        if any(entry.facts.get("merit") == to.merit for entry in worded[one.chain])
    }
    return {id_: written[id_, chain] for id_, chain in drafts if (id_, chain) in written}

"""Loads what a citation needs besides its case: the bloc's name, and what the standing body wrote in earlier drafts."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

from suyton.adapters.persistence.case_queries import CaseQueries
from suyton.domain.audit import Entry
from suyton.domain.case_references import parse_chain
from suyton.domain.decision.procedure import MERIT_WORDED
from suyton.domain.decision.state import Decision
from suyton.domain.nomination.state import Nomination
from suyton.domain.nomination.summary import list_drafts_since_own_citation
from suyton.domain.roles_and_permissions import Author


@dataclass(frozen=True)
class WordedCitation:
    """A citation that the standing body wrote in a draft."""

    text: str
    draft: Decision
    authors: tuple[Author, ...]
    """Whoever had a hand in these words, in this draft or an earlier one."""


def map_bloc_names(queries: CaseQueries, cases: Sequence[Nomination]) -> dict[str, str]:
    """Map each case's id to the name that its bloc had in its round, or to "" if it has no round."""
    round_ids = {case.round_id for case in cases if case.round_id}
    rounds = queries.find_rounds_by_id(round_ids) if round_ids else {}
    return {case.id: rounds[case.round_id].bloc_name if case.round_id in rounds else "" for case in cases}


def map_worded_citations(
    queries: CaseQueries, entries_by_case: Mapping[str, Sequence[Entry]]
) -> dict[str, WordedCitation]:
    """Map a case's id to the citation last written for it, unless its unit wrote one since.

    The entries of each case are those with `CITATION_TAGS`.
    """
    draft_chains_by_case_id = {
        case_id: list_drafts_since_own_citation(entries) for case_id, entries in entries_by_case.items()
    }
    all_draft_chains: set[str] = set().union(*draft_chains_by_case_id.values())
    if not all_draft_chains:
        return {}
    citations_by_case_and_draft = _map_citations_in_drafts(queries, all_draft_chains)

    citations_by_case_id: dict[str, WordedCitation] = {}
    for case_id, draft_chains in draft_chains_by_case_id.items():
        authors: tuple[Author, ...] = ()
        for chain in draft_chains:  # oldest first, so the last one wins
            if citation := citations_by_case_and_draft.get((case_id, chain)):
                authors += citation.authors
                citations_by_case_id[case_id] = replace(citation, authors=authors)
    return citations_by_case_id


def _map_citations_in_drafts(queries: CaseQueries, draft_chains: set[str]) -> dict[tuple[str, str], WordedCitation]:
    """Map (case id, draft's chain) to each citation that someone wrote in these drafts."""
    entries_by_chain = queries.map_entries_by_chain(draft_chains, {MERIT_WORDED})
    if not entries_by_chain:
        return {}

    draft_ids = [parse_chain(chain).id for chain in entries_by_chain]
    citations = {}
    for draft in queries.find_decisions_by_id(draft_ids).values():
        rewordings = entries_by_chain[draft.chain]
        for recipient in draft.recipients:
            case_id = recipient.nomination_id
            if any(entry.facts.get("merit") == recipient.merit for entry in rewordings):
                # An entry names its nomination only if it reworded a single one.
                authors = tuple(
                    entry.author for entry in rewordings if entry.facts.get("nomination") in {case_id, None}
                )
                citations[case_id, draft.chain] = WordedCitation(recipient.merit, draft, authors)
    return citations

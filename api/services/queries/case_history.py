"""Merges the audit chains that concern a nomination into one history, as far as the reader may see them."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from heapq import merge

from api.services.visibility import get_visible_subject_facts, may_read_decision
from suyton.adapters.persistence.case_queries import CaseQueries
from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.queries.nomination_queries import Visibility
from suyton.domain.audit import Cause, SealedEntry
from suyton.domain.decision.procedure import NUMBER_RELEASED, RENUMBERED
from suyton.domain.decision.signatures import SIGNATURE_TAGS, SUPERSEDING_TAGS
from suyton.domain.errors import Unknown
from suyton.domain.nomination.appraisal import build_eligibility_check_input
from suyton.domain.nomination.casework import build_casework_chain
from suyton.domain.nomination.explanation import list_facts_needed_for_award
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.record.declarations import SUPPORTING_FACT_KINDS
from suyton.domain.record.record import Fact, build_fact_code
from suyton.domain.rules.rulebook import Rulebook

_CONFIRMATION_TAGS = frozenset(
    {"standing:fact:confirmed", "standing:fact:struck", "standing:fact:lapsed", "standing:fact:restored"}
)
_SIGNING_AND_ISSUE_TAGS = frozenset(
    {
        *SIGNATURE_TAGS,
        *SUPERSEDING_TAGS,
        "clerk:decision:numbered",
        RENUMBERED,
        NUMBER_RELEASED,
        "clerk:decision:issued",
    }
)
"""The entries of a decision that concern all of its recipients."""


@dataclass(frozen=True)
class CaseHistory:
    entries: tuple[SealedEntry, ...]
    """Oldest first."""
    facts_by_id: Mapping[str, Fact]
    """The facts of the nominee's record that the entries confirm or strike."""


def load_case_history(
    database: Database, visibility: Visibility, case: Nomination, rulebook: Rulebook, until: datetime | None
) -> CaseHistory:
    """Merge the case's own entries with its confirmations, its officers, and its decisions' signatures and seals."""
    queries = database.case_queries
    facts, confirmations = _load_confirmations(database, visibility, case, rulebook)
    decisions = [one for one in _list_decision_steps(queries, visibility, case) if one]
    signed_chains = {one[0].entry.chain for one in decisions}
    own = [_drop_shown_signer(one, signed_chains) for one in queries.list_chain_entries(case.chain, visibility)]
    is_central = visibility.can_read_whole_province(case.province_id)
    casework = queries.list_chain_entries(build_casework_chain(case.id), visibility) if is_central else ()
    # Of entries with the same time, a decision's comes before the nomination's that follows from it.
    merged = merge(*decisions, own, confirmations, casework, key=lambda one: one.entry.at)
    return CaseHistory(tuple(one for one in merged if until is None or one.entry.at <= until), facts)


def _load_confirmations(
    database: Database, visibility: Visibility, case: Nomination, rulebook: Rulebook
) -> tuple[dict[str, Fact], list[SealedEntry]]:
    """Load the nominee's facts that are relevant to this case, and the audit entries that confirm them.

    A fact is relevant if the award needs it or its evidence is in the dossier. Entries after the case ended are
    left out. So are disciplinary measures and holds: they are shown only on the nominee's record.
    """
    if case.destroyed_at:
        return {}, []
    try:
        on_record = get_visible_subject_facts(database.subject_records, case.honoured_id, visibility).facts
    except Unknown:
        return {}, []
    claim = build_eligibility_check_input(case, None, case.stage_since)
    needed = list_facts_needed_for_award(claim, case.subject_kind, rulebook)
    papers = {one.sha256 for one in case.dossier}
    facts = {
        one.id: one
        for one in on_record
        if one.kind in SUPPORTING_FACT_KINDS and (build_fact_code(one.content) in needed or one.evidence in papers)
    }
    entries = [
        one
        for subject_id in sorted({fact.subject_id for fact in facts.values()})
        for one in database.case_queries.list_chain_entries(f"subject:{subject_id}", visibility.unlogged)
        if one.entry.tag in _CONFIRMATION_TAGS
        and one.entry.facts.get("fact") in facts
        and not (case.is_closed and one.entry.at > case.stage_since)
    ]
    return {id_: one.content for id_, one in facts.items()}, sorted(entries, key=lambda one: one.entry.at)


def _list_decision_steps(
    queries: CaseQueries, visibility: Visibility, case: Nomination
) -> Iterator[Sequence[SealedEntry]]:
    """Yield the entries of the case's decision, and of each that amended or cancelled its award."""
    if not case.decision_id:
        return
    grants = queries.find_decisions_by_id([case.decision_id]).values()
    for decision in (*grants, *queries.list_issued_changes([case.decision_id])):
        if may_read_decision(visibility, decision) and any(one.nomination_id == case.id for one in decision.standing):
            entries = queries.list_chain_entries(decision.chain, visibility)
            yield [one for one in entries if one.entry.tag in _SIGNING_AND_ISSUE_TAGS]


def _drop_shown_signer(sealed: SealedEntry, signed_chains: set[str]) -> SealedEntry:
    """Remove the signer from an entry if the history also shows the signature that caused it; keep the number."""
    cause = sealed.caused_by
    if cause is None or cause.chain not in signed_chains or cause.tag not in SIGNATURE_TAGS or not cause.number:
        return sealed
    return replace(sealed, signature=None, caused_by=Cause(cause.chain, cause.tag, number=cause.number))

"""Loads the signer's briefing on draft decisions. Cases, rounds and entries are read in bulk."""

from collections.abc import Sequence
from functools import cache

from api.services.papers.sources import Reader
from api.services.queries.case_summaries import load_case_summaries
from api.services.queries.findings import load_findings
from suyton.adapters.persistence.database import Database
from suyton.domain.calendar import to_local_date
from suyton.domain.decision.briefing import (
    BRIEFING_TAGS,
    Briefing,
    RecipientBriefing,
    list_finding_facts,
    list_unusual_facts,
)
from suyton.domain.decision.decision import Decision, Recipient
from suyton.domain.decision.precedents import PRECEDENT_TAGS, list_earlier_acts, list_nominee_facts, list_source_chains
from suyton.domain.round.procedure import TIE_BROKEN
from suyton.ports import Rulebooks


def load_briefings(
    database: Database, rulebooks: Rulebooks, reader: Reader, decisions: Sequence[Decision]
) -> dict[str, Briefing]:
    """Map each decision's id to its briefing, if the reader belongs to its province's central offices."""
    queries = database.case_queries
    visibility = reader.visibility
    decisions = [one for one in decisions if visibility.can_read_whole_province(one.province_id)]
    # A correction or cancellation follows no vote.
    cases = queries.find_nominations_by_id(
        one.nomination_id for decision in decisions if decision.kind.takes_from_lists for one in decision.standing
    )
    entries = queries.map_entries_by_chain([one.chain for one in cases.values()], BRIEFING_TAGS)
    chains = {chain for one in cases.values() for chain in list_source_chains(one, entries.get(one.chain, ()))}
    sources = queries.map_entries_by_chain([*chains], PRECEDENT_TAGS)
    units = queries.get_unit_histories()
    summaries = load_case_summaries(queries, rulebooks, visibility, cases.values())
    uses = database.allowances.list_uses(list(cases.values()))
    unmet = load_findings(database, reader, cases.values(), decisions)
    violations = database.consistency.map_case_violations(cases.values())
    listed = (one for decision in decisions for one in decision.standing)
    names = {one.nomination_id: one.corrected_name for one in listed if one.corrected_name not in {"", one.name}}
    renamings = database.final_checks.map_renaming_doubts(names)
    labels = queries.label_nominees(
        {recipient.nomination_id: str(recipient.line) for decision in decisions for recipient in decision.standing}
    )

    get_sitting = cache(queries.get_sitting)
    get_round = cache(queries.get_round)

    def brief_on_recipient(decision: Decision, recipient: Recipient) -> RecipientBriefing:
        label = labels[recipient.nomination_id]
        case = cases.get(recipient.nomination_id)
        if case is None:
            doubts = renamings.get(recipient.nomination_id, ())
            return RecipientBriefing(recipient, label, unusual=tuple(list_finding_facts(doubts)))
        is_over = any(case.id in use.excess_ids for use in uses[case.id])
        sitting = get_sitting(case.sitting_id) if case.sitting_id else None
        own = entries.get(case.chain, ())
        had_bloc_tie = any(entry.tag == TIE_BROKEN for entry in sources.get(f"round:{case.round_id}", ()))
        slate = get_round(case.round_id).slate if had_bloc_tie else ()
        agenda = sitting.agenda if sitting else ()
        unusual = list_unusual_facts(
            case,
            own,
            summaries[case.id],
            is_over_allowance=is_over,
            differing=sitting.differing if sitting else (),
            unmet=unmet.get(case.id, ()),
            violations=violations[case.id],
            is_prize_reduced=recipient.paid_before_vnd > 0,
            others=(
                *list_earlier_acts(case, own, sources, candidates=(*slate, *agenda)),
                *list_nominee_facts(case, decision.signer_name, sitting, units, to_local_date(reader.at)),
            ),
        )
        summary = summaries[case.id]
        return RecipientBriefing(
            recipient=recipient,
            label=label,
            votes=summary.votes,
            unusual=unusual,
            needs_vote=summary.needs_vote,
            results=summary.results,
        )

    return {one.id: Briefing(tuple(brief_on_recipient(one, name) for name in one.standing)) for one in decisions}

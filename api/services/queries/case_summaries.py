"""Loads case summaries, redacted for the reader. The number of queries grows only with the number of sittings."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from datetime import datetime
from functools import reduce

from api.services.annulled_votes import mark_annulled_results
from api.services.papers.sources import Reader
from api.services.queries.draft_citations import map_worded_citations
from api.services.queries.explanations import find_rulebook
from api.services.queries.findings import load_findings
from api.services.visibility import may_read_decision, may_read_round, may_read_unit_data
from suyton.adapters.persistence.case_queries import CaseQueries
from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.history.verification import COUNTED_TAG
from suyton.adapters.persistence.queries.nomination_queries import Visibility
from suyton.domain.audit import Entry
from suyton.domain.consistency.nominations import find_decision_date
from suyton.domain.decision.changes import correct_recipient
from suyton.domain.decision.decision import Decision, DecisionKind, Recipient
from suyton.domain.decision.procedure import SIGNED_STAGES, DecisionStage
from suyton.domain.errors import Unknown
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import CANCELLED_STAGES, NominationStage
from suyton.domain.nomination.summary import (
    CITATION_TAGS,
    AwardGrant,
    CaseSummary,
    LaterDecision,
    PassedAppraisal,
    VoteResult,
    find_pass_with_unproven_conditions,
    find_valid_appraisal_entry,
    is_vote_superseded,
    map_ballot_ids,
    map_vote_results,
)
from suyton.domain.round.bloc_round import BlocRound
from suyton.domain.rules.terms import Station
from suyton.domain.sitting.minutes import LineMinutes, build_round_minutes, build_sitting_minutes
from suyton.domain.sitting.sitting import COUNTED_STAGES
from suyton.domain.sitting.state import Sitting
from suyton.papers.merits import format_appraised_citation
from suyton.ports import Rulebooks

_APPRAISED_STAGES = frozenset(
    {
        NominationStage.AWAITING_COUNCIL,
        NominationStage.IN_COUNCIL,
        NominationStage.AWAITING_OPINIONS,
        NominationStage.AWAITING_DECISION,
        NominationStage.IN_SIGNING,
    }
)


def load_case_summaries(
    queries: CaseQueries, rulebooks: Rulebooks, visibility: Visibility, cases: Collection[Nomination]
) -> dict[str, CaseSummary]:
    """Map each case's id to its summary. The caller has checked that the reader may open these cases."""
    if not cases:
        return {}
    rounds = [mark_annulled_results(queries, one) for one in _list_readable_rounds(queries, visibility, cases)]
    sittings = [mark_annulled_results(queries, one) for one in _list_counted_sittings(queries, visibility, cases)]
    voters: list[BlocRound | Sitting] = [*rounds, *sittings]
    boxes = {f"ballot:{id_}": id_ for one in voters for id_ in map_ballot_ids(one).values()}
    entries = queries.map_entries_by_chain([*boxes, *(one.chain for one in cases)], {COUNTED_TAG, *CITATION_TAGS})
    times: dict[str, datetime] = {id_: entries[chain][0].at for chain, id_ in boxes.items() if chain in entries}
    votes = {one.chain: map_vote_results(one, _list_minutes_lines(rulebooks, one), times) for one in voters}
    decisions = _map_readable_decisions(queries, visibility, cases)
    changes = queries.list_issued_changes([id_ for id_, one in decisions.items() if one.stage is DecisionStage.ISSUED])
    recipients = {(one.id, to.nomination_id): to for one in (*decisions.values(), *changes) for to in one.standing}
    undrafted = {one.id: entries.get(one.chain, ()) for one in cases if not (one.decision_id or one.is_closed)}
    worded = {
        id_: merit
        for id_, (merit, draft) in map_worded_citations(queries, undrafted).items()
        if may_read_decision(visibility, draft)
    }

    bloc_names = {round_.id: round_.bloc_name for round_ in rounds}

    def summarise(case: Nomination) -> CaseSummary:
        reads_record = may_read_unit_data(visibility, case.record_unit_id)
        passed = find_valid_appraisal_entry(case, entries.get(case.chain, ())) if reads_record else None
        queries.log_entries_shown(visibility, [passed] if passed else ())
        recipient = recipients.get((case.decision_id, case.id))
        later = [(one, recipients[one.id, case.id]) for one in changes if (one.id, case.id) in recipients]
        if recipient:
            recipient = reduce(correct_recipient, (changed for _, changed in later), recipient)
            merit = recipient.merit
        else:
            merit = worded.get(case.id) or _find_proposed_merit(case, passed, bloc_names.get(case.round_id, ""))
        return CaseSummary(
            nomination_id=case.id,
            name=case.honoured_name,
            award_id=case.named_award,
            year=case.year,
            is_school_year=case.is_school_year,
            merit=merit,
            results=case.summary,
            votes=tuple(_list_votes(case, votes)),
            unclear=find_pass_with_unproven_conditions(passed),
            grant=_find_grant(case, decisions.get(case.decision_id), recipient, later),
            stage=case.stage,
            needs_vote=Station.BLOC in case.route or case.review_body is not None,
            appraisal=PassedAppraisal(passed.account_name, passed.at) if passed else None,
        )

    return {one.id: summarise(one) for one in cases}


def load_summaries_for_today(
    database: Database, rulebooks: Rulebooks, reader: Reader, cases: Collection[Nomination]
) -> dict[str, CaseSummary]:
    """Load the summaries, and for the central offices check the appraised cases against today's records."""
    summaries = load_case_summaries(database.case_queries, rulebooks, reader.visibility, cases)
    unmet = load_findings(database, reader, (one for one in cases if one.stage in _APPRAISED_STAGES))
    return {id_: replace(one, unmet=unmet.get(id_, ())) for id_, one in summaries.items()}


def find_readable_round(queries: CaseQueries, visibility: Visibility, case: Nomination) -> BlocRound | None:
    """Return the case's round, if it has one and the reader may read it."""
    if not case.round_id:
        return None
    round_ = queries.get_round(case.round_id)
    return mark_annulled_results(queries, round_) if may_read_round(visibility, round_) else None


def _list_readable_rounds(
    queries: CaseQueries, visibility: Visibility, cases: Collection[Nomination]
) -> list[BlocRound]:
    ids = {one.round_id for one in cases} - {""}
    return [one for one in queries.find_rounds_by_id(ids).values() if may_read_round(visibility, one)] if ids else []


def _list_counted_sittings(
    queries: CaseQueries, visibility: Visibility, cases: Collection[Nomination]
) -> list[Sitting]:
    ids = {one.sitting_id for one in cases if visibility.can_read_whole_province(one.province_id)} - {""}
    found = []
    for sitting_id in sorted(ids):
        with suppress(Unknown):  # on a past day, a sitting from before the daily snapshots has none
            found.append(queries.get_sitting(sitting_id))
    return [one for one in found if one.stage in COUNTED_STAGES]


def _map_readable_decisions(
    queries: CaseQueries, visibility: Visibility, cases: Collection[Nomination]
) -> dict[str, Decision]:
    ids = {one.decision_id for one in cases} - {""}
    found = queries.find_decisions_by_id(ids) if ids else {}
    return {id_: one for id_, one in found.items() if may_read_decision(visibility, one)}


def _list_minutes_lines(rulebooks: Rulebooks, voters: BlocRound | Sitting) -> Sequence[LineMinutes]:
    if isinstance(voters, Sitting):
        return build_sitting_minutes(voters).lines
    minutes = build_round_minutes(voters, find_rulebook(rulebooks, voters))
    return minutes.lines if minutes else ()


def _list_votes(case: Nomination, votes: Mapping[str, Mapping[str, VoteResult]]) -> Iterator[VoteResult]:
    for chain in (f"round:{case.round_id}", f"sitting:{case.sitting_id}"):
        if vote := votes.get(chain, {}).get(case.id):
            yield replace(vote, is_superseded=is_vote_superseded(case, vote))


def _find_proposed_merit(case: Nomination, passed: Entry | None, bloc_name: str) -> str:
    """Return the citation that a draft would start with, or "" if it is not known to this reader."""
    if case.decision_id or case.is_closed or Station.UNIT_DECISION in case.route:
        return ""
    return (
        format_appraised_citation(case, passed, bloc_name=bloc_name) if case.merit or case.ground_id or passed else ""
    )


def _find_grant(
    case: Nomination,
    decision: Decision | None,
    recipient: Recipient | None,
    later: Sequence[tuple[Decision, Recipient]],
) -> AwardGrant | None:
    was_awarded = case.stage in {NominationStage.AWARDED, *CANCELLED_STAGES}
    if decision is None or recipient is None or case.is_decided_above:
        return AwardGrant(case.decision_number, find_decision_date(case)) if was_awarded else None
    if decision.stage not in SIGNED_STAGES:
        return None
    return AwardGrant(
        number=decision.number,
        decided_on=decision.dated_on,
        signer_name=decision.signer_name,
        is_signed_for_chairman=decision.capacity == "for_the_chairman",
        prize_vnd=recipient.prize_vnd,
        is_issued=decision.stage is DecisionStage.ISSUED,
        changes=tuple(_summarise_change(change, changed.prize_vnd) for change, changed in later),
        signed_at=None if decision.is_on_paper else decision.signed_at,
    )


def _summarise_change(change: Decision, recovered_vnd: int, *, is_partial: bool = False) -> LaterDecision:
    names = "; ".join(one.honoured_name for one in change.standing) if is_partial else ""
    return LaterDecision(
        kind=change.kind,
        number=change.number,
        decided_on=change.dated_on,
        signer_name=change.signer_name,
        recovered_vnd=recovered_vnd,
        names=names,
    )


def summarise_decision(queries: CaseQueries, decision: Decision) -> AwardGrant:
    """Summarise a whole decision: its number, date, signer, total prize and later changes."""
    return AwardGrant(
        number=decision.number,
        decided_on=decision.dated_on,
        signer_name=decision.signer_name if decision.stage in SIGNED_STAGES else "",
        is_signed_for_chairman=decision.capacity == "for_the_chairman",
        prize_vnd=decision.total_vnd if decision.kind is DecisionKind.GRANT else None,
        is_issued=decision.stage is DecisionStage.ISSUED,
        changes=tuple(
            _summarise_change(one, one.total_vnd, is_partial=one.names < decision.names)
            for one in queries.list_issued_changes([decision.id])
        ),
    )

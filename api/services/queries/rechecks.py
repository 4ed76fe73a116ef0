"""Checks passed cases against their nominees' records again, with the same number of queries for any list."""

from collections.abc import Collection
from datetime import UTC, datetime

from api.services.queries.explanations import find_rulebook
from suyton.adapters.persistence.database import Database
from suyton.domain.decision.decision import Decision
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import NominationAct, list_audit_tags
from suyton.domain.nomination.rechecks import check_not_already_held, list_unmet_conditions
from suyton.domain.record.record import Answer, Finding
from suyton.ports import Rulebooks


def check_no_award_repeated(database: Database, rulebooks: Rulebooks, decision: Decision) -> None:
    """Raise AwardAlreadyHeld if the decision would give anybody a once-only award for the second time."""
    if not decision.kind.takes_from_lists:
        return
    cases = database.records.find_nominations_by_id(one.nomination_id for one in decision.standing)
    once_only = [one for one in cases.values() if one.is_once_only]
    if not once_only:
        return
    current, rulebook = database.subject_records.load_current_records(once_only), rulebooks.of(once_only[0])
    for case in once_only:
        check_not_already_held(case, current[case.id], cases, rulebook)


def map_unmet_conditions(
    database: Database, rulebooks: Rulebooks, cases: Collection[Nomination]
) -> dict[str, tuple[Finding, ...]]:
    """Map each case's id to the conditions that it no longer meets. Only for readers in the central offices."""
    records, now = database.records, datetime.now(UTC)
    current = database.subject_records.load_current_records(cases)
    rounds = records.find_rounds_by_id({one.round_id for one in cases})
    passes = records.map_entries_by_chain([one.chain for one in cases], list_audit_tags(NominationAct.PASS_APPRAISAL))
    case_by_pack = {one.pack_sha256: one for one in cases}
    rules = {sha256: find_rulebook(rulebooks, one) for sha256, one in case_by_pack.items()}

    def recheck(case: Nomination) -> tuple[Finding, ...]:
        if (rulebook := rules[case.pack_sha256]) is None:
            return ()
        was_proven = any(one.facts.get("verdict") == Answer.ELIGIBLE for one in passes.get(case.chain, ())[-1:])
        return list_unmet_conditions(
            case, current[case.id], rounds.get(case.round_id), rulebook, now, was_proven=was_proven
        )

    return {one.id: recheck(one) for one in cases}

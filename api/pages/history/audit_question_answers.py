"""Answers to audit questions that need more than a list of entries: case summaries, most awards, and tampering."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from enum import StrEnum

from api.pages.base.context import PageContext
from api.pages.base.form_parsing import parse_year
from suyton.adapters.persistence.queries.nomination_filters import NominationFilter
from suyton.adapters.persistence.records.most_honoured import AwardCount, AwardFilter
from suyton.domain.audit import SealedEntry, Verification
from suyton.domain.nomination.status_explanation import Explanation
from suyton.domain.nomination.summary import CaseSummary
from suyton.services.queries.status_explanation import explain_nomination_status
from suyton.services.visibility import may_read_decision, may_see_service_health, redact_nomination

_FILTERS_OF_PEOPLE = frozenset({"account_id", "person", "role"})
_FILTERS_OF_ENTRIES = frozenset({*_FILTERS_OF_PEOPLE, "since", "until", "before", "tag", "stage", "noun"})
"""Filters that a summary cannot apply. With one of them, the audit entries say who approved."""
MAX_CASES = 5
MAX_RANKS = 10


class Topic(StrEnum):
    """An audit question that is not about one action: who got the most awards, or whether the log was altered."""

    MOST = "most"
    ALTERED = "altered"


@dataclass(frozen=True)
class CasesAnswer:
    """The case summaries that answer an audit question."""

    summaries: tuple[CaseSummary, ...]
    explanations: Mapping[str, Explanation]
    """By nomination id, if the search asked why."""
    has_more: bool
    says_who_approved: bool
    """True if the summaries answer the search, so that the audit entries need no summing up."""


@dataclass(frozen=True)
class LogStatus:
    may_check: bool
    last_check: Verification | None = None
    is_checking: bool = False
    """True until a check has ended since the user started one."""


def load_cases_answer(ctx: PageContext, entries: Sequence[SealedEntry]) -> CasesAnswer | None:
    """Summarise the latest cases of the named nominee or decision, or those that the entries approve or award."""
    params = {name: value for name, value in ctx.query_params.items() if value}
    unit_id = params.get("unit_id", "")
    nominee_name = params.get("honoured", "")
    action = params.get("act", "")
    nomination_ids = _list_nominations_of_decision(ctx, params.get("chain", ""), params.get("about", ""))

    names_nominee_or_decision = bool(nomination_ids or unit_id or nominee_name)
    has_entry_filter = bool(params.keys() & _FILTERS_OF_ENTRIES)
    asks_about_cases = action in {"approved", "awarded"} or (not action and names_nominee_or_decision)
    if not asks_about_cases:
        return None
    # A summary of whole cases would ignore a filter on who acted, and any search words that were not understood.
    if not names_nominee_or_decision and (params.keys() & _FILTERS_OF_PEOPLE or ctx.unused_search_words):
        return None

    if action or has_entry_filter:
        nomination_ids = nomination_ids or tuple(
            {sealed_entry.entry.case_id for sealed_entry in entries if sealed_entry.entry.case_type == "nomination"}
        )
        if not nomination_ids:
            return None

    filters = NominationFilter(
        ids=nomination_ids,
        unit_id=unit_id,
        honoured_name=nominee_name,
        bloc_id=params.get("bloc_id", ""),
        award_id=params.get("award_id", ""),
        year=parse_year(params.get("year", "")) or 0,
        visible_to=ctx.visibility,
    )
    queries = ctx.container.case_queries
    page = queries.list_nominations(filters, limit=MAX_CASES)
    cases = [redact_nomination(ctx.visibility, case) for case in page.items]

    explanations_by_case_id = {
        case.id: explain_nomination_status(queries, ctx.container.rulebooks, case, ctx.visibility, ctx.now)
        for case in cases
        if "why" in params
    }
    asks_who_approved = (action or params.get("about")) == "approved"
    return CasesAnswer(
        tuple(ctx.load_case_summaries(cases).values()),
        explanations_by_case_id,
        has_more=bool(page.next_cursor),
        says_who_approved=bool(cases) and asks_who_approved and not has_entry_filter,
    )


def _list_nominations_of_decision(ctx: PageContext, chain: str, action: str) -> tuple[str, ...]:
    """List a decision's nomination ids.

    If `action` is "cancelled" or "corrected" and later decisions changed this one, list their nomination ids
    instead.
    """
    if not chain.startswith("decision:"):
        return ()
    queries = ctx.container.case_queries
    decision_id = chain.removeprefix("decision:")
    changing_decisions = queries.list_issued_changes([decision_id]) if action in {"cancelled", "corrected"} else []
    decisions = changing_decisions or queries.find_decisions_by_id([decision_id]).values()

    nomination_ids = []
    for decision in decisions:
        if may_read_decision(ctx.visibility, decision):
            nomination_ids += [recipient.nomination_id for recipient in decision.current_recipients]
    return tuple(nomination_ids)


def list_most_honoured(ctx: PageContext) -> list[AwardCount]:
    params = ctx.query_params
    year = parse_year(params.get("year", "")) or 0
    filters = AwardFilter(ctx.visibility, year, params.get("award_id", ""), params.get("unit_id", ""))
    return ctx.container.case_queries.list_most_honoured(filters, MAX_RANKS)


def load_log_status(ctx: PageContext) -> LogStatus:
    if not may_see_service_health(ctx.actor, ctx.now):
        return LogStatus(may_check=False)
    last_check = next(iter(ctx.container.database.verifications.list_latest_results()), None)
    return LogStatus(
        may_check=True,
        last_check=last_check,
        is_checking=ctx.query_params.get("checking") == (last_check.id if last_check else ""),
    )

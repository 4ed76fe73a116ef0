"""Answers that a list of audit entries cannot give: how a case was voted on, who got the most, and what was altered."""

from dataclasses import dataclass
from enum import StrEnum

from api.pages.base.context import PageContext
from api.pages.base.forms import parse_year
from api.services.visibility import may_see_service_health, redact_nomination
from suyton.adapters.persistence.most_honoured import AwardCount, AwardFilter
from suyton.adapters.persistence.nomination_queries import NominationFilter
from suyton.domain.audit import Verification
from suyton.domain.nomination.summary import CaseSummary

ACTIONS_ANSWERED_BY_SUMMARY = frozenset({"voted", "signed", "signed_for", "awarded"})
CASES_SHOWN = 5
RANKS_SHOWN = 10


class Topic(StrEnum):
    """A question that is about no single action. It is the query parameter ``ask``."""

    MOST = "most"
    ALTERED = "altered"


@dataclass(frozen=True)
class CasesAnswer:
    summaries: tuple[CaseSummary, ...]
    has_more: bool


@dataclass(frozen=True)
class LogStatus:
    may_check: bool
    last: Verification | None = None


def load_cases_answer(ctx: PageContext) -> CasesAnswer | None:
    """Sum up the latest cases of the unit or nominee whose vote, signature or award was asked about."""
    params = ctx.query_params
    unit_id, name = params.get("unit_id", ""), params.get("honoured", "")
    if params.get("about") not in ACTIONS_ANSWERED_BY_SUMMARY or not (unit_id or name):
        return None
    filters = NominationFilter(
        unit_id=unit_id,
        honoured_name=name,
        bloc_id=params.get("bloc_id", ""),
        award_id=params.get("award_id", ""),
        year=parse_year(params.get("year", "")) or 0,
        visible_to=ctx.visibility,
    )
    page = ctx.container.records.list_nominations(filters, limit=CASES_SHOWN)
    summaries = ctx.load_case_summaries([redact_nomination(ctx.visibility, one) for one in page.items])
    return CasesAnswer(tuple(summaries.values()), bool(page.next_cursor))


def list_most_honoured(ctx: PageContext) -> list[AwardCount]:
    params = ctx.query_params
    year = parse_year(params.get("year", "")) or 0
    wanted = AwardFilter(ctx.visibility, year, params.get("award_id", ""), params.get("unit_id", ""))
    return ctx.container.records.list_most_honoured(wanted, RANKS_SHOWN)


def load_log_status(ctx: PageContext) -> LogStatus:
    if not may_see_service_health(ctx.actor, ctx.now):
        return LogStatus(may_check=False)
    return LogStatus(True, next(iter(ctx.container.database.verifications.list_latest_results()), None))

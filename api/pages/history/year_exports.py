"""The waits and the approvals of an award year as spreadsheets, which continue in further files."""

from collections.abc import Callable, Iterator, Sequence
from datetime import date, datetime
from functools import partial

from fastapi import APIRouter
from starlette.responses import Response

from api.pages.base import exports
from api.pages.base.context import PageContext
from api.pages.base.dependencies import SignedIn
from api.pages.base.exports import FileKind, export_rows_as_file, format_export_day, format_export_time
from api.pages.base.wait_rows import WaitRow, build_wait_lists, build_wait_rows
from api.web.route_classes import SnapshotRoute
from suyton.adapters.persistence.paging import Page
from suyton.adapters.persistence.queries.nomination_filters import NominationFilter
from suyton.adapters.spreadsheets.cells import Value
from suyton.domain.nomination.state import Nomination
from suyton.domain.nomination.summary import AwardGrant, CaseSummary, get_reason_of_setback
from suyton.domain.rules.award_rules import Station
from suyton.services.queries.case_summaries import load_case_summaries
from suyton.services.texts.case_summary_text import format_approver, format_review, format_status, format_vote
from suyton.services.visibility import redact_nomination

router = APIRouter(route_class=SnapshotRoute)

WAIT_COLUMNS = (
    *("case_title", "case", "stage", "act", "holder", "role", "scope_id", "account_id", "awaited_title", "waits_for"),
    *("since", "ended_at", "paper_date", "due_at", "working_days", "late"),
    *("ended_with", "ended_by_name", "ended_by", "source", "in_place_of", "leader_unit_id", "is_altered"),
)
APPROVAL_COLUMNS = (
    *("nominee", "id", "nominated_by", "award_name", "achievement", "status", "reason", "refused_by", "refused_at"),
    *("bloc_vote", "appraiser", "appraiser_id", "appraised_at", "council_vote", "reviews", "reviewer_ids"),
    *("signer", "signer_id", "signed_at", "number", "date", "later_changes", "is_altered"),
)
CASES_PER_BATCH = 200

_Row = Sequence[Value]


@router.get("/waits.{kind}")
def export_waits(kind: FileKind, ctx: SignedIn, cursor: str = "") -> Response:
    wait_lists = build_wait_lists(ctx)

    def load_rows(cursor: str) -> Page[_Row]:
        page = wait_lists.list_page(ctx.requested_year, cursor, CASES_PER_BATCH)
        return Page(tuple(_build_wait_row(ctx, row) for row in build_wait_rows(ctx, page.items)), page.next_cursor)

    rows = _list_rows_of_one_file(ctx, kind, load_rows, cursor)
    return export_rows_as_file(ctx, kind, f"thoi-gian-xu-ly-{ctx.requested_year}", WAIT_COLUMNS, rows, "wait_column")


@router.get("/approvals.{kind}")
def export_approvals(kind: FileKind, ctx: SignedIn, cursor: str = "") -> Response:
    queries = ctx.container.case_queries
    filters = NominationFilter(year=ctx.requested_year, visible_to=ctx.visibility)

    def load_rows(cursor: str) -> Page[_Row]:
        page = queries.list_nominations(filters, cursor, CASES_PER_BATCH)
        cases = page.map_items(partial(redact_nomination, ctx.visibility)).items
        summaries = load_case_summaries(queries, ctx.container.rulebooks, ctx.visibility, cases, with_citations=False)
        return Page(tuple(_build_approval_row(ctx, case, summaries[case.id]) for case in cases), page.next_cursor)

    rows = _list_rows_of_one_file(ctx, kind, load_rows, cursor)
    return export_rows_as_file(ctx, kind, f"phe-duyet-{ctx.requested_year}", APPROVAL_COLUMNS, rows, "approval_column")


def _list_rows_of_one_file(
    ctx: PageContext, kind: FileKind, load_rows: Callable[[str], Page[_Row]], cursor: str
) -> Iterator[Sequence[Value]]:
    """Yield the rows of as many whole pages as fit in one file, then the URL of the next file if there are more."""
    row_count = 0
    while True:
        page = load_rows(cursor)
        if page.items and row_count and row_count + len(page.items) >= exports.MAX_EXPORT_ROWS:
            url = ctx.container.settings.public_url + ctx.build_url_with_params(year=ctx.requested_year, cursor=cursor)
            yield ctx.say("page.waits.next_file"), url, *("" for _ in page.items[0][2:])
            return

        for row in page.items:
            yield [_format_cell(ctx, kind, value) for value in row]
        if not page.next_cursor:
            return
        row_count += len(page.items)
        cursor = page.next_cursor


def _format_cell(ctx: PageContext, kind: FileKind, value: Value) -> Value:
    if isinstance(value, datetime):
        return format_export_time(ctx, value, kind)
    return format_export_day(ctx, value, kind) if isinstance(value, date) else value


def _build_wait_row(ctx: PageContext, row: WaitRow) -> _Row:
    wait = row.wait
    return (
        row.case_title,
        wait.case,
        ctx.get_label("stage.office", wait.stage),
        row.step if wait.act else None,
        row.holder,
        ctx.get_label("role", wait.role) if wait.role else None,
        wait.scope_id,
        wait.account_id,
        row.awaited_title,
        wait.waits_for,
        wait.since,
        wait.ended_at,
        wait.paper_date,
        wait.due_at,
        wait.working_days,
        None if wait.late is None else ctx.say("page.yes" if wait.late else "page.no"),
        ctx.get_label("tag", wait.ended_with) if wait.ended_with else None,
        wait.ended_by_name,
        wait.ended_by,
        ctx.get_label("wait_source", wait.source),
        wait.in_place_of,
        wait.leader_unit_id,
        ctx.say("page.history.broken") if wait.is_altered else None,
    )


def _build_approval_row(ctx: PageContext, case: Nomination, summary: CaseSummary) -> _Row:
    wording = ctx.container.wording
    votes_by_body = {vote.body: format_vote(wording, ctx.language, vote) for vote in summary.votes}
    bloc_vote = votes_by_body.pop(Station.BLOC, None)
    appraisal = summary.appraisal
    refusal = summary.refusal
    is_altered = any(verdict.is_altered for verdict in (appraisal, refusal) if verdict)
    grant = summary.grant or AwardGrant(number="", decided_on=None)
    changes = (f"{ctx.get_label('changed_by', change.kind)} {change.number}" for change in grant.later_decisions)
    return (
        summary.nominee_name,
        case.id,
        case.unit_name,
        ctx.get_label("award", summary.award_id),
        case.deed.achievement,
        format_status(wording, ctx.language, case, summary, is_own=False, is_off_ballot=False),
        ctx.translate_stored_reason(get_reason_of_setback(case)),
        format_approver(wording, ctx.language, refusal) if refusal else None,
        refusal.at if refusal else None,
        bloc_vote,
        format_approver(wording, ctx.language, appraisal) if appraisal else None,
        appraisal.account_id if appraisal else None,
        appraisal.at if appraisal else None,
        "; ".join(votes_by_body.values()),
        "; ".join(format_review(wording, ctx.language, review) for review in summary.reviews),
        "; ".join(review.account_id for review in summary.reviews),
        grant.signer_name,
        grant.signer_id,
        grant.signed_at or grant.decided_on,
        grant.number,
        grant.decided_on,
        "; ".join(changes),
        ctx.say("page.history.broken") if is_altered else None,
    )

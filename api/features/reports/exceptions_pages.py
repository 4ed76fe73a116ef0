"""The page of a year's exceptions, and its export."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from functools import partial

from fastapi import APIRouter
from starlette.responses import Response

from api.features.reports.exceptions_service import find_procedure_departures
from api.pages.base.case_titles import CaseTitles
from api.pages.base.context import PageContext, SignedIn
from api.pages.base.exports import FileKind, export_rows_as_file, format_export_time, truncate_export
from api.pages.base.forms import parse_year
from api.pages.history.filters import parse_filter_period
from api.web.routing import SnapshotRoute
from suyton.adapters.features.reports.exceptions_store import ExceptionFilter, ExceptionPeriod, YearExceptions
from suyton.adapters.persistence.transactions import iterate_pages
from suyton.adapters.spreadsheets.cells import Value
from suyton.domain.audit import SealedEntry
from suyton.domain.audit_exceptions import AuditException, ExceptionSource
from suyton.domain.calendar import start_of_day
from suyton.domain.departures import ExceptionKind

router = APIRouter(route_class=SnapshotRoute)

EXPORT_COLUMNS = ("at", "kind", "about", "what", "who", "details", "reason", "undone", "in_book", "case_id")
EXPORT_BATCH_SIZE = 1000


@dataclass(frozen=True)
class ExceptionRow:
    """An exception in words, as both the page and the export show it."""

    exception: AuditException
    title: str
    what: str
    who: str
    details: tuple[str, ...]
    undone: str


@router.get("/exceptions")
def show_exceptions(ctx: SignedIn, cursor: str = "") -> Response:
    """Show the exceptions of an award year, a period or the last twelve months, with the count of each kind."""
    filters = _parse_filter(ctx)
    kind = _parse_kind(ctx)
    found = find_procedure_departures(ctx.container.database, filters)
    page = found.load_page(kind, cursor)
    return ctx.render_page(
        "features/reports/exceptions.html",
        filters=filters,
        year=filters.year if filters.period is ExceptionPeriod.AWARD_YEAR else None,
        kind=kind,
        days=filters.days and (filters.days[0].date(), filters.days[1].date() - timedelta(days=1)),
        counts=found.count_by_kind(),
        rows=_build_rows(ctx, page.items),
        further=ctx.build_url_with_params(cursor=page.next_cursor) if page.next_cursor else "",
    )


@router.get("/exceptions.{kind}")
def export_exceptions(kind: FileKind, ctx: SignedIn) -> Response:
    filters = _parse_filter(ctx)
    rows = _build_export_rows(ctx, find_procedure_departures(ctx.container.database, filters), kind)
    title = f"ngoai-le-{filters.year}"
    return export_rows_as_file(ctx, kind, title, EXPORT_COLUMNS, truncate_export(ctx, rows), "exception_column")


def _parse_filter(ctx: PageContext) -> ExceptionFilter:
    year = parse_year(ctx.query_params.get("year", ""))
    period = ExceptionPeriod.AWARD_YEAR if year else ExceptionPeriod.LAST_TWELVE_MONTHS
    since, before = parse_filter_period(ctx.query_params)
    days = (since, before or start_of_day(ctx.today + timedelta(days=1))) if since and not year else None
    unit_id = ctx.query_params.get("unit_id", "")
    return ExceptionFilter(
        year=year or ctx.today.year, now=ctx.now, visible_to=ctx.visibility, unit_id=unit_id, period=period, days=days
    )


def _parse_kind(ctx: PageContext) -> ExceptionKind | None:
    return next((kind for kind in ExceptionKind if kind == ctx.query_params.get("kind")), None)


def _build_export_rows(ctx: PageContext, found: YearExceptions, file_kind: FileKind) -> Iterator[tuple[Value, ...]]:
    for page in iterate_pages(partial(found.load_page, _parse_kind(ctx), limit=EXPORT_BATCH_SIZE)):
        for row in _build_rows(ctx, page):
            one = row.exception
            yield (
                format_export_time(ctx, one.at, file_kind),
                ctx.get_label("exception", one.kind),
                row.title,
                row.what,
                row.who,
                "; ".join(row.details),
                ctx.translate_stored_reason(one.reason),
                row.undone,
                one.entry.sequence if one.entry else "",
                one.chain,
            )


def _build_rows(ctx: PageContext, exceptions: Sequence[AuditException]) -> list[ExceptionRow]:
    titles = CaseTitles(ctx, ctx.visibility, {one.chain for one in exceptions})
    return [
        ExceptionRow(
            exception=one,
            title=_format_title(titles, one),
            what=ctx.get_label("tag", one.entry.entry.tag)
            if one.entry
            else ctx.get_label("exception_source", one.source),
            who=_format_author(ctx, one.entry) if one.entry else one.by,
            details=tuple(_describe_details(ctx, one)),
            undone=ctx.format_undone_by(one.undone_by),
        )
        for one in exceptions
    ]


def _format_title(titles: CaseTitles, one: AuditException) -> str:
    title = titles.format_case_title(one.chain)
    has_plain_title = one.chain.startswith(("subject:", "history_import:"))
    return f"{title}: {one.name}" if has_plain_title and one.name not in title else title


def _format_author(ctx: PageContext, sealed: SealedEntry) -> str:
    """Name who did the act. For a signature entered from paper, that is not the signer."""
    if sealed.signature and sealed.signature.entered_by and not sealed.caused_by:
        sealed = replace(sealed, signature=None, entry=replace(sealed.entry, on_behalf_of=""))
    return ctx.actors.format_name_and_capacity(sealed)


def _describe_details(ctx: PageContext, one: AuditException) -> Iterator[str]:
    if one.entry and one.entry.signature and one.entry.signature.entered_by:
        yield ctx.say("page.exceptions.signer", name=one.entry.signature.name)
    if one.other_record_id:
        yield ctx.say("page.exceptions.other_record", name=one.other_record_name or "–", id=one.other_record_id)
    if one.undoes:
        yield ctx.format_undone_act(one.undoes)
    for name, value in one.details.items():
        yield f"{ctx.format_audit_fact_label(name)}: {ctx.format_audit_fact_value(name, value)}"
    match one.source, one.due_at:
        case ExceptionSource.LATE_DOSSIER, datetime() as due_at:
            yield ctx.say("page.exceptions.last_day", day=ctx.to_hanoi_date(due_at))
            yield ctx.say("page.exceptions.waived" if one.by else "page.exceptions.not_waived")
        case ExceptionSource.MISSED_DEADLINE, _:
            yield from _describe_missed_deadline(ctx, one)
        case ExceptionSource.ALLOWANCE, _:
            yield ctx.say(
                "page.exceptions.allowance", used=one.allowance_used, size=one.allowance_size, per=one.allowance_per
            )
            if not one.reason:
                yield ctx.say("page.allowances.no_reason")


def _describe_missed_deadline(ctx: PageContext, one: AuditException) -> Iterator[str]:
    if one.stage:
        yield f"{ctx.say('page.stage')}: {ctx.get_label('stage.office', one.stage)}"
    if one.ended_on:
        yield ctx.say("page.exceptions.ended", day=one.ended_on)
    else:
        yield ctx.say("page.exceptions.still_overdue")
    for act in dict.fromkeys(task.act for task in one.awaited):
        tasks = (task for task in one.awaited if task.act == act)
        parties = dict.fromkeys(
            ctx.name_lookup.names_by_account_id.get(task.account_id)
            or ctx.name_lookup.get_role_scope_name(task.role, task.scope_id)
            for task in tasks
        )
        yield ctx.say("page.exceptions.awaited", who=", ".join(parties), task=ctx.get_task_label(act))

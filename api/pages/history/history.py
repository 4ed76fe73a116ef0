"""The audit log page. Its filters are query parameters, which a question can set."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import timedelta
from functools import partial
from urllib.parse import quote

from fastapi import APIRouter, HTTPException
from starlette.concurrency import run_in_threadpool
from starlette.datastructures import QueryParams
from starlette.responses import RedirectResponse, Response

from api.pages.base.case_titles import CaseTitles
from api.pages.base.context import PageContext, SignedIn
from api.pages.base.exports import FileKind, export_rows_as_file, format_export_time, truncate_export
from api.pages.base.form_handling import form_route
from api.pages.base.formatting import Options
from api.pages.base.forms import Form, parse_year
from api.pages.base.grouping import group_by
from api.pages.history.answers import Topic, list_most_honoured, load_cases_answer, load_log_status
from api.pages.history.questions import (
    COLLECTIVE_RESULT_TAGS,
    DATE_PARAMS,
    SIGNING_ACTIONS,
    TAGS_BY_ACTION,
    QuestionReading,
    describe_filters,
    parse_filter_time,
    read_question,
    suggest_questions_for_namesakes,
)
from api.schemas.fields import MAX_SEARCH_LENGTH
from api.services.temporal.errors import NotRunning, translate_temporal_errors
from api.services.visibility import may_see_service_health
from api.web.routing import SnapshotRoute
from suyton.adapters.persistence.history.queries import HistoryFilter
from suyton.adapters.persistence.transactions import iterate_pages
from suyton.adapters.spreadsheets.cells import Value
from suyton.domain.audit import SealedEntry, SignatureStatus, compute_entry_hash, personal_data_matches_hash
from suyton.domain.errors import TemporalUnavailable
from workflows.schedules import start_verification_now

router = APIRouter(route_class=SnapshotRoute)

SUGGESTED_ACTIONS = ("signed", "signed_for", "returned", "refused", "waived", "cancelled")

ACTIONS_DONE_BY_UNITS = frozenset({"voted"})
"""Actions for which a unit filter means “done by the unit”, not “done on the unit's cases”."""

FILTER_PARAMS = ("chain", "unit_id", "honoured", "bloc_id", "award_id", "year", "account_id", "noun", "tag", "stage")
VOTE_TAG = "voter:ballot:cast"
REFRESH_SECONDS = 5
CASE_TYPES = (
    "nomination",
    "round",
    "ballot",
    "sitting",
    "decision",
    "assignment",
    "certificate",
    "subject",
    "unit",
    "bloc",
)


@router.get("/history")
def show_audit_log(ctx: SignedIn, q: str = "", cursor: str = "") -> Response:
    """Show the filtered audit log, newest first; a question `q` redirects to its filters."""
    if question := " ".join(q.split())[:MAX_SEARCH_LENGTH]:
        return RedirectResponse(read_question(ctx, question).url, 303)
    params = ctx.query_params
    question = params.get("question", "")[:MAX_SEARCH_LENGTH]
    if question and (reading := read_question(ctx, question)).is_declined:
        return _render_unanswered_question(ctx, question, reading)
    if params.get("ask") in tuple(Topic):
        return _render_topic(ctx, Topic(params["ask"]), question)
    filters = _parse_audit_filter(ctx)
    oldest_first = params.get("order") == "oldest"
    found = ctx.container.case_queries.list_audit_entries(filters, cursor, oldest_first=oldest_first)
    cases = load_cases_answer(ctx)
    is_answered = cases and cases.summaries and "approved" in {params.get("about"), params.get("act")}
    summary = None if is_answered else _summarise_who_acted(ctx, params)
    entries = (*found.items, *(summary.entries if summary else ()))
    broken = {one.hash for one in found.items if not has_valid_entry_hash(one)}
    folds_votes = not (filters.tag or filters.tags or filters.account_id)
    return ctx.render_page(
        "history.html",
        history=found,
        rows=_group_votes_by_ballot(found.items, broken) if folds_votes else [[one] for one in found.items],
        answer=summary,
        cases=cases,
        asked=params,
        chips=tuple(_list_active_filter_chips(ctx, params)),
        offered=_suggest_filter_chips(ctx, params),
        turned=ctx.build_url_with_params(order="" if oldest_first else "oldest"),
        further=ctx.build_url_with_params(cursor=found.next_cursor) if found.next_cursor else "",
        called=CaseTitles(ctx, ctx.visibility, {one.entry.chain for one in entries}),
        undo_links=ctx.container.database.exceptions.find_undo_links(entries),
        broken=broken,
        choices=_map_filter_choices(ctx),
        described=describe_filters(ctx, params),
    )


def _group_votes_by_ballot(entries: Sequence[SealedEntry], broken: Collection[str]) -> list[Sequence[SealedEntry]]:
    """Group a page's entries into rows: one for the intact votes of each ballot, and one for each other entry."""

    def get_row_key(one: SealedEntry) -> str:
        return one.entry.chain if one.entry.tag == VOTE_TAG and one.hash not in broken else one.hash

    return list(group_by(entries, get_row_key).values())


def _map_filter_choices(ctx: PageContext) -> dict[str, Options]:
    return {
        "unit_id": ctx.unit_choices,
        "award_id": ctx.award_choices,
        "account_id": ctx.person_choices,
        "act": ctx.build_select_options("deed", TAGS_BY_ACTION),
        "tag": ctx.build_select_options("tag", ctx.list_vocabulary_codes("tag")),
        "stage": ctx.build_select_options("stage.office", ctx.list_vocabulary_codes("stage.office")),
        "noun": ctx.build_select_options("noun", CASE_TYPES),
        "bloc_id": ctx.bloc_choices,
    }


def _render_unanswered_question(ctx: PageContext, question: str, reading: QuestionReading) -> Response:
    """Render the page for a question that cannot be answered, with the filters that were understood filled in."""
    chosen = {"act": reading.filters.get("about", ""), **reading.filters}
    return ctx.render_page(
        "history_declined.html",
        question=question,
        reading=reading,
        rewordings=suggest_questions_for_namesakes(ctx, question, reading),
        choices=_map_filter_choices(ctx),
        chosen=chosen,
        described=describe_filters(ctx, chosen),
    )


def _render_topic(ctx: PageContext, topic: Topic, question: str = "") -> Response:
    is_ranking = topic is Topic.MOST
    log = None if is_ranking else load_log_status(ctx)
    return ctx.render_page(
        "history_topic.html",
        refresh=REFRESH_SECONDS if log and log.is_checking else 0,
        topic=topic,
        question=question,
        chips=tuple(_list_active_filter_chips(ctx, ctx.query_params)) if is_ranking else (),
        found=list_most_honoured(ctx) if is_ranking else log,
    )


@router.post("/history/check")
@form_route(
    partial(_render_topic, topic=Topic.ALTERED), lambda last_id: f"/history?ask=altered&checking={quote(last_id)}"
)
async def start_log_check(ctx: SignedIn, form: Form) -> str:
    """Start verifying the audit log. Return the previous check's id, so that the page can detect a newer result."""
    if not may_see_service_health(ctx.actor, ctx.now):
        raise HTTPException(404)
    last = (await run_in_threadpool(load_log_status, ctx)).last
    try:
        with translate_temporal_errors():
            await start_verification_now(ctx.container.client)
    except NotRunning as error:  # the first worker creates the schedule
        raise TemporalUnavailable() from error
    return last.id if last else ""


EXPORT_COLUMNS = ("at", "who", "what", "about", "behalf", "reason", "in_book", "undo")


@router.get("/history.{kind}")
def export_audit_log(kind: FileKind, ctx: SignedIn) -> Response:
    title = f"lich-su-{ctx.today:%Y-%m-%d}"
    return export_rows_as_file(
        ctx, kind, title, EXPORT_COLUMNS, truncate_export(ctx, _build_audit_export_rows(ctx, kind)), "history_column"
    )


def _build_audit_export_rows(ctx: PageContext, kind: FileKind) -> Iterator[tuple[Value, ...]]:
    filters, oldest_first = _parse_audit_filter(ctx), ctx.query_params.get("order") == "oldest"
    load_page = partial(
        ctx.container.case_queries.list_audit_entries, filters, limit=EXPORT_BATCH_SIZE, oldest_first=oldest_first
    )
    for page in iterate_pages(load_page):
        titles = CaseTitles(ctx, ctx.visibility, {one.entry.chain for one in page})
        undo_links = ctx.container.database.exceptions.find_undo_links(page)
        for one in page:
            entry, link = one.entry, undo_links.get_link(one)
            yield (
                format_export_time(ctx, entry.at, kind),
                ctx.actors.format_name(one),
                ctx.get_label("tag", entry.tag),
                titles.format_case_title(entry.chain),
                ctx.actors.format_represented_party(one),
                ctx.translate_stored_reason(entry.reason),
                one.sequence,
                "; ".join(filter(None, (ctx.format_undone_act(link.undoes), ctx.format_undone_by(link.undone_by)))),
            )


EXPORT_BATCH_SIZE = 1000


def _parse_audit_filter(ctx: PageContext, action: str = "") -> HistoryFilter:
    """Parse query parameters into a filter, ignoring invalid values; `action` overrides the parameter `act`."""
    params = ctx.query_params
    action, unit_id = action or params.get("act", ""), params.get("unit_id", "")
    by_unit = params.get("act") in ACTIONS_DONE_BY_UNITS
    person, honoured = params.get("account_id", ""), params.get("honoured", "")
    year = parse_year(params.get("year", ""))
    since, before = (parse_filter_time(params.get("since", "")), parse_filter_time(params.get("before", "")))
    if until := parse_filter_time(params.get("until", "")):
        before = until + timedelta(days=1)
    is_about_cases = bool(honoured or (unit_id and not by_unit))
    return HistoryFilter(
        chain=params.get("chain", ""),
        noun=params.get("noun", ""),
        unit_id=unit_id if by_unit else "",
        cases_of=(unit_id, year) if is_about_cases else None,
        award_year=0 if is_about_cases else year,
        honoured=honoured,
        bloc_id=params.get("bloc_id", ""),
        award_id=params.get("award_id", ""),
        stage=params.get("stage", ""),
        account_id="" if action in SIGNING_ACTIONS else person,
        signer_id=person if action in SIGNING_ACTIONS else "",
        signatures=action in SIGNING_ACTIONS,
        tag=params.get("tag", ""),
        tags=TAGS_BY_ACTION.get(action, ()),
        for_another=action == "signed_for",
        to_bring=params.get("to_bring", ""),
        since=since,
        before=before,
        visible_to=ctx.visibility,
    )


# --- filter chips ---------------------------------------------------------------------------------


@dataclass(frozen=True)
class FilterChip:
    """A filter's label with the URL that removes or adds the filter."""

    words: str
    address: str
    count: int | None = None


def _list_active_filter_chips(ctx: PageContext, params: QueryParams) -> Iterator[FilterChip]:
    for name, words in describe_filters(ctx, params).items():
        yield FilterChip(words, ctx.build_url_with_params(**{name: "", "question": ""}))


def _suggest_filter_chips(ctx: PageContext, params: QueryParams) -> tuple[FilterChip, ...]:
    """Suggest further filters for the audit log, with entry counts where the query is cheap."""
    if params.get("act") == "returned" and not params.get("to_bring"):
        papers = ctx.container.case_queries.count_returns_by_missing_paper(_parse_audit_filter(ctx)).most_common()
        return tuple(
            FilterChip(ctx.get_label("paper", one), ctx.build_url_with_params(to_bring=one, question=""), count)
            for one, count in papers
        )
    if params.get("act") or params.get("tag"):
        return ()
    is_narrow = any(params.get(name) for name in NARROW_FILTERS)
    count = ctx.container.case_queries.count_entries_by_tag
    tags = count(_parse_audit_filter(ctx)) if is_narrow else None
    signed = count(_parse_audit_filter(ctx, "signed")) if is_narrow else None
    return tuple(
        FilterChip(
            ctx.get_label("deed", action),
            ctx.build_url_with_params(act=action, about="", question=""),
            _count_entries_of_action(action, signed if action in SIGNING_ACTIONS else tags),
        )
        for action in SUGGESTED_ACTIONS
    )


NARROW_FILTERS = ("unit_id", "honoured", "chain", "account_id")
"""Filters that leave few enough entries to count them."""


def _count_entries_of_action(action: str, tag_counts: Mapping[tuple[str, bool], int] | None) -> int | None:
    """Sum the audit entries of `action` in `tag_counts`, whose keys are (tag, was done on another's behalf)."""
    if tag_counts is None:
        return None
    return sum(
        count
        for (tag, for_another), count in tag_counts.items()
        if tag in TAGS_BY_ACTION[action] and (for_another or action != "signed_for")
    )


# --- the answer ----------------------------------------------------------------------------------

MAX_SUMMARY_ENTRIES = 20


@dataclass(frozen=True)
class ActionPerformer:
    account_id: str
    name: str
    behalf: str = ""
    result_tag: str = ""
    """Set instead of a person for the result of a bloc or council, which nobody decides alone."""


@dataclass(frozen=True)
class HistorySummary:
    """The audit entries of one action, grouped by who did it, latest first."""

    action: str
    by: Mapping[ActionPerformer, Sequence[SealedEntry]]

    @property
    def entries(self) -> tuple[SealedEntry, ...]:
        return tuple(one for done in self.by.values() for one in done)


def _summarise_who_acted(ctx: PageContext, params: QueryParams) -> HistorySummary | None:
    """Group the action's audit entries by who did it; None if there is no other filter or too many entries match."""
    action = params.get("about") or params.get("act", "")
    if params.get("about") == "voted":  # ballot papers belong to no case, so the cases' summaries answer this
        return None
    if action not in TAGS_BY_ACTION or not any(params.get(name) for name in (*FILTER_PARAMS, *DATE_PARAMS)):
        return None
    found = ctx.container.case_queries.list_audit_entries(_parse_audit_filter(ctx, action), limit=MAX_SUMMARY_ENTRIES)
    if found.next_cursor:
        return None
    by: dict[ActionPerformer, list[SealedEntry]] = {}
    for one in found.items:
        if not (one.signature and one.signature.status is SignatureStatus.ANNULLED):
            by.setdefault(_identify_performer(ctx, action, one), []).append(one)
    return HistorySummary(action, by)


def _identify_performer(ctx: PageContext, action: str, audit_entry: SealedEntry) -> ActionPerformer:
    """Return who did the action in this audit entry.

    If a clerk entered a signature from paper, that is the signer when `action` is signing or approval, else the
    clerk.
    """
    entry, cause, signature = audit_entry.entry, audit_entry.caused_by, audit_entry.signature
    if entry.tag in COLLECTIVE_RESULT_TAGS:
        return ActionPerformer("", "", result_tag=entry.tag)
    if signature and not cause and action not in {*SIGNING_ACTIONS, "approved"}:
        return ActionPerformer(
            entry.account_id, entry.account_name, ctx.name_lookup.get_role_scope_name(entry.role, entry.scope_id)
        )
    if signature:
        chairman = ctx.name_lookup.names_by_account_id.get(signature.on_behalf_of, "")
        return ActionPerformer(signature.account_id, signature.name, chairman)
    name = cause.name if cause and cause.name else ctx.actors.format_name(audit_entry)
    return ActionPerformer((cause or entry).account_id, name, ctx.actors.format_represented_party(audit_entry))


def has_valid_entry_hash(audit_entry: SealedEntry) -> bool:
    """Verify the hash of as much of the audit entry as the user may see."""
    if audit_entry.is_outline and not (audit_entry.entry.told_sum and audit_entry.entry.key):
        return True  # the hash covers a part that this user does not see
    is_hash_valid = (
        compute_entry_hash(audit_entry.previous_hash, audit_entry.sequence, audit_entry.entry) == audit_entry.hash
    )
    return is_hash_valid and (audit_entry.is_outline or personal_data_matches_hash(audit_entry.entry))

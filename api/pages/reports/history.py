"""The audit log page, which turns a plain-language question into removable filters held in the URL."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime, timedelta
from functools import partial
from urllib.parse import urlencode

from fastapi import HTTPException
from starlette.datastructures import QueryParams
from starlette.responses import RedirectResponse, Response

from api.pages.base.case_titles import CaseTitles
from api.pages.base.context import PageContext, SignedIn
from api.pages.base.exports import FileKind, export_rows_as_file, format_export_time, truncate_export
from api.pages.base.form_handling import form_route
from api.pages.base.forms import Form, parse_year
from api.pages.reports.answers import Topic, list_most_honoured, load_cases_answer, load_log_status
from api.schemas.fields import MAX_SEARCH_LENGTH
from api.services.queries.history_search import Names, ParsedQuestion, parse_audit_search_query
from api.services.temporal.errors import NotRunning, translate_temporal_errors
from api.services.visibility import may_see_service_health
from api.web.routing import create_page_router
from suyton.adapters.persistence.audit_queries import HistoryFilter
from suyton.adapters.persistence.transactions import iterate_pages
from suyton.adapters.spreadsheets.sheet_writing import Value
from suyton.domain.audit import SealedEntry, SignatureStatus, compute_entry_hash, personal_data_matches_hash
from suyton.domain.audit_exceptions import EXCEPTION_RULES, list_tags_of_kind
from suyton.domain.calendar import HANOI
from suyton.domain.decision import assignment as assigning
from suyton.domain.decision.signatures import SIGNATURE_TAGS
from suyton.domain.departures import ExceptionKind
from suyton.domain.errors import EngineAway
from suyton.domain.procedure import drop_empty_values
from suyton.domain.short_forms import ALIASES_BY_CODE
from suyton.wording import LANGUAGES
from workflows.schedules import start_verification_now

router = create_page_router()

SIGNING_ACTIONS = ("signed", "signed_for")
"""Actions that are attributed to the signer, whoever made the audit entry."""
TAGS_BY_ACTION: Mapping[str, tuple[str, ...]] = {
    **dict.fromkeys(SIGNING_ACTIONS, SIGNATURE_TAGS),
    "returned": (
        "bloc:nomination:returned",
        "standing:nomination:returned",
        "council:nomination:sent_back",
        "signer:decision:sent_back",
    ),
    "refused": ("standing:nomination:refused", "bloc:nomination:not_acclaimed", "council:nomination:not_recommended"),
    "waived": ("standing:lateness:waived",),
    "cancelled": ("decision:nomination:cancelled", "council:sitting:cancelled"),
    "awarded": ("decision:nomination:awarded",),
    "issued": ("clerk:decision:issued", "clerk:decision:issued_on_paper", "clerk:decision:numbered"),
    "proposed": ("unit:nomination:proposed", "unit:nomination:resubmitted"),
    "withdrawn": ("unit:nomination:withdrawn",),
    "appraised": ("standing:nomination:appraised",),
    "voted": ("voter:ballot:cast", "council:opinion:given"),
    "scored": ("unit:score:submitted", "bloc:score:cross_checked", "bloc:score:adopted"),
    "assigned": (assigning.GIVEN, assigning.REVOKED, assigning.ENTERED, assigning.ENDED),
    "undone": list_tags_of_kind(ExceptionKind.UNDONE),
    "corrected": list_tags_of_kind(ExceptionKind.CORRECTED),
    "complained": ("unit:complaint:made", "standing:complaint:answered"),
}

SUGGESTED_ACTIONS = ("signed", "signed_for", "returned", "refused", "waived", "cancelled")

ACTIONS_DONE_BY_UNITS = frozenset({"voted"})
"""Actions for which a unit filter means “done by the unit”, not “done on the unit's cases”."""

FILTER_PARAMS = ("chain", "unit_id", "honoured", "bloc_id", "award_id", "year", "account_id", "noun", "tag", "stage")
DATE_PARAMS = ("since", "until", "before")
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
        return RedirectResponse(build_answer_url(ctx, question, convert_question_to_filters(ctx, question)), 303)
    params = ctx.query_params
    question = params.get("question", "")[:MAX_SEARCH_LENGTH]
    if params.get("ask") in tuple(Topic):
        return _render_topic(ctx, Topic(params["ask"]), question)
    filters = _parse_audit_filter(ctx)
    oldest_first = params.get("order") == "oldest"
    found = ctx.container.records.list_audit_entries(filters, cursor, oldest_first=oldest_first)
    summary = _summarise_who_acted(ctx, params)
    entries = (*found.items, *(summary.entries if summary else ()))
    return ctx.render_page(
        "history.html",
        history=found,
        answer=summary,
        cases=load_cases_answer(ctx),
        asked=params,
        unknown=list_unknown_words(ctx, question),
        chips=tuple(_list_active_filter_chips(ctx, params)),
        offered=_suggest_filter_chips(ctx, params),
        turned=ctx.build_url_with_params(order="" if oldest_first else "oldest"),
        further=ctx.build_url_with_params(cursor=found.next_cursor) if found.next_cursor else "",
        called=CaseTitles(ctx, ctx.visibility, {one.entry.chain for one in entries}),
        undo_links=ctx.container.database.exceptions.find_undo_links(entries),
        broken={one.hash for one in found.items if not has_valid_entry_hash(one)},
        nouns=CASE_TYPES,
        deeds=tuple(TAGS_BY_ACTION),
        tags=ctx.list_vocabulary_codes("tag"),
        stages=ctx.list_vocabulary_codes("stage.office"),
    )


def _render_topic(ctx: PageContext, topic: Topic, question: str = "") -> Response:
    is_ranking = topic is Topic.MOST
    return ctx.render_page(
        "history_topic.html",
        topic=topic,
        question=question,
        unknown=list_unknown_words(ctx, question),
        chips=tuple(_list_active_filter_chips(ctx, ctx.query_params)) if is_ranking else (),
        found=list_most_honoured(ctx) if is_ranking else load_log_status(ctx),
    )


@router.post("/history/check")
@form_route(partial(_render_topic, topic=Topic.ALTERED), "/history?ask=altered&checking=1")
async def start_log_check(ctx: SignedIn, form: Form) -> None:
    if not may_see_service_health(ctx.actor, ctx.now):
        raise HTTPException(404)
    try:
        with translate_temporal_errors():
            await start_verification_now(ctx.container.client)
    except NotRunning as error:  # the first worker creates the schedule
        raise EngineAway() from error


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
        ctx.container.records.list_audit_entries, filters, limit=EXPORT_BATCH_SIZE, oldest_first=oldest_first
    )
    for page in iterate_pages(load_page):
        titles = CaseTitles(ctx, ctx.visibility, {one.entry.chain for one in page})
        undo_links = ctx.container.database.exceptions.find_undo_links(page)
        for one in page:
            entry, link = one.entry, undo_links.get_link(one)
            yield (
                format_export_time(ctx, entry.at, kind),
                ctx.format_actor_name(one),
                ctx.get_label("tag", entry.tag),
                titles.format_case_title(entry.chain),
                ctx.format_represented_party(one),
                ctx.translate_stored_reason(entry.reason),
                one.sequence,
                "; ".join(filter(None, (ctx.format_undone_act(link.undoes), ctx.format_undone_by(link.undone_by)))),
            )


EXPORT_BATCH_SIZE = 1000


# --- from words to filters -----------------------------------------------------------------------


def convert_question_to_filters(ctx: PageContext, question: str) -> dict[str, str]:
    return {
        name: value for name, value in _convert_question_to_url_params(_parse_search_question(ctx, question)) if value
    }


def list_unknown_words(ctx: PageContext, question: str) -> tuple[str, ...]:
    """List the words that were not understood, except the filler words of any language."""
    if not question:
        return ()
    lists = (ctx.container.wording.format_message(language, "page.history.passed_over") for language in LANGUAGES)
    fillers = {word for words in lists for word in words.split(", ")}
    unknown = _parse_search_question(ctx, question).unknown
    return tuple(phrase for phrase in unknown if not fillers.issuperset(phrase.lower().split()))


def _parse_search_question(ctx: PageContext, question: str) -> ParsedQuestion:
    """Parse a question; a number that matches no single decision counts as an unknown word."""
    stop_words = ctx.say("page.history.passed_over").split(", ")
    parse = partial(
        parse_audit_search_query, question, partial_fields=("unit_id",), stop_words=stop_words, today=ctx.today
    )
    known = dict(_map_search_terms_by_filter(ctx))
    parsed = parse(known)
    if parsed.unknown and parsed.meant.get("act") in SIGNING_ACTIONS:
        known["account_id"] = _list_accounts_preferring_signers(ctx)
        parsed = parse(known)
    if honoured := _find_recipients_in_question(ctx, parsed):
        parsed = parse({**known, "honoured": honoured})
    if not parsed.number and (digits := next(filter(str.isdecimal, parsed.unknown), "")):
        parsed = replace(parsed, number=digits, unknown=tuple(one for one in parsed.unknown if one != digits))
    if not parsed.number:
        return parsed
    year = parsed.since.year if parsed.since else parsed.year
    numbered = ctx.container.records.find_decisions_by_number(parsed.number, ctx.visibility, year)
    if len(numbered) != 1:
        return replace(parsed, number="", unknown=(parsed.number, *parsed.unknown))
    # A date next to a decision's number is the decision's date, not a filter.
    about = {**parsed.meant, "chain": numbered[0].subject}
    return replace(parsed, meant=about, year=0, since=None, until=None)


def _list_accounts_preferring_signers(ctx: PageContext) -> Names:
    """List the accounts, except non-signers who have the same name as a signer."""
    signers, people = (
        ctx.container.database.accounts.list_all_chairman_and_vice_ids(),
        ctx.container.database.accounts.list_names_by_id(),
    )
    taken = {people[one] for one in signers}
    return [(one, name) for one, name in people.items() if one in signers or name not in taken]


MAX_PHRASES = 4


def _find_recipients_in_question(ctx: PageContext, parsed: ParsedQuestion) -> list[tuple[str, str]]:
    """Look up the recipients whom a question may name; there are too many to preload.

    The name of a user with an account means a recipient only after the word “for”.
    """
    official = ctx.name_lookup.names_by_account_id.get(parsed.meant.get("account_id", ""), "")
    phrases = sorted(parsed.unknown, key=len, reverse=True)[:MAX_PHRASES]
    names = ctx.container.records.search_honoured_names(filter(None, (official, *phrases)), ctx.visibility)
    before = ctx.say("page.history.before_honoured").split(", ")
    return [
        *((name, f"{word} {name}") for name in names for word in before),
        *((name, name) for name in names if name != official),
    ]


def build_answer_url(ctx: PageContext, question: str, filters: Mapping[str, str]) -> str:
    """Build the URL of the page that answers a question: the exceptions if it asks for some, else the audit log."""
    params = dict(filters)
    if topic := params.get("ask"):
        used = ("unit_id", "award_id", "year") if topic == Topic.MOST else ()
        chosen = {name: params.get(name, "") for name in ("ask", *used)}
        return f"/history?{urlencode({**drop_empty_values(chosen), 'question': question})}"
    kind, action = params.pop("exception", ""), params.get("act") or params.get("about")
    # In “returned to be corrected” and “who signed on paper”, the other action is what is asked for.
    if (kind == ExceptionKind.CORRECTED and action) or (kind == ExceptionKind.ON_PAPER and action in SIGNING_ACTIONS):
        kind = ""
    has_other_filters = params.keys() - {"year", "unit_id", "act", "about"}
    needs_audit_log = "chain" in params or (kind in TAGS_BY_ACTION and has_other_filters)
    if kind and ctx.visibility.is_provincial_staff and not needs_audit_log:
        chosen = {name: params.get(name, "") for name in ("year", "unit_id")}
        chosen = {"kind": "" if kind == "all" else kind, **chosen}
        return f"/exceptions?{urlencode({**drop_empty_values(chosen), 'question': question})}"
    if kind == ExceptionKind.LATE and not needs_audit_log:
        return "/nominations?only=late"
    if kind in TAGS_BY_ACTION:
        params["act"] = kind
        params.pop("about", None)
    return f"/history?{urlencode({**params, 'question': question})}"


def _convert_question_to_url_params(parsed: ParsedQuestion) -> Iterator[tuple[str, str]]:
    about = dict(parsed.meant)
    action = about.pop("act", "")
    yield from about.items()
    yield "year", str(parsed.year or "")
    yield "since", parsed.since.isoformat() if parsed.since else ""
    yield "until", parsed.until.isoformat() if parsed.until else ""
    # For one unit or person, list the whole history and highlight the action, not filter by it.
    yield "about" if about.keys() & {"unit_id", "honoured"} else "act", action


def _map_search_terms_by_filter(ctx: PageContext) -> Mapping[str, Names]:
    return {
        "unit_id": [
            (unit.unit_id, name)
            for unit in ctx.name_lookup.unit_histories.by_id.values()
            for name in (
                unit.founding_name,
                unit.founding_short_name,
                *(one.name for one in unit.names),
                *(one.short_name for one in unit.names),
            )
            if name
        ],
        "bloc_id": [
            (bloc.id, name)
            for bloc in ctx.name_lookup.blocs_by_id.values()
            for name in (bloc.name, bloc.name.replace(" thi đua", ""))
        ],
        "account_id": list(ctx.name_lookup.names_by_account_id.items()),
        "award_id": [
            (award_id, name)
            for award_id, full in ctx.award_choices
            for name in (full, ctx.get_label("award_short", award_id), *ALIASES_BY_CODE.get(award_id, ()))
        ],
        "act": [
            (action, word)
            for action in TAGS_BY_ACTION
            if action not in EXCEPTION_RULES
            for word in ctx.get_label("deed_asked", action).split(", ")
        ],
        "ask": [
            (topic, word)
            for topic in Topic
            for language in LANGUAGES
            for word in ctx.container.wording.get_label(language, "topic_asked", topic).split(", ")
        ],
        "exception": [
            (kind, word)
            for kind in ("all", *ExceptionKind)
            for language in LANGUAGES
            for word in ctx.container.wording.get_label(language, "exception_asked", kind).split(", ")
        ],
    }


def _parse_audit_filter(ctx: PageContext, action: str = "") -> HistoryFilter:
    """Parse query parameters into a filter, ignoring invalid values; `action` overrides the parameter `act`."""
    params = ctx.query_params
    action, unit_id = action or params.get("act", ""), params.get("unit_id", "")
    by_unit = params.get("act") in ACTIONS_DONE_BY_UNITS
    person, honoured = params.get("account_id", ""), params.get("honoured", "")
    year = parse_year(params.get("year", ""))
    since, before = (_parse_filter_time(params.get("since", "")), _parse_filter_time(params.get("before", "")))
    if until := _parse_filter_time(params.get("until", "")):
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


def _parse_filter_time(text: str) -> datetime | None:
    """Parse a `date` or `datetime-local` value as Vietnam time; return None if invalid."""
    try:
        parsed = datetime.fromisoformat(text).replace(tzinfo=HANOI)
    except ValueError:
        return None
    return parsed if date.min.year < parsed.year < date.max.year else None


# --- filter chips ---------------------------------------------------------------------------------


@dataclass(frozen=True)
class FilterChip:
    """A filter's label with the URL that removes or adds the filter."""

    words: str
    address: str
    count: int | None = None


def _list_active_filter_chips(ctx: PageContext, params: QueryParams) -> Iterator[FilterChip]:
    names = ctx.name_lookup
    formatters: dict[str, Callable[[str], str]] = {
        "chain": lambda chain: CaseTitles(ctx, ctx.visibility, {chain}).format_case_title(chain),
        "unit_id": names.get_unit_name,
        "honoured": str,
        "bloc_id": names.get_bloc_name,
        "award_id": lambda award_id: ctx.get_label("award", award_id),
        "account_id": lambda account_id: names.names_by_account_id.get(account_id, account_id),
        "noun": lambda noun: ctx.get_label("noun", noun),
        "tag": lambda tag: ctx.get_label("tag", tag),
        "stage": lambda stage: ctx.get_label("stage.office", stage),
        "act": lambda deed: ctx.get_label("deed", deed),
        "to_bring": lambda paper: ctx.get_label("paper", paper),
        "year": str,
        **{name: lambda text: _format_filter_time(ctx, text) for name in DATE_PARAMS},
    }
    for name, format_value in formatters.items():
        if value := params.get(name):
            words = f"{ctx.get_label('history_field', name)}: {format_value(value)}"
            yield FilterChip(words, ctx.build_url_with_params(**{name: "", "question": ""}))


def _format_filter_time(ctx: PageContext, text: str) -> str:
    parsed = _parse_filter_time(text)
    if parsed is None:
        return text
    return ctx.format_time(parsed) if "T" in text else ctx.format_day(parsed.date())


def _suggest_filter_chips(ctx: PageContext, params: QueryParams) -> tuple[FilterChip, ...]:
    """Suggest further filters for the audit log, with entry counts where the query is cheap."""
    if params.get("act") == "returned" and not params.get("to_bring"):
        papers = ctx.container.records.count_returns_by_missing_paper(_parse_audit_filter(ctx)).most_common()
        return tuple(
            FilterChip(ctx.get_label("paper", one), ctx.build_url_with_params(to_bring=one), count)
            for one, count in papers
        )
    if params.get("act") or params.get("tag"):
        return ()
    is_narrow = any(params.get(name) for name in NARROW_FILTERS)
    count = ctx.container.records.count_entries_by_tag
    tags = count(_parse_audit_filter(ctx)) if is_narrow else None
    signed = count(_parse_audit_filter(ctx, "signed")) if is_narrow else None
    return tuple(
        FilterChip(
            ctx.get_label("deed", action),
            ctx.build_url_with_params(act=action, about=""),
            _count_entries_of_action(action, signed if action in SIGNING_ACTIONS else tags),
        )
        for action in SUGGESTED_ACTIONS
    )


NARROW_FILTERS = ("unit_id", "honoured", "chain", "account_id")
"""Filters that leave few enough entries to count them."""


def _count_entries_of_action(action: str, tag_counts: Mapping[tuple[str, bool], int] | None) -> int | None:
    """Count an action's entries from counts keyed by (tag, done on another's behalf)."""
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


@dataclass(frozen=True)
class HistorySummary:
    """The audit entries of one action, grouped by who did it, latest first."""

    deed: str
    by: Mapping[ActionPerformer, Sequence[SealedEntry]]

    @property
    def entries(self) -> tuple[SealedEntry, ...]:
        return tuple(one for done in self.by.values() for one in done)


def _summarise_who_acted(ctx: PageContext, params: QueryParams) -> HistorySummary | None:
    """Group the action's entries by who did it; None if it is the only filter or too many entries match."""
    action = params.get("about") or params.get("act", "")
    if params.get("about") == "voted":  # ballot papers belong to no case, so the cases' summaries answer this
        return None
    if action not in TAGS_BY_ACTION or not any(params.get(name) for name in (*FILTER_PARAMS, *DATE_PARAMS)):
        return None
    found = ctx.container.records.list_audit_entries(_parse_audit_filter(ctx, action), limit=MAX_SUMMARY_ENTRIES)
    if found.next_cursor:
        return None
    by: dict[ActionPerformer, list[SealedEntry]] = {}
    for one in found.items:
        if not (one.signature and one.signature.status is SignatureStatus.ANNULLED):
            by.setdefault(_identify_performer(ctx, action, one), []).append(one)
    return HistorySummary(action, by)


def _identify_performer(ctx: PageContext, action: str, audit_entry: SealedEntry) -> ActionPerformer:
    """Return who did the action: the signer for a signature, but the clerk for issuing."""
    entry, cause, signature = audit_entry.entry, audit_entry.caused_by, audit_entry.signature
    if signature and action == "issued":
        return ActionPerformer(
            entry.account_id, entry.account_name, ctx.name_lookup.get_role_scope_name(entry.role, entry.scope_id)
        )
    if signature:
        chairman = ctx.name_lookup.names_by_account_id.get(signature.on_behalf_of, "")
        return ActionPerformer(signature.account_id, signature.name, chairman)
    name = cause.name if cause and cause.name else ctx.format_actor_name(audit_entry)
    return ActionPerformer((cause or entry).account_id, name, ctx.format_represented_party(audit_entry))


def has_valid_entry_hash(audit_entry: SealedEntry) -> bool:
    """Verify the hash of as much of the audit entry as the user may see."""
    if audit_entry.is_outline and not audit_entry.entry.told_sum:
        return True  # hashed as a whole, and this user sees only a part
    is_hash_valid = (
        compute_entry_hash(audit_entry.previous_hash, audit_entry.sequence, audit_entry.entry) == audit_entry.hash
    )
    return is_hash_valid and (audit_entry.is_outline or personal_data_matches_hash(audit_entry.entry))

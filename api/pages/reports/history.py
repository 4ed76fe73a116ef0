"""The audit log page, which turns a question in plain language into filters.

The filters are shown below the question and can be removed one by one. They are all in the URL, so
that a search can be shared or bookmarked.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime, timedelta
from functools import partial
from urllib.parse import urlencode

from starlette.datastructures import QueryParams
from starlette.responses import RedirectResponse, Response

from api.pages.base.case_titles import CaseTitles
from api.pages.base.context import PageContext, SignedIn
from api.pages.base.exports import FileKind, export_rows, truncate_export
from api.pages.base.forms import parse_year
from api.schemas.fields import MAX_SEARCH_LENGTH
from api.services.queries.history_search import Names, ParsedQuestion, parse_question
from api.web.routing import page_router
from suyton.adapters.persistence.audit_queries import HistoryFilter
from suyton.adapters.persistence.transactions import read_pages
from suyton.adapters.spreadsheets.sheet_writing import Value
from suyton.domain.audit import SealedEntry, SignatureStatus, personal_data_matches_hash, seal
from suyton.domain.calendar import HANOI
from suyton.domain.decision import assignment as assigning
from suyton.domain.decision.signatures import SIGNATURE_TAGS
from suyton.domain.short_forms import ALSO_CALLED

router = page_router()

SIGNING = ("signed", "signed_for")
"""Actions that are attributed to the signer, whoever made the audit entry."""
TAGS_BY_ACTION: Mapping[str, tuple[str, ...]] = {
    **dict.fromkeys(SIGNING, SIGNATURE_TAGS),
    "returned": (
        "bloc:nomination:returned",
        "standing:nomination:returned",
        "council:nomination:sent_back",
        "signer:decision:sent_back",
    ),
    "refused": (
        "standing:nomination:refused",
        "bloc:nomination:not_acclaimed",
        "council:nomination:not_recommended",
    ),
    "waived": ("standing:lateness:waived",),
    "cancelled": ("decision:nomination:cancelled", "council:sitting:cancelled"),
    "awarded": ("decision:nomination:awarded",),
    "issued": (
        "clerk:decision:issued",
        "clerk:decision:issued_on_paper",
        "clerk:decision:numbered",
    ),
    "proposed": ("unit:nomination:proposed", "unit:nomination:resubmitted"),
    "withdrawn": ("unit:nomination:withdrawn",),
    "appraised": ("standing:nomination:appraised",),
    "voted": ("voter:ballot:cast", "council:opinion:given"),
    "scored": ("unit:score:submitted", "bloc:score:cross_checked", "bloc:score:adopted"),
    "assigned": (assigning.GIVEN, assigning.REVOKED, assigning.ENTERED, assigning.ENDED),
    "complained": ("unit:complaint:made", "standing:complaint:answered"),
}
"""The actions that users can ask about, each with its audit tags."""

OFFERED = ("signed", "signed_for", "returned", "refused", "waived", "cancelled")
"""The actions that inspectors ask about most, suggested as filters."""

BY_UNITS = frozenset({"voted"})
"""Actions for which a unit filter means “done by the unit”, not “done on the unit's cases”."""

FIELDS = (
    "chain",
    "unit_id",
    "honoured",
    "bloc_id",
    "award_id",
    "year",
    "account_id",
    "noun",
    "tag",
    "stage",
)
DAYS = ("since", "until", "before")
NOUNS = (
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
def show_history(ctx: SignedIn, q: str = "", cursor: str = "") -> Response:
    """Show the filtered audit log, newest first; a question `q` redirects to its filters."""
    if question := " ".join(q.split())[:MAX_SEARCH_LENGTH]:
        return RedirectResponse(
            history_question_url(question, question_to_params(ctx, question)), 303
        )
    params = ctx.asked
    question = params.get("question", "")[:MAX_SEARCH_LENGTH]
    filters = _read_filter(ctx)
    oldest_first = params.get("order") == "oldest"
    found = ctx.container.records.history(filters, cursor, oldest_first=oldest_first)
    answer = _answer(ctx, params)
    entries = (*found.items, *(answer.entries if answer else ()))
    return ctx.page(
        "history.html",
        history=found,
        answer=answer,
        asked=params,
        unknown=_parse_question(ctx, question).unknown if question else (),
        chips=tuple(_chips(ctx, params)),
        offered=_offer_filters(ctx, params),
        turned=ctx.address_with(order="" if oldest_first else "oldest"),
        further=ctx.address_with(cursor=found.next_cursor) if found.next_cursor else "",
        called=CaseTitles(ctx, ctx.visibility, {one.entry.chain for one in entries}),
        broken={one.hash for one in found.items if not matches_entry_hash(one)},
        nouns=NOUNS,
        deeds=tuple(TAGS_BY_ACTION),
        tags=ctx.vocabulary("tag"),
        stages=ctx.vocabulary("stage.office"),
    )


COLUMNS = ("at", "who", "what", "about", "behalf", "reason", "in_book")


@router.get("/history.{kind}")
def export_history(kind: FileKind, ctx: SignedIn) -> Response:
    """Export the filtered audit log as a file."""
    title = f"lich-su-{ctx.today:%Y-%m-%d}"
    return export_rows(
        ctx, kind, title, COLUMNS, truncate_export(ctx, _rows(ctx, kind)), "history_column"
    )


def _rows(ctx: PageContext, kind: FileKind) -> Iterator[tuple[Value, ...]]:
    """Yield the export rows; a workbook gets real datetimes, so that they sort and filter."""
    filters, oldest_first = _read_filter(ctx), ctx.asked.get("order") == "oldest"
    read = partial(
        ctx.container.records.history, filters, limit=ROWS_AT_ONCE, oldest_first=oldest_first
    )
    for page in read_pages(read):
        titles = CaseTitles(ctx, ctx.visibility, {one.entry.chain for one in page})
        for one in page:
            entry = one.entry
            yield (
                entry.at.astimezone(HANOI).replace(tzinfo=None, microsecond=0)
                if kind == "xlsx"
                else ctx.time(entry.at),
                ctx.who(one),
                ctx.term("tag", entry.tag),
                titles.name(entry.chain),
                ctx.behalf(one),
                ctx.retold(entry.reason),
                one.sequence,
            )


ROWS_AT_ONCE = 1000


# --- from words to filters -----------------------------------------------------------------------


def question_to_params(ctx: PageContext, question: str) -> dict[str, str]:
    """Translate a question in plain language into query parameters."""
    return {name: value for name, value in _fields(_parse_question(ctx, question)) if value}


def _parse_question(ctx: PageContext, question: str) -> ParsedQuestion:
    """Parse a question; a number that matches no single decision counts as an unknown word."""
    stop_words = ctx.say("page.history.passed_over").split(", ")
    read = partial(
        parse_question, question, shortened=("unit_id",), passed_over=stop_words, today=ctx.today
    )
    known = dict(_list_names(ctx))
    found = read(known)
    if found.unknown and found.meant.get("act") in SIGNING:
        known["account_id"] = _prefer_signers(ctx)
        found = read(known)
    if honoured := _list_honoured(ctx, found):
        found = read({**known, "honoured": honoured})
    if not found.number:
        return found
    year = found.since.year if found.since else found.year
    numbered = ctx.container.records.numbered(found.number, ctx.visibility, year)
    if len(numbered) != 1:
        return replace(found, number="", unknown=(found.number, *found.unknown))
    # A date next to a decision's number is the decision's date, not a filter.
    about = {**found.meant, "chain": numbered[0].subject}
    return replace(found, meant=about, year=0, since=None, until=None)


def _prefer_signers(ctx: PageContext) -> Names:
    """List the accounts without the namesakes of signers, who could not have signed."""
    signers, people = ctx.container.database.accounts.signer_ids(), ctx.names.people
    taken = {people[one] for one in signers}
    return [(one, name) for one, name in people.items() if one in signers or name not in taken]


MAX_PHRASES = 4


def _list_honoured(ctx: PageContext, found: ParsedQuestion) -> list[tuple[str, str]]:
    """List the honoured people whom a question may name; there are too many to list them all.

    The name of somebody with an account means the honoured person only after “for”.
    """
    official = ctx.names.people.get(found.meant.get("account_id", ""), "")
    phrases = sorted(found.unknown, key=len, reverse=True)[:MAX_PHRASES]
    names = ctx.container.records.honoured_names(filter(None, (official, *phrases)), ctx.visibility)
    before = ctx.say("page.history.before_honoured").split(", ")
    return [
        *((name, f"{word} {name}") for name in names for word in before),
        *((name, name) for name in names if name != official),
    ]


def history_question_url(question: str, asked: Mapping[str, str]) -> str:
    """Return the URL of the audit log page for a question and its filters."""
    return f"/history?{urlencode({**asked, 'question': question})}"


def _fields(found: ParsedQuestion) -> Iterator[tuple[str, str]]:
    about = dict(found.meant)
    deed = about.pop("act", "")
    yield from about.items()
    yield "year", str(found.year or "")
    yield "since", found.since.isoformat() if found.since else ""
    yield "until", found.until.isoformat() if found.until else ""
    # For one unit or person, list the whole history and highlight the action, not filter by it.
    yield "about" if about.keys() & {"unit_id", "honoured"} else "act", deed


def _list_names(ctx: PageContext) -> Mapping[str, Names]:
    """List everything that a question can refer to, under current and former names."""
    return {
        "unit_id": [
            (unit.unit_id, name)
            for unit in ctx.names.histories.by_id.values()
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
            for bloc in ctx.names.blocs.values()
            for name in (bloc.name, bloc.name.replace(" thi đua", ""))
        ],
        "account_id": list(ctx.names.people.items()),
        "award_id": [
            (award_id, name)
            for award_id, full in ctx.award_choices
            for name in (full, ctx.term("award_short", award_id), *ALSO_CALLED.get(award_id, ()))
        ],
        "act": [
            (deed, word)
            for deed in TAGS_BY_ACTION
            for word in ctx.term("deed_asked", deed).split(", ")
        ],
    }


def _read_filter(ctx: PageContext, deed: str = "") -> HistoryFilter:
    """Parse the query parameters into a filter, ignoring invalid values; `deed` overrides `act`."""
    params = ctx.asked
    deed, unit_id = deed or params.get("act", ""), params.get("unit_id", "")
    by_unit = params.get("act") in BY_UNITS
    person, honoured = params.get("account_id", ""), params.get("honoured", "")
    year = parse_year(params.get("year", ""))
    since, before = (
        _parse_filter_time(params.get("since", "")),
        _parse_filter_time(params.get("before", "")),
    )
    if until := _parse_filter_time(params.get("until", "")):
        before = until + timedelta(days=1)
    if year and not (unit_id or honoured):
        # Without a unit or person, the year is that of the entry rather than of the case.
        since = since or datetime(year, 1, 1, tzinfo=HANOI)
        before = before or datetime(year + 1, 1, 1, tzinfo=HANOI)
    return HistoryFilter(
        chain=params.get("chain", ""),
        noun=params.get("noun", ""),
        unit_id=unit_id if by_unit else "",
        cases_of=(unit_id, year) if honoured or (unit_id and not by_unit) else None,
        honoured=honoured,
        bloc_id=params.get("bloc_id", ""),
        award_id=params.get("award_id", ""),
        stage=params.get("stage", ""),
        account_id="" if deed in SIGNING else person,
        signer_id=person if deed in SIGNING else "",
        signatures=deed in SIGNING,
        tag=params.get("tag", ""),
        tags=TAGS_BY_ACTION.get(deed, ()),
        for_another=deed == "signed_for",
        to_bring=params.get("to_bring", ""),
        since=since,
        before=before,
        visible_to=ctx.visibility,
    )


def _parse_filter_time(text: str) -> datetime | None:
    """Parse a `date` or `datetime-local` value as Vietnam time; return None if invalid."""
    try:
        moment = datetime.fromisoformat(text).replace(tzinfo=HANOI)
    except ValueError:
        return None
    return moment if date.min.year < moment.year < date.max.year else None


# --- filter chips ---------------------------------------------------------------------------------


@dataclass(frozen=True)
class Chip:
    """A filter's label with the URL that removes or adds the filter."""

    words: str
    address: str
    count: int | None = None


def _chips(ctx: PageContext, params: QueryParams) -> Iterator[Chip]:
    """Yield a chip for each active filter."""
    names, year_of_case = ctx.names, bool(params.get("unit_id") or params.get("honoured"))
    formatters: dict[str, Callable[[str], str]] = {
        "chain": lambda chain: CaseTitles(ctx, ctx.visibility, {chain}).name(chain),
        "unit_id": names.unit,
        "honoured": str,
        "bloc_id": names.bloc,
        "award_id": lambda award_id: ctx.term("award", award_id),
        "account_id": lambda account_id: names.people.get(account_id, account_id),
        "noun": lambda noun: ctx.term("noun", noun),
        "tag": lambda tag: ctx.term("tag", tag),
        "stage": lambda stage: ctx.term("stage.office", stage),
        "act": lambda deed: ctx.term("deed", deed),
        "to_bring": lambda paper: ctx.term("paper", paper),
        "year": str,
        **{name: lambda text: _format_filter_time(ctx, text) for name in DAYS},
    }
    for name, say in formatters.items():
        if value := params.get(name):
            label = "year_of_case" if name == "year" and year_of_case else name
            words = f"{ctx.term('history_field', label)}: {say(value)}"
            yield Chip(words, ctx.address_with(**{name: "", "question": ""}))


def _format_filter_time(ctx: PageContext, text: str) -> str:
    moment = _parse_filter_time(text)
    if moment is None:
        return text
    return ctx.time(moment) if "T" in text else ctx.day(moment.date())


def _offer_filters(ctx: PageContext, given: QueryParams) -> tuple[Chip, ...]:
    """Suggest further filters, with counts where the query is cheap."""
    if given.get("act") == "returned" and not given.get("to_bring"):
        papers = ctx.container.records.papers_to_bring(_read_filter(ctx)).most_common()
        return tuple(
            Chip(ctx.term("paper", one), ctx.address_with(to_bring=one), count)
            for one, count in papers
        )
    if given.get("act") or given.get("tag"):
        return ()
    is_narrow = any(given.get(name) for name in NARROW)
    count = ctx.container.records.tags
    tags = count(_read_filter(ctx)) if is_narrow else None
    signed = count(_read_filter(ctx, "signed")) if is_narrow else None
    return tuple(
        Chip(
            ctx.term("deed", deed),
            ctx.address_with(act=deed, about=""),
            _count_action(deed, signed if deed in SIGNING else tags),
        )
        for deed in OFFERED
    )


NARROW = ("unit_id", "honoured", "chain", "account_id")
"""Filters that leave few enough entries to count them."""


def _count_action(deed: str, tags: Mapping[tuple[str, bool], int] | None) -> int | None:
    """Count an action's entries from counts keyed by (tag, done on another's behalf)."""
    if tags is None:
        return None
    return sum(
        count
        for (tag, for_another), count in tags.items()
        if tag in TAGS_BY_ACTION[deed] and (for_another or deed != "signed_for")
    )


# --- the answer ----------------------------------------------------------------------------------

MOST_ANSWERS = 20
"""No summary is shown for more entries than this."""


@dataclass(frozen=True)
class Doer:
    """A person named in a summary, and on whose behalf they acted."""

    account_id: str
    name: str
    behalf: str = ""


@dataclass(frozen=True)
class HistorySummary:
    """The audit entries of one action, grouped by who did it, latest first."""

    deed: str
    by: Mapping[Doer, Sequence[SealedEntry]]

    @property
    def entries(self) -> tuple[SealedEntry, ...]:
        return tuple(one for done in self.by.values() for one in done)


def _answer(ctx: PageContext, given: QueryParams) -> HistorySummary | None:
    """Summarise who did the requested action; None without another filter or with many entries."""
    deed = given.get("about") or given.get("act", "")
    if deed not in TAGS_BY_ACTION or not any(given.get(name) for name in (*FIELDS, *DAYS)):
        return None
    found = ctx.container.records.history(_read_filter(ctx, deed), limit=MOST_ANSWERS)
    if found.next_cursor:
        return None
    by: dict[Doer, list[SealedEntry]] = {}
    for one in found.items:
        if not (one.signature and one.signature.status is SignatureStatus.ANNULLED):
            by.setdefault(_doer(ctx, deed, one), []).append(one)
    return HistorySummary(deed, by)


def _doer(ctx: PageContext, deed: str, one: SealedEntry) -> Doer:
    """Return who did the action: the signer for a signature, but the clerk for issuing."""
    entry, cause, signature = one.entry, one.caused_by, one.signature
    if signature and deed == "issued":
        return Doer(
            entry.account_id, entry.account_name, ctx.names.scope(entry.role, entry.scope_id)
        )
    if signature:
        chairman = ctx.names.people.get(signature.on_behalf_of, "")
        return Doer(signature.account_id, signature.name, chairman)
    name = cause.name if cause and cause.name else ctx.who(one)
    return Doer((cause or entry).account_id, name, ctx.behalf(one))


def matches_entry_hash(one: SealedEntry) -> bool:
    """Return whether an audit entry matches its hash, as far as its visible part allows."""
    if one.is_outline and not one.entry.told_sum:
        return True  # hashed as a whole, and this user sees only a part
    is_sealed = seal(one.previous_hash, one.sequence, one.entry) == one.hash
    return is_sealed and (one.is_outline or personal_data_matches_hash(one.entry))

"""The history answers in words: a question becomes filters, and the filters find the lines of the book.

What was understood stands below the question, each part with a way to drop it, and all of it in the
address, so that a question can be sent to a colleague or kept.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime, timedelta
from functools import partial
from urllib.parse import urlencode

from starlette.datastructures import QueryParams
from starlette.responses import RedirectResponse, Response

from api.pages.called import CaseTitles
from api.pages.desk import Desk, SignedIn
from api.pages.forms import year_of
from api.pages.list_files import FileKind, as_file, cut_short
from api.question import Names, ParsedQuestion, understood
from api.routing import page_router
from api.schemas.fields import SEARCH_LETTERS
from suyton.domain.audit import SealedEntry, SignatureStatus, says_what_was_sealed, seal
from suyton.domain.calendar import HANOI
from suyton.domain.decision import assignment as assigning
from suyton.domain.decision.signatures import SIGNATURE_TAGS
from suyton.domain.short_forms import ALSO_CALLED
from suyton.persistence.register_queries import HistoryFilter
from suyton.persistence.transactions import read_pages
from suyton.spreadsheets.sheet_writing import Value

router = page_router()

SIGNING = ("signed", "signed_for")
"""Questions that are answered by the signer, whoever made the entry."""
DEEDS: Mapping[str, tuple[str, ...]] = {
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
"""What people ask who did it, by the lines that the book has of it."""

OFFERED = ("signed", "signed_for", "returned", "refused", "waived", "cancelled")
"""What inspectors ask most stands beside every question."""

BY_UNITS = frozenset({"voted"})
"""What a unit does for others' cases as well; of anything else one asks what befell its own."""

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
def show_history(desk: SignedIn, q: str = "", cursor: str = "") -> Response:
    """The book by what the address asks, newest first; a question ``q`` becomes such an address."""
    if question := " ".join(q.split())[:SEARCH_LETTERS]:
        return RedirectResponse(answered_at(question, asked_by(desk, question)), 303)
    given = desk.asked
    question = given.get("question", "")[:SEARCH_LETTERS]
    wanted = _read_filter(desk)
    oldest_first = given.get("order") == "oldest"
    found = desk.parts.records.history(wanted, cursor, oldest_first=oldest_first)
    answer = _answer(desk, given)
    entries = (*found.items, *(answer.entries if answer else ()))
    return desk.page(
        "history.html",
        history=found,
        answer=answer,
        asked=given,
        unknown=_parse_question(desk, question).unknown if question else (),
        chips=tuple(_chips(desk, given)),
        offered=_offer_filters(desk, given),
        turned=desk.address_with(order="" if oldest_first else "oldest"),
        further=desk.address_with(cursor=found.next_cursor) if found.next_cursor else "",
        called=CaseTitles(desk, desk.sight, {one.entry.chain for one in entries}),
        broken={one.hash for one in found.items if not fits_its_seal(one)},
        nouns=NOUNS,
        deeds=tuple(DEEDS),
        tags=desk.vocabulary("tag"),
        stages=desk.vocabulary("stage.office"),
    )


COLUMNS = ("at", "who", "what", "about", "behalf", "reason", "in_book")


@router.get("/history.{kind}")
def export_history(kind: FileKind, desk: SignedIn) -> Response:
    """Exactly what the same address shows as a page."""
    title = f"lich-su-{desk.today:%Y-%m-%d}"
    return as_file(desk, kind, title, COLUMNS, cut_short(desk, _rows(desk, kind)), "history_column")


def _rows(desk: Desk, kind: FileKind) -> Iterator[tuple[Value, ...]]:
    """In a workbook moments are moments, so that they sort and filter."""
    wanted, oldest_first = _read_filter(desk), desk.asked.get("order") == "oldest"
    read = partial(
        desk.parts.records.history, wanted, limit=ROWS_AT_ONCE, oldest_first=oldest_first
    )
    for page in read_pages(read):
        called = CaseTitles(desk, desk.sight, {one.entry.chain for one in page})
        for one in page:
            entry = one.entry
            yield (
                entry.at.astimezone(HANOI).replace(tzinfo=None, microsecond=0)
                if kind == "xlsx"
                else desk.time(entry.at),
                desk.who(one),
                desk.term("tag", entry.tag),
                called.name(entry.chain),
                desk.behalf(one),
                desk.retold(entry.reason),
                one.sequence,
            )


ROWS_AT_ONCE = 1000


# --- from words to filters -----------------------------------------------------------------------


def asked_by(desk: Desk, question: str) -> dict[str, str]:
    """What a question in plain words asks, as the fields of an address."""
    return {name: value for name, value in _fields(_parse_question(desk, question)) if value}


def _parse_question(desk: Desk, question: str) -> ParsedQuestion:
    """The question as it is understood; a decision's number that there is not is not understood."""
    idle = desk.say("page.history.passed_over").split(", ")
    read = partial(understood, question, shortened=("unit_id",), passed_over=idle, today=desk.today)
    known = dict(_list_names(desk))
    found = read(known)
    if found.unknown and found.meant.get("act") in SIGNING:
        known["account_id"] = _prefer_signers(desk)
        found = read(known)
    if honoured := _list_honoured(desk, found):
        found = read({**known, "honoured": honoured})
    if not found.number:
        return found
    year = found.since.year if found.since else found.year
    numbered = desk.parts.records.numbered(found.number, desk.sight, year)
    if len(numbered) != 1:
        return replace(found, number="", unknown=(found.number, *found.unknown))
    # The day beside a number is the decision's own.
    about = {**found.meant, "chain": numbered[0].subject}
    return replace(found, meant=about, year=0, since=None, until=None)


def _prefer_signers(desk: Desk) -> Names:
    """List the accounts without the namesakes of signers, who could not have signed."""
    signers, people = desk.parts.database.accounts.signer_ids(), desk.names.people
    taken = {people[one] for one in signers}
    return [(one, name) for one, name in people.items() if one in signers or name not in taken]


MAX_PHRASES = 4


def _list_honoured(desk: Desk, found: ParsedQuestion) -> list[tuple[str, str]]:
    """List the honoured people whom a question may name; there are too many to list them all.

    The name of somebody with an account means the honoured person only after “for”.
    """
    official = desk.names.people.get(found.meant.get("account_id", ""), "")
    phrases = sorted(found.unknown, key=len, reverse=True)[:MAX_PHRASES]
    names = desk.parts.records.honoured_names(filter(None, (official, *phrases)), desk.sight)
    before = desk.say("page.history.before_honoured").split(", ")
    return [
        *((name, f"{word} {name}") for name in names for word in before),
        *((name, name) for name in names if name != official),
    ]


def answered_at(question: str, asked: Mapping[str, str]) -> str:
    """Where the history answers a question, as it was understood."""
    return f"/history?{urlencode({**asked, 'question': question})}"


def _fields(found: ParsedQuestion) -> Iterator[tuple[str, str]]:
    about = dict(found.meant)
    deed = about.pop("act", "")
    yield from about.items()
    yield "year", str(found.year or "")
    yield "since", found.since.isoformat() if found.since else ""
    yield "until", found.until.isoformat() if found.until else ""
    # Of one unit's cases people want to see the whole way, with the answer marked in it.
    yield "about" if about.keys() & {"unit_id", "honoured"} else "act", deed


def _list_names(desk: Desk) -> Mapping[str, Names]:
    """All that a question can name, by the names it has or had."""
    return {
        "unit_id": [
            (unit.unit_id, name)
            for unit in desk.names.histories.by_id.values()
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
            for bloc in desk.names.blocs.values()
            for name in (bloc.name, bloc.name.replace(" thi đua", ""))
        ],
        "account_id": list(desk.names.people.items()),
        "award_id": [
            (award_id, name)
            for award_id, full in desk.award_choices
            for name in (full, desk.term("award_short", award_id), *ALSO_CALLED.get(award_id, ()))
        ],
        "act": [
            (deed, word) for deed in DEEDS for word in desk.term("deed_asked", deed).split(", ")
        ],
    }


def _read_filter(desk: Desk, deed: str = "") -> HistoryFilter:
    """What the address asks, or the same of another ``deed``; what cannot be read does not filter."""
    given = desk.asked
    deed, unit_id = deed or given.get("act", ""), given.get("unit_id", "")
    by_unit = given.get("act") in BY_UNITS
    person, honoured = given.get("account_id", ""), given.get("honoured", "")
    year = year_of(given.get("year", ""))
    since, before = _moment(given.get("since", "")), _moment(given.get("before", ""))
    if until := _moment(given.get("until", "")):
        before = until + timedelta(days=1)
    if year and not (unit_id or honoured):
        # Without a unit, people mean the year in which it was done.
        since = since or datetime(year, 1, 1, tzinfo=HANOI)
        before = before or datetime(year + 1, 1, 1, tzinfo=HANOI)
    return HistoryFilter(
        chain=given.get("chain", ""),
        noun=given.get("noun", ""),
        unit_id=unit_id if by_unit else "",
        cases_of=(unit_id, year) if honoured or (unit_id and not by_unit) else None,
        honoured=honoured,
        bloc_id=given.get("bloc_id", ""),
        award_id=given.get("award_id", ""),
        stage=given.get("stage", ""),
        account_id="" if deed in SIGNING else person,
        signer_id=person if deed in SIGNING else "",
        signatures=deed in SIGNING,
        tag=given.get("tag", ""),
        tags=DEEDS.get(deed, ()),
        for_another=deed == "signed_for",
        to_bring=given.get("to_bring", ""),
        since=since,
        before=before,
        visible_to=desk.sight,
    )


def _moment(text: str) -> datetime | None:
    """A ``date`` or ``datetime-local`` field as Vietnam time; what cannot be read does not filter."""
    try:
        moment = datetime.fromisoformat(text).replace(tzinfo=HANOI)
    except ValueError:
        return None
    return moment if date.min.year < moment.year < date.max.year else None


# --- what stands around the answer ---------------------------------------------------------------


@dataclass(frozen=True)
class Chip:
    """A part of the question with the address that asks without it, or with it."""

    words: str
    address: str
    count: int | None = None


def _chips(desk: Desk, given: QueryParams) -> Iterator[Chip]:
    """What is asked now."""
    names, year_of_case = desk.names, bool(given.get("unit_id") or given.get("honoured"))
    said: dict[str, Callable[[str], str]] = {
        "chain": lambda chain: CaseTitles(desk, desk.sight, {chain}).name(chain),
        "unit_id": names.unit,
        "honoured": str,
        "bloc_id": names.bloc,
        "award_id": lambda award_id: desk.term("award", award_id),
        "account_id": lambda account_id: names.people.get(account_id, account_id),
        "noun": lambda noun: desk.term("noun", noun),
        "tag": lambda tag: desk.term("tag", tag),
        "stage": lambda stage: desk.term("stage.office", stage),
        "act": lambda deed: desk.term("deed", deed),
        "to_bring": lambda paper: desk.term("paper", paper),
        "year": str,
        **{name: lambda text: _said_moment(desk, text) for name in DAYS},
    }
    for name, say in said.items():
        if value := given.get(name):
            label = "year_of_case" if name == "year" and year_of_case else name
            words = f"{desk.term('history_field', label)}: {say(value)}"
            yield Chip(words, desk.address_with(**{name: "", "question": ""}))


def _said_moment(desk: Desk, text: str) -> str:
    moment = _moment(text)
    if moment is None:
        return text
    return desk.time(moment) if "T" in text else desk.day(moment.date())


def _offer_filters(desk: Desk, given: QueryParams) -> tuple[Chip, ...]:
    """What else could be asked of the same; counted where that is soon done."""
    if given.get("act") == "returned" and not given.get("to_bring"):
        papers = desk.parts.records.papers_to_bring(_read_filter(desk)).most_common()
        return tuple(
            Chip(desk.term("paper", one), desk.address_with(to_bring=one), count)
            for one, count in papers
        )
    if given.get("act") or given.get("tag"):
        return ()
    is_narrow = any(given.get(name) for name in NARROW)
    count = desk.parts.records.tags
    tags = count(_read_filter(desk)) if is_narrow else None
    signed = count(_read_filter(desk, "signed")) if is_narrow else None
    return tuple(
        Chip(
            desk.term("deed", deed),
            desk.address_with(act=deed, about=""),
            _times(deed, signed if deed in SIGNING else tags),
        )
        for deed in OFFERED
    )


NARROW = ("unit_id", "honoured", "chain", "account_id")
"""A question about one of these has few lines to answer it."""


def _times(deed: str, tags: Mapping[tuple[str, bool], int] | None) -> int | None:
    """How often it was done, by tag and whether that was in another's stead."""
    if tags is None:
        return None
    return sum(
        count
        for (tag, for_another), count in tags.items()
        if tag in DEEDS[deed] and (for_another or deed != "signed_for")
    )


# --- the answer ----------------------------------------------------------------------------------

MOST_ANSWERS = 20
"""With more, no sentence says it."""


@dataclass(frozen=True)
class Doer:
    """Whom an answer names, and on whose behalf they acted."""

    account_id: str
    name: str
    behalf: str = ""


@dataclass(frozen=True)
class HistorySummary:
    """Who did what was asked, one line each with all that they did, the latest first."""

    deed: str
    by: Mapping[Doer, Sequence[SealedEntry]]

    @property
    def entries(self) -> tuple[SealedEntry, ...]:
        return tuple(one for done in self.by.values() for one in done)


def _answer(desk: Desk, given: QueryParams) -> HistorySummary | None:
    """The answer where one thing is asked of something; None where a list says more."""
    deed = given.get("about") or given.get("act", "")
    if deed not in DEEDS or not any(given.get(name) for name in (*FIELDS, *DAYS)):
        return None
    found = desk.parts.records.history(_read_filter(desk, deed), limit=MOST_ANSWERS)
    if found.next_cursor:
        return None
    by: dict[Doer, list[SealedEntry]] = {}
    for one in found.items:
        if not (one.signature and one.signature.status is SignatureStatus.ANNULLED):
            by.setdefault(_doer(desk, deed, one), []).append(one)
    return HistorySummary(deed, by)


def _doer(desk: Desk, deed: str, one: SealedEntry) -> Doer:
    """Find who did the deed: of a paper, the signer signed it and the clerk issued it."""
    entry, cause, signature = one.entry, one.caused_by, one.signature
    if signature and deed == "issued":
        return Doer(
            entry.account_id, entry.account_name, desk.names.scope(entry.role, entry.scope_id)
        )
    if signature:
        chairman = desk.names.people.get(signature.on_behalf_of, "")
        return Doer(signature.account_id, signature.name, chairman)
    name = cause.name if cause and cause.name else desk.who(one)
    return Doer((cause or entry).account_id, name, desk.behalf(one))


def fits_its_seal(one: SealedEntry) -> bool:
    """Whether a line says what it said when it was sealed, as far as its reader can tell."""
    if one.is_outline and not one.entry.told_sum:
        return True  # sealed as a whole, of which this reader sees a part
    is_sealed = seal(one.previous_hash, one.sequence, one.entry) == one.hash
    return is_sealed and (one.is_outline or says_what_was_sealed(one.entry))

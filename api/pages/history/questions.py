"""Turns what an auditor types into the URL of the page that has the results."""

import re
import unicodedata
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from itertools import groupby, pairwise
from urllib.parse import urlencode

from api.pages.base.context import PageContext
from api.pages.history.answers import Topic
from api.pages.history.filters import CASE_PARAMS, SIGNING_ACTIONS, TAGS_BY_ACTION, find_whole_year
from api.services.queries.history_search import FILLER, UNKNOWN, Names, ParsedSearch, extract_first_year, parse_search
from suyton.domain.authority import Role
from suyton.domain.departures import ExceptionKind
from suyton.domain.text.short_forms import ALIASES_BY_CODE
from suyton.wording import LANGUAGES, Language

Terms = dict[str, str]
"""What a search names, by the field of each term."""

NEGATION = "negation"
AWARD_WORD = "award_word"
"""A word such as “awards” or “got”. It means the action “awarded” only if the search names no other."""
DECISION_WORD = "decision_word"
"""The word “decision”. It opens the list of decisions only if that list has all the other terms."""
_DECISION_LIST_TERMS = frozenset({DECISION_WORD, AWARD_WORD, "list", "award_id", "year"})
_OPTIONAL_TERMS = frozenset({AWARD_WORD, DECISION_WORD, "why"})
"""These say little beside other terms, so they are not reported as unused."""

_CASE_FIELDS = ("unit_id", "bloc_id", "award_id", "year")
_LISTS_BY_STATUS: Mapping[str | None, tuple[str, Terms, tuple[str, ...]]] = {
    "open": ("/nominations", {"only": "open"}, ("bloc_id", "award_id", "year")),
    "overdue": ("/nominations", {"only": "late"}, _CASE_FIELDS),
    "unappraised": ("/nominations", {"stage": "in_appraisal"}, _CASE_FIELDS),
    "unsigned": ("/decisions", {"stage": "in_signing"}, ("award_id", "year")),
    "unissued": ("/decisions", {"only": "open"}, ("award_id", "year")),
}
"""The audit log has only what happened, so a search for what is waiting opens a list: its path, query and filters."""
_ACTIONS_ON_DECISIONS = frozenset({*SIGNING_ACTIONS, "issued", "numbered"})
"""A decision belongs to no bloc, so a bloc does not filter these."""
_ACTIONS_THAT_NAME_OTHERS = frozenset({"assigned", "signed_for", "awarded", "proposed"})
"""In “who authorised the vice-chairman”, the role is not that of the person who acted."""


@dataclass(frozen=True)
class ResolvedSearch:
    url: str
    """The page with the results, whose query also has the search and its unused words."""
    is_understood: bool


@dataclass(frozen=True)
class DeclinedSearch:
    """A search for what did not happen. The audit log's filters would give the opposite."""

    negated_words: str
    opposite_url: str
    nominations_url: str


def resolve_search(ctx: PageContext, text: str) -> ResolvedSearch | DeclinedSearch:
    """Find the page for a search.

    A negated term is left out if the search names a case, whose summary is true either way. Otherwise the search
    is declined. A case's explanation also says why something did not happen, so there a negation changes nothing.
    """
    parsed = _parse(ctx, text)
    terms = _replace_number_with_decision(ctx, parsed.values)
    following = [] if _asks_why_of_case(terms) else parsed.list_fields_after(NEGATION)
    negated = next((one for one in following if one in terms and one not in {"why", DECISION_WORD}), "")
    if negated and not terms.keys() & {*CASE_PARAMS} - {negated}:
        words = [word for word, _ in parsed.words[-len(following) :]]
        end = len(following) - following[::-1].index(negated)
        others = {name: terms[name] for name in _CASE_FIELDS if name in terms and name != negated}
        return DeclinedSearch(
            " ".join(words[:end]), _build_url(*_choose_page(ctx, terms)), _build_url("/nominations", others)
        )
    terms.pop(negated, None)
    path, params = _choose_page(ctx, terms)
    unused = {UNKNOWN, negated, *following[:1], *terms.keys() - _OPTIONAL_TERMS}
    search = {"question": text, "unused": ", ".join(parsed.list_phrases(unused))}
    return ResolvedSearch(_build_url(path, params | search), is_understood=bool(params) or path != "/history")


def _asks_why_of_case(terms: Terms) -> bool:
    return "why" in terms and not terms.keys().isdisjoint(CASE_PARAMS)


def _build_url(path: str, params: Terms) -> str:
    return f"{path}?{urlencode(params)}"


# --- the page for the terms -----------------------------------------------------------------------


def _choose_page(ctx: PageContext, terms: Terms) -> tuple[str, Terms]:
    """Return the path and query of the page for these terms, and remove the terms that it uses."""
    if terms.get("ask") == Topic.ALTERED and "chain" in terms:  # asked of one decision, it means a correction
        del terms["ask"]
        terms.setdefault("exception", ExceptionKind.CORRECTED)
    if (terms.get("act"), terms.get("exception")) == ("scored", ExceptionKind.CORRECTED):
        del terms["exception"]
        terms["act"] = "adopted"  # the conference changes a score by adopting another
    if terms.get("ask") == Topic.ALTERED:
        return "/history", _take(terms, "ask")
    is_explained = _asks_why_of_case(terms) and ("act" in terms or "exception" not in terms)
    is_about_many = not (terms.keys() & {"honoured", "chain", "person"} or is_explained)
    page = (_choose_exceptions_page(ctx, terms) or _choose_overview_page(terms)) if is_about_many else None
    return page or ("/history", _take_audit_filters(terms))


def _choose_overview_page(terms: Terms) -> tuple[str, Terms] | None:
    action = terms.get("act")
    wanted = terms.get("list")
    if DECISION_WORD in terms and wanted in {None, "open"} and terms.keys() <= _DECISION_LIST_TERMS:
        return "/decisions", _take(terms, "award_id", "year") | ({"only": terms.pop("list")} if wanted else {})
    if wanted in _LISTS_BY_STATUS and action != "assigned":
        path, params, fields = _LISTS_BY_STATUS[wanted]
        if "unit_id" in terms.keys() - fields:
            return None  # the unit's cases show their status
        del terms["list"]
        return path, params | _take(terms, *fields)
    if wanted == "all":
        del terms["list"]
        if not (action or "period" in terms):
            return "/nominations", _take(terms, *_CASE_FIELDS)
        terms.setdefault("act", "proposed")
    elif not action and terms.get("ask") == Topic.MOST:
        return "/history", _take_without_dates(terms, "ask", "unit_id", "award_id", "year")
    elif not action and wanted == "figures" and "unit_id" not in terms:
        del terms["list"]
        if all(terms.get("period", "").split("/")):  # the statistics go by award year, not by the decision's day
            return "/nominations", {"stage": "honoured", "decided": terms.pop("period")} | _take(terms, *_CASE_FIELDS)
        return "/statistics", _take(terms, *_CASE_FIELDS)
    return None


def _choose_exceptions_page(ctx: PageContext, terms: Terms) -> tuple[str, Terms] | None:
    kind = terms.get("exception")
    if not kind or (kind == ExceptionKind.CORRECTED and terms.keys() & {"act", "noun"}):
        return None
    if ctx.visibility.is_provincial_staff:
        del terms["exception"]
        time = "year" if "year" in terms or terms.get("period", "/").startswith("/") else "period"
        return "/exceptions", ({} if kind == "all" else {"kind": kind}) | _take(terms, time, "unit_id")
    if kind == ExceptionKind.LATE:
        return "/nominations", {"only": terms.pop("exception")} | _take(terms, *_CASE_FIELDS)
    return None


def _take_audit_filters(terms: Terms) -> Terms:
    if not terms.keys() & {"act", "noun"} and terms.get("exception") in TAGS_BY_ACTION:
        terms["act"] = terms.pop("exception")
    if AWARD_WORD in terms and not terms.keys() & {"act", "person", "noun", *CASE_PARAMS}:
        terms["act"] = "awarded"
    action = terms.pop("act", "")
    params = _take(terms, *CASE_PARAMS, "award_id", "year", "person", "period")
    if action not in _ACTIONS_ON_DECISIONS:
        params |= _take(terms, "bloc_id")
    if not params.keys() & {*CASE_PARAMS}:
        if action not in _ACTIONS_THAT_NAME_OTHERS:
            params |= _take(terms, "role")
        return params | ({"act": action} if action else _take(terms, "noun"))
    # A case's summary has its status and its prize. Its whole history is listed, and the action is highlighted.
    _take(terms, "list")
    return params | _take(terms, "why") | ({"about": action} if action else {})


def _take(terms: Terms, *names: str) -> Terms:
    """Remove these terms, and return them as query parameters."""
    params = {name: terms.pop(name) for name in names if name in terms}
    since, _, until = params.pop("period", "").partition("/")
    return params | {name: day for name, day in (("since", since), ("until", until)) if day}


def _take_without_dates(terms: Terms, *names: str) -> Terms:
    """Take terms for a page that has only award years. There, “last year” is one."""
    if "year" not in terms and (year := find_whole_year(_take(dict(terms), "period"))):
        del terms["period"]
        terms["year"] = year
    return _take(terms, *names)


# --- the terms of a search ------------------------------------------------------------------------

_SETBACKS = ("returned", "refused", "cancelled")
"""These win over another action: “which appraisals were refused” must not list those that passed."""
_IGNORED = re.compile(r"\b(?:kh[oô]ng|ch[uư]a)(?=\s*(?:[,.;?!]|$))|['’]s\b|\bno\.?\s*(?=\d)", re.IGNORECASE)
"""Words that only look like a negation, at the end of a clause or before a number, and the English possessive."""


def _parse(ctx: PageContext, text: str) -> ParsedSearch:
    text = re.sub(r"n['’]t\b", " not", _IGNORED.sub("", unicodedata.normalize("NFC", text)))

    def parse(names: Mapping[str, Names]) -> ParsedSearch:
        """Parse with the fillers of the language that leaves the least unknown."""
        fillers = (_list_words(ctx, "search_words", {"fillers": ""}, [one]) for one in LANGUAGES)
        readings = (parse_search(text, {**names, FILLER: one}, ("unit_id",), ctx.today) for one in fillers)
        return min(readings, key=lambda one: len(" ".join(one.list_phrases())))

    known = _map_search_terms_by_field(ctx)
    parsed = parse(known)
    setbacks = {**known, "act": [one for one in known["act"] if one[0] in _SETBACKS]}
    if parsed.list_phrases() and "act" in (of_setback := parse(setbacks)).values:
        known = setbacks
        parsed = of_setback
    if honoured := _find_recipients_in_search(ctx, parsed):
        people = [person for person in known["person"] if person not in honoured]
        parsed = parse({**known, "person": people, "honoured": honoured})
    return parsed


def _replace_number_with_decision(ctx: PageContext, values: Mapping[str, str]) -> Terms:
    """Replace a number with the one decision that has it. A date next to the number is that decision's date."""
    terms = dict(values)
    if "number" not in terms:
        return terms
    year = extract_first_year(terms.get("period") or terms.get("year", ""))
    match ctx.container.case_queries.find_decisions_by_number(terms["number"], ctx.visibility, year):
        case [decision]:
            _take(terms, "number", "year", "period")
            terms["chain"] = decision.subject
    return terms


MAX_PHRASES = 6


def _find_recipients_in_search(ctx: PageContext, parsed: ParsedSearch) -> list[tuple[str, str]]:
    """Look up the recipients whom a search may name; there are too many to preload.

    A name that also belongs to a user account is taken as a recipient's only if it follows “for” or the action.
    """
    official = parsed.values.get("person", "")
    unknown = parsed.list_phrases()
    capitalised = (
        " ".join(run) for one in unknown for is_name, run in groupby(one.split(), key=str.istitle) if is_name
    )
    phrases = sorted({*unknown, *capitalised}, key=len, reverse=True)[:MAX_PHRASES]
    names = ctx.container.case_queries.search_honoured_names(filter(None, (official, *phrases)), ctx.visibility)
    before = [word for _, word in _list_words(ctx, "search_words", {"before_nominee": ""})]
    follows_action = ("act", "person") in pairwise(field for _, field in parsed.words)
    return [
        *((name, f"{word} {name}") for name in names for word in before),
        *((name, name) for name in names if follows_action or name != official),
    ]


def _list_words(
    ctx: PageContext, vocabulary: str, values_by_code: Mapping[str, str], languages: Iterable[Language] = LANGUAGES
) -> Names:
    """Pair each value with the words that the wording lists, separated by commas, under its code."""
    return [
        (value, word)
        for language in languages
        for code, value in values_by_code.items()
        for word in ctx.container.wording.get_label(language, vocabulary, code).split(", ")
    ]


def _map_search_terms_by_field(ctx: PageContext) -> dict[str, Names]:
    def list_asked(vocabulary: str) -> Names:
        return _list_words(ctx, vocabulary, {code: code for code in ctx.list_vocabulary_codes(vocabulary)})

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
        "person": [(name, name) for name in ctx.container.database.accounts.list_names_by_id().values()],
        "award_id": [
            *(
                (award_id, name)
                for award_id, full in ctx.award_choices
                for name in (full, ctx.get_label("award_short", award_id), *ALIASES_BY_CODE.get(award_id, ()))
            ),
            *(one for one in list_asked("award_asked") if one[0] in dict(ctx.award_choices)),
        ],
        "act": list_asked("deed_asked"),
        "ask": list_asked("topic_asked"),
        "exception": list_asked("exception_asked"),
        "list": list_asked("list_asked"),
        "noun": list_asked("noun_asked"),
        "role": [
            *list_asked("role_asked"),
            *((Role.STANDING_OFFICER, one.standing_body_name) for one in ctx.name_lookup.provinces_by_id.values()),
        ],
        "why": _list_words(ctx, "search_words", {"why": "yes"}),
        AWARD_WORD: _list_words(ctx, "search_words", {"awards": "yes"}),
        DECISION_WORD: _list_words(ctx, "search_words", {"decisions": "yes"}),
        NEGATION: _list_words(ctx, "search_words", {"negations": ""}),
        UNKNOWN: _list_words(ctx, "search_words", {"false_matches": ""}),
    }

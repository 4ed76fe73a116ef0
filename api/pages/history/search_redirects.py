"""Turns what an auditor types into the URL of the page that has the results."""

import re
import unicodedata
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from itertools import groupby, pairwise
from urllib.parse import urlencode

from api.pages.base.context import PageContext
from api.pages.history.audit_question_answers import Topic
from api.pages.history.filters import CASE_PARAMS, SIGNING_ACTIONS, TAGS_BY_ACTION, find_whole_year
from suyton.domain.exception_kinds import ExceptionKind
from suyton.domain.roles_and_permissions import Role
from suyton.domain.text.abbreviations import ALIASES_BY_CODE
from suyton.services.queries.audit_search_parsing import (
    FILLER,
    UNKNOWN,
    Names,
    ParsedSearch,
    extract_first_year,
    parse_search,
)
from suyton.wording import LANGUAGES, Language

Terms = dict[str, str]
"""What a search names, by the field of each term, such as `{"act": "signed", "period": "2026-01-01/2026-01-31"}`."""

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
    search = _parse_search_text(ctx, text)
    terms = _replace_number_with_decision(ctx, search.values)
    if terms.keys() >= {"person", "year"} and "period" not in terms and not search.names_award_year:
        year = terms.pop("year")  # a person's acts of a year also concern the awards of other years
        terms["period"] = f"{year}-01-01/{year}-12-31"

    # The field of each word, from the negation to the end of the search.
    trailing_fields = [] if _asks_why_of_case(terms) else search.list_fields_after(NEGATION)
    negatable_fields = terms.keys() - {"why", DECISION_WORD}
    negated_field = next((field for field in trailing_fields if field in negatable_fields), "")
    names_case = any(field in terms and field != negated_field for field in CASE_PARAMS)
    if negated_field and not names_case:
        trailing_words = [word for word, _ in search.words[-len(trailing_fields) :]]
        phrase_length = len(trailing_fields) - trailing_fields[::-1].index(negated_field)
        negated_phrase = " ".join(trailing_words[:phrase_length])
        other_terms = {name: terms[name] for name in _CASE_FIELDS if name in terms and name != negated_field}
        path, params = _choose_page(ctx, terms)
        return DeclinedSearch(negated_phrase, _build_url(path, params), _build_url("/nominations", other_terms))

    terms.pop(negated_field, None)
    path, params = _choose_page(ctx, terms)
    unused_fields = {UNKNOWN, negated_field, *trailing_fields[:1], *terms.keys() - _OPTIONAL_TERMS}
    search_params = {"question": text, "unused": ", ".join(search.list_phrases(unused_fields))}
    return ResolvedSearch(_build_url(path, params | search_params), is_understood=bool(params) or path != "/history")


def _asks_why_of_case(terms: Terms) -> bool:
    return "why" in terms and not terms.keys().isdisjoint(CASE_PARAMS)


def _build_url(path: str, params: Terms) -> str:
    return f"{path}?{urlencode(params)}"


# --- the page for the terms -----------------------------------------------------------------------


def _choose_page(ctx: PageContext, terms: Terms) -> tuple[str, Terms]:
    """Return the path and query of the page for these terms, and remove the terms that it uses."""
    if terms.get("ask") == Topic.ALTERED and "chain" in terms:  # For one decision, “altered” means corrected.
        del terms["ask"]
        terms.setdefault("exception", ExceptionKind.CORRECTED)
    if (terms.get("act"), terms.get("exception")) == ("scored", ExceptionKind.CORRECTED):
        del terms["exception"]
        terms["act"] = "adopted"  # the conference changes a score by adopting another
    if terms.get("ask") == Topic.ALTERED:
        return "/history", _pop_params(terms, "ask")

    is_explained = _asks_why_of_case(terms) and ("act" in terms or "exception" not in terms)
    is_about_many = not (terms.keys() & {"honoured", "chain", "person"} or is_explained)
    path_and_params = (_choose_exceptions_page(ctx, terms) or _choose_overview_page(terms)) if is_about_many else None
    return path_and_params or ("/history", _pop_audit_filters(terms))


def _choose_overview_page(terms: Terms) -> tuple[str, Terms] | None:
    """Choose the list or the statistics that answer the terms, and remove the terms used; None if no page does."""
    action = terms.get("act")
    list_name = terms.get("list")
    if DECISION_WORD in terms and list_name in {None, "open"} and terms.keys() <= _DECISION_LIST_TERMS:
        return "/decisions", _pop_params(terms, "award_id", "year") | ({"only": terms.pop("list")} if list_name else {})

    if list_name in _LISTS_BY_STATUS and action != "assigned":
        path, params, filter_fields = _LISTS_BY_STATUS[list_name]
        if "unit_id" in terms.keys() - filter_fields:
            return None  # the unit's cases show their status
        del terms["list"]
        return path, params | _pop_params(terms, *filter_fields)

    if list_name == "all":
        del terms["list"]
        if not (action or "period" in terms):
            return "/nominations", _pop_params(terms, *_CASE_FIELDS)
        terms.setdefault("act", "proposed")
    elif not action and terms.get("ask") == Topic.MOST:
        return "/history", _pop_params_with_award_year(terms, "ask", "unit_id", "award_id", "year")
    elif not action and list_name == "figures" and "unit_id" not in terms:
        del terms["list"]
        has_first_and_last_day = all(terms.get("period", "").split("/"))
        if has_first_and_last_day:  # the statistics go by award year, not by the decision's day
            return "/nominations", {"stage": "honoured", "decided": terms.pop("period")} | _pop_params(
                terms, *_CASE_FIELDS
            )
        return "/statistics", _pop_params(terms, *_CASE_FIELDS)
    return None


def _choose_exceptions_page(ctx: PageContext, terms: Terms) -> tuple[str, Terms] | None:
    """Choose the page for a search about irregular cases, and remove the terms used; None if no page fits."""
    exception_kind = terms.get("exception")
    if not exception_kind or (exception_kind == ExceptionKind.CORRECTED and terms.keys() & {"act", "noun"}):
        return None
    if ctx.visibility.is_provincial_staff:
        del terms["exception"]
        lacks_first_day = terms.get("period", "/").startswith("/")
        time_field = "year" if "year" in terms or lacks_first_day else "period"
        return "/exceptions", ({} if exception_kind == "all" else {"kind": exception_kind}) | _pop_params(
            terms, time_field, "unit_id"
        )
    if exception_kind == ExceptionKind.LATE:
        return "/nominations", {"only": terms.pop("exception")} | _pop_params(terms, *_CASE_FIELDS)
    return None


def _pop_audit_filters(terms: Terms) -> Terms:
    """Remove the terms that the audit log can filter by, and return them as its query parameters."""
    if not terms.keys() & {"act", "noun"} and terms.get("exception") in TAGS_BY_ACTION:
        terms["act"] = terms.pop("exception")
    if AWARD_WORD in terms and not terms.keys() & {"act", "person", "noun", *CASE_PARAMS}:
        terms["act"] = "awarded"

    action = terms.pop("act", "")
    params = _pop_params(terms, *CASE_PARAMS, "award_id", "year", "person", "period")
    if action not in _ACTIONS_ON_DECISIONS:
        params |= _pop_params(terms, "bloc_id")
    if not params.keys() & {*CASE_PARAMS}:
        if action not in _ACTIONS_THAT_NAME_OTHERS:
            params |= _pop_params(terms, "role")
        return params | ({"act": action} if action else _pop_params(terms, "noun"))

    # A case's summary has its status and its prize. Its whole history is listed, and the action is highlighted.
    _pop_params(terms, "list")
    return params | _pop_params(terms, "why") | ({"about": action} if action else {})


def _pop_params(terms: Terms, *fields: str) -> Terms:
    """Remove these terms, and return them as query parameters."""
    params = {field: terms.pop(field) for field in fields if field in terms}
    since, _, until = params.pop("period", "").partition("/")
    return params | {field: day for field, day in (("since", since), ("until", until)) if day}


def _pop_params_with_award_year(terms: Terms, *fields: str) -> Terms:
    """Remove and return terms for a page that has only award years. There, “last year” is one."""
    if "year" not in terms and (year := find_whole_year(_pop_params(dict(terms), "period"))):
        del terms["period"]
        terms["year"] = year
    return _pop_params(terms, *fields)


# --- the terms of a search ------------------------------------------------------------------------

_SETBACKS = ("returned", "refused", "cancelled")
"""These win over another action: “which appraisals were refused” must not list those that passed."""
_IGNORED = re.compile(r"\b(?:kh[oô]ng|ch[uư]a)(?=\s*(?:[,.;?!]|$))|['’]s\b|\bno\.?\s*(?=\d)", re.IGNORECASE)
"""Words that only look like a negation, at the end of a clause or before a number, and the English possessive."""


def _parse_search_text(ctx: PageContext, text: str) -> ParsedSearch:
    """Parse a search against the names and keywords that it may contain, and then against the recipients' names."""
    text = re.sub(r"n['’]t\b", " not", _IGNORED.sub("", unicodedata.normalize("NFC", text)))

    def parse(names_by_field: Mapping[str, Names]) -> ParsedSearch:
        """Parse with the fillers of the language that leaves the least unknown."""
        filler_lists = (_list_words(ctx, "search_words", {"fillers": ""}, [language]) for language in LANGUAGES)
        searches = (
            parse_search(text, {**names_by_field, FILLER: fillers}, ("unit_id",), ctx.today) for fillers in filler_lists
        )
        return min(searches, key=lambda parsed_search: len(" ".join(parsed_search.list_phrases())))

    all_names_by_field = _map_search_terms_by_field(ctx)
    search = parse(all_names_by_field)

    if search.list_phrases():  # some words were not understood
        setback_words = [(action, word) for action, word in all_names_by_field["act"] if action in _SETBACKS]
        setback_names_by_field = {**all_names_by_field, "act": setback_words}
        setback_search = parse(setback_names_by_field)
        if "act" in setback_search.values:
            all_names_by_field = setback_names_by_field
            search = setback_search

    if recipients := _find_recipients_in_search(ctx, search):
        official_names = [
            name_and_phrase for name_and_phrase in all_names_by_field["person"] if name_and_phrase not in recipients
        ]
        search = parse({**all_names_by_field, "person": official_names, "honoured": recipients})
    return search


def _replace_number_with_decision(ctx: PageContext, values_by_field: Mapping[str, str]) -> Terms:
    """Replace a number with the one decision that has it. A date next to the number is that decision's date."""
    terms = dict(values_by_field)
    if "number" not in terms:
        return terms
    year = extract_first_year(terms.get("period") or terms.get("year", ""))
    match ctx.container.case_queries.find_decisions_by_number(terms["number"], ctx.visibility, year):
        case [decision]:
            _pop_params(terms, "number", "year", "period")
            terms["chain"] = decision.chain
    return terms


MAX_PHRASES = 6


def _find_recipients_in_search(ctx: PageContext, search: ParsedSearch) -> list[tuple[str, str]]:
    """Look up the recipients whom a search may name; there are too many to preload.

    A name that also belongs to a user account is taken as a recipient's only if it follows “for” or the action.
    """
    official_name = search.values.get("person", "")
    unknown_phrases = search.list_phrases()
    capitalised_phrases = []
    for phrase in unknown_phrases:
        for is_capitalised, words in groupby(phrase.split(), key=str.istitle):
            if is_capitalised:
                capitalised_phrases.append(" ".join(words))

    phrases = sorted({*unknown_phrases, *capitalised_phrases}, key=len, reverse=True)[:MAX_PHRASES]
    queries = ctx.container.case_queries
    names_by_spelling = queries.search_honoured_names(filter(None, (official_name, *phrases)), ctx.visibility)

    prepositions = [word for _, word in _list_words(ctx, "search_words", {"before_nominee": ""})]
    follows_action = ("act", "person") in pairwise(field for _, field in search.words)
    names_and_phrases = []
    for spelling, name in names_by_spelling.items():
        names_and_phrases += [(name, f"{preposition} {spelling}") for preposition in prepositions]
        if follows_action or spelling != official_name:
            names_and_phrases.append((name, spelling))
    return names_and_phrases


def _list_words(
    ctx: PageContext, vocabulary: str, values_by_code: Mapping[str, str], languages: Iterable[Language] = LANGUAGES
) -> Names:
    """Pair each value with the words that the wording lists, separated by commas, under its code.

    The value is what the word means in a search; it is "" where only the word matters.
    """
    return [
        (value, word)
        for language in languages
        for code, value in values_by_code.items()
        for word in ctx.container.wording.get_label(language, vocabulary, code).split(", ")
    ]


def _list_unit_names(ctx: PageContext) -> Names:
    ids_and_names = []
    for unit in ctx.name_lookup.unit_histories.by_id.values():
        names = [unit.founding_name, unit.founding_short_name]
        names += [renaming.name for renaming in unit.names]
        names += [renaming.short_name for renaming in unit.names]
        ids_and_names += [(unit.unit_id, name) for name in names if name]
    return ids_and_names


def _list_bloc_names(ctx: PageContext) -> Names:
    ids_and_names = []
    for bloc in ctx.name_lookup.blocs_by_id.values():
        ids_and_names.append((bloc.id, bloc.name))
        ids_and_names.append((bloc.id, bloc.name.replace(" thi đua", "")))
    return ids_and_names


def _list_award_names(ctx: PageContext, search_words: Names) -> Names:
    full_names_by_id = dict(ctx.award_choices)
    ids_and_names = []
    for award_id, full_name in ctx.award_choices:
        names = (full_name, ctx.get_label("award_short", award_id), *ALIASES_BY_CODE.get(award_id, ()))
        ids_and_names += [(award_id, name) for name in names]
    ids_and_names += [(award_id, word) for award_id, word in search_words if award_id in full_names_by_id]
    return ids_and_names


def _map_search_terms_by_field(ctx: PageContext) -> dict[str, Names]:
    def list_keywords(vocabulary: str) -> Names:
        return _list_words(ctx, vocabulary, {code: code for code in ctx.list_vocabulary_codes(vocabulary)})

    return {
        "unit_id": _list_unit_names(ctx),
        "bloc_id": _list_bloc_names(ctx),
        "person": [(name, name) for name in ctx.container.database.accounts.list_names_by_id().values()],
        "award_id": _list_award_names(ctx, list_keywords("award_asked")),
        "act": list_keywords("deed_asked"),
        "ask": list_keywords("topic_asked"),
        "exception": list_keywords("exception_asked"),
        "list": list_keywords("list_asked"),
        "noun": list_keywords("noun_asked"),
        "role": [
            *list_keywords("role_asked"),
            *(
                (Role.STANDING_OFFICER, province.standing_body_name)
                for province in ctx.name_lookup.provinces_by_id.values()
            ),
        ],
        "why": _list_words(ctx, "search_words", {"why": "yes"}),
        AWARD_WORD: _list_words(ctx, "search_words", {"awards": "yes"}),
        DECISION_WORD: _list_words(ctx, "search_words", {"decisions": "yes"}),
        NEGATION: _list_words(ctx, "search_words", {"negations": ""}),
        UNKNOWN: _list_words(ctx, "search_words", {"false_matches": ""}),
    }

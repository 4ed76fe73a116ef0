"""Turns an auditor's question into the URL of the page that answers it, and says what the answer leaves out."""

import re
import unicodedata
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, replace
from datetime import date, datetime
from functools import partial
from urllib.parse import urlencode

from api.pages.base.case_titles import CaseTitles
from api.pages.base.context import PageContext
from api.pages.history.answers import Topic
from api.services.queries.history_search import Names, ParsedQuestion, parse_audit_search_query
from suyton.domain.audit_exceptions import EXCEPTION_RULES, list_tags_of_kind
from suyton.domain.calendar import HANOI
from suyton.domain.decision import assignment as assigning
from suyton.domain.decision.signatures import SIGNATURE_TAGS
from suyton.domain.departures import ExceptionKind
from suyton.domain.procedure import drop_empty_values
from suyton.domain.text.short_forms import ALIASES_BY_CODE
from suyton.wording import LANGUAGES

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
    "issued": ("clerk:decision:issued", "clerk:decision:issued_on_paper"),
    "numbered": ("clerk:decision:numbered", "clerk:decision:issued_on_paper"),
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

_QUESTION_PARTICLE = re.compile(r"\b(kh[oô]ng|ch[uư]a)\W*$", re.IGNORECASE)
"""At the end, these words only make a sentence a question. Elsewhere they negate it."""

DATE_PARAMS = ("since", "until", "before")


def convert_question_to_filters(ctx: PageContext, question: str) -> dict[str, str]:
    return {
        name: value for name, value in _convert_question_to_url_params(_parse_search_question(ctx, question)) if value
    }


@dataclass(frozen=True)
class UnusedParts:
    """The parts of a question that its answer does not take into account."""

    unknown_words: tuple[str, ...] = ()
    filters: tuple[str, ...] = ()
    """The filters, in words, that were understood but that the answering page does not have."""


def find_unused_parts(ctx: PageContext, question: str) -> UnusedParts:
    """Compare a question with the query parameters of the page that answers it."""
    if not question:
        return UnusedParts()
    parsed, params = _parse_search_question(ctx, question), ctx.query_params
    unused = {name: value for name, value in _convert_question_to_url_params(parsed) if value != params.get(name)}
    kind = unused.pop("exception", "")
    action = unused.pop("about", "") or unused.get("act", "")
    unused["act"] = "" if action == "awarded" and params.get("ask") == Topic.MOST else action
    filters = [*describe_filters(ctx, unused).values()]
    if kind and ctx.request.url.path != "/exceptions" and not params.keys() & {"act", "about", "ask"}:
        filters.append(ctx.say("page.exceptions.title") if kind == "all" else ctx.get_label("exception", kind))
    return UnusedParts(_list_unknown_words(ctx, parsed), tuple(filters))


def _list_unknown_words(ctx: PageContext, parsed: ParsedQuestion) -> tuple[str, ...]:
    """List the words that were not understood, except the filler words of any language."""
    lists = (ctx.container.wording.format_message(language, "page.history.passed_over") for language in LANGUAGES)
    fillers = {word for words in lists for word in words.replace(",", "").split()}
    return tuple(phrase for phrase in parsed.unknown if not fillers.issuperset(phrase.lower().split()))


def _parse_search_question(ctx: PageContext, question: str) -> ParsedQuestion:
    """Parse a question; a number that matches no single decision counts as an unknown word."""
    question = _QUESTION_PARTICLE.sub("", unicodedata.normalize("NFC", question))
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
    if params.get("ask") == Topic.ALTERED and "chain" in params:  # asked of one decision, it means a correction
        params = {"chain": params["chain"], "exception": ExceptionKind.CORRECTED}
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
    if kind == ExceptionKind.LATE and not params:
        return "/nominations?only=late"
    if kind in TAGS_BY_ACTION:
        params = {name: value for name, value in params.items() if name not in {"act", "about"}}
        params["about" if "chain" in params else "act"] = kind
    return f"/history?{urlencode({**params, 'question': question})}"


def _convert_question_to_url_params(parsed: ParsedQuestion) -> Iterator[tuple[str, str]]:
    about = dict(parsed.meant)
    action = about.pop("act", "")
    yield from about.items()
    yield "year", str(parsed.year or "")
    yield "since", parsed.since.isoformat() if parsed.since else ""
    yield "until", parsed.until.isoformat() if parsed.until else ""
    # For one unit, person or decision, list the whole history and highlight the action, not filter by it.
    yield "about" if about.keys() & {"unit_id", "honoured", "chain"} else "act", action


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
            for language in LANGUAGES
            for word in ctx.container.wording.get_label(language, "deed_asked", action).split(", ")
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


def describe_filters(ctx: PageContext, params: Mapping[str, str]) -> dict[str, str]:
    """Put each filter among the query parameters into words, by parameter name."""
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
    return {
        name: f"{ctx.get_label('history_field', name)}: {format_value(params[name])}"
        for name, format_value in formatters.items()
        if params.get(name)
    }


def _format_filter_time(ctx: PageContext, text: str) -> str:
    parsed = parse_filter_time(text)
    if parsed is None:
        return text
    return ctx.format_time(parsed) if "T" in text else ctx.format_day(parsed.date())


def parse_filter_time(text: str) -> datetime | None:
    """Parse a `date` or `datetime-local` value as Vietnam time; return None if invalid."""
    try:
        parsed = datetime.fromisoformat(text).replace(tzinfo=HANOI)
    except ValueError:
        return None
    return parsed if date.min.year < parsed.year < date.max.year else None

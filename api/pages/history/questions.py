"""Turns an auditor's question into the URL of the page that answers it, or says why none does."""

import re
import unicodedata
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, replace
from datetime import date, datetime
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
from suyton.domain.text.short_forms import ALIASES_BY_CODE
from suyton.wording import LANGUAGES

SIGNING_ACTIONS = ("signed", "signed_for")
"""Actions that are attributed to the signer, whoever made the audit entry."""
_APPROVING_ACTIONS = ("appraised", "approved", "signed")
_COLLECTIVE_REFUSAL_TAGS = ("bloc:nomination:not_acclaimed", "council:nomination:not_recommended")
_COLLECTIVE_APPROVAL_TAGS = ("bloc:nomination:acclaimed", "council:nomination:recommended")
COLLECTIVE_RESULT_TAGS = (*_COLLECTIVE_APPROVAL_TAGS, *_COLLECTIVE_REFUSAL_TAGS)
TAGS_BY_ACTION: Mapping[str, tuple[str, ...]] = {
    **dict.fromkeys(SIGNING_ACTIONS, SIGNATURE_TAGS),
    "approved": ("standing:nomination:appraised", *_COLLECTIVE_APPROVAL_TAGS, *SIGNATURE_TAGS),
    "returned": (
        "bloc:nomination:returned",
        "standing:nomination:returned",
        "council:nomination:sent_back",
        "signer:decision:sent_back",
    ),
    "refused": ("standing:nomination:refused", *_COLLECTIVE_REFUSAL_TAGS),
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


@dataclass(frozen=True)
class QuestionReading:
    """A parsed audit question. It is answered only if every word is understood and one page supports its filters."""

    filters: Mapping[str, str]
    url: str
    """The page that answers the question, or that declines it."""
    unknown_words: tuple[str, ...] = ()
    unused_filters: tuple[str, ...] = ()
    """The filters, in words, that were understood but that the answering page does not have."""

    @property
    def is_declined(self) -> bool:
        return bool(self.unknown_words or self.unused_filters or not self.filters)


def read_question(ctx: PageContext, question: str) -> QuestionReading:
    parsed = _parse_search_question(ctx, question)
    filters = {name: value for name, value in _convert_question_to_url_params(parsed) if value}
    path, params, unused = _choose_answering_page(ctx, filters)
    declined_url = f"/history?{urlencode({'question': question})}"
    reading = QuestionReading(filters, declined_url, parsed.unknown, _describe_unused_filters(ctx, unused))
    if reading.is_declined:
        return reading
    return replace(reading, url=f"{path}?{urlencode({**params, 'question': question})}")


def suggest_questions_for_namesakes(ctx: PageContext, question: str, reading: QuestionReading) -> list[str]:
    """Reword the question for each account that shares a name in it."""
    names = {label: label.rpartition(" (")[0] for label in ctx.name_lookup.names_by_account_id.values()}
    return [
        re.sub(re.escape(name), label.replace("\\", r"\\"), question, flags=re.IGNORECASE)
        for label, name in names.items()
        if name.lower() in question.lower() and any(one.lower() in name.lower() for one in reading.unknown_words)
    ]


def _describe_unused_filters(ctx: PageContext, unused: Mapping[str, str]) -> tuple[str, ...]:
    described = [*describe_filters(ctx, {"act": unused.get("about", ""), **unused}).values()]
    if kind := unused.get("exception"):
        described.append(ctx.say("page.exceptions.title") if kind == "all" else ctx.get_label("exception", kind))
    return tuple(described)


def _parse_search_question(ctx: PageContext, question: str) -> ParsedQuestion:
    """Parse a question; a number that matches no single decision counts as an unknown word."""
    question = _QUESTION_PARTICLE.sub("", unicodedata.normalize("NFC", question))
    fillers = [ctx.container.wording.format_message(one, "page.history.passed_over").split(", ") for one in LANGUAGES]

    def parse(names: Mapping[str, Names]) -> ParsedQuestion:
        """Parse with the fillers of the language that leaves the least unknown."""
        readings = (parse_audit_search_query(question, names, ("unit_id",), one, ctx.today) for one in fillers)
        return min(readings, key=lambda one: len(" ".join(one.unknown)))

    known = dict(_map_search_terms_by_filter(ctx))
    parsed = parse(known)
    if parsed.meant.get("act") in _APPROVING_ACTIONS:
        words = [word for action, word in known["act"] if action in _APPROVING_ACTIONS]
        if any(phrase.lower() in words for phrase in parsed.unknown):
            known["act"] = [("approved", word) for word in words]  # “appraised and signed” asks who approved
            fillers = [[*one, *words] for one in fillers]
            parsed = parse(known)
    if parsed.unknown and parsed.meant.get("act") in SIGNING_ACTIONS:
        known["account_id"] = _list_accounts_preferring_signers(ctx)
        parsed = parse(known)
    if honoured := _find_recipients_in_question(ctx, parsed):
        parsed = parse({**known, "honoured": honoured})
    if not parsed.number:
        return parsed
    year = parsed.since.year if parsed.since else parsed.year
    numbered = ctx.container.case_queries.find_decisions_by_number(parsed.number, ctx.visibility, year)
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

    A name that also belongs to a user account is taken as a recipient's only if it follows the word “for”.
    """
    official = ctx.name_lookup.names_by_account_id.get(parsed.meant.get("account_id", ""), "")
    phrases = sorted(parsed.unknown, key=len, reverse=True)[:MAX_PHRASES]
    names = ctx.container.case_queries.search_honoured_names(filter(None, (official, *phrases)), ctx.visibility)
    before = ctx.say("page.history.before_honoured").split(", ")
    return [
        *((name, f"{word} {name}") for name in names for word in before),
        *((name, name) for name in names if name != official),
    ]


def _choose_answering_page(ctx: PageContext, filters: Mapping[str, str]) -> tuple[str, dict[str, str], dict[str, str]]:
    """Return the path and query of the page that best answers these filters, and the filters it cannot apply."""
    rest = dict(filters)

    def take(*names: str) -> dict[str, str]:
        return {name: rest.pop(name) for name in names if name in rest}

    if rest.get("ask") == Topic.ALTERED and "chain" in rest:  # asked of one decision, it means a correction
        del rest["ask"]
        rest.setdefault("exception", ExceptionKind.CORRECTED)
    kind, action = rest.get("exception", ""), rest.get("act") or rest.get("about")
    if rest.get("ask") == Topic.MOST:
        if action == "awarded":
            take("act", "about")
        return "/history", take("ask", "unit_id", "award_id", "year"), rest
    if "ask" in rest:
        return "/history", take("ask"), rest
    has_other_filters = rest.keys() - {"exception", "year", "unit_id", "act", "about"}
    needs_audit_log = "chain" in rest or (kind in TAGS_BY_ACTION and has_other_filters)
    if kind and ctx.visibility.is_provincial_staff and not needs_audit_log:
        del rest["exception"]
        return "/exceptions", ({} if kind == "all" else {"kind": kind}) | take("year", "unit_id"), rest
    if rest == {"exception": ExceptionKind.LATE}:
        return "/nominations", {"only": "late"}, {}
    if kind in TAGS_BY_ACTION and not action:
        rest["about" if "chain" in rest else "act"] = rest.pop("exception")
    unused = take("exception")
    return "/history", rest, unused


def _convert_question_to_url_params(parsed: ParsedQuestion) -> Iterator[tuple[str, str]]:
    about = dict(parsed.meant)
    action = about.pop("act", "")
    yield from about.items()
    yield "year", str(parsed.year or "")
    if not parsed.is_range_doubtful:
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
            for name in (
                full,
                ctx.get_label("award_short", award_id),
                *ALIASES_BY_CODE.get(award_id, ()),
                *(ctx.container.wording.get_label(language, "award_asked", award_id) for language in LANGUAGES),
            )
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
        "act": lambda action: ctx.get_label("deed", action),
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

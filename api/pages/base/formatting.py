"""Localisation for pages: messages, labels, numbers and times in the user's language."""

import re
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from decimal import Decimal
from functools import cached_property, partial

from api.pages.base.forms import PAPER_FIELD, FieldError, FormError
from api.services.queries.case_names import replace_ids_with_names
from api.services.queries.display_names import Names
from api.services.queries.finding_text import (
    format_entry_actor,
    format_needed_change,
    format_refusal_facts,
)
from api.web.container import Container
from suyton.adapters.persistence.decision_queries import DecisionLine
from suyton.domain.alphabet import vietnamese_sort_key
from suyton.domain.audit import (
    IN_PLACE_OF,
    INPUT_HASH_FACT,
    Cause,
    Entry,
    SealedEntry,
    SignatureStatus,
)
from suyton.domain.authority import Actor, Appointment, Role
from suyton.domain.calendar import HANOI, end_of
from suyton.domain.decision.decision import Decision, DecisionKind
from suyton.domain.errors import DomainError
from suyton.domain.nomination.limits import ExplanationLine
from suyton.domain.person import Office, Person, parse_office
from suyton.domain.rules.edition import Stated
from suyton.domain.rules.own import WAGE
from suyton.domain.rules.rulebook import AwardRule
from suyton.domain.rules.terms import Ground
from suyton.domain.sitting.minutes import LineMinutes
from suyton.domain.yearly_table import TableLine, YearlyTable
from suyton.ports import Notice
from suyton.wording import Language
from suyton.wording.figures import shown_day, shown_near_day, shown_number, shown_time

Options = Sequence[tuple[str, str]]
"""The options of a select field, as pairs of value and label."""


def sort_options_by_name(named: Iterable[tuple[str, str]], *, are_people: bool = False) -> Options:
    """Sort pairs of id and name by name, in Vietnamese alphabetical order."""
    return sorted(named, key=lambda one: vietnamese_sort_key(one[1], is_person=are_people))


TIMESTAMP_FACTS = frozenset(
    {"closes_at", "meets_at", "until", "scores_due_at", "valid_from", "valid_to"}
)
"""The names of facts whose values are ISO timestamps."""

DAYS = frozenset(
    {"effective_on", "begins_on", "ends_on", "day_off", "day_worked", "day_taken_back"}
)

OUR_VALUE = "giá trị mặc định của phần mềm"
"""The source that rule packs cite where no legal text sets a value."""

CODED = (
    "capacity",
    "choice",
    "award",
    "fact_kind",
    "answer",
    "post",
    "station",
    "outcome.office",
    "hold_cause",
    "hold_conclusion",
    "refusal_ground",
    "cancellation_ground",
    "agency_answer",
)
"""Vocabularies in which a fact's value may be a code."""

OF_RULES = (
    *("tie", "paper_form", "candidates", "recusal", "silence", "unproven", "stand_ins"),
    *("unreturned", "voting_form", "equal_scores", "year_plan", "role", "station", "paper"),
)
"""Vocabularies in which the value of a province's own rule may be a code."""

_OF_A_SHEET = re.compile(r"(?:(.+):)?(criterion|sheet|place|checker)(?::(.+))?")
"""Matches the name of a score sheet fact, optionally prefixed by unit and suffixed by criterion."""
_OPINION = re.compile(r"opinion:(.+):([a-z]+)")
"""Matches the name of the fact for a written opinion: the member, then the choice or remark."""
_REASON_OF = re.compile(r"(.+):reason")
_COUNT = re.compile(r"(\d+/\d+) ([a-z_]+)")
"""A line of a count, such as ``9/7 carried``."""


HALF_A_YEAR = 183
"""In days. Dates at least this far away are shown with their year."""


@dataclass(frozen=True)
class Due:
    """A deadline for display: its formatted day, and how far off it is."""

    at: datetime
    day: str
    days: int
    """Calendar days from today; negative once the deadline has passed."""
    is_late: bool


class Words:
    """Formats messages and values in the user's language. The base class of `PageContext`."""

    container: Container
    language: Language
    now: datetime
    actor: Actor
    on: date | None = None
    """The past day as of whose end the page shows its data; None for the present."""

    @property
    def today(self) -> date:
        """The current date in Hanoi."""
        return self.day_of(self.now)

    @staticmethod
    def day_of(at: datetime) -> date:
        """Return the date of a timestamp in Hanoi."""
        return at.astimezone(HANOI).date()

    @property
    def yesterday(self) -> date:
        return self.today - timedelta(days=1)

    @cached_property
    def names(self) -> Names:
        return Names(self.container.records, self.container.database.accounts, self.today)

    def say(self, key: str, /, **facts: object) -> str:
        return self.container.wording.say(self.language, key, **facts)

    def term(self, vocabulary: str, code: object) -> str:
        return self.container.wording.term(self.language, vocabulary, str(code))

    def _find_term(self, vocabularies: Iterable[str], code: str) -> str:
        """Return the code's label from the first vocabulary that has it, or an empty string."""
        worded = (self.term(vocabulary, code) for vocabulary in vocabularies)
        return next((label for label in worded if label != code), "")

    def field(self, act: str, name: str) -> str:
        """Return the label of a field in an act's form."""
        own = f"field_of.{act}.{name}"
        return self.say(own if self.container.wording.has(self.language, own) else f"field.{name}")

    def fault(self, act: str, wrong: FieldError) -> str:
        """Format a field error for the summary above the form: field label, then message."""
        own, every = f"field_of.{act}.{wrong.field}", f"field.{wrong.field}"
        known = next(
            (key for key in (own, every) if self.container.wording.has(self.language, key)), ""
        )
        kind = wrong.field.removeprefix(PAPER_FIELD)
        where = self.say(known) if known else self.term("paper", kind)
        is_unnamed = where == wrong.field
        return wrong.sentence if is_unnamed else f"{where}: {wrong.sentence}"

    def button(self, act: str) -> str:
        """Return the label of an act's button, falling back to the act's name."""
        return self._find_term(("button", "act"), act) or act

    def todo(self, act: str) -> str:
        """Return an act's short label for task lists."""
        return self._find_term(("todo", "act"), act) or act

    def hint(self, name: str) -> str:
        """Return a field's help text, or an empty string."""
        key = f"hint.{name}"
        return self.say(key) if self.container.wording.has(self.language, key) else ""

    def time(self, at: datetime | None) -> str:
        return "" if at is None else shown_time(at, self.language)

    def day(self, day: date) -> str:
        return shown_day(day, self.language)

    @property
    def moment(self) -> datetime:
        """The time as of which the page is shown: now, or the end of a past day."""
        return end_of(self.on) if self.on else self.now

    def due(self, at: datetime) -> Due:
        """Describe a deadline relative to the page's time, by the calendar in Vietnam."""
        days = (self.day_of(at) - self.day_of(self.moment)).days
        format_day = shown_near_day if abs(days) < HALF_A_YEAR else shown_day
        return Due(at, format_day(self.day_of(at), self.language), days, at < self.moment)

    def distance(self, at: datetime) -> str:
        """Format the time until a deadline: “còn 3 ngày”, “hôm nay”, “quá 2 ngày”."""
        found = self.due(at)
        if found.days == 0:
            return self.say("page.due.passed_today" if found.is_late else "page.due.today")
        return self.say("page.due.late" if found.is_late else "page.due.left", days=abs(found.days))

    def since(self, at: datetime) -> str:
        """Format the day on which something began: “hôm nay”, “10/12”."""
        found = self.due(at)
        is_today = found.days == 0 and not self.on
        return self.say("page.due.today") if is_today else found.day

    def waited(self, at: datetime) -> str:
        """Format the number of days that something has waited since ``at``."""
        days = -self.due(at).days
        return self.say("page.home.days", count=days) if days else self.say("page.due.today")

    def clock(self, at: datetime) -> str:
        """Format a past timestamp, without the date if it is today."""
        there = at.astimezone(HANOI)
        return f"{there:%H:%M}" if there.date() == self.today else self.time(at)

    def number(self, value: Decimal | None) -> str:
        """Format a number for the language, such as 96,5 in Vietnamese."""
        return "" if value is None else shown_number(value, self.language)

    def outcome_name(self, outcome: str, *, own: bool) -> str:
        """Return an outcome's label for the office, or with ``own`` for the nominating unit."""
        return self.term("outcome.unit" if own else "outcome.office", outcome)

    def notice(self, notice: Notice) -> str:
        """Return the text of a notice."""
        return self.say(f"notice.{notice.code}", **notice.told)

    def who(self, sealed: SealedEntry, *besides: str) -> str:
        """Name the actor of an audit entry; for an automatic one, the person who caused it."""
        entry = sealed.entry
        if name := format_entry_actor(self.container.wording, self.language, sealed, *besides):
            return name
        if entry.role == Role.PROCESS:
            return self.term("role", entry.role)
        return ", ".join((entry.account_name or self.say("page.history.destroyed"), *besides))

    def done_by(self, sealed: SealedEntry) -> str:
        """Say who did an act, in whose place, and on behalf of which unit or body."""
        entry, by = sealed.entry, sealed.caused_by or sealed.entry
        absent = by.in_place_of if isinstance(by, Cause) else entry.facts.get(IN_PLACE_OF)
        besides = []
        if absent:
            besides.append(self.say("page.in_place_of", name=self.names.people[absent]))
        is_entered = sealed.signature is not None and bool(sealed.signature.entered_by)
        if by.on_behalf_of and not is_entered:
            besides.append(self.say("page.on_behalf_of", scope=self.behalf(sealed)))
        return self.who(sealed, *besides)

    def behalf(self, sealed: SealedEntry) -> str:
        """Name on whose behalf an act was done; for a signature, on whose behalf its signer signed."""
        signature, by = sealed.signature, sealed.caused_by or sealed.entry
        if signature and signature.entered_by:
            is_current = signature.status is SignatureStatus.CURRENT
            return self.names.people.get(signature.on_behalf_of, "") if is_current else ""
        return self.names.scope(by.role, by.on_behalf_of) if by.on_behalf_of else ""

    def entry_facts(self, entry: Entry) -> dict[str, str]:
        """Return an audit entry's action and time, as parameters for a message."""
        return {"what": self.term("tag", entry.tag), "at": self.clock(entry.at)}

    def spoken(self, line: ExplanationLine) -> str:
        """Return the text of one line of an explanation."""
        return self.say(f"explanation.{line.code}", **dict(line.facts))

    def said(self, one: Stated) -> str:
        """Return the text of a rule pack's provision."""
        return self.say(f"provision.{one.code}", **dict(one.facts))

    def rule_name(self, rule: str, *, is_short: bool = False) -> str:
        """Return the label of a rule such as ``council_ballot.quorum``; ``is_short`` omits its
        group.
        """
        if rule.startswith(f"{WAGE}."):  # each base wage is stored under its date
            rule = WAGE
        head, _, key = rule.rpartition(".")
        vocabulary = {"route": "kind", "prize": "subject_kind"}.get(head, "rule_name")
        name = self.term(vocabulary, key)
        if is_short or head in {"", "limit", "policy", "money", "general"}:
            return name
        return f"{self.term('rule_name', head)}: {name}"

    def refused(self, error: DomainError) -> str:
        """Return the message for a domain error."""
        return self.why_not(error.code, error.facts)

    def format_form_error(self, fault: FormError) -> str:
        """Return the message for a form error."""
        return self.say(f"fault.{fault.code}", **fault.facts)

    def why_not(self, code: str, facts: Mapping[str, str]) -> str:
        """Return the message for a refusal, given its stored code and facts."""
        container, language = self.container, self.language
        named = replace_ids_with_names(
            container.database, container.wording, language, facts, self.actor, self.now
        )
        return self.say(f"error.{code}", **format_refusal_facts(container.wording, language, named))

    def clause(self, source: str) -> str:
        """Shorten a rule's citation for a case's pages; the rule pages show it in full."""
        if OUR_VALUE not in source.casefold():
            return self.container.wording.cited(self.language, source)
        followed = source.partition(", theo ")[2]
        if not followed:
            return self.say("page.explain.our_value")
        return self.container.wording.cited(self.language, followed)

    def name_of(self, one: AwardRule | Ground | TableLine | YearlyTable) -> str:
        """Return the Vietnamese or English name, according to the user's language."""
        return one.name_vi if self.language == "vi" else one.name_en

    def decision_name(self, decision: Decision | DecisionLine) -> str:
        """Name a decision by its recipients, prefixed with its kind unless it is a grant."""
        name = decision.honoured_name
        if decision.names > 1:
            name = self.say("page.decisions.and_more", name=name, count=decision.names - 1)
        if decision.kind is DecisionKind.GRANT:
            return name
        return f"{self.term('decision_kind', decision.kind)}: {name}"

    def unit_as_written(self, unit_id: str, written: str) -> str:
        """Return a unit's name as recorded in a case, with its current name if that differs."""
        printed = self.names.unit_printed(unit_id)
        if printed in (written, unit_id):
            return written
        return self.say("page.units.formerly", printed=printed, name=written)

    def worded(self, vocabulary: str, codes: Iterable[object]) -> Options:
        """Build select options from codes, labelled from a vocabulary."""
        return [(str(code), self.term(vocabulary, code)) for code in codes]

    def vocabulary(self, prefix: str) -> list[str]:
        """List the codes that have a label under ``prefix``, in the order of the wording file."""
        start = f"{prefix}."
        terms = self.container.wording.sentences[self.language]
        return [key.removeprefix(start) for key in terms if key.startswith(start)]

    @property
    def award_choices(self) -> Options:
        """Every award of every pack, by id and name."""
        ids = dict.fromkeys(a.id for pack in self.container.rulebooks.packs() for a in pack.awards)
        return self.worded("award", ids)

    @property
    def bloc_choices(self) -> Options:
        return sort_options_by_name((bloc.id, bloc.name) for bloc in self.names.blocs.values())

    @property
    def unit_choices(self) -> Options:
        return sort_options_by_name(self.names.units.items())

    @property
    def person_choices(self) -> Options:
        return sort_options_by_name(self.names.people.items(), are_people=True)

    def percent(self, line: LineMinutes) -> str:
        """Format a share as a percentage with two decimals, such as 86,67 % in Vietnamese."""
        return f"{self.number(Decimal(line.hundredths).scaleb(-2))} %"

    def fact_name(self, name: str) -> str:
        """Return a fact's label, replacing unit and nomination ids in it with their names."""
        if explained := _REASON_OF.fullmatch(name):
            return f"{self.named(explained[1])} ({self.say('page.reason').lower()})"
        if opinion := _OPINION.fullmatch(name):
            remark = opinion[2] == "remark"
            label = self.say("page.remark") if remark else self.term("choice", opinion[2])
            return f"{self.named(opinion[1])}: {label.lower()}"
        if sheet := _OF_A_SHEET.fullmatch(name):
            unit, what, code = sheet.groups(default="")
            label = self.say(f"sheet_fact.{what}", code=code)
            return f"{self.named(unit)}: {label}" if unit else label
        return self._find_term(("fact", "field"), name) or self.named(name)

    def fact_value(self, name: str, value: str) -> str:
        """Format a fact's value: times in Vietnam time, codes and ids as their names."""
        if say := self._facts.get(name):
            return say(value)
        if (opinion := _OPINION.fullmatch(name)) and opinion[2] != "remark":
            return "; ".join(self.named(one) for one in value.split(", "))
        if counted := _COUNT.fullmatch(value):
            return f"{counted[1]}, {self.term('result', counted[2])}"
        return self._find_term(CODED, value) or self.named(value)

    @cached_property
    def _facts(self) -> Mapping[str, Callable[[str], str]]:
        """The formatters of the facts that need their own, by fact name."""

        def each(say: Callable[[str], str]) -> Callable[[str], str]:
            return lambda value: "; ".join(map(say, value.split(", ")))

        return {
            INPUT_HASH_FACT: lambda value: value[:12],
            **dict.fromkeys(DAYS, lambda value: self.day(date.fromisoformat(value))),
            **dict.fromkeys(
                TIMESTAMP_FACTS, lambda value: self.time(datetime.fromisoformat(value))
            ),
            "aims": each(partial(self.term, "award_short")),
            "draft": partial(self.term, "draft"),
            "signing_mode": partial(self.term, "signing_mode"),
            "taken_back": partial(self.term, "act"),
            "to_bring": each(partial(self.term, "paper")),
            **dict.fromkeys(("member_units", "honours", "exemplary"), each(self.names.unit)),
            "keyed_roles": each(partial(self.term, "role")),
            "office": lambda value: self.office(parse_office(value)),
            **dict.fromkeys(("vice_chairs", "committee"), each(self.named)),
            "open_questions": each(
                partial(format_needed_change, self.container.wording, self.language)
            ),
            "published": self._say_published,
            "own_rule": self.rule_name,
            "own_value": each(self._own_value),
            "checked": partial(self.term, "provision.source"),
            "verdict_ground": self._ground,
        }

    def _say_published(self, value: str) -> str:
        """Format a decision's publication time, or the hash of a ballot's published count."""
        if value.isalnum():
            return self.say("page.history.published_count", sha256=value)
        return self.time(datetime.fromisoformat(value))

    def _own_value(self, code: str) -> str:
        """Format one part of a rule's value, such as ``3/4`` or ``casting``."""
        return self._find_term(OF_RULES, code) or code

    def _ground(self, ground_id: str) -> str:
        awards = (award for pack in self.container.rulebooks.packs() for award in pack.awards)
        grounds = (ground for award in awards for ground in award.grounds)
        return next((self.name_of(one) for one in grounds if one.id == ground_id), ground_id)

    def office(self, held: Office | Appointment) -> str:
        """Format an office as its role and scope."""
        where = self.names.scope(held.role, held.scope_id)
        return f"{self.term('role', held.role)}, {where}"

    def name_with_offices(self, person: Person) -> str:
        """Return a person's name with their offices, to distinguish namesakes."""
        offices = map(self.office, person.held(self.now))
        return ", ".join(dict.fromkeys((person.name, *offices)))

    def period(self, held: Appointment) -> str:
        """Format an appointment's period, including its last day."""
        first = self.day(self.day_of(held.valid_from))
        if held.valid_to is None:
            return self.say("page.people.since", first=first)
        last = self.day(self.day_of(held.valid_to - timedelta(microseconds=1)))
        return self.say("page.people.period", first=first, last=last)

    def named(self, subject: str) -> str:
        """Resolve the id of a person, unit or nomination to a name; return others unchanged."""
        year, _, rest = subject.partition(".")
        parts = rest.split(".")
        if year.isdecimal() and len(parts) == 3:
            return f"{self.names.unit(parts[1])} – {self.term('award', parts[2])}"
        return self.names.people.get(subject) or self.names.unit(subject)

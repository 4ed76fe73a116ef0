"""Find where today's answers differ from those of a release in a way that a program could notice."""

import json
import re
from collections import Counter
from dataclasses import dataclass
from fnmatch import fnmatchcase

SENTENCE_FIELDS = (
    "detail",
    "*.details",
    "*.sentence",
    "*.text",
    "*.would_change",
    "*.translated_reason",
    "*.step_name",
    "*.role_name",
    "*.action_name",
    "*title",
    "*pack_reason",
    "chosen_because",
    "findings.used",
    "warnings",
    "status",
    "items.status",
)
"""Texts for people, which may be reworded. They are compared only for being empty."""

VARYING_FIELDS = ("*.place", "reached", "pace.days.*", "*paper.size", "*.attachments.size", "next")
"""Positions in the log, durations, and the sizes of signed files."""

VARYING_TEXTS = {
    r"T\d\d:\d\d:\d\d(\.\d+)?": "T<time>",
    r"\b[0-9a-f]{64}\b": "<hash>",
    r'^"[0-9a-f]{32}"$': "<salt>",
    r'^"[0-9A-Z]{12}"$': "<verification code>",
    r"127\.0\.0\.1:\d+": "<host>",
}
"""A time keeps its date and its zone."""

IDENTIFYING_FIELDS = (
    ("id",),
    ("nomination_id",),
    ("subject_id",),
    ("sequence",),
    ("subject", "act", "role", "scope_id"),
    ("subject", "code", "role", "scope_id"),
    ("chain", "kind"),
    ("value", "label", "shown_under"),
    ("act", "href"),
)
"""An entry of a list is matched by the first of these that it has, and otherwise by its position."""

ABSENT = "<absent>"


@dataclass(frozen=True)
class Difference:
    request: str
    field: str
    """The keys that lead to the value, without positions in lists, such as "items.stage"."""
    released: object
    today: object

    @property
    def route(self):
        _scene, _number, _login, method, url = self.request.split()
        return f"{method} {url.partition('?')[0]}"

    def __str__(self):
        return f"{self.request} | {self.field}: {self.released!r:.200} is now {self.today!r:.200}"


@dataclass(frozen=True)
class AcceptedChange:
    route: str
    field: str
    reason: str

    def covers(self, difference):
        route_pattern = re.sub(r"{\w+}", "[^/]+", self.route)
        return difference.field == self.field and re.fullmatch(route_pattern, difference.route) is not None


def parse_accepted_changes(text):
    changes = []
    for line in text.splitlines():
        if line and not line.startswith("#"):
            parts = [part.strip() for part in line.split("|")]
            if len(parts) != 3 or not all(parts):
                raise ValueError(f"Write `METHOD /route | field | reason` instead of: {line}")
            changes.append(AcceptedChange(*parts))
    return changes


def list_differences(released_answers, todays_answers):
    differences = []
    for request, released in released_answers.items():
        today = todays_answers.get(request, {"status": ABSENT})
        if released["status"] != today["status"]:
            differences.append(Difference(request, "HTTP status", released["status"], today["status"]))
        else:
            differences.extend(_compare(request, "", released["body"], today["body"]))
    return differences


def _compare(request, field, released, today):
    if isinstance(released, dict) and isinstance(today, dict):
        for key, value in released.items():
            yield from _compare(request, f"{field}.{key}".lstrip("."), value, today.get(key, ABSENT))
    elif isinstance(released, list) and isinstance(today, list):
        yield from _compare_lists(request, field, released, today)
    elif today is ABSENT or _mask(field, released) != _mask(field, today):
        yield Difference(request, field, released, today)


def _compare_lists(request, field, released, today):
    identifying_fields = _choose_identifying_fields(released or today)
    released_entries = _index_entries(released, identifying_fields)
    todays_entries = _index_entries(today, identifying_fields)

    for identity in released_entries | todays_entries:
        released_entry = released_entries.get(identity, ABSENT)
        todays_entry = todays_entries.get(identity, ABSENT)
        if released_entry is ABSENT or todays_entry is ABSENT:
            entry = todays_entry if released_entry is ABSENT else released_entry
            yield Difference(request, field + _name_entry(entry), released_entry, todays_entry)
        else:
            yield from _compare(request, field, released_entry, todays_entry)

    if field == "next_acts":
        # A program may take the first entry, so a new one must follow all that the release listed.
        released_order = [identity for identity in released_entries if identity in todays_entries]
        if released_order != list(todays_entries)[: len(released_order)]:
            yield Difference(request, "order of next_acts", _list_acts(released), _list_acts(today))


def _choose_identifying_fields(entries):
    for names in IDENTIFYING_FIELDS:
        if all(isinstance(entry, dict) and entry.keys() >= set(names) for entry in entries):
            return names
    return ()


def _index_entries(entries, identifying_fields):
    times_seen = Counter()
    entries_by_identity = {}
    for entry in entries:
        values = tuple(entry.get(name) for name in identifying_fields)
        times_seen[values] += 1
        entries_by_identity[values, times_seen[values]] = entry
    return entries_by_identity


def _name_entry(entry):
    """Name an act or a notice, so that accepting one new entry does not accept every other."""
    name = isinstance(entry, dict) and (entry.get("act") or entry.get("code"))
    return f"[{name}]" if name else ""


def _list_acts(links):
    return [link["act"] for link in links]


def _mask(field, value):
    is_sentence = isinstance(value, str) and _matches(field, SENTENCE_FIELDS)
    if value and (is_sentence or _matches(field, VARYING_FIELDS)):
        return type(value)
    text = json.dumps(value)
    for pattern, placeholder in VARYING_TEXTS.items():
        text = re.sub(pattern, placeholder, text)
    return text


def _matches(field, patterns):
    return any(fnmatchcase(field, pattern) for pattern in patterns)

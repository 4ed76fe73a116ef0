"""The API as people read it: what can be done, in groups, each operation with what it takes and gives.

All of it is read from the description that programs get, so that the two never differ.
"""

import json
import re
import shlex
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

Json = Mapping[str, Any]

GROUPS: Mapping[str, Sequence[str]] = {
    "sign_in": ("sign_in",),
    "propose": (
        "nominations-propose",
        "nominations-resubmit",
        "nominations-withdraw",
        "nominations-record_unit_decision",
        "nominations-complain",
        "nominations-letter",
        "documents-store",
        "documents-get",
        "organisation-awards",
        "rules-what_if",
        "subjects-due",
    ),
    "follow": (
        "nominations-list",
        "nominations-get",
        "nominations-history",
        "nominations-awaited",
        "nominations-workflow",
        "nominations-explain",
        "nominations-eligibility",
        "nominations-nomination_paper",
        "nominations-notice",
        "work",
        "statistics",
    ),
    "score": ("rounds", "score_tables", "ballots"),
    "appraise": ("nominations", "subjects"),
    "review": ("sittings",),
    "decide": ("decisions", "assignments", "certificates"),
    "learn": ("exemplars",),
    "audit": ("work-history", "nominations-case_file", "decisions-case_file", "verification"),
    "connect": ("inbox", "events", "health"),
    "set_up": ("people", "organisation", "units", "movements", "rules", "documents"),
}
"""What people do, with the operations for it: by name, or all of a noun that are not named elsewhere."""

_GROUP_OF = {name: group for group, names in GROUPS.items() for name in names}

CHOICES_SHOWN = 12


def group_of(operation_id: str) -> str:
    """What people do with an operation; raises KeyError for one of a noun that has no group yet."""
    return _GROUP_OF.get(operation_id) or _GROUP_OF[operation_id.partition("-")[0]]


def place_of(one: "DescribedOperation") -> int:
    """Where an operation stands in its group: as the group names it, or its noun."""
    names = GROUPS[group_of(one.id)]
    return names.index(one.id if one.id in names else one.id.partition("-")[0])


@dataclass(frozen=True)
class DescribedField:
    """One thing that an operation takes."""

    name: str
    kind: str
    is_required: bool
    told: str
    choices: tuple[str, ...]


@dataclass(frozen=True)
class DescribedOperation:
    """One operation, ready to be read and tried."""

    id: str
    method: str
    path: str
    summary: str
    told: str
    fields: tuple[DescribedField, ...]
    call: str
    """How a shell calls it."""
    answer: str
    """An example of what it gives; empty for a file or nothing."""
    refusals: tuple[str, ...]
    """The codes of what it may be refused for."""

    @property
    def name(self) -> str:
        """What a client calls it within its noun."""
        return self.id.partition("-")[2]

    def says(self, words: Sequence[str], title: str) -> bool:
        """Whether each of these words stands in its title, its name, its address or its sentences."""
        text = f"{title} {self.id} {self.path} {self.summary} {self.told}".casefold()
        return all(word.casefold() in text for word in words)


def operations(document: Json, group: str = "") -> Iterator[DescribedOperation]:
    """The operations of the description, of one group or of all."""
    for path, methods in document["paths"].items():
        for method, told in methods.items():
            if group in {"", group_of(told["operationId"])}:
                yield _read_operation(method.upper(), path, told, document["components"]["schemas"])


def _read_operation(method: str, path: str, told: Json, schemas: Json) -> DescribedOperation:
    kind, body = _body(told, schemas)
    asked = [one for one in told.get("parameters", ()) if one["in"] in {"path", "query"}]
    fields = [
        _field(one["name"], one["schema"], one["required"], one.get("description", ""), schemas)
        for one in asked
    ]
    needed = body.get("required", ())
    fields += [
        _field(name, one, name in needed, "", schemas)
        for name, one in body.get("properties", {}).items()
    ]
    example = next(iter(body.get("examples", ())), None)
    return DescribedOperation(
        told["operationId"],
        method,
        path,
        told["summary"],
        " ".join(told.get("description", "").split()),
        tuple(fields),
        _call(method, path, told, kind, example),
        _answer(told),
        tuple(sorted(_refusals(told))),
    )


def _body(told: Json, schemas: Json) -> tuple[str, Json]:
    """The media type of what is sent, and its schema; of several the first."""
    for kind, one in told.get("requestBody", {}).get("content", {}).items():
        return kind, _resolve_schema(one["schema"].get("oneOf", [one["schema"]])[0], schemas)
    return "", {}


def _resolve_schema(schema: Json, schemas: Json) -> Json:
    """The schema itself where it is named elsewhere, or may be null."""
    (one, *_) = [kind for kind in schema.get("anyOf", [schema]) if kind.get("type") != "null"]
    found: Json = schemas[one["$ref"].rpartition("/")[2]] if "$ref" in one else one
    return found


def _field(name: str, schema: Json, is_required: bool, told: str, schemas: Json) -> DescribedField:
    found = _resolve_schema(schema, schemas)
    inner = _resolve_schema(found.get("items", found), schemas)
    kind = found.get("format") or found.get("type", "string")
    choices = tuple(map(str, inner.get("enum", ())))
    told = told or schema.get("description", "") or found.get("description", "") * (not choices)
    return DescribedField(name, kind, is_required, " ".join(told.split()), choices[:CHOICES_SHOWN])


def _call(method: str, path: str, told: Json, kind: str, example: object) -> str:
    """``$api`` is the address of the API, and ``$me`` the header with the caller's token."""
    asked = told.get("parameters", ())
    words = ["curl"]
    if "security" in told:
        words.append('-H "$me"')
    if any(one["in"] == "header" and one["required"] for one in asked):
        words.append("-H 'Idempotency-Key: 1'")
    place = re.sub(r"{(\w+)}", r"$\1", path).replace("/api/v1", "$api", 1)
    query = "&".join(
        f"{one['name']}=${one['name']}" for one in asked if one["in"] == "query" and one["required"]
    )
    words.append(f'"{place}?{query}"' if query else place)
    if kind == "multipart/form-data":
        words.append("-F file=@paper.pdf")
    elif example is not None:
        sent = json.dumps(example, ensure_ascii=False)
        words.append(f"-H 'Content-Type: application/json' -d {shlex.quote(sent)}")
    elif method != "GET":
        words.insert(1, f"-X {method}")
    return " ".join(words)


def _answer(told: Json) -> str:
    for status, answer in told["responses"].items():
        example = answer.get("content", {}).get("application/json", {}).get("example")
        if status.startswith("2") and example is not None:
            return json.dumps(example, ensure_ascii=False, indent=2)
    return ""


def _refusals(told: Json) -> Iterator[str]:
    for answer in told["responses"].values():
        yield from answer.get("content", {}).get("application/problem+json", {}).get("examples", ())

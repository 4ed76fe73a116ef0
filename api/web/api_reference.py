"""The human-readable API reference, derived from the OpenAPI document so that they agree."""

import json
import re
import shlex
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from suyton.domain.authority import Role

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
        "nominations-summary",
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
    "audit": ("exceptions", "work-history", "nominations-case_file", "decisions-case_file", "verification"),
    "connect": ("inbox", "events", "health"),
    "set_up": ("people", "organisation", "units", "lists", "documents"),
    "regulate": (
        "rules",
        "organisation-own_rules",
        "organisation-set_rule",
        "organisation-take_back_rule",
        "organisation-set_award",
        "organisation-set_allowance",
        "organisation-set_day",
        "organisation-take_back_day",
        "movements",
    ),
}
"""The reference's sections. An item is an operation id, or a tag for its remaining operations."""

ROUTE_SECTIONS: Mapping[str, Sequence[tuple[str, Role | None]]] = {
    "Begin": (("sign_in-issue_token", None), ("organisation-awards", None), ("work-tasks", None)),
    "A bloc opens its year": (("units-rotate", Role.STANDING_OFFICER), ("rounds-open_round", Role.BLOC_LEADER)),
    "A unit nominates": (
        ("documents-store", Role.UNIT_OFFICER),
        ("nominations-propose", Role.UNIT_OFFICER),
        ("nominations-summary", None),
    ),
    "The bloc scores and votes": (
        ("rounds-submit_self_score", Role.UNIT_OFFICER),
        ("rounds-adopt_scores", Role.BLOC_LEADER),
        ("rounds-open_ballot", Role.BLOC_LEADER),
        ("rounds-get", None),
        ("ballots-cast", Role.UNIT_OFFICER),
    ),
    "The standing body appraises what the bloc reports": (
        ("rounds-report_round", Role.BLOC_LEADER),
        ("nominations-pass_appraisal", Role.STANDING_OFFICER),
    ),
    "The council votes": (
        ("sittings-convene", Role.COUNCIL_SECRETARY),
        ("sittings-record_presence", Role.COUNCIL_SECRETARY),
        ("sittings-get", None),
        ("ballots-cast", Role.COUNCIL_MEMBER),
    ),
    "The vice-chairman signs": (
        ("decisions-draft", Role.STANDING_OFFICER),
        ("decisions-sign", Role.VICE_CHAIRMAN),
        ("decisions-issue", Role.RECORDS_CLERK),
    ),
    "Audit": (("nominations-history", None), ("work-history", Role.AUDITOR)),
}
"""The operations that take a nomination from its proposal to its award, in order, and who calls each; None is anyone."""

WHOLE_ROUTE = tuple(step for steps in ROUTE_SECTIONS.values() for step in steps)

_GROUP_OF = {name: group for group, names in GROUPS.items() for name in names}

CHOICES_SHOWN = 12


def get_operation_group(operation_id: str) -> str:
    return _GROUP_OF.get(operation_id) or _GROUP_OF[operation_id.partition("-")[0]]


def get_position_in_group(operation: "DescribedOperation") -> int:
    names = GROUPS[get_operation_group(operation.id)]
    return names.index(operation.id if operation.id in names else operation.id.partition("-")[0])


@dataclass(frozen=True)
class DescribedField:
    name: str
    kind: str
    is_required: bool
    told: str
    choices: tuple[str, ...]


@dataclass(frozen=True)
class DescribedOperation:
    id: str
    method: str
    path: str
    summary: str
    told: str
    fields: tuple[DescribedField, ...]
    call: str
    """An example curl command."""
    answer: str
    """An example response; empty for a file or no content."""
    refusals: tuple[str, ...]

    @property
    def name(self) -> str:
        """The operation id without its tag."""
        return self.id.partition("-")[2]

    def matches_search_words(self, words: Sequence[str], title: str) -> bool:
        text = f"{title} {self.id} {self.path} {self.summary} {self.told}".casefold()
        return all(word.casefold() in text for word in words)


def list_api_operations(document: Json, group: str = "") -> Iterator[DescribedOperation]:
    for path, methods in document["paths"].items():
        for method, spec in methods.items():
            if group in {"", get_operation_group(spec["operationId"])}:
                yield _parse_operation(method.upper(), path, spec, document["components"])


def _parse_operation(method: str, path: str, spec: Json, components: Json) -> DescribedOperation:
    schemas = components["schemas"]
    kind, body = _get_request_body_schema(spec, schemas)
    parameters = [one for one in spec.get("parameters", ()) if one["in"] in {"path", "query"}]
    fields = [
        _build_api_field_description(one["name"], one["schema"], one["required"], one.get("description", ""), schemas)
        for one in parameters
    ]
    needed = body.get("required", ())
    fields += [
        _build_api_field_description(name, one, name in needed, "", schemas)
        for name, one in body.get("properties", {}).items()
    ]
    example = next(iter(body.get("examples", ())), None)
    return DescribedOperation(
        spec["operationId"],
        method,
        path,
        spec["summary"],
        " ".join(spec.get("description", "").split()),
        tuple(fields),
        _build_curl_command(method, path, spec, kind, example),
        _format_example_response(spec),
        tuple(sorted(_list_problem_codes(spec, components["responses"]))),
    )


def _get_request_body_schema(spec: Json, schemas: Json) -> tuple[str, Json]:
    """Return the media type and schema of the first request body."""
    for kind, one in spec.get("requestBody", {}).get("content", {}).items():
        return kind, _resolve_schema(one["schema"].get("oneOf", [one["schema"]])[0], schemas)
    return "", {}


def _resolve_schema(schema: Json, schemas: Json) -> Json:
    """Unwrap a nullable schema and resolve its ``$ref``."""
    (one, *_) = [kind for kind in schema.get("anyOf", [schema]) if kind.get("type") != "null"]
    found: Json = schemas[one["$ref"].rpartition("/")[2]] if "$ref" in one else one
    return found


def _build_api_field_description(
    name: str, schema: Json, is_required: bool, description: str, schemas: Json
) -> DescribedField:
    found = _resolve_schema(schema, schemas)
    inner = _resolve_schema(found.get("items", found), schemas)
    kind = found.get("format") or found.get("type", "string")
    choices = tuple(map(str, inner.get("enum", ())))
    description = description or schema.get("description", "") or found.get("description", "") * (not choices)
    return DescribedField(name, kind, is_required, " ".join(description.split()), choices[:CHOICES_SHOWN])


def _build_curl_command(method: str, path: str, spec: Json, kind: str, example: object) -> str:
    """Build a curl command. ``$api`` is the base URL and ``$me`` the Authorization header."""
    parameters = spec.get("parameters", ())
    words = ["curl"]
    if "security" in spec:
        words.append('-H "$me"')
    if any(one["in"] == "header" and one["required"] for one in parameters):
        words.append("-H 'Idempotency-Key: 1'")
    url = re.sub(r"{(\w+)}", r"$\1", path).replace("/api/v1", "$api", 1)
    query = "&".join(f"{one['name']}=${one['name']}" for one in parameters if one["in"] == "query" and one["required"])
    words.append(f'"{url}?{query}"' if query else url)
    if kind == "multipart/form-data":
        words.append("-F file=@paper.pdf")
    elif example is not None:
        sent = json.dumps(example, ensure_ascii=False)
        words.append(f"-H 'Content-Type: application/json' -d {shlex.quote(sent)}")
    elif method != "GET":
        words.insert(1, f"-X {method}")
    return " ".join(words)


def _format_example_response(spec: Json) -> str:
    for status, response in spec["responses"].items():
        example = response.get("content", {}).get("application/json", {}).get("example")
        if status.startswith("2") and example is not None:
            return json.dumps(example, ensure_ascii=False, indent=2)
    return ""


def _list_problem_codes(spec: Json, shared_responses: Json) -> Iterator[str]:
    for response in spec["responses"].values():
        if "$ref" in response:
            shared = shared_responses[response["$ref"].rpartition("/")[2]]
            yield from re.findall(r"`(\w+)`", shared["description"])

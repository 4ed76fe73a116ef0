"""Adapts the OpenAPI document to a person who tries requests in Swagger UI."""

import json
import re
from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Any

from api.web.openapi import KEY
from suyton.domain.roles_and_permissions import Role
from suyton.domain.sitting.requests.main_steps import EARLY_OPENING_MARGIN
from suyton.domain.working_days import HANOI
from suyton.wording import Wording

Json = dict[str, Any]

TOKEN_PATH = "/api/v1/tokens/oauth2"  # noqa: S105
SECURITY_SCHEMES = {
    "Password": {"type": "oauth2", "flows": {"password": {"tokenUrl": TOKEN_PATH, "scopes": {}}}},
    "Token": {"type": "http", "scheme": "bearer", "description": "Or paste a token from `POST /api/v1/tokens`."},
}

INTRODUCTION = """
The ordinary route takes one nomination through its bloc, the council and the signature. Follow it from the top:

1. Press **Authorize**, and sign in as the user who sends the request. To change the user, press **Logout** there first.
2. Open the request, enter the files and ids that it asks for, and press **Execute**.

**GET /api/v1/nominations/{nomination_id}/summary** always says who must act next. The examples' times count from when
this page was loaded, so reload it after an hour.
"""
DEMONSTRATION = """
This is a demonstration. Every password and signing `secret` is `{password}`, and any PDF or photo will do as a
document. Each section of the ordinary route lists the usernames for its requests. If it lists several, send the
request once as each of them. A bloc has one round a year, so the examples can be followed once.
"""

EXAMPLE_BLOC = "kinh-te"
EXAMPLE_LEADER = "so-tai-chinh"
"""The unit that leads the bloc, and nominates itself. A unit's id is also its officer's username."""
EXAMPLE_UNITS = (EXAMPLE_LEADER, "so-xay-dung", "so-nong-nghiep", "so-cong-thuong")
EXAMPLE_MEMBERS = tuple(f"uy-vien-{number:02}" for number in range(1, 16))
EXAMPLE_AWARD = "provincial_certificate_of_merit"
EXAMPLE_SCORE = 95
EXAMPLE_CONDITIONS = ("movement_result", "conduct", "unity")
EXAMPLE_PAPERS = ("submission_letter", "achievement_report", "achievement_confirmation", "selection_minutes")


@dataclass(frozen=True)
class ExampleRequest:
    operation_id: str
    logins: Sequence[str]
    """The demonstration's users, each of whom sends the request."""
    role: Role | None = None
    """The role that the request needs, if any."""


ROUTE_SECTIONS: Mapping[str, Sequence[ExampleRequest]] = {
    "Begin": (
        ExampleRequest("sign_in-issue_token", logins=[EXAMPLE_LEADER]),
        ExampleRequest("organisation-awards", logins=[EXAMPLE_LEADER]),
        ExampleRequest("work-tasks", logins=[EXAMPLE_LEADER]),
    ),
    "A bloc opens its year": (
        ExampleRequest("units-rotate", logins=["so-noi-vu"], role=Role.STANDING_OFFICER),
        ExampleRequest("rounds-open_round", logins=[EXAMPLE_LEADER], role=Role.BLOC_LEADER),
    ),
    "A unit nominates": (
        ExampleRequest("documents-store", logins=[EXAMPLE_LEADER], role=Role.UNIT_OFFICER),
        ExampleRequest("nominations-propose", logins=[EXAMPLE_LEADER], role=Role.UNIT_OFFICER),
        ExampleRequest("nominations-summary", logins=[EXAMPLE_LEADER]),
    ),
    "The bloc scores and votes": (
        ExampleRequest("rounds-submit_self_score", logins=EXAMPLE_UNITS, role=Role.UNIT_OFFICER),
        ExampleRequest("rounds-adopt_scores", logins=[EXAMPLE_LEADER], role=Role.BLOC_LEADER),
        ExampleRequest("rounds-open_ballot", logins=[EXAMPLE_LEADER], role=Role.BLOC_LEADER),
        ExampleRequest("rounds-get", logins=[EXAMPLE_LEADER]),
        ExampleRequest("ballots-cast", logins=EXAMPLE_UNITS, role=Role.UNIT_OFFICER),
    ),
    "The standing body appraises what the bloc reports": (
        ExampleRequest("rounds-report_round", logins=[EXAMPLE_LEADER], role=Role.BLOC_LEADER),
        ExampleRequest("nominations-eligibility", logins=["so-noi-vu"]),
        ExampleRequest("nominations-pass_appraisal", logins=["so-noi-vu"], role=Role.STANDING_OFFICER),
    ),
    "The council votes": (
        ExampleRequest("sittings-convene", logins=["thu-ky"], role=Role.COUNCIL_SECRETARY),
        ExampleRequest("sittings-record_presence", logins=["thu-ky"], role=Role.COUNCIL_SECRETARY),
        ExampleRequest("sittings-get", logins=["thu-ky"]),
        ExampleRequest("ballots-cast", logins=EXAMPLE_MEMBERS, role=Role.COUNCIL_MEMBER),
    ),
    "The vice-chairman signs": (
        ExampleRequest("decisions-draft", logins=["so-noi-vu"], role=Role.STANDING_OFFICER),
        ExampleRequest("decisions-briefing", logins=["pho-chu-tich"]),
        ExampleRequest("decisions-sign", logins=["pho-chu-tich"], role=Role.VICE_CHAIRMAN),
        ExampleRequest("decisions-issue", logins=["van-thu"], role=Role.RECORDS_CLERK),
    ),
    "Follow cases": (
        ExampleRequest("nominations-list", logins=["kiem-toan"]),
        ExampleRequest("nominations-overview", logins=["kiem-toan"]),
        ExampleRequest("nominations-get", logins=["kiem-toan"]),
        ExampleRequest("events-list", logins=["kiem-toan"]),
    ),
    "Audit": (
        ExampleRequest("nominations-history", logins=["kiem-toan"]),
        ExampleRequest("work-history", logins=["kiem-toan"], role=Role.AUDITOR),
    ),
}
"""The operations that take a nomination from its proposal to its award, in order."""

ID_SOURCES = {
    "ballot_id": "The `ballot_id` from **GET /api/v1/rounds/{round_id}**. "
    "For the council's vote, replace it with that from **GET /api/v1/sittings/{sitting_id}**.",
    "sitting_id": "The `id` from **POST /api/v1/sittings**.",
    "decision_id": "The `id` from **POST /api/v1/decisions**.",
}
"""Where the reader finds the path parameters that no example can know."""


@dataclass(frozen=True)
class ExampleContext:
    """The year, time and demo credentials that make Swagger UI's example requests valid."""

    year: int
    now: datetime
    password: str = "…"  # noqa: S105
    is_demonstration: bool = False

    @property
    def round_id(self) -> str:
        return f"{self.year}.{EXAMPLE_BLOC}"

    @property
    def nomination_id(self) -> str:
        return f"{self.round_id}.{EXAMPLE_LEADER}.{EXAMPLE_AWARD}"

    def format_time_after(self, delay: timedelta) -> str:
        return (self.now + delay).astimezone(HANOI).isoformat(timespec="minutes")


def build_swagger_document(
    published_document: Json, example_context: ExampleContext, *, is_walkthrough_only: bool
) -> Json:
    """Copy the document, with a sign-in by password, a proposal form and examples for today."""
    document: Json = json.loads(json.dumps(published_document))
    components = document["components"]
    examples_by_operation_id = _map_example_bodies(example_context)
    for operations_by_method in document["paths"].values():
        for operation in operations_by_method.values():
            _adapt_operation(
                operation,
                components["schemas"],
                examples_by_operation_id.get(operation["operationId"]),
                example_context.year,
            )
    for name, response in components["responses"].items():
        if not name.startswith("default"):
            del response["content"]  # Swagger UI would repeat the one format of problems for each status

    hint = DEMONSTRATION.format(password=example_context.password) if example_context.is_demonstration else ""
    document["info"] |= {"title": "Suy Tôn", "description": INTRODUCTION + hint}
    del document["externalDocs"]
    if is_walkthrough_only:
        _keep_only_walkthrough_operations(document, example_context)
    document["components"]["securitySchemes"] = SECURITY_SCHEMES
    return document


def _map_example_bodies(example_context: ExampleContext) -> Json:
    """Map operation ids to example bodies that take a nomination in the demo bloc `kinh-te` through to an award."""
    # Soon, so that the sitting can be opened at once, at any hour.
    meets_at = example_context.format_time_after(EARLY_OPENING_MARGIN)
    next_week = example_context.format_time_after(timedelta(days=7))
    nomination_ids_field = {"nomination_ids": [example_context.nomination_id]}
    proven_conditions = [{"key": f"attestation:{condition}:{example_context.year}"} for condition in EXAMPLE_CONDITIONS]
    return {
        "sign_in-issue_token": {"login": EXAMPLE_LEADER, "password": example_context.password, "days": 1},
        "units-rotate": {"leader_unit_id": EXAMPLE_LEADER, "deputy_unit_id": EXAMPLE_UNITS[1]},
        "rounds-open_round": {"bloc_id": EXAMPLE_BLOC, "year": example_context.year, "scores_due_at": next_week},
        # Its refusal says how to upload the documents.
        "nominations-propose": {"award_id": EXAMPLE_AWARD, "dossier": []},
        "rounds-adopt_scores": {"finals": [{"unit_id": unit_id, "score": EXAMPLE_SCORE} for unit_id in EXAMPLE_UNITS]},
        "rounds-open_ballot": {"closes_at": next_week},
        "ballots-cast": {"choices": {}, "rest": "yes"},
        "rounds-report_round": {"remark": "Kính gửi cơ quan thường trực."},
        "nominations-pass_appraisal": {"proven": proven_conditions},
        "sittings-convene": {"council_id": "hoi-dong-tdkt", "meets_at": meets_at, **nomination_ids_field},
        "sittings-record_presence": {"present": list(EXAMPLE_MEMBERS), "closes_at": next_week},
        "decisions-draft": {
            "award_id": EXAMPLE_AWARD,
            "title": "Tặng Bằng khen",
            "signer_id": "pho-chu-tich",
            **nomination_ids_field,
        },
        "decisions-sign": {"secret": example_context.password},
        "decisions-issue": {"secret": example_context.password, "publish": True},
    }


def _adapt_operation(operation: Json, schemas: Json, example: Json | None, year: int) -> None:
    """Adapt an operation in place for Swagger UI: its sign-in, an optional idempotency key, and example bodies."""
    if "security" in operation:
        operation["security"] = [{name: []} for name in SECURITY_SCHEMES]
    for parameter in operation.get("parameters", ()):
        if parameter["name"] == KEY:
            parameter |= {
                "required": False,
                "description": f"{parameter['description']} If it is empty, this page makes one up.",
            }
    if example is not None:
        operation["requestBody"]["content"]["application/json"]["example"] = example

    if operation["operationId"] == "rounds-submit_self_score":
        operation["requestBody"]["description"] = "Choose the example of the unit as which you are signed in."
        operation["requestBody"]["content"]["application/json"]["examples"] = {
            unit_id: {"value": {"unit_id": unit_id, "score": EXAMPLE_SCORE}} for unit_id in EXAMPLE_UNITS
        }
    if operation["operationId"] == "nominations-propose":
        body = operation["requestBody"]
        body["content"] = {
            "multipart/form-data": {"schema": _build_proposal_form(schemas["Proposal"]["properties"], year)},
            "application/json": body["content"]["application/json"],
        }


def _build_proposal_form(fields: Json, year: int) -> Json:
    """Build the proposal form's schema with the commonest fields and files; Swagger UI shows only named fields."""
    defaults = {
        "award_id": EXAMPLE_AWARD,
        "year": year,
        "kind": "merit",
        "achievement": "",
        "summary": "Hoàn thành vượt các chỉ tiêu thi đua.",
        "subject_kind": "collective",
        "subject_name": "",
    }
    text_fields = {name: fields[name] | {"default": value} for name, value in defaults.items()}
    file_field = {"type": "string", "format": "binary"}
    return {
        "type": "object",
        "required": ["award_id", *EXAMPLE_PAPERS],
        "properties": text_fields | dict.fromkeys(EXAMPLE_PAPERS, file_field),
    }


def _keep_only_walkthrough_operations(document: Json, example_context: ExampleContext) -> None:
    """Keep only the operations in `ROUTE_SECTIONS`, grouped and ordered as there, and the components that they use."""
    operations_by_id = {}
    for path, methods in document["paths"].items():
        for method, operation in methods.items():
            operations_by_id[operation["operationId"]] = (path, method, operation)

    sections = []
    paths: Json = {}
    sections_by_operation_id = defaultdict[str, list[str]](list)
    roles_by_operation_id = defaultdict[str, list[str]](list)
    for number, (title, steps) in enumerate(ROUTE_SECTIONS.items(), start=1):
        section = f"{number}. {title}"
        login_lines = []
        for step in steps:
            path, method, operation = operations_by_id[step.operation_id]
            _explain_path_parameters(operation, example_context)
            login_lines.append(f"- {operation['summary']}: " + ", ".join(f"`{login}`" for login in step.logins))
            sections_by_operation_id[step.operation_id].append(section)

            summary = operation["summary"]
            if step.role:
                roles_by_operation_id[step.operation_id].append(Wording.load().get_label("en", "role", step.role))
                summary += f" ({' or '.join(roles_by_operation_id[step.operation_id])})"

            # Swagger UI follows the order of the paths, so an operation that is used again moves to the end.
            if method in paths.setdefault(path, {}):
                paths[path] = paths.pop(path)
            paths[path][method] = operation | {"tags": sections_by_operation_id[step.operation_id], "summary": summary}
        sections.append(
            {"name": section, "description": "\n".join(login_lines) if example_context.is_demonstration else ""}
        )

    del document["webhooks"]
    document |= {"paths": paths, "tags": sections}
    document["components"] = _select_components(paths, document["components"])


def _explain_path_parameters(operation: Json, example_context: ExampleContext) -> None:
    """Say which answer holds each path parameter, or fill it in with the demonstration's value."""
    examples = {
        "bloc_id": EXAMPLE_BLOC,
        "year": example_context.year,
        "round_id": example_context.round_id,
        "nomination_id": example_context.nomination_id,
    }
    for parameter in operation.get("parameters", ()):
        if parameter["in"] != "path":
            continue
        if parameter["name"] in ID_SOURCES:
            parameter["description"] = ID_SOURCES[parameter["name"]]
        elif example_context.is_demonstration:
            parameter["example"] = examples[parameter["name"]]


def _select_components(paths: Json, components: Json) -> Json:
    """Return the components that the paths need. Swagger UI reads them all whenever an operation is opened."""
    used_components: Json = defaultdict(dict)
    pending_parts = [paths]
    while pending_parts:
        for kind, name in re.findall(r'"#/components/(\w+)/([^"]+)"', json.dumps(pending_parts.pop())):
            if name not in used_components[kind]:
                used_components[kind][name] = components[kind][name]
                pending_parts.append(components[kind][name])
    return used_components

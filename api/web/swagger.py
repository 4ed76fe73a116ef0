"""Adapts the OpenAPI document to a person who tries requests in Swagger UI."""

import json
import re
from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import Any

from api.web.openapi import KEY
from suyton.domain.authority import Role
from suyton.domain.calendar import HANOI
from suyton.wording import Wording

Json = dict[str, Any]

TOKEN_PATH = "/api/v1/tokens/oauth2"  # noqa: S105
SECURITY_SCHEMES = {
    "Password": {"type": "oauth2", "flows": {"password": {"tokenUrl": TOKEN_PATH, "scopes": {}}}},
    "Token": {"type": "http", "scheme": "bearer", "description": "Or paste a token from `POST /api/v1/tokens`."},
}

INTRODUCTION = """
1. Press **Authorize**, and sign in as a unit's officer.
2. Open **POST /api/v1/nominations**, choose a PDF for each of the three required documents, and press **Execute**.
   The example is a sudden achievement, which goes straight to the appraisal.
3. Paste the `id` of the answer into **GET /api/v1/nominations/{nomination_id}/summary**. It says who must act next.

To act as someone else, press **Authorize**, **Logout**, and sign in again. From the appraisal, the example goes on with
the draft and the signature. A year's merit begins in a bloc, and takes all the steps below.
"""
DEMONSTRATION = """
This is a demonstration. Every password and signing `secret` is `{password}`, and the folder `docs/dossier` has sample
documents. The examples use the bloc `kinh-te`. A unit's id is also its officer's username.

{accounts}
"""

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
    "Follow cases": (
        ("nominations-list", None),
        ("nominations-overview", None),
        ("nominations-get", None),
        ("events-list", None),
    ),
    "Audit": (("nominations-history", None), ("work-history", Role.AUDITOR)),
}
"""The operations that take a nomination from its proposal to its award, in order, and who calls each; None is anyone."""

PROPOSAL_EXAMPLE = {
    "award_id": "provincial_certificate_of_merit",
    "kind": "sudden",
    "achievement": "Cứu dân trong trận lũ",
    "summary": "Đưa 40 hộ dân ra khỏi vùng lũ trong một đêm.",
    "subject_kind": "collective",
    "subject_name": "",
}
"""The form's fields. A sudden achievement needs no bloc, so a unit can send it at any time."""
EXAMPLE_PAPERS = ("submission_letter", "achievement_report", "achievement_confirmation")


@dataclass(frozen=True)
class Occasion:
    """The year, time and demo credentials that make Swagger UI's example requests valid."""

    year: int
    now: datetime
    password: str = "…"  # noqa: S105
    logins: Mapping[str, str] = field(default_factory=dict)
    """A demonstration's usernames, by the name of their role."""


def build_swagger_document(published: Json, occasion: Occasion, *, is_route_only: bool) -> Json:
    """Copy the document, with a sign-in by password, a proposal form and examples for today."""
    document: Json = json.loads(json.dumps(published))
    components, examples = document["components"], _map_example_bodies(occasion)
    for spec in (one for methods in document["paths"].values() for one in methods.values()):
        _adapt_operation(spec, components["schemas"], examples.get(spec["operationId"]))
    for name, response in components["responses"].items():
        if not name.startswith("default"):
            del response["content"]  # Swagger UI would repeat the one format of problems for each status
    accounts = "\n".join(f"- `{login}`: {role}" for role, login in occasion.logins.items())
    hint = DEMONSTRATION.format(password=occasion.password, accounts=accounts) if accounts else ""
    document["info"] |= {"title": "Suy Tôn", "description": INTRODUCTION + hint}
    del document["externalDocs"]
    if is_route_only:
        _keep_only_walkthrough_operations(document)
    document["components"]["securitySchemes"] = SECURITY_SCHEMES
    return document


def _map_example_bodies(occasion: Occasion) -> Json:
    """Map operation ids to example bodies that take a nomination in the demo bloc `kinh-te` through to an award."""
    soon, later = (
        (occasion.now + one).astimezone(HANOI).isoformat(timespec="minutes")
        for one in (timedelta(minutes=30), timedelta(days=7))
    )
    units = "so-tai-chinh", "so-xay-dung", "so-nong-nghiep", "so-cong-thuong"
    cases = {"nomination_ids": ["THE NOMINATION'S ID"]}
    return {
        "sign_in-issue_token": {"login": units[0], "password": occasion.password, "days": 1},
        "units-rotate": {"leader_unit_id": units[0], "deputy_unit_id": units[1]},
        "rounds-open_round": {"bloc_id": "kinh-te", "year": occasion.year, "scores_due_at": later},
        # Its refusal says how to upload the documents.
        "nominations-propose": {"award_id": PROPOSAL_EXAMPLE["award_id"], "dossier": []},
        "rounds-submit_self_score": {"unit_id": units[0], "score": 95},
        "rounds-adopt_scores": {"finals": [{"unit_id": one, "score": 95} for one in units]},
        "rounds-open_ballot": {"closes_at": later},
        "ballots-cast": {"choices": {}, "rest": "yes"},
        "rounds-report_round": {"remark": "Kính gửi cơ quan thường trực."},
        "sittings-convene": {"council_id": "hoi-dong-tdkt", "meets_at": soon, **cases},
        "sittings-record_presence": {"present": [f"uy-vien-{one:02}" for one in range(1, 16)], "closes_at": later},
        "decisions-draft": {
            "award_id": PROPOSAL_EXAMPLE["award_id"],
            "title": "Tặng Bằng khen",
            "signer_id": "pho-chu-tich",
            **cases,
        },
        "decisions-sign": {"secret": occasion.password},
        "decisions-issue": {"secret": occasion.password},
    }


def _adapt_operation(spec: Json, schemas: Json, example: Json | None) -> None:
    if "security" in spec:
        spec["security"] = [{name: []} for name in SECURITY_SCHEMES]
    for one in spec.get("parameters", ()):
        if one["name"] == KEY:
            one |= {"required": False, "description": f"{one['description']} If it is empty, this page makes one up."}
    if example is not None:
        spec["requestBody"]["content"]["application/json"]["example"] = example
    if spec["operationId"] == "nominations-propose":
        body = spec["requestBody"]
        body["content"] = {
            "multipart/form-data": {"schema": _build_proposal_form(schemas["Proposal"]["properties"])},
            "application/json": body["content"]["application/json"],
        }


def _build_proposal_form(fields: Json) -> Json:
    """Build the proposal form's schema with the commonest fields and files; Swagger UI shows only named fields."""
    texts = {name: fields[name] | {"default": value} for name, value in PROPOSAL_EXAMPLE.items()}
    file = {"type": "string", "format": "binary"}
    minutes = {"selection_minutes": file | {"description": "Needed if `kind` is `merit`."}}
    return {
        "type": "object",
        "required": ["award_id", *EXAMPLE_PAPERS],
        "properties": texts | dict.fromkeys(EXAMPLE_PAPERS, file) | minutes,
    }


def _keep_only_walkthrough_operations(document: Json) -> None:
    """Keep only the operations in `ROUTE_SECTIONS`, grouped and ordered as there, and the components that they use."""
    found = {
        spec["operationId"]: (path, method, spec)
        for path, methods in document["paths"].items()
        for method, spec in methods.items()
    }
    sections = {f"{number}. {title}": steps for number, (title, steps) in enumerate(ROUTE_SECTIONS.items(), start=1)}
    paths: Json = {}
    tags, callers = defaultdict[str, list[str]](list), defaultdict[str, list[str]](list)
    for section, steps in sections.items():
        for operation_id, role in steps:
            path, method, spec = found[operation_id]
            tags[operation_id].append(section)
            callers[operation_id] += [Wording.load().get_label("en", "role", role)] if role else []
            who = f" ({' or '.join(callers[operation_id])})" if role else ""
            # Swagger UI follows the order of the paths, so an operation that is used again moves to the end.
            if method in paths.setdefault(path, {}):
                paths[path] = paths.pop(path)
            paths[path][method] = spec | {"tags": tags[operation_id], "summary": spec["summary"] + who}
    del document["webhooks"]
    document |= {"paths": paths, "tags": [{"name": one} for one in sections]}
    document["components"] = _select_components(paths, document["components"])


def _select_components(paths: Json, components: Json) -> Json:
    """Return the components that the paths need. Swagger UI reads them all whenever an operation is opened."""
    selected: Json = defaultdict(dict)
    unread = [paths]
    while unread:
        for kind, name in re.findall(r'"#/components/(\w+)/([^"]+)"', json.dumps(unread.pop())):
            if name not in selected[kind]:
                selected[kind][name] = components[kind][name]
                unread.append(components[kind][name])
    return selected

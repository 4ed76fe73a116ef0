"""The API client, whose methods are generated from the service's OpenAPI description.

No operation is hard-coded, so the client never lags behind the service.
"""

from collections.abc import Callable, Iterator, Mapping
from datetime import date
from functools import cached_property
from inspect import Parameter, Signature
from pathlib import Path
from types import SimpleNamespace
from typing import Any, Self
from urllib.parse import quote
from uuid import uuid4

import httpx

from suyton.client.connection import API, KEY, Json, ServiceConnection

FORM = "multipart/form-data"


class Suyton(ServiceConnection):
    """The service, as whoever holds the token::

        with Suyton("https://thidua.example.vn", token) as suyton:
            for task in suyton.work.tasks():
                print(task["title"])
            suyton.nominations.withdraw("2024.vhxh.so-y-te.flag", reason="Thiếu hồ sơ")

    Operations are grouped as in the description; ``help`` tells what each takes.
    """

    def __init__(
        self, address: str, token: str, *, language: str = "vi", transport: httpx.BaseTransport | None = None
    ) -> None:
        """Connect with an API token; `language`, `vi` or `en`, is that of the messages."""
        super().__init__(address, transport=transport)
        bearer = {"Authorization": f"Bearer {token}", "Accept-Language": language}
        self._http.headers.update(bearer)

    @classmethod
    def by_password(cls, address: str, login: str, password: str, *, days: int = 1, language: str = "vi") -> Self:
        """Sign in with a password and return a client whose token expires after `days`.

        Raises `Refused` if the sign-in fails.
        """
        body = {"login": login, "password": password, "name": "suyton.client", "days": days}
        with ServiceConnection(address) as connection:
            token = connection.send("POST", "/tokens", json=body)["token"]
        return cls(address, token, language=language)

    @cached_property
    def groups(self) -> Mapping[str, SimpleNamespace]:
        """All operations by group and name, fetched from the service on first use."""
        described, found = self.send("GET", "/openapi.json"), dict[str, Any]()
        for path, methods in described["paths"].items():
            for method, spec in methods.items():
                group, _, name = spec["operationId"].partition("-")
                operation = _build_operation(self, method, path, spec, described["components"]["schemas"])
                found.setdefault(group, {})[name] = operation
        return {group: SimpleNamespace(**operations) for group, operations in found.items()}

    def __getattr__(self, group: str) -> Any:
        if group.startswith("_") or group not in self.groups:
            raise AttributeError(f"there is no “{group}”; there are {', '.join(self.groups)}")
        return self.groups[group]


def _build_operation(
    client: Suyton, method: str, path: str, spec: Json, schemas: Mapping[str, Json]
) -> Callable[..., Any]:
    """Build a function for an API operation: path parameters first, all others by keyword.

    It accepts the receipt of an act in place of a case's id, and a `Path` in place of a document
    reference: the file is uploaded first, with its stem as the kind of paper.

    It returns the decoded response, or for a list an iterator over the items of all pages. An act
    gets a new idempotency key, reused on retries, unless `key` is given. It raises what
    `ServiceConnection.send` raises, and `TypeError` for an unknown or missing field.
    """
    parameters = {one["name"]: one["in"] for one in spec.get("parameters", ())}
    in_path = [name for name, place in parameters.items() if place == "path"]
    in_query = [name for name, place in parameters.items() if place == "query"]
    kind, body = _body(spec, schemas)
    needed = body.get("required", ())
    takes = [Parameter(name, Parameter.POSITIONAL_OR_KEYWORD) for name in in_path]
    takes += [_keyword_parameter(name, is_needed=name in needed) for name in body.get("properties", ())]
    takes += [_keyword_parameter(name) for name in (*in_query, *(["key"] if KEY in parameters else ()))]
    signature = Signature(takes)

    def call(*given: Any, **named: Any) -> Any:
        values = signature.bind(*given, **named).arguments
        place = path.format_map({name: quote(_id(values.pop(name)), "") for name in in_path})
        query = {name: _to_json_value(client, values.pop(name)) for name in in_query if name in values}
        content: Json = {"params": query}
        if KEY in parameters:
            content["headers"] = {KEY: values.pop("key", None) or str(uuid4())}
        if kind == FORM:
            file: Path = values.pop("file")
            content |= {"files": {"file": (file.name, file.read_bytes())}, "data": values}
        elif kind:
            content["json"] = {name: _to_json_value(client, value) for name, value in values.items()}
        return _send_and_paginate(client, method, place.removeprefix(API), content)

    call.__name__ = spec["operationId"].partition("-")[2]
    call.__doc__ = f"{spec['summary']}. {spec.get('description', '')}"
    call.__signature__ = signature  # type: ignore[attr-defined]
    return call


def _body(spec: Json, schemas: Mapping[str, Json]) -> tuple[str, Json]:
    """Return the media type and schema of the request body; both are empty if there is none."""
    for kind, one in spec.get("requestBody", {}).get("content", {}).items():
        first = one["schema"].get("oneOf", [one["schema"]])[0]  # the variants differ only within their fields
        name = first.get("$ref", "").rpartition("/")[2]
        return kind, schemas[name] if name else first
    return "", {}


def _send_and_paginate(connection: ServiceConnection, method: str, path: str, content: Json) -> Any:
    """Send a request and return the response, or for a list an iterator over all its pages."""
    answer = connection.send(method, path, **content)
    if not (isinstance(answer, dict) and "next_cursor" in answer):
        return answer

    def items() -> Iterator[Any]:
        page = answer
        yield from page["items"]
        while cursor := page["next_cursor"]:
            page = connection.send(method, path, params=content["params"] | {"cursor": cursor})
            yield from page["items"]

    return items()


def _keyword_parameter(name: str, *, is_needed: bool = False) -> Parameter:
    default = Parameter.empty if is_needed else None
    return Parameter(name, Parameter.KEYWORD_ONLY, default=default)


def _id(given: Any) -> str:
    """Return an id as text; given a receipt, return the id of its case."""
    return str(given["chain"]).partition(":")[2] if isinstance(given, dict) else str(given)


def _to_json_value(client: Suyton, value: Any) -> Any:
    """Convert a value for JSON: dates to ISO text, and paths, by uploading, to references."""
    if isinstance(value, date):
        return value.isoformat()
    if isinstance(value, Path):
        return client.documents.store(file=value, kind=value.stem)
    if isinstance(value, list | tuple | Iterator):
        return [_to_json_value(client, one) for one in value]
    return value

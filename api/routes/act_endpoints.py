"""Generates the JSON route, body model and OpenAPI description of each act.

The body has the request class's user-supplied fields, validated by kind, except those in the URL
path.
"""

import inspect
import re
from collections.abc import Awaitable, Callable, Mapping, Sequence
from dataclasses import MISSING, dataclass, field, fields, is_dataclass, replace
from datetime import date, datetime
from decimal import Decimal
from functools import cache, partial
from operator import attrgetter
from types import UnionType
from typing import Annotated, Any, Union, get_args, get_origin, get_type_hints
from urllib.parse import quote

from fastapi import APIRouter, Query, Response
from pydantic import BaseModel, Field, create_model

from api.schemas import examples
from api.schemas.fields import (
    Attachment,
    Count,
    Day,
    Files,
    Id,
    Line,
    Moment,
    Name,
    Points,
    Reason,
    RequestBody,
    Text,
    Year,
    example,
)
from api.services.acts.dispatcher import Acts
from api.web.auth.identity import Key, SignedIn
from api.web.container import AppContainer
from api.web.openapi import act
from suyton.domain.audit import Receipt
from suyton.domain.authority import Actor
from suyton.domain.documents import DocumentReference
from suyton.domain.openings import Opening
from suyton.domain.request import Request, kinds, list_input_fields, name_of

AnyRequest = type[Request[Any]]

ExpectedRevision = Annotated[
    int | None,
    Query(
        ge=0,
        le=2**31,
        description="Refuse the act unless the case is still at this revision, which is the "
        "`sequence` of its last receipt or history entry.",
    ),
]


@dataclass(frozen=True)
class Operation:
    """An act's route: its request class, its path and its OpenAPI documentation."""

    request: AnyRequest | type[Opening]
    path: str
    """Relative to the case's URL. A field in braces is a path parameter."""
    summary: str
    stage: str
    """The case's stage in the example receipt."""
    refusals: Sequence[str] = ()
    """Problem codes specific to this operation."""
    example: Mapping[str, object] = field(default_factory=dict)
    left_out: Mapping[str, object] = field(default_factory=dict)
    """Defaults in the JSON body for fields that the request class requires."""
    published_as: Mapping[type, str] = field(default_factory=dict)
    """Published schema names of the body and its nested types, where they differ."""

    @property
    def first_act(self) -> AnyRequest:
        return self.request.first_act if issubclass(self.request, Opening) else self.request

    @property
    def takes_revision(self) -> bool:
        """Whether it acts on an existing case, and so accepts ``expected_revision``."""
        return not isinstance(self, OpeningOperation)


@dataclass(frozen=True, kw_only=True)
class OpeningOperation(Operation):
    """An operation that opens a case. Its path is relative to the collection's URL."""

    by: Callable[[Acts], Callable[[Actor, str, Any], Awaitable[Receipt]]] = attrgetter(
        "openings.open"
    )
    """Selects the service method that opens the case."""
    location: str = "/{}"
    """The Location of the new case, relative to the collection's URL."""
    name: str = ""
    """The route's name, if not that of its first act."""


def add_operations(router: APIRouter, noun: str, operations: Sequence[Operation]) -> None:
    """Add a POST route to the router for each operation."""
    for one in operations:
        name, path, status = name_of(one.first_act), f"/{{{noun}_id}}{one.path}", 200
        if isinstance(one, OpeningOperation):
            name, path, status = one.name or name, one.path, 201
        documented = act(one.summary, _receipt(one, noun), *_refusals(one), status=status)
        router.post(path, name=name, **documented)(_route(one, noun, router.prefix))


def _route(operation: Operation, noun: str, prefix: str) -> Callable[..., Any]:
    kind: Any = operation.request
    in_path = re.findall(r"{(\w+)}", operation.path)
    body = body_of(operation, in_path)

    async def handle(**given: Any) -> Receipt:
        acts: Acts = given["container"].acts
        actor, key = given["caller"].actor, given["key"]
        values = {name: given[name] for name in in_path}
        if body is not None:
            values |= {
                name: as_domain(getattr(given["wanted"], name)) for name in body.model_fields
            }
        asked = kind(**values) if issubclass(kind, Opening) else kind(actor, **values)
        if not isinstance(operation, OpeningOperation):
            asked = replace(asked, expected_revision=given.get("expected_revision"))
            return await acts.do(given[f"{noun}_id"], key, asked)
        receipt = await operation.by(acts)(actor, key, asked)
        where = operation.location.format(quote(receipt.chain.partition(":")[2]))
        given["response"].headers["Location"] = f"{prefix}{where}"
        return receipt

    # FastAPI reads from the signature what to take from path, body and headers.
    opens = isinstance(operation, OpeningOperation)
    takes: dict[str, Any] = {"response": Response} if opens else {f"{noun}_id": str}
    takes |= dict.fromkeys(in_path, str) | ({} if body is None else {"wanted": body})
    takes |= {"caller": SignedIn, "key": Key, "container": AppContainer}
    parameter = partial(inspect.Parameter, kind=inspect.Parameter.KEYWORD_ONLY)
    parameters = [parameter(name, annotation=hint) for name, hint in takes.items()]
    if operation.takes_revision:
        parameters.append(parameter("expected_revision", annotation=ExpectedRevision, default=None))
    handle.__signature__ = inspect.Signature(parameters, return_annotation=Receipt)  # type: ignore[attr-defined]
    handle.__doc__ = kind.__doc__
    return handle


def _receipt(operation: Operation, noun: str) -> object:
    request = operation.first_act
    tag = next(row.tag for row in request.procedure.transitions if row.act is request.act)
    return examples.example_receipt(examples.CHAINS[noun], tag, operation.stage)


def _refusals(operation: Operation) -> tuple[str, ...]:
    """List an operation's problem codes: its own, and those implied by its fields."""
    request, found = operation.first_act, {*operation.refusals}
    rows = request.procedure.transitions
    if any(row.needs_reason for row in rows if row.act is request.act):
        found.add("reason_missing")
    if {"files", "file"} & {*kinds(request).values()}:
        found.add("document_missing")
    if operation.takes_revision:
        found.add("case_changed")
    return tuple(sorted(found))


# --- the body ------------------------------------------------------------------------------------


def body_of(operation: Operation, in_path: Sequence[str]) -> type[BaseModel] | None:
    """Build the request body's model, or None if all fields are in the path."""
    request: type = operation.request
    hints = {name: one for name, one in list_input_fields(request).items() if name not in in_path}
    if not hints:
        return None
    name = f"{operation.first_act.procedure.noun.capitalize()}{request.__name__}"
    definitions = _fields(request, hints, operation.published_as, operation.left_out)
    name, config = operation.published_as.get(request, name), example(**operation.example)
    return create_model(name, __config__=config, __doc__=request.__doc__, **definitions)


def _fields(
    kind: type, hints: Mapping[str, Any], names: Mapping[type, str], left_out: Mapping[str, object]
) -> dict[str, Any]:
    """Return the type and default of each field, for ``create_model``."""
    definitions = {}
    for one in (one for one in fields(kind) if one.name in hints):
        usual = one.default if one.default_factory is MISSING else one.default_factory()
        default = left_out.get(one.name, ... if usual is MISSING else usual)
        definitions[one.name] = (
            _type_in_json(hints[one.name], names, is_required=default is ...),
            default,
        )
    return definitions


_KINDS: Mapping[str, Any] = {
    "reason": Reason,
    "remark": Text,
    "text": Text,
    "line": Line,
    "year": Year,
    "figure": Points,
    "files": Files,
    "file": Attachment | None,
}


def _type_in_json(hint: Any, names: Mapping[type, str], *, is_required: bool = False) -> Any:
    """Map a domain type to its validated JSON type, with bounds and time zones."""
    if get_origin(hint) is Annotated:
        return _KINDS[hint.__metadata__[0]]
    if hint is str:
        return Name if is_required else Text
    if hint in _PLAIN:
        return _PLAIN[hint]
    if get_origin(hint) in {Union, UnionType}:
        return Union[tuple(_type_in_json(one, names) for one in get_args(hint))]  # noqa: UP007
    if get_origin(hint) is tuple:
        each: Any = _type_in_json(get_args(hint)[0], names, is_required=True)
        return Annotated[tuple.__class_getitem__((each, ...)), Field(max_length=1000)]
    if get_origin(hint) is Mapping:
        return dict[Id, _type_in_json(get_args(hint)[1], names)]  # type: ignore[misc]
    if is_dataclass(hint):
        return _part(hint, names.get(hint))  # type: ignore[arg-type]
    return hint


_PLAIN: dict[Any, Any] = {
    date: Day,
    datetime: Moment,
    Decimal: Points,
    int: Count,
    DocumentReference: Attachment,
}


@cache
def _part(kind: type, name: str | None) -> type[BaseModel]:
    """Build the model of a nested dataclass, such as a line of a score sheet."""
    made = _fields(kind, get_type_hints(kind, include_extras=True), {}, {})
    model = create_model(
        name or f"{kind.__name__}Sent", __base__=RequestBody, __doc__=kind.__doc__, **made
    )
    _DOMAIN[model] = kind
    return model


_DOMAIN: dict[type[BaseModel], type] = {}
"""The domain class of each nested body model."""


def as_domain(value: Any) -> Any:
    """Convert a validated body value to domain objects, recursively."""
    if isinstance(value, BaseModel):
        parts = {name: as_domain(getattr(value, name)) for name in type(value).model_fields}
        return _DOMAIN[type(value)](**parts)
    if isinstance(value, tuple):
        return tuple(map(as_domain, value))
    if isinstance(value, dict):
        return {key: as_domain(one) for key, one in value.items()}
    return value

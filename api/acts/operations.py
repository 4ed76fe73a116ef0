"""How an act becomes a JSON operation: its body, its description and its way to the case.

The body has the fields of the request class that people are asked for, each as strict as its
kind allows; what stands in the address is not asked again.
"""

import inspect
import re
from collections.abc import Awaitable, Callable, Mapping, Sequence
from dataclasses import MISSING, dataclass, field, fields, is_dataclass, replace
from datetime import date, datetime
from decimal import Decimal
from functools import cache, partial
from types import UnionType
from typing import Annotated, Any, Union, get_args, get_origin, get_type_hints
from urllib.parse import quote

from fastapi import APIRouter, Query, Response
from pydantic import BaseModel, Field, create_model

from api.acts import Acts
from api.identity import Key, SignedIn
from api.openapi import act
from api.parts import TheParts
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
from suyton.domain.audit import Receipt
from suyton.domain.authority import Actor
from suyton.domain.documents import DocumentReference
from suyton.domain.openings import Opening
from suyton.domain.request import Request, asked_of, kinds, name_of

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
    """Where a request is sent, and what its documentation adds to what the request says."""

    request: AnyRequest | type[Opening]
    path: str
    """Below the case's address; a field in braces is read from there."""
    summary: str
    stage: str
    """Where the receipt of the example leaves the case."""
    refusals: Sequence[str] = ()
    """Problems of its own, by code."""
    example: Mapping[str, object] = field(default_factory=dict)
    left_out: Mapping[str, object] = field(default_factory=dict)
    """What it means where a field is not sent that the request itself always has."""
    published_as: Mapping[type, str] = field(default_factory=dict)
    """What clients call its body or a part of it, where the class does not say."""

    @property
    def first_act(self) -> AnyRequest:
        return self.request.first_act if issubclass(self.request, Opening) else self.request

    @property
    def takes_revision(self) -> bool:
        """Tell whether it acts on an existing case, which can be asked for ``expected_revision``."""
        return not isinstance(self, OpeningOperation)


def _open_case(acts: Acts, actor: Actor, key: str, wanted: Opening) -> Awaitable[Receipt]:
    return acts.openings.open(actor, key, wanted)


@dataclass(frozen=True, kw_only=True)
class OpeningOperation(Operation):
    """One that opens a case: its path is below the address of the noun."""

    by: Callable[[Acts, Actor, str, Any], Awaitable[Receipt]] = _open_case
    location: str = "/{}"
    """Where the case is then, below the same address."""
    name: str = ""
    """Where it is not that of its first act."""


def add_operations(router: APIRouter, noun: str, operations: Sequence[Operation]) -> None:
    """Give a noun's router one operation for each."""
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
        acts: Acts = given["parts"].acts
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
        receipt = await operation.by(acts, actor, key, asked)
        where = operation.location.format(quote(receipt.chain.partition(":")[2]))
        given["response"].headers["Location"] = f"{prefix}{where}"
        return receipt

    # FastAPI reads from the signature what to take from path, body and headers.
    opens = isinstance(operation, OpeningOperation)
    takes: dict[str, Any] = {"response": Response} if opens else {f"{noun}_id": str}
    takes |= dict.fromkeys(in_path, str) | ({} if body is None else {"wanted": body})
    takes |= {"caller": SignedIn, "key": Key, "parts": TheParts}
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
    """List the errors that an operation may meet: its own, and those that its fields bring
    along."""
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
    """Build the model of the JSON sent with the request. None where its address says it all."""
    request: type = operation.request
    asked = {name: one for name, one in asked_of(request).items() if name not in in_path}
    if not asked:
        return None
    name = f"{operation.first_act.procedure.noun.capitalize()}{request.__name__}"
    made = _fields(request, asked, operation.published_as, operation.left_out)
    name, config = operation.published_as.get(request, name), example(**operation.example)
    return create_model(name, __config__=config, __doc__=request.__doc__, **made)


def _fields(
    kind: type, asked: Mapping[str, Any], names: Mapping[type, str], left_out: Mapping[str, object]
) -> dict[str, Any]:
    """The fields of a model, each with its type and default."""
    made = {}
    for one in (one for one in fields(kind) if one.name in asked):
        usual = one.default if one.default_factory is MISSING else one.default_factory()
        default = left_out.get(one.name, ... if usual is MISSING else usual)
        made[one.name] = _type_in_json(asked[one.name], names, is_required=default is ...), default
    return made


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
    """The type of a field as JSON brings it: bounded, and times with their zone."""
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
    """A part of a body, such as one line of a sheet, as strict as the whole."""
    made = _fields(kind, get_type_hints(kind, include_extras=True), {}, {})
    model = create_model(
        name or f"{kind.__name__}Sent", __base__=RequestBody, __doc__=kind.__doc__, **made
    )
    _DOMAIN[model] = kind
    return model


_DOMAIN: dict[type[BaseModel], type] = {}
"""For each part of a body, what the domain knows it as."""


def as_domain(value: Any) -> Any:
    """Turn what was sent into what the domain takes."""
    if isinstance(value, BaseModel):
        parts = {name: as_domain(getattr(value, name)) for name in type(value).model_fields}
        return _DOMAIN[type(value)](**parts)
    if isinstance(value, tuple):
        return tuple(map(as_domain, value))
    if isinstance(value, dict):
        return {key: as_domain(one) for key, one in value.items()}
    return value

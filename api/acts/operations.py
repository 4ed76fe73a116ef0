"""How an act becomes a JSON operation: its body, its description and its way to the case.

The body has the fields of the request class that people are asked for, each as strict as its
kind allows; what stands in the address is not asked again.
"""

import inspect
import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import MISSING, dataclass, field, fields, is_dataclass
from datetime import date, datetime
from decimal import Decimal
from functools import cache
from types import MappingProxyType, UnionType
from typing import Annotated, Any, Union, get_args, get_origin, get_type_hints

from fastapi import APIRouter
from pydantic import BaseModel, Field, create_model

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
    Moment,
    Name,
    Points,
    Reason,
    RequestBody,
    Text,
    example,
)
from suyton.domain.audit import Receipt
from suyton.domain.documents import DocumentReference
from suyton.domain.request import Request, asked_of, kinds, name_of

AnyRequest = type[Request[Any]]


@dataclass(frozen=True)
class Operation:
    """Where a request is sent, and what its documentation adds to what the request says."""

    request: AnyRequest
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


def add_operations(router: APIRouter, noun: str, operations: Sequence[Operation]) -> None:
    """Give a noun's router one operation for each."""
    for one in operations:
        documented = act(one.summary, _receipt(one, noun), *_refusals(one))
        address = f"/{{{noun}_id}}{one.path}"
        router.post(address, name=name_of(one.request), **documented)(_route(one, noun))


def _route(operation: Operation, noun: str) -> Callable[..., Any]:
    request, case_id = operation.request, f"{noun}_id"
    in_path = re.findall(r"{(\w+)}", operation.path)
    body = body_of(operation, in_path)

    async def handle(**given: Any) -> Receipt:
        values = {name: given[name] for name in in_path}
        if body is not None:
            values |= {
                name: as_domain(getattr(given["wanted"], name)) for name in body.model_fields
            }
        asked = request(given["caller"].actor, **values)
        receipt: Receipt = await given["parts"].acts.do(given[case_id], given["key"], asked)
        return receipt

    # FastAPI reads from the signature what to take from path, body and headers.
    takes: dict[str, Any] = dict.fromkeys((case_id, *in_path), str)
    takes |= {} if body is None else {"wanted": body}
    takes |= {"caller": SignedIn, "key": Key, "parts": TheParts}
    handle.__signature__ = inspect.Signature(  # type: ignore[attr-defined]
        [
            inspect.Parameter(name, inspect.Parameter.KEYWORD_ONLY, annotation=kind)
            for name, kind in takes.items()
        ],
        return_annotation=Receipt,
    )
    handle.__doc__ = request.__doc__
    return handle


def _receipt(operation: Operation, noun: str) -> object:
    rows = operation.request.procedure.transitions
    tag = next(row.tag for row in rows if row.act is operation.request.act)
    return examples.example_receipt(_CHAINS[noun], tag, operation.stage)


_CHAINS = {
    "nomination": examples.NOMINATION.chain,
    "round": examples.ROUND.chain,
    "movement": examples.MOVEMENT.chain,
    "exemplar": examples.EXEMPLAR.chain,
    "account": examples.PERSON.chain,
    "province": f"province:{examples.PROVINCE.id}",
    "subscription": examples.SUBSCRIPTION.chain,
    "sitting": examples.SITTING.chain,
    "decision": examples.DECISION.chain,
}
"""The cases of the examples."""


def _refusals(operation: Operation) -> tuple[str, ...]:
    """List the errors that an operation may meet: its own, and those that its fields bring
    along."""
    request, found = operation.request, {*operation.refusals}
    rows = request.procedure.transitions
    if any(row.needs_reason for row in rows if row.act is request.act):
        found.add("reason_missing")
    if {"files", "file"} & {*kinds(request).values()}:
        found.add("document_missing")
    return tuple(sorted(found))


# --- the body ------------------------------------------------------------------------------------


def body_of(operation: Operation, in_path: Sequence[str]) -> type[BaseModel] | None:
    """Build the model of the JSON sent with the request. None where its address says it all."""
    request = operation.request
    asked = {name: one for name, one in asked_of(request).items() if name not in in_path}
    if not asked:
        return None
    noun = request.procedure.noun.capitalize()
    config = example(**operation.example)
    return _model(f"{noun}{request.__name__}", request, asked, config, operation.left_out)


def _model(
    name: str,
    kind: type,
    asked: Mapping[str, Any],
    config: Any = None,
    left_out: Mapping[str, object] = MappingProxyType({}),
) -> type[BaseModel]:
    defaults = {
        one.name: ... if one.default is MISSING else one.default
        for one in fields(kind)
        if one.name in asked
    } | dict(left_out)
    given: dict[str, Any] = {
        one: (_type_in_json(hint, is_required=defaults[one] is ...), defaults[one])
        for one, hint in asked.items()
    }
    if config is None:
        return create_model(name, __base__=RequestBody, __doc__=kind.__doc__, **given)
    return create_model(name, __config__=config, __doc__=kind.__doc__, **given)


_KINDS: Mapping[str, Any] = {
    "reason": Reason,
    "remark": Text,
    "text": Text,
    "figure": Points,
    "files": Files,
    "file": Attachment | None,
}


def _type_in_json(hint: Any, *, is_required: bool = False) -> Any:
    """The type of a field as JSON brings it: bounded, and times with their zone."""
    if get_origin(hint) is Annotated:
        return _KINDS[hint.__metadata__[0]]
    if hint is str:
        return Name if is_required else Text
    if hint in _PLAIN:
        return _PLAIN[hint]
    if get_origin(hint) in {Union, UnionType}:
        return Union[tuple(map(_type_in_json, get_args(hint)))]  # noqa: UP007 (made at run time)
    if get_origin(hint) is tuple:
        each: Any = _type_in_json(get_args(hint)[0], is_required=True)
        return Annotated[tuple.__class_getitem__((each, ...)), Field(max_length=1000)]
    if get_origin(hint) is Mapping:
        return dict[Id, _type_in_json(get_args(hint)[1])]  # type: ignore[misc]
    if is_dataclass(hint):
        return _part(hint)  # type: ignore[arg-type]
    return hint


_PLAIN: dict[Any, Any] = {
    date: Day,
    datetime: Moment,
    Decimal: Points,
    int: Count,
    DocumentReference: Attachment,
}


@cache
def _part(kind: type) -> type[BaseModel]:
    """A part of a body, such as one line of a sheet, as strict as the whole."""
    model = _model(f"{kind.__name__}Sent", kind, get_type_hints(kind, include_extras=True))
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
    return value

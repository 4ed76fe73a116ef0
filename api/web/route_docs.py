"""Builds the `responses` argument of a JSON route: its example and the errors that it may answer with.

`api/web/openapi.py` writes them into the document, with the errors that follow from the route's inputs.
"""

from typing import Any

from fastapi.routing import APIRoute
from pydantic import BaseModel, Field

from api import errors as faults
from suyton.domain import errors

Error = type[errors.DomainError] | type[faults.ApiFault]
ResponseDocs = dict[int | str, dict[str, Any]]

IDEMPOTENCY_ERRORS = (faults.IdempotencyKeyMissing, errors.IdempotencyKeyReused, faults.CsrfMissing)
DATABASE_ACT_ERRORS = (*IDEMPOTENCY_ERRORS, errors.NotAuthorised, errors.Unknown)
"""The errors of any act, with or without a workflow."""
WORKFLOW_ACT_ERRORS = (
    *DATABASE_ACT_ERRORS,
    faults.TokenReadsOnly,
    errors.KeyNeeded,
    errors.WrongStage,
    errors.StepMissing,
    errors.NotCalledFor,
    errors.Unsettled,
    errors.StaleRevision,
    errors.CaseFull,
    errors.SignUnprintable,
    errors.TemporalUnavailable,
    errors.EffectsPending,
)
UPLOAD_ERRORS = (faults.RequestRefused, faults.RequestTooLarge, faults.RequestTooSlow, faults.CharsetRefused)


class _Opaque(BaseModel):
    """Keeps a value from FastAPI's encoder, which would drop an example's null values and cannot encode a class."""

    value: Any = Field(exclude=True)


def describe(example: Any, *raised: Error) -> ResponseDocs:
    """Describe a route by its errors and an example of its result. Pass a slow example as a function."""
    return {"default": {"x-example": _Opaque(value=example), "x-errors": _Opaque(value=raised)}}


def describe_list(item: Any, *raised: Error) -> ResponseDocs:
    return describe(lambda: {"items": [_resolve(item)], "next_cursor": ""}, *raised)


def describe_errors(*raised: Error) -> ResponseDocs:
    return describe(None, *raised)


def build_example(route: APIRoute) -> Any:
    return _resolve(route.responses["default"]["x-example"].value)


def get_errors(route: APIRoute) -> tuple[Error, ...]:
    return tuple(route.responses["default"]["x-errors"].value)


def _resolve(example: Any) -> Any:
    return example() if callable(example) else example

"""Builds the `responses` argument of a JSON route: its example and the errors that it may answer with.

`api/web/openapi.py` adds the errors that follow from the route's inputs, and stores each distinct error response once.
"""

from collections import defaultdict
from typing import Any

from fastapi.routing import APIRoute
from pydantic_core import to_jsonable_python

from suyton.domain import errors
from suyton.services import errors as api_errors

Error = type[errors.DomainError] | type[api_errors.ApiFault]
ResponseDocs = dict[int | str, dict[str, Any]]

STATUSES = api_errors.REFUSAL_STATUSES | api_errors.API_ERROR_STATUSES
_ERRORS: dict[str, Error] = {
    **errors.ALL_ERRORS,
    **{error_class.code: error_class for error_class in api_errors.ApiFault.__subclasses__()},
}

IDEMPOTENCY_ERRORS = (api_errors.IdempotencyKeyMissing, errors.IdempotencyKeyReused, api_errors.CsrfMissing)
DATABASE_ACT_ERRORS = (*IDEMPOTENCY_ERRORS, errors.NotAuthorised, errors.Unknown)
"""The errors of any act, with or without a workflow."""
WORKFLOW_ACT_ERRORS = (
    *DATABASE_ACT_ERRORS,
    api_errors.TokenReadsOnly,
    errors.AccountRequiresPasskey,
    errors.WrongStage,
    errors.StepMissing,
    errors.StepNotNeeded,
    errors.Unsettled,
    errors.StaleRevision,
    errors.CaseFull,
    errors.CharacterUnprintable,
    errors.TemporalUnavailable,
    errors.EffectsPending,
)
UPLOAD_ERRORS = (
    api_errors.RequestRefused,
    api_errors.RequestTooLarge,
    api_errors.RequestTooSlow,
    api_errors.CharsetRefused,
)


def describe(example: Any, *error_classes: Error, status: int = 200) -> ResponseDocs:
    """Build a route's OpenAPI ``responses`` from an example result and the errors that the route can return."""
    content = {"application/json": {"example": to_jsonable_python(example)}}
    return {status: {"content": content}, **describe_errors(*error_classes)}


def describe_list(item: Any, *error_classes: Error) -> ResponseDocs:
    return describe({"items": [item], "next_cursor": ""}, *error_classes)


def describe_errors(*error_classes: Error) -> ResponseDocs:
    """Describe one response for each status, with the codes that its problem document can have."""
    codes_by_status: defaultdict[int, list[str]] = defaultdict(list)
    for code in sorted({error.code for error in error_classes}):
        codes_by_status[STATUSES[code]].append(code)
    return {status: {"x-codes": status_codes} for status, status_codes in codes_by_status.items()}


def get_example(route: APIRoute) -> Any:
    content = route.responses.get(route.status_code or 200, {}).get("content", {})
    return content.get("application/json", {}).get("example")


def list_errors(route: APIRoute) -> list[Error]:
    return [_ERRORS[code] for response in route.responses.values() for code in response.get("x-codes", ())]

"""Rejects query parameters that a JSON operation does not take, so that a misspelt filter is noticed."""

from difflib import get_close_matches

from fastapi import Depends, Request
from fastapi.dependencies.utils import get_flat_params
from fastapi.params import Query
from fastapi.routing import APIRoute

from api.errors import ApiFault

IGNORED_PREFIX = "_"
"""Marks a parameter that is not meant for the service, such as a cache buster."""
MAX_ECHOED_LENGTH = 60


def list_query_param_names(route: APIRoute) -> list[str]:
    return sorted({one.alias for one in get_flat_params(route.dependant) if isinstance(one.field_info, Query)})


async def _reject_unknown_params(request: Request) -> None:
    # Async, so that FastAPI does not run it in the thread pool.
    given = [name for name in request.query_params if not name.startswith(IGNORED_PREFIX)]
    if not given:
        return
    known = list_query_param_names(request.scope["route"])
    if unknown := [name[:MAX_ECHOED_LENGTH] for name in given if name not in known]:
        nearest = "".join(get_close_matches(unknown[0].lower(), known, n=1))
        raise ApiFault("parameter_unknown", given=unknown[0], nearest=nearest, known=", ".join(known))


KNOWN_PARAMS_ONLY = Depends(_reject_unknown_params)

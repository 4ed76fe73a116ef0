"""Decides about query parameters that a JSON operation does not take: most are ignored, misleading ones refused."""

import re
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence, Set
from difflib import get_close_matches
from inspect import signature
from typing import Annotated, Any, get_args, get_origin
from urllib.parse import quote

from fastapi import params

from api.errors import ApiFault

IGNORED_HEADER = "X-Ignored-Parameters"
IGNORED_PREFIX = "_"
"""Marks a parameter that is not meant for the service, such as a cache buster."""
NOT_FILTERS = frozenset({"limit", "cursor", "page", "page_size", "wait", "name", "ending", "a", "b"})
"""Every other query parameter of the API narrows some operation's answer, or guards an act."""
MIN_SIMILARITY = 0.75
"""Two swapped letters in ``year`` are a near miss; ``page`` for ``stage`` is not."""
MAX_ECHOED_LENGTH = 60
MAX_ECHOED_NAMES = 20


def reject_misleading_params(unknown: Iterable[str], known: Collection[str], of_all_routes: Set[str]) -> None:
    """Raise ``parameter_unknown`` for a near miss of a known parameter, or for a filter of another operation."""
    known_by_spelling = {_normalize(name): name for name in known}
    for name in (one[:MAX_ECHOED_LENGTH] for one in unknown if not one.startswith(IGNORED_PREFIX)):
        close = get_close_matches(_normalize(name), known_by_spelling, n=1, cutoff=MIN_SIMILARITY)
        if close or _normalize(name) in map(_normalize, of_all_routes - NOT_FILTERS):
            nearest = known_by_spelling[close[0]] if close else ""
            raise ApiFault("parameter_unknown", given=name, nearest=nearest, known=", ".join(sorted(known)))


def find_query_params(endpoint: Callable[..., Any], *, takes_body: bool) -> Iterator[str]:
    """Yield the path and query parameters of an endpoint and its dependencies, without the cost of building its route."""
    for one in signature(endpoint, eval_str=True).parameters.values():
        kind, *marks = get_args(one.annotation) if get_origin(one.annotation) is Annotated else (one.annotation,)
        mark = next((each for each in marks if isinstance(each, params.Depends | params.Param)), None)
        if isinstance(mark, params.Depends):
            yield from find_query_params(mark.dependency or kind, takes_body=takes_body)
        elif isinstance(mark, params.Query):
            yield mark.alias or one.name
        elif not (mark or takes_body or one.name in {"request", "response"}):
            yield one.name


def format_ignored_header(names: Sequence[str]) -> str:
    return ", ".join(quote(name, safe="")[:MAX_ECHOED_LENGTH] for name in names[:MAX_ECHOED_NAMES])


def _normalize(name: str) -> str:
    """Reduce ``unit_id``, ``unitId`` and ``unit_ids[]`` to ``unit``."""
    return re.sub(r"(?<=.)ids?$", "", re.sub(r"[\W_]", "", name.lower()))

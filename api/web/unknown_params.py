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
NOT_A_FILTER = object()
"""Marks a query parameter that neither narrows an answer nor guards an act, so that other operations ignore it."""
ID_NAME = re.compile(
    r"(?!(?i:(x.?)?(request|trace|span|correlation|client|session|utm)))\w+([_-](?i:id)|Id|ID)s?(\[\])?"
)
"""A name such as ``case_id`` or ``caseIds[]``, unless it only identifies the request or its sender."""
SYNONYMS = {
    "status": "stage",
    "act": "tag",
    "search": "text",
    "query": "text",
    "skip": "cursor",
    "offset": "cursor",
    "page": "cursor",
}
"""What other APIs, or our pages, call these parameters."""
FIRST_PAGE = {("skip", "0"), ("offset", "0"), ("page", "0"), ("page", "1")}
"""These ask for what comes anyway."""
MIN_SIMILARITY = 0.75
"""Two swapped letters in ``year`` are a near miss; ``page`` for ``stage`` is not."""
MAX_ECHOED_LENGTH = 60
MAX_ECHOED_NAMES = 20


def reject_misleading_params(unknown: Iterable[str], known: Collection[str], filters: Set[str]) -> None:
    """Raise ``parameter_unknown`` for a near miss of a known parameter, an id, or a filter of another operation."""
    known_by_spelling = {_normalize(name): name for name in known}
    for name in (one[:MAX_ECHOED_LENGTH] for one in unknown if not one.startswith(IGNORED_PREFIX)):
        meant = _normalize(SYNONYMS.get(name, name))
        close = get_close_matches(meant, known_by_spelling, n=1, cutoff=MIN_SIMILARITY)
        if close or ID_NAME.fullmatch(name) or _normalize(name) in map(_normalize, filters):
            nearest = known_by_spelling[close[0]] if close else ""
            raise ApiFault("parameter_unknown", given=name, nearest=nearest, known=", ".join(sorted(known)))


def find_query_params(endpoint: Callable[..., Any], *, takes_body: bool) -> Iterator[tuple[str, bool]]:
    """Yield each path and query parameter of an endpoint and whether it filters, without building the route."""
    for one in signature(endpoint, eval_str=True).parameters.values():
        kind, *marks = get_args(one.annotation) if get_origin(one.annotation) is Annotated else (one.annotation,)
        mark = next((each for each in marks if isinstance(each, params.Depends | params.Param)), None)
        if isinstance(mark, params.Depends):
            yield from find_query_params(mark.dependency or kind, takes_body=takes_body)
        elif isinstance(mark, params.Query):
            yield mark.alias or one.name, NOT_A_FILTER not in marks
        elif not (mark or takes_body or one.name in {"request", "response"}):
            yield one.name, NOT_A_FILTER not in marks


def format_ignored_header(names: Sequence[str]) -> str:
    return ", ".join(quote(name, safe="")[:MAX_ECHOED_LENGTH] for name in names[:MAX_ECHOED_NAMES])


def _normalize(name: str) -> str:
    """Reduce ``unit_id``, ``unitId`` and ``unit_ids[]`` to ``unit``."""
    return re.sub(r"(?<=.)ids?$", "", re.sub(r"[\W_]", "", name.lower()))

"""Decides about query parameters that a JSON operation does not take: most are ignored, misleading ones refused."""

import re
from collections.abc import Collection, Iterable, Sequence, Set
from difflib import get_close_matches
from urllib.parse import quote

from fastapi import Request

from api.errors import ParameterUnknown

IGNORED_HEADER = "X-Ignored-Parameters"
IGNORED_PREFIX = "_"
"""Marks a parameter that is not meant for the service, such as a cache buster."""
NOT_FILTERS = {"cursor", "page_size", "limit", "page", "wait", "name", "ending", "a", "b"}
"""The API's parameters that neither narrow an answer nor guard an act, so that other operations ignore them."""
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


def reject_misleading_params(
    request: Request, unknown: Iterable[str], known: Collection[str], names_elsewhere: Set[str]
) -> None:
    """Raise ParameterUnknown for a near miss of a known parameter, an id, or a filter of another operation."""
    harmless = {*request.path_params.items(), *FIRST_PAGE}
    added = (name for name in unknown if (name, request.query_params[name]) not in harmless)
    filters = {_normalize(name) for name in names_elsewhere - NOT_FILTERS}
    known_by_spelling = {_normalize(name): name for name in known}
    for name in (one[:MAX_ECHOED_LENGTH] for one in added if not one.startswith(IGNORED_PREFIX)):
        meant = _normalize(SYNONYMS.get(name, name))
        close = get_close_matches(meant, known_by_spelling, n=1, cutoff=MIN_SIMILARITY)
        if close or ID_NAME.fullmatch(name) or _normalize(name) in filters:
            nearest = known_by_spelling[close[0]] if close else ""
            raise ParameterUnknown(given=name, nearest=nearest, known=", ".join(sorted(known)))


def format_ignored_header(names: Sequence[str]) -> str:
    return ", ".join(quote(name, safe="")[:MAX_ECHOED_LENGTH] for name in names[:MAX_ECHOED_NAMES])


def _normalize(name: str) -> str:
    """Reduce ``unit_id``, ``unitId`` and ``unit_ids[]`` to ``unit``."""
    return re.sub(r"(?<=.)ids?$", "", re.sub(r"[\W_]", "", name.lower()))

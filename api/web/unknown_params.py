"""Decides about query parameters that a JSON operation does not take: most are ignored, misleading ones refused."""

import re
from collections.abc import Collection, Iterable, Sequence
from difflib import get_close_matches
from urllib.parse import quote

from api.errors import ApiFault

IGNORED_HEADER = "X-Ignored-Parameters"
IGNORED_PREFIX = "_"
"""Marks a parameter that is not meant for the service, such as a cache buster."""
FILTERS = frozenset(
    {"account_id", "award_id", "ballot_id", "bloc_id", "province_id", "round_id", "signer_id", "unit_id"}
    | {"case", "chain", "kind", "noun", "officer", "owner", "q", "sector", "stage", "tag", "text", "type"}
    | {"after", "before", "on", "since", "year", "expected_revision"}
)
"""The parameters that narrow some operation's answer, or guard an act. Paging is not among them."""
MIN_SIMILARITY = 0.75
"""Two swapped letters in ``year`` are a near miss; ``page`` for ``stage`` is not."""
MAX_ECHOED_LENGTH = 60
MAX_ECHOED_NAMES = 20


def reject_misleading_params(unknown: Iterable[str], known: Collection[str]) -> None:
    """Raise ``parameter_unknown`` for a near miss of a known parameter, or for a filter of another operation."""
    known_by_spelling = {_normalize(name): name for name in known}
    for name in (one[:MAX_ECHOED_LENGTH] for one in unknown if not one.startswith(IGNORED_PREFIX)):
        close = get_close_matches(_normalize(name), known_by_spelling, n=1, cutoff=MIN_SIMILARITY)
        if close or _normalize(name) in map(_normalize, FILTERS):
            nearest = known_by_spelling[close[0]] if close else ""
            raise ApiFault("parameter_unknown", given=name, nearest=nearest, known=", ".join(sorted(known)))


def format_ignored_header(names: Sequence[str]) -> str:
    return ", ".join(quote(name, safe="")[:MAX_ECHOED_LENGTH] for name in names[:MAX_ECHOED_NAMES])


def _normalize(name: str) -> str:
    """Reduce ``unit_id``, ``unitId`` and ``unit_ids[]`` to ``unit``."""
    return re.sub(r"(?<=.)ids?$", "", re.sub(r"[\W_]", "", name.lower()))

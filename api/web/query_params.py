"""Refuses query parameters that would give an answer to another question than the caller's."""

from collections.abc import Collection, Iterable, Set

from fastapi import Request

from api.web.validation_errors import EMPTY_ID_MESSAGE, TWO_VALUES_MESSAGE, build_validation_error
from suyton.services.errors import ParameterUnknown

IGNORED_PREFIX = "_"
"""Marks a parameter that is not meant for the service, such as a cache buster."""
SLUG_FILTERS = {"unit_id", "bloc_id", "round_id", "award_id"}
"""These ids have no comma, so a comma separates two of them."""
MAX_ECHOED_LENGTH = 60


def reject_unknown_params(request: Request, known_names: Collection[str]) -> None:
    for name in request.query_params:
        if name not in known_names and not name.startswith(IGNORED_PREFIX):
            raise ParameterUnknown(given=name[:MAX_ECHOED_LENGTH], known=", ".join(sorted(known_names)))


def reject_conflicting_values(request: Request, single_valued_names: Iterable[str]) -> None:
    """Raise RequestValidationError for a parameter that takes one value and was given two."""
    for name in set(single_valued_names).intersection(request.query_params):
        value = request.query_params[name]
        other_values = set(request.query_params.getlist(name)) - {"", value}
        if other_values or (name in SLUG_FILTERS and "," in value):
            raise build_validation_error(TWO_VALUES_MESSAGE, "query", name)


def reject_empty_ids(request: Request, names_with_default: Set[str]) -> None:
    """Raise RequestValidationError for an empty id, which would filter nothing.

    A generated client sends every parameter that has a default, and so its unused filters empty. Those are accepted.
    """
    unused_names = names_with_default if names_with_default <= request.query_params.keys() else set()
    for name, value in request.query_params.items():
        is_id = name.endswith("_id") or name in {"case", "chain"}
        if is_id and not value and name not in unused_names and not name.startswith(IGNORED_PREFIX):
            raise build_validation_error(EMPTY_ID_MESSAGE, "query", name)

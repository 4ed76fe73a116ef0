"""Serializes and parses the published count, which anyone can recount offline.

The JSON is canonical: sorted keys, no whitespace, and default values omitted. A count therefore
keeps its SHA-256 when a later version adds fields. docs/published-count.md specifies the format.
"""

import json
from collections.abc import Iterator
from typing import Any, NoReturn

from pydantic import TypeAdapter, ValidationError

from suyton.domain.audit import to_canonical_json
from suyton.domain.ballot.published_count import PublishedCount
from suyton.domain.hashing import hash_text

FORMATS = (1, 2, 3)
MEDIA_TYPE = "application/json"

_COUNT_ADAPTER = TypeAdapter(PublishedCount)


class CountFileFault(ValueError):
    """The text is not a valid published count. Carries the location and the problem."""

    def __init__(self, json_path: str, problem: str) -> None:
        self.json_path = json_path
        self.problem = problem
        super().__init__(f"{json_path}: {problem}")


def serialize_published_count(count: PublishedCount) -> str:
    document = _COUNT_ADAPTER.dump_python(count, mode="json", exclude_defaults=True)
    document["format"] = count.format
    return to_canonical_json(document)


def hash_count_text(text: str) -> str:
    """Return the hex SHA-256 of the UTF-8 text, as the audit log records it."""
    return hash_text(text)


def parse_count_bytes(content: bytes) -> PublishedCount:
    """Parse a count from a UTF-8 file. Raises CountFileFault."""
    try:
        return parse_count_text(content.decode("utf-8-sig"))
    except UnicodeDecodeError as error:
        raise CountFileFault("(file)", f"is not UTF-8: {error}") from None


def parse_count_text(text: str) -> PublishedCount:
    """Parse a count strictly, but for whitespace and key order. Raises CountFileFault at the first error."""
    document = _parse_json_object(text)
    try:
        count = _COUNT_ADAPTER.validate_python(document)
    except ValidationError as error:
        first_error = error.errors()[0]
        raise CountFileFault(_format_json_path(first_error["loc"]), str(first_error["msg"])) from None
    except RecursionError:
        raise CountFileFault("(file)", "is nested too deep") from None

    # Pydantic accepts numbers written as strings and unknown keys; reject them here.
    for path in _find_differing_json_paths(document, _COUNT_ADAPTER.dump_python(count, mode="json"), ()):
        raise CountFileFault(_format_json_path(path), "is not known here, or not written as it must be")
    return count


def _parse_json_object(text: str) -> dict[str, Any]:
    try:
        document = json.loads(text, object_pairs_hook=_reject_duplicate_keys, parse_constant=_reject_nan_or_infinity)
        json.dumps(document, ensure_ascii=False).encode()  # rejects lone surrogates such as \ud800
    except CountFileFault:
        raise
    except ValueError as error:
        raise CountFileFault("(file)", f"is not JSON: {error}") from None
    except RecursionError:
        raise CountFileFault("(file)", "is nested too deep") from None

    if not isinstance(document, dict):
        raise CountFileFault("(file)", "is not a JSON object")
    if document.get("format") not in FORMATS:
        raise CountFileFault("format", f"is {document.get('format')!r}, and this version knows 1 to {FORMATS[-1]}")
    return document


def _reject_duplicate_keys(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    """Reject duplicate keys, which two parsers could resolve differently."""
    json_object = dict(pairs)
    if len(json_object) != len(pairs):
        names = [name for name, _ in pairs]
        duplicate = next(name for name in names if names.count(name) > 1)
        raise CountFileFault(duplicate, "stands twice in one object")
    return json_object


def _reject_nan_or_infinity(constant: str) -> NoReturn:
    raise CountFileFault(constant, "is not a number of JSON")


def _find_differing_json_paths(
    input_value: Any, parsed_value: Any, path: tuple[str | int, ...]
) -> Iterator[tuple[str | int, ...]]:
    """Yield the paths at which the input differs from the parsed and re-serialized count."""
    if isinstance(input_value, dict) and isinstance(parsed_value, dict):
        for name, value in input_value.items():
            if name not in parsed_value:
                yield (*path, name)
            else:
                yield from _find_differing_json_paths(value, parsed_value[name], (*path, name))
    elif isinstance(input_value, list) and isinstance(parsed_value, list) and len(input_value) == len(parsed_value):
        for index, (input_member, parsed_member) in enumerate(zip(input_value, parsed_value, strict=True)):
            yield from _find_differing_json_paths(input_member, parsed_member, (*path, index))
    elif type(input_value) is not type(parsed_value) or input_value != parsed_value:
        yield path


def _format_json_path(parts: tuple[str | int, ...]) -> str:
    path = "".join(f"[{part}]" if isinstance(part, int) else f".{part}" for part in parts)
    return path.removeprefix(".") or "(file)"

"""Rejects characters that no font can print, at input, while the user can still fix them.

Any text typed on a case may end up on a paper, if only on its history.
"""

from collections.abc import Callable, Iterator, Mapping
from dataclasses import fields, is_dataclass

from suyton.domain.authority import Actor
from suyton.domain.documents import DocumentReference
from suyton.domain.errors import NameHasLineBreak, SignUnprintable

FORM_FIELD = {"achievement_name": "achievement"}
"""Form field names that differ from the request's."""


def check_printable(check: Callable[[str], None], *given: object) -> None:
    """Check every string in the given objects; raise SignUnprintable naming the field."""
    for one in given:
        for name, text in _walk_strings(one):
            _check_field(check, name, text)


def check_names(check: Callable[[str], None], **names: str) -> None:
    """Check each name; a refusal names its keyword as the field."""
    for field, name in names.items():
        _check_field(check, field, name)


def _check_field(check: Callable[[str], None], field: str, text: str) -> None:
    try:
        check(text)
    except (SignUnprintable, NameHasLineBreak) as refusal:
        refusal.concerns = (FORM_FIELD.get(field, field),)
        raise


def _walk_strings(given: object, name: str = "") -> Iterator[tuple[str, str]]:
    """Yield every nested string with its field name."""
    if isinstance(given, str):
        yield name, given
    elif isinstance(given, Mapping):
        for value in given.values():
            yield from _walk_strings(value, name)
    elif isinstance(given, list | tuple):
        for value in given:
            yield from _walk_strings(value, name)
    elif is_dataclass(given) and not isinstance(given, Actor | DocumentReference | type):
        for field in fields(given):
            yield from _walk_strings(getattr(given, field.name), field.name)

"""What is typed on a case ends up on papers, if only on its history: a sign that no face has is
refused where it is typed, while it can still be taken out."""

from collections.abc import Callable, Iterator, Mapping
from dataclasses import fields, is_dataclass

from suyton.domain.authority import Actor
from suyton.domain.documents import DocumentReference
from suyton.domain.errors import NameHasLineBreak, SignUnprintable

FORM_FIELD = {"achievement_name": "achievement"}
"""What a form calls a field otherwise."""


def check_signs(check: Callable[[str], None], *given: object) -> None:
    """Check each text in what somebody ``given`` typed; raises SignUnprintable, which names the field."""
    for one in given:
        for name, text in _typed_in(one):
            _check_field(check, name, text)


def check_names(check: Callable[[str], None], **names: str) -> None:
    """Check each name; a refusal names the field that it is given under."""
    for field, name in names.items():
        _check_field(check, field, name)


def _check_field(check: Callable[[str], None], field: str, text: str) -> None:
    try:
        check(text)
    except (SignUnprintable, NameHasLineBreak) as refusal:
        refusal.concerns = (FORM_FIELD.get(field, field),)
        raise


def _typed_in(given: object, name: str = "") -> Iterator[tuple[str, str]]:
    """Every text, with the field that it stands in."""
    if isinstance(given, str):
        yield name, given
    elif isinstance(given, Mapping):
        for value in given.values():
            yield from _typed_in(value, name)
    elif isinstance(given, list | tuple):
        for value in given:
            yield from _typed_in(value, name)
    elif is_dataclass(given) and not isinstance(given, Actor | DocumentReference | type):
        for field in fields(given):
            yield from _typed_in(getattr(given, field.name), field.name)

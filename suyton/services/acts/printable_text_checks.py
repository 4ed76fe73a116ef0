"""Rejects unprintable characters at input, while users can fix them: any text may end up on a paper."""

from collections.abc import Callable, Iterator, Mapping
from dataclasses import fields, is_dataclass

from suyton.domain.documents import DocumentReference
from suyton.domain.errors import CharacterUnprintable, NameHasLineBreak
from suyton.domain.roles_and_permissions import Actor

FORM_FIELD_BY_ATTRIBUTE = {"achievement_name": "achievement"}


def check_printable(check: Callable[[str], None], *values: object) -> None:
    """Check every string in the given objects; raise CharacterUnprintable naming the field."""
    for value in values:
        for field_name, text in _iter_nested_strings(value):
            _check_field_printable(check, field_name, text)


def check_names_printable(check: Callable[[str], None], **names: str) -> None:
    for field, name in names.items():
        _check_field_printable(check, field, name)


def _check_field_printable(check: Callable[[str], None], field: str, text: str) -> None:
    try:
        check(text)
    except (CharacterUnprintable, NameHasLineBreak) as error:
        error.concerns = (FORM_FIELD_BY_ATTRIBUTE.get(field, field),)
        raise


def _iter_nested_strings(node: object, field_name: str = "") -> Iterator[tuple[str, str]]:
    if isinstance(node, str):
        yield field_name, node
    elif isinstance(node, Mapping):
        for value in node.values():
            yield from _iter_nested_strings(value, field_name)
    elif isinstance(node, list | tuple):
        for value in node:
            yield from _iter_nested_strings(value, field_name)
    elif is_dataclass(node) and not isinstance(node, Actor | DocumentReference | type):
        for field in fields(node):
            yield from _iter_nested_strings(getattr(node, field.name), field.name)

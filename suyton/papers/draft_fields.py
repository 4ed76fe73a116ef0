"""Lists the fields available to a Word template, each with an example and its Jinja2 tag."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass


@dataclass(frozen=True)
class DraftField:
    """A field available to a Word template, such as ``honoured.name``."""

    path: str
    within: str = ""
    """The list that the field belongs to, such as ``recipients``; empty if there is none."""
    example: str = ""
    written: str = ""
    """The tag to put in the template, such as ``{{ honoured.name }}``. Each line is a paragraph."""


def fields_of(content: Mapping[str, object], prefix: str = "") -> Iterator[DraftField]:
    """Yield the content's fields in order. A list's fields come from its first item."""
    for name, value in content.items():
        yield from _fields(f"{prefix}{name}", value)


def _fields(path: str, value: object) -> Iterator[DraftField]:
    if isinstance(value, Mapping):
        yield from fields_of(value, f"{path}.")
    elif isinstance(value, list | tuple):
        yield from _repeat_fields(path, list(value))
    else:
        yield DraftField(path, "", _show_value(value), "{{ " + path + " }}")


def _repeat_fields(path: str, members: list[object]) -> Iterator[DraftField]:
    """Yield the fields of a list. The template's loop variable is ``one``."""
    first = members[0] if members else ""
    if not isinstance(first, Mapping):
        yield DraftField(path, path, _show_value(first), _in_turn(path, "one"))
        return
    for name, value in first.items():
        example = " / ".join(map(str, value)) if isinstance(value, list) else _show_value(value)
        expression = f"one.{name} | join(' ')" if isinstance(value, list) else f"one.{name}"
        yield DraftField(f"{path}.{name}", path, example, _in_turn(path, expression))


def _in_turn(path: str, expression: str) -> str:
    """Return a loop in three paragraphs, of which docxtpl removes the first and last."""
    return f"{{%p for one in {path} %}}\n{{{{ {expression} }}}}\n{{%p endfor %}}"


def _show_value(value: object) -> str:
    """Format an example value as Word would print it."""
    return "" if value is None else str(value)

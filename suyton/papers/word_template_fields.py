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


def list_template_fields(content: Mapping[str, object], prefix: str = "") -> Iterator[DraftField]:
    """Yield the content's fields, taking those of a list from its first item."""
    for name, value in content.items():
        yield from _list_template_fields_of_value(f"{prefix}{name}", value)


def _list_template_fields_of_value(path: str, value: object) -> Iterator[DraftField]:
    if isinstance(value, Mapping):
        yield from list_template_fields(value, f"{path}.")
    elif isinstance(value, list | tuple):
        yield from _list_loop_fields(path, list(value))
    else:
        yield DraftField(path, "", _format_example_value(value), "{{ " + path + " }}")


def _list_loop_fields(path: str, items: list[object]) -> Iterator[DraftField]:
    first_item = items[0] if items else ""
    if not isinstance(first_item, Mapping):
        yield DraftField(path, path, _format_example_value(first_item), _format_jinja_loop(path, "one"))
        return
    for name, value in first_item.items():
        example = " / ".join(map(str, value)) if isinstance(value, list) else _format_example_value(value)
        expression = f"one.{name} | join(' ')" if isinstance(value, list) else f"one.{name}"
        yield DraftField(f"{path}.{name}", path, example, _format_jinja_loop(path, expression))


def _format_jinja_loop(path: str, expression: str) -> str:
    """Return a loop in three paragraphs, of which docxtpl removes the first and last."""
    return f"{{%p for one in {path} %}}\n{{{{ {expression} }}}}\n{{%p endfor %}}"


def _format_example_value(value: object) -> str:
    return "" if value is None else str(value)

"""Adds a description to each field in the OpenAPI document, from attribute docstrings and description tables.

That is, in this order: its attribute docstring, its ``Field``, its class's table in ``field_descriptions.toml``, and
the table ``any`` of that file, for names that mean the same in every schema.
"""

import ast
import inspect
import re
import sys
import tomllib
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import is_dataclass
from functools import cache
from importlib.resources import files
from itertools import pairwise
from typing import Any, get_args, get_origin, get_type_hints

from fastapi.routing import APIRoute
from pydantic import BaseModel

Json = dict[str, Any]

SOURCE_CLASSES: dict[type, type] = {}
"""The class whose fields a generated body model has."""


@cache
def load_description_tables() -> Mapping[str, Mapping[str, str]]:
    """Map the name of each class or schema to its fields' descriptions."""
    tables: defaultdict[str, dict[str, str]] = defaultdict(dict)
    for names, table in tomllib.loads((files("api.web") / "field_descriptions.toml").read_text("utf-8")).items():
        for name in names.split():
            tables[name] |= table
    return dict(tables)


def describe_fields(document: Json, routes: Iterable[APIRoute]) -> None:
    """Describe the fields and parameters in place. The schemas must still be titled like their classes."""
    tables = load_description_tables()
    classes = {one.__name__: one for one in _list_route_classes(routes)}
    for schema in document["components"]["schemas"].values():
        if "description" in schema:
            schema["description"] = _format_as_markdown(schema["description"])
        kind = classes.get(schema.get("title"))
        # A body, and a class that extends another, are described like the class that has the fields.
        bases = SOURCE_CLASSES.get(kind, kind).__mro__ if kind else ()
        for name, field in schema.get("properties", {}).items():
            shared = (
                tables.get(table, {}).get(name) for table in (schema.get("title"), *(b.__name__ for b in bases), "any")
            )
            written = (_read_attribute_docstrings(base.__module__).get((base.__name__, name)) for base in bases)
            if text := next(filter(None, (*written, field.get("description"), *shared)), None):
                field["description"] = _format_as_markdown(text)
    for operation in (one for path in document["paths"].values() for one in path.values()):
        for parameter in operation.get("parameters", ()):
            if "description" in parameter:
                parameter["schema"].pop("description", None)  # FastAPI writes it twice
            elif text := tables[parameter["in"]].get(parameter["name"]):
                parameter["description"] = text
        _describe_form_fields(operation.get("requestBody", {}).get("content", {}), document["components"]["schemas"])


def _describe_form_fields(content: Json, schemas: Json) -> None:
    """Describe a multipart form's fields like those of the JSON body that it replaces, or else by the table ``form``."""
    twin = content.get("application/json", {}).get("schema", {}).get("$ref", "").rpartition("/")[2]
    twin_fields = schemas.get(twin, {}).get("properties", {})
    for name, field in content.get("multipart/form-data", {}).get("schema", {}).get("properties", {}).items():
        if text := twin_fields.get(name, {}).get("description") or load_description_tables()["form"].get(name):
            field["description"] = text


def _format_as_markdown(docstring: str) -> str:
    text = re.sub(r":\w+:`", "`", docstring).replace("``", "`")
    return re.sub(r"\bNone\b", "null", re.sub(r"(^|(?<=\. ))None\b", "Null", " ".join(text.split())))


def _list_route_classes(routes: Iterable[APIRoute]) -> Iterator[type]:
    """Yield each dataclass and model that the routes take or return, at any depth."""
    pending: list[Any] = []
    for route in routes:
        pending += [route.response_model, *(one.field_info.annotation for one in route.dependant.body_params)]
    seen = set()
    while pending:
        hint = pending.pop()
        pending += get_args(hint)
        kind = get_origin(hint) or hint
        if isinstance(kind, type) and kind not in seen and (is_dataclass(kind) or issubclass(kind, BaseModel)):
            seen.add(kind)
            yield kind
            if issubclass(kind, BaseModel):
                pending += [one.annotation for one in kind.model_fields.values()]
            else:
                pending += get_type_hints(kind).values()


@cache
def _read_attribute_docstrings(module_name: str) -> Mapping[tuple[str, str], str]:
    """Map class and field names to attribute docstrings, read from the source as Python drops them at run time."""
    if module_name.partition(".")[0] not in {"api", "suyton", "workflows"}:
        return {}
    found = {}
    for node in ast.parse(inspect.getsource(sys.modules[module_name])).body:
        for field, below in pairwise(node.body) if isinstance(node, ast.ClassDef) else ():
            match field, below:
                case ast.AnnAssign(target=ast.Name(id=name)), ast.Expr(value=ast.Constant(value=str(text))):
                    found[getattr(node, "name", ""), name] = text
    return found

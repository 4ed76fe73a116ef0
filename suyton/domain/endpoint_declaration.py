"""The plain data with which an act's class declares its JSON endpoint to the API."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import ClassVar

from suyton.domain.errors import DomainError

EXAMPLE_ID = "2023.vhxh.ban-dan-toc.provincial_emulation_flag"
"""The id of the nomination in the examples."""
EXAMPLE_FILE = {
    "sha256": "9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08",
    "size": 48213,
    "media_type": "application/pdf",
    "name": "bao-cao-thanh-tich.pdf",
    "kind": "achievement_report",
}


def example_file(kind: str, name: str, media_type: str = "application/pdf") -> dict[str, object]:
    return EXAMPLE_FILE | {"kind": kind, "name": name, "media_type": media_type}


@dataclass(frozen=True)
class Endpoint:
    path: str
    """Relative to the case's URL, or to the collection's. A field in braces is a path parameter."""
    summary: str
    stage: str = ""
    """The stage in the example receipt, if not the one that the act's first transition suggests."""
    defaults: Mapping[str, object] = field(default_factory=dict)
    """Defaults in the JSON body for fields that the class requires."""
    name: str = ""
    """The published name of the operation, if it is not the act's."""
    schema: str = ""
    """The published name of the body's schema, if it is not derived from the class."""
    status: int = 200

    @property
    def parameter(self) -> str:
        """The name of the path's parameter; empty if it has none."""
        return self.path.partition("{")[2].partition("}")[0]


class HasEndpoint:
    """Base class of the inputs that have a JSON endpoint: requests and openings."""

    endpoint: ClassVar[Endpoint]
    """The generated route; not set if the act has a hand-written one."""
    example: ClassVar[Mapping[str, object]] = {}
    """An example JSON body, which OpenAPI shows and the tests and the simulation send."""
    refusals: ClassVar[Sequence[type[DomainError]]] = ()
    """The errors to document besides those of the base classes, and those that every act may meet."""

    @classmethod
    def list_refusals(cls) -> set[type[DomainError]]:
        return {refusal for base in cls.__mro__ for refusal in vars(base).get("refusals", ())}

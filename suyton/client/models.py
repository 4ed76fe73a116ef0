"""The types of the API's arguments and results, for annotations: ``from suyton.client.models import Nomination``.

Type checkers read them in ``models.pyi``, which ``make names`` writes. At run time the values are plain JSON.
"""

from typing import Any


class OperationGroups:
    """The base class through which a type checker knows the operations of `Suyton`."""


def __getattr__(name: str) -> Any:
    if not name[:1].isupper():
        raise AttributeError(name)
    return dict

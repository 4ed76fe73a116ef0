"""The API client: :class:`Suyton` for Python code, and `commands` for the command line."""

from suyton.client.connection import Json, NoAnswer, Refused
from suyton.client.operations import Suyton

__all__ = ["Json", "NoAnswer", "Refused", "Suyton"]

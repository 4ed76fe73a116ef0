"""The Python client of the API, :class:`Suyton`. Its command line is in ``suyton.cli.client``."""

from suyton.client.connection import Json, NoAnswer, Refused
from suyton.client.operations import Suyton

__all__ = ["Json", "NoAnswer", "Refused", "Suyton"]

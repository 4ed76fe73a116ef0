"""The Python client of the API, :class:`Suyton`. Its command line is in ``suyton.cli.client_commands``."""

from suyton.client.connection import Json, NoAnswer, Refused
from suyton.client.models import Receipt
from suyton.client.operations import Suyton

__all__ = ["Json", "NoAnswer", "Receipt", "Refused", "Suyton"]

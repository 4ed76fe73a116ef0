"""Refusals about imported lists."""

from suyton.domain.errors.base import Forbidden, Invalid, NotNow


class ListFaulty(Invalid):
    """The spreadsheet has errors, so nothing was imported."""


class ListChanged(NotNow):
    """Importing the spreadsheet would now give another result than its preview showed."""


class HistoryImportRunning(NotNow): ...


class NotOwnUnit(Forbidden):
    """A spreadsheet names a unit for which the user does not nominate, or that does not exist."""


class YearNotOpen(NotNow):
    """A spreadsheet is for a year and type of commendation in which its unit has nothing to propose."""

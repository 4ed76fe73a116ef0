"""The modules that write spreadsheets. They need openpyxl, so the service loads them on first use."""

from typing import TYPE_CHECKING

from suyton.adapters.lazy import import_on_first_use

if TYPE_CHECKING:
    from suyton.adapters.spreadsheets import list_templates, list_writing, score_sheet_writing
else:
    list_templates = import_on_first_use("suyton.adapters.spreadsheets.list_templates")
    list_writing = import_on_first_use("suyton.adapters.spreadsheets.list_writing")
    score_sheet_writing = import_on_first_use("suyton.adapters.spreadsheets.score_sheet_writing")

__all__ = ["list_templates", "list_writing", "score_sheet_writing"]

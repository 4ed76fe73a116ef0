"""Files are read in a subprocess, once each, with limits on its time and memory."""

from io import BytesIO

import pytest

from suyton.adapters.sandbox import SandboxedProcess
from suyton.adapters.spreadsheets import sandboxed_reading
from suyton.adapters.spreadsheets.cells import FileUnusable
from suyton.adapters.spreadsheets.formats.detection import read_worksheets_of_any_format
from suyton.adapters.spreadsheets.sandboxed_reading import read_worksheets
from tests.adapters.spreadsheets.file_builders import build_workbook, save_workbook, zip_parts


@pytest.fixture
def without_subprocess():
    """Override the folder's fixture, so that the real subprocess runs."""


def test_a_file_is_read_in_one_subprocess_however_often_it_is_previewed(monkeypatch):
    book = build_workbook(["Nông Thị Huệ", 17.3], [None, "#N/A"])
    book.active.merge_cells("A1:A2")
    book.active.row_dimensions[2].hidden = True
    content = save_workbook(book)
    assert read_worksheets(BytesIO(content)) == read_worksheets_of_any_format(content)
    monkeypatch.setattr(sandboxed_reading, "_sandbox", None)
    assert read_worksheets(BytesIO(content)) == read_worksheets_of_any_format(content)


@pytest.mark.slow
def test_a_file_that_exhausts_the_subprocess_is_refused_with_the_limits(monkeypatch):
    monkeypatch.setattr(sandboxed_reading, "_sandbox", SandboxedProcess(memory_mb=100))
    nested = zip_parts({"content.xml": b"<a>" * 3_000_000})
    with pytest.raises(FileUnusable, match="too_complex") as refusal:
        read_worksheets(BytesIO(nested))
    assert refusal.value.facts == {"seconds": "5", "memory": "512 MB"}

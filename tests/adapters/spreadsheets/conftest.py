import pytest

from suyton.adapters.spreadsheets import sandboxed_reading
from suyton.adapters.spreadsheets.read_process import read_worksheets_to_compressed_json


@pytest.fixture(autouse=True)
def without_subprocess(monkeypatch):
    """Read files in this process, which is faster. ``test_sandboxed_reading`` overrides this."""
    monkeypatch.setattr(sandboxed_reading, "_read_in_sandbox", read_worksheets_to_compressed_json)

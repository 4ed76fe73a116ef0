"""The data folder that an earlier release left."""

import tarfile
from pathlib import Path

import pytest

from tests.compatibility.released_code import SNAPSHOTS


@pytest.fixture
def home(version: str, tmp_path: Path) -> Path:
    """Return the unpacked data folder that this release's ``suyton serve`` left."""
    with tarfile.open(SNAPSHOTS / version / "var.tar.xz") as archive:
        archive.extraction_filter = getattr(tarfile, "data_filter", None)  # not in the oldest 3.11
        archive.extractall(tmp_path / "var")
    return tmp_path / "var"

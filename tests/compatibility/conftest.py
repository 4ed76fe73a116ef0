"""The data folder that an earlier release left."""

import tarfile
from pathlib import Path

import pytest


@pytest.fixture
def home(archive_name: str, tmp_path: Path) -> Path:
    with tarfile.open(Path(__file__).with_name(f"{archive_name}.tar.xz")) as archive:
        archive.extraction_filter = getattr(tarfile, "data_filter", None)  # not in the oldest 3.11
        archive.extractall(tmp_path / "var")
    return tmp_path / "var"

"""The release's version number, which pyproject.toml sets."""

import re
import tomllib
from importlib.metadata import version
from pathlib import Path


def _read_version() -> str:
    """Read the version from a checkout's pyproject.toml, or else from the installed metadata, which may be stale."""
    file = Path(__file__).parents[1] / "pyproject.toml"
    project = tomllib.loads(file.read_text("utf-8")).get("project", {}) if file.is_file() else {}
    return str(project["version"]) if project.get("name") == "suyton" else version("suyton")


VERSION = _read_version()


def parse_version(text: str) -> tuple[int, ...]:
    """Parse major, minor and patch for comparison. An empty text is older than every version."""
    return tuple(map(int, re.findall(r"\d+", text)[:3]))

"""The release's version number, which pyproject.toml sets."""

import re
from importlib.metadata import version

VERSION = version("suyton")


def parse_version(text: str) -> tuple[int, ...]:
    """Parse major, minor and patch for comparison. An empty text is older than every version."""
    return tuple(map(int, re.findall(r"\d+", text)[:3]))

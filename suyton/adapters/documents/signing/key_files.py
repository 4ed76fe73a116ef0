"""Finds a holder's files in the folder of signing keys. ``keys`` describes and opens them."""

import re
from pathlib import Path

_HOLDER_PATTERN = re.compile(r"[\w][\w:.-]*")


def build_holder_path(folder: Path | None, holder: str, extension: str) -> Path | None:
    if folder is None or not _HOLDER_PATTERN.fullmatch(holder):
        return None
    return folder / f"{holder.replace(':', '_')}.{extension}"


def has_key(folder: Path | None, holder: str) -> bool:
    """Return whether a key is configured for the holder, without trying to open it."""
    paths = (build_holder_path(folder, holder, extension) for extension in ("p12", "toml"))
    return any(path and path.is_file() for path in paths)

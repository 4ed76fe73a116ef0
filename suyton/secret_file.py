"""Write small files that only their owner may read, such as key files."""

import os
from pathlib import Path


def create_private_file(file: Path, text: str) -> None:
    """Create the file with mode 0600; raise FileExistsError if it exists."""
    handle = os.open(file, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
    with os.fdopen(handle, "w", encoding="utf-8") as out:
        out.write(text)
        out.flush()
        os.fsync(out.fileno())


def replace_file_atomically(file: Path, text: str) -> None:
    temporary = file.with_name(f"{file.name}.new")
    temporary.unlink(missing_ok=True)
    create_private_file(temporary, text)
    temporary.replace(file)

"""Take a backup, and write and read marks that show which database was restored."""

import sqlite3
from contextlib import closing
from pathlib import Path

from suyton.__main__ import run


def note(database: Path, word: str) -> None:
    with closing(sqlite3.connect(database)) as connection, connection:
        connection.execute("CREATE TABLE IF NOT EXISTS said (word)")
        connection.execute("INSERT INTO said VALUES (?)", [word])


def read_stored_words(database: Path) -> list[str]:
    with closing(sqlite3.connect(database)) as connection:
        return [word for (word,) in connection.execute("SELECT word FROM said")]


def back_up(home: Path, folder: Path) -> Path:
    """The first backup in this folder."""
    assert run(["backup", str(folder), "--var", str(home)]) == 0
    [taken] = folder.glob("2*")
    return taken

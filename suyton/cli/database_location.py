"""Finds the database for a command that has the option ``--var``."""

from collections.abc import Mapping
from pathlib import Path

from suyton.process import CannotStart, build_sqlite_url
from suyton.settings import DatabaseSettings


def locate_database(environ: Mapping[str, str], data_dir: Path) -> str:
    """Return the database's URL from the settings, else from ``data_dir``; raise SettingsFault or CannotStart."""
    if "SUYTON_DATABASE_URL" in environ:
        return DatabaseSettings.read(environ).database_url
    if (data_dir / "suyton.db").exists():
        return build_sqlite_url(data_dir)
    raise CannotStart(f"There is no database in {data_dir}. Name its folder with --var, or set SUYTON_DATABASE_URL.")

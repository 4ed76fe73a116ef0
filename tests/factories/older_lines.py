"""A recipient's line as the decisions of 1.5.0 print it."""

from suyton.domain.nomination.nominee_details import Particulars


def format_older_line(particulars: Particulars, name: str, unit_name: str) -> str:
    if not name:
        return unit_name
    return ", ".join(filter(None, (particulars.name(name), particulars.format_older_details(unit_name, name))))

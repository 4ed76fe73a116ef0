"""A recipient's line as releases up to 1.5.0 printed it. Their decisions and drafts keep these words."""

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from suyton.domain.nomination.nominee_details import Particulars


def format_released_details(self: "Particulars", unit_name: str, name: str = "") -> str:
    """Return the text after the name; an address or nationality replaces the unit.

    Return "" if ``name`` equals the address, as it does for a unit that another unit has proposed.
    """
    if name and name == self.address:
        return ""
    nationality = f"quốc tịch {self.nationality}" if self.nationality else ""
    unit = "" if self.address or self.nationality else unit_name
    return ", ".join(filter(None, (self.post, self.address, nationality, unit)))


def format_released_line(self: "Particulars", name: str, unit_name: str) -> str:
    """Format name, post and unit in one line; only the unit if ``name`` is empty."""
    if not name:
        return unit_name
    return ", ".join(filter(None, (self.name(name), format_released_details(self, unit_name, name))))

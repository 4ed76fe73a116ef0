"""Open tasks, with their assignee and deadline. Always derived from a case's state."""

from dataclasses import dataclass
from datetime import datetime

from suyton.domain.authority import Role

SETTLED_TOGETHER = frozenset({"record_unit_decision"})
"""Acts by which one paper settles every case that waits for it in the same place."""


@dataclass(frozen=True)
class Task:
    """``act`` on ``subject`` waits for whoever holds ``role`` at ``scope_id``.

    Where only one person may act (a council member's vote), ``account_id`` names them.
    """

    subject: str
    """``noun:id``, as in an entry's chain."""
    act: str
    role: Role
    scope_id: str
    since: datetime
    until: datetime | None = None
    account_id: str = ""
    title: str = ""
    """The display name of the unit, bloc or list concerned."""

    @property
    def piece(self) -> "tuple[str, str] | Task":
        """The key by which tasks are counted: those that one paper settles count as one."""
        return (self.act, self.scope_id) if self.act in SETTLED_TOGETHER else self

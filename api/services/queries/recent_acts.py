"""A user's recent acts, and whether each can still be undone."""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime, timedelta

from suyton.adapters.persistence.audit_queries import HistoryFilter
from suyton.adapters.persistence.database import Database
from suyton.domain.audit import SealedEntry
from suyton.domain.ballot.published import CAST_TAG
from suyton.domain.event import TO_UNDO

AS_FAR_BACK = timedelta(days=7)
AT_MOST = 200
"""Maximum audit entries read. A bulk act among them is shown as one row."""


@dataclass(frozen=True)
class NextAct:
    """The next act on a case. Only its tag and time are given, whatever the reader may see."""

    tag: str
    at: datetime


@dataclass(frozen=True)
class RecentAct:
    """An act, and what followed it."""

    line: SealedEntry
    undone_by: str = ""
    """The act that would undo it now; empty if it cannot be undone."""
    followed_by: NextAct | None = None
    """What was done on the case next."""

    @property
    def is_undone(self) -> bool:
        """Whether the next act took this one back."""
        return self.followed_by is not None and self.followed_by.tag.endswith("act:taken_back")

    @property
    def done_with(self) -> str:
        """The id of the bulk act that this belongs to, or ""."""
        found = _AT_ONCE.search(self.line.entry.key)
        return found[1] if found else ""


_AT_ONCE = re.compile(r":([0-9a-f]{32}):")


def find_recent_acts(database: Database, account_id: str, at: datetime) -> Iterator[RecentAct]:
    """Yield the account's acts of the last week, newest first."""
    query = HistoryFilter(account_id=account_id, since=at - AS_FAR_BACK)
    entries = database.records.history(query, limit=AT_MOST).items
    # Votes are independent: a later vote does not follow from an earlier one.
    positions = {
        (one.entry.chain, one.sequence + 1) for one in entries if one.entry.tag != CAST_TAG
    }
    next_acts = database.watching.written_at(positions)
    for one in entries:
        found = next_acts.get((one.entry.chain, one.sequence + 1))
        if found is None:
            yield RecentAct(one, undone_by=TO_UNDO.get(one.entry.tag, ""))
        else:
            yield RecentAct(one, followed_by=NextAct(found.tag, found.at))

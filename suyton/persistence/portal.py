"""Dossiers of which the public-service portal has not taken what they came to."""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime

from sqlalchemy import delete, select

from suyton.persistence.tables.subscriptions import UntoldRow
from suyton.persistence.transactions import Queries


@dataclass(frozen=True)
class PortalBacklogItem:
    """A dossier that the portal refused. It waits aside, so that the others go on."""

    chain: str
    place: int
    """Up to which place of the book the portal was told of it."""
    reason: str
    due_at: datetime
    """When it is told again."""


class PortalBacklog(Queries):
    def all(self) -> Mapping[str, PortalBacklogItem]:
        """List by chain all dossiers that wait aside. They are few."""
        waiting = self._list_as(PortalBacklogItem, select(UntoldRow).order_by(UntoldRow.place))
        return {one.chain: one for one in waiting}

    def keep(self, one: PortalBacklogItem) -> None:
        with self._transactions.write() as session:
            session.merge(UntoldRow(**vars(one)))

    def told(self, chain: str) -> None:
        """Take a dossier off the backlog: the portal has taken it all."""
        with self._transactions.write() as session:
            session.execute(delete(UntoldRow).where(UntoldRow.chain == chain))

"""The retry backlog of dossier updates that the public-service portal has not accepted."""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime

from sqlalchemy import delete, select

from suyton.adapters.persistence.tables.subscriptions import PortalBacklogRow
from suyton.adapters.persistence.transactions import Queries


@dataclass(frozen=True)
class PortalBacklogItem:
    """A dossier that the portal rejected. It is set aside so that it does not block others."""

    chain: str
    place: int
    """The audit log position up to which the portal has received it."""
    reason: str
    due_at: datetime
    """When it is retried."""


class PortalBacklog(Queries):
    def all(self) -> Mapping[str, PortalBacklogItem]:
        """Return the whole backlog, which is small, by chain."""
        waiting = self._list_as(PortalBacklogItem, select(PortalBacklogRow).order_by(PortalBacklogRow.place))
        return {one.chain: one for one in waiting}

    def keep(self, one: PortalBacklogItem) -> None:
        with self._transactions.write() as session:
            session.merge(PortalBacklogRow(**vars(one)))

    def told(self, chain: str) -> None:
        """Remove a dossier from the backlog, once the portal has accepted all its updates."""
        with self._transactions.write() as session:
            session.execute(delete(PortalBacklogRow).where(PortalBacklogRow.chain == chain))

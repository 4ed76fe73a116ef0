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
    """The audit log position up to which the portal has received the dossier's updates."""
    reason: str
    due_at: datetime
    """The time of the next retry."""


class PortalBacklog(Queries):
    def list_items_by_chain(self) -> Mapping[str, PortalBacklogItem]:
        backlog = self._list_as_dataclasses(
            PortalBacklogItem, select(PortalBacklogRow).order_by(PortalBacklogRow.place)
        )
        return {backlog_item.chain: backlog_item for backlog_item in backlog}

    def save_item(self, item: PortalBacklogItem) -> None:
        with self._transactions.open_write_session() as session:
            session.merge(PortalBacklogRow(**vars(item)))

    def remove_delivered_item(self, chain: str) -> None:
        with self._transactions.open_write_session() as session:
            session.execute(delete(PortalBacklogRow).where(PortalBacklogRow.chain == chain))

"""Report the progress of dossiers to the portal, in the order of the audit log."""

import logging
import time
from collections.abc import Iterable
from contextlib import closing
from datetime import UTC, datetime, timedelta
from typing import Self

from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.portal import PortalBacklogItem
from suyton.adapters.portal.interface import Access, PortalSession
from suyton.domain.audit import PlacedEntry, SealedEntry
from suyton.domain.nomination.past import PROPOSED
from suyton.ports import PortalAway
from suyton.settings import Settings

AT_ONCE, MOST_OF_ONE = 100, 5_000
TURN_SECONDS = 20
"""After this long `tell` returns, so that the position reached is saved."""
AGAIN_AFTER = timedelta(minutes=15)
"""When to retry a rejected dossier: someone may have fixed the portal or our configuration."""

log = logging.getLogger("suyton.portal")


class PublicServicePortal:
    """Implements the `Portal` port."""

    def __init__(self, database: Database, access: Access) -> None:
        self._order = database.order
        self._records = database.records
        self._untold = database.untold
        self._access = access

    @classmethod
    def of(cls, settings: Settings, database: Database) -> Self | None:
        """Build the reporter from the settings, or return None if no portal is configured."""
        access = Access.of(settings)
        return cls(database, access) if access else None

    def tell(self, place: int) -> int:
        until = time.monotonic() + TURN_SECONDS
        self._order.last()
        entered, backlog = self._order.after(place, AT_ONCE), self._untold.all()
        due = [one for one in backlog.values() if one.due_at <= datetime.now(UTC)]
        if not due and not any(map(_changes_nomination_stage, entered)):
            return entered[-1].place if entered else place
        waiting = {*backlog}
        with closing(PortalSession(self._access)) as line:
            for placed in entered:
                chain = placed.sealed.entry.chain
                if chain not in waiting and not self._try_report(line, place, [placed]):
                    waiting.add(chain)
                place = placed.place
                if time.monotonic() > until:
                    return place
            for one in due:
                since = self._order.after(one.place, MOST_OF_ONE, one.chain)
                if self._try_report(line, one.place, [it for it in since if it.place <= place]):
                    self._untold.told(one.chain)
                if time.monotonic() > until:
                    break
        return place

    def _try_report(self, line: PortalSession, position: int, entered: Iterable[PlacedEntry]) -> bool:
        """Report one dossier's stage changes; return whether the portal accepted them all.

        On an error the dossier goes to the backlog, and its later entries wait behind it.
        """
        for placed in filter(_changes_nomination_stage, entered):
            try:
                self._report(line, placed.sealed)
            except PortalAway as error:
                chain, again = placed.sealed.entry.chain, datetime.now(UTC) + AGAIN_AFTER
                log.warning("portal.refuses", extra={"chain": chain, "reason": str(error)})
                self._untold.keep(PortalBacklogItem(chain, position, str(error), again))
                return False
            position = placed.place
        return True

    def _report(self, line: PortalSession, move: SealedEntry) -> None:
        first, *later = self._records.chain(move.entry.chain)
        # A withdrawn dossier may have been filed again, under another number.
        anew = (one for one in later if one.entry.tag in PROPOSED)
        *_, proposed = first, *(one for one in anew if one.sequence <= move.sequence)
        case = self._records.nomination(move.entry.chain.partition(":")[2])
        if proposed.entry.at >= self._access.since and case.award_id in self._access.procedures:
            line.report(case, proposed, move.entry)


def _changes_nomination_stage(placed: PlacedEntry) -> bool:
    """Return whether an audit entry changes a nomination's stage; only those are reported."""
    entry = placed.sealed.entry
    return entry.chain.startswith("nomination:") and entry.stage_from != entry.stage_to

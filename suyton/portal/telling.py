"""The portal is told how dossiers go on, in the order of the book."""

import logging
import time
from collections.abc import Iterable
from contextlib import closing
from datetime import UTC, datetime, timedelta
from typing import Self

from suyton.domain.audit import PlacedEntry, SealedEntry
from suyton.domain.nomination.past import PROPOSED
from suyton.persistence.database import Database
from suyton.persistence.portal import PortalBacklogItem
from suyton.portal.interface import Access, PortalLine
from suyton.ports import PortalAway
from suyton.settings import Settings

AT_ONCE, MOST_OF_ONE = 100, 5_000
TURN_SECONDS = 20
"""After so long it is noted how far the portal has heard."""
AGAIN_AFTER = timedelta(minutes=15)
"""What the portal refused of a dossier is told again: there or in the province's file somebody may
have mended it."""

log = logging.getLogger("suyton.portal")


class PublicServicePortal:
    """The Portal port."""

    def __init__(self, database: Database, access: Access) -> None:
        self._order = database.order
        self._records = database.records
        self._untold = database.untold
        self._access = access

    @classmethod
    def of(cls, settings: Settings, database: Database) -> Self | None:
        """None where the province has no access."""
        access = Access.of(settings)
        return cls(database, access) if access else None

    def tell(self, place: int) -> int:
        until = time.monotonic() + TURN_SECONDS
        self._order.last()
        entered, aside = self._order.after(place, AT_ONCE), self._untold.all()
        due = [one for one in aside.values() if one.due_at <= datetime.now(UTC)]
        if not due and not any(map(_moves, entered)):
            return entered[-1].place if entered else place
        waiting = {*aside}
        with closing(PortalLine(self._access)) as line:
            for placed in entered:
                chain = placed.sealed.entry.chain
                if chain not in waiting and not self._took(line, place, [placed]):
                    waiting.add(chain)
                place = placed.place
                if time.monotonic() > until:
                    return place
            for one in due:
                since = self._order.after(one.place, MOST_OF_ONE, one.chain)
                if self._took(line, one.place, [it for it in since if it.place <= place]):
                    self._untold.told(one.chain)
                if time.monotonic() > until:
                    break
        return place

    def _took(self, line: PortalLine, told: int, entered: Iterable[PlacedEntry]) -> bool:
        """Tell what one dossier came to. What the portal does not take waits aside, and what comes later
        of it waits behind."""
        for placed in filter(_moves, entered):
            try:
                self._report(line, placed.sealed)
            except PortalAway as fault:
                chain, again = placed.sealed.entry.chain, datetime.now(UTC) + AGAIN_AFTER
                log.warning("portal.refuses", extra={"chain": chain, "reason": str(fault)})
                self._untold.keep(PortalBacklogItem(chain, told, str(fault), again))
                return False
            told = placed.place
        return True

    def _report(self, line: PortalLine, move: SealedEntry) -> None:
        first, *later = self._records.chain(move.entry.chain)
        # One that was withdrawn may have been filed anew, under another number.
        anew = (one for one in later if one.entry.tag in PROPOSED)
        *_, proposed = first, *(one for one in anew if one.sequence <= move.sequence)
        case = self._records.nomination(move.entry.chain.partition(":")[2])
        if proposed.entry.at >= self._access.since and case.award_id in self._access.procedures:
            line.report(case, proposed, move.entry)


def _moves(placed: PlacedEntry) -> bool:
    """Whether it takes a case further: what an office notes on the way is not the portal's."""
    entry = placed.sealed.entry
    return entry.chain.startswith("nomination:") and entry.stage_from != entry.stage_to

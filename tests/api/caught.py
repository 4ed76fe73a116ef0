"""Cases caught on their way to the engine, to see what would be opened."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from datetime import UTC, datetime
from typing import Any, cast

from api.services.acts.openings import CaseOpener
from api.services.files import FileAccess
from api.services.temporal.sender import ActSender, SentAct
from api.services.temporal.starts import WorkflowStart
from suyton.adapters.documents.offices import IssuingOffices
from suyton.adapters.documents.rendering import TypstRenderer
from suyton.adapters.persistence.database import Database
from suyton.domain.audit import Receipt
from tests.fixtures.province import rule_packs
from tests.support.plain_papers import HeldFiles


class Caught:
    """Stands where the engine stands and keeps the case that would be opened."""

    def __init__(self) -> None:
        self.case: Any = None

    def find_receipt(self, sending: SentAct) -> None:
        """Nothing was done before."""

    async def wait_for_placing(self, sending: SentAct, nomination_ids: object = ()) -> None:
        """No list is being placed."""

    @asynccontextmanager
    async def settled(self, sending: SentAct) -> AsyncIterator[None]:
        """Every refusal is final."""
        yield

    async def start(self, sending: SentAct, opening: WorkflowStart) -> Receipt:
        self.case = opening.case
        return Receipt(sending.chain, 1, sending.key, "", datetime.now(UTC), "", "")


def caught(database: Database) -> tuple[Caught, CaseOpener]:
    """Openings over this register, and where what they open is caught."""
    engine = Caught()
    files = FileAccess(HeldFiles(), database)
    packs = rule_packs()
    return engine, CaseOpener(
        cast(ActSender, engine),
        database,
        packs,
        files,
        IssuingOffices(None, database.centres.heading),
        TypstRenderer(system_fonts=False).check_printable,
    )

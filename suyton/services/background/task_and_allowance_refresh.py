"""Background tasks that refresh derived data: the tasks of drafts, and the cases that exceed an allowance."""

from datetime import UTC, datetime

from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.decisions.decision_tasks import UnsignedDrafts
from suyton.adapters.threads import run_in_threadpool
from suyton.services.background.periodic_task import PeriodicTask


class DraftTaskRefresher(PeriodicTask):
    """Updates the tasks of drafts after their signer's office, assignment or certificate changed."""

    name = "drafts_pending_signature"
    pause_seconds = 30.0

    def __init__(self, drafts: UnsignedDrafts) -> None:
        super().__init__()
        self._drafts = drafts

    async def run_once(self) -> None:
        await run_in_threadpool(self._drafts.refresh_draft_tasks, datetime.now(UTC))


class ExcessRefresher(PeriodicTask):
    """Caches which cases exceed an allowance, so that the auditor's pages need to evaluate only recent changes."""

    name = "excesses"
    pause_seconds = 60.0

    def __init__(self, database: Database) -> None:
        super().__init__()
        self._database = database

    async def run_once(self) -> None:
        await run_in_threadpool(self._database.audit_order.assign_and_get_last_position)
        await run_in_threadpool(self._database.excesses.refresh)

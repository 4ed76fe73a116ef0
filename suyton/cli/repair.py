"""``suyton repair``: compare the database with Temporal, and restart lost workflows."""

import asyncio
import sys
from collections.abc import Collection, Iterator, Mapping
from datetime import timedelta

from temporalio.client import Client

from api.services.temporal.repairs import REPAIRABLE_GAPS, CaseGap, Gap, Repairs
from suyton.adapters.monitoring.logs import start_logging
from suyton.adapters.payloads.keys import read_payload_keys
from suyton.adapters.persistence.consistency import SETTLING
from suyton.adapters.persistence.database import Database
from suyton.cli.production import load_and_store_rulebooks
from suyton.process import CannotStart
from suyton.settings import Settings
from workflows.connection import connect_from_settings, list_temporal_workers

FOUND = {
    Gap.GONE: "no workflow runs, though the case is not over",
    Gap.BEHIND: "its workflow knows of {known} acts, the database of {registered}",
    Gap.REMEMBERED: "Temporal has lost acts that a worker still remembers",
    Gap.UNHEARD: "a nomination on it has not heard what became of it",
    Gap.AHEAD: "its workflow knows of {known} acts, of which the database has lost all but {registered}",
    Gap.SILENT: "its workflow does not answer",
}
LEFT = """The others would lose what the database does not have. Restore a later backup of it, or give that
up: `suyton repair --by-register` starts them again too."""

WORKER_WITHIN_SECONDS = 30


def repair(environ: Mapping[str, str], *, only_look: bool, by_register: bool) -> int:
    """Report and repair the cases that differ. Return 1 if any remain unrepaired."""
    start_logging("ERROR")
    return asyncio.run(_repair(Settings.read(environ), only_look, by_register))


async def _repair(settings: Settings, only_look: bool, by_register: bool) -> int:
    with Database.connect(settings.database_url) as database:
        try:
            client = await connect_from_settings(
                settings, read_payload_keys(settings), rules=database.rulebooks
            )
        except RuntimeError as error:
            address = settings.temporal_address
            raise CannotStart(f"Temporal does not answer at {address}.") from error
        await _wait_for_worker(client)
        repairs = Repairs(client, database, load_and_store_rulebooks(settings, database))
        found = await repairs.compare()
        repaired = [
            one for one in found if not only_look and (by_register or one.gap in REPAIRABLE_GAPS)
        ]
        await repairs.mend(repaired)
        # After the urgent part: this reads every case.
        unheard = await asyncio.to_thread(
            find_missed_signals, database, {one.chain for one in found}
        )
        found = (*found, *unheard)
        if not only_look:
            await repairs.mend(unheard)
            repaired += unheard
    sys.stdout.writelines(f"{line}\n" for line in report_gaps(found, repaired, only_look=only_look))
    return int(len(repaired) < len(found))


def find_missed_signals(
    database: Database, known: Collection[str], settling: timedelta = SETTLING
) -> list[CaseGap]:
    """List the rounds, sittings and decisions whose signal a nomination has missed."""
    senders = {one.sender for one in database.consistency.find_violations(settling) if one.sender}
    revisions = {one: database.registered.standing(one).revision for one in senders - {*known}}
    return [
        CaseGap(one, Gap.UNHEARD, last, last) for one, last in sorted(revisions.items()) if last
    ]


def report_gaps(
    found: Collection[CaseGap], mended: Collection[CaseGap], *, only_look: bool
) -> Iterator[str]:
    """Yield the summary and advice first, then each case, since there may be hundreds."""
    lost = sum(one.gap in REPAIRABLE_GAPS for one in found)
    if only_look:
        yield f"{len(found)} cases differ; `suyton repair` starts {lost} of them again."
    else:
        yield f"{len(found)} cases differ, {len(mended)} of them were started again."
    if len(found) > max(lost, len(mended)):
        yield LEFT
    for one in found:
        gap = FOUND[one.gap].format(known=one.known, registered=one.registered)
        yield f"{'✓' if one in mended else '✗'} {one.chain}: {gap}."


async def _wait_for_worker(client: Client) -> None:
    """Wait for a worker, which may have just started: workflows need one to answer queries."""
    for _ in range(WORKER_WITHIN_SECONDS):
        if any((await list_temporal_workers(client)).values()):
            return
        await asyncio.sleep(1)
    raise CannotStart(
        "No worker is given work, and cases answer through one. Start it, then repair."
    )

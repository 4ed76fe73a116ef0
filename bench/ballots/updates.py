"""Votes sent as workflow updates: what casting would cost if papers went through Temporal.

This is a lower bound: no rules, no roll, no audit log. An update returns once a local activity has
committed one row. A workflow accepts 2,000 updates in total and 10 at once, so each client has its
own workflows, which is more favourable than one shared ballot would be.
"""

import asyncio
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from functools import partial
from pathlib import Path

from sqlalchemy import Engine
from temporalio.client import Client
from temporalio.worker import UnsandboxedWorkflowRunner, Worker

from bench.ballots.in_temporal import VoteActivities, VotesAsUpdates
from bench.ballots.slates import new_ballot, paper
from bench.world import running_temporal
from suyton.adapters.persistence.database import Database
from suyton.adapters.temporal.connection import connect

QUEUE = "suyton-bench-votes"
VOTES = 100
NAMES = 10
AT_LEAST_PER_CLIENT = 25


def _insert_row(engine: Engine) -> None:
    """Insert and commit one row."""
    with closing(engine.raw_connection()) as connection:
        connection.cursor().execute("INSERT INTO bench_rows (what) VALUES ('vote')")
        connection.commit()


async def updates_per_second(home: Path, database: Database, clients: int) -> float:
    """Measure concurrent clients' votes on a dedicated Temporal server with its state on disk."""
    async with running_temporal(home) as temporal:
        client = await connect(temporal.address)
        with ThreadPoolExecutor(16) as threads:
            async with Worker(
                client,
                task_queue=QUEUE,
                workflows=[VotesAsUpdates],
                activities=[VoteActivities(partial(_insert_row, database.engine)).keep_vote],
                activity_executor=threads,
                workflow_runner=UnsandboxedWorkflowRunner(),
            ):
                votes_per_client = max(AT_LEAST_PER_CLIENT, VOTES // clients)
                await _vote(client, 10)  # warm-up
                started_at = time.perf_counter()
                await asyncio.gather(*(_vote(client, votes_per_client) for _ in range(clients)))
                return clients * votes_per_client / (time.perf_counter() - started_at)


async def _vote(client: Client, votes: int) -> None:
    ballot = new_ballot(votes, NAMES)
    case = await client.start_workflow(VotesAsUpdates.run, votes, id=ballot.id, task_queue=QUEUE)
    for place in range(votes):
        choices = {name: choice.value for name, choice in paper(ballot, place).items()}
        await case.execute_update(VotesAsUpdates.vote, choices)
    await case.result()

"""How the workflow of a case runs on Temporal, and where it says that the case stands."""

from collections.abc import Callable
from dataclasses import dataclass
from datetime import datetime
from typing import Annotated

from fastapi import Path
from starlette.concurrency import run_in_threadpool
from temporalio.client import Client, WorkflowExecutionStatus

from api.engine.absences import NotRunning, absences
from api.openapi import operation
from api.parts import TheParts
from api.routes.asking import CallerSight
from api.routing import json_router
from api.schemas import examples
from api.sight import find_decision, find_round, find_sitting, own_nomination
from suyton.domain.audit import Receipt
from suyton.domain.authority import Role
from suyton.domain.task import Task
from suyton.persistence.lists import Sight
from suyton.persistence.register_queries import RegisterQueries, StoredCase
from workflows.connection import RPC_LIMIT
from workflows.messages import CaseStatus

router = json_router()


@dataclass(frozen=True)
class WorkflowShown:
    """Under ``workflow_id`` Temporal's own page and command line show the same workflow."""

    workflow_id: str
    run_id: str = ""
    """Empty where Temporal keeps it no longer; the case itself stays on record."""
    is_running: bool = False
    started_at: datetime | None = None
    status: CaseStatus | None = None
    """What the workflow answers to the query ``status``."""


async def show_workflow(client: Client, chain: str) -> WorkflowShown:
    """Ask Temporal for the workflow of a case, and the workflow for its status; raises EngineAway."""
    handle = client.get_workflow_handle(chain)
    try:
        with absences():
            found = await handle.describe(rpc_timeout=RPC_LIMIT)
            status = await handle.query("status", result_type=CaseStatus, rpc_timeout=RPC_LIMIT)
    except NotRunning:
        return WorkflowShown(chain)
    is_running = found.status is WorkflowExecutionStatus.RUNNING
    return WorkflowShown(chain, found.run_id, is_running, found.start_time, status)


_CHAIN = examples.NOMINATION.chain
_EXAMPLE = WorkflowShown(
    _CHAIN,
    "019b1c5e-7d4a-7c3e-9d55-3f1f0c5e3b1f",
    True,
    examples.AT,
    CaseStatus(
        stage="in_appraisal",
        since=examples.AT,
        due_at=examples.AT,
        waits_for="the standing body to appraise the dossier",
        awaited=(Task(_CHAIN, "pass_appraisal", Role.STANDING_OFFICER, "so-noi-vu", examples.AT),),
        lies_with="",
        last_act=Receipt(
            _CHAIN, 3, "p:1", "bloc:nomination:reported", examples.AT, "in_appraisal", examples.HASH
        ),
        decision="",
    ),
)


def _add(noun: str, find: Callable[[RegisterQueries, Sight, str], StoredCase]) -> None:
    """Give the cases of a noun their operation."""

    async def workflow(
        case_id: Annotated[str, Path(alias=f"{noun}_id")], sight: CallerSight, parts: TheParts
    ) -> WorkflowShown:
        """Its stage as the workflow itself tells it, since when and until when, who is awaited for
        what, and the last act."""
        case = await run_in_threadpool(find, parts.records, sight, case_id)
        return await show_workflow(parts.client, case.chain)

    documented = operation(f"How the workflow of a {noun} runs", _EXAMPLE, "unknown", "engine_away")
    address = f"/{noun}s/{{{noun}_id}}/workflow"
    router.get(address, tags=[f"{noun}s"], **documented)(workflow)


_add("nomination", own_nomination)
_add("round", find_round)
_add("sitting", find_sitting)
_add("decision", find_decision)

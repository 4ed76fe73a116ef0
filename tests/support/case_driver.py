"""Drive cases directly on Temporal: each method is one act, as the API would send it."""

import asyncio
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from hashlib import sha256
from io import BytesIO
from itertools import count
from typing import Any
from uuid import uuid4

from temporalio.client import Client, RPCError, WithStartWorkflowOperation, WorkflowHandle, WorkflowUpdateFailedError
from temporalio.common import WorkflowIDConflictPolicy
from temporalio.testing import WorkflowEnvironment

from activities.failures import find_refusal_in_causes
from api.services.temporal.errors import NON_RETRYABLE_STATUSES
from api.services.temporal.repairs import WorkflowRepairer
from suyton.adapters.persistence.database import Database
from suyton.domain.audit import Receipt
from suyton.domain.authority import Actor, Role
from suyton.domain.documents import DocumentReference
from suyton.domain.nomination.nomination import Nomination, build_nomination_id
from suyton.domain.procedure import Act
from suyton.domain.request import Request, get_request_name
from suyton.domain.round.sheets import ScoredStep
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.rules.terms import Citation
from suyton.ports.repositories import DocumentStore
from tests.factories.blanks import MERIT
from tests.fixtures.province import rule_packs
from tests.support.acting import act_of
from tests.support.people import CHAIRMAN, person
from tests.support.waiting import until
from workflows.base import ids
from workflows.messages import NominationCase

UNITS = ("ban-dan-toc", "so-van-hoa", "so-lao-dong", "so-giao-duc", "so-khoa-hoc")
FIRST, SECOND = UNITS[:2]
FOREVER = 100_000
"""A history limit that no test reaches."""

TWO_DAYS = timedelta(days=2)
"""By then every ballot is over that nobody set another time for."""

INVENTED = Citation("đặt ra để thử", confirmed=False)

DOSSIER = tuple(
    DocumentReference(sha256(kind.encode()).hexdigest(), len(kind), "application/pdf", kind=kind)
    for kind in ("submission_letter", "achievement_report", "selection_minutes")
)
"""Papers that say their own kind, and no more."""


def keep_dossier(store: DocumentStore) -> None:
    """Hand in what the dossier refers to, for whoever looks for the papers themselves."""
    for paper in DOSSIER:
        assert store.put(BytesIO(paper.kind.encode()), paper.media_type, "", paper.kind) == paper


@dataclass
class CaseDriver:
    """One bloc's round, its nominations, and the people who act on them."""

    client: Client
    environment: WorkflowEnvironment
    database: Database
    rulebook: Rulebook
    bloc: str = field(default_factory=lambda: f"bloc-{uuid4().hex[:6]}")
    year: int = 2023
    units: tuple[str, ...] = UNITS
    history_limit_events: int = FOREVER
    task_queue: str = field(default_factory=lambda: f"office-{uuid4().hex[:8]}")
    year_leader: Actor | None = None
    """Set where the leader is to hold no more than follows from the bloc's year."""
    started: dict[str, str] = field(default_factory=dict)
    """The runs that this office has started: run id -> workflow id."""
    _keys: "count[int]" = field(default_factory=count)

    @property
    def round_id(self) -> str:
        return f"{self.year}.{self.bloc}"

    def of(self, unit: str, award: str = MERIT) -> str:
        """The id of a unit's nomination."""
        return build_nomination_id(self.round_id, unit, award)

    async def now(self) -> datetime:
        """The server's time, which tests may have moved."""
        return await self.environment.get_current_time()

    async def soon(self, **ahead: int) -> datetime:
        return await self.now() + timedelta(**ahead)

    @property
    def repairs(self) -> WorkflowRepairer:
        """The service that restarts this office's cases if Temporal has lost them."""
        return WorkflowRepairer(self.client, self.database, rule_packs(), self.task_queue)

    async def relay(self) -> None:
        """Deliver every stored message, as the API's relay does once it has waited too long."""
        messages = self.database.messages
        for backlog in messages.list_backlogs():
            for message in messages.list_outbox(backlog.sender):
                await self.repairs.deliver(message)

    def change_merit(self, **terms: Any) -> None:
        """Give the certificate other terms than the demonstration's province does."""
        awards = (replace(one, **terms) if one.id == MERIT else one for one in self.rulebook.awards)
        self.rulebook = replace(self.rulebook, awards=tuple(awards))

    def change_ballot(self, which: str, **terms: Any) -> None:
        """The same for its ``bloc_ballot`` or its ``council_ballot``."""
        self.change_merit(**{which: replace(getattr(self.rulebook.award(MERIT), which), **terms)})

    # --- people --------------------------------------------------------------------------------

    def officer(self, unit: str) -> Actor:
        """Whoever acts for a unit."""
        return person(unit, (Role.UNIT_OFFICER, unit))

    @property
    def officers(self) -> list[Actor]:
        return [self.officer(unit) for unit in self.units]

    @property
    def leader(self) -> Actor:
        """Whoever acts for the leader unit, which is the fourth."""
        return self.year_leader or person("leader", (Role.BLOC_LEADER, self.bloc), (Role.UNIT_OFFICER, self.units[3]))

    # --- acts ----------------------------------------------------------------------------------

    async def act(self, workflow_id: str, request: Request[Any], *, key: str = "") -> Receipt:
        """Send one request; raises the DomainError with which it was refused."""
        key = ids.build_update_id(request.actor.account_id, key or f"key-{next(self._keys):05}")
        handle = self.client.get_workflow_handle(workflow_id)
        try:
            receipt: Receipt = await handle.execute_update(
                get_request_name(type(request)), request, id=key, result_type=Receipt
            )
        except WorkflowUpdateFailedError as failure:
            # As in the API: where the engine lost the task, it asks again for what is done already.
            if done := self.database.records.find_act_receipt(workflow_id, key):
                return done
            raise find_refusal_in_causes(failure) or failure from failure
        return receipt

    async def on(self, nomination: str, request: Request[Nomination]) -> Nomination:
        """Do one act on a nomination; its state as recorded then."""
        await self.act(f"nomination:{nomination}", request)
        return self.case(nomination)

    async def wake(self, nomination: str, request: Request[Nomination]) -> Nomination:
        """The same on one that is over, as the API does it."""
        await self.ends(nomination)
        case = NominationCase(self.case(nomination), self.rulebook, woken=True)
        await self.start("NominationWorkflow", f"nomination:{nomination}", case, request)
        return self.case(nomination)

    async def forget(self, known: Any, request: Request[Any]) -> Any:
        """Record an act in the database only, as if its workflow had died just afterwards.

        The act's key is ``forgotten``. Returns the repository's result.
        """
        key = ids.build_update_id(request.actor.account_id, "forgotten")
        step = request.validate_and_apply(known, act_of(request, await self.now(), key), self.rulebook)
        sheets = {"sheets": step.sheets} if isinstance(step, ScoredStep) else {}
        case_type = known.chain.partition(":")[0]
        return getattr(self.database.cases, f"record_{case_type}")(step, **sheets)

    async def start(self, kind: str, workflow_id: str, case: Any, request: Request[Any], *, key: str = "") -> Receipt:
        """Start a workflow with the act that opens its case, as the API does."""
        key = key or f"key-{next(self._keys):05}"
        start: WithStartWorkflowOperation[Any, Any] = WithStartWorkflowOperation(
            kind,
            case,
            id=workflow_id,
            task_queue=self.task_queue,
            id_conflict_policy=WorkflowIDConflictPolicy.USE_EXISTING,
        )
        try:
            receipt: Receipt = await self.client.execute_update_with_start_workflow(
                get_request_name(type(request)),
                request,
                start_workflow_operation=start,
                id=ids.build_update_id(request.actor.account_id, key),
                result_type=Receipt,
            )
        except WorkflowUpdateFailedError as failure:
            raise find_refusal_in_causes(failure) or failure from failure
        except RPCError as error:
            # The server lost a task, not the act: people send the form again, and so does this desk.
            if error.status in NON_RETRYABLE_STATUSES:
                raise
            return await self.start(kind, workflow_id, case, request, key=key)
        run = await start.workflow_handle()
        self.started[run.first_execution_run_id or ""] = workflow_id
        return receipt

    async def run(self, workflow: Any, workflow_id: str, *given: Any) -> WorkflowHandle[Any, Any]:
        """Start a workflow that is no case."""
        handle = await self.client.start_workflow(workflow, args=given, id=workflow_id, task_queue=self.task_queue)
        self.started[handle.first_execution_run_id or ""] = workflow_id
        return handle

    async def note_run(self, nomination: str) -> None:
        """Note the run that a decision has started, for the recorder and for closing."""
        handle = self.client.get_workflow_handle(f"nomination:{nomination}")
        self.started[(await handle.describe()).run_id] = handle.id

    async def runs_of(self, workflow_id: str) -> int:
        """In how many runs a case has gone on as new."""
        run = next(first for first, started in self.started.items() if started == workflow_id)
        runs = 0
        while run:
            runs += 1
            history = await self.client.get_workflow_handle(workflow_id, run_id=run).fetch_history()
            last = history.events[-1].workflow_execution_continued_as_new_event_attributes
            run = last.new_execution_run_id
        return runs

    # --- watching ------------------------------------------------------------------------------

    def case(self, nomination: str) -> Nomination:
        return self.database.records.get_nomination(nomination)

    def stage(self, nomination: str) -> str:
        return self.case(nomination).stage.value

    async def reaches(self, nominations: str | Sequence[str], stage: str) -> None:
        """Wait until a word from another body has moved the nomination, or each of several."""
        await self._shows(nominations, "stage", stage)

    async def becomes(self, nominations: str | Sequence[str], outcome: str) -> None:
        """Wait until each carries this outcome."""
        await self._shows(nominations, "outcome", outcome)

    async def _shows(self, nominations: str | Sequence[str], name: str, expected: str) -> None:
        for one in [nominations] if isinstance(nominations, str) else nominations:
            await until(lambda one=one: getattr(self.case(one), name), lambda now: now == expected)

    async def ends(self, nomination: str) -> None:
        """Wait until the run of a closed case is over."""
        handle = self.client.get_workflow_handle(f"nomination:{nomination}")
        await asyncio.wait_for(handle.result(), 10)

    async def notices(self, reader: Actor) -> Counter[str]:
        """How often each notice was left for somebody."""
        page = self.database.records.list_notices(reader, await self.now(), limit=200)
        return Counter(notice.code for notice in page.items)

    async def wait_for_notice(self, unit: str, code: str) -> None:
        """Wait until the unit has a notice with this code about its case, and only one."""
        notice_counts = await until(lambda: self.notices(self.officer(unit)), lambda notice_counts: notice_counts[code])
        assert notice_counts[code] == 1

    def revoke_assignment(self, at: datetime) -> None:
        """The Chairman takes back what he gave the vice-chairman."""
        self.database.accounts.revoke_assignment("pc-1", Act("revoked", CHAIRMAN, at, "Đi học"))

"""Builds the input and options for starting or restarting a case's workflow."""

import asyncio
import logging
from dataclasses import dataclass
from time import monotonic
from typing import TypedDict

from temporalio.client import Client, RPCError
from temporalio.common import (
    TypedSearchAttributes,
    WorkflowIDConflictPolicy,
    WorkflowIDReusePolicy,
)
from temporalio.service import RPCStatusCode

from suyton.adapters.persistence.register_queries import RegisterQueries, StoredCase
from suyton.domain.decision.decision import Decision
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.round.bloc_round import BlocRound
from suyton.domain.round.plan import rules_of_year
from suyton.domain.sitting.state import Sitting
from suyton.ports import Rulebooks
from workflows.base.ids import TASK_QUEUE
from workflows.base.search_attributes import ALL as SEARCH_ATTRIBUTES
from workflows.base.search_attributes import build_search_attributes
from workflows.connection import RPC_LIMIT
from workflows.messages import (
    AnyCase,
    DecisionCase,
    NominationCase,
    RoundCase,
    SittingCase,
    build_workflow_title,
)

UNKNOWN = {RPCStatusCode.INVALID_ARGUMENT, RPCStatusCode.UNIMPLEMENTED}
"""The namespace lacks the search attribute, or a test server has no search at all."""
RECHECK_SECONDS = 60
"""How long a missing attribute is cached: the server rate-limits these queries."""

log = logging.getLogger("suyton.starts")


@dataclass(frozen=True)
class WorkflowStart:
    """A workflow type and its input."""

    workflow: str
    case: AnyCase


def start_from(
    stored: StoredCase, records: RegisterQueries, rulebooks: Rulebooks, *, woken: bool = False
) -> WorkflowStart:
    """Build the workflow input for a stored case, with its rulebook."""
    match stored:
        case Nomination():
            rulebook = rulebooks.of(stored).only([stored.award_id])
            return WorkflowStart(
                "NominationWorkflow", NominationCase(stored, rulebook, woken=woken)
            )
        case BlocRound():
            rulebook = rules_of_year(rulebooks.of(stored))
            return WorkflowStart("BlocRoundWorkflow", RoundCase(stored, rulebook, woken=woken))
        case Sitting():
            first, *_ = (*stored.agenda, *(one.item for one in stored.set_aside))
            rulebook = rulebooks.of(records.nomination(first.nomination_id)).to_vote_on()
            return WorkflowStart("CouncilSessionWorkflow", SittingCase(stored, rulebook))
        case Decision():
            named = records.nomination(stored.recipients[0].nomination_id)
            rulebook = rulebooks.of(named).only([stored.award_id])
            # An annulment reopens nominations with this rulebook, and they may be appraised again.
            if not (stored.is_on_paper or stored.annulled_entries):
                rulebook = rulebook.to_vote_on()
            return WorkflowStart("DecisionWorkflow", DecisionCase(stored, rulebook, woken=woken))


class StartOptions(TypedDict):
    """Keyword arguments for Temporal's ``start_workflow``."""

    id: str
    task_queue: str
    id_conflict_policy: WorkflowIDConflictPolicy
    id_reuse_policy: WorkflowIDReusePolicy
    search_attributes: TypedSearchAttributes
    static_summary: str


class Starts:
    """Builds workflow start options for one Temporal namespace."""

    def __init__(self, client: Client, task_queue: str = TASK_QUEUE) -> None:
        self._client = client
        self._task_queue = task_queue
        self._known: set[str] = set()
        """The search attributes known to exist in the namespace."""
        self._recheck_at = 0.0
        self._check: asyncio.Task[None] | None = None

    async def options(self, chain: str, case: AnyCase) -> StartOptions:
        """Build the start options for a case. A running workflow is reused."""
        return StartOptions(
            id=chain,
            task_queue=self._task_queue,
            id_conflict_policy=WorkflowIDConflictPolicy.USE_EXISTING,
            id_reuse_policy=WorkflowIDReusePolicy.ALLOW_DUPLICATE,
            search_attributes=await self._search_attributes(chain, case),
            static_summary=build_workflow_title(case),
        )

    async def _search_attributes(self, chain: str, case: AnyCase) -> TypedSearchAttributes:
        """Return the case's search attributes that the namespace has; it rejects any others."""
        if len(self._known) < len(SEARCH_ATTRIBUTES) and monotonic() >= self._recheck_at:
            if self._check is None or self._check.done():
                self._check = asyncio.create_task(self._check_attributes())
            await asyncio.shield(self._check)  # concurrent starts share one check
        pairs = build_search_attributes(chain, case)
        return TypedSearchAttributes([pair for pair in pairs if pair.key.name in self._known])

    async def _check_attributes(self) -> None:
        """Probe for the missing attributes. If that fails, the case starts without them."""
        try:
            for key in SEARCH_ATTRIBUTES:
                if key.name not in self._known and await self._is_known(key.name):
                    self._known.add(key.name)
        except RPCError as error:
            log.warning("search_attributes.unchecked", extra={"why": error.status.name})
        else:
            self._recheck_at = monotonic() + RECHECK_SECONDS

    async def _is_known(self, name: str) -> bool:
        try:
            await self._client.count_workflows(f"{name} IS NULL", rpc_timeout=RPC_LIMIT)
        except RPCError as error:
            if error.status in UNKNOWN:
                return False
            raise
        return True

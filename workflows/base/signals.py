"""Signals between nominations and the lists that hold them (rounds, sittings, decisions).

Most announce a message that is already stored. If one cannot be delivered, the API's relay starts its receiver.
"""

import asyncio
from collections.abc import Iterable
from typing import Any, TypeVar

from temporalio import workflow
from temporalio.common import WorkflowIDReusePolicy
from temporalio.exceptions import ApplicationError, WorkflowAlreadyStartedError

from activities.register import RegisterActivities
from suyton.domain.nomination.bodies import AddressedAct, BodyAct
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.signals import LIST_SIGNALS, Message, address_to_nominations
from workflows.base import ids, options, patches
from workflows.base.activity_calls import call_activity
from workflows.base.search_attributes import build_child_search_attributes
from workflows.messages import NominationCase, NominationWithdrawn, Unheard

C = TypeVar("C", bound=type)


def add_case_act_signal_handlers(cls: C) -> C:
    """Add a handler for each of `LIST_SIGNALS`, which calls the class's `apply_list_act`."""
    for name in LIST_SIGNALS.values():

        async def handle(self: Any, list_act: BodyAct) -> None:
            await self.apply_list_act(list_act)

        del handle.__annotations__["self"]  # Temporal would take a typed `self` for an argument
        setattr(cls, name, workflow.signal(name=name)(handle))
    return cls


async def send_signal(workflow_id: str, name: str, argument: object) -> bool:
    """Send a signal to a workflow. Return False if it could not be delivered."""
    try:
        await workflow.get_external_workflow_handle(workflow_id).signal(name, argument)
    except ApplicationError as failure:
        details = {"to": workflow_id, "signal": name, "why": failure.type}
        workflow.logger.info("signal.undelivered", extra=details)
        return False
    return True


async def announce(message: Message) -> bool:
    """Signal a stored message to its receiver; return False if that workflow is not running."""
    return await send_signal(message.receiver, message.signal, message.content)


async def signal_nominations(acts: Iterable[AddressedAct]) -> tuple[str, ...]:
    """Signal acts to nominations concurrently; return the ids of those whose workflow is not running."""
    acts = tuple(acts)
    delivered = await asyncio.gather(*map(announce, address_to_nominations(acts)))
    return tuple(id_ for (id_, _), arrived in zip(acts, delivered, strict=True) if not arrived)


async def signal_or_reopen(acts: Iterable[AddressedAct], rulebook: Rulebook) -> None:
    """Signal acts to nominations, and restart the workflows of those that have ended."""
    await asyncio.gather(*(_signal_or_reopen_one(id_, act, rulebook) for id_, act in acts))


async def _signal_or_reopen_one(nomination_id: str, act: BodyAct, rulebook: Rulebook) -> None:
    while await signal_nominations([(nomination_id, act)]):
        (stored,) = await load_nominations((nomination_id,))
        if stored.pack_id != rulebook.pack_id:
            patches.deprecate_before_loading_rules()
            own = await call_activity(RegisterActivities.rules_of_nomination, nomination_id)
            rulebook = own.with_dated_rules_of(rulebook)
        case = NominationCase(stored, rulebook, woken=True)
        try:
            await workflow.start_child_workflow(
                "NominationWorkflow",
                case,
                id=stored.chain,
                search_attributes=build_child_search_attributes(stored.chain, case),
                id_reuse_policy=WorkflowIDReusePolicy.ALLOW_DUPLICATE,
                parent_close_policy=workflow.ParentClosePolicy.ABANDON,
            )
        except WorkflowAlreadyStartedError:
            workflow.logger.info("workflow.already_reopened", extra={"nomination": nomination_id})


async def load_nominations(nomination_ids: tuple[str, ...]) -> tuple[Nomination, ...]:
    """Load nominations by id, in batches to stay within Temporal's payload limit."""
    found: list[Nomination] = []
    for start in range(0, len(nomination_ids), options.NOMINATIONS_PER_BATCH):
        batch = nomination_ids[start : start + options.NOMINATIONS_PER_BATCH]
        found += await call_activity(RegisterActivities.nominations_named, batch)
    return tuple(found)


# --- a nomination asks to leave a draft; the request is not stored, because no act is recorded yet ---


async def request_strike(decision_id: str, withdrawal: NominationWithdrawn) -> None:
    """Ask a decision to strike a nomination; it answers `struck_from_draft` or `already_signed`."""
    await send_signal(ids.decision_workflow_id(decision_id), "nomination_withdrawn", withdrawal)


async def answer_struck_from_draft(withdrawal: NominationWithdrawn) -> None:
    await send_signal(ids.nomination_workflow_id(withdrawal.nomination_id), "struck_from_draft", withdrawal)


async def answer_already_signed(withdrawal: NominationWithdrawn) -> None:
    await send_signal(ids.nomination_workflow_id(withdrawal.nomination_id), "already_signed", withdrawal)


async def ask_for_strike_requests(nomination_ids: Iterable[str], decision_chain: str) -> None:
    """Ask nominations to repeat the requests that a restarted decision has not answered."""
    receivers, restarted = map(ids.nomination_workflow_id, nomination_ids), Unheard(decision_chain)
    await asyncio.gather(*(send_signal(one, "say_again", restarted) for one in receivers))

"""Signals between nominations and the lists that hold them (rounds, sittings, decisions).

An undeliverable signal means that the case has ended meanwhile, for example by withdrawal. A
nomination ignores signals from a list that it is not on.
"""

import asyncio
from collections.abc import Iterable

from temporalio import workflow
from temporalio.common import WorkflowIDReusePolicy
from temporalio.exceptions import ApplicationError, WorkflowAlreadyStartedError

from activities.register import RegisterActivities
from suyton.domain.nomination import incidents
from suyton.domain.nomination.bodies import BodyAct, Done
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.rules.rulebook import Rulebook
from workflows.base import ids, options
from workflows.base.activity_calls import call_activity
from workflows.base.search_attributes import search_attributes_of_child
from workflows.messages import NominationCase, NominationWithdrawn, Unheard

READS_IN_PARTS = "read-long-lists-in-parts"
"""Patch id. Before it, a list was one activity result, which Temporal rejected from about 790
names.
"""


async def _signal(workflow_id: str, name: str, argument: object) -> bool:
    """Send a signal to a workflow. Return False if it could not be delivered."""
    try:
        await workflow.get_external_workflow_handle(workflow_id).signal(name, argument)
    except ApplicationError as failure:
        details = {"to": workflow_id, "signal": name, "why": failure.type}
        workflow.logger.info("signal.undelivered", extra=details)
        return False
    return True


# --- from a list to the nominations on it --------------------------------------------------------


async def tell_nominations(acts: Iterable[Done]) -> tuple[str, ...]:
    """Signal acts to nominations concurrently; return the ids of those that have ended."""
    acts = tuple(acts)
    arrived = await asyncio.gather(
        *(_signal(ids.nomination_workflow_id(one), "hear", act) for one, act in acts)
    )
    return tuple(
        one for (one, _), has_arrived in zip(acts, arrived, strict=True) if not has_arrived
    )


async def tell_or_reopen(acts: Iterable[Done], rulebook: Rulebook) -> None:
    """Signal acts to nominations, and restart the workflows of those that have ended."""
    await asyncio.gather(*(_signal_or_reopen_one(one, act, rulebook) for one, act in acts))


async def _signal_or_reopen_one(nomination_id: str, act: BodyAct, rulebook: Rulebook) -> None:
    while await tell_nominations([(nomination_id, act)]):
        (stored,) = await find_nominations((nomination_id,))
        case = NominationCase(stored, rulebook, woken=True)
        try:
            await workflow.start_child_workflow(
                "NominationWorkflow",
                case,
                id=stored.chain,
                search_attributes=search_attributes_of_child(stored.chain, case),
                id_reuse_policy=WorkflowIDReusePolicy.ALLOW_DUPLICATE,
                parent_close_policy=workflow.ParentClosePolicy.ABANDON,
            )
        except WorkflowAlreadyStartedError:
            workflow.logger.info("workflow.already_reopened", extra={"nomination": nomination_id})


async def find_ended(nomination_ids: tuple[str, ...]) -> tuple[NominationWithdrawn, ...]:
    """Return a withdrawal message for each of these nominations that is closed."""
    return tuple(
        withdrawal_message(case)
        for case in await find_nominations(nomination_ids)
        if case.is_closed
    )


async def find_nominations(nomination_ids: tuple[str, ...]) -> tuple[Nomination, ...]:
    """Load nominations by id, in batches to stay within Temporal's payload limit."""
    found: list[Nomination] = []
    for start in range(0, len(nomination_ids), options.NOMINATIONS_PER_BATCH):
        batch = nomination_ids[start : start + options.NOMINATIONS_PER_BATCH]
        found += await call_activity(RegisterActivities.nominations_named, batch)
    return tuple(found)


async def request_resend(nominations: Iterable[str], by: str) -> None:
    """Signal nominations to resend their requests to a list that was restarted."""
    restarted = Unheard(by)
    await asyncio.gather(
        *(_signal(ids.nomination_workflow_id(one), "say_again", restarted) for one in nominations)
    )


# --- from a nomination to the list it is on ------------------------------------------------------


def withdrawal_message(nomination: Nomination, key: str = "") -> NominationWithdrawn:
    """Build the signal that a nomination is no longer available, and why.

    The default `key` is stable for a closed case.
    """
    key = key or f"{nomination.chain}:{nomination.revision}"
    return NominationWithdrawn(nomination.id, nomination.reason or incidents.NO_LONGER_THERE, key)


def holder(nomination: Nomination, stage: NominationStage) -> str | None:
    """Return the workflow id of the list that holds a nomination at this stage, if any."""
    return {
        NominationStage.IN_BALLOT: ids.round_workflow_id(nomination.round_id),
        NominationStage.IN_COUNCIL: ids.sitting_workflow_id(nomination.sitting_id),
        NominationStage.IN_SIGNING: ids.decision_workflow_id(nomination.decision_id),
    }.get(stage)


async def signal_withdrawal_to_list(after: Nomination, stage: NominationStage, key: str) -> None:
    """Signal a withdrawal to the round or sitting. For a decision, use `ask_to_strike`."""
    workflow_id = holder(after, stage)
    if workflow_id is not None and stage is not NominationStage.IN_SIGNING:
        await _signal(workflow_id, "nomination_withdrawn", withdrawal_message(after, key))


async def decline(nomination: Nomination, act: BodyAct) -> None:
    """Signal a list that placed the nomination too late to leave it off."""
    if holder(nomination, nomination.stage) != act.source:
        await _signal(act.source, "nomination_withdrawn", withdrawal_message(nomination, act.key))


async def ask_to_strike(decision_id: str, wish: NominationWithdrawn) -> None:
    """Ask a decision to strike a nomination; it replies by `answer_struck` or `answer_signed`."""
    await _signal(ids.decision_workflow_id(decision_id), "nomination_withdrawn", wish)


async def answer_struck(wish: NominationWithdrawn) -> None:
    """Signal a nomination that the decision no longer names it."""
    await _signal(ids.nomination_workflow_id(wish.nomination_id), "hear_struck", wish)


async def answer_signed(wish: NominationWithdrawn) -> None:
    """Signal a nomination that it is too late to leave: the decision is signed."""
    await _signal(ids.nomination_workflow_id(wish.nomination_id), "hear_signed", wish)

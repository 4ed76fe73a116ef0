"""Signals between nominations and the lists that hold them (rounds, sittings, decisions).

An undeliverable signal means that the case has ended meanwhile, for example by withdrawal. A
nomination ignores signals from a list that it is not on.
"""

import asyncio
from collections.abc import Iterable
from typing import Any, TypeVar

from temporalio import workflow
from temporalio.common import WorkflowIDReusePolicy
from temporalio.exceptions import ApplicationError, WorkflowAlreadyStartedError

from activities.register import RegisterActivities
from suyton.domain.nomination import incidents
from suyton.domain.nomination.bodies import AddressedAct, BodyAct
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import PROCEDURE, NominationStage
from suyton.domain.rules.rulebook import Rulebook
from workflows.base import ids, options, patches
from workflows.base.activity_calls import call_activity
from workflows.base.search_attributes import build_child_search_attributes
from workflows.messages import NominationCase, NominationWithdrawn, Unheard

LIST_SIGNALS = {row.act: row.signal for row in PROCEDURE.transitions if row.signal}
"""The name of the signal that carries each act of a list to a nomination."""

C = TypeVar("C", bound=type)


def add_case_act_signal_handlers(cls: C) -> C:
    """Add a handler for each of `LIST_SIGNALS`, which calls the class's `apply_list_act`."""
    for name in LIST_SIGNALS.values():

        async def handle(self: Any, list_act: BodyAct) -> None:
            await self.apply_list_act(list_act)

        del handle.__annotations__["self"]  # Temporal would take a typed `self` for an argument
        setattr(cls, name, workflow.signal(name=name)(handle))
    return cls


async def _send_signal(workflow_id: str, name: str, argument: object) -> bool:
    """Send a signal to a workflow. Return False if it could not be delivered."""
    try:
        await workflow.get_external_workflow_handle(workflow_id).signal(name, argument)
    except ApplicationError as failure:
        details = {"to": workflow_id, "signal": name, "why": failure.type}
        workflow.logger.info("signal.undelivered", extra=details)
        return False
    return True


# --- from a list to the nominations on it --------------------------------------------------------


async def _signal_nomination(nomination_id: str, name: str, argument: object) -> bool:
    if not workflow.patched(patches.NAMES_SIGNALS):
        name = _OLD_NAMES.get(name, name)
    return await _send_signal(ids.nomination_workflow_id(nomination_id), name, argument)


async def signal_nominations(acts: Iterable[AddressedAct]) -> tuple[str, ...]:
    """Signal acts to nominations concurrently; return the ids of those that have ended."""
    acts = tuple(acts)
    delivered = await asyncio.gather(*(_signal_nomination(id_, LIST_SIGNALS[sent.act], sent) for id_, sent in acts))
    return tuple(id_ for (id_, _), arrived in zip(acts, delivered, strict=True) if not arrived)


async def signal_or_reopen(acts: Iterable[AddressedAct], rulebook: Rulebook) -> None:
    """Signal acts to nominations, and restart the workflows of those that have ended."""
    await asyncio.gather(*(_signal_or_reopen_one(id_, act, rulebook) for id_, act in acts))


async def _signal_or_reopen_one(nomination_id: str, act: BodyAct, rulebook: Rulebook) -> None:
    while await signal_nominations([(nomination_id, act)]):
        (stored,) = await load_nominations((nomination_id,))
        if stored.pack_id != rulebook.pack_id and workflow.patched(patches.LOADS_RULES_OF_EACH_CASE):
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


async def build_withdrawals_for_closed(nomination_ids: tuple[str, ...]) -> tuple[NominationWithdrawn, ...]:
    """Return a withdrawal message for each of these nominations that is closed."""
    nominations = await load_nominations(nomination_ids)
    return tuple(build_withdrawal_signal(case) for case in nominations if case.is_closed)


async def load_nominations(nomination_ids: tuple[str, ...]) -> tuple[Nomination, ...]:
    """Load nominations by id, in batches to stay within Temporal's payload limit."""
    found: list[Nomination] = []
    for start in range(0, len(nomination_ids), options.NOMINATIONS_PER_BATCH):
        batch = nomination_ids[start : start + options.NOMINATIONS_PER_BATCH]
        found += await call_activity(RegisterActivities.nominations_named, batch)
    return tuple(found)


async def ask_nominations_to_resend(nomination_ids: Iterable[str], restarted_id: str) -> None:
    """Signal nominations to resend their withdrawals to a round, sitting or decision that was restarted."""
    restarted = Unheard(restarted_id)
    await asyncio.gather(*(_signal_nomination(id_, "say_again", restarted) for id_ in nomination_ids))


async def answer_struck_from_draft(withdrawal: NominationWithdrawn) -> None:
    await _signal_nomination(withdrawal.nomination_id, "struck_from_draft", withdrawal)


async def answer_already_signed(withdrawal: NominationWithdrawn) -> None:
    await _signal_nomination(withdrawal.nomination_id, "already_signed", withdrawal)


# --- from a nomination to the list it is on ------------------------------------------------------


def build_withdrawal_signal(nomination: Nomination, key: str = "") -> NominationWithdrawn:
    """Build the signal that a nomination has left its list; its default key is stable once the case closes."""
    key = key or f"{nomination.chain}:{nomination.revision}"
    return NominationWithdrawn(nomination.id, nomination.reason or incidents.NO_LONGER_THERE, key)


def find_containing_workflow_id(nomination: Nomination, stage: NominationStage) -> str | None:
    """Return the workflow id of the list that holds a nomination at this stage, if any."""
    return {
        NominationStage.IN_BALLOT: ids.round_workflow_id(nomination.round_id),
        NominationStage.IN_COUNCIL: ids.sitting_workflow_id(nomination.sitting_id),
        NominationStage.IN_SIGNING: ids.decision_workflow_id(nomination.decision_id),
    }.get(stage)


async def signal_withdrawal(nomination: Nomination, left: NominationStage, key: str = "") -> None:
    """Signal the withdrawal to the round or sitting of the stage `left`. For a draft, use `request_strike`."""
    list_id = find_containing_workflow_id(nomination, left)
    if list_id is not None and left is not NominationStage.IN_SIGNING:
        await _send_signal(list_id, "nomination_withdrawn", build_withdrawal_signal(nomination, key))


async def signal_withdrawal_if_added_late(nomination: Nomination, placing: BodyAct) -> None:
    """Tell a round, sitting or decision that listed the nomination too late to leave it off."""
    if find_containing_workflow_id(nomination, nomination.stage) != placing.source:
        withdrawal = build_withdrawal_signal(nomination, placing.key)
        await _send_signal(placing.source, "nomination_withdrawn", withdrawal)


async def request_strike(decision_id: str, withdrawal: NominationWithdrawn) -> None:
    """Ask a decision to strike a nomination; it answers `struck_from_draft` or `already_signed`."""
    await _send_signal(ids.decision_workflow_id(decision_id), "nomination_withdrawn", withdrawal)


# --- old histories -------------------------------------------------------------------------------

_OLD_NAMES = dict.fromkeys(LIST_SIGNALS.values(), "hear") | {
    "struck_from_draft": "hear_struck",
    "already_signed": "hear_signed",
}

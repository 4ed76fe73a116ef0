"""The base class of the workflows that list nominations: round, sitting and decision."""

import asyncio
from abc import abstractmethod
from collections.abc import Iterable, Sequence
from typing import Any, ClassVar

from temporalio import workflow

from suyton.domain.audit import Receipt
from suyton.domain.errors import DomainError
from suyton.domain.nomination.bodies import AddressedAct
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.procedure import Act, Procedure, Step
from suyton.domain.request import Request
from suyton.domain.signals import ListChange, Message, NominationWithdrawn, Signals
from workflows import compatibility
from workflows.base import patches, signals
from workflows.base.running_case import AppliedAct, CaseWorkflow, T, build_system_act


class ListWorkflow(CaseWorkflow[T]):
    """Signals the messages that each act has stored for the nominations, and takes their withdrawals."""

    _procedure: ClassVar[Procedure[Any, Any]]

    def __init__(self) -> None:
        self._signal_lock = asyncio.Lock()
        """Keeps signals to nominations in the order of their acts."""
        self._stores_messages = workflow.patched(patches.STORES_MESSAGES)

    @staticmethod
    @abstractmethod
    def _derive_signals(change: ListChange[T], /) -> Iterable[Signals]: ...

    async def _handle_act(self, request: Request[T]) -> Receipt:
        return await self._signal(await self._apply_request(request))

    async def _signal(self, applied: AppliedAct[T], nominations: tuple[Nomination, ...] = ()) -> Receipt:
        """Signal what follows from an act, and return its receipt. A long list returns first (see `Outbox`)."""
        if applied.change:
            act = self._procedure.get_act_of_tag(applied.receipt.tag)
            for batch in self._derive_signals(ListChange(act, *applied.change, nominations)):
                await self._send(batch.acts, reopens=batch.reopens)
        return applied.receipt

    async def _send(self, acts: Iterable[AddressedAct], *, reopens: bool = False) -> None:
        acts = tuple(acts)

        async def send_batch(batch: Sequence[AddressedAct]) -> None:
            async with self._signal_lock:
                if reopens:
                    await signals.signal_or_reopen(batch, self._rulebook)
                    return
                missed = await signals.signal_nominations(batch)
            if missed and not self._stores_messages and compatibility.places_nominations(acts):
                await compatibility.drop_ended(missed, self._take_unstored_withdrawal)

        await self._case.outbox.send_or_queue(acts, send_batch)

    async def _receive_withdrawal(self, withdrawn: NominationWithdrawn) -> None:
        await (self._case.take_messages() if withdrawn.is_stored else self._take_unstored_withdrawal(withdrawn))

    async def take_message(self, message: Message) -> None:
        nomination_id, act = message.sender.partition(":")[2], build_system_act(message.key, message.content.reason)
        result = await self._case.try_apply_act(lambda act: self._record_withdrawal(nomination_id, act), act)
        if isinstance(result, DomainError):
            await self._case.refuse_message(message, result)

    @abstractmethod
    def _record_withdrawal(self, nomination_id: str, act: Act) -> Step[T]: ...

    @abstractmethod
    async def _take_unstored_withdrawal(self, withdrawn: NominationWithdrawn) -> None: ...

"""The base class of the workflows that list nominations: round, sitting and decision."""

from abc import abstractmethod
from collections.abc import Iterable
from enum import StrEnum
from typing import Any

from temporalio import workflow

from suyton.domain.audit import Receipt
from suyton.domain.request import Request
from suyton.domain.signals import Occasion, Signals
from workflows.base import patches
from workflows.base.running_case import CaseWorkflow, IfEnded, T


class ListWorkflow(CaseWorkflow[T]):
    """Sends the signals that the domain's `derive_signals` yields: after an act, and again in recovery."""

    @staticmethod
    @abstractmethod
    def _derive_signals(state: T, occasion: Occasion, /) -> Iterable[Signals]: ...

    async def _handle_act(self, request: Request[T]) -> Receipt:
        receipt = await self._record_act(request)
        await self._signal(request.act)
        return receipt

    async def _signal(self, act: StrEnum | None = None, if_ended: IfEnded | None = None, **occasion: Any) -> None:
        """Send the signals of an act. The keyword arguments are fields of `Occasion`."""
        for batch in self._derive_signals(self._state, Occasion(act, **occasion)):
            await self._send(batch, if_ended)

    async def _send(self, batch: Signals, if_ended: IfEnded | None = None) -> None:
        if batch.reopens:
            await self._case.signal_or_reopen(batch.acts, self._rulebook)
        else:
            await self._case.signal_nominations(batch.acts, if_ended)

    async def resend_signals_since(self, before: T) -> None:
        derives = workflow.patched(patches.DERIVES_SIGNALS)
        await (self._recover(before) if derives else self._catch_up_in_old_history(before))

    async def resend_all_signals(self) -> None:
        stage = self._state.stage
        await (self._recover(None) if workflow.patched(patches.DERIVES_SIGNALS) else self._resend_in_old_history())
        # The signals of an act that came in between may have arrived too early, and been ignored.
        if self._state.stage is not stage and workflow.patched(patches.RESENDS_AFTER_NEW_ACT):
            await self.resend_all_signals()

    @abstractmethod
    async def _recover(self, before: T | None) -> None:
        """Do again what follows from the acts since `before`, or from all acts if it is None."""

    # --- old histories ---------------------------------------------------------------------------

    @abstractmethod
    async def _catch_up_in_old_history(self, before: T) -> None: ...

    @abstractmethod
    async def _resend_in_old_history(self) -> None: ...

    async def _resend_only(self, state: T, *acts: StrEnum, **occasion: Any) -> None:
        for act in acts:
            for batch in self._derive_signals(state, Occasion(act, is_recovery=True, **occasion)):
                await self._send(batch)

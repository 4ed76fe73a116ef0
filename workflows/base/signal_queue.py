"""The signals that a round, sitting or decision still has to send to its nominations."""

import asyncio
from collections.abc import Awaitable, Callable, Iterable, Sequence

from temporalio import workflow

from suyton.domain.case_messages import MAX_SYNCHRONOUS_LIST_SIZE
from suyton.domain.nomination.acts_from_other_cases import AddressedAct
from workflows.base.timeouts_and_retries import SIGNALS_AT_ONCE

SendBatch = Callable[[Sequence[AddressedAct]], Awaitable[None]]


class SignalQueue:
    """Sends a short list's signals at once, and a long list's in batches in the background.

    The queue is workflow state, so a replay restores it; a run must not end while `is_sending` is true. If the run is
    lost, the API's relay signals the stored messages.
    """

    def __init__(self) -> None:
        self._queue: list[tuple[AddressedAct, SendBatch]] = []
        self._sender: asyncio.Task[None] | None = None

    async def send_or_queue(self, acts: Iterable[AddressedAct], send_batch: SendBatch) -> None:
        """Send the acts now, or queue them if they are many or others are queued already."""
        acts = tuple(acts)
        if not self.is_sending and len(acts) <= MAX_SYNCHRONOUS_LIST_SIZE:
            await send_batch(acts)
            return
        self._queue += [(act, send_batch) for act in acts]
        if not self.is_sending:
            self._sender = asyncio.create_task(self._send_queued_signals())

    def move_to_front(self, nomination_id: str) -> None:
        """Send this nomination's signals next, because somebody waits for them."""

        def is_for_other_nomination(queued_signal: tuple[AddressedAct, SendBatch]) -> bool:
            (receiver_id, _), _ = queued_signal
            return receiver_id != nomination_id

        self._queue.sort(key=is_for_other_nomination)

    @property
    def is_sending(self) -> bool:
        """Whether signals are queued or in flight. Re-raises the sending task's error, so that it is noticed."""
        if self._sender is None or self._sender.cancelled():
            return False
        if self._sender.done():
            self._sender.result()
        return not self._sender.done()

    async def wait_until_sent(self) -> None:
        while self.is_sending:
            await workflow.wait_condition(lambda: not self.is_sending)

    async def _send_queued_signals(self) -> None:
        while self._queue:
            send, batch = self._take_signal_batch()
            await send(batch)

    def _take_signal_batch(self) -> tuple[SendBatch, list[AddressedAct]]:
        """Take the next batch of signals. All come from one act, so that two acts' signals stay in order."""
        _, send = self._queue[0]
        batch = []
        for addressed_act, queued_send in self._queue[:SIGNALS_AT_ONCE]:
            if queued_send is not send:
                break
            batch.append(addressed_act)
        del self._queue[: len(batch)]
        return send, batch

"""Make five names a long list, and stop its signals after the first batch."""

from dataclasses import dataclass, field

from temporalio import workflow

from workflows.base.signal_queue import SignalQueue

NAMES = 5
BATCH = 2


@dataclass
class HeldSignals:
    """Holds back a list's later batches of these acts until its workflow gets a signal of the act's
    name. The wait is part of the workflow, so it outlasts a worker."""

    acts: set[str] = field(default_factory=set)

    def install(self, monkeypatch):
        monkeypatch.setattr("workflows.base.signal_queue.MAX_SYNCHRONOUS_LIST_SIZE", BATCH)
        monkeypatch.setattr("suyton.domain.case_messages.MAX_SYNCHRONOUS_LIST_SIZE", BATCH)
        monkeypatch.setattr("workflows.base.signal_queue.SIGNALS_AT_ONCE", BATCH)
        send_or_queue = SignalQueue.send_or_queue
        monkeypatch.setattr(
            SignalQueue, "send_or_queue", lambda queue, acts, send: send_or_queue(queue, acts, self._held(send))
        )

    def _held(self, send):
        is_first = True

        async def held(batch):
            nonlocal is_first
            if batch and not is_first and (act := batch[0][1].act) in self.acts:
                released = vars(workflow.instance()).setdefault("released", set())
                workflow.set_signal_handler(act.value, lambda: released.add(act))
                await workflow.wait_condition(lambda: act in released)
            is_first = False
            await send(batch)

        return held


async def release(client, chain, act):
    await client.get_workflow_handle(chain).signal(act.value)

"""Detects when the workflows have done all that follows from an act, so that no step races with it.

It can also hold signals back, so that damage strikes while they are under way, and make a worker stall.
"""

import asyncio
import math
from collections.abc import Awaitable

from temporalio import client, worker, workflow

TIME_PASSED = "time_passed"
"""The signal that wakes a workflow whose deadline has come."""


class Stalled(Exception):
    """Fails a workflow task. Temporal then repeats it, as it does when a worker stalls for ten seconds."""


class Traffic(client.Interceptor, worker.Interceptor):
    """Notes every workflow that gets an update or a signal, or is started by another."""

    def __init__(self) -> None:
        self.stirred: set[str] = set()
        self._under_way: dict[object, workflow.Info] = {}
        """The sender of each message that has no answer yet."""
        self.held_senders: list[str] = []
        self._signals_left = math.inf
        self._holds_one_sender = False
        self.writes_until_stall = 0

    async def _stall_if_due(self, write: Awaitable):
        receipt = await write
        if self.writes_until_stall and not workflow.unsafe.is_replaying():
            self.writes_until_stall -= 1
            if not self.writes_until_stall:
                raise Stalled
        return receipt

    @property
    def is_holding(self) -> bool:
        return self._signals_left < math.inf

    def hold_signals(self, after: int, *, of_one_sender: bool) -> None:
        """Let so many signals pass. The senders of the others wait for ever, so they must be destroyed."""
        self._signals_left = after
        self._holds_one_sender = of_one_sender

    def stop_holding(self) -> None:
        self._signals_left = math.inf
        self.held_senders = []

    async def _wait_if_held(self) -> None:
        sender = workflow.info().workflow_id
        if workflow.unsafe.is_replaying() or (self._holds_one_sender and self.held_senders[:1] not in ([], [sender])):
            return
        self._signals_left -= 1
        if self._signals_left < 0:
            self.held_senders.append(sender)
            await workflow.wait_condition(lambda: False)

    async def wait_until_quiet(self, temporal: client.Client) -> None:
        while self._under_way or self.stirred:
            if not self.stirred:
                await asyncio.sleep(0.01)
                await self._forget_closed_senders(temporal)
                continue
            workflow_id = self.stirred.pop()
            run = (await temporal.get_workflow_handle(workflow_id).describe()).raw_description
            if run.HasField("pending_workflow_task") or run.pending_activities:
                self.stirred.add(workflow_id)
                await asyncio.sleep(0.01)

    async def _forget_closed_senders(self, temporal: client.Client) -> None:
        """Stop waiting for a terminated run. A query replays it up to its last signal, which gets no answer."""
        for sender in {sender.run_id: sender for sender in self._under_way.copy().values()}.values():
            run = await temporal.get_workflow_handle(sender.workflow_id, run_id=sender.run_id).describe()
            if run.status is not client.WorkflowExecutionStatus.RUNNING:
                for token in [
                    token
                    for token, other_sender in self._under_way.copy().items()
                    if other_sender.run_id == sender.run_id
                ]:
                    self._under_way.pop(token, None)

    async def follow(self, receiver: str, sending: Awaitable):
        """Note a workflow's message to another. The answer gives its sender work too."""
        token = object()
        sender = workflow.info().workflow_id
        self._under_way[token] = workflow.info()
        try:
            answer = await sending
            self.stirred.add(receiver)
            return answer
        finally:
            self.stirred.add(sender)
            self._under_way.pop(token, None)

    def intercept_client(self, following):
        stirred = self.stirred

        class Outbound(client.OutboundInterceptor):
            async def signal_workflow(self, call):
                await super().signal_workflow(call)
                stirred.add(call.id)

            async def start_workflow(self, call):
                handle = await super().start_workflow(call)
                stirred.add(call.id)
                return handle

        return Outbound(following)

    def workflow_interceptor_class(self, call):
        traffic = self

        class Outbound(worker.WorkflowOutboundInterceptor):
            async def signal_external_workflow(self, call):
                await traffic._wait_if_held()
                await traffic.follow(call.workflow_id, super().signal_external_workflow(call))

            def start_local_activity(self, call):
                running = super().start_local_activity(call)
                return traffic._stall_if_due(running) if call.activity.startswith("record_") else running

            async def start_child_workflow(self, call):
                return await traffic.follow(call.id, super().start_child_workflow(call))

        class Inbound(worker.WorkflowInboundInterceptor):
            def init(self, outbound):
                super().init(Outbound(outbound))

            async def execute_workflow(self, call):
                # Conditions are evaluated again only after a signal that has a handler.
                workflow.set_signal_handler(TIME_PASSED, lambda *_: None)
                traffic.stirred.add(workflow.info().workflow_id)
                return await super().execute_workflow(call)

            async def handle_update_handler(self, call):
                traffic.stirred.add(workflow.info().workflow_id)
                return await super().handle_update_handler(call)

        return Inbound

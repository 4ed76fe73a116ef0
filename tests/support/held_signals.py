"""Make five names a long list, and stop its signals after the first batch."""

from dataclasses import dataclass, field

from temporalio import workflow

from workflows.base import signals

NAMES, BATCH = 5, 2


@dataclass
class HeldSignals:
    """Holds back a list's later batches of these acts until its workflow gets a signal of the act's
    name. The wait is part of the workflow, so it outlasts a worker."""

    acts: set[str] = field(default_factory=set)

    def install(self, monkeypatch):
        monkeypatch.setattr("workflows.base.outbox.SHORT_LIST", BATCH)
        monkeypatch.setattr("suyton.domain.placing.SHORT_LIST", BATCH)
        monkeypatch.setattr("workflows.base.outbox.SIGNALS_AT_ONCE", BATCH)
        for name in ("signal_nominations", "signal_or_reopen"):
            monkeypatch.setattr(signals, name, self._held(getattr(signals, name)))

    def _held(self, send):
        async def held(acts, *more):
            acts = tuple(acts)
            if acts and acts[0][1].act in self.acts:
                await self._wait(send.__name__, acts[0][1])
            return await send(acts, *more)

        return held

    async def _wait(self, way, body):
        ways = vars(workflow.instance()).setdefault("first_ways", {})
        released = vars(workflow.instance()).setdefault("released", set())
        if body.key not in ways:
            ways[body.key] = way
        elif ways[body.key] == way:  # reopening goes through signal_nominations too
            workflow.set_signal_handler(body.act.value, lambda: released.add(body.act))
            await workflow.wait_condition(lambda: body.act in released)


async def release(client, chain, act):
    await client.get_workflow_handle(chain).signal(act.value)

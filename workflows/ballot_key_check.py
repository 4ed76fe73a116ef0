"""The workflow by which a command asks a worker about the ballot keys, which only workers can read."""

from temporalio import workflow

from activities.ballot_boxes import BallotActivities
from workflows.base.activity_calls import call_activity


@workflow.defn
class BallotKeyCheckWorkflow:
    """Lists the uncounted ballots of some rounds and sittings whose key is gone. It changes nothing."""

    @workflow.run
    async def run(self, owner_chains: tuple[str, ...]) -> tuple[str, ...]:
        return await call_activity(BallotActivities.list_boxes_without_key, owner_chains)

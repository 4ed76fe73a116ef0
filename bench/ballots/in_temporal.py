"""The Temporal workflows that the ballot benchmarks measure."""

from collections.abc import Callable
from datetime import timedelta

from temporalio import activity, workflow

from suyton.domain.ballot.ballot import Ballot, Tally
from suyton.domain.errors import DomainError
from workflows.base.activity_calls import wait_until
from workflows.base.ballot import BallotWatch, build_count
from workflows.messages import VotesCast


@workflow.defn
class HeldBallot:
    """Opens, watches, closes and counts a ballot as rounds and sittings do, and nothing else."""

    @workflow.init
    def __init__(self, ballot: Ballot) -> None:
        self._ballot = ballot
        self._watch = BallotWatch("", 0)

    @workflow.run
    async def run(self, ballot: Ballot) -> Tally:
        await self._watch.open_box(ballot)
        await wait_until(lambda: self._watch.votes_cast >= len(ballot.roll), ballot.closes_at)
        await self._watch.close_box(ballot.id, None)
        tally = await self._watch.count_votes(build_count(ballot, None, ()), self._log_failure, lambda: False)
        if tally is None:
            raise RuntimeError("the papers of a bench can be opened")
        return tally

    async def _log_failure(self, refusal: DomainError) -> None:
        workflow.logger.error("bench.papers_stay_shut", extra={"code": refusal.code})

    @workflow.update
    async def be_open(self) -> None:
        """Return once papers can be cast."""
        await self._watch.wait_until_open(lambda: self._ballot.id)

    @workflow.signal
    def votes_cast(self, turnout: VotesCast) -> None:
        self._watch.update_turnout(turnout, self._ballot.id)


class VoteActivities:
    def __init__(self, keep: Callable[[], None]) -> None:
        self._keep = keep

    @activity.defn
    def keep_vote(self, choices: dict[str, str]) -> None:
        """Commit one row, the minimum that a vote needs."""
        self._keep()


@workflow.defn
class VotesAsUpdates:
    """Accepts the expected number of votes, each as an update, then completes."""

    @workflow.init
    def __init__(self, expected: int) -> None:
        self._left = expected

    @workflow.run
    async def run(self, expected: int) -> None:
        await workflow.wait_condition(lambda: self._left <= 0)
        await workflow.wait_condition(workflow.all_handlers_finished)

    @workflow.update
    async def vote(self, choices: dict[str, str]) -> int:
        await workflow.execute_local_activity_method(
            VoteActivities.keep_vote, choices, start_to_close_timeout=timedelta(seconds=10)
        )
        self._left -= 1
        return self._left

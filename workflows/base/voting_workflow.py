"""The base class of the workflows that hold ballots: round and sitting."""

from abc import abstractmethod

from temporalio import workflow
from temporalio.exceptions import ApplicationError

from activities.ballots import BoxCheck
from activities.failures import is_stale
from suyton.domain.ballot.ballot import Ballot
from suyton.domain.procedure import Act, Step
from suyton.ports import OwnerState
from workflows.base.activity_calls import Callback
from workflows.base.ballot import BallotWatch, Reloaded
from workflows.base.list_workflow import ListWorkflow
from workflows.base.options import COUNT_RETRY_INTERVAL
from workflows.base.running_case import T, Transition


class VotingWorkflow(ListWorkflow[T]):
    """Ends and counts a vote only on what the database still confirms. Otherwise it reloads, and decides again."""

    _ballot: BallotWatch
    _reloads_before_vote = 0

    async def _decide_vote(self, wait_and_count: Callback) -> None:
        """Run the station of a vote. If its knowledge proves stale, return to `run` without a result."""
        self._reloads_before_vote = self._case.reloads
        try:
            await wait_and_count()
        except Reloaded:
            await self._case.take_messages()
        except ApplicationError as failure:
            if not is_stale(failure):
                raise
            if not await self._case.reload():
                await workflow.sleep(COUNT_RETRY_INTERVAL)  # the database has lost acts, which an operator must settle

    def _was_reloaded(self) -> bool:
        return self._case.reloads != self._reloads_before_vote

    def _check_not_reloaded(self) -> None:
        if self._was_reloaded():
            raise Reloaded

    def _unless_reloaded(self, transition: Transition[T]) -> Transition[T]:
        """Keep a result that was decided on one state from being recorded on a reloaded one."""

        def apply(act: Act) -> Step[T]:
            self._check_not_reloaded()
            return transition(act)

        return apply

    def _describe_owner(self) -> OwnerState:
        return OwnerState(self._state.chain, self._state.revision, self._ballot.voters_left)

    def _confirm_owner(self) -> OwnerState:
        """Return the state on which the vote's station acts, or raise Reloaded."""
        self._check_not_reloaded()
        return self._describe_owner()

    @abstractmethod
    def _find_open_ballot(self) -> Ballot | None:
        """Return the ballot on which people vote now; None before and after, and for a vote on paper."""

    async def _open_box(self) -> None:
        if ballot := self._find_open_ballot():
            await self._ballot.open_box(ballot)

    async def _load_ballot(self, ballot_id: str, in_use: tuple[str, ...], *, is_repair: bool) -> None:
        check = BoxCheck(self._state.chain, ballot_id, in_use, voids_without_key=is_repair, at=workflow.now())
        await self._ballot.load(self._find_open_ballot(), check)

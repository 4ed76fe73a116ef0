"""Workflow code for one ballot: open the box, track turnout, close the box and count.

Votes go into the ballot box without passing through the workflow. The workflow is only signalled
the turnout, and closes the box when everyone has voted or at the deadline.
"""

from collections.abc import Awaitable, Callable, Collection, Mapping
from dataclasses import replace
from datetime import datetime

from temporalio import workflow
from temporalio.exceptions import ApplicationError

from activities.ballots import BallotActivities, BallotCount, BoxAct, BoxCheck, RollChange
from activities.failures import find_refusal_in_causes
from suyton.domain.ballot.ballot import Ballot, Choice, Tally, Turnout
from suyton.domain.errors import BallotKeyMissing, DomainError, PaperUnreadable, TooManyVotes, WrongStage
from suyton.ports import OwnerState
from workflows.base.activity_calls import call_activity, wait_until
from workflows.base.options import COUNT_RETRY_INTERVAL, COUNT_WITHIN
from workflows.messages import VotesCast


class Reloaded(Exception):
    """The run has reloaded from the database since it began to wait for a vote."""


def build_count(
    ballot: Ballot,
    owner: OwnerState | None,
    left_out: Collection[str],
    *,
    opinions: tuple[Mapping[str, Choice], ...] = (),
    authors: tuple[str, ...] = (),
    ranking: tuple[tuple[str, ...], ...] = (),
) -> BallotCount:
    """Build the input of a count, without the candidates that are ``left_out``."""
    slate = tuple(line for line in ballot.slate if line.nomination_id not in left_out)
    return BallotCount(replace(ballot, slate=slate), opinions, ranking, "count", workflow.now(), authors, owner)


class BallotWatch:
    """Runs the ballot box activities of one round or sitting, for one ballot at a time."""

    def __init__(self, ballot_id: str, votes_cast: int, voters_left: tuple[str, ...] = ()) -> None:
        """Start tracking `ballot_id`, whose box is already open; empty if there is none."""
        self.votes_cast = votes_cast
        self.voters_left = voters_left
        self.was_found_closed = False
        """Whether the box was closed or void when it was last loaded."""
        self.last_closed_turnout: Turnout | None = None
        self._ballot_id = ballot_id

    async def open_box(self, ballot: Ballot) -> None:
        """Open the box for a ballot, unless it is already open."""
        if self._ballot_id == ballot.id:
            return
        self.votes_cast, self.was_found_closed = 0, False
        await call_activity(BallotActivities.open_box, ballot)
        self._ballot_id = ballot.id

    async def load(self, ballot: Ballot | None, check: BoxCheck) -> None:
        """Open the ballot's box if it is missing, and read the progress of the vote from the database."""
        self._ballot_id = ""  # makes `wait_until_open` wait, so the box is not closed meanwhile
        self.votes_cast = 0
        if ballot:
            await call_activity(BallotActivities.open_box, ballot)
        status = await call_activity(BallotActivities.check_boxes, check)
        self.votes_cast = max(self.votes_cast, status.cast)  # a later vote may have been signalled meanwhile
        self.voters_left, self.was_found_closed = status.voters_left, status.is_closed
        self._ballot_id = check.ballot_id

    def is_open(self, ballot_id: str) -> bool:
        return self._ballot_id == ballot_id

    async def wait_until_open(self, get_ballot_id: Callable[[], str]) -> None:
        """Wait until the box is open, which is shortly after the case enters the voting stage."""
        await workflow.wait_condition(lambda: self._ballot_id == get_ballot_id())

    def update_turnout(self, turnout: VotesCast, ballot_id: str) -> None:
        """Update the turnout, ignoring signals that are out of order or for another ballot."""
        if turnout.ballot_id == ballot_id:
            self.votes_cast = max(self.votes_cast, turnout.cast)

    async def move_closing_time(self, ballot_id: str, until: datetime, key: str, owner: OwnerState) -> None:
        """Move the box's closing time. Refused once the box is closed."""
        await call_activity(BallotActivities.extend_box, BoxAct(ballot_id, key, workflow.now(), until, owner))

    async def replace_voter_roll(self, ballot: Ballot, key: str, owner: OwnerState) -> None:
        """Replace the box's voter roll. Refused if it drops someone who has voted."""
        await call_activity(BallotActivities.change_roll, RollChange(ballot, key, workflow.now(), owner))

    async def cancel_box(self, ballot_id: str, owner: OwnerState) -> None:
        """Cancel a box that was opened by mistake. Refused once someone has voted."""
        await self.wait_until_open(lambda: ballot_id)
        await call_activity(BallotActivities.call_off_box, BoxAct(ballot_id, "call_off", workflow.now(), owner=owner))

    async def close_box(self, ballot_id: str, owner: OwnerState | None) -> None:
        closing = BoxAct(ballot_id, "close", workflow.now(), owner=owner)
        self.last_closed_turnout = await call_activity(BallotActivities.close_box, closing)

    async def count_votes(
        self,
        count: BallotCount,
        on_failure: Callable[[DomainError], Awaitable[None]],
        is_outdated: Callable[[], bool],
        until: datetime | None = None,
    ) -> Tally | None:
        """Count the closed box and the written opinions; return None if the ballot is void, and the body votes again.

        If the votes cannot be decrypted, call `on_failure` once and retry until `until` (by default for a day), or
        until the count `is_outdated`. After that time, or at once if someone would be counted twice, void the ballot.
        """
        end = until or workflow.now() + COUNT_WITHIN
        has_notified = False
        while not is_outdated():
            try:
                return await call_activity(BallotActivities.count_box, count)
            except ApplicationError as failure:
                refusal = find_refusal_in_causes(failure)
                if isinstance(refusal, WrongStage):  # it is void already
                    return await self.discard_votes(count.ballot.id)
                if not isinstance(refusal, BallotKeyMissing | PaperUnreadable | TooManyVotes):
                    raise
            if not has_notified:
                await on_failure(refusal)
                has_notified = True
            if isinstance(refusal, TooManyVotes) or workflow.now() + COUNT_RETRY_INTERVAL > end:
                return await self.discard_votes(count.ballot.id)
            await wait_until(is_outdated, workflow.now() + COUNT_RETRY_INTERVAL, "the next attempt to count")
        raise Reloaded

    async def discard_votes(self, ballot_id: str) -> Tally | None:
        """Destroy a closed box's votes uncounted; if a timed-out count finished after all, return its tally."""
        return await call_activity(BallotActivities.void_box, BoxAct(ballot_id, "void", workflow.now()))

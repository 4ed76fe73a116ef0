"""Workflow code for one ballot: open the box, track turnout, close the box and count.

Votes go into the ballot box without passing through the workflow. The workflow is only signalled
the turnout, and closes the box when everyone has voted or at the deadline.
"""

from collections.abc import Awaitable, Callable, Mapping
from dataclasses import replace
from datetime import datetime

from temporalio import workflow
from temporalio.exceptions import ApplicationError

from activities.ballots import BallotActivities, BallotCount, BoxAct, RollChange
from activities.failures import find_refusal_in_causes
from suyton.domain.ballot.ballot import Ballot, Choice, Tally, Turnout
from suyton.domain.errors import BallotKeyMissing, DomainError, PaperUnreadable, TooManyVotes
from workflows.base.activity_calls import call_activity
from workflows.base.options import COUNT_RETRY_INTERVAL, COUNT_WITHIN
from workflows.messages import VotesCast


class BallotWatch:
    """Runs the ballot box activities of one round or sitting, for one ballot at a time."""

    def __init__(self, ballot_id: str, votes_cast: int) -> None:
        """Start tracking `ballot_id`, whose box is already open; empty if there is none."""
        self.votes_cast = votes_cast
        self.last_closed_turnout: Turnout | None = None
        self._ballot_id = ballot_id

    async def open_box(self, ballot: Ballot) -> None:
        """Open the box for a ballot, unless it is already open."""
        if self._ballot_id == ballot.id:
            return
        self.votes_cast = 0
        await call_activity(BallotActivities.open_box, ballot)
        self._ballot_id = ballot.id

    async def reopen_box(self, ballot: Ballot) -> None:
        """Open a box that may already exist, and read its turnout from the database."""
        self._ballot_id = ""  # makes `wait_until_open` wait, so the box is not closed meanwhile
        await call_activity(BallotActivities.open_box, ballot)
        turnout = await call_activity(BallotActivities.turnout, ballot.id)
        self.votes_cast = max(self.votes_cast, turnout.cast)
        self._ballot_id = ballot.id

    def is_open(self, ballot_id: str) -> bool:
        return self._ballot_id == ballot_id

    async def wait_until_open(self, get_ballot_id: Callable[[], str]) -> None:
        """Wait until the box is open, which is shortly after the case enters the voting stage."""
        await workflow.wait_condition(lambda: self._ballot_id == get_ballot_id())

    def update_turnout(self, turnout: VotesCast, ballot_id: str) -> None:
        """Update the turnout, ignoring signals that are out of order or for another ballot."""
        if turnout.ballot_id == ballot_id:
            self.votes_cast = max(self.votes_cast, turnout.cast)

    async def move_closing_time(self, ballot_id: str, until: datetime, key: str) -> None:
        """Move the box's closing time. Refused once the box is closed."""
        await call_activity(BallotActivities.extend_box, BoxAct(ballot_id, key, workflow.now(), until))

    async def replace_voter_roll(self, ballot: Ballot, key: str) -> None:
        """Replace the box's voter roll. Refused if it drops someone who has voted."""
        await call_activity(BallotActivities.change_roll, RollChange(ballot, key, workflow.now()))

    async def cancel_box(self, ballot_id: str) -> None:
        """Cancel a box that was opened by mistake. Refused once someone has voted."""
        await self.wait_until_open(lambda: ballot_id)
        await call_activity(BallotActivities.call_off_box, BoxAct(ballot_id, "call_off", workflow.now()))

    async def close_box(self, ballot_id: str) -> None:
        closing = BoxAct(ballot_id, "close", workflow.now())
        self.last_closed_turnout = await call_activity(BallotActivities.close_box, closing)

    async def count_votes(
        self,
        ballot: Ballot,
        *,
        on_failure: Callable[[DomainError], Awaitable[None]],
        withdrawn: frozenset[str],
        opinions: tuple[Mapping[str, Choice], ...] = (),
        authors: tuple[str, ...] = (),
        ranking: tuple[tuple[str, ...], ...] = (),
        electorate: int | None = None,
        until: datetime | None = None,
    ) -> Tally | None:
        """Count the closed box and the written opinions, leaving out withdrawn candidates.

        `electorate` overrides the number of members that the ballot was opened with.

        If the votes cannot be decrypted, call `on_failure` once and retry until `until` (by default
        for a day). After that, or at once if someone would be counted twice, void the ballot and
        return None, so that the body votes again.
        """
        slate = tuple(line for line in ballot.slate if line.nomination_id not in withdrawn)
        members = ballot.electorate if electorate is None else electorate
        counted = replace(ballot, slate=slate, electorate=members)
        count_input = BallotCount(counted, opinions, ranking, "count", workflow.now(), authors)
        end = until or workflow.now() + COUNT_WITHIN
        has_notified = False
        while True:
            try:
                return await call_activity(BallotActivities.count_box, count_input)
            except ApplicationError as failure:
                refusal = find_refusal_in_causes(failure)
                if not isinstance(refusal, BallotKeyMissing | PaperUnreadable | TooManyVotes):
                    raise
            if not has_notified:
                await on_failure(refusal)
                has_notified = True
            if isinstance(refusal, TooManyVotes) or workflow.now() + COUNT_RETRY_INTERVAL > end:
                return await self.discard_votes(ballot.id)
            await workflow.sleep(COUNT_RETRY_INTERVAL)

    async def discard_votes(self, ballot_id: str) -> Tally | None:
        """Destroy a closed box's votes uncounted; if a timed-out count finished after all, return its tally."""
        return await call_activity(BallotActivities.void_box, BoxAct(ballot_id, "void", workflow.now()))

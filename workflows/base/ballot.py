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
from activities.failures import refusal_in
from suyton.domain.ballot.ballot import Ballot, Choice, Tally, Turnout
from suyton.domain.errors import BallotKeyMissing, DomainError, PaperUnreadable, TooManyVotes
from workflows.base.activity_calls import call_activity
from workflows.base.options import COUNT_AGAIN_AFTER, COUNT_WITHIN
from workflows.messages import VotesCast

MARKS_WITHDRAWN = "mark-what-is-withdrawn-during-a-vote"
"""Patch id. Before it, ballot papers and minutes did not show that a candidate had withdrawn."""

HOLDS_AGAIN = "hold-a-void-second-ballot-again"
"""Patch id. Before it, a second ballot was used up even without a quorum or with unreadable papers.
"""

Hindered = Callable[[DomainError], Awaitable[None]]
"""Notifies someone who can help that a ballot cannot be counted, and why."""


class BallotWatch:
    """Runs the ballot box activities of one round or sitting, for one ballot at a time."""

    def __init__(self, ballot_id: str, votes_cast: int) -> None:
        """Start tracking `ballot_id`, whose box is already open; empty if there is none."""
        self.votes_cast = votes_cast
        self.closed_turnout: Turnout | None = None
        """The turnout of the box that was closed last."""
        self._ballot_id = ballot_id

    async def open(self, ballot: Ballot) -> None:
        """Open the box for a ballot, unless it is already open."""
        if self._ballot_id == ballot.id:
            return
        self.votes_cast = 0
        await call_activity(BallotActivities.open_box, ballot)
        self._ballot_id = ballot.id

    async def open_again(self, ballot: Ballot) -> None:
        """Open a box that may already exist, and read its turnout from the database."""
        self._ballot_id = ""  # makes `opened` wait, so the box is not closed meanwhile
        await call_activity(BallotActivities.open_box, ballot)
        turnout = await call_activity(BallotActivities.turnout, ballot.id)
        self.votes_cast = max(self.votes_cast, turnout.cast)
        self._ballot_id = ballot.id

    def is_open(self, ballot_id: str) -> bool:
        return self._ballot_id == ballot_id

    async def opened(self, ballot_id: Callable[[], str]) -> None:
        """Wait until the box is open, which is shortly after the case enters the voting stage."""
        await workflow.wait_condition(lambda: self._ballot_id == ballot_id())

    def hear(self, turnout: VotesCast, ballot_id: str) -> None:
        """Record the turnout, ignoring signals that are out of order or for another ballot."""
        if turnout.ballot_id == ballot_id:
            self.votes_cast = max(self.votes_cast, turnout.cast)

    async def extend(self, ballot_id: str, until: datetime, key: str) -> None:
        """Move the box's closing time. Refused once the box is closed."""
        await call_activity(
            BallotActivities.extend_box, BoxAct(ballot_id, key, workflow.now(), until)
        )

    async def change_roll(self, ballot: Ballot, key: str) -> None:
        """Replace the box's voter roll. Refused if it drops someone who has voted."""
        await call_activity(BallotActivities.change_roll, RollChange(ballot, key, workflow.now()))

    async def call_off(self, ballot_id: str) -> None:
        """Cancel a box that was opened by mistake. Refused once someone has voted."""
        await self.opened(lambda: ballot_id)
        await call_activity(
            BallotActivities.call_off_box, BoxAct(ballot_id, "call_off", workflow.now())
        )

    async def close(self, ballot_id: str) -> None:
        """Close the box and remember its turnout."""
        closing = BoxAct(ballot_id, "close", workflow.now())
        self.closed_turnout = await call_activity(BallotActivities.close_box, closing)

    async def count(
        self,
        ballot: Ballot,
        *,
        hindered: Hindered,
        withdrawn: frozenset[str],
        opinions: tuple[Mapping[str, Choice], ...] = (),
        authors: tuple[str, ...] = (),
        ranking: tuple[tuple[str, ...], ...] = (),
        electorate: int | None = None,
        until: datetime | None = None,
    ) -> Tally | None:
        """Count the closed box and the written opinions, leaving out withdrawn candidates.

        `electorate` overrides the number of members that the ballot was opened with.

        If the papers cannot be decrypted, call `hindered` once and retry until `until` (by default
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
                refusal = refusal_in(failure)
                if not isinstance(refusal, BallotKeyMissing | PaperUnreadable | TooManyVotes):
                    raise
            if not has_notified:
                await hindered(refusal)
                has_notified = True
            if isinstance(refusal, TooManyVotes) or workflow.now() + COUNT_AGAIN_AFTER > end:
                return await self.void(ballot.id)
            await workflow.sleep(COUNT_AGAIN_AFTER)

    async def void(self, ballot_id: str) -> Tally | None:
        """Destroy the papers of a closed box without counting them.

        Return the tally if a timed-out attempt to count finished after all; that tally stands.
        """
        return await call_activity(
            BallotActivities.void_box, BoxAct(ballot_id, "void", workflow.now())
        )

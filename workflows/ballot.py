"""One ballot over a slate: open the box, watch turnout and deadline, close, count.

People put their papers into the box beside the process. The workflow only hears how many are
in, closes early when all are, and otherwise at the deadline.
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
from workflows.messages import VotesCast
from workflows.options import COUNT_AGAIN_AFTER, COUNT_WITHIN
from workflows.writing import call_activity

MARKS_WITHDRAWN = "mark-what-is-withdrawn-during-a-vote"
"""A patch: before it, papers and minutes did not say that a candidate had withdrawn."""

HOLDS_AGAIN = "hold-a-void-second-ballot-again"
"""A patch: before it, a second ballot counted as held though too few voted or its papers stayed shut."""

Hindered = Callable[[DomainError], Awaitable[None]]
"""Says to somebody who can help that the papers of a ballot cannot be opened, and why."""


class BallotWatch:
    """Watches the ballots of one body, one at a time."""

    def __init__(self, ballot_id: str, votes_cast: int) -> None:
        """``ballot_id`` is the ballot whose box is set up already, if any."""
        self.votes_cast = votes_cast
        self.closed_turnout: Turnout | None = None
        """The turnout of the box that was closed last."""
        self._ballot_id = ballot_id

    async def open(self, ballot: Ballot) -> None:
        """Set up the box for a new ballot; a box that is set up is left as it is."""
        if self._ballot_id == ballot.id:
            return
        self.votes_cast = 0
        await call_activity(BallotActivities.open_box, ballot)
        self._ballot_id = ballot.id

    async def open_again(self, ballot: Ballot) -> None:
        """Set up the box where there may be one already, and ask it how many papers are in."""
        self._ballot_id = ""  # whoever closes it waits
        await call_activity(BallotActivities.open_box, ballot)
        turnout = await call_activity(BallotActivities.turnout, ballot.id)
        self.votes_cast = max(self.votes_cast, turnout.cast)
        self._ballot_id = ballot.id

    def is_open(self, ballot_id: str) -> bool:
        """Whether this ballot's box is set up."""
        return self._ballot_id == ballot_id

    async def opened(self, ballot_id: Callable[[], str]) -> None:
        """Wait for the box: the state says that people vote a moment before it is set up."""
        await workflow.wait_condition(lambda: self._ballot_id == ballot_id())

    def hear(self, turnout: VotesCast, ballot_id: str) -> None:
        """Note how many papers are in; counts that arrive late or for an earlier ballot are old."""
        if turnout.ballot_id == ballot_id:
            self.votes_cast = max(self.votes_cast, turnout.cast)

    async def extend(self, ballot_id: str, until: datetime, key: str) -> None:
        """Keep the box open longer; refused once it is closed."""
        await call_activity(
            BallotActivities.extend_box, BoxAct(ballot_id, key, workflow.now(), until)
        )

    async def change_roll(self, ballot: Ballot, key: str) -> None:
        """Let those on this ballot's roll vote; refused for whoever leaves it and has voted."""
        await call_activity(BallotActivities.change_roll, RollChange(ballot, key, workflow.now()))

    async def call_off(self, ballot_id: str) -> None:
        """Do away with a box that was opened by mistake; refused once a paper is in."""
        await self.opened(lambda: ballot_id)
        await call_activity(
            BallotActivities.call_off_box, BoxAct(ballot_id, "call_off", workflow.now())
        )

    async def close(self, ballot_id: str) -> None:
        """Take no more papers."""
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
        """Count the closed box together with written opinions, without the withdrawn.

        ``electorate`` is N where the count takes another than the ballot was opened with. While
        the papers cannot be opened it says so once and tries again; None when they stay shut
        ``until`` then (a day, if nothing else is said), so that the body must vote again. None at
        once if somebody would be counted twice.
        """
        slate = tuple(line for line in ballot.slate if line.nomination_id not in withdrawn)
        members = ballot.electorate if electorate is None else electorate
        counted = replace(ballot, slate=slate, electorate=members)
        wanted = BallotCount(counted, opinions, ranking, "count", workflow.now(), authors)
        end = until or workflow.now() + COUNT_WITHIN
        told = False
        while True:
            try:
                return await call_activity(BallotActivities.count_box, wanted)
            except ApplicationError as failure:
                refusal = refusal_in(failure)
                if not isinstance(refusal, BallotKeyMissing | PaperUnreadable | TooManyVotes):
                    raise
            if not told:
                await hindered(refusal)
                told = True
            if isinstance(refusal, TooManyVotes) or workflow.now() + COUNT_AGAIN_AFTER > end:
                return await self.void(ballot.id)
            await workflow.sleep(COUNT_AGAIN_AFTER)

    async def void(self, ballot_id: str) -> Tally | None:
        """Do away with the papers of a closed box: they are counted for nobody.

        A delivery of the count that was given up may have ended after all; then its tally stands.
        """
        return await call_activity(
            BallotActivities.void_box, BoxAct(ballot_id, "void", workflow.now())
        )

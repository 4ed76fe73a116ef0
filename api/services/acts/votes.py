"""Casts votes, which go to the ballot box and never through a workflow."""

from collections.abc import Callable
from dataclasses import dataclass

from api.services.acts.callers import (
    stamp_act,
)
from suyton.adapters.persistence.database import Database
from suyton.adapters.threads import run_in_threadpool
from suyton.domain.authority import Actor
from suyton.domain.ballot.ballot import BallotReceipt, Choice, Choices


@dataclass
class VoteActs:
    database: Database
    wake_turnout_relay: Callable[[], None]

    async def cast_vote(
        self, actor: Actor, key: str, ballot_id: str, choices: Choices, rest: Choice | None = None
    ) -> BallotReceipt:
        """Store a vote; raise as `BallotBox.cast` does."""
        _, act_id, now = stamp_act(actor, key)
        receipt = await run_in_threadpool(
            self.database.box.cast, ballot_id, actor, choices, act_id, now, rest
        )
        self.wake_turnout_relay()
        return receipt

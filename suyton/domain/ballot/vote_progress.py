"""The progress of a vote as its round or sitting sees it, and the input for counting the ballot box."""

from collections.abc import Collection, Mapping
from dataclasses import dataclass, field, replace
from datetime import datetime

from suyton.domain.ballot.ballot import REVEALS_VOTE, Ballot, Choice


@dataclass(frozen=True)
class BoxStatus:
    """The progress of a vote."""

    cast: int
    """The number of votes cast."""
    is_closed: bool
    voters_left: tuple[str, ...]
    """The members who have left the council, for whom the vote does not wait."""


@dataclass(frozen=True)
class OwnerState:
    """The revision of a round or sitting, and the voters who had left it, when its workflow called the ballot box."""

    chain: str
    revision: int
    voters_left: tuple[str, ...] = ()
    """The account ids of the members who have left the council."""


@dataclass(frozen=True)
class BallotCount:
    """Input of a count: the ballot, without withdrawn candidates, and the written opinions."""

    ballot: Ballot
    opinions: tuple[Mapping[str, Choice], ...] = field(metadata=REVEALS_VOTE)
    """The written opinions of absent members, each as choices by nomination id."""
    ranking: tuple[tuple[str, ...], ...]
    """The nomination ids from the best score to the worst, equals together. It settles ties in a bloc."""
    key: str
    """The idempotency key."""
    at: datetime
    authors: tuple[str, ...] = ()
    """The accounts whose seat gave one of the opinions; none of them may have cast a paper."""
    owner: OwnerState | None = None
    """The revision of the round or sitting. If the database has another, the count is refused."""


def leave_out_candidates(ballot: Ballot, nomination_ids: Collection[str]) -> Ballot:
    return replace(
        ballot, slate=tuple(candidate for candidate in ballot.slate if candidate.nomination_id not in nomination_ids)
    )

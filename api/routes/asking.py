"""What questions share: pages of a list, and what the caller may read."""

from dataclasses import dataclass
from datetime import date
from typing import Annotated

from fastapi import Depends, Query

from api.identity import SignedIn
from api.parts import TheParts
from api.sight import sight_of
from suyton.domain.calendar import is_over
from suyton.persistence.lists import Sight
from suyton.persistence.register_queries import RegisterQueries

LIMIT = 50
MOST = 200


@dataclass(frozen=True)
class Wanted:
    """Which page of a list."""

    cursor: Annotated[str, Query(description="`next_cursor` of the page before.")] = ""
    limit: Annotated[int, Query(ge=1, le=MOST)] = LIMIT


def caller_sight(caller: SignedIn, parts: TheParts) -> Sight:
    """What the caller may read now."""
    return sight_of(parts.records, caller.actor, caller.at)


async def day_over(
    caller: SignedIn,
    on: Annotated[
        date | None,
        Query(
            description="As it stood at the end of this day in Vietnam. "
            "A day that is not over gives the present."
        ),
    ] = None,
) -> date | None:
    """The day that is past and as of which the caller asks."""
    return on if on is not None and is_over(on, caller.at) else None


AsOf = Annotated[date | None, Depends(day_over)]


async def records_then(parts: TheParts, on: AsOf) -> RegisterQueries:
    """What is read, as it stands or as it stood."""
    return parts.records.as_of(on)


TheRecords = Annotated[RegisterQueries, Depends(records_then)]
WantedPage = Annotated[Wanted, Depends()]
CallerSight = Annotated[Sight, Depends(caller_sight)]

"""Dependencies shared by read routes: pagination, visibility, past dates and rate limits."""

from collections.abc import Callable
from dataclasses import dataclass
from datetime import date
from typing import Annotated, Any

from fastapi import Depends, Query, Request
from starlette.concurrency import run_in_threadpool

from api.services.visibility import province_for, visibility_of
from api.web.auth.identity import SignedIn, address_of
from api.web.container import AppContainer
from suyton.adapters.persistence.nomination_queries import Visibility
from suyton.adapters.persistence.register_queries import RegisterQueries
from suyton.domain.calendar import is_over

LIMIT = 50
MOST = 200


@dataclass(frozen=True)
class Wanted:
    """Pagination parameters."""

    cursor: Annotated[str, Query(description="`next_cursor` of the page before.")] = ""
    limit: Annotated[int, Query(ge=1, le=MOST)] = LIMIT


async def caller_visibility(caller: SignedIn, container: AppContainer) -> Visibility:
    """Return what the caller may read now."""
    if caller.visibility is not None:
        return caller.visibility
    return await run_in_threadpool(visibility_of, container.records, caller.actor, caller.at)


async def day_over(
    caller: SignedIn,
    on: Annotated[
        date | None,
        Query(description="As it stood at the end of this day in Vietnam. A day that is not over gives the present."),
    ] = None,
) -> date | None:
    """Return the ``on`` query parameter if that day has ended, else None."""
    return on if on is not None and is_over(on, caller.at) else None


AsOf = Annotated[date | None, Depends(day_over)]


async def records_then(container: AppContainer, on: AsOf) -> RegisterQueries:
    """Return the database queries, as of the requested day if any."""
    return container.records.as_of(on)


def caller_province(caller: SignedIn, container: AppContainer) -> str:
    """Return the id of the province whose rules apply to the caller."""
    return province_for(container.records, caller.actor, caller.at)


def limit_public_reads(request: Request, container: AppContainer) -> None:
    """Apply the per-IP rate limit for anonymous reads; raise ApiFault if exceeded."""
    container.public_limits.questions.take(address_of(request))


def describe_public_operation(
    describe: Callable[..., dict[str, Any]], summary: str, example: Any, *codes: str
) -> dict[str, Any]:
    """Describe a public operation, and add its rate limit."""
    described = describe(summary, example, *codes, "too_many_requests", public=True)
    return described | {"dependencies": [Depends(limit_public_reads)]}


CallerProvince = Annotated[str, Depends(caller_province)]
TheRecords = Annotated[RegisterQueries, Depends(records_then)]
WantedPage = Annotated[Wanted, Depends()]
CallerVisibility = Annotated[Visibility, Depends(caller_visibility)]

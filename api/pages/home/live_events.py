"""Server-sent events about changed cases and new tasks, consumed by `api/static/live.js`."""

from collections.abc import AsyncIterator, Mapping
from typing import Annotated

from fastapi import Depends, Query
from fastapi.sse import EventSourceResponse, ServerSentEvent
from starlette.concurrency import run_in_threadpool

from api.pages.base.concurrent_changes import find_last_stage_change
from api.pages.base.context import PageContext, SignedIn
from api.pages.base.forms import parse_count
from api.services.visibility import check_visible, may_read_case
from api.web.routing import page_router
from suyton.domain.authority import Role

router = page_router()

MOST_CASES = 20
"""The most cases that one page may follow."""


def follow_cases(
    ctx: SignedIn, case: Annotated[tuple[str, ...], Query(max_length=MOST_CASES)] = ()
) -> Mapping[str, int]:
    """Return the audit chain length from which to follow each requested case.

    Each `case` is `noun:id@length`; without a length it is followed from now on.

    Raises:
        Unknown: a case does not exist or the user may not read it.
    """
    requested = {chain: length for chain, _, length in (one.partition("@") for one in case)}
    for chain in requested:
        noun, _, subject = chain.partition(":")
        check_visible(may_read_case(ctx.container.database, ctx.visibility, chain), noun, subject)
    current = ctx.container.database.watching.lengths(requested)
    given = {chain: parse_count(length) for chain, length in requested.items()}
    return {chain: current.get(chain, 0) if one is None else one for chain, one in given.items()}


@router.get("/events", response_class=EventSourceResponse)
async def stream_changes(
    ctx: SignedIn, lengths: Annotated[Mapping[str, int], Depends(follow_cases)]
) -> AsyncIterator[ServerSentEvent]:
    """Stream a `case` event when a followed case changes, and a `work` event for new tasks.

    A `case` event carries a message if the change matters to someone about to act.
    """
    async for update in ctx.container.changes.heard(ctx.actor, lengths):
        for chain, (before, length) in update.grown.items():
            news = await run_in_threadpool(_describe_case_change, ctx, chain, before)
            yield ServerSentEvent(event="case", data={"case": chain, "length": length, **news})
        if update.work:
            yield ServerSentEvent(event="work", data={"count": len(update.work)})


def _describe_case_change(ctx: PageContext, chain: str, length: int) -> Mapping[str, str | bool]:
    """Describe a case's last stage change after `length` entries, and whether a person made it.

    The message is empty if the stage has not changed.
    """
    entries = ctx.container.database.watching.since(chain, length)
    entry = find_last_stage_change(entries)
    if entry is None:
        return {"said": ""}
    message = ctx.say("page.live.changed", **ctx.entry_facts(entry))
    return {"said": message, "by_person": entry.role != Role.PROCESS}

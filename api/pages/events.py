"""Server-sent events for the pages: a case grew, new work waits. ``api/static/live.js`` listens."""

from collections.abc import AsyncIterator, Mapping
from typing import Annotated

from fastapi import Depends, Query
from fastapi.sse import EventSourceResponse, ServerSentEvent
from starlette.concurrency import run_in_threadpool

from api.pages.desk import Desk, SignedIn
from api.pages.forms import count_of
from api.pages.news import news_of
from api.routing import page_router
from api.sight import check_sight, may_read_case
from suyton.domain.authority import Role

router = page_router()

MOST_CASES = 20
"""As many one page may follow."""


def follow_cases(
    desk: SignedIn, case: Annotated[tuple[str, ...], Query(max_length=MOST_CASES)] = ()
) -> Mapping[str, int]:
    """The cases that the address names, each as ``noun:id@length``, or from now on without a length.

    Raises:
        Unknown: one is not there, or out of sight.
    """
    asked = {chain: length for chain, _, length in (one.partition("@") for one in case)}
    for chain in asked:
        noun, _, subject = chain.partition(":")
        check_sight(may_read_case(desk.parts.database, desk.sight, chain), noun, subject)
    now = desk.parts.database.watching.lengths(asked)
    given = {chain: count_of(length) for chain, length in asked.items()}
    return {chain: now.get(chain, 0) if one is None else one for chain, one in given.items()}


@router.get("/events", response_class=EventSourceResponse)
async def stream_changes(
    desk: SignedIn, lengths: Annotated[Mapping[str, int], Depends(follow_cases)]
) -> AsyncIterator[ServerSentEvent]:
    """``case``: one of these grew, with a sentence where that matters to whoever would act;
    ``work``: something new waits for this person."""
    async for word in desk.parts.changes.heard(desk.actor, lengths):
        for chain, (before, length) in word.grown.items():
            news = await run_in_threadpool(_news, desk, chain, before)
            yield ServerSentEvent(event="case", data={"case": chain, "length": length, **news})
        if word.work:
            yield ServerSentEvent(event="work", data={"count": len(word.work)})


def _news(desk: Desk, chain: str, length: int) -> Mapping[str, str | bool]:
    """What happened to a case after its first ``length`` lines, and whether somebody did it; an
    empty sentence where nobody need know."""
    entries = desk.parts.database.watching.since(chain, length)
    entry = news_of(entries)
    if entry is None:
        return {"said": ""}
    said = desk.say("page.live.changed", **desk.entry_facts(entry))
    return {"said": said, "by_person": entry.role != Role.PROCESS}

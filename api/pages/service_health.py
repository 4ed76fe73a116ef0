"""The state of the service, for those who keep it and those who look over its book."""

from fastapi import HTTPException
from starlette.concurrency import run_in_threadpool
from starlette.responses import Response

from api.pages.desk import SignedIn
from api.routing import page_router
from api.sight import may_see_service_state
from suyton.domain.consistency import remedies

router = page_router()

NIGHTS = 14


@router.get("/condition")
async def show_service_health(desk: SignedIn) -> Response:
    """What is amiss, whom it hits, and what the last walks over the book came to."""
    if not may_see_service_state(desk.actor, desk.now):
        raise HTTPException(404)
    troubles = await desk.parts.condition.troubles()
    walks = await run_in_threadpool(desk.parts.database.verifications.latest, NIGHTS)
    return await run_in_threadpool(
        desk.page, "condition.html", troubles=troubles, walks=walks, remedies=remedies.CODES
    )

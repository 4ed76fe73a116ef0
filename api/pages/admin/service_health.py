"""The service health page, for administrators and auditors."""

from fastapi import HTTPException
from starlette.concurrency import run_in_threadpool
from starlette.responses import Response

from api.pages.base.context import SignedIn
from api.services.visibility import may_see_service_state
from api.web.routing import page_router
from suyton.domain.consistency import remedies

router = page_router()

NIGHTS = 14


@router.get("/condition")
async def show_service_health(ctx: SignedIn) -> Response:
    """Show current problems, whom they affect, and the latest audit log verifications."""
    if not may_see_service_state(ctx.actor, ctx.now):
        raise HTTPException(404)
    troubles = await ctx.container.health.troubles()
    verifications = await run_in_threadpool(ctx.container.database.verifications.latest, NIGHTS)
    return await run_in_threadpool(
        ctx.page, "condition.html", troubles=troubles, walks=verifications, remedies=remedies.CODES
    )

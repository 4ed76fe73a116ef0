"""Pages where the province's administrator manages webhook subscriptions."""

from functools import partial

from fastapi import HTTPException
from starlette.responses import Response

from api.pages.base.act_forms import build_form, build_forms, do_act, read_act
from api.pages.base.context import SignedIn
from api.pages.base.form_handling import form_route
from api.pages.base.forms import AnyReceipt, Form
from api.services.visibility import own_subscription
from api.web.routing import page_router
from suyton.adapters.webhooks import public_keys, shared_secrets
from suyton.domain.authority import Role
from suyton.domain.subscription import PROCEDURE, REQUESTS, Subscribe

router = page_router("/subscriptions")


@router.get("")
def list_subscriptions(ctx: SignedIn) -> Response:
    """List all subscriptions, including ended ones."""
    province_ids = ctx.actor.scopes(Role.ADMINISTRATOR, ctx.now)
    if not province_ids:
        raise HTTPException(404)
    return ctx.page(
        "subscription/list.html",
        subscriptions=ctx.container.database.subscriptions.of_provinces(province_ids),
        forms=[build_form(ctx, Subscribe)],
    )


@router.post("/acts/subscribe")
@form_route(list_subscriptions)
async def begin_subscription(ctx: SignedIn, form: Form) -> AnyReceipt:
    """Subscribe another system to events."""
    request = read_act(form, Subscribe, ctx.actor)
    return await ctx.container.acts.subscriptions.create_subscription(ctx.actor, form.key, request)


@router.get("/{subscription_id}")
def show_subscription(subscription_id: str, ctx: SignedIn) -> Response:
    """Show a subscription's keys and secrets, and its undelivered events."""
    found = own_subscription(ctx.container.database, ctx.actor, subscription_id, ctx.now)
    where = {Role.ADMINISTRATOR: found.province_id}
    acts = PROCEDURE.open_acts(found.stage, ctx.actor, where, ctx.now)
    case, tag, cursor = (ctx.asked.get(name, "") for name in ("case", "tag", "cursor"))
    receiver = ctx.container.database.subscriptions.receiver(found.id)
    cipher = ctx.container.secrets
    return ctx.page(
        "subscription/page.html",
        subscription=found,
        keys=public_keys(found, ctx.now),
        secrets=() if ctx.actor.is_unproved else shared_secrets(receiver, cipher, ctx.now),
        unsent=ctx.container.database.subscriptions.unsent(found.id, case, tag, cursor),
        entries=ctx.container.records.chain(found.chain),
        forms=build_forms(ctx, [one for one in REQUESTS if one.act in acts], {}),
    )


@router.post("/{subscription_id}/acts/{name}")
async def do_subscription_act(subscription_id: str, name: str, ctx: SignedIn) -> Response:
    """Handle a form submitted from the subscription's page."""
    again = partial(show_subscription, subscription_id, ctx)
    return await do_act(ctx, f"subscription:{subscription_id}", REQUESTS, name, again)

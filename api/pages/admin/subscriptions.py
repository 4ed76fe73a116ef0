"""Pages where the province's administrator manages webhook subscriptions."""

from functools import partial

from fastapi import HTTPException
from starlette.responses import Response

from api.pages.base.act_forms import build_form, build_forms, do_act, read_act
from api.pages.base.context import SignedIn
from api.pages.base.form_handling import answers_form
from api.pages.base.forms import AnyReceipt, Form
from api.services.visibility import own_subscription
from api.web.routing import page_router
from suyton.adapters.webhooks import public_keys, shared_secrets
from suyton.domain.authority import Role
from suyton.domain.subscription import PROCEDURE, REQUESTS, Subscribe

router = page_router("/subscriptions")


@router.get("")
def list_subscriptions(desk: SignedIn) -> Response:
    """List all subscriptions, including ended ones."""
    province_ids = desk.actor.scopes(Role.ADMINISTRATOR, desk.now)
    if not province_ids:
        raise HTTPException(404)
    return desk.page(
        "subscription/list.html",
        subscriptions=desk.parts.database.subscriptions.of_provinces(province_ids),
        forms=[build_form(desk, Subscribe)],
    )


@router.post("/acts/subscribe")
@answers_form(list_subscriptions)
async def begin_subscription(desk: SignedIn, form: Form) -> AnyReceipt:
    """Subscribe another system to events."""
    request = read_act(form, Subscribe, desk.actor)
    return await desk.parts.acts.subscribe(desk.actor, form.key, request)


@router.get("/{subscription_id}")
def show_subscription(subscription_id: str, desk: SignedIn) -> Response:
    """Show a subscription's keys and secrets, and its undelivered events."""
    found = own_subscription(desk.parts.database, desk.actor, subscription_id, desk.now)
    where = {Role.ADMINISTRATOR: found.province_id}
    acts = PROCEDURE.open_acts(found.stage, desk.actor, where, desk.now)
    case, tag, cursor = (desk.asked.get(name, "") for name in ("case", "tag", "cursor"))
    receiver = desk.parts.database.subscriptions.receiver(found.id)
    cipher = desk.parts.closing
    return desk.page(
        "subscription/page.html",
        subscription=found,
        keys=public_keys(found, desk.now),
        secrets=() if desk.actor.is_unproved else shared_secrets(receiver, cipher, desk.now),
        unsent=desk.parts.database.subscriptions.unsent(found.id, case, tag, cursor),
        entries=desk.parts.records.chain(found.chain),
        forms=build_forms(desk, [one for one in REQUESTS if one.act in acts], {}),
    )


@router.post("/{subscription_id}/acts/{name}")
async def do_subscription_act(subscription_id: str, name: str, desk: SignedIn) -> Response:
    """Handle a form submitted from the subscription's page."""
    again = partial(show_subscription, subscription_id, desk)
    return await do_act(desk, f"subscription:{subscription_id}", REQUESTS, name, again)

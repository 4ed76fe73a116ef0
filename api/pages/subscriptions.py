"""Other systems that are told what happens, kept by the province's administrator."""

from functools import partial

from fastapi import HTTPException
from starlette.responses import Response

from api.pages.acts import build_form, build_forms, do_act, read_act
from api.pages.desk import SignedIn
from api.pages.forms import AnyReceipt, Form
from api.pages.sent_forms import answers_form
from api.routing import page_router
from api.sight import own_subscription
from suyton.domain.authority import Role
from suyton.domain.subscription import PROCEDURE, REQUESTS, Subscribe
from suyton.webhooks import public_keys, shared_secrets

router = page_router("/subscriptions")


@router.get("")
def list_subscriptions(desk: SignedIn) -> Response:
    """Every subscription, ended ones included."""
    kept = desk.actor.scopes(Role.ADMINISTRATOR, desk.now)
    if not kept:
        raise HTTPException(404)
    return desk.page(
        "subscription/list.html",
        subscriptions=desk.parts.database.subscriptions.of_provinces(kept),
        forms=[build_form(desk, Subscribe)],
    )


@router.post("/acts/subscribe")
@answers_form(list_subscriptions)
async def begin_subscription(desk: SignedIn, form: Form) -> AnyReceipt:
    """Another system is to be told what happens."""
    wanted = read_act(form, Subscribe, desk.actor)
    return await desk.parts.acts.subscribe(desk.actor, form.key, wanted)


@router.get("/{subscription_id}")
def show_subscription(subscription_id: str, desk: SignedIn) -> Response:
    """Show what the subscription's receiver must know, and what has not arrived there."""
    found = own_subscription(desk.parts.database, desk.actor, subscription_id, desk.now)
    where = {Role.ADMINISTRATOR: found.province_id}
    acts = PROCEDURE.open_acts(found.stage, desk.actor, where, desk.now)
    case, tag, cursor = (desk.asked.get(name, "") for name in ("case", "tag", "cursor"))
    receiver = desk.parts.database.subscriptions.receiver(found.id)
    closing = desk.parts.closing
    return desk.page(
        "subscription/page.html",
        subscription=found,
        keys=public_keys(found, desk.now),
        secrets=() if desk.actor.is_unproved else shared_secrets(receiver, closing, desk.now),
        unsent=desk.parts.database.subscriptions.unsent(found.id, case, tag, cursor),
        entries=desk.parts.records.chain(found.chain),
        forms=build_forms(desk, [one for one in REQUESTS if one.act in acts], {}),
    )


@router.post("/{subscription_id}/acts/{name}")
async def do_subscription_act(subscription_id: str, name: str, desk: SignedIn) -> Response:
    """One form of the subscription's page."""
    again = partial(show_subscription, subscription_id, desk)
    return await do_act(desk, f"subscription:{subscription_id}", REQUESTS, name, again)

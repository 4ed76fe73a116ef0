"""Routes for webhook subscriptions, for a province's administrators."""

from api.errors import ApiFault
from api.routes.act_endpoints import add_act_routes, add_opening_route
from api.routes.query_params import WantedPage
from api.schemas import examples
from api.schemas.answers import Listed, SubscriptionShown
from api.services.visibility import own_subscription
from api.web.auth.identity import SignedIn
from api.web.container import AppContainer
from api.web.openapi import listing, operation
from api.web.routing import json_router
from suyton.adapters.persistence.subscriptions import Unsent
from suyton.adapters.webhooks import shared_secrets
from suyton.domain.authority import Role
from suyton.domain.subscription import PROCEDURE, REQUESTS, Subscribe

router = json_router("/subscriptions", tags=["events"])


@router.get("", **listing("The subscriptions", examples.SUBSCRIPTION_DETAILS))
def subscriptions(caller: SignedIn, container: AppContainer) -> Listed[SubscriptionShown]:
    """List the subscriptions of the caller's provinces, including ended ones."""
    province_ids = caller.actor.scopes(Role.ADMINISTRATOR, caller.at)
    every = container.database.subscriptions.of_provinces(province_ids)
    return Listed(items=[SubscriptionShown.of(one, caller.at) for one in every])


@router.get(
    "/{subscription_id}",
    **operation("A subscription with its keys", examples.SUBSCRIPTION_DETAILS, "unknown"),
)
def subscription(
    subscription_id: str, caller: SignedIn, container: AppContainer
) -> SubscriptionShown:
    """Get a subscription. Receivers verify messages with its id and keys, which are public."""
    found = own_subscription(container.database, caller.actor, subscription_id, caller.at)
    return SubscriptionShown.of(found, caller.at)


@router.get(
    "/{subscription_id}/secrets",
    **listing(
        "The secrets that a receiver may share with the service",
        "whsec_C2FVsBQIhrscChlQIMV+b5sSYspob7oD",
        "unknown",
        "token_reads_only",
        "key_needed",
    ),
)
def secrets(subscription_id: str, caller: SignedIn, container: AppContainer) -> Listed[str]:
    """List the shared secrets, newest first, for Standard Webhooks libraries with only `v1`.

    A secret can sign messages to this receiver, so a read-only token is refused.
    """
    found = own_subscription(container.database, caller.actor, subscription_id, caller.at)
    if caller.reads_only:
        raise ApiFault("token_reads_only")
    PROCEDURE.check_proved(caller.actor)
    receiver = container.database.subscriptions.receiver(found.id)
    return Listed(items=list(shared_secrets(receiver, container.secrets, caller.at)))


@router.get(
    "/{subscription_id}/unsent",
    **listing("What has not arrived", examples.PENDING_DELIVERY, "unknown"),
)
def unsent(
    subscription_id: str,
    caller: SignedIn,
    container: AppContainer,
    page: WantedPage,
    case: str = "",
    tag: str = "",
) -> Listed[Unsent]:
    """List undelivered events in order. Without `due_at` all retries failed; it can be resent."""
    found = own_subscription(container.database, caller.actor, subscription_id, caller.at)
    list_unsent = container.database.subscriptions.unsent
    return Listed.of(list_unsent(found.id, case, tag, page.cursor, page.limit))


add_opening_route(
    router,
    Subscribe,
    "NewSubscription",
    service=lambda acts: acts.subscriptions.create_subscription,
)
add_act_routes(router, REQUESTS)

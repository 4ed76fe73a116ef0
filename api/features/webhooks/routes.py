"""Routes for webhook subscriptions, for a province's administrators."""

from fastapi import APIRouter

from api.errors import TokenReadsOnly
from api.features.webhooks.schemas import PENDING_DELIVERY, SUBSCRIPTION_DETAILS, SubscriptionShown
from api.features.webhooks.service import get_administered_subscription
from api.routes.act_endpoints import add_act_routes, add_case_creation_route
from api.routes.paging import OptionalPage, RequestedPage, cut_page
from api.schemas.responses import Listed
from api.web.auth.identity import SignedIn
from api.web.container import AppContainer, DatabaseDep
from api.web.route_docs import describe, describe_list
from api.web.routing import JsonRoute
from suyton.adapters.features.webhooks.sender import list_hmac_secrets
from suyton.adapters.features.webhooks.store import Unsent
from suyton.domain import errors
from suyton.domain.authority import Role
from suyton.domain.features.webhooks.model import PROCEDURE, REQUESTS, Subscribe

router = APIRouter(prefix="/subscriptions", tags=["events"], route_class=JsonRoute)


@router.get("", name="subscriptions", summary="The subscriptions", responses=describe_list(SUBSCRIPTION_DETAILS))
def list_subscriptions(caller: SignedIn, database: DatabaseDep, page: OptionalPage) -> Listed[SubscriptionShown]:
    """List the subscriptions of the caller's provinces, including ended ones."""
    province_ids = caller.actor.scopes(Role.ADMINISTRATOR, caller.at)
    found = database.subscriptions.list_for_provinces(province_ids)
    return cut_page([SubscriptionShown.from_subscription(one, caller.at) for one in found], page)


@router.get(
    "/{subscription_id}",
    name="subscription",
    summary="A subscription with its keys",
    responses=describe(SUBSCRIPTION_DETAILS, errors.Unknown),
)
def get_subscription(subscription_id: str, caller: SignedIn, database: DatabaseDep) -> SubscriptionShown:
    """Get a subscription. Receivers verify messages with its id and keys, which are public."""
    found = get_administered_subscription(database, caller.actor, subscription_id, caller.at)
    return SubscriptionShown.from_subscription(found, caller.at)


@router.get(
    "/{subscription_id}/secrets",
    name="secrets",
    summary="The secrets that a receiver may share with the service",
    responses=describe_list("whsec_C2FVsBQIhrscChlQIMV+b5sSYspob7oD", errors.Unknown, TokenReadsOnly, errors.KeyNeeded),
)
def list_webhook_secrets(
    subscription_id: str, caller: SignedIn, container: AppContainer, page: OptionalPage
) -> Listed[str]:
    """List the shared secrets, newest first, for Standard Webhooks libraries with only `v1`.

    A secret can sign messages to this receiver, so a read-only token is refused.
    """
    found = get_administered_subscription(container.database, caller.actor, subscription_id, caller.at)
    if caller.reads_only:
        raise TokenReadsOnly()
    PROCEDURE.check_proved(caller.actor)
    receiver = container.database.subscriptions.get_delivery_state(found.id)
    return cut_page(list_hmac_secrets(receiver, container.secrets, caller.at), page)


@router.get(
    "/{subscription_id}/unsent",
    name="unsent",
    summary="What has not arrived",
    responses=describe_list(PENDING_DELIVERY, errors.Unknown),
)
def list_undelivered_events(
    subscription_id: str, caller: SignedIn, database: DatabaseDep, page: RequestedPage, case: str = "", tag: str = ""
) -> Listed[Unsent]:
    """List a webhook's undelivered events in order. One without `due_at` failed every retry and can be resent."""
    found = get_administered_subscription(database, caller.actor, subscription_id, caller.at)
    list_unsent = database.subscriptions.list_undelivered_events
    return Listed.from_page(list_unsent(found.id, case, tag, page.cursor, page.limit))


add_case_creation_route(
    router, Subscribe, "NewSubscription", service=lambda acts: acts.subscriptions.create_subscription
)
add_act_routes(router, REQUESTS)

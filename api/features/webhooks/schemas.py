"""The JSON form of a subscription, and its examples for OpenAPI."""

from dataclasses import dataclass
from datetime import datetime, timedelta

from api.schemas.examples import AT, EVENT
from api.schemas.fields import build_from_attributes
from suyton.adapters.features.webhooks.sender import list_webhook_public_keys
from suyton.adapters.features.webhooks.store import Unsent
from suyton.domain.features.webhooks.model import Subscription, SubscriptionStage


@dataclass(frozen=True)
class SubscriptionShown:
    """A webhook subscription, without its private keys."""

    id: str
    """The receiver's endpoint id, for Standard Webhooks."""
    name: str
    address: str
    stage: SubscriptionStage
    stage_since: datetime
    keys: tuple[str, ...]
    """The public keys that verify messages now, newest first."""
    types: tuple[str, ...]
    """The subscribed event types; empty means all."""
    challenge_failure: str | None = None
    """While it is `unproved`: why the last challenge failed. `POST …/unsent/retry` sends it again at once."""

    @classmethod
    def from_subscription(cls, subscription: Subscription, at: datetime, failure: str | None) -> "SubscriptionShown":
        keys = list_webhook_public_keys(subscription, at)
        return build_from_attributes(cls, subscription, keys=keys, challenge_failure=failure)


SUBSCRIPTION = Subscription(
    id="s-5f0c2b1e9a",
    province_id="bac-kan",
    name="Phần mềm văn thư",
    address="https://vanthu.example.vn/suyton",
    key="",
    stage=SubscriptionStage.LIVE,
    stage_since=AT,
)
PENDING_DELIVERY = Unsent(
    EVENT.place, EVENT.type, AT, EVENT.case, tries=2, due_at=AT + timedelta(minutes=5), answer="503"
)
SUBSCRIPTION_DETAILS = SubscriptionShown(
    id=SUBSCRIPTION.id,
    name=SUBSCRIPTION.name,
    address=SUBSCRIPTION.address,
    stage=SUBSCRIPTION.stage,
    stage_since=AT,
    keys=("whpk_uWKK13PfwqyOgrqT0OrWKcS2uVD7e89+oUKnkoPjx7w=",),
    types=("decision:nomination:awarded",),
)

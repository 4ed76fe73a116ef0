"""Tables for webhook subscriptions and undelivered events."""

from datetime import datetime

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from suyton.adapters.persistence.tables.base import BIG_ID, Base, Json, StateRow, deferred_json_column
from suyton.domain.features.webhooks.model import Subscription


class SubscriptionRow(StateRow):
    """A webhook subscription. Its delivery columns are outside ``state``, and are not hashed."""

    __tablename__ = "subscriptions"

    province_id: Mapped[str]
    state: Mapped[Subscription] = deferred_json_column(Subscription)
    is_closed: Mapped[bool]
    handled_position: Mapped[int] = mapped_column("reached", BIG_ID, default=0, key="handled_position")
    """The audit log position up to which events were handled."""
    signing_keys: Mapped[Json] = mapped_column(default=dict)
    """The encrypted private signing keys, by public key."""
    paused_until: Mapped[datetime | None] = mapped_column("rests_until", default=None, key="paused_until")
    """The receiver has asked that nothing be sent before this time."""


class UnsentEventRow(Base):
    """An undelivered event: it failed, or is queued behind another of the same case."""

    __tablename__ = "unsent_events"

    subscription_id: Mapped[str] = mapped_column(ForeignKey("subscriptions.id"), primary_key=True)
    place: Mapped[int] = mapped_column(BIG_ID, primary_key=True, autoincrement=False)
    """The audit log position; 0 for the challenge that checks the receiver's key."""
    tag: Mapped[str]
    at: Mapped[datetime]
    chain: Mapped[str]
    tries: Mapped[int]
    due_at: Mapped[datetime | None]
    """The time of the next retry; NULL once all attempts have failed."""
    answer: Mapped[str]
    """The result of the last attempt: an HTTP status, or a word for why there was none."""

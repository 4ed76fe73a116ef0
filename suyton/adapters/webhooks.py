"""Send events to other systems as Standard Webhooks.

A message says which kind of act was done, when and on which case, and links to the details. It is
signed for its one receiver. Events of one case arrive in order: an undelivered one holds back the
later ones, while other cases go on.
"""

import base64
import hmac
import secrets
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import replace
from datetime import UTC, datetime
from typing import Self, TypeVar

from pydantic import TypeAdapter
from standardwebhooks import (
    Webhook,
    WebhookAsymmetric,
    WebhookAsymmetricSigner,
    WebhookVerificationError,
)
from starlette.concurrency import run_in_threadpool

from suyton.adapters.outbound_http import DeliveryResult, PublicSender
from suyton.adapters.payloads.cipher import PayloadUnreadable, Secrets
from suyton.adapters.payloads.keys import keys_of
from suyton.adapters.persistence.audit_order import OrderedLine, OrderedLines
from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.register_queries import HistoryFilter
from suyton.adapters.persistence.subscriptions import MOST_UNSENT, Receiver
from suyton.domain.errors import Unknown
from suyton.domain.event import Event
from suyton.domain.subscription import (
    ChangeKey,
    Subscribe,
    Subscription,
    SubscriptionAct,
    SubscriptionStage,
)
from suyton.ports import SendResult
from suyton.settings import Settings

AT_ONCE = 50
GONE = "410"
"""The HTTP status by which a receiver unsubscribes."""

_JSON = TypeAdapter(Event)


KeyedT = TypeVar("KeyedT", bound=Subscribe | ChangeKey)


def with_fresh_key(request: KeyedT, closing: Secrets) -> KeyedT:
    """Return the request with a new Ed25519 key pair, the private key encrypted."""
    signing_key = f"{_PRIVATE}{base64.b64encode(secrets.token_bytes(32)).decode()}"
    public = WebhookAsymmetricSigner(signing_key).public_key()
    return replace(request, fresh_key=public, signing_key=closing.encrypt(signing_key))


_PRIVATE = "whsk_"
"""The prefix of a private key.

Older subscriptions hold one in place of the public key, from before signing keys were stored
separately. It stays valid until it is rotated.
"""


def public_keys(subscription: Subscription, at: datetime) -> tuple[str, ...]:
    """List the public keys with which the receiver verifies our messages, newest first."""
    return tuple(
        WebhookAsymmetricSigner(one).public_key() if one.startswith(_PRIVATE) else one
        for one in subscription.keys_at(at)
    )


def shared_secrets(receiver: Receiver, closing: Secrets, at: datetime) -> tuple[str, ...]:
    """List the HMAC secrets for receivers that cannot verify public keys, newest first.

    Each is derived from a signing key. Whoever has it can forge messages to this receiver.
    """
    return tuple(_shared_secret(one) for one in _open_keys(receiver, closing, at))


def _shared_secret(signing_key: str) -> str:
    seed = base64.b64decode(signing_key.removeprefix(_PRIVATE), validate=True)
    made = hmac.digest(seed, b"v1", "sha256")
    return f"whsec_{base64.b64encode(made).decode()}"


def _open_keys(receiver: Receiver, secret_cipher: Secrets, at: datetime) -> Iterator[str]:
    """Yield the decrypted signing keys, skipping those whose payload key is lost.

    The receiver then rejects the messages, and an administrator rotates the key.
    """
    for name in receiver.subscription.keys_at(at):
        with suppress(PayloadUnreadable):
            yield secret_cipher.open(receiver.signing_keys.get(name, name))


class Webhooks:
    """Implements the `Courier` port: finds a subscription's new events and sends them."""

    def __init__(
        self,
        database: Database,
        public_url: str,
        outside: PublicSender,
        closing: Secrets | None = None,
    ) -> None:
        self._order = database.order
        self._records = database.records
        self._kept = database.subscriptions
        self._at = public_url
        self._outside = outside
        self._closing = closing or Secrets()

    @classmethod
    def of(cls, settings: Settings, database: Database) -> Self:
        """Build the webhook sender from the settings. Raises KeysFault."""
        outside, closing = PublicSender(inside=settings.webhooks_inside), Secrets(keys_of(settings))
        return cls(database, settings.public_url, outside, closing)

    async def send(self, subscription_id: str) -> SendResult:
        """Retry the failed deliveries that are due, then send the new events."""
        receiver = await run_in_threadpool(self._receiver, subscription_id)
        if receiver is None:
            return SendResult.OVER
        if receiver.rests_until and datetime.now(UTC) < receiver.rests_until:
            return SendResult.NOTHING
        again = await run_in_threadpool(self._kept.due, subscription_id, datetime.now(UTC))
        for unsent in again:
            answer = await self._deliver(receiver, unsent)
            if ends := _ends(answer):
                return ends
        if receiver.subscription.stage is SubscriptionStage.UNPROVED:
            return SendResult.SOME if again else SendResult.NOTHING
        new, held_up = await run_in_threadpool(self._new, receiver)
        for line in new.lines:
            if line.chain in held_up:
                now = datetime.now(UTC)
                await run_in_threadpool(self._kept.keep_back, subscription_id, line, now)
                continue
            answer = await self._deliver(receiver, line)
            if ends := _ends(answer):
                return ends
            if not answer.is_taken:
                held_up.add(line.chain)
        await run_in_threadpool(self._kept.passed, subscription_id, new.reached)
        return SendResult.SOME if again or new.lines else SendResult.NOTHING

    def _receiver(self, subscription_id: str) -> Receiver | None:
        """Load the receiver, or return None if the subscription is unknown or closed.

        Re-encrypts its signing keys with the current payload key, so that old keys can be removed.
        """
        try:
            receiver = self._kept.receiver(subscription_id)
        except Unknown:
            return None
        if receiver.subscription.is_closed:
            return None
        reencrypted: dict[str, str] = {}
        for name, stored in receiver.signing_keys.items():
            if not self._closing.uses_current_key(stored):
                with suppress(PayloadUnreadable):
                    reencrypted[name] = self._closing.encrypt(self._closing.decrypt(stored))
        if reencrypted:
            self._kept.keep_closed(subscription_id, reencrypted)
        return replace(receiver, signing_keys={**receiver.signing_keys, **reencrypted})

    def _new(self, receiver: Receiver) -> tuple[OrderedLines, set[str]]:
        """Return the receiver's next events, and the audit chains with undelivered events."""
        subscription, reached = receiver.subscription, receiver.reached
        if reached >= self._order.last_told():  # fast path: polled every second
            return OrderedLines((), reached), set()
        held_up = self._kept.held_up(subscription.id)
        if sum(held_up.values()) >= MOST_UNSENT:
            return OrderedLines((), reached), set(held_up)
        visibility = self._records.visibility_of_centre(subscription.province_id)
        filters = HistoryFilter(visible_to=visibility, tags=subscription.types)
        return self._order.seen(reached, filters, AT_ONCE), set(held_up)

    async def _deliver(self, receiver: Receiver, line: OrderedLine) -> DeliveryResult:
        """Send one event, or the initial challenge, and record the result."""
        id_, is_proof, now = receiver.subscription.id, line.place == 0, datetime.now(UTC)
        answer = await (self._ask(receiver, line) if is_proof else self._tell(receiver, line))
        if answer.said == GONE:
            await run_in_threadpool(self._kept.answer, id_, SubscriptionAct.LEAVE, now)
        elif not answer.is_taken:
            now = datetime.now(UTC)
            note, rest = self._kept.not_arrived, answer.rest(now)
            await run_in_threadpool(note, id_, line, answer.said, now, rest)
        elif is_proof:
            await run_in_threadpool(self._kept.answer, id_, SubscriptionAct.PROVE, now)
        else:
            await run_in_threadpool(self._kept.arrived, id_, line.place, now)
        return answer

    async def _tell(
        self, receiver: Receiver, line: OrderedLine, more: Mapping[str, str] | None = None
    ) -> DeliveryResult:
        subscription = receiver.subscription
        body = _JSON.dump_json(line.event(self._at))
        number, now = f"event-{line.place}", datetime.now(UTC)
        signatures = [
            signature
            for key in _open_keys(receiver, self._closing, now)
            for signature in (
                WebhookAsymmetricSigner(key).sign(subscription.id, number, now, body),
                Webhook(_shared_secret(key)).sign(number, now, body),
            )
        ]
        headers = {
            "content-type": "application/json",
            "webhook-id": number,
            "webhook-timestamp": str(int(now.timestamp())),
            "webhook-signature": " ".join(signatures),
        }
        return await self._outside.post(subscription.address, headers | dict(more or {}), body)

    async def _ask(self, receiver: Receiver, line: OrderedLine) -> DeliveryResult:
        """Send a challenge, and verify that the endpoint answers it with the subscription's key."""
        challenge = base64.b64encode(secrets.token_bytes(32)).decode()
        answer = await self._tell(receiver, line, {"webhook-challenge": challenge})
        if not answer.is_taken:
            return answer
        given, now = answer.headers.get("webhook-challenge-response", ""), datetime.now(UTC)
        subscription = receiver.subscription
        known: tuple[WebhookAsymmetric | Webhook, ...] = (
            WebhookAsymmetric(subscription.id, list(public_keys(subscription, now))),
            *map(Webhook, shared_secrets(receiver, self._closing, now)),
        )
        for one in known:
            with suppress(WebhookVerificationError):
                one.verify_endpoint_verification_response(challenge, given)
                return answer
        return DeliveryResult("unproved")


def _ends(answer: DeliveryResult) -> SendResult | None:
    """Return a result if sending must stop: the receiver unsubscribed or asked for a delay."""
    if answer.said == GONE:
        return SendResult.OVER
    return SendResult.NOTHING if answer.rest(datetime.now(UTC)) else None

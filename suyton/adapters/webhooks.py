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

from suyton.adapters.outbound_http import DeliveryResult, PublicSender
from suyton.adapters.payloads.cipher import PayloadUnreadable, Secrets
from suyton.adapters.payloads.keys import read_payload_keys
from suyton.adapters.persistence.audit_order import OrderedEntries, OrderedEntry
from suyton.adapters.persistence.audit_queries import HistoryFilter
from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.subscriptions import MOST_UNSENT, Receiver
from suyton.adapters.threads import run_in_threadpool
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
    return tuple(_shared_secret(one) for one in _decrypt_signing_keys(receiver, closing, at))


def _shared_secret(signing_key: str) -> str:
    seed = base64.b64decode(signing_key.removeprefix(_PRIVATE), validate=True)
    made = hmac.digest(seed, b"v1", "sha256")
    return f"whsec_{base64.b64encode(made).decode()}"


def _decrypt_signing_keys(
    receiver: Receiver, secret_cipher: Secrets, at: datetime
) -> Iterator[str]:
    """Yield the decrypted signing keys, skipping those whose payload key is lost.

    The receiver then rejects the messages, and an administrator rotates the key.
    """
    for name in receiver.subscription.keys_at(at):
        with suppress(PayloadUnreadable):
            yield secret_cipher.decrypt(receiver.signing_keys.get(name, name))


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
        self._subscriptions = database.subscriptions
        self._at = public_url
        self._outside = outside
        self._secret_cipher = closing or Secrets()

    @classmethod
    def of(cls, settings: Settings, database: Database) -> Self:
        """Build the webhook sender from the settings. Raises KeysFault."""
        outside, closing = (
            PublicSender(inside=settings.webhooks_inside),
            Secrets(read_payload_keys(settings)),
        )
        return cls(database, settings.public_url, outside, closing)

    async def send(self, subscription_id: str) -> SendResult:
        """Retry the failed deliveries that are due, then send the new events."""
        receiver = await run_in_threadpool(self._receiver, subscription_id)
        if receiver is None:
            return SendResult.OVER
        if receiver.rests_until and datetime.now(UTC) < receiver.rests_until:
            return SendResult.NOTHING
        again = await run_in_threadpool(self._subscriptions.due, subscription_id, datetime.now(UTC))
        for unsent in again:
            answer = await self._deliver(receiver, unsent)
            if ends := _find_reason_to_stop(answer):
                return ends
        if receiver.subscription.stage is SubscriptionStage.UNPROVED:
            return SendResult.SOME if again else SendResult.NOTHING
        new, held_up = await run_in_threadpool(self._find_new_events, receiver)
        for line in new.lines:
            if line.chain in held_up:
                now = datetime.now(UTC)
                await run_in_threadpool(
                    self._subscriptions.queue_behind_earlier, subscription_id, line, now
                )
                continue
            answer = await self._deliver(receiver, line)
            if ends := _find_reason_to_stop(answer):
                return ends
            if not answer.is_taken:
                held_up.add(line.chain)
        await run_in_threadpool(self._subscriptions.passed, subscription_id, new.reached)
        return SendResult.SOME if again or new.lines else SendResult.NOTHING

    def _receiver(self, subscription_id: str) -> Receiver | None:
        """Load the receiver, or return None if the subscription is unknown or closed.

        Re-encrypts its signing keys with the current payload key, so that old keys can be removed.
        """
        try:
            receiver = self._subscriptions.receiver(subscription_id)
        except Unknown:
            return None
        if receiver.subscription.is_closed:
            return None
        reencrypted: dict[str, str] = {}
        for name, stored in receiver.signing_keys.items():
            if not self._secret_cipher.uses_current_key(stored):
                with suppress(PayloadUnreadable):
                    reencrypted[name] = self._secret_cipher.encrypt(
                        self._secret_cipher.decrypt(stored)
                    )
        if reencrypted:
            self._subscriptions.store_reencrypted_keys(subscription_id, reencrypted)
        return replace(receiver, signing_keys={**receiver.signing_keys, **reencrypted})

    def _find_new_events(self, receiver: Receiver) -> tuple[OrderedEntries, set[str]]:
        """Return the receiver's next events, and the audit chains with undelivered events."""
        subscription, reached = receiver.subscription, receiver.reached
        if reached >= self._order.last_public_position():  # fast path: polled every second
            return OrderedEntries((), reached), set()
        held_up = self._subscriptions.count_undelivered(subscription.id)
        if sum(held_up.values()) >= MOST_UNSENT:
            return OrderedEntries((), reached), set(held_up)
        visibility = self._records.visibility_of_centre(subscription.province_id)
        filters = HistoryFilter(visible_to=visibility, tags=subscription.types)
        return self._order.seen(reached, filters, AT_ONCE), set(held_up)

    async def _deliver(self, receiver: Receiver, line: OrderedEntry) -> DeliveryResult:
        """Send one event, or the initial challenge, and record the result."""
        id_, is_proof, now = receiver.subscription.id, line.place == 0, datetime.now(UTC)
        answer = await (
            self._send_challenge(receiver, line) if is_proof else self._post_event(receiver, line)
        )
        if answer.said == GONE:
            await run_in_threadpool(self._subscriptions.answer, id_, SubscriptionAct.LEAVE, now)
        elif not answer.is_taken:
            now = datetime.now(UTC)
            note, rest = self._subscriptions.record_failed_delivery, answer.rest(now)
            await run_in_threadpool(note, id_, line, answer.said, now, rest)
        elif is_proof:
            await run_in_threadpool(self._subscriptions.answer, id_, SubscriptionAct.PROVE, now)
        else:
            await run_in_threadpool(self._subscriptions.record_delivery, id_, line.place, now)
        return answer

    async def _post_event(
        self, receiver: Receiver, line: OrderedEntry, more: Mapping[str, str] | None = None
    ) -> DeliveryResult:
        subscription = receiver.subscription
        body = _JSON.dump_json(line.event(self._at))
        number, now = f"event-{line.place}", datetime.now(UTC)
        signatures = [
            signature
            for key in _decrypt_signing_keys(receiver, self._secret_cipher, now)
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

    async def _send_challenge(self, receiver: Receiver, line: OrderedEntry) -> DeliveryResult:
        """Send a challenge, and verify that the endpoint answers it with the subscription's key."""
        challenge = base64.b64encode(secrets.token_bytes(32)).decode()
        answer = await self._post_event(receiver, line, {"webhook-challenge": challenge})
        if not answer.is_taken:
            return answer
        given, now = answer.headers.get("webhook-challenge-response", ""), datetime.now(UTC)
        subscription = receiver.subscription
        known: tuple[WebhookAsymmetric | Webhook, ...] = (
            WebhookAsymmetric(subscription.id, list(public_keys(subscription, now))),
            *map(Webhook, shared_secrets(receiver, self._secret_cipher, now)),
        )
        for one in known:
            with suppress(WebhookVerificationError):
                one.verify_endpoint_verification_response(challenge, given)
                return answer
        return DeliveryResult("unproved")


def _find_reason_to_stop(answer: DeliveryResult) -> SendResult | None:
    """Return a result if sending must stop: the receiver unsubscribed or asked for a delay."""
    if answer.said == GONE:
        return SendResult.OVER
    return SendResult.NOTHING if answer.rest(datetime.now(UTC)) else None

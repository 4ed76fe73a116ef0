"""Word of what happens, sent to other systems as Standard Webhooks.

A message says which kind of act was done, when and on which case, and leads to the rest. It is
signed for its one receiver. In each case events arrive in their order: while one has not arrived,
those after it wait, and other cases go on.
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

from suyton.domain.errors import Unknown
from suyton.domain.event import Event
from suyton.domain.subscription import (
    ChangeKey,
    Subscribe,
    Subscription,
    SubscriptionAct,
    SubscriptionStage,
)
from suyton.payloads.cipher import PayloadUnreadable, Secrets
from suyton.payloads.keys import keys_of
from suyton.persistence.book_order import OrderedLine, OrderedLines
from suyton.persistence.database import Database
from suyton.persistence.register_queries import HistoryFilter
from suyton.persistence.subscriptions import MOST_UNSENT, Receiver
from suyton.ports import SendResult
from suyton.public_sender import DeliveryResult, PublicSender
from suyton.settings import Settings

AT_ONCE = 50
GONE = "410"
"""The receiver wants no more."""

_JSON = TypeAdapter(Event)


KeyedT = TypeVar("KeyedT", bound=Subscribe | ChangeKey)


def with_fresh_key(request: KeyedT, closing: Secrets) -> KeyedT:
    """The request with a new key (Ed25519), as Standard Webhooks writes one."""
    signing_key = f"{_PRIVATE}{base64.b64encode(secrets.token_bytes(32)).decode()}"
    public = WebhookAsymmetricSigner(signing_key).public_key()
    return replace(request, fresh_key=public, signing_key=closing.close(signing_key))


_PRIVATE = "whsk_"
"""So a subscription's own key begins that was made before those that sign were kept apart. It is
good until it is changed."""


def public_keys(subscription: Subscription, at: datetime) -> tuple[str, ...]:
    """List the keys by which the receiver knows that a message is ours, the newest first. They are
    no secret."""
    return tuple(
        WebhookAsymmetricSigner(one).public_key() if one.startswith(_PRIVATE) else one
        for one in subscription.keys_at(at)
    )


def shared_secrets(receiver: Receiver, closing: Secrets, at: datetime) -> tuple[str, ...]:
    """List the secrets by which a receiver knows our messages whose library has no public keys, the
    newest first. Each is made from what signs, and whoever has it can sign for this receiver."""
    return tuple(_shared_secret(one) for one in _open_keys(receiver, closing, at))


def _shared_secret(signing_key: str) -> str:
    seed = base64.b64decode(signing_key.removeprefix(_PRIVATE), validate=True)
    made = hmac.digest(seed, b"v1", "sha256")
    return f"whsec_{base64.b64encode(made).decode()}"


def _open_keys(receiver: Receiver, closing: Secrets, at: datetime) -> Iterator[str]:
    """Where the payload key is lost that closed a key, that one signs no more: its receiver says so,
    and the administrators change it."""
    for name in receiver.subscription.keys_at(at):
        with suppress(PayloadUnreadable):
            yield closing.open(receiver.signing_keys.get(name, name))


class Webhooks:
    """The courier: it looks up what is new for a subscription and sends it."""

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
        """Build the webhooks from the settings. Raises KeysFault."""
        outside, closing = PublicSender(inside=settings.webhooks_inside), Secrets(keys_of(settings))
        return cls(database, settings.public_url, outside, closing)

    async def send(self, subscription_id: str) -> SendResult:
        """Send what failed before and is due again, then what is new."""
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
        """None where nothing is sent any more. What signs is closed by the payload key in use, so
        that the one before can leave its file."""
        try:
            receiver = self._kept.receiver(subscription_id)
        except Unknown:
            return None
        if receiver.subscription.is_closed:
            return None
        anew: dict[str, str] = {}
        for name, kept in receiver.signing_keys.items():
            if not self._closing.is_closed(kept):
                with suppress(PayloadUnreadable):
                    anew[name] = self._closing.close(self._closing.open(kept))
        if anew:
            self._kept.keep_closed(subscription_id, anew)
        return replace(receiver, signing_keys={**receiver.signing_keys, **anew})

    def _new(self, receiver: Receiver) -> tuple[OrderedLines, set[str]]:
        """The next events for this receiver, and the cases of which something has not arrived."""
        subscription, reached = receiver.subscription, receiver.reached
        if reached >= self._order.last_told():  # as every second while nothing happens
            return OrderedLines((), reached), set()
        held_up = self._kept.held_up(subscription.id)
        if sum(held_up.values()) >= MOST_UNSENT:
            return OrderedLines((), reached), set(held_up)
        sight = self._records.sight_of_centre(subscription.province_id)
        wanted = HistoryFilter(visible_to=sight, tags=subscription.types)
        return self._order.seen(reached, wanted, AT_ONCE), set(held_up)

    async def _deliver(self, receiver: Receiver, line: OrderedLine) -> DeliveryResult:
        """Send one event and note what came of it."""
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
        """Whether whoever answers there holds this subscription's key, as only its receiver does."""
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
    """Whether this receiver is sent nothing further now, whatever waits."""
    if answer.said == GONE:
        return SendResult.OVER
    return SendResult.NOTHING if answer.rest(datetime.now(UTC)) else None

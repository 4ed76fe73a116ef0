"""A webhook receiver, written with the specification's own library."""

import asyncio
from collections.abc import Callable
from typing import Any

from fastapi import FastAPI
from standardwebhooks import Webhook, WebhookAsymmetric, WebhookVerificationError
from starlette.requests import Request
from starlette.responses import Response

from suyton.adapters.features.webhooks.sender import list_webhook_public_keys
from suyton.domain.features.webhooks.model import Subscription

Json = dict[str, Any]


class Receiver:
    """Stores the events that it accepts; ``choose_status`` sets its response, and 204 is success."""

    def __init__(self) -> None:
        self.taken: list[Json] = []
        self.seen: list[Json] = []
        self.choose_status: Callable[[Json], int] = lambda event: 204
        self.pause = 0.0
        self.retry_after = ""
        """What it asks for while it takes nothing (``Retry-After``)."""
        self.known: WebhookAsymmetric | Webhook | None = None
        self._came = asyncio.Event()
        self.app = FastAPI()
        self.app.add_route("/", self.handle_request, methods=["POST"])

    def trust_keys_of(self, subscription: Subscription) -> None:
        """Enter the endpoint's id and the keys that its page shows."""
        keys = list_webhook_public_keys(subscription, subscription.stage_since)
        self.known = WebhookAsymmetric(subscription.id, list(keys))

    async def handle_request(self, request: Request) -> Response:
        if self.known is None:
            return Response(status_code=401)
        if challenge := request.headers.get("webhook-challenge"):
            answer = self.known.endpoint_verification_response(challenge)
            return Response(status_code=204, headers={"webhook-challenge-response": answer})
        body = await request.body()
        try:
            event: Json = self.known.verify(body, dict(request.headers))
        except WebhookVerificationError:
            return Response(status_code=401)
        self.seen.append(event)
        await asyncio.sleep(self.pause)
        status = self.choose_status(event)
        if status == 204:
            self.taken.append(event)
            self._came.set()
        asks = {"retry-after": self.retry_after} if self.retry_after and status != 204 else {}
        return Response(status_code=status, headers=asks)

    async def wait_for_events(self, case: str, count: int) -> None:
        """Wait until it has taken so many events of a case."""
        while len({event["place"] for event in self.taken if event["case"] == case}) < count:
            self._came.clear()
            await self._came.wait()

    def check_order(self) -> None:
        """Of each case every event came after those before it; any may have come twice."""
        cases: dict[str, list[int]] = {}
        for event in self.taken:
            places = cases.setdefault(event["case"], [])
            if event["place"] not in places:
                places.append(event["place"])
        assert all(places == sorted(places) for places in cases.values()), cases

"""The activity that sends webhooks to a subscription's receiver."""

import asyncio
from datetime import timedelta

from temporalio import activity

from activities.at_length import BEAT
from suyton.ports import Courier, SendResult

SPELL = timedelta(minutes=10)
"""How long one activity runs. Each run adds a few events to the workflow's history."""

PAUSE = timedelta(seconds=1)
"""The polling interval while there is nothing to send."""


class SubscriptionActivities:
    def __init__(self, courier: Courier) -> None:
        self._courier = courier

    @activity.defn
    async def send_events(self, subscription_id: str) -> bool:
        """Send events for up to `SPELL`; return whether the subscription is still active."""
        now = asyncio.get_running_loop().time
        until = now() + SPELL.total_seconds()
        while now() < until and not activity.is_worker_shutdown():
            sent = await self._send_with_heartbeats(subscription_id)
            if sent is SendResult.OVER:
                return False
            if sent is SendResult.NOTHING:
                await asyncio.sleep(PAUSE.total_seconds())
        return True

    async def _send_with_heartbeats(self, subscription_id: str) -> SendResult:
        """Send the pending events, with heartbeats meanwhile."""
        sending = asyncio.ensure_future(self._courier.send(subscription_id))
        try:
            while not sending.done():
                activity.heartbeat()
                await asyncio.wait({sending}, timeout=BEAT.total_seconds())
        finally:
            sending.cancel()
        return sending.result()

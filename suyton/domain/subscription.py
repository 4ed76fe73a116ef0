"""A subscription: another system is sent word of what happens in a province, as webhooks.

Its administrators keep it. Word is sent once the receiver has shown that it holds the key, and
until it says that it wants no more (HTTP 410) or the subscription is ended. The messages follow
Standard Webhooks: thin, and signed for this one receiver.
"""

import re
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from enum import StrEnum
from typing import Annotated
from urllib.parse import urlsplit

from suyton.domain.authority import PROCESS, Role
from suyton.domain.errors import AddressUnfit
from suyton.domain.procedure import Act, Change, Procedure, Scopes, Step, make_step, row
from suyton.domain.request import LookedUp, Reason, Request
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.task import Task


class SubscriptionStage(StrEnum):
    NEW = "new"
    UNPROVED = "unproved"
    LIVE = "live"
    ENDED = "ended"


class SubscriptionAct(StrEnum):
    SUBSCRIBE = "subscribe"
    PROVE = "prove_receiver"
    CHANGE_KEY = "change_key"
    SEND_AGAIN = "send_again"
    END = "end_subscription"
    LEAVE = "leave_subscription"


_S = SubscriptionStage
_A = SubscriptionAct
_ADMINISTRATOR = (Role.ADMINISTRATOR,)
_BY_PROCESS = (Role.PROCESS,)
_GOES_ON = {_S.UNPROVED, _S.LIVE}

# fmt: off
PROCEDURE: Procedure[SubscriptionAct, SubscriptionStage] = Procedure(
    "subscription",
    (
        row(_A.SUBSCRIBE, {_S.NEW}, _S.UNPROVED, _ADMINISTRATOR, "administrator:subscription:begun"),
        row(_A.PROVE, {_S.UNPROVED}, _S.LIVE, _BY_PROCESS, "receiver:subscription:proved"),
        row(_A.CHANGE_KEY, _GOES_ON, None, _ADMINISTRATOR, "administrator:subscription:key_changed"),
        row(_A.SEND_AGAIN, _GOES_ON, None, _ADMINISTRATOR, "administrator:subscription:sent_again"),
        row(_A.END, _GOES_ON, _S.ENDED, _ADMINISTRATOR, "administrator:subscription:ended", True),
        row(_A.LEAVE, _GOES_ON, _S.ENDED, _BY_PROCESS, "receiver:subscription:left"),
    ),
    binds=True,
)
# fmt: on

BOTH_KEYS = timedelta(days=7)
"""So long a message bears the signature of the key before too: its receiver changes over in its own
time."""

RETRIES = (
    timedelta(seconds=5),
    timedelta(minutes=5),
    timedelta(minutes=30),
    timedelta(hours=2),
    timedelta(hours=5),
    timedelta(hours=10),
    timedelta(hours=14),
    timedelta(hours=20),
    timedelta(hours=24),
)
"""After each try that failed, as Standard Webhooks has it: three days in all."""

LONGEST_REST = RETRIES[-1]
"""A receiver may ask for a rest (``Retry-After``); one that asks for longer is tried after this."""


@dataclass(frozen=True)
class Subscription:
    id: str
    """The receiver's id in every signature, so that a message meant for one says nothing to another."""
    province_id: str
    name: str
    """Which system it is for."""
    address: str
    key: str
    """The public key that knows its messages (``whpk_…``); what signs is kept apart, and closed."""
    stage: SubscriptionStage
    stage_since: datetime
    key_before: str = ""
    both_until: datetime | None = None
    types: tuple[str, ...] = ()
    """The kinds of events that it is told of; empty for all."""
    revision: int = 0

    @property
    def chain(self) -> str:
        return f"subscription:{self.id}"

    @property
    def is_closed(self) -> bool:
        return self.stage is SubscriptionStage.ENDED

    def keys_at(self, at: datetime) -> tuple[str, ...]:
        """The keys by which messages are known now, the newest first."""
        both = self.both_until is not None and at < self.both_until
        return (self.key, self.key_before) if both else (self.key,)


@dataclass(frozen=True)
class OnSubscription(Request[Subscription]):
    """What an administrator does to a subscription."""

    procedure = PROCEDURE

    def scopes(self, case: Subscription) -> Scopes:
        return {Role.ADMINISTRATOR: case.province_id}


@dataclass(frozen=True)
class Subscribe(OnSubscription):
    """An administrator has another system told what happens in the province: events of these `types`, or
    all. Its receiver is first asked whether it holds the key, as Standard Webhooks verifies an endpoint."""

    name: str
    address: str
    types: tuple[str, ...] = ()
    fresh_key: Annotated[str, LookedUp] = ""
    signing_key: Annotated[str, LookedUp] = ""
    """What signs, as the register may keep it."""
    act = SubscriptionAct.SUBSCRIBE

    def on(self, case: Subscription, act: Act, rulebook: Rulebook) -> Change[Subscription]:
        check_address(self.address)
        after = replace(case, key=self.fresh_key)
        return Change(after, {"title": self.name, "address": self.address})

    def subscription(self, id_: str, province_id: str, at: datetime) -> Subscription:
        """Return the new subscription as it is before it begins."""
        stage = SubscriptionStage.NEW
        return Subscription(
            id_, province_id, self.name, self.address, "", stage, at, types=self.types
        )


@dataclass(frozen=True)
class ChangeKey(OnSubscription):
    """Messages are signed with a new key; for a week with the one before as well."""

    fresh_key: Annotated[str, LookedUp] = ""
    signing_key: Annotated[str, LookedUp] = ""
    act = SubscriptionAct.CHANGE_KEY

    def on(self, case: Subscription, act: Act, rulebook: Rulebook) -> Change[Subscription]:
        until = act.at + BOTH_KEYS
        after = replace(case, key=self.fresh_key, key_before=case.key, both_until=until)
        return Change(after, {"until": until.isoformat()})


@dataclass(frozen=True)
class SendAgain(OnSubscription):
    """Whatever has not arrived is tried again at once."""

    act = SubscriptionAct.SEND_AGAIN


@dataclass(frozen=True)
class EndSubscription(OnSubscription):
    """Nothing more is sent."""

    reason: Reason
    act = SubscriptionAct.END


REQUESTS: tuple[type[OnSubscription], ...] = (ChangeKey, SendAgain, EndSubscription)
"""Those on a subscription that there is."""


def enter_answer(case: Subscription, act: SubscriptionAct, at: datetime) -> Step[Subscription]:
    """Enter what the receiver itself does: it proves that it holds the key, or it leaves."""
    permission = PROCEDURE.permit(act, case.stage, PROCESS, {}, at)
    return make_step(case, case, permission, Act(f"{act}:{case.revision}", PROCESS, at), {})


def check_address(address: str) -> None:
    """Raises AddressUnfit for what is no web address, or one with a password in it."""
    try:
        parts = urlsplit(address)
        is_fit = parts.scheme in {"http", "https"} and parts.hostname and parts.port != 0
        is_fit = is_fit and not re.search(r"\s|^\.|\.\.", parts.hostname or "")
    except ValueError:
        is_fit = False
    if not is_fit or "@" in parts.netloc or not address.isascii() or not address.isprintable():
        raise AddressUnfit(given=address)


def awaited_tasks(case: Subscription, since: datetime) -> tuple[Task, ...]:
    """Once every try has failed the administrators see to it."""
    act, role = SubscriptionAct.SEND_AGAIN.value, Role.ADMINISTRATOR
    return (Task(case.chain, act, role, case.province_id, since, title=case.name),)

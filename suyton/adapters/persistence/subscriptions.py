"""Webhook subscriptions, their position in the audit log, and their undelivered events."""

from collections.abc import Collection, Mapping
from dataclasses import dataclass
from datetime import datetime, timedelta
from random import SystemRandom

from sqlalchemy import Delete, delete, func, select, update
from sqlalchemy.orm import Session, aliased

from suyton.adapters.persistence.audit_log import (
    NOBODY,
    append_entry,
    find_receipt_by_key,
    lock_chain,
    replace_tasks,
)
from suyton.adapters.persistence.audit_order import LAST_POSITION, OrderedEntry, PublicPositions
from suyton.adapters.persistence.mapping import from_row
from suyton.adapters.persistence.tables.subscriptions import SubscriptionRow, UnsentRow
from suyton.adapters.persistence.transactions import (
    Page,
    Queries,
    SortColumn,
    fetch_page,
    require_found,
)
from suyton.domain.audit import Receipt
from suyton.domain.authority import PROCESS
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.subscription import (
    MAX_RETRY_AFTER,
    PROCEDURE,
    RETRIES,
    ChangeKey,
    OnSubscription,
    SendAgain,
    Subscribe,
    Subscription,
    SubscriptionAct,
    awaited_tasks,
    enter_answer,
)

MOST_UNSENT = 1_000
"""The backlog limit per subscription. Beyond it, no new events are read until some are delivered.
"""


UNAVAILABLE_RESULTS = ("unreachable", "502", "503", "504")
"""Results that mean that the receiver is unavailable, not that it rejects the event."""

_JITTER = SystemRandom()
"""Adds jitter to retry delays, so that events that failed together are not retried together."""


@dataclass(frozen=True)
class Unsent(OrderedEntry):
    """An undelivered event: it failed, or is queued behind another of the same case."""

    tries: int = 0
    due_at: datetime | None = None
    """When it is retried; None once all attempts have failed."""
    answer: str = ""
    """The result of the last attempt: an HTTP status, or a word for why there was none."""


@dataclass(frozen=True)
class Receiver:
    """A subscription with the delivery state that the webhook sender needs."""

    subscription: Subscription
    reached: int
    """The public position up to which events were delivered or queued as unsent."""
    signing_keys: Mapping[str, str]
    """The encrypted private signing keys, by public key."""
    rests_until: datetime | None


class Subscriptions(Queries):
    """Stores webhook subscriptions. Repeating an idempotency key returns the same receipt."""

    def of_provinces(self, province_ids: Collection[str]) -> tuple[Subscription, ...]:
        """List the subscriptions of these provinces, the newest first, ended ones included."""
        row = SubscriptionRow
        found = self._list(select(row.state).where(row.province_id.in_(province_ids)))
        return tuple(sorted(found, key=lambda one: one.stage_since, reverse=True))

    def subscription(self, subscription_id: str) -> Subscription:
        found = select(SubscriptionRow.state).where(SubscriptionRow.id == subscription_id)
        return require_found(self._find(found), "subscription", subscription_id)

    def list_active_chains(self) -> tuple[str, ...]:
        """List the chains of the subscriptions that have not ended."""
        row = SubscriptionRow
        found = self._list(select(row.state).where(~row.is_closed))
        return tuple(one.chain for one in found)

    def receiver(self, subscription_id: str) -> Receiver:
        row = SubscriptionRow
        found = select(row.state, row.reached, row.signing_keys, row.rests_until)
        with self._transactions.read() as session:
            values = session.execute(found.where(row.id == subscription_id)).one_or_none()
            return Receiver(*require_found(values, "subscription", subscription_id))

    def do(
        self, case: Subscription, request: OnSubscription, key: str, at: datetime, rules: Rulebook
    ) -> Receipt:
        """Apply an act to the stored subscription, or to ``case`` if the act creates it."""
        request = request.with_content_sum()
        act = request.to_act(key, at)
        (tag,) = request.tags
        with self._transactions.write() as session:
            head = lock_chain(session, case.chain)
            if receipt := find_receipt_by_key(session, case.chain, tag, act):
                return receipt
            row = session.get(SubscriptionRow, case.id, with_for_update=True)
            step = request.step(row.state if row else case, act, rules)
            request.check_revision(head.length)
            if row is None:
                # The receiver gets only future events. Earlier ones are in the feed.
                last = session.scalar(LAST_POSITION) or 0
                reached = PublicPositions.read(session).told(last)
                row = SubscriptionRow(state=step.state, reached=reached, signing_keys={})
                challenge = Unsent(0, tag, at, case.chain, due_at=at)
                session.add_all((row, UnsentRow(subscription_id=case.id, **vars(challenge))))
            row.state = step.state
            if isinstance(request, Subscribe | ChangeKey):
                valid_keys = step.state.keys_at(at)
                still_valid = {
                    key: encrypted
                    for key, encrypted in row.signing_keys.items()
                    if key in valid_keys
                }
                row.signing_keys = {request.fresh_key: request.signing_key, **still_valid}
            if isinstance(request, SendAgain):
                row.rests_until = None
                theirs = update(UnsentRow).where(UnsentRow.subscription_id == case.id)
                session.execute(theirs.values(tries=0, due_at=at))
            replace_tasks(session, case.chain, ())
            return append_entry(session, head, step.entry, NOBODY)

    def answer(self, subscription_id: str, act: SubscriptionAct, at: datetime) -> None:
        """Record an act by the receiver: it proved that it has the key, or it unsubscribed."""
        with self._transactions.write() as session:
            head = lock_chain(session, f"subscription:{subscription_id}")
            row = session.get_one(SubscriptionRow, subscription_id, with_for_update=True)
            if act not in PROCEDURE.open_acts(row.state.stage, PROCESS, {}, at):
                return  # it was ended meanwhile, or this was entered before
            step = enter_answer(row.state, act, at)
            row.state = step.state
            session.execute(_delete_unsent(subscription_id, 0))
            append_entry(session, head, step.entry, NOBODY)

    def store_reencrypted_keys(self, subscription_id: str, reencrypted: Mapping[str, str]) -> None:
        """Store re-encrypted signing keys. A key that was created meanwhile stays as it is."""
        with self._transactions.write() as session:
            row = session.get_one(SubscriptionRow, subscription_id, with_for_update=True)
            stored = row.signing_keys.items()
            row.signing_keys = {
                name: reencrypted.get(name, encrypted) for name, encrypted in stored
            }

    # --- delivery -------------------------------------------------------------------------------

    def due(self, subscription_id: str, at: datetime) -> tuple[Unsent, ...]:
        """List the events that are due for a retry: the first undelivered one of each case."""
        before = aliased(UnsentRow)
        is_first = ~(
            select(before.place)
            .where(before.subscription_id == subscription_id, before.chain == UnsentRow.chain)
            .where(before.place < UnsentRow.place)
            .exists()
        )
        found = (
            select(UnsentRow)
            .where(UnsentRow.subscription_id == subscription_id, UnsentRow.due_at <= at, is_first)
            .order_by(UnsentRow.place)
        )
        return self._list_as(Unsent, found)

    def count_undelivered(self, subscription_id: str) -> Mapping[str, int]:
        """Count the undelivered events of each case."""
        theirs = select(UnsentRow.chain, func.count()).where(
            UnsentRow.subscription_id == subscription_id
        )
        return dict(self._list_rows(theirs.group_by(UnsentRow.chain)))

    def unsent(
        self, subscription_id: str, case: str = "", tag: str = "", cursor: str = "", limit: int = 50
    ) -> Page[Unsent]:
        """Return a page of undelivered events in order, optionally of one case or one tag."""
        filters = {UnsentRow.chain: case, UnsentRow.tag: tag}
        found = select(UnsentRow).where(
            UnsentRow.subscription_id == subscription_id,
            *(column == value for column, value in filters.items() if value),
        )
        with self._transactions.read() as session:
            page = fetch_page(session, found, (SortColumn(UnsentRow.place, int),), cursor, limit)
            return page.of(lambda row: from_row(row, Unsent))

    def record_delivery(self, subscription_id: str, place: int, at: datetime) -> None:
        """Record that the event at this position was delivered.

        The receiver is available again, so events that failed because it was not become due at
        once.
        """
        unavailable = UnsentRow.answer.in_(UNAVAILABLE_RESULTS), UnsentRow.due_at > at
        theirs = update(UnsentRow).where(UnsentRow.subscription_id == subscription_id, *unavailable)
        with self._transactions.write() as session:
            session.execute(_delete_unsent(subscription_id, place))
            session.execute(theirs.values(due_at=at))
            _advance_position(session, subscription_id, place)

    def record_failed_delivery(
        self,
        subscription_id: str,
        line: OrderedEntry,
        answer: str,
        at: datetime,
        rest: timedelta = timedelta(),
    ) -> None:
        """Record a failed delivery, and schedule its retry.

        Nothing is sent during the ``rest`` that the receiver asks for. After the last attempt, the
        administrators get a task.
        """
        rest = min(rest, MAX_RETRY_AFTER)
        with self._transactions.write() as session:
            row = _get_or_add_unsent(session, subscription_id, line, at)
            row.tries, row.answer = row.tries + 1, answer
            if rest:
                session.get_one(SubscriptionRow, subscription_id).rests_until = at + rest
            if row.tries > len(RETRIES):
                row.due_at = None
                subscription = session.get_one(SubscriptionRow, subscription_id).state
                replace_tasks(session, subscription.chain, awaited_tasks(subscription, at))
            else:
                row.due_at = at + max(RETRIES[row.tries - 1] * _JITTER.uniform(1, 1.1), rest)
            _advance_position(session, subscription_id, line.place)

    def queue_behind_earlier(self, subscription_id: str, line: OrderedEntry, at: datetime) -> None:
        """Queue an event behind an undelivered one of the same case."""
        with self._transactions.write() as session:
            _get_or_add_unsent(session, subscription_id, line, at)
            _advance_position(session, subscription_id, line.place)

    def passed(self, subscription_id: str, place: int) -> None:
        """Advance the subscription to ``place``, up to which there is nothing more to send."""
        with self._transactions.write() as session:
            _advance_position(session, subscription_id, place)


def _get_or_add_unsent(
    session: Session, subscription_id: str, line: OrderedEntry, at: datetime
) -> UnsentRow:
    row = session.get(UnsentRow, (subscription_id, line.place))
    if row is None:
        unsent = Unsent(line.place, line.tag, line.at, line.chain, due_at=at)
        row = UnsentRow(subscription_id=subscription_id, **vars(unsent))
        session.add(row)
    return row


def _delete_unsent(subscription_id: str, place: int) -> Delete:
    row = UnsentRow
    return delete(row).where(row.subscription_id == subscription_id, row.place == place)


def _advance_position(session: Session, subscription_id: str, place: int) -> None:
    row = SubscriptionRow
    moved = update(row).where(row.id == subscription_id, row.reached < place)
    session.execute(moved.values(reached=place))

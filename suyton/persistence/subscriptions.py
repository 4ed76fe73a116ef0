"""Subscriptions, up to which place each has been told of, and what did not arrive."""

from collections.abc import Collection, Mapping
from dataclasses import dataclass
from datetime import datetime, timedelta
from random import SystemRandom

from sqlalchemy import Delete, delete, func, select, update
from sqlalchemy.orm import Session, aliased

from suyton.domain.audit import Receipt
from suyton.domain.authority import PROCESS
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.subscription import (
    LONGEST_REST,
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
from suyton.persistence.book import (
    NOBODY,
    append_entry,
    find_receipt_by_key,
    lock_chain,
    replace_tasks,
)
from suyton.persistence.book_order import LAST_PLACE, OrderedLine, ToldPlaces
from suyton.persistence.mapping import from_row
from suyton.persistence.register_queries import require_found
from suyton.persistence.tables.subscriptions import SubscriptionRow, UnsentRow
from suyton.persistence.transactions import Page, Queries, SortColumn, fetch_page

MOST_UNSENT = 1_000
"""Of one subscription. Beyond it nothing new is read until its receiver takes some: it is away."""


AWAY = ("unreachable", "502", "503", "504")
"""Answers that say nothing of the event itself."""

_CHANCE = SystemRandom()
"""Waits are a little longer by chance: what failed together does not come back together."""


@dataclass(frozen=True)
class Unsent(OrderedLine):
    """An event that a receiver has not taken, or that waits behind one of the same case."""

    tries: int = 0
    due_at: datetime | None = None
    """When it is tried next; None once every try has failed."""
    answer: str = ""
    """What came of the last try: an HTTP status, or a word for why there was none."""


@dataclass(frozen=True)
class Receiver:
    """What the courier knows of a subscription besides what its administrators entered."""

    subscription: Subscription
    reached: int
    """Up to which place it was told, but for what is unsent."""
    signing_keys: Mapping[str, str]
    """What signs, closed, by the public key that goes with it."""
    rests_until: datetime | None


class Subscriptions(Queries):
    """Keeps who is told of events. The same key again does nothing and gives the same receipt."""

    def of_provinces(self, province_ids: Collection[str]) -> tuple[Subscription, ...]:
        """List the subscriptions of these provinces, the newest first, ended ones included."""
        row = SubscriptionRow
        found = self._list(select(row.state).where(row.province_id.in_(province_ids)))
        return tuple(sorted(found, key=lambda one: one.stage_since, reverse=True))

    def subscription(self, subscription_id: str) -> Subscription:
        found = select(SubscriptionRow.state).where(SubscriptionRow.id == subscription_id)
        return require_found(self._find(found), "subscription", subscription_id)

    def going_on(self) -> tuple[str, ...]:
        """The chain of each that has not ended."""
        row = SubscriptionRow
        found = self._list(select(row.state).where(~row.is_closed))
        return tuple(one.chain for one in found)

    def receiver(self, subscription_id: str) -> Receiver:
        row = SubscriptionRow
        found = select(row.state, row.reached, row.signing_keys, row.rests_until)
        with self._transactions.read() as session:
            kept = session.execute(found.where(row.id == subscription_id)).one_or_none()
            return Receiver(*require_found(kept, "subscription", subscription_id))

    def do(
        self, case: Subscription, request: OnSubscription, key: str, at: datetime, rules: Rulebook
    ) -> Receipt:
        """Do an act on a subscription as it is now, or on ``case`` where it begins by it."""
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
                # Its receiver hears of what happens from now on. What was before stands in the feed.
                last = session.scalar(LAST_PLACE) or 0
                reached = ToldPlaces.read(session).told(last)
                row = SubscriptionRow(state=step.state, reached=reached, signing_keys={})
                asked = Unsent(0, tag, at, case.chain, due_at=at)
                session.add_all((row, UnsentRow(subscription_id=case.id, **vars(asked))))
            row.state = step.state
            if isinstance(request, Subscribe | ChangeKey):
                sign = step.state.keys_at(at)
                kept = {key: closed for key, closed in row.signing_keys.items() if key in sign}
                row.signing_keys = {request.fresh_key: request.signing_key, **kept}
            if isinstance(request, SendAgain):
                row.rests_until = None
                theirs = update(UnsentRow).where(UnsentRow.subscription_id == case.id)
                session.execute(theirs.values(tries=0, due_at=at))
            replace_tasks(session, case.chain, ())
            return append_entry(session, head, step.entry, NOBODY)

    def answer(self, subscription_id: str, act: SubscriptionAct, at: datetime) -> None:
        """Enter what the receiver itself has done: it showed that it holds the key, or it left."""
        with self._transactions.write() as session:
            head = lock_chain(session, f"subscription:{subscription_id}")
            row = session.get_one(SubscriptionRow, subscription_id, with_for_update=True)
            if act not in PROCEDURE.open_acts(row.state.stage, PROCESS, {}, at):
                return  # it was ended meanwhile, or this was entered before
            step = enter_answer(row.state, act, at)
            row.state = step.state
            session.execute(_one(subscription_id, 0))
            append_entry(session, head, step.entry, NOBODY)

    def keep_closed(self, subscription_id: str, anew: Mapping[str, str]) -> None:
        """Keep signing keys that were closed anew. One that was made meanwhile stays as it is."""
        with self._transactions.write() as session:
            row = session.get_one(SubscriptionRow, subscription_id, with_for_update=True)
            kept = row.signing_keys.items()
            row.signing_keys = {name: anew.get(name, closed) for name, closed in kept}

    # --- what is sent ---------------------------------------------------------------------------

    def due(self, subscription_id: str, at: datetime) -> tuple[Unsent, ...]:
        """List the events to be sent again by now: of each case the first that has not arrived."""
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

    def held_up(self, subscription_id: str) -> Mapping[str, int]:
        """The cases of which something has not arrived, each with how much."""
        theirs = select(UnsentRow.chain, func.count()).where(
            UnsentRow.subscription_id == subscription_id
        )
        return dict(self._list_rows(theirs.group_by(UnsentRow.chain)))

    def unsent(
        self, subscription_id: str, case: str = "", tag: str = "", cursor: str = "", limit: int = 50
    ) -> Page[Unsent]:
        """List the events that have not arrived, in order; of one case or one type where that is
        asked for."""
        asked = {UnsentRow.chain: case, UnsentRow.tag: tag}
        found = select(UnsentRow).where(
            UnsentRow.subscription_id == subscription_id,
            *(column == value for column, value in asked.items() if value),
        )
        with self._transactions.read() as session:
            page = fetch_page(session, found, (SortColumn(UnsentRow.place, int),), cursor, limit)
            return page.of(lambda row: from_row(row, Unsent))

    def arrived(self, subscription_id: str, place: int, at: datetime) -> None:
        """The receiver has taken the event of this place. So it is there again, and whatever failed
        because it was away need not wait longer."""
        away = UnsentRow.answer.in_(AWAY), UnsentRow.due_at > at
        theirs = update(UnsentRow).where(UnsentRow.subscription_id == subscription_id, *away)
        with self._transactions.write() as session:
            session.execute(_one(subscription_id, place))
            session.execute(theirs.values(due_at=at))
            _pass(session, subscription_id, place)

    def not_arrived(
        self,
        subscription_id: str,
        line: OrderedLine,
        answer: str,
        at: datetime,
        rest: timedelta = timedelta(),
    ) -> None:
        """Try again later, and nothing at all within the ``rest`` that the receiver asks for; after
        the last time the administrators are told."""
        rest = min(rest, LONGEST_REST)
        with self._transactions.write() as session:
            row = _keep_unsent(session, subscription_id, line, at)
            row.tries, row.answer = row.tries + 1, answer
            if rest:
                session.get_one(SubscriptionRow, subscription_id).rests_until = at + rest
            if row.tries > len(RETRIES):
                row.due_at = None
                subscription = session.get_one(SubscriptionRow, subscription_id).state
                replace_tasks(session, subscription.chain, awaited_tasks(subscription, at))
            else:
                row.due_at = at + max(RETRIES[row.tries - 1] * _CHANCE.uniform(1, 1.1), rest)
            _pass(session, subscription_id, line.place)

    def keep_back(self, subscription_id: str, line: OrderedLine, at: datetime) -> None:
        """An earlier event of the same case has not arrived: this one waits behind it."""
        with self._transactions.write() as session:
            _keep_unsent(session, subscription_id, line, at)
            _pass(session, subscription_id, line.place)

    def passed(self, subscription_id: str, place: int) -> None:
        """Note that there is nothing more for this receiver up to ``place``."""
        with self._transactions.write() as session:
            _pass(session, subscription_id, place)


def _keep_unsent(
    session: Session, subscription_id: str, line: OrderedLine, at: datetime
) -> UnsentRow:
    row = session.get(UnsentRow, (subscription_id, line.place))
    if row is None:
        kept = Unsent(line.place, line.tag, line.at, line.chain, due_at=at)
        row = UnsentRow(subscription_id=subscription_id, **vars(kept))
        session.add(row)
    return row


def _one(subscription_id: str, place: int) -> Delete:
    row = UnsentRow
    return delete(row).where(row.subscription_id == subscription_id, row.place == place)


def _pass(session: Session, subscription_id: str, place: int) -> None:
    row = SubscriptionRow
    moved = update(row).where(row.id == subscription_id, row.reached < place)
    session.execute(moved.values(reached=place))

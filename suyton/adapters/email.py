"""E-mail users their due tasks, their other tasks and news of their cases.

For each topic a user chooses at once, in the morning or never. Nothing is sent on non-working days.
An e-mail names cases and links to the service. It never contains a paper, a secret or free text
about a case, because others may read the mailbox.
"""

import smtplib
import ssl
from collections import Counter
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import UTC, date, datetime, timedelta
from email import policy
from email.message import EmailMessage
from email.utils import format_datetime
from functools import cache, cached_property, partial
from typing import Self, cast
from urllib.parse import unquote, urlsplit

from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.letters import KEPT, Letter
from suyton.adapters.persistence.transactions import read_all
from suyton.adapters.rules import RulePacks
from suyton.domain.audit import sum_of
from suyton.domain.authority import Actor
from suyton.domain.calendar import is_working_day
from suyton.domain.letters import ADDRESS, LetterTopic, MailWish, Rhythm
from suyton.domain.task import Task
from suyton.ports import PostAway
from suyton.settings import Settings
from suyton.wording import Wording

MAX_ITEMS_PER_TOPIC = 20
"""How many items an e-mail lists per topic; the rest are only counted."""
SOON = timedelta(days=3)
PATIENCE_SECONDS = 30
PLAIN = policy.SMTP.clone(cte_type="7bit")
"""7-bit encoding, which also passes servers without 8BITMIME."""
FREE_TEXT_FACTS = frozenset({"reason", "question", "answer"})
"""The facts of a notice that hold free text, which e-mails leave out."""


@dataclass(frozen=True)
class SmtpServer:
    """An SMTP server, given as `smtp://user:password@host:587` or `smtps://…`."""

    url: str
    sender: str

    def send(self, letter: EmailMessage) -> None:
        """Send one e-mail.

        SMTPRecipientsRefused and SMTPDataError concern only this e-mail; other errors affect all.
        """
        parts = urlsplit(self.url)
        host, port, trusted = parts.hostname or "", parts.port or 0, ssl.create_default_context()
        with (
            smtplib.SMTP_SSL(host, port, timeout=PATIENCE_SECONDS, context=trusted)
            if parts.scheme == "smtps"
            else smtplib.SMTP(host, port, timeout=PATIENCE_SECONDS)
        ) as server:
            server.ehlo()
            if parts.scheme == "smtp" and (parts.username or server.has_extn("starttls")):
                # Never send a password in clear text: this fails if the server lacks TLS.
                server.starttls(context=trusted)
            if parts.username:
                server.login(unquote(parts.username), unquote(parts.password or ""))
            server.send_message(letter)


def _short_hash(*parts: object) -> str:
    return sum_of(*parts)[:16]


def _task_id(part: LetterTopic, task: Task) -> str:
    """Hash a task, so that it counts as new if it recurs, gets a new deadline or becomes due."""
    return _short_hash(part, task.subject, task.act, task.scope_id, task.since, task.until)


class SmtpMailer:
    """Composes, sends and records e-mails. Without an SMTP server they only appear on users' pages."""

    def __init__(
        self, database: Database, public_url: str = "", mailbox: SmtpServer | None = None, overlay: str = ""
    ) -> None:
        """Take as `overlay` the province's rules file, which may have its own calendar."""
        self._overlay = overlay
        self._database = database
        self._wording = Wording.load()
        self._at = public_url
        self._mailbox = mailbox

    @classmethod
    def of(cls, settings: Settings, database: Database) -> Self:
        """Build the mailer from the settings."""
        mailbox = SmtpServer(settings.smtp_url, settings.mail_from) if settings.smtp_url else None
        return cls(database, settings.public_url, mailbox, settings.province_overlay)

    def deliver(self, day: date) -> int:
        """Send this day's morning e-mails and return their number; raises PostAway."""
        return self._deliver(Rhythm.MORNING, day)

    def hurry(self, day: date) -> int:
        """Retry deferred e-mails, send the immediate ones, and return their number.

        Raises PostAway.
        """
        sent = 0
        for letter, wish in self._database.letters.put_off(day):
            again = self._send_email(letter, wish)
            self._database.letters.note(again)
            sent += not again.is_put_off
        return sent + self._deliver(Rhythm.AT_ONCE, day)

    def _deliver(self, rhythm: Rhythm, day: date) -> int:
        sent, database = 0, self._database
        is_open = cache(partial(self._is_working_day, day))
        for wish in database.letters.wanted(rhythm):
            if not is_open(database.people.person(wish.account_id).province_id):
                continue
            before = self._database.letters.written(wish.account_id)
            of_the_day = {one.rhythm for one in before if one.day == day}
            if rhythm is Rhythm.MORNING and rhythm in of_the_day:
                continue
            if letter := self._compose_email(wish, rhythm, day, before):
                self._database.letters.note(self._send_email(letter, wish))
                sent += 1
        return sent

    @cached_property
    def _packs(self) -> RulePacks:
        return RulePacks.load(overlay=self._overlay)

    def _is_working_day(self, day: date, province_id: str) -> bool:
        """Check the day against the current calendar, including the province's own days."""
        own = self._database.rulebooks.own(self._database.records.province(province_id).id)
        days = self._packs.calendar.with_own(own.days)
        rulebook = self._packs.packs()[-1]
        return is_working_day(day, replace(rulebook, days_off=days.days_off, days_worked=days.days_worked))

    def _compose_email(self, wish: MailWish, rhythm: Rhythm, day: date, before: Sequence[Letter]) -> Letter | None:
        """Compose a user's e-mail, or return None if there is nothing to report."""
        now = datetime.now(UTC)
        # An e-mail that was still deferred at the end of its day never arrived.
        arrived = [one for one in before if one.day == day or not one.is_put_off]
        reported = {id_ for one in arrived for id_ in one.reported or ()}
        older = (one.text.splitlines() for one in arrived if one.reported is None)
        known_by_text = Counter(line.removeprefix("- ") for lines in older for line in lines)
        person = self._database.accounts.actor(wish.account_id)

        def unreported(part: LetterTopic, items: Mapping[str, str]) -> Iterator[str]:
            """Yield the ids to report: every task in the morning, anything else once."""
            is_daily = rhythm is Rhythm.MORNING and part is not LetterTopic.NEWS
            for id_, line in items.items():
                if is_daily or (id_ not in reported and known_by_text[line] <= 0):
                    yield id_
                elif id_ not in reported:
                    known_by_text[line] -= 1

        news = dict(self._collect_topics(wish, person, wish.of(rhythm), now))
        ids = {part: [*unreported(part, items)] for part, items in news.items()}
        parts = {part: [news[part][id_] for id_ in new] for part, new in ids.items()}
        if not any(parts.values()):
            return None
        text = "\n".join(self._lines(wish, person.name, parts))
        first, lines = next((part, lines) for part, lines in parts.items() if lines)
        subject = self._wording.say(wish.language, f"mail.subject_{first}", count=len(lines))
        every = tuple(id_ for new in ids.values() for id_ in new)
        return Letter(person.account_id, day, subject, text, now, rhythm, reported=every)

    def _collect_topics(
        self, wish: MailWish, person: Actor, topics: Collection[LetterTopic], now: datetime
    ) -> Iterator[tuple[LetterTopic, dict[str, str]]]:
        """Yield each wanted topic with its lines of text, keyed by the id of the task or notice."""
        records, say = self._database.records, partial(self._wording.say, wish.language)
        todos = [one.task for one in records.todos(person, now) if not one.agencies]
        soon = {one for one in todos if one.until and one.until < now + SOON}
        if LetterTopic.DUE in topics:
            due = {
                _task_id(LetterTopic.DUE, one): say(
                    "mail.by", act=self._act(wish, one), title=one.title, until=one.until
                )
                for one in todos
                if one in soon
            }
            yield LetterTopic.DUE, due
        if LetterTopic.WAITING in topics:
            waiting = {
                _task_id(LetterTopic.WAITING, one): say(
                    "mail.until", act=self._act(wish, one), title=one.title, until=one.until
                )
                if one.until
                else f"{self._act(wish, one)}: {one.title}"
                for one in todos
                if one not in soon or LetterTopic.DUE not in topics
                if wish.waiting is Rhythm.MORNING or one.since > wish.chosen_at
            }
            yield LetterTopic.WAITING, waiting
        if LetterTopic.NEWS in topics:
            since = max(wish.chosen_at, now - KEPT)
            notices = read_all(partial(records.notices, person, now, since=since))
            news = {
                _short_hash(one.key): say(f"notice.{one.code}", **self._redact_free_text(wish, one.told))
                for one in notices
            }
            yield LetterTopic.NEWS, news

    def _lines(self, wish: MailWish, name: str, parts: Mapping[LetterTopic, Sequence[str]]) -> Iterator[str]:
        say = partial(self._wording.say, wish.language)
        yield say("mail.greeting", name=name)
        for part, lines in parts.items():
            if lines:
                yield from ("", say(f"mail.{part}"), *(f"- {one}" for one in lines[:MAX_ITEMS_PER_TOPIC]))
            if len(lines) > MAX_ITEMS_PER_TOPIC:
                yield say("mail.more", count=len(lines) - MAX_ITEMS_PER_TOPIC)
        yield from ("", say("mail.open", address=f"{self._at}/tasks"))
        yield say("mail.change", address=f"{self._at}/account")

    def _act(self, wish: MailWish, one: Task) -> str:
        short = self._wording.term(wish.language, "todo", one.act)
        return short if short != one.act else self._wording.term(wish.language, "act", one.act)

    def _redact_free_text(self, wish: MailWish, facts: Mapping[str, str]) -> Mapping[str, str]:
        inside = self._wording.say(wish.language, "mail.inside")
        return {name: inside if name in FREE_TEXT_FACTS else value for name, value in facts.items()}

    def _send_email(self, letter: Letter, wish: MailWish) -> Letter:
        if self._mailbox is None:
            return letter
        if not ADDRESS.fullmatch(wish.address):
            return replace(letter, refusal="553 mailbox name not allowed")
        message = EmailMessage(PLAIN)
        message["From"], message["To"] = self._mailbox.sender, wish.address
        message["Subject"], message["Date"] = letter.subject, format_datetime(letter.sent_at)
        # A stable Message-ID, so that an e-mail that is sent twice is shown once.
        host, text = urlsplit(self._at).hostname, _short_hash(letter.text, letter.reported)
        message["Message-ID"] = f"<{letter.day}.{text}.{letter.account_id}@{host}>"
        message["Auto-Submitted"] = "auto-generated"
        message.set_content(letter.text)
        try:
            self._mailbox.send(message)
        except smtplib.SMTPRecipientsRefused as refused:
            (code, reply), *_ = refused.recipients.values()
        except smtplib.SMTPDataError as refused:
            code, reply = refused.smtp_code, cast(bytes, refused.smtp_error)
        except (smtplib.SMTPException, OSError) as error:
            raise PostAway(type(error).__name__) from error
        else:
            return replace(letter, refusal="")
        return replace(letter, refusal=f"{code} {reply.decode(errors='replace')}")

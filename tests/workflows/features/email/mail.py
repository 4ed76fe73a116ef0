"""Notify somebody by e-mail, and keep what the mail server receives."""

from dataclasses import dataclass, field
from datetime import UTC, datetime
from email import message_from_bytes, policy
from email.message import EmailMessage

from aiosmtpd.smtp import SMTP, Envelope, Session

from suyton.adapters.persistence.database import Database
from suyton.domain.email_preferences import EmailPreferences
from suyton.domain.roles_and_permissions import Role
from suyton.ports import Notice

PUBLIC = "https://thidua.example.vn"
UNIT = "ban-dan-toc"
LONG_AGO = datetime(2026, 1, 1, tzinfo=UTC)


@dataclass
class Received:
    """An SMTP handler that stores what arrives, and refuses some addresses as their names say."""

    letters: list[EmailMessage] = field(default_factory=list)
    seen: set[str] = field(default_factory=set)
    refusals: dict[str, str] = field(default_factory=dict)

    async def handle_RCPT(  # noqa: N802 (aiosmtpd's name)
        self, server: SMTP, session: Session, envelope: Envelope, address: str, _: list[str]
    ) -> str:
        if address.startswith("gone"):
            return "550 no such mailbox"
        if refusal := self.refusals.get(address):
            return refusal
        if address.startswith("grey") and address not in self.seen:
            self.seen.add(address)
            return "450 4.2.0 greylisted"
        envelope.rcpt_tos.append(address)
        return "250 OK"

    async def handle_DATA(self, server: SMTP, session: Session, envelope: Envelope) -> str:  # noqa: N802
        if envelope.rcpt_tos[0].startswith("full"):
            return "552 5.2.2 mailbox full"
        content = envelope.original_content or b""
        assert content.isascii(), "not every server takes 8BITMIME"
        message = message_from_bytes(content, policy=policy.default)
        assert isinstance(message, EmailMessage)
        self.letters.append(message)
        return "250 OK"


def opt_in_and_notify(database: Database, login: str, address: str) -> None:
    """Opt somebody in to e-mails, and give them a notice that contains a reason."""
    database.emails.save_preferences(EmailPreferences(login, address, "vi", LONG_AGO))
    facts = {"unit": "Ban Dân tộc", "award": "provincial_emulation_flag", "reason": "bí mật"}
    notice = Notice(
        key=f"n-{login}", role=Role.UNIT_OFFICER, scope_id=login, subject="nomination:x", code="nomination_withdrawn",
        at=datetime.now(UTC), facts=facts,
    )  # fmt: skip
    database.cases.notify(notice)

"""E-mail preferences: for each of three topics, at once, in a morning digest, or never."""

import re
from dataclasses import dataclass
from datetime import datetime
from enum import StrEnum
from typing import Literal

_ATOM = r"[\w!#$%&'*+/=?^`{|}~-]+"
EMAIL_ADDRESS_PATTERN = re.compile(
    rf"(?=.{{6,254}}$)(?=[^@]{{1,64}}@){_ATOM}(\.{_ATOM})*@([a-z\d]([a-z\d-]*[a-z\d])?\.)+[a-z\d-]{{2,63}}",
    re.ASCII | re.IGNORECASE,
)
"""An e-mail address that every mail server accepts (RFC 5321)."""


class EmailFrequency(StrEnum):
    AT_ONCE = "at_once"
    MORNING = "morning"
    NEVER = "never"


class EmailTopic(StrEnum):
    """The topics of an e-mail, in the order of its sections."""

    DUE = "due"
    """Tasks due within three days."""
    WAITING = "waiting"
    """The user's other open tasks."""
    NEWS = "news"
    """Updates on the user's cases, and other notifications."""


@dataclass(frozen=True)
class EmailPreferences:
    """A user's e-mail address, language and frequency per topic. Nothing from before `chosen_at` is sent."""

    account_id: str
    address: str
    """The e-mail address."""
    language: Literal["vi", "en"]
    chosen_at: datetime
    due: EmailFrequency = EmailFrequency.MORNING
    waiting: EmailFrequency = EmailFrequency.MORNING
    news: EmailFrequency = EmailFrequency.MORNING

    def list_topics_sent_at(self, frequency: EmailFrequency) -> frozenset[EmailTopic]:
        return frozenset(topic for topic in EmailTopic if getattr(self, topic.value) is frequency)

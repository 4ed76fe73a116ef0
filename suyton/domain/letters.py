"""E-mail preferences: for each of three topics, at once, in a morning digest, or never."""

import re
from dataclasses import dataclass
from datetime import datetime
from enum import StrEnum
from typing import Literal

_ATOM = r"[\w!#$%&'*+/=?^`{|}~-]+"
ADDRESS = re.compile(
    rf"(?=.{{6,254}}$)(?=[^@]{{1,64}}@){_ATOM}(\.{_ATOM})*@([a-z\d]([a-z\d-]*[a-z\d])?\.)+[a-z\d-]{{2,63}}",
    re.ASCII | re.IGNORECASE,
)
"""An e-mail address that every mail server accepts (RFC 5321)."""


class Rhythm(StrEnum):
    AT_ONCE = "at_once"
    MORNING = "morning"
    NEVER = "never"


class LetterTopic(StrEnum):
    """The topics of an e-mail, in the order of its sections."""

    DUE = "due"
    """Tasks due within three days."""
    WAITING = "waiting"
    """The user's other open tasks."""
    NEWS = "news"
    """Updates on the user's cases, and other notifications."""


@dataclass(frozen=True)
class MailWish:
    """A user's e-mail address, language and frequency for each topic.

    Notifications from before `chosen_at` are not e-mailed.
    """

    account_id: str
    address: str
    language: Literal["vi", "en"]
    chosen_at: datetime
    due: Rhythm = Rhythm.MORNING
    waiting: Rhythm = Rhythm.MORNING
    news: Rhythm = Rhythm.MORNING

    def of(self, rhythm: Rhythm) -> frozenset[LetterTopic]:
        """List the topics that the user wants e-mailed at this frequency."""
        return frozenset(one for one in LetterTopic if getattr(self, one.value) is rhythm)

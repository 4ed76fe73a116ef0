"""The Protocol for sending e-mail."""

from datetime import date
from typing import Protocol


class PostAway(Exception):
    """E-mail cannot be sent now; the call is retried."""


class Post(Protocol):
    """Sends users e-mail about their tasks and notices."""

    def deliver(self, day: date) -> int:
        """Send the day's e-mails and return how many were sent. A second call sends only what is left."""
        ...

    def hurry(self, day: date) -> int:
        """E-mail each new task or notice once to the users who want it immediately."""
        ...

"""The Protocol for sending e-mail."""

from datetime import date
from typing import Protocol


class PostAway(Exception):
    """E-mail cannot be sent now; the call is retried."""


class Post(Protocol):
    """Sends users e-mail about their tasks and notices."""

    def deliver(self, day: date) -> int:
        """Send the day's morning e-mail to everyone who opted in, and return how many were sent.

        A second call for the same day sends only what has not gone out. Raises `PostAway`.
        """
        ...

    def hurry(self, day: date) -> int:
        """E-mail each new item once to those who want it immediately; raises `PostAway`."""
        ...

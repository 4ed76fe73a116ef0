"""Activities that e-mail users their tasks and notices."""

from datetime import date

from temporalio import activity

from activities.long_running import Thread
from suyton.ports import Post


class LetterActivities:
    """The activities that e-mail users their tasks and notices, each morning or immediately."""

    def __init__(self, post: Post) -> None:
        self._post = post
        self._thread = Thread("letters")

    @activity.defn
    async def send_letters(self, day: str) -> int:
        """Send the morning e-mails and return their number. A retry skips those already sent."""
        return await self._thread.run(self._post.deliver, date.fromisoformat(day))

    @activity.defn
    async def send_news(self, day: str) -> int:
        """Send the immediate e-mails and return their number. A retry skips those already sent."""
        return await self._thread.run(self._post.hurry, date.fromisoformat(day))

"""Looking at what people hand in: pictures and words of its pages, made in a process of its own.

Nothing of the file itself reaches a reader's browser, where it might do something.
"""

import json
import time
from functools import lru_cache
from io import BytesIO

from PIL import Image

from suyton.documents.confined import ConfinedProcess
from suyton.documents.page_pictures import PAPERS_KEPT, PageWords
from suyton.documents.uploads.seeing import PAGES_AT_MOST
from suyton.domain.documents import MEDIA_TYPES
from suyton.domain.errors import FileTooHard
from suyton.ports import DocumentStore

PICTURED = frozenset(MEDIA_TYPES[kind] for kind in ("pdf", "png", "jpg"))
"""Media types whose pages can be shown."""
REST_SECONDS = 600
"""One file that takes all the time it is given must not take everybody's, page by page."""


class Leafing:
    """Leafs through files in the store; what was seen lately is kept."""

    def __init__(self, store: DocumentStore) -> None:
        self._store = store
        self._confined = ConfinedProcess()
        self._rests: dict[str, float] = {}
        """Files that were too hard to read, and until when they are not tried again."""
        self.words = lru_cache(PAPERS_KEPT)(self._words)
        self.picture = lru_cache(PAPERS_KEPT)(self._picture)
        self.photo = lru_cache(PAPERS_KEPT)(self._photo)

    def _words(self, sha256: str) -> tuple[PageWords, ...]:
        """The first pages in words; a scan has none.

        Raises: as :meth:`Confined.run` and the store's ``open`` do.
        """
        return tuple(PageWords(*page) for page in json.loads(self._seen(sha256, 0)))

    def _picture(self, sha256: str, page: int) -> bytes:
        """A page as PNG, the first being 1; empty where the file has no such page to show."""
        return self._seen(sha256, page) if 1 <= page <= PAGES_AT_MOST else b""

    def _photo(self, sha256: str) -> bytes:
        """A photo as a small JPEG, without what its camera noted in it, such as the place."""
        small = BytesIO()
        with Image.open(BytesIO(self._seen(sha256, 1))) as drawn:
            drawn.convert("RGB").save(small, "JPEG")
        return small.getvalue()

    def _seen(self, sha256: str, page: int) -> bytes:
        if time.monotonic() < self._rests.get(sha256, 0):
            raise FileTooHard()
        with self._store.open(sha256) as content:
            given = content.read()
        try:
            return self._confined.run("suyton.documents.uploads.seeing", str(page), given=given)
        except FileTooHard:
            self._rests[sha256] = time.monotonic() + REST_SECONDS
            raise

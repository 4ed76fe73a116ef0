"""Page previews (images and text) of uploaded files, rendered in a sandboxed subprocess.

A preview never sends the untrusted file itself to the browser.
"""

import json
import time
from functools import lru_cache
from io import BytesIO

from PIL import Image

from suyton.adapters.documents.page_pictures import PAPERS_KEPT, PageWords
from suyton.adapters.documents.sandbox import ConfinedProcess
from suyton.adapters.documents.uploads.preview_process import PAGES_AT_MOST
from suyton.domain.documents import MEDIA_TYPES
from suyton.domain.errors import FileTooHard
from suyton.ports import DocumentStore

PICTURED = frozenset(MEDIA_TYPES[kind] for kind in ("pdf", "png", "jpg"))
"""Media types that can be previewed."""
REST_SECONDS = 600
"""Cooldown after a file hits the limits, so that it cannot block the sandbox page by page."""


class PagePreviews:
    """Renders and caches page previews of stored files."""

    def __init__(self, store: DocumentStore) -> None:
        self._store = store
        self._confined = ConfinedProcess()
        self._rests: dict[str, float] = {}
        """Maps the hash of a file that hit the limits to the time when it may be retried."""
        self.words = lru_cache(PAPERS_KEPT)(self._words)
        self.picture = lru_cache(PAPERS_KEPT)(self._picture)
        self.photo = lru_cache(PAPERS_KEPT)(self._photo)

    def _words(self, sha256: str) -> tuple[PageWords, ...]:
        """Extract the text of the first pages, which is empty for a scan.

        Raises the errors of :meth:`ConfinedProcess.run` and of the store's ``open``.
        """
        return tuple(PageWords(*page) for page in json.loads(self._seen(sha256, 0)))

    def _picture(self, sha256: str, page: int) -> bytes:
        """Render a page (counted from 1) as PNG; empty if it is absent or beyond the limit."""
        return self._seen(sha256, page) if 1 <= page <= PAGES_AT_MOST else b""

    def _photo(self, sha256: str) -> bytes:
        """Render a photo as a small JPEG without camera metadata, such as the location."""
        small = BytesIO()
        with Image.open(BytesIO(self._seen(sha256, 1))) as image:
            image.convert("RGB").save(small, "JPEG")
        return small.getvalue()

    def _seen(self, sha256: str, page: int) -> bytes:
        if time.monotonic() < self._rests.get(sha256, 0):
            raise FileTooHard()
        with self._store.open(sha256) as content:
            given = content.read()
        try:
            return self._confined.run(
                "suyton.adapters.documents.uploads.preview_process", str(page), given=given
            )
        except FileTooHard:
            self._rests[sha256] = time.monotonic() + REST_SECONDS
            raise

"""Page previews (images and text) of uploaded files, rendered in a sandboxed subprocess.

A preview never sends the untrusted file itself to the browser.
"""

import json
import time
from functools import lru_cache
from io import BytesIO

from PIL import Image

from suyton.adapters.documents.page_pictures import PREVIEW_CACHE_SIZE, PageText
from suyton.adapters.documents.uploads.preview_process import PAGES_AT_MOST
from suyton.adapters.sandbox import SandboxedProcess
from suyton.domain.documents import MEDIA_TYPES
from suyton.domain.errors import FileTooHard
from suyton.ports import DocumentStore

PREVIEWABLE_MEDIA_TYPES = frozenset(MEDIA_TYPES[kind] for kind in ("pdf", "png", "jpg"))
"""Media types that can be previewed."""
COOLDOWN_SECONDS = 600
"""Cooldown after a file hits the limits, so that it cannot block the sandbox page by page."""


class PagePreviews:
    """Renders and caches page previews of stored files."""

    def __init__(self, store: DocumentStore) -> None:
        self._store = store
        self._confined = SandboxedProcess()
        self._retry_after: dict[str, float] = {}
        """Maps the hash of a file that hit the limits to the time when it may be retried."""
        self.words = lru_cache(PREVIEW_CACHE_SIZE)(self._words)
        self.picture = lru_cache(PREVIEW_CACHE_SIZE)(self._picture)
        self.photo = lru_cache(PREVIEW_CACHE_SIZE)(self._photo)

    def _words(self, sha256: str) -> tuple[PageText, ...]:
        """Extract the text of the first pages, which is empty for a scan.

        Raises the errors of :meth:`SandboxedProcess.run` and of the store's ``open``.
        """
        return tuple(PageText(*page) for page in json.loads(self._run_preview(sha256, 0)))

    def _picture(self, sha256: str, page: int) -> bytes:
        """Render a page (counted from 1) as PNG; empty if it is absent or beyond the limit."""
        return self._run_preview(sha256, page) if 1 <= page <= PAGES_AT_MOST else b""

    def _photo(self, sha256: str) -> bytes:
        """Render a photo as a small JPEG without camera metadata, such as the location."""
        small = BytesIO()
        with Image.open(BytesIO(self._run_preview(sha256, 1))) as image:
            image.convert("RGB").save(small, "JPEG")
        return small.getvalue()

    def _run_preview(self, sha256: str, page: int) -> bytes:
        if time.monotonic() < self._retry_after.get(sha256, 0):
            raise FileTooHard()
        with self._store.open(sha256) as content:
            given = content.read()
        try:
            return self._confined.run(
                "suyton.adapters.documents.uploads.preview_process", str(page), given=given
            )
        except FileTooHard:
            self._retry_after[sha256] = time.monotonic() + COOLDOWN_SECONDS
            raise

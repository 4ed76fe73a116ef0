"""Renders the appearance of a PDF form field: text, a signature image or a seal image.

Typst renders it with the paper's fonts, and it is imported into the PDF as a form XObject. Under
Decree 30/2020/NĐ-CP, Annex I, a person's signature is blue and sits between the post and the name;
the office's seal is red, has its real size, and covers the signature's left third.
"""

import json
import struct
import threading
from datetime import datetime
from pathlib import Path
from typing import Any

import typst

from suyton.adapters.documents.font_loading import load_fonts
from suyton.domain.errors import PictureDamaged, PictureTooLarge
from suyton.domain.working_days import HANOI

TEXT_POINTS = 13
"""The font size of the number and the date."""
PERSON_POINTS = 10
"""The font size of a signature without an image."""
OFFICE_POINTS = 8
"""The font size of a seal without an image."""

SEAL_TEXT_SHARE = 2 / 3
"""The fraction of the seal's field that does not overlap the signature's field."""

MAX_PIXELS = 16_000_000
"""A seal scanned at 1,200 dpi has 3 million pixels; rendering needs 4 bytes or more for each."""
_PNG_HEADER = struct.Struct(">12x4sII")

_TEMPLATE = Path(__file__).with_name("appearance.typ")

Size = tuple[float, float]
"""Width and height in millimetres."""


class AppearanceRenderer:
    """Renders field appearances as small PDFs. Thread-safe: a lock serializes rendering."""

    def __init__(self, *, system_fonts: bool = True) -> None:
        # Images can be anywhere on disk, so Typst's root is the file system's root.
        self._compiler = typst.Compiler(_TEMPLATE, root="/", font_paths=load_fonts(system_fonts=system_fonts))
        self._lock = threading.Lock()

    def render_text_line(self, text: str, size: Size, *, italic: bool, side: str) -> bytes:
        """Render one line of text, shrinking it to fit. ``side`` is ``left`` or ``center``."""
        return self._render_appearance(size, TEXT_POINTS, words=[text], italic=italic, side=side, whole=True)

    def render_signature(self, picture: Path | None, name: str, at: datetime, size: Size) -> bytes:
        """Render a signature: the image alone (II.7d), or else the name and the Hanoi time."""
        if picture is None:
            time = f"{at.astimezone(HANOI):%H:%M %d/%m/%Y}"
            return self._render_appearance(size, PERSON_POINTS, words=[name, time])
        return self._render_picture(picture, size)

    def render_seal(self, picture: Path | None, name: str, at: datetime, size: Size) -> bytes:
        """Render a seal: the image alone, or else the name and time beside the signature."""
        if picture is not None:
            return self._render_picture(picture, size)
        local_time = at.astimezone(HANOI)
        day = f"{local_time:%d/%m/%Y}"
        time = f"{local_time:%H:%M}"
        return self._render_appearance(size, OFFICE_POINTS, words=[name, day, time], share=SEAL_TEXT_SHARE)

    def check_picture(self, picture: Path) -> None:
        """Raise PictureDamaged or PictureTooLarge unless a signature can show this PNG file."""
        self._render_picture(picture, (10, 10))

    def _render_picture(self, picture: Path, size: Size) -> bytes:
        try:
            with picture.open("rb") as file:
                chunk_type, width, height = _PNG_HEADER.unpack(file.read(_PNG_HEADER.size))
            if chunk_type != b"IHDR":
                raise PictureDamaged()
            if width * height > MAX_PIXELS:
                raise PictureTooLarge(width=width, height=height, limit=MAX_PIXELS // 10**6)
            return self._render_appearance(size, PERSON_POINTS, picture=str(picture.resolve()))
        except (OSError, struct.error, typst.TypstError) as error:
            raise PictureDamaged() from error

    def _render_appearance(self, size: Size, font_size: int, **overrides: Any) -> bytes:
        """Render ``appearance.typ``. ``overrides`` are its inputs, such as the lines of text (``words``) or a ``picture``."""
        defaults = {"italic": False, "side": "center", "height_side": "horizon", "share": 1, "whole": False}
        width, height = size
        inputs = {"width": width, "height": height, "size": font_size, **defaults, **overrides}
        with self._lock:
            pdf = self._compiler.compile(
                format="pdf",
                sys_inputs={"drawn": json.dumps(inputs, ensure_ascii=False)},
                timestamp=0,
                # The paper's own tags describe the field, so its appearance needs none.
                pdf_tags=False,
            )
        assert isinstance(pdf, bytes)  # noqa: S101 (no output was named, and a PDF is one file)
        return pdf

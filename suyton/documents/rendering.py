"""Draws papers with Typst: a template for each kind, and what it says as JSON."""

import json
import re
import threading
from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime
from functools import lru_cache
from pathlib import Path
from typing import Any

import segno
import typst

from suyton.documents.faces import faces
from suyton.documents.paper_text import printable
from suyton.documents.templates_folder import TemplatesFolder
from suyton.domain.calendar import HANOI
from suyton.domain.documents import DocumentKind
from suyton.domain.errors import DomainError, NameHasLineBreak, SignUnprintable, TemplateFailed

Content = Mapping[str, object]
"""What a paper says, as JSON would hold it: text, whole numbers, lists and mappings."""


@dataclass(frozen=True)
class Place:
    """A rectangle on a page: pages from 1, millimetres from the page's left and top edge."""

    page: int
    left: float
    top: float
    width: float
    height: float


@dataclass(frozen=True)
class Rendered:
    """A drawn PDF and the places it leaves open, by name."""

    pdf: bytes
    places: Mapping[str, Place] = field(default_factory=dict)


BLANK, SIGNS = "blank.typ", "signs.typ"
BLANKS_AFTER_EACH = 4
"""Typst keeps what it worked out until ten drawings later, which for ten lists of 400 names is
250 MB. A blank page counts as a drawing and costs a tenth of a millisecond: with four of them half
of it is kept, and the next paper is drawn no slower (measured with ``python -m bench papers``)."""

DRAWN_KEPT = 32
"""Papers kept as they were drawn. Whoever leafs through one asks for it once for each page."""

STANDARDS: list[Any] = ["a-2a", "ua-1"]
"""For the archive (ISO 19005-2, level A) and for screen readers (ISO 14289-1)."""

_EVERY_FACE_HAS = re.compile(
    r"[ \t\r\n!-~\u00a0-\u017f\u01a0\u01a1\u01af\u01b0\u1ea0-\u1ef9–—‘’“”…•]*"
)
"""Whatever is typed in Vietnamese; only more than that is worth a drawing."""

_FAULT = re.compile(r"^error: (?P<problem>.+?)\n\s*┌─ (?P<file>.+?):(?P<line>\d+):\d+", re.M | re.S)

_WITHOUT_SHAPE = re.compile(r'the text `"(?P<sign>.+)"` could not be displayed')


class TypstRenderer:
    """Draws papers from templates. Safe to share between threads: drawings wait for one another.

    ``system_fonts`` lets Times New Roman be used where it is installed; without it every machine
    draws the same picture, with the face that comes along.
    """

    def __init__(self, province_dir: Path | None = None, *, system_fonts: bool = True) -> None:
        """Raises TemplateFailed where the province's folder cannot be used."""
        self._folder = TemplatesFolder(province_dir)
        self._faces = faces(self._folder.font_dirs, system_fonts=system_fonts)
        no_faces = typst.Fonts(include_system_fonts=False, include_embedded_fonts=False)
        self._blank = typst.Compiler(
            self._folder.root / BLANK, root=self._folder.root, font_paths=no_faces
        )
        self._signs = typst.Compiler(
            self._folder.root / SIGNS, root=self._folder.root, font_paths=self._faces
        )
        self._compilers: dict[DocumentKind, typst.Compiler] = {}
        self._one_at_a_time = threading.Lock()
        self._drawn = lru_cache(DRAWN_KEPT)(self._draw)

    def is_own(self, kind: DocumentKind) -> bool:
        """Whether the folder of whoever runs the service has a template of this name."""
        return self._folder.has_own(kind)

    def render(self, kind: DocumentKind, content: Content, at: datetime) -> Rendered:
        """The paper as PDF/A; the same kind, content and time give the same bytes.

        Raises:
            TemplateFailed: naming the template, the line and the field.
            SignUnprintable: the text has a sign that no face at hand has.
        """
        return self._drawn(kind, _json_of(content), at)

    def check_signs(self, text: str) -> None:
        """Check that papers can show what somebody typed. Raises SignUnprintable."""
        if _EVERY_FACE_HAS.fullmatch(text):
            return
        said = _json_of({"title": SIGNS, "text": text})
        with self._one_at_a_time:
            try:
                self._signs.compile(
                    format="pdf", sys_inputs={"content": said}, pdf_standards=STANDARDS
                )
            except typst.TypstError as error:
                raise _failure(SIGNS, error) from error

    def check_name(self, name: str) -> None:
        """Check that a name can stand in a line of a paper. Raises NameHasLineBreak, SignUnprintable."""
        if "".join(name.splitlines()) != name:
            raise NameHasLineBreak()
        self.check_signs(name)

    def _draw(self, kind: DocumentKind, said: str, at: datetime) -> Rendered:
        with self._one_at_a_time:
            compiler = self._compiler(kind)
            try:
                pdf = compiler.compile(
                    format="pdf",
                    sys_inputs={"content": said},
                    pdf_standards=STANDARDS,
                    timestamp=at.astimezone(HANOI).replace(microsecond=0),
                )
                places = json.loads(compiler.query("<place>", field="value"))
            except typst.TypstError as error:
                raise _failure(f"{kind.value}.typ", error) from error
            finally:
                self._forget()
        assert isinstance(pdf, bytes)  # noqa: S101 (no output was named, and a PDF is one file)
        # With the line end that revisions added later must begin after (ISO 19005-2, 6.1.9).
        return Rendered(pdf + b"\n", {place.pop("name"): Place(**place) for place in places})

    def _forget(self) -> None:
        for _ in range(BLANKS_AFTER_EACH):
            self._blank.compile(format="svg")

    def _compiler(self, kind: DocumentKind) -> typst.Compiler:
        if kind not in self._compilers:
            self._compilers[kind] = typst.Compiler(
                self._folder.template(kind), root=self._folder.root, font_paths=self._faces
            )
        return self._compilers[kind]


def _json_of(content: Content) -> str:
    """The content as text, its letters composed.

    The address at which the paper is verified gets its QR code (ISO/IEC 18004) as a picture.
    """
    found = content.get("verification")
    if isinstance(found, dict):
        url = str(found.get("qr_url", found["address"]))
        picture = segno.make(url, error="m", micro=False).svg_inline(border=0)
        content = {**content, "verification": {**found, "picture": picture}}
    return json.dumps(printable(content), ensure_ascii=False)


def _failure(template: str, error: typst.TypstError) -> DomainError:
    """Where Typst stopped and why, such as ``dictionary does not contain key "title"``.

    A sign that no face has is no fault of the template.
    """
    if unprintable := _WITHOUT_SHAPE.search(error.message):
        return SignUnprintable(sign=unprintable["sign"])
    found = _FAULT.search(error.diagnostic)
    if found is None:
        return TemplateFailed(template=template, line=0, problem=error.message)
    return TemplateFailed(
        template=Path(found["file"]).name, line=found["line"], problem=found["problem"]
    )

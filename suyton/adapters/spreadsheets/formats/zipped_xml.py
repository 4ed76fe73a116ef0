"""Opens the zipped XML that XLSX, ODS and DOCX files consist of."""

import posixpath
from collections.abc import Iterator
from io import BytesIO
from typing import Literal
from xml.etree import ElementTree
from xml.etree.ElementTree import Element
from zipfile import ZipFile

from suyton.adapters.spreadsheets.cells import FileUnusable
from suyton.adapters.spreadsheets.limits import LIMITS, MB


class Archive:
    """The parts of a zipped Office file, looked up regardless of case and slash style, as Excel does."""

    def __init__(self, data: bytes, max_unpacked_bytes: int = LIMITS.unpacked_bytes) -> None:
        self._max_unpacked_bytes = max_unpacked_bytes
        self._zip = ZipFile(BytesIO(data))
        self._parts = {_normalize_zip_member_name(part.filename): part for part in self._zip.infolist()}
        size = sum(part.file_size for name, part in self._parts.items() if "media/" not in name)
        if size > max_unpacked_bytes:  # zipfile enforces each part's declared size
            raise FileUnusable("unpacks_too_large", most=f"{max_unpacked_bytes // MB} MB")

    def __contains__(self, name: str) -> bool:
        return _normalize_zip_member_name(name) in self._parts

    def read(self, name: str) -> bytes:
        with self._zip.open(self._parts[_normalize_zip_member_name(name)]) as part:
            return part.read(self._max_unpacked_bytes)

    def parse_xml_part(self, name: str) -> Element:
        """Parse a whole XML part; return an empty element if it is missing."""
        if name not in self:
            return Element("missing")
        return ElementTree.parse(self._open_xml(name)).getroot()  # noqa: S314 (has no entities)

    def stream_xml_events(self, name: str, *events: Literal["start", "end"]) -> Iterator[tuple[str, Element]]:
        return ElementTree.iterparse(self._open_xml(name), events)  # noqa: S314 (has no entities)

    def count_cells_per_row(self, name: str, row_end: bytes, *filled_cell_marks: bytes) -> Iterator[int]:
        """Yield each row's number of filled cells by counting XML tags, without parsing.

        Tags that are spelled differently from ``filled_cell_marks`` are not counted.
        """
        for row in self.read(name).replace(b"<v></v>", b"").split(row_end):
            yield sum(map(row.count, filled_cell_marks))

    def list_relationships(self, part: str) -> Iterator[tuple[str, str, str]]:
        """Yield the id, type and path of each part that an Office file's ``part`` refers to."""
        folder, name = posixpath.split(part)
        for link in self.parse_xml_part(posixpath.join(folder, "_rels", f"{name}.rels")):
            path = posixpath.join(folder, link.get("Target", "").replace("\\", "/"))
            kind = posixpath.basename(link.get("Type", ""))
            yield link.get("Id", ""), kind, posixpath.normpath(path)

    def find_main_part(self) -> str:
        """Return the path of an Office file's workbook or document."""
        paths = {kind: path for _, kind, path in self.list_relationships("")}
        return paths.get("officeDocument", "xl/workbook.xml")

    def _open_xml(self, name: str) -> BytesIO:
        # defusedxml does the same, but with a parser that is several times slower.
        xml = self.read(name)
        if b"<!ENTITY" in xml.replace(b"\0", b""):  # without the zeros of UTF-16
            raise FileUnusable("no_workbook")
        return BytesIO(xml)


def _normalize_zip_member_name(name: str) -> str:
    return name.replace("\\", "/").lstrip("/").lower()

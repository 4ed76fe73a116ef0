"""Reads the tables of a Word file. Each becomes a worksheet, with its caption in the first rows.

The paragraphs below a table, up to the next title, become its comments.
"""

from collections import deque
from collections.abc import Iterator
from xml.etree.ElementTree import Element

from suyton.adapters.spreadsheets.cells import DisplayedValue, FileUnusable, MergedRange
from suyton.adapters.spreadsheets.formats.zipped_xml import Archive
from suyton.adapters.spreadsheets.legacy_encodings import decode_legacy_font
from suyton.adapters.spreadsheets.row_kinds import is_title
from suyton.adapters.spreadsheets.workbook_builder import WorkbookBuilder

CAPTION_PARAGRAPHS = 6
"""How many paragraphs above a table are read with it."""
_CHARACTERS = {"tab": "\t", "br": "\n", "cr": "\n", "noBreakHyphen": "-"}
_NOT_SHOWN = frozenset({"del", "moveFrom", "Fallback"})
"""Tracked deletions, and the second copy of a text box."""


def read_docx(archive: Archive, builder: WorkbookBuilder) -> None:
    """Read each table, as if tracked changes were accepted. Raises FileUnusable if there is none."""
    document = archive.parse_xml_part(archive.find_main_part())
    for element in document.iter():  # Strict OOXML has the same names in another namespace
        element.tag = element.tag.rpartition("}")[2]

    caption: deque[DisplayedValue] = deque(maxlen=CAPTION_PARAGRAPHS)
    table_count = 0
    is_below_table = False
    for block in _iter_outermost_elements(document, "p", "tbl"):
        if block.tag == "tbl":
            table_count += 1
            builder.start_sheet(f"#{table_count}")
            for number, line in enumerate(caption, start=1):
                builder.add_cell(number, 1, line)
            _read_table(block, builder, first_row=len(caption) + 1)
            caption.clear()
            is_below_table = True
        elif not (line := DisplayedValue(_read_paragraph(block))).is_blank:
            # A paragraph may be both a caption of the next table and a note on the previous one.
            caption.append(line)
            is_below_table = is_below_table and not is_title(line.text)
            if is_below_table:
                builder.add_comment(line.text)

    if not table_count:
        raise FileUnusable("no_table")


def _read_table(table: Element, builder: WorkbookBuilder, first_row: int) -> None:
    """Add a Word table's cells, merged ranges and hidden rows to the current worksheet."""
    areas: list[MergedRange] = []
    last_area_by_column: dict[int, int] = {}  # the values are indexes into `areas`
    for row_number, row in enumerate(_iter_outermost_elements(table, "tr"), start=first_row):
        column = 1 + int(_get_xml_attribute(row.find("trPr/gridBefore"), "0"))
        for cell in _iter_outermost_elements(row, "tc"):
            width = int(_get_xml_attribute(cell.find("tcPr/gridSpan"), "1"))
            vertical_merge = cell.find("tcPr/vMerge")
            if (
                vertical_merge is not None
                and _get_xml_attribute(vertical_merge, "") != "restart"
                and column in last_area_by_column
            ):
                top, left, _, right = areas[last_area_by_column[column]]
                areas[last_area_by_column[column]] = (top, left, row_number, right)
            else:
                text = "\n".join(map(_read_paragraph, _iter_outermost_elements(cell, "p")))
                is_struck = _is_all_text_styled(cell, "strike", "dstrike")
                builder.add_cell(row_number, column, DisplayedValue(text), is_struck=is_struck)
                last_area_by_column[column] = len(areas)
                areas.append((row_number, column, row_number, column + width - 1))
            column += width
        if _is_all_text_styled(row, "vanish"):
            builder.hide_row(row_number)

    for area in areas:
        if area[:2] != area[2:]:  # more than one cell
            builder.add_merged_range(area)


def _iter_outermost_elements(parent: Element, *tags: str) -> Iterator[Element]:
    """Yield the descendants with these tags, looking through wrappers such as content controls."""
    for child in parent:
        if child.tag in tags:
            yield child
        elif child.tag not in _NOT_SHOWN:
            yield from _iter_outermost_elements(child, *tags)


def _read_paragraph(paragraph: Element) -> str:
    text = "".join(
        (part.text or "") if part.tag == "t" else _CHARACTERS.get(part.tag, "")
        for run in _iter_outermost_elements(paragraph, "r")
        for part in run
    )
    # Decoded whole, since Word may split a letter and its accent into two runs.
    return decode_legacy_font(text, _get_xml_attribute(paragraph.find("r/rPr/rFonts"), "", "ascii"))


def _is_all_text_styled(parent: Element, *property_tags: str) -> bool:
    """Return whether every run with text has one of these properties switched on."""
    return all(
        any(
            mark.tag in property_tags and _get_xml_attribute(mark, "on") in ("1", "true", "on")
            for mark in run.iterfind("rPr/*")
        )
        for run in _iter_outermost_elements(parent, "r")
        if run.findtext("t", "").strip()
    )


def _get_xml_attribute(element: Element | None, default: str, attribute: str = "val") -> str:
    values = {} if element is None else element.attrib
    return next((values[name] for name in values if name.endswith(f"}}{attribute}")), default)

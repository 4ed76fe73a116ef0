"""Makes an office's Word template self-contained, so that Word fetches and recomputes nothing."""

import re
from collections.abc import Iterator

from docx.opc.package import OpcPackage
from docx.oxml.ns import qn
from docx.oxml.xmlchemy import BaseOxmlElement

PAGE_NUMBER_FIELD = re.compile(r"(\s|\\|\*|PAGE|NUMPAGES|SECTIONPAGES|MERGEFORMAT|Arabic)*")
"""Allowed field codes: page numbers only. Other fields can fetch images or start programs."""
_REMOVED_RELATIONSHIPS = re.compile("comments.*|people|attachedTemplate")
_REMOVED_ELEMENTS = tuple(
    map(qn, ("w:commentRangeStart", "w:commentRangeEnd", "w:commentReference", "w:attachedTemplate"))
)


def strip_comments_template_and_fields(package: OpcPackage) -> None:
    """Remove comments and the attached template, and turn fields into static text."""
    for part in package.iter_parts():
        for relationship in [*part.rels.values()]:
            if _REMOVED_RELATIONSHIPS.fullmatch(relationship.reltype.rpartition("/")[2]):
                del part.rels[relationship.rId]

        root = getattr(part, "element", None)
        if root is not None:
            for element in [*root.iter(*_REMOVED_ELEMENTS), *_iter_field_markup(root)]:
                element.getparent().remove(element)


def _iter_field_markup(root: BaseOxmlElement) -> Iterator[BaseOxmlElement]:
    """Yield the markup of all fields except page numbers, leaving their visible text."""
    open_fields: list[list[BaseOxmlElement]] = []
    for element in [*root.iter(qn("w:fldChar"), qn("w:instrText"), qn("w:fldSimple"))]:
        if element.tag == qn("w:fldSimple"):
            if not PAGE_NUMBER_FIELD.fullmatch(element.get(qn("w:instr")) or ""):
                for child in [*element]:
                    element.addprevious(child)
                yield element
            continue

        if element.get(qn("w:fldCharType")) == "begin":
            open_fields.append([])
        if not open_fields:
            continue
        open_fields[-1].append(element)
        if element.get(qn("w:fldCharType")) == "end":
            markup = open_fields.pop()
            instruction = "".join(node.text or "" for node in markup if node.tag == qn("w:instrText"))
            if not PAGE_NUMBER_FIELD.fullmatch(instruction):
                yield from markup

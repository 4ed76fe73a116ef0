"""The process that fills one Word template with what a paper says (Jinja2 in Word, by docxtpl).

It runs in a sandbox in which the template reaches the fields it is given and nothing of Python. A field
that does not exist is a fault, never a blank. What comes of it is read on the computers of others, so it
may name nothing that Word would fetch or run by itself.
"""

import io
import json
import re
import sys
import unicodedata
from base64 import b64decode
from traceback import walk_tb
from types import TracebackType
from typing import Any

from docx.oxml.ns import qn
from docx.oxml.parser import parse_xml
from docxtpl import DocxTemplate
from jinja2 import StrictUndefined, TemplateSyntaxError, UndefinedError
from jinja2.sandbox import ImmutableSandboxedEnvironment

from suyton.documents.confined import confine
from suyton.documents.drafts.standing_alone import COUNTED, let_stand_alone

SHOWN_OF_A_PARAGRAPH = 120

_TAG = re.compile(r"<[^>]+>")
_NOT_TEXT = re.compile(r"[\x00-\x08\x0b-\x1f\x7f]")
"""Signs that XML cannot hold, or that docxtpl would read as a break of page or paragraph."""

PARTS = re.compile(
    "officeDocument|styles|stylesWithEffects|settings|webSettings|fontTable|font|theme|numbering"
    "|header|footer|footnotes|endnotes|image|hyperlink|customXml|customXmlProps|thumbnail"
    "|(core|extended|custom)-properties"
)
"""What a draft may be made up of: nothing that is run, and no document within it."""
ELSEWHERE = re.compile(r"\s*(\w+:)?[/\\]{2}|\s*file:", re.IGNORECASE)


class ExternalReference(Exception):
    """What a draft would have Word do beside showing it."""


def main() -> None:
    """Print the draft, or as JSON what is wrong with its template, and in which paragraph."""
    confine()
    given = json.load(sys.stdin)
    sys.stdout.buffer.write(_fill_template(b64decode(given["template"]), given["content"]))


def _fill_template(template: bytes, content: Any) -> bytes:
    draft = DocxTemplate(io.BytesIO(template))
    try:
        draft.init_docx()
        let_stand_alone(draft.docx.part.package)
        sandbox = ImmutableSandboxedEnvironment(undefined=StrictUndefined, autoescape=True)
        draft.render(_clean(content), sandbox)
        _check_stands_alone(draft)
        written = io.BytesIO()
        draft.save(written)
    except Exception as fault:
        # Whatever goes wrong in an office's own file is told to the office, not kept from it.
        return json.dumps(_failure(draft, fault)).encode()
    return written.getvalue()


def _check_stands_alone(draft: DocxTemplate) -> None:
    """Asked of the draft and not of its template, which could put such a thing together. Links that
    a reader follows by hand are left alone."""
    package = draft.docx.part.package
    for one in package.iter_rels():
        kind = one.reltype.rpartition("/")[2]
        if not PARTS.fullmatch(kind) or (one.is_external and kind != "hyperlink"):
            raise ExternalReference(f"“{kind}” is not used here")
    for part in package.iter_parts():
        if not part.partname.endswith(".xml"):
            continue
        for element in parse_xml(part.blob).iter():
            field = element.text if element.tag == qn("w:instrText") else element.get(qn("w:instr"))
            if field and not COUNTED.fullmatch(field):
                raise ExternalReference(f"the field “{field.strip()}” is not used here")
            for name, value in element.items():
                if name.rpartition("}")[2] in {"src", "href"} and ELSEWHERE.match(value):
                    raise ExternalReference(f"“{value}” is not fetched from here")


def _clean(value: Any) -> Any:
    """Return the content with its letters composed (NFC) and only signs that text may have."""
    if isinstance(value, str):
        return _NOT_TEXT.sub("", unicodedata.normalize("NFC", value))
    if isinstance(value, dict):
        return {name: _clean(one) for name, one in value.items()}
    if isinstance(value, list):
        return [_clean(one) for one in value]
    return value


def _failure(draft: DocxTemplate, fault: Exception) -> dict[str, object]:
    """What is wrong, and the paragraph it stands in: docxtpl gives each a line of its own."""
    line = getattr(fault, "lineno", None) or _line_in_template(fault.__traceback__)
    paragraphs = _paragraphs(draft)
    if not 0 < line <= len(paragraphs):
        return {"line": 0, **_name_problem(fault)}
    words = paragraphs[line - 1][:SHOWN_OF_A_PARAGRAPH]
    number = sum(bool(one) for one in paragraphs[:line])
    return {"line": number, "words": words, **_name_problem(fault)}


def _name_problem(fault: Exception) -> dict[str, str]:
    """The cause under ``template_problem``, and what it is about."""
    said = str(fault) or type(fault).__name__
    if isinstance(fault, UndefinedError):
        return {"cause": "field_unknown", "problem": re.findall(r"'([^']*)'", said)[-1]}
    kinds = {TemplateSyntaxError: "tag_wrong", ExternalReference: "reaches_out"}
    cause = next((name for kind, name in kinds.items() if isinstance(fault, kind)), "other")
    return {"cause": cause, "problem": said}


def _line_in_template(trace: TracebackType | None) -> int:
    """The line that Jinja2 had come to, as it writes it into the trace; 0 where it says none."""
    lines = [line for frame, line in walk_tb(trace) if frame.f_code.co_filename == "<template>"]
    return lines[-1] if lines else 0


def _paragraphs(draft: DocxTemplate) -> list[str]:
    """The words of each line that was given to Jinja2; empty of what has none."""
    part = getattr(draft, "current_rendering_part", None)
    if part is None:
        return []
    source = draft.patch_xml(draft.get_part_xml(part))
    lines = re.sub(r"<w:p([ >])", r"\n<w:p\1", source).splitlines()
    return [_TAG.sub("", one).strip() for one in lines]


if __name__ == "__main__":
    main()

"""Word drafts of papers: the template that counts, filled in a process of its own.

A template is a file that an office brings. Whatever it does, it does to that process, which has little
time and memory (:mod:`suyton.documents.drafts.filling`).
"""

import json
from base64 import b64encode
from pathlib import Path

from suyton.documents.confined import SECONDS, ConfinedProcess
from suyton.documents.rendering import Content
from suyton.domain.documents import DocumentKind
from suyton.domain.errors import WordTemplateFaulty, WordTemplateUnfit

BUILT_IN = Path(__file__).parent


class DocxDrafts:
    """Fills Word templates. Fields are the paper's content, by name."""

    def __init__(self, province_dir: Path | None = None, *, seconds: int = SECONDS) -> None:
        self._province_dir = province_dir
        self._confined = ConfinedProcess(seconds=seconds)

    def template(self, kind: DocumentKind) -> bytes:
        """Return the Word template that comes along: from the folder of whoever runs the service,
        else ours.

        Raises TemplateFailed where there is none of this kind.
        """
        name = f"{kind.value}.docx"
        own = self._province_dir / name if self._province_dir else None
        file = own if own is not None and own.is_file() else BUILT_IN / name
        try:
            return file.read_bytes()
        except OSError as fault:
            given = fault.strerror or ""
            raise WordTemplateUnfit(template=name, cause="other", problem=given) from fault

    def write(self, kind: DocumentKind, content: Content, template: bytes = b"") -> bytes:
        """A .docx file, from ``template`` or else from what comes along.

        Raises:
            TemplateFailed: naming the template, the paragraph by its number and its words, and
                what is wrong with it, such as a field that does not exist.
            FileTooHard: it took more time or memory than is given. CheckerBusy.
        """
        made_from = b64encode(template or self.template(kind)).decode()
        given = json.dumps({"template": made_from, "content": content}).encode()
        answer = self._confined.run("suyton.documents.drafts.filling", given=given)
        if answer.startswith(b"PK"):
            return answer
        told = json.loads(answer)
        if told["line"]:
            raise WordTemplateFaulty(template=f"{kind.value}.docx", **told)
        raise WordTemplateUnfit(template=f"{kind.value}.docx", **told)

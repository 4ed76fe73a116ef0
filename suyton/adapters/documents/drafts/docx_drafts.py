"""Renders Word drafts of papers from templates.

An office can supply its own template, so templates are untrusted and are rendered in a sandboxed
subprocess (:mod:`suyton.adapters.documents.drafts.filling`).
"""

import json
from base64 import b64encode
from pathlib import Path

from suyton.adapters.documents.rendering import Content
from suyton.adapters.sandbox import SECONDS, SandboxedProcess
from suyton.domain.documents import DocumentKind
from suyton.domain.errors import WordTemplateFaulty, WordTemplateUnfit

BUILT_IN = Path(__file__).parent


class DocxDrafts:
    """Renders Word templates, with the keys of the paper's content as template variables."""

    def __init__(self, province_dir: Path | None = None, *, seconds: int = SECONDS) -> None:
        self._province_dir = province_dir
        self._confined = SandboxedProcess(seconds=seconds)

    def template(self, kind: DocumentKind) -> bytes:
        """Return the default template: from the operator's folder, else the built-in one.

        Raises WordTemplateUnfit if there is none of this kind, or it cannot be read.
        """
        name = f"{kind.value}.docx"
        own = self._province_dir / name if self._province_dir else None
        file = own if own is not None and own.is_file() else BUILT_IN / name
        try:
            return file.read_bytes()
        except OSError as error:
            given = error.strerror or ""
            raise WordTemplateUnfit(template=name, cause="other", problem=given) from error

    def write(self, kind: DocumentKind, content: Content, template: bytes = b"") -> bytes:
        """Render a .docx file from ``template``, or else from the default template.

        Raises:
            WordTemplateFaulty: a paragraph has an error, such as an unknown field. The error gives
                the paragraph's number and text.
            WordTemplateUnfit: the template has an error that is not tied to a paragraph.
            FileTooHard, CheckerBusy: see :meth:`SandboxedProcess.run`.
        """
        made_from = b64encode(template or self.template(kind)).decode()
        given = json.dumps({"template": made_from, "content": content}).encode()
        answer = self._confined.run("suyton.adapters.documents.drafts.filling", given=given)
        if answer.startswith(b"PK"):
            return answer
        failure = json.loads(answer)
        if failure["line"]:
            raise WordTemplateFaulty(template=f"{kind.value}.docx", **failure)
        raise WordTemplateUnfit(template=f"{kind.value}.docx", **failure)

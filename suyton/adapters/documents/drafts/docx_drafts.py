"""Renders Word drafts in a sandboxed subprocess (``render_process``), as an office's own template is untrusted."""

import json
from base64 import b64encode
from pathlib import Path

from suyton.adapters.documents.typst_rendering import Content
from suyton.adapters.sandbox import TIMEOUT_SECONDS, SandboxedProcess
from suyton.domain.documents import DocumentKind
from suyton.domain.errors import WordTemplateFaulty, WordTemplateUnfit

BUILT_IN_TEMPLATES_DIR = Path(__file__).parent


class WordDraftRenderer:
    """Renders Word templates, with the keys of the paper's content as template variables."""

    def __init__(self, province_dir: Path | None = None, *, seconds: int = TIMEOUT_SECONDS) -> None:
        self._province_dir = province_dir
        self._sandbox = SandboxedProcess(seconds=seconds)

    def read_default_template(self, kind: DocumentKind) -> bytes:
        """Return the operator's template, else the built-in one; raise WordTemplateUnfit if missing or unreadable."""
        name = f"{kind.value}.docx"
        override = self._province_dir / name if self._province_dir else None
        file = override if override is not None and override.is_file() else BUILT_IN_TEMPLATES_DIR / name
        try:
            return file.read_bytes()
        except OSError as error:
            problem = error.strerror or ""
            raise WordTemplateUnfit(template=name, cause="other", problem=problem) from error

    def render_draft(self, kind: DocumentKind, content: Content, template: bytes = b"") -> bytes:
        """Render a .docx file from ``template``, or else from the default template.

        Raises:
            WordTemplateFaulty: a paragraph has an error, such as an unknown field. The error gives
                the paragraph's number and text.
            WordTemplateUnfit: the template has an error that is not tied to a paragraph.
            FileTooComplex, CheckerBusy: see :meth:`SandboxedProcess.run_module`.
        """
        encoded_template = b64encode(template or self.read_default_template(kind)).decode()
        request = json.dumps({"template": encoded_template, "content": content}).encode()
        output = self._sandbox.run_module("suyton.adapters.documents.drafts.render_process", stdin=request)
        if output.startswith(b"PK"):  # a .docx file is a ZIP archive
            return output

        failure = json.loads(output)
        if failure["line"]:  # the number of the faulty paragraph, or 0 if it is unknown
            raise WordTemplateFaulty(template=f"{kind.value}.docx", **failure)
        raise WordTemplateUnfit(template=f"{kind.value}.docx", **failure)

"""Verifies the signatures of an untrusted PDF in a sandboxed subprocess."""

import pickle
from collections.abc import Callable
from io import BytesIO
from pathlib import Path
from typing import Any

from asn1crypto.core import Asn1Value
from pydantic import TypeAdapter

from suyton.adapters.documents.mirrored_files import find_no_mirrored_folder
from suyton.adapters.documents.signing.trust_store import TrustFolder, TrustSnapshot
from suyton.adapters.sandbox import TIMEOUT_SECONDS, SandboxedProcess
from suyton.domain.decision.signature_checks import Examination
from suyton.domain.errors import FileTooComplex
from suyton.ports.documents import RevocationStore

EXAMINATION_ADAPTER = TypeAdapter(Examination)


class _DerPickler(pickle.Pickler):
    """Writes ASN.1 values as DER: asn1crypto's objects do not work in another process."""

    def reducer_override(self, obj: Any) -> Any:
        return (type(obj).load, (obj.dump(),)) if isinstance(obj, Asn1Value) else NotImplemented


class SandboxedExaminer:
    def __init__(
        self,
        trust: Path | None,
        find_mirrored_folder: Callable[[], Path | None] = find_no_mirrored_folder,
        fetched: RevocationStore | None = None,
        *,
        seconds: int = TIMEOUT_SECONDS,
    ) -> None:
        self._trust = TrustFolder(trust, find_mirrored_folder, fetched)
        self._pickled: tuple[TrustSnapshot, bytes] | None = None
        self._confined = SandboxedProcess(seconds=seconds)

    def examine_signatures(self, file: Path) -> Examination:
        """Verify a PDF's signatures in the subprocess. Raises FileTooComplex or CheckerBusy."""
        module = "suyton.adapters.documents.signing.check_process"
        output = self._confined.run_module(module, str(file), given=self._pickle_trust_snapshot())
        try:
            return EXAMINATION_ADAPTER.validate_json(output)
        except ValueError as error:
            raise FileTooComplex() from error

    def _pickle_trust_snapshot(self) -> bytes:
        """Serialize the parsed trust store, so that the subprocess need not parse it again."""
        snapshot = self._trust.require_snapshot()
        if self._pickled is None or self._pickled[0] is not snapshot:
            buffer = BytesIO()
            _DerPickler(buffer).dump(snapshot)
            self._pickled = snapshot, buffer.getvalue()
        return self._pickled[1]

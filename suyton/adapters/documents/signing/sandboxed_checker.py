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
from suyton.domain.decision.signature_check_results import Examination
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
        trust_dir: Path | None,
        find_mirrored_folder: Callable[[], Path | None] = find_no_mirrored_folder,
        revocation_store: RevocationStore | None = None,
        *,
        seconds: int = TIMEOUT_SECONDS,
    ) -> None:
        self._trust = TrustFolder(trust_dir, find_mirrored_folder, revocation_store)
        self._pickle_cache: tuple[TrustSnapshot | None, bytes] = None, b""
        self._sandbox = SandboxedProcess(seconds=seconds)

    def examine_signatures(self, file: Path) -> Examination:
        """Verify a PDF's signatures in the subprocess. Raises FileTooComplex or CheckerBusy."""
        module = "suyton.adapters.documents.signing.check_process"
        output = self._sandbox.run_module(module, str(file), stdin=self._pickle_trust_snapshot())
        try:
            return EXAMINATION_ADAPTER.validate_json(output)
        except ValueError as error:
            raise FileTooComplex() from error

    def _pickle_trust_snapshot(self) -> bytes:
        """Serialize the parsed trust store, so that the subprocess need not parse it again."""
        snapshot = self._trust.require_snapshot()
        cached_snapshot, pickled_snapshot = self._pickle_cache
        if cached_snapshot is not snapshot:
            buffer = BytesIO()
            _DerPickler(buffer).dump(snapshot)
            pickled_snapshot = buffer.getvalue()
            self._pickle_cache = snapshot, pickled_snapshot
        return pickled_snapshot

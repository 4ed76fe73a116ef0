"""The subprocess that prints the signature checks of ``FILE`` as JSON; stdin is the pickled trust store."""

import pickle
import sys
from pathlib import Path

from suyton.adapters.documents.signing.checker import PadesChecker
from suyton.adapters.documents.signing.sandboxed_checker import EXAMINATION_ADAPTER
from suyton.adapters.documents.signing.trust_store import TrustFolder, TrustSnapshot
from suyton.adapters.sandbox import apply_resource_limits
from suyton.process import flush_and_exit


class _FixedTrust(TrustFolder):
    def __init__(self, snapshot: TrustSnapshot) -> None:
        super().__init__(None)
        self._snapshot = snapshot

    def load_snapshot(self) -> TrustSnapshot:
        return self._snapshot


def main() -> None:
    (file,) = apply_resource_limits()
    snapshot = pickle.load(sys.stdin.buffer)  # noqa: S301 (written by the parent process)
    examination = PadesChecker(_FixedTrust(snapshot)).examine(Path(file).read_bytes())
    sys.stdout.buffer.write(EXAMINATION_ADAPTER.dump_json(examination))
    sys.stdout.buffer.flush()
    flush_and_exit(0)


if __name__ == "__main__":
    main()

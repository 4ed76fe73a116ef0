"""The subprocess that verifies the signatures of one PDF and prints the results as JSON.

Its arguments are the resource limits and ``FILE``. It reads the pickled authorities and revocation
lists from stdin.
"""

import pickle
import sys
from pathlib import Path

from suyton.adapters.documents.signing.checker import PadesChecker
from suyton.adapters.documents.signing.sandboxed_checker import EXAMINATION
from suyton.adapters.documents.signing.trust import TrustFolder, TrustSnapshot
from suyton.adapters.sandbox import apply_resource_limits
from suyton.process import end


class _GivenTrust(TrustFolder):
    def __init__(self, trusted: TrustSnapshot) -> None:
        super().__init__(None)
        self._given = trusted

    def now(self) -> TrustSnapshot:
        return self._given


def main() -> None:
    (file,) = apply_resource_limits()
    trusted = pickle.load(sys.stdin.buffer)  # noqa: S301 (written by the parent process)
    found = PadesChecker(_GivenTrust(trusted)).examine(Path(file).read_bytes())
    sys.stdout.buffer.write(EXAMINATION.dump_json(found))
    sys.stdout.buffer.flush()
    end(0)


if __name__ == "__main__":
    main()

"""Time and memory of each step from rendering a decision of 400 recipients to storing it.

It uses demonstration keys (P-256, PKCS#12) and PAdES B-B, and verifies each signature as the
workflow does.
"""

import io
import time
from collections import defaultdict
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import UTC, datetime
from pathlib import Path
from statistics import median

from bench.measuring import temporary_home
from bench.papers import AIM_RECIPIENTS, OFFICE, RULES, decision_for, peak_mb
from suyton.adapters.documents.folder_store import FolderStore
from suyton.adapters.documents.signing.appearance import AppearanceRenderer
from suyton.adapters.documents.signing.certificates import read_x509_certificate
from suyton.adapters.documents.signing.checker import PadesChecker
from suyton.adapters.documents.signing.keys import KeyRing
from suyton.adapters.documents.signing.number_fields import NumberFields
from suyton.adapters.documents.signing.signer import PadesSigner
from suyton.adapters.documents.signing.trust_store import TrustFolder
from suyton.adapters.documents.typst_rendering import TypstRenderer
from suyton.demo.signing_keys import PASSWORD, build_certificate_path, create_demo_keys_and_ca
from suyton.domain.decision.signing_certificates import seal_holder_id
from suyton.papers.decision import build_decision_content
from suyton.ports.documents import SEAL, SIGNATURE, SignatureSpec

SIGNER = "pho-chu-tich"
OFFICE_SEAL = seal_holder_id("bac-kan")
PAPERS = 9


class PaperTools:
    """The renderer, signer, verifier and document store, with their files in one folder."""

    def __init__(self, home: Path) -> None:
        keys_path = home / "keys"
        trust_path = home / "trust"
        create_demo_keys_and_ca(keys_path, trust_path, {SIGNER: "Lê Thị Hạnh", OFFICE_SEAL: "UBND tỉnh"})
        trust_folder = TrustFolder(trust_path)
        appearances = AppearanceRenderer(system_fonts=False)
        self.prints = {
            holder: (read_x509_certificate(build_certificate_path(keys_path, holder)).fingerprint,)
            for holder in (SIGNER, OFFICE_SEAL)
        }
        self.renderer = TypstRenderer(system_fonts=False)
        self.fields = NumberFields(appearances)
        self.signer = PadesSigner(KeyRing(keys_path), trust_folder, appearances)
        self.checker = PadesChecker(trust_folder)
        self.store = FolderStore(home / "store", 50)
        self.took: dict[str, list[float]] = defaultdict(list)

    @contextmanager
    def timed(self, step: str) -> Iterator[None]:
        """Record the milliseconds of the block under ``step``."""
        started_at = time.perf_counter()
        yield
        self.took[step].append((time.perf_counter() - started_at) * 1000)

    def issue(self, nth: int) -> None:
        """Take one decision of the target size through every step from rendering to storage."""
        at = datetime.now(UTC)
        kind, content = build_decision_content(
            decision_for(AIM_RECIPIENTS, nth), OFFICE, RULES, at.date(), lookup_url="https://e.vn/v/1"
        )
        with self.timed("draw"):
            rendering = self.renderer.render(kind, content, at)
        with self.timed("lay fields"):
            unsigned_pdf = self.fields.add_empty_fields(rendering)
        with self.timed("sign"):
            signed_pdf = self._signed(unsigned_pdf, SIGNER, SIGNATURE, at)
        with self.timed("check"):
            self._checked(unsigned_pdf, signed_pdf, SIGNER, SIGNATURE)

        number = f"{nth}/QĐ-UBND"
        place_and_date = OFFICE.format_place_and_date(at.date())
        with self.timed("number"):
            numbered_pdf = self.fields.fill_number_and_date(signed_pdf, number, place_and_date)
        with self.timed("seal"):
            sealed_pdf = self._signed(numbered_pdf, OFFICE_SEAL, SEAL, at)
        with self.timed("check seal"):
            self._checked(numbered_pdf, sealed_pdf, OFFICE_SEAL, SEAL)
        with self.timed("store"):
            self._stored(sealed_pdf)

    def _signed(self, pdf: bytes, holder: str, field: str, at: datetime) -> bytes:
        return self.signer.sign(pdf, SignatureSpec(holder, field, at), PASSWORD)

    def _checked(self, before: bytes, after: bytes, holder: str, field: str) -> None:
        self.checker.check_added(before, after, field, self.prints[holder])

    def _stored(self, pdf: bytes) -> None:
        self.store.put(io.BytesIO(pdf), "application/pdf", "quyet-dinh.pdf", "decision")


def report() -> None:
    """Print each step's milliseconds: for the process's first paper, and the median of the rest."""
    peak_mb_before = peak_mb()
    with temporary_home() as home:
        tools = PaperTools(home)
        for nth in range(1, PAPERS + 1):
            tools.issue(nth)

    first_ms = {step: durations[0] for step, durations in tools.took.items()}
    median_ms = {step: median(durations[1:]) for step, durations in tools.took.items()}
    print(f"A decision for {AIM_RECIPIENTS}, from drawing to the store; {PAPERS} papers\n")
    print(f"{'step':<12} {'first ms':>10} {'median ms':>10}")
    for step in tools.took:
        print(f"{step:<12} {first_ms[step]:>10.1f} {median_ms[step]:>10.1f}")
    print(f"{'whole':<12} {sum(first_ms.values()):>10.1f} {sum(median_ms.values()):>10.1f}")
    print(f"peak memory {peak_mb():.0f} MB ({peak_mb_before:.0f} MB before)")


if __name__ == "__main__":
    report()

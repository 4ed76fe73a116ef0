"""Sign PDFs with Poppler's ``pdfsig``, which shares its code with Okular."""

import subprocess
from pathlib import Path
from tempfile import TemporaryDirectory

from tests.support import binaries
from tests.support.papers.pki import IssuedCertificate


def sign_with_poppler(pdf: bytes, signer: IssuedCertificate) -> bytes:
    """Append an invisible signature in a new field. In a prepared field, Poppler writes a malformed file."""
    with TemporaryDirectory() as name:
        folder = Path(name)

        def run(program: str, *arguments: str) -> None:
            subprocess.run([binaries.poppler_folder() / program, *arguments], cwd=folder, check=True)

        (folder / "key.p12").write_bytes(signer.p12("secret"))
        (folder / "paper.pdf").write_bytes(pdf)
        run("certutil", "-N", "-d", name, "--empty-password")
        run("pk12util", "-i", "key.p12", "-d", name, "-W", "secret")
        run("pdfsig", "-nssdir", name, "-nick", "key", "-add-signature", "paper.pdf", "signed.pdf")
        return (folder / "signed.pdf").read_bytes()

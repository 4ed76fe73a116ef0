"""Sign PDFs with iText 5, the library behind most signing software in Vietnamese offices.

It is a second implementation beside pyHanko, and a test tool only. One JVM serves many signatures.
"""

import subprocess
from base64 import b64decode, b64encode
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from io import BytesIO
from pathlib import Path

from PIL import Image, ImageDraw
from pypdf import PdfReader

from tests.support import binaries
from tests.support.papers.pki import IssuedCertificate

SOURCE = Path(__file__).with_name("ITextSigner.java")


@dataclass(frozen=True)
class OwnBox:
    """A field that the signing software adds itself: page from 1, sides in PDF points."""

    page: int
    left: float
    bottom: float
    right: float
    top: float

    @classmethod
    def on_field(cls, pdf: bytes, name: str) -> "OwnBox":
        """Return the box that lies exactly on a field of this file."""
        for number, page in enumerate(PdfReader(BytesIO(pdf)).pages, start=1):
            for widget in page.annotations or ():
                if widget.get_object().get("/T") == name:
                    return cls(number, *map(float, widget.get_object()["/Rect"]))
        raise LookupError(name)


class IText:
    """Signs PDFs with iText in another process, as a signer's own software would."""

    def __init__(self, process: "subprocess.Popen[str]") -> None:
        self._process = process

    def sign(
        self,
        pdf: bytes,
        signer: IssuedCertificate,
        place: str | OwnBox | None,
        *,
        certify: int = 0,
        digest: str = "SHA-256",
        standard: str = "CMS",
    ) -> bytes:
        """Append a signature in the field named ``place``, in a new box, or invisibly for None.

        ``certify`` is the DocMDP level, 0 for an ordinary signature; ``standard`` is CMS or CADES.
        Like the software for the government's tokens, it embeds the signer's certificate alone.
        """
        files = {"pdf": pdf, "key": signer.key_der(), "certificate": signer.der, "picture": _ring()}
        request = {name: b64encode(content).decode() for name, content in files.items()}
        request |= {"certify": str(certify), "digest": digest, "standard": standard}
        if isinstance(place, OwnBox):
            request["box"] = f"{place.page},{place.left},{place.bottom},{place.right},{place.top}"
        elif place is not None:
            request["field"] = place
        assert self._process.stdin is not None
        assert self._process.stdout is not None
        print(*map("=".join, request.items()), file=self._process.stdin, flush=True)
        status, _, answer = self._process.stdout.readline().partition(" ")
        assert status == "ok", f"iText did not sign: {answer or 'the JVM ended'}"
        return b64decode(answer)


@contextmanager
def running_itext() -> Iterator[IText]:
    """Start the JVM. It ends when its input is closed."""
    jars = ":".join(map(str, binaries.ITEXT_JARS))
    command = ["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", jars, str(SOURCE)]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as jvm:
        yield IText(jvm)


def _ring() -> bytes:
    """Draw a red ring on a transparent ground, as the picture of a seal has."""
    picture = Image.new("RGBA", (64, 64))
    png = BytesIO()
    ImageDraw.Draw(picture).ellipse((2, 2, 62, 62), outline="red", width=3)
    picture.save(png, "PNG")
    return png.getvalue()

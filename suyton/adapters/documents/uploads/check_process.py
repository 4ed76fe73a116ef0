"""The subprocess that opens one PDF and prints ``pdf``, ``encrypted`` or ``damaged``."""

import sys

import pypdfium2
from pypdfium2.raw import FPDF_ERR_PASSWORD, FPDF_ERR_SECURITY

from suyton.adapters.sandbox import apply_resource_limits


def main() -> None:
    apply_resource_limits()
    try:
        with pypdfium2.PdfDocument(sys.stdin.buffer.read()) as document:
            kind = "pdf" if len(document) else "damaged"
    except pypdfium2.PdfiumError as error:
        is_locked = error.err_code in {FPDF_ERR_PASSWORD, FPDF_ERR_SECURITY}
        kind = "encrypted" if is_locked else "damaged"
    sys.stdout.write(kind)


if __name__ == "__main__":
    main()

"""The code on a paper by which the public finds its decision."""

import re

LOOKUP_CODE_ALPHABET = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"
LOOKUP_CODE_LENGTH = 12
LOOKUP_CODE_GROUP_SIZE = 4

_LOOKALIKE_DIGITS = str.maketrans("ILO", "110")
_CODE_SEPARATORS = re.compile(r"[\s\u2010-\u2015-]+")
_MAX_CODE_INPUT_LENGTH = 64


def parse_lookup_code(submitted_code: str) -> str:
    """Normalise a typed code (ignore dashes, spaces, case; read I and L as 1, O as 0); "" if it is invalid."""
    if len(submitted_code) > _MAX_CODE_INPUT_LENGTH:
        return ""
    bare_code = _CODE_SEPARATORS.sub("", submitted_code)
    # Check before upper(): some non-ASCII characters have an ASCII capital.
    if not bare_code.isascii():
        return ""
    code = bare_code.upper().translate(_LOOKALIKE_DIGITS)
    return code if len(code) == LOOKUP_CODE_LENGTH and set(code) <= set(LOOKUP_CODE_ALPHABET) else ""


def format_lookup_code(code: str) -> str:
    """Format a lookup code in groups of four: ``7K3M-9QXT-24ND``."""
    return "-".join(
        code[start : start + LOOKUP_CODE_GROUP_SIZE] for start in range(0, len(code), LOOKUP_CODE_GROUP_SIZE)
    )


def build_verification_url(public_url: str, code: str) -> str:
    """Build the URL for a paper's QR code; return "" if there is no public URL or lookup code."""
    return f"{public_url.rstrip('/')}/verify/{code}" if public_url and code else ""

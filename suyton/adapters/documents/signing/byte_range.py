"""Checks that the gap in a signature's byte range holds the signature and nothing else.

The digest covers everything outside the gap. Bytes hidden inside it would go unnoticed by a reader
that only extracts the signature. So the gap must be exactly the signature in hexadecimal, all in
one letter case and padded with zeros (ISO 32000-1, 12.8.1; CMS, RFC 5652).
"""

from asn1crypto import cms
from asn1crypto.parser import peek
from pyhanko.sign.validation import EmbeddedPdfSignature

DER_NULL = b"\x05\x00"


def gap_holds_only_signature(pdf: bytes, signature: EmbeddedPdfSignature) -> bool:
    """Return whether the gap in the byte range contains only the signature."""
    try:
        start, gap_start, gap_end, tail_length = (int(number) for number in signature.byte_range)
    except (TypeError, ValueError):
        return False
    if start != 0 or not 0 < gap_start < gap_end or tail_length < 0 or gap_end + tail_length > len(pdf):
        return False
    return (
        _signer_id_matches_exactly(signature)
        and _has_no_algorithm_parameters(signature.signer_info)
        and _is_exact_hex_of_signature(pdf[gap_start:gap_end], signature.pkcs7_content)
    )


def _has_no_algorithm_parameters(signer: cms.SignerInfo) -> bool:
    """Return whether each algorithm has absent or NULL parameters. RSA-PSS may have any."""
    return all(
        signer[algorithm_field]["parameters"].dump() in (b"", DER_NULL)
        or signer[algorithm_field]["algorithm"].native == "rsassa_pss"
        for algorithm_field in ("digest_algorithm", "signature_algorithm")
    )


def _signer_id_matches_exactly(signature: EmbeddedPdfSignature) -> bool:
    """Return whether the signer identifier matches the certificate's issuer byte for byte.

    Validators compare names loosely. The version must also be right (RFC 5652, 5.3): 1 if the
    signer is identified by issuer and serial number, else 3.
    """
    signer = signature.signer_info
    if signer["sid"].name != "issuer_and_serial_number":
        return bool(signer["version"].native == "v3")
    issuer_bytes: bytes = signer["sid"].chosen["issuer"].dump()
    return bool(signer["version"].native == "v1" and issuer_bytes == signature.signer_cert.issuer.dump())


def _is_exact_hex_of_signature(gap: bytes, contents: bytes) -> bool:
    hex_digits = gap[1:-1]
    if gap[:1] != b"<" or gap[-1:] != b">" or hex_digits not in (hex_digits.lower(), hex_digits.upper()):
        return False
    # Compare as text, because ``fromhex`` would ignore whitespace.
    return hex_digits.lower() == contents.hex().encode() and _is_zero_padded(contents)


def _is_zero_padded(contents: bytes) -> bool:
    try:
        return not any(contents[peek(contents) :])
    except ValueError:
        return False

"""Splits PEM, DER and PKCS#7 (``.p7b``, RFC 5652) files into their certificates and revocation lists."""

from codecs import BOM_UTF8
from collections.abc import Iterator

from asn1crypto import cms, parser, pem

_OBJECT_IDENTIFIER_TAG = b"\x06"


def split_der_objects(content: bytes) -> list[bytes]:
    """Return each certificate or list of a file as DER. Raises ValueError or TypeError."""
    return [der for block in decode_pem_blocks(content) for der in _unpack_if_pkcs7(block)]


def decode_pem_blocks(content: bytes) -> list[bytes]:
    """Return the blocks of a PEM file as DER; a DER file is one block."""
    content = content.removeprefix(BOM_UTF8)
    return [der for _, _, der in pem.unarmor(content, multiple=True)] if pem.detect(content) else [content]


def has_unfinished_pem_block(content: bytes) -> bool:
    """Return whether a PEM file was cut short. The parser drops such a block silently."""
    return content.count(b"-----BEGIN") > content.count(b"-----END")


def _unpack_if_pkcs7(der: bytes) -> Iterator[bytes]:
    *_, fields, _ = parser.parse(der)
    if not fields.startswith(_OBJECT_IDENTIFIER_TAG):  # certificates and lists begin with a SEQUENCE
        yield der
        return
    signed_data = cms.ContentInfo.load(der)["content"]
    if not isinstance(signed_data, cms.SignedData):
        raise TypeError("this PKCS#7 file holds no certificates")
    for part in (*(signed_data["certificates"] or ()), *(signed_data["crls"] or ())):
        yield part.chosen.dump()

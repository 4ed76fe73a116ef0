"""A byte changed anywhere in a signed file is detected, by validation or by the file's SHA-256.

Validation detects every change to the signed content, the signature, the signer's certificate and the padding. It
ignores the outer header of the CMS object and certificates other than the signer's. Changing those changes the SHA-256,
which the database stores.

The fixture `kit` has a certificate authority, keys for the chairman and the seal, and one decision at each step:
`paper`, `signed`, `numbered` and `sealed`. `own_kit` is a kit that the test may change.
"""

import logging
import random
import re
from collections.abc import Iterator
from dataclasses import replace

import pytest
from asn1crypto.parser import peek
from cryptography.hazmat.primitives.serialization import Encoding

from suyton.adapters.documents.signing import checker
from suyton.domain.decision.signature_check_results import Examination
from tests.adapters.documents.signing.kit import SigningKit

pytestmark = [pytest.mark.exhaustive, pytest.mark.longest]

SEED = 20240105
STRUCTURE = re.compile(
    rb"%PDF-1\.\d|/ByteRange *\[[^\]]*\]|/Contents <|/SubFilter[^/]*/[\w.]+|/V \d+|/AcroForm[^/]*"
    rb"|xref\s+\d+ \d+|trailer|/Root \d+|/Prev \d+|startxref\s+\d+|%%EOF|endstream|endobj"
)


@pytest.fixture(autouse=True)
def quiet() -> Iterator[None]:
    """Silence pyHanko, which logs at length about broken files."""
    logging.disable(logging.CRITICAL)
    yield
    logging.disable(logging.NOTSET)


def find_signature_span(pdf: bytes) -> tuple[int, int]:
    """Where the hexadecimal form of the signature begins and ends."""
    start = pdf.index(b"/Contents <") + len(b"/Contents <")
    return start, pdf.index(b">", start)


def change_byte(pdf: bytes, position: int, chance: random.Random) -> bytes:
    """Another byte in that place; within the signature another digit of its hexadecimal form."""
    start, end = find_signature_span(pdf)
    choices = b"0123456789ABCDEF" if start <= position < end else bytes(range(256))
    byte = chance.choice([choice for choice in choices if choice != pdf[position]])
    return pdf[:position] + bytes([byte]) + pdf[position + 1 :]


def goes_unnoticed(desk: SigningKit, good: Examination, altered: bytes) -> bool:
    examination = desk.checker.examine(altered)
    assert examination.sha256 != good.sha256
    return without_hashes(examination) == without_hashes(good)


def without_hashes(examined: Examination) -> Examination:
    """Return the findings on the signatures, without what identifies the file."""
    signatures = tuple(replace(signature, sha256="") for signature in examined.signatures)
    return replace(examined, sha256="", signatures=signatures)


def test_a_byte_changed_outside_the_signature_is_always_found(kit):
    pdf = kit.signed
    chance = random.Random(SEED)
    start, end = find_signature_span(pdf)
    marks = [place for match in STRUCTURE.finditer(pdf) for place in range(*match.span())]
    positions = chance.sample(range(len(pdf)), 250) + chance.sample(marks, 150)
    outside = [position for position in positions if not start <= position < end]
    assert len(outside) > 350
    good = kit.checker.examine(pdf)
    assert [at for at in outside if goes_unnoticed(kit, good, change_byte(pdf, at, chance))] == []


def test_within_the_signature_only_what_means_nothing_to_it_goes_unnoticed(kit):
    pdf = kit.signed
    chance = random.Random(SEED)
    start, end = find_signature_span(pdf)
    contents = bytes.fromhex(pdf[start:end].decode())
    positions = chance.sample(range(start, end), 300)
    good = kit.checker.examine(pdf)
    unnoticed = {
        (position - start) // 2
        for position in positions
        if goes_unnoticed(kit, good, change_byte(pdf, position, chance))
    }
    assert unnoticed <= locate_meaningless_bytes(kit, contents)
    # The authorities' certificates take up about a third of the place.
    assert len(unnoticed) < 120


def locate_meaningless_bytes(desk: SigningKit, contents: bytes) -> set[int]:
    """Locate the authorities' certificates and the bytes before the first certificate."""
    others = [certificate.public_bytes(Encoding.DER) for certificate in desk.chairman.chain]
    places = [contents.index(der) for der in others]
    own = contents.index(desk.chairman.der)
    free = set(range(min(*places, own)))
    for place, der in zip(places, others, strict=True):
        free |= set(range(place, place + len(der)))
    return free


def test_the_padding_of_a_signature_must_be_zeros(kit):
    pdf = kit.signed
    start, end = find_signature_span(pdf)
    length = peek(bytes.fromhex(pdf[start:end].decode()))
    for position in (start + 2 * length, (start + 2 * length + end) // 2, end - 1):
        (facts,) = kit.checker.examine(pdf[:position] + b"1" + pdf[position + 1 :]).signatures
        assert not facts.intact


def test_a_change_of_letter_case_is_detected(kit):
    pdf = kit.signed
    start, end = find_signature_span(pdf)
    position = next(at for at in range(start, end) if pdf[at : at + 1] in b"ABCDEF")
    altered = pdf[:position] + pdf[position : position + 1].lower() + pdf[position + 1 :]
    (facts,) = kit.checker.examine(altered).signatures
    assert not facts.intact


def test_a_signature_in_lower_case_hex_digits_is_still_the_same_signature(kit):
    pdf = kit.signed
    start, end = find_signature_span(pdf)
    altered = pdf[:start] + pdf[start:end].lower() + pdf[end:]
    assert goes_unnoticed(kit, kit.checker.examine(pdf), altered)


@pytest.mark.parametrize("end", [0, 1, 100, 5000, -1, -2000, -6000])
def test_a_file_cut_short_is_never_good(kit, end):
    examination = kit.checker.examine(kit.signed[:end])
    assert not any(signature.fault == "" and examination.whole for signature in examination.signatures)


@pytest.mark.parametrize("foreign", [b"", b"%PDF-1.7", b"PK\x03\x04", b"\x00" * 5000, b"%PDF-1.7\n" + b"<<" * 5000])
def test_a_file_that_is_no_pdf_is_reported_as_a_finding(kit, foreign):
    examination = kit.checker.examine(foreign)
    assert (examination.readable, examination.signatures, examination.whole) == (False, (), False)


def test_a_pdf_without_a_signature_is_readable_and_holds_none(kit):
    examination = kit.checker.examine(kit.paper)
    assert (examination.readable, examination.signatures, examination.whole) == (True, (), False)


def test_a_file_with_more_signatures_than_any_paper_is_not_worked_through(kit, monkeypatch):
    monkeypatch.setattr(checker, "MAX_SIGNATURES", 1)
    assert kit.checker.examine(kit.signed).readable
    assert not kit.checker.examine(kit.sealed).readable

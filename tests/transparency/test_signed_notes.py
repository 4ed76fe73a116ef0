"""Notes and keys are those of Go's ``note`` and of C2SP, whose examples stand here."""

from dataclasses import replace
from datetime import UTC, datetime
from hashlib import sha256

import pytest
from cryptography.hazmat.primitives.asymmetric.mldsa import MLDSA44PrivateKey

from suyton.transparency.merkle_tree import ProofFault
from suyton.transparency.signed_notes import LOG, WITNESS, Note, NoteSignature, SigningKey, Verifier, encode_base64
from suyton.transparency.witness_client import Witness

PETER_PUBLIC_KEY = "PeterNeumann+c74f20a3+ARpc2QcUPDhMQegwxbzhKqiBfsVkmqq/LDE4izWy10TW"
PETER_PRIVATE_KEY = "PRIVATE+KEY+PeterNeumann+c74f20a3+AYEKFALVFGyNhPJEMzD1QIDr+Y7hfZx09iUvxdXHKDFz"
ENOCH_PUBLIC_KEY = "EnochRoot+af0cfe78+ATtqJ7zOtqQtYqOo0CpvDXNlMhV3HeJDpjrASKGLWdop"
GO_NOTE = """\
If you think cryptography is the answer to your problem,
then you don't know what your problem is.

— PeterNeumann x08go/ZJkuBS9UG/SffcvIAQxVBtiFupLLr8pAcElZInNIuGUgYN1FFYC2pZSNXgKvqfqdngotpRZb6KE6RyyBwJnAM=
— EnochRoot rwz+eBzmZa0SO3NbfRGzPCpDckykFXSdeX+MNtCOXm2/5n2tiOHp+vAF1aGrQ5ovTG01oOTGwnWLox33WWd1RvMc+QQ=
"""
"""From the tests of golang.org/x/mod/sumdb/note."""
C2SP_NOTE = """\
This is an example message.

— example.com/foo Uw2QOkn8srV1yJGh2VYRlL1Tnagv1YEq6TfXppzi2ONncAlTgK7Ztg1ERYNZXsYjOBH3mFXmRKuwHjG1Yu72IneyaQM=
"""
C2SP_PUBLIC_KEY = "example.com/foo+530d903a+AekyeRrm56hApGFkyQR4ZCbV54Id2LKaANYcrnKv3U2k"
NOW = datetime(2026, 3, 4, 5, 6, 7, tzinfo=UTC)


def test_published_notes_are_read_and_signed_to_the_letter():
    go_note = Note.parse_unverified(GO_NOTE)
    c2sp_note = Note.parse_unverified(C2SP_NOTE)
    peter = SigningKey.parse_private_key(PETER_PRIVATE_KEY)
    assert str(go_note) == GO_NOTE
    assert (str(peter.public_key), peter.serialize_private_key()) == (PETER_PUBLIC_KEY, PETER_PRIVATE_KEY)

    peters_signature, _enochs_signature = go_note.signatures
    assert peter.sign_note(go_note.text, NOW) == peters_signature, "Ed25519 is deterministic"

    for note, signer in ((go_note, PETER_PUBLIC_KEY), (go_note, ENOCH_PUBLIC_KEY), (c2sp_note, C2SP_PUBLIC_KEY)):
        assert note.verify_and_get_signing_time(Verifier.parse_public_key(signer))
    assert c2sp_note.verify_and_get_signing_time(peter.public_key) is None, "Peter did not sign this one"


def test_a_note_with_a_false_signature_of_a_known_key_is_refused():
    altered = Note.parse_unverified(GO_NOTE.replace("your problem,", "my problem,"))
    with pytest.raises(ProofFault, match="PeterNeumann"):
        altered.verify_and_get_signing_time(Verifier.parse_public_key(PETER_PUBLIC_KEY))


def test_a_witness_signs_the_time_too():
    key = SigningKey.generate_key("noivu.example.vn", WITNESS)
    verifier = Verifier.parse_public_key(str(key.public_key))
    signature = key.sign_note("x\n", NOW)
    assert Note.parse_unverified(str(Note("x\n", (signature,)))).verify_and_get_signing_time(verifier) == NOW

    # The signature's first eight bytes are the time in seconds.
    a_second_later = (int(NOW.timestamp()) + 1).to_bytes(8)
    redated = replace(signature, body=a_second_later + signature.body[8:])
    with pytest.raises(ProofFault):
        Note("x\n", (redated,)).verify_and_get_signing_time(verifier)


def test_a_witness_may_have_a_key_that_quantum_computers_do_not_break():
    """C2SP, tlog-cosignature: ML-DSA-44 signs a structure in place of the text."""
    key = MLDSA44PrivateKey.generate()
    name = b"w.example/1"
    root = bytes(range(32))
    text = f"example.vn/log\n7\n{encode_base64(root)}\n"
    time = int(NOW.timestamp()).to_bytes(8)
    message = b"subtree/v1\n\x00\x0bw.example/1" + time + b"\x0eexample.vn/log"
    message += (0).to_bytes(8) + (7).to_bytes(8) + root
    encoded_key = b"\x06" + key.public_key().public_bytes_raw()
    key_id = sha256(name + b"\n" + encoded_key).digest()[:4]
    witness = Verifier.parse_public_key(f"w.example/1+{key_id.hex()}+{encode_base64(encoded_key)}")
    assert Witness.parse_key_and_url(f"{witness}=https://w.example").key == witness
    line = NoteSignature("w.example/1", key_id, time + key.sign(message))
    assert Note.parse_unverified(str(Note(text, (line,)))).verify_and_get_signing_time(witness) == NOW
    with pytest.raises(ProofFault):
        Note(text.replace("7", "8"), (line,)).verify_and_get_signing_time(witness)


@pytest.mark.parametrize("cut", range(0, len(PETER_PUBLIC_KEY), 5))
def test_a_truncated_or_altered_key_is_refused(cut):
    for changed in (PETER_PUBLIC_KEY[:cut], f"{PETER_PUBLIC_KEY[:cut]}A{PETER_PUBLIC_KEY[cut + 1 :]}"):
        if changed != PETER_PUBLIC_KEY:
            with pytest.raises(ProofFault):
                Verifier.parse_public_key(changed)
    with pytest.raises(ProofFault):
        SigningKey.parse_private_key(PETER_PRIVATE_KEY[: cut + 12])


@pytest.mark.parametrize(
    "written",
    [
        "",
        "x",
        "x\n",
        "x\n\n",
        GO_NOTE[:-1],
        f"\x01{GO_NOTE}",
        f"{GO_NOTE}one more line\n",
        GO_NOTE.replace("— PeterNeumann", "— Peter Neumann"),
        GO_NOTE.replace("— PeterNeumann", "- PeterNeumann"),
        GO_NOTE + GO_NOTE.splitlines(keepends=True)[-1] * 100,
    ],
)
def test_a_malformed_note_is_refused(written):
    with pytest.raises(ProofFault):
        Note.parse_unverified(written)


@pytest.mark.parametrize("name", ["", "a b", "a+b", "a\n"])
def test_a_key_needs_a_name_that_a_note_has_room_for(name):
    with pytest.raises(ProofFault):
        SigningKey.generate_key(name, LOG)

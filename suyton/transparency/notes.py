"""Signed notes and checkpoints (C2SP: signed-note, tlog-checkpoint, tlog-cosignature).

A note is a text followed by signature lines. A checkpoint is a note with a log's size and root
hash. The log signs it, and witnesses cosign it to confirm that the log has only grown.
"""

import base64
import hashlib
import re
import secrets
from collections.abc import Iterable
from dataclasses import dataclass, replace
from datetime import UTC, datetime
from typing import Self

from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey, Ed25519PublicKey
from cryptography.hazmat.primitives.asymmetric.mldsa import MLDSA44PublicKey

from suyton.transparency.tree import ProofFault, Tree

LOG, WITNESS, NEWER_WITNESS = 1, 4, 6
"""Key types. A log signs the text (Ed25519).

A witness signs the text with a timestamp (Ed25519, or ML-DSA-44, which is only verified here).
"""

_KEY_BYTES = {LOG: 32, WITNESS: 32, NEWER_WITNESS: 1312}

MOST_SIGNATURES = 100

_NAME = re.compile(r"[^\s+]+")
_NUMBER = re.compile(r"0|[1-9][0-9]{0,17}")
_SECRET = "PRIVATE+KEY+"  # noqa: S105 (how such a line begins)


@dataclass(frozen=True)
class Verifier:
    """A public key with its holder's name, published as ``name+id+key``."""

    name: str
    kind: int
    key: bytes

    @classmethod
    def read(cls, written: str) -> Self:
        """Parse ``name+id+key``. Raises ProofFault."""
        name, _, rest = written.strip().partition("+")
        key_id, _, encoded = rest.partition("+")
        body = decode_body(encoded)
        found = cls(name, body[0] if body else 0, body[1:])
        if not _NAME.fullmatch(name) or _KEY_BYTES.get(found.kind) != len(found.key):
            raise ProofFault(f"“{written[:100]}” is no key in the form name+id+key")
        if found.id.hex() != key_id:
            raise ProofFault(f"the key of {name} has another id than it says")
        return found

    def __str__(self) -> str:
        return f"{self.name}+{self.id.hex()}+{encode_body(bytes([self.kind]) + self.key)}"

    @property
    def id(self) -> bytes:
        """The four-byte key id that signatures refer to."""
        named = self.name.encode() + b"\n" + bytes([self.kind]) + self.key
        return hashlib.sha256(named).digest()[:4]


@dataclass(frozen=True)
class SigningKey:
    """A private key with its holder's name, stored as one line that ``read`` parses."""

    name: str
    kind: int
    seed: bytes

    @classmethod
    def new(cls, name: str, kind: int) -> Self:
        """Generate a key. Raises ProofFault if the name is not valid in a note."""
        if not _NAME.fullmatch(name):
            raise ProofFault(f"“{name}” is no name of a key: it has a blank, a plus, or nothing")
        return cls(name, kind, secrets.token_bytes(32))

    @classmethod
    def read(cls, written: str) -> Self:
        """Parse a private key. Raises ProofFault."""
        name, _, rest = written.strip().removeprefix(_SECRET).partition("+")
        key_id, _, encoded = rest.partition("+")
        body = decode_body(encoded)
        if not written.startswith(_SECRET) or len(body) != 33 or body[0] not in (LOG, WITNESS):
            raise ProofFault("this is no private key for notes")
        found = cls(name, body[0], body[1:])
        if found.verifier.id.hex() != key_id:
            raise ProofFault(f"the private key of {name} was changed")
        return found

    def written(self) -> str:
        """Serialize the private key as one line, which must be kept secret."""
        body = encode_body(bytes([self.kind]) + self.seed)
        return f"{_SECRET}{self.name}+{self.verifier.id.hex()}+{body}"

    @property
    def verifier(self) -> Verifier:
        return Verifier(self.name, self.kind, self._private.public_key().public_bytes_raw())

    @property
    def _private(self) -> Ed25519PrivateKey:
        return Ed25519PrivateKey.from_private_bytes(self.seed)

    def sign(self, text: str, at: datetime) -> "NoteSignature":
        """Sign the text. A witness's signature also covers the time ``at``."""
        seconds = int(at.timestamp())
        signature = self._private.sign(_message(self.kind, text, seconds))
        time = seconds.to_bytes(8) if self.kind == WITNESS else b""
        return NoteSignature(self.name, self.verifier.id, time + signature)


@dataclass(frozen=True)
class NoteSignature:
    """One signature line of a note."""

    name: str
    key_id: bytes
    body: bytes

    @classmethod
    def read(cls, line: str) -> Self:
        """Parse a signature line. Raises ProofFault."""
        mark, _, rest = line.partition(" ")
        name, _, encoded = rest.partition(" ")
        body = decode_body(encoded)
        if mark != "—" or not _NAME.fullmatch(name) or len(body) < 5:
            raise ProofFault("a signature of the note is not written as one")
        return cls(name, body[:4], body[4:])

    def __str__(self) -> str:
        return f"— {self.name} {encode_body(self.key_id + self.body)}\n"

    def is_by(self, key: Verifier) -> bool:
        """Return whether the signature names this key. It is not verified."""
        return (self.name, self.key_id) == (key.name, key.id)


@dataclass(frozen=True)
class Note:
    """A newline-terminated text and its signatures."""

    text: str
    signatures: tuple[NoteSignature, ...]

    @classmethod
    def read(cls, written: str) -> Self:
        """Parse a note without verifying its signatures. Raises ProofFault."""
        text, _, signature_block = written.rpartition("\n\n")
        lines = signature_block.removesuffix("\n").split("\n")
        has_control_chars = any(char < " " and char != "\n" for char in written)
        if not text or has_control_chars or not signature_block.endswith("\n") or len(lines) > MOST_SIGNATURES:
            raise ProofFault("this is no signed note")
        return cls(f"{text}\n", tuple(map(NoteSignature.read, lines)))

    def __str__(self) -> str:
        return f"{self.text}\n{''.join(map(str, self.signatures))}"

    def signed_at(self, key: Verifier) -> datetime | None:
        """Verify this key's signature and return its time, or None if there is none.

        A log's signature has no time and gives the Unix epoch. An invalid signature under the key's
        name is a forgery, and raises ProofFault.
        """
        for one in self.signatures:
            if one.is_by(key):
                return _check_signature(self.text, one, key)
        return None


def _check_signature(text: str, signature: NoteSignature, key: Verifier) -> datetime:
    split = 0 if key.kind == LOG else 8
    seconds, raw_signature = int.from_bytes(signature.body[:split]), signature.body[split:]
    try:
        if key.kind == NEWER_WITNESS:
            newer = MLDSA44PublicKey.from_public_bytes(key.key)
            newer.verify(raw_signature, _newer_message(key.name, text, seconds))
        else:
            known = Ed25519PublicKey.from_public_bytes(key.key)
            known.verify(raw_signature, _message(key.kind, text, seconds))
        return datetime.fromtimestamp(seconds, UTC)
    except (InvalidSignature, ValueError, OverflowError) as error:
        raise ProofFault(f"the signature of {key.name} is not good") from error


def _message(kind: int, text: str, seconds: int) -> bytes:
    head = f"cosignature/v1\ntime {seconds}\n" if kind == WITNESS else ""
    return f"{head}{text}".encode()


def _newer_message(witness: str, text: str, seconds: int) -> bytes:
    """Build C2SP tlog-cosignature's ``cosigned_message`` for a whole tree.

    Raises ValueError or ProofFault if the text is not a checkpoint.
    """
    origin, size, root, *_ = text.split("\n")
    names = [len(one.encode()).to_bytes(1) + one.encode() for one in (witness, origin)]
    whole = bytes(8) + number(size).to_bytes(8) + decode_body(root)
    return b"subtree/v1\n\0" + names[0] + seconds.to_bytes(8) + names[1] + whole


@dataclass(frozen=True)
class Checkpoint:
    """A log's size and root hash, with the signed note that states them."""

    origin: str
    size: int
    root: bytes
    note: Note

    @classmethod
    def read(cls, written: str) -> Self:
        """Parse a checkpoint without verifying its signatures. Raises ProofFault."""
        note = Note.read(written)
        origin, size, root, *_ = [*note.text.removesuffix("\n").split("\n"), "", ""]
        if not origin or len(decode_body(root)) != 32:
            raise ProofFault("this note is no checkpoint")
        return cls(origin, number(size), decode_body(root), note)

    @classmethod
    def signed(cls, key: SigningKey, tree: Tree, at: datetime) -> Self:
        """Create and sign the tree's checkpoint. The key's name is the log's origin."""
        root = tree.root()
        text = f"{key.name}\n{tree.size}\n{encode_body(root)}\n"
        return cls(key.name, tree.size, root, Note(text, (key.sign(text, at),)))

    def __str__(self) -> str:
        return str(self.note)

    def signed_by(self, signatures: Iterable[NoteSignature]) -> "Checkpoint":
        """Return the checkpoint with its signatures replaced by these."""
        return replace(self, note=replace(self.note, signatures=tuple(signatures)))


def number(written: str) -> int:
    """Parse a non-negative integer without leading zeros. Raises ProofFault."""
    if not _NUMBER.fullmatch(written):
        raise ProofFault(f"“{written[:30]}” is no number")
    return int(written)


def hash_lines(hashes: Iterable[bytes]) -> str:
    """Encode hashes in base64, one per line."""
    return "".join(f"{encode_body(one)}\n" for one in hashes)


def read_hashes(lines: Iterable[str]) -> list[bytes]:
    """Read the hashes of a proof from their lines. Raises ProofFault."""
    hashes = [decode_body(line) for line in lines]
    if len(hashes) > 63 or any(len(one) != 32 for one in hashes):
        raise ProofFault("the hashes of the proof are not written as such")
    return hashes


def encode_body(body: bytes) -> str:
    """Encode bytes in base64."""
    return base64.b64encode(body).decode("ascii")


def decode_body(written: str) -> bytes:
    """Decode base64, or return empty bytes if it is invalid."""
    try:
        return base64.b64decode(written, validate=True)
    except ValueError:
        return b""

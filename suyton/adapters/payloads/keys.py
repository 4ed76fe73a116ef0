"""Read, create and rotate the key file that encrypts Temporal payloads.

Each line is `id base64`, the current key first; lines that begin with `#` are comments. Old data
needs the key that encrypted it, so remove a key only when `suyton payload-keys check` finds no use
of it.
"""

import base64
import binascii
import secrets
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

from suyton import secret_file
from suyton.settings import Settings, SettingsFault

KEY_BYTES = 32
"""AES-256 (NIST FIPS 197)."""
REMARK = (
    "# Keys of Suy Tôn's Temporal payloads. Keep a copy apart: without them no case can go on.\n"
)


class KeysFault(SettingsFault):
    """The key file cannot be used; the message is one sentence with what to do."""


@dataclass(frozen=True)
class PayloadKeys:
    """Keys by id, in file order. The first encrypts; all of them decrypt."""

    keys: Mapping[str, bytes]

    @property
    def current(self) -> tuple[str, bytes]:
        """The key in use, with its id."""
        return next(iter(self.keys.items()))

    @classmethod
    def read(cls, file: Path) -> "PayloadKeys":
        """Read the keys from `file`.

        Raises:
            KeysFault: it cannot be read, has no key, or a line is not `id base64`.
        """
        try:
            lines = file.read_text(encoding="ascii", errors="replace").splitlines()
        except OSError as error:
            message = f"The key file {file} cannot be read ({error.strerror})."
            raise KeysFault(f"{message} Make one with: suyton payload-keys new {file}") from error
        keys: dict[str, bytes] = {}
        for number, line in enumerate(lines, start=1):
            if line.strip() and not line.startswith("#"):
                key_id, key = _read_line(file, number, line)
                if key_id in keys:
                    raise KeysFault(f"{file}, line {number}: the key {key_id} is listed twice.")
                keys[key_id] = key
        if not keys:
            raise KeysFault(
                f"The key file {file} holds no key. Make one with: suyton payload-keys new {file}"
            )
        return cls(keys)


def read_payload_keys(settings: Settings) -> PayloadKeys | None:
    """Read the configured key file, or return None if there is none; raises KeysFault."""
    file = settings.payload_keys_file
    return PayloadKeys.read(file) if file else None


def create_key_file(file: Path) -> str:
    """Create a key file with one key, readable only by its owner, and return the key's id.

    Raises:
        KeysFault: the file already exists, or cannot be written.
    """
    key_id, line = _new_key()
    try:
        secret_file.create_private_file(file, REMARK + line)
    except FileExistsError as error:
        raise KeysFault(f"{file} already exists; nothing was changed.") from error
    except OSError as error:
        raise KeysFault(f"{file} cannot be written ({error.strerror}).") from error
    return key_id


def add_key(file: Path) -> str:
    """Append a new key and return its id. It only decrypts until it is promoted."""
    PayloadKeys.read(file)
    key_id, line = _new_key()
    text = file.read_text(encoding="utf-8")
    secret_file.replace(file, text + ("" if text.endswith("\n") else "\n") + line)
    return key_id


def promote_key(file: Path) -> str:
    """Move the last key to the top and return its id. It encrypts from the next start on."""
    PayloadKeys.read(file)
    lines = file.read_text(encoding="utf-8").splitlines()
    remarks = [line for line in lines if line.startswith("#")]
    *older, newest = [line for line in lines if line.strip() and not line.startswith("#")]
    secret_file.replace(file, "\n".join((*remarks, newest, *older)) + "\n")
    return newest.split()[0]


def _new_key() -> tuple[str, str]:
    key_id = secrets.token_hex(4)
    key = base64.b64encode(secrets.token_bytes(KEY_BYTES)).decode("ascii")
    return key_id, f"{key_id} {key}\n"


def _read_line(file: Path, number: int, line: str) -> tuple[str, bytes]:
    key_id, _, encoded = line.strip().partition(" ")
    try:
        key = base64.b64decode(encoded, validate=True)
    except binascii.Error:
        key = b""
    if len(key) != KEY_BYTES:
        raise KeysFault(
            f"{file}, line {number}: a line is “id base64”, with a key of {KEY_BYTES} bytes."
        )
    return key_id, key

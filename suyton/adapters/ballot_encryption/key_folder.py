"""Stores ballot keys in a folder, one file per key.

In the database, a destroyed key would survive in backups and the write-ahead log.
"""

import os
import secrets
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path
from urllib.parse import quote

from suyton import secret_file
from suyton.adapters.ballot_encryption.sealed_box import KeyPair, key_of, new_key, unseal
from suyton.domain.errors import BallotKeyMissing, PaperUnreadable


class FolderKeys:
    """Implements the BallotKeys port on a folder that all workers share. Needs hard links."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder

    def make(self, ballot_id: str) -> bytes:
        self._folder.mkdir(mode=0o700, parents=True, exist_ok=True)
        file = self.file_of(ballot_id)
        if not file.exists():
            self._keep(file, new_key())
        return self._key(ballot_id).public

    def unseal(self, ballot_id: str, sealed: Sequence[bytes]) -> list[bytes]:
        key = self._key(ballot_id)
        decrypted: list[bytes] = []
        for paper in sealed:
            with suppress(ValueError):
                decrypted.append(unseal(key, paper))
        if len(decrypted) < len(sealed):
            raise PaperUnreadable(ballot=ballot_id, papers=len(sealed) - len(decrypted))
        return decrypted

    def destroy(self, ballot_id: str) -> None:
        file = self.file_of(ballot_id)
        try:
            handle = os.open(file, os.O_WRONLY)
        except FileNotFoundError:
            return
        with os.fdopen(handle, "wb") as key:
            key.write(bytes(os.fstat(handle).st_size))
            key.flush()
            os.fsync(handle)
        file.unlink(missing_ok=True)
        self._sync()

    def file_of(self, ballot_id: str) -> Path:
        """Return the path of a ballot's key, which exists until the ballot is counted."""
        return self._folder / f"{quote(ballot_id, safe='')}.key"

    def _key(self, ballot_id: str) -> KeyPair:
        try:
            return key_of(bytes.fromhex(self.file_of(ballot_id).read_text(encoding="ascii")))
        except (OSError, ValueError) as error:
            raise BallotKeyMissing(ballot=ballot_id, folder=str(self._folder)) from error

    def _keep(self, file: Path, key: KeyPair) -> None:
        """Write the key atomically and durably, unless another worker was first.

        A hard link fails if the name exists. A rename would replace a key that the other worker has
        already handed out.
        """
        draft = file.with_name(f".{secrets.token_hex(8)}.new")
        try:
            secret_file.create_private_file(draft, key.secret.hex())
            with suppress(FileExistsError):
                os.link(draft, file)
        finally:
            draft.unlink(missing_ok=True)
            self._sync()

    def _sync(self) -> None:
        """Fsync the folder, so that created and deleted entries are durable."""
        folder = os.open(self._folder, os.O_RDONLY | os.O_DIRECTORY)
        try:
            os.fsync(folder)
        finally:
            os.close(folder)

"""Builds the ballot key store from the settings, and tests its folder at startup."""

import os
import secrets

from suyton.adapters.ballot_encryption.key_folder import FolderKeys
from suyton.settings import MISSING_BALLOT_KEYS_MESSAGE, Settings, SettingsFault


class BallotKeysFault(SettingsFault):
    """A worker cannot store ballot keys. The message says how to fix that."""


def build_ballot_key_store(settings: Settings) -> FolderKeys:
    """Return a worker's key store; raise BallotKeysFault if its folder is unset, read-only or lacks hard links."""
    folder = settings.ballot_keys_dir
    if folder is None:
        raise BallotKeysFault(MISSING_BALLOT_KEYS_MESSAGE)

    try:
        folder.mkdir(mode=0o700, parents=True, exist_ok=True)
        probe = folder / f".{secrets.token_hex(8)}.new"
        link = folder / f".{secrets.token_hex(8)}.link"
        probe.touch(mode=0o600, exist_ok=False)
        try:
            os.link(probe, link)
            link.unlink()
        finally:
            probe.unlink()
    except OSError as error:
        raise BallotKeysFault(
            f"SUYTON_BALLOT_KEYS_DIR: keys cannot be kept in {folder} ({error.strerror}). Make it "
            "writable for the worker, on a file system with hard links."
        ) from error
    return FolderKeys(folder)

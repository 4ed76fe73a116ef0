"""Loads the transparency log's key and witnesses from the settings."""

from pathlib import Path

from suyton import secret_file
from suyton.settings import Settings, SettingsFault
from suyton.transparency.notes import LOG, SigningKey, Verifier
from suyton.transparency.tree import ProofFault
from suyton.transparency.witnesses import LogKeys, Witness


def load_log_keys(settings: Settings) -> LogKeys | None:
    """Load the key and witnesses, or return None if no key is set. Raises SettingsFault."""
    if settings.log_key_file is None:
        return None
    try:
        own = read_key(settings.log_key_file)
        return LogKeys(own, tuple(map(Witness.read, settings.log_witnesses)))
    except ProofFault as error:
        raise SettingsFault(f"SUYTON_LOG_WITNESSES: {error}.") from error


def read_key(file: Path) -> SigningKey:
    """Read the log's private key. Raises SettingsFault."""
    try:
        return SigningKey.read(file.read_text("utf-8"))
    except (OSError, ValueError, ProofFault) as error:
        raise SettingsFault(
            f"{file} is not a log key ({error}). Make one with: suyton log-key {file} NAME"
        ) from error


def new_key(file: Path, name: str) -> Verifier:
    """Create an owner-only key file and return the public key. Raises SettingsFault."""
    try:
        key = SigningKey.new(name, LOG)
        secret_file.create_private_file(file, f"{key.written()}\n")
    except FileExistsError as error:
        raise SettingsFault(f"{file} already exists; nothing was changed.") from error
    except (OSError, ProofFault) as error:
        raise SettingsFault(f"{file} was not written: {error}.") from error
    return key.verifier

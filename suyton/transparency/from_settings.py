"""Loads the transparency log's key and witnesses from the settings."""

from pathlib import Path

from suyton import secret_file
from suyton.domain.text.url_redaction import remove_credentials
from suyton.settings import Settings, SettingsFault
from suyton.transparency.merkle_tree import ProofFault
from suyton.transparency.signed_notes import LOG, SigningKey, Verifier
from suyton.transparency.witness_client import LogKeys, Witness


def load_log_key_and_witnesses(settings: Settings) -> LogKeys | None:
    if settings.log_key_file is None:
        return None
    try:
        signing_key = read_log_signing_key(settings.log_key_file)
        witnesses = map(remove_credentials, settings.log_witnesses)  # never sent, but errors would quote them
        return LogKeys(signing_key, tuple(map(Witness.parse_key_and_url, witnesses)))
    except ProofFault as error:
        raise SettingsFault(f"SUYTON_LOG_WITNESSES: {error}.") from error


def read_log_signing_key(file: Path) -> SigningKey:
    try:
        return SigningKey.parse_private_key(file.read_text("utf-8"))
    except OSError as error:
        raise SettingsFault(secret_file.describe_unreadable_key(file, error, f"log-key {file} NAME")) from error
    except (ValueError, ProofFault) as error:
        raise SettingsFault(f"{file} is not a log key ({error}). Make one with: suyton log-key {file} NAME") from error


def create_log_key_file(file: Path, name: str) -> Verifier:
    """Write a new signing key to a file that only its owner may read, and return the public key."""
    try:
        key = SigningKey.generate_key(name, LOG)
        secret_file.create_private_file(file, f"{key.serialize_private_key()}\n")
    except FileExistsError as error:
        raise SettingsFault(f"{file} already exists; nothing was changed.") from error
    except (OSError, ProofFault) as error:
        raise SettingsFault(f"{file} was not written: {error}.") from error
    return key.public_key

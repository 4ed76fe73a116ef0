"""Builds the signing adapters, and validates their settings at startup."""

from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from pyhanko.sign.timestamps import TimeStamper
from pyhanko.sign.timestamps.requests_client import RequestsHTTPTimeStamper

from suyton.adapters.documents.laid_files import no_mirrored_folder
from suyton.adapters.documents.signing.appearance import Appearances
from suyton.adapters.documents.signing.checker import PadesChecker
from suyton.adapters.documents.signing.keys import KeyRing
from suyton.adapters.documents.signing.number_fields import NumberFields
from suyton.adapters.documents.signing.signer import Level, PadesSigner
from suyton.adapters.documents.signing.trust import TrustFolder
from suyton.ports.documents import RevocationStore
from suyton.settings import Settings, SettingsFault

TSA_TIMEOUT_SECONDS = 10


@dataclass(frozen=True)
class SigningAdapters:
    """The adapters for form fields, signing and verification, and the available keys."""

    number_fields: NumberFields
    signer: PadesSigner
    checker: PadesChecker
    keys: KeyRing


def build_signing_adapters(
    settings: Settings, laid: Callable[[], Path | None] = no_mirrored_folder, fetched: RevocationStore | None = None
) -> SigningAdapters:
    """Build the signing adapters of one process.

    A worker uses the fields and the checker; only the API has keys. ``laid`` returns the folder of
    uploaded files.

    Raises:
        SettingsFault: the PAdES level lacks a time-stamp authority, or the trust folder is
            unreadable.
    """
    level = Level(settings.pades_level)
    if level is not Level.BASIC and not settings.tsa_url:
        raise SettingsFault(
            f"SUYTON_TSA_URL is missing: signatures of level {level} need a time-stamp authority. "
            "Set it to its address, or SUYTON_PADES_LEVEL to b-b."
        )
    trust = TrustFolder(settings.trust_dir, laid, fetched)
    try:
        TrustFolder(settings.trust_dir).now()  # The database may still be unavailable.
    except (ValueError, OSError) as error:
        raise SettingsFault(f"SUYTON_TRUST_DIR cannot be read: {error}.") from error
    keys, appearances = KeyRing(settings.signing_keys_dir, laid), Appearances()
    return SigningAdapters(
        number_fields=NumberFields(appearances),
        signer=PadesSigner(keys, trust, appearances, level=level, time_stamper=_time_stamper(settings.tsa_url)),
        checker=PadesChecker(trust),
        keys=keys,
    )


def _time_stamper(url: str) -> TimeStamper | None:
    return RequestsHTTPTimeStamper(url, timeout=TSA_TIMEOUT_SECONDS) if url else None

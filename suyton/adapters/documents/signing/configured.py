"""Builds the signing adapters, and validates their settings at startup."""

from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from pyhanko.sign.timestamps import TimeStamper
from pyhanko.sign.timestamps.requests_client import RequestsHTTPTimeStamper

from suyton.adapters.documents.mirrored_files import find_no_mirrored_folder
from suyton.adapters.documents.signing.appearance import AppearanceRenderer
from suyton.adapters.documents.signing.checker import PadesChecker
from suyton.adapters.documents.signing.keys import KeyRing
from suyton.adapters.documents.signing.number_fields import NumberFields
from suyton.adapters.documents.signing.signer import PadesLevel, PadesSigner
from suyton.adapters.documents.signing.trust import TrustFolder
from suyton.ports.documents import RevocationStore
from suyton.settings import Settings, SettingsFault

TSA_TIMEOUT_SECONDS = 10


@dataclass(frozen=True)
class SigningAdapters:
    number_fields: NumberFields
    signer: PadesSigner
    checker: PadesChecker
    keys: KeyRing


def build_signing_adapters(
    settings: Settings,
    find_uploads_dir: Callable[[], Path | None] = find_no_mirrored_folder,
    revocations: RevocationStore | None = None,
) -> SigningAdapters:
    """Build the signing adapters of one process. Only the API has signing keys.

    Raises SettingsFault if the PAdES level lacks a time-stamp authority or the trust folder is unreadable.
    """
    level = PadesLevel(settings.pades_level)
    if level is not PadesLevel.BASIC and not settings.tsa_url:
        raise SettingsFault(
            f"SUYTON_TSA_URL is missing: signatures of level {level} need a time-stamp authority. "
            "Set it to its address, or SUYTON_PADES_LEVEL to b-b."
        )
    trust = TrustFolder(settings.trust_dir, find_uploads_dir, revocations)
    try:
        TrustFolder(settings.trust_dir).load_snapshot()  # The database may still be unavailable.
    except (ValueError, OSError) as error:
        raise SettingsFault(f"SUYTON_TRUST_DIR cannot be read: {error}.") from error
    keys, appearances = KeyRing(settings.signing_keys_dir, find_uploads_dir), AppearanceRenderer()
    return SigningAdapters(
        number_fields=NumberFields(appearances),
        signer=PadesSigner(keys, trust, appearances, level=level, time_stamper=_build_time_stamper(settings.tsa_url)),
        checker=PadesChecker(trust),
        keys=keys,
    )


def _build_time_stamper(url: str) -> TimeStamper | None:
    return RequestsHTTPTimeStamper(url, timeout=TSA_TIMEOUT_SECONDS) if url else None

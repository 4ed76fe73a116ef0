"""Builds the signing adapters. Their settings are validated at startup, and pyHanko is loaded on first use."""

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING

from suyton.adapters.documents.mirrored_files import find_no_mirrored_folder
from suyton.adapters.documents.signing.appearance import AppearanceRenderer
from suyton.adapters.documents.signing.key_files import has_key
from suyton.adapters.documents.signing.trust_store import TrustFolder
from suyton.adapters.lazy import build_on_first_use, import_on_first_use
from suyton.ports.documents import PaperSigner, RevocationStore, SignatureChecker
from suyton.settings import Settings, SettingsFault

if TYPE_CHECKING:
    from suyton.adapters.documents.signing import checker, keys, number_fields, signer, time_stamps
else:
    checker = import_on_first_use("suyton.adapters.documents.signing.checker")
    keys = import_on_first_use("suyton.adapters.documents.signing.keys")
    number_fields = import_on_first_use("suyton.adapters.documents.signing.number_fields")
    signer = import_on_first_use("suyton.adapters.documents.signing.signer")
    time_stamps = import_on_first_use("suyton.adapters.documents.signing.time_stamps")


@dataclass(frozen=True)
class SigningAdapters:
    number_fields: "number_fields.NumberFields"
    signer: PaperSigner
    checker: SignatureChecker
    has_key: Callable[[str], bool]


def build_signing_adapters(
    settings: Settings,
    find_uploads_dir: Callable[[], Path | None] = find_no_mirrored_folder,
    revocations: RevocationStore | None = None,
) -> SigningAdapters:
    """Build the signing adapters of one process. Only the API has signing keys.

    Raises SettingsFault if the PAdES level lacks a time-stamp authority or the trust folder is unreadable.
    """
    level = settings.pades_level
    if level != "b-b" and not settings.tsa_url:
        raise SettingsFault(
            f"SUYTON_TSA_URL is missing: signatures of level {level} need a time-stamp authority. "
            "Set it to its address, or SUYTON_PADES_LEVEL to b-b."
        )

    trust = TrustFolder(settings.trust_dir, find_uploads_dir, revocations)
    try:
        # The folder is checked alone, since `trust` also reads the database, which may still be unavailable.
        TrustFolder(settings.trust_dir).load_snapshot()
    except (ValueError, OSError) as error:
        raise SettingsFault(f"SUYTON_TRUST_DIR cannot be read: {error}.") from error
    appearances = build_on_first_use(AppearanceRenderer)

    def build_signer() -> PaperSigner:
        key_ring = keys.KeyRing(settings.signing_keys_dir, find_uploads_dir)
        stamper = time_stamps.HttpTimeStamper(settings.tsa_url) if settings.tsa_url else None
        return signer.PadesSigner(key_ring, trust, appearances, level=signer.PadesLevel(level), time_stamper=stamper)

    return SigningAdapters(
        number_fields=build_on_first_use(lambda: number_fields.NumberFields(appearances)),
        signer=build_on_first_use(build_signer),
        checker=build_on_first_use(lambda: checker.PadesChecker(trust)),
        has_key=partial(has_key, settings.signing_keys_dir),
    )


def load_signer() -> None:
    """Load pyHanko ahead of the first signature."""
    _ = signer.PadesSigner

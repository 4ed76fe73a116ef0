"""Builds the adapters that render, sign and store papers."""

from suyton.adapters.documents.decision_pdf_rendering import DecisionRenderer
from suyton.adapters.documents.letterheads import IssuingOffices, ProvinceSettingsLookup, find_no_province_settings
from suyton.adapters.documents.mirrored_files import ListServiceFiles, MirroredFiles
from suyton.adapters.documents.signing.from_settings import build_signing_adapters
from suyton.adapters.documents.typst_rendering import TypstRenderer
from suyton.ports import DocumentStore, Paperwork
from suyton.ports.documents import RevocationStore
from suyton.settings import Settings


def build_decision_pdf_adapters(
    settings: Settings,
    store: DocumentStore,
    find_settings: ProvinceSettingsLookup = find_no_province_settings,
    list_files: ListServiceFiles = dict,
    revocations: RevocationStore | None = None,
) -> Paperwork:
    """Build the adapters; raise SettingsFault for bad signing settings, TemplateFailed for bad templates."""
    signing = build_signing_adapters(settings, MirroredFiles(store, list_files).sync_folder, revocations)
    renderer = DecisionRenderer(
        TypstRenderer(settings.templates_dir),
        signing.number_fields,
        IssuingOffices(settings.templates_dir, find_settings),
        settings.public_url,
    )
    return Paperwork(
        papers=renderer, signer=signing.signer, checker=signing.checker, store=store, has_key=signing.has_key
    )

"""Builds the adapters that render, sign and store papers."""

from suyton.adapters.documents.decision_papers import DecisionRenderer
from suyton.adapters.documents.laid_files import ListServiceFiles, MirroredFiles
from suyton.adapters.documents.offices import Heading, IssuingOffices, no_province_settings
from suyton.adapters.documents.rendering import TypstRenderer
from suyton.adapters.documents.signing.configured import build_signing_adapters
from suyton.ports import DocumentStore, Paperwork
from suyton.ports.documents import RevocationStore
from suyton.settings import Settings


def build_paperwork(
    settings: Settings,
    store: DocumentStore,
    heading: Heading = no_province_settings,
    named: ListServiceFiles = dict,
    fetched: RevocationStore | None = None,
) -> Paperwork:
    """Build the rendering and signing adapters from the settings.

    ``heading`` queries the database for letterheads, and ``named`` for uploaded service-wide files.
    ``fetched`` stores fetched revocation data.

    Raises:
        SettingsFault: the PAdES level lacks a time-stamp authority, or the trust folder is
            unreadable.
        TemplateFailed: the province's templates folder cannot be used.
    """
    signing = build_signing_adapters(settings, MirroredFiles(store, named).folder, fetched)
    papers = DecisionRenderer(
        TypstRenderer(settings.templates_dir),
        signing.number_fields,
        IssuingOffices(settings.templates_dir, heading),
        settings.public_url,
    )
    return Paperwork(papers, signing.signer, signing.checker, store, signing.keys.has)

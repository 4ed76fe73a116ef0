"""Builds the adapters that render, sign and store papers."""

from suyton.adapters.documents.decision_papers import DrawnDecisions
from suyton.adapters.documents.laid_files import LaidFiles, Named
from suyton.adapters.documents.offices import Heading, IssuingOffices, unheard
from suyton.adapters.documents.rendering import TypstRenderer
from suyton.adapters.documents.signing.configured import signing_of
from suyton.ports import DocumentStore, Paperwork
from suyton.ports.documents import RevocationStore
from suyton.settings import Settings


def paperwork_of(
    settings: Settings,
    store: DocumentStore,
    heading: Heading = unheard,
    named: Named = dict,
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
    signing = signing_of(settings, LaidFiles(store, named).folder, fetched)
    papers = DrawnDecisions(
        TypstRenderer(settings.templates_dir),
        signing.number_fields,
        IssuingOffices(settings.templates_dir, heading),
        settings.public_url,
    )
    return Paperwork(papers, signing.signer, signing.checker, store, signing.keys.has)

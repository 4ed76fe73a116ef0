"""All that handles papers, built from the settings."""

from suyton.documents.decision_papers import DrawnDecisions
from suyton.documents.laid_files import LaidFiles, Named
from suyton.documents.offices import Heading, IssuingOffices, unheard
from suyton.documents.rendering import TypstRenderer
from suyton.documents.signing.configured import signing_of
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
    """Drawing and signing as the settings say; ``heading`` asks the register how papers are headed, and
    ``named`` which files the whole service needs; ``fetched`` holds fetched revocation data.

    Raises:
        SettingsFault: a level without its authority, or a trust folder that cannot be read.
        TemplateFailed: the province's folder of templates cannot be used.
    """
    signing = signing_of(settings, LaidFiles(store, named).folder, fetched)
    papers = DrawnDecisions(
        TypstRenderer(settings.templates_dir),
        signing.number_fields,
        IssuingOffices(settings.templates_dir, heading),
        settings.public_url,
    )
    return Paperwork(papers, signing.signer, signing.checker, store, signing.keys.has)

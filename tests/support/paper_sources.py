"""What papers are drawn from in tests: the same faces on every machine, our own templates."""

from functools import cache

from api.services.papers.sources import PaperSources
from suyton.adapters.documents.decision_papers import DecisionRenderer
from suyton.adapters.documents.drafts.docx_drafts import DocxDrafts
from suyton.adapters.documents.offices import Heading, IssuingOffices, no_province_settings
from suyton.adapters.documents.rendering import TypstRenderer
from suyton.adapters.documents.signing.appearance import Appearances
from suyton.adapters.documents.signing.number_fields import NumberFields
from suyton.adapters.persistence.database import Database
from suyton.ports import Rulebooks
from suyton.wording import Wording
from tests.fixtures.province import rule_packs
from tests.support.plain_papers import HeldFiles

PUBLIC_URL = "https://thidua.example.vn"


@cache
def _renderer() -> TypstRenderer:
    """One for all tests: it keeps what it has read of templates and faces."""
    return TypstRenderer(system_fonts=False)


@cache
def drawn_papers(heading: Heading = no_province_settings) -> DecisionRenderer:
    """Decisions as they are laid before their signer."""
    fields = NumberFields(Appearances(system_fonts=False))
    return DecisionRenderer(_renderer(), fields, IssuingOffices(None, heading), PUBLIC_URL)


def paper_sources(database: Database, rulebooks: Rulebooks | None = None) -> PaperSources:
    """Over this register."""
    return PaperSources(
        database.records,
        database.subject_records,
        rulebooks or rule_packs(),
        _renderer(),
        drawn_papers(),
        DocxDrafts(),
        IssuingOffices(None, database.centres.heading),
        HeldFiles(),
        Wording.load(),
        database.register.recipients_on,
        database.accounts,
        PUBLIC_URL,
    )

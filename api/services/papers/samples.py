"""Render sample papers and describe templates, for a province's administrator."""

from dataclasses import dataclass
from datetime import date, datetime

from api.services.papers.sources import (
    DOCX,
    FILE_NAMES,
    PaperSources,
    RenderedFile,
    check_paper_exists,
)
from suyton.adapters.documents.offices import render_sample_papers
from suyton.adapters.documents.rendering import Content
from suyton.domain.calendar import HANOI
from suyton.domain.documents import DocumentKind, DocumentReference, DraftPaper
from suyton.domain.units.own_papers import OwnOffice
from suyton.papers.draft_fields import fields_of
from suyton.papers.draft_samples import AT, SAMPLED, build_sample_content, ruled_certificate
from suyton.papers.office import IssuingOffice
from suyton.wording import Language


@dataclass(frozen=True)
class FieldShown:
    """A field of a Word draft: its meaning, and how a template refers to it."""

    path: str
    meaning: str
    written: str
    example: str


@dataclass(frozen=True)
class BasisShown:
    """A law or decree cited in a province's papers. ``valid_to`` is exclusive."""

    province: str
    text: str
    valid_from: date
    valid_to: date | None
    source: str
    confirmed: bool


def template_of(sources: PaperSources, draft: DraftPaper, province_id: str = "") -> RenderedFile:
    """Return the province's own Word template if there is one, else the built-in one."""
    kind = DocumentKind(draft.value)
    own = sources.own_template(kind, province_id) if province_id else b""
    return RenderedFile(own or sources.drafts.template(kind), DOCX, f"mau-{FILE_NAMES[kind]}.docx")


def list_draft_fields(
    sources: PaperSources, draft: DraftPaper, language: Language
) -> tuple[FieldShown, ...]:
    """List a draft's fields with sample values, described in the reader's language."""
    # Derive the fields from a sample draft, so that the list cannot go stale.
    office = sources.office_of(sources.records.provinces()[0].id)
    sample = _fill_sample(sources, DocumentKind(draft.value), office, AT)
    return tuple(
        FieldShown(
            one.path,
            sources.wording.say(language, f"draft_field.{one.path}"),
            one.written,
            one.example,
        )
        for one in fields_of(sample)
    )


def list_legal_bases(sources: PaperSources) -> tuple[BasisShown, ...]:
    """List the legal bases of each province's papers, with their sources."""
    offices = [sources.office_of(province.id) for province in sources.records.provinces()]
    return tuple(
        BasisShown(
            office.province, one.text, one.valid_from, one.valid_to, one.source, one.confirmed
        )
        for office in offices
        for one in office.bases
    )


def sample_paper(
    sources: PaperSources, province_id: str, kind: DocumentKind, at: datetime
) -> RenderedFile:
    """Render a province's paper with sample data."""
    check_paper_exists(kind, SAMPLED)
    content = _fill_sample(sources, kind, sources.office_of(province_id), at)
    return sources.drawn(kind, content, at, "mau")


def print_test(
    sources: PaperSources, province_id: str, award_id: str, at: datetime
) -> RenderedFile:
    """Render a printer alignment page: a certificate's overprint text with rulers."""
    rulebook, office = sources.rulebooks.packs()[-1], sources.office_of(province_id)
    content = ruled_certificate(office, rulebook, award_id, at.astimezone(HANOI).date())
    return sources.drawn(DocumentKind.CERTIFICATE_OVERPRINT, content, at, "in-thu")


def sample_draft(
    sources: PaperSources, province_id: str, draft: DraftPaper, at: datetime
) -> RenderedFile:
    """Render a Word draft with sample data."""
    kind = DocumentKind(draft.value)
    content = _fill_sample(sources, kind, sources.office_of(province_id), at)
    return sources.drafted(kind, content, province_id, "mau")


def samples(
    sources: PaperSources, province_id: str, own: OwnOffice, at: datetime
) -> dict[DocumentKind, bytes]:
    """Render sample papers with proposed office details; raise as `render_sample_papers` does."""
    office = sources.office_of.along(province_id).with_overrides(own)
    rulebook = sources.rulebooks.packs()[-1]
    return render_sample_papers(office, sources.renderer, rulebook, at, sources.term)


def try_template(
    sources: PaperSources, province_id: str, draft: DraftPaper, template: DocumentReference
) -> None:
    """Test a Word template with sample data; raise TemplateFailed or FileTooHard."""
    kind = DocumentKind(draft.value)
    content = _fill_sample(sources, kind, sources.office_of(province_id), AT)
    sources.drafts.write(kind, content, sources.handed_in(template))


def _fill_sample(
    sources: PaperSources, kind: DocumentKind, office: IssuingOffice, at: datetime
) -> Content:
    day = at.astimezone(HANOI).date()
    return build_sample_content(kind, office, sources.rulebooks.packs()[-1], day, sources.term)

"""The data and renderers that all papers need, and the file that a paper becomes."""

from collections.abc import Callable, Iterable
from dataclasses import dataclass
from datetime import UTC, datetime
from enum import StrEnum

from suyton.adapters.documents.drafts.docx_drafts import DocxDrafts
from suyton.adapters.documents.offices import IssuingOffices
from suyton.adapters.documents.rendering import Content, TypstRenderer
from suyton.adapters.persistence.accounts import Accounts
from suyton.adapters.persistence.nomination_queries import Visibility
from suyton.adapters.persistence.paper_entries import PaperEntries
from suyton.adapters.persistence.personal import Personal
from suyton.adapters.persistence.register_queries import RegisterQueries
from suyton.domain.authority import Actor
from suyton.domain.calendar import HANOI
from suyton.domain.decision.decision import Decision, Recipient
from suyton.domain.decision.issue import (
    build_verification_url,
)
from suyton.domain.documents import DocumentKind, DocumentReference
from suyton.domain.errors import NotDrawn
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.round.bloc_round import BlocRound
from suyton.domain.rules.rulebook import AwardRule
from suyton.papers.award_names import whole_award
from suyton.papers.office import IssuingOffice
from suyton.ports import DecisionPapers, DocumentStore, Rulebooks, SubjectRecords
from suyton.wording import Wording

PDF = "application/pdf"
DOCX = "application/vnd.openxmlformats-officedocument.wordprocessingml.document"

FILE_NAMES = {
    DocumentKind.SUBMISSION_LETTER: "to-trinh",
    DocumentKind.ACHIEVEMENT_REPORT: "bao-cao-thanh-tich",
    DocumentKind.BLOC_MINUTES: "bien-ban-hoi-nghi-khoi",
    DocumentKind.VOTE_COUNT_RECORD: "bien-ban-kiem-phieu",
    DocumentKind.COUNCIL_MINUTES: "bien-ban-hop-hoi-dong",
    DocumentKind.SUBMISSION_TO_CHAIRMAN: "to-trinh-chu-tich",
    DocumentKind.DECISION: "quyet-dinh",
    DocumentKind.SUBMISSION_TO_GOVERNMENT: "to-trinh-cap-tren",
    DocumentKind.CORRECTION_DECISION: "quyet-dinh-dinh-chinh",
    DocumentKind.CANCELLATION_DECISION: "quyet-dinh-huy-bo",
    DocumentKind.CERTIFICATE: "bang-khen",
    DocumentKind.CERTIFICATE_OVERPRINT: "bang-khen-in-chu",
    DocumentKind.FLAG_ORDER_SHEET: "phieu-dat-co",
    DocumentKind.MONEY_TABLE: "bang-ke-tien-thuong",
    DocumentKind.YEARLY_TABLE: "bieu-thong-ke",
    DocumentKind.CASE_HISTORY: "qua-trinh-xu-ly",
    DocumentKind.SIGNING_TEST: "trang-thu-ky",
    DocumentKind.NOTICE_OF_AWARD: "thong-bao-khen-thuong",
    DocumentKind.NOTICE_OF_NON_AWARD: "thong-bao-ket-qua-xet",
}
"""File names have no diacritics or special characters, as provincial rules on electronic dossiers
require.
"""


@dataclass(frozen=True)
class RenderedFile:
    content: bytes
    media_type: str
    name: str
    is_download: bool = False
    """Whether a browser should save even a PDF, rather than display it."""


@dataclass(frozen=True)
class Reader:
    """The requesting user, the time of the request, and what they may read."""

    actor: Actor
    at: datetime
    visibility: Visibility


@dataclass(frozen=True)
class PaperSources:
    """The dependencies for rendering papers, built once at startup."""

    records: RegisterQueries
    subject_records: SubjectRecords
    rulebooks: Rulebooks
    renderer: TypstRenderer
    papers: DecisionPapers
    """Renders a decision for signature."""
    drafts: DocxDrafts
    office_of: IssuingOffices
    store: DocumentStore
    """Holds the provinces' own templates."""
    wording: Wording
    names_on: Callable[[Decision, datetime], tuple[Recipient, ...]]
    """Returns a decision's recipients with their names on a given day."""
    accounts: Accounts
    public_url: str = ""
    """Base URL at which the public verifies papers."""
    prints: PaperEntries | None = None
    """Records downloaded drafts and gives each its print version."""
    readers: Personal | None = None
    """Records who read a disciplinary measure."""

    def record_print(self, draft: Decision, *, shows_version: bool = False) -> int:
        """Record a downloaded copy of a draft, which somebody may print and sign, and return its
        version. Return 0 for a draft as of a past day."""
        if self.prints is None or self.records.day is not None:
            return 0
        return self.prints.record_print(draft, datetime.now(UTC), shows_version=shows_version)

    def address_of(self, decision: Decision) -> str:
        """Return a decision's verification URL, or "" for an old one without a code."""
        return build_verification_url(self.public_url, decision.code)

    def office(self, case: Nomination | BlocRound, at: datetime | None = None) -> IssuingOffice:
        """Return the issuing office of the case's province at `at`, or at its last stage change."""
        day = (at or case.stage_since).astimezone(HANOI).date()
        return self.office_of(self.records.province(case.province_id, day).id)

    def term(self, vocabulary: str, code: str, /) -> str:
        """Translate a code into Vietnamese, the language of all papers."""
        return self.wording.term("vi", vocabulary, code)

    def awards(self, cases: Iterable[Nomination]) -> dict[str, str]:
        """Return the award that each nomination asks for, by nomination id."""
        return {
            one.id: whole_award(self.rulebooks.of(one).award(one.award_id), one) for one in cases
        }

    def known_awards(self, case: Nomination) -> dict[str, AwardRule]:
        """Return the awards of all rule packs by id; the case's own pack takes precedence."""
        every = {one.id: one for pack in self.rulebooks.packs() for one in pack.awards}
        return every | {one.id: one for one in self.rulebooks.of(case).awards}

    def drawn(
        self, kind: DocumentKind, content: Content, at: datetime, subject: str
    ) -> RenderedFile:
        """Render a PDF. `at` dates the file: pass the state's time, not the request's."""
        rendered = self.renderer.render(kind, content, at)
        return RenderedFile(rendered.pdf, PDF, f"{FILE_NAMES[kind]}-{subject}.pdf")

    def drafted(
        self, kind: DocumentKind, content: Content, province_id: str, subject: str
    ) -> RenderedFile:
        """Render a Word draft, from the province's own template if it has one."""
        written = self.drafts.write(kind, content, self.own_template(kind, province_id))
        return RenderedFile(written, DOCX, f"{FILE_NAMES[kind]}-{subject}.docx")

    def own_template(self, kind: DocumentKind, province_id: str) -> bytes:
        """Return the province's uploaded Word template, or empty bytes."""
        own = self.office_of.own(province_id).templates.get(kind)
        return self.handed_in(own) if own else b""

    def handed_in(self, template: DocumentReference) -> bytes:
        with self.store.open(template.sha256) as content:
            return content.read()


class Ending(StrEnum):
    """The file format of a paper that is to be signed."""

    DOCX = "docx"
    PDF = "pdf"


def check_paper_exists(paper: StrEnum, available: tuple[StrEnum, ...]) -> None:
    """Raise NotDrawn unless the paper is among the available ones."""
    if paper not in available:
        raise NotDrawn(paper=paper.value)

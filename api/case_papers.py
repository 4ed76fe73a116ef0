"""Renders the papers of a case on request, for the JSON API and the pages.

Whoever may read a case may read its papers. A paper is dated by the case's state, so the same state
gives the same bytes. The functions raise Unknown (also for a case that the user may not see),
NotDrawn and TemplateFailed.
"""

import re
from base64 import b64encode
from collections.abc import Callable, Iterable
from contextlib import suppress
from dataclasses import dataclass, replace
from datetime import UTC, date, datetime
from enum import StrEnum
from hashlib import sha256

from starlette.responses import Response

from api.explaining import find_rulebook
from api.sight import (
    find_decision,
    find_round,
    find_sitting,
    may_read,
    note_discipline_read,
    read_nominee_record,
    seen_nomination,
)
from suyton.documents.drafts.docx_drafts import DocxDrafts
from suyton.documents.offices import IssuingOffices, drawn_samples
from suyton.documents.page_pictures import PageWords, picture, words
from suyton.documents.rendering import Content, TypstRenderer
from suyton.domain.authority import Actor, Role
from suyton.domain.ballot.ballot import BallotStage, LineResult
from suyton.domain.calendar import HANOI
from suyton.domain.decision.changes import apply_changes
from suyton.domain.decision.citing import follow_grant
from suyton.domain.decision.decision import Decision, DecisionKind, DecisionStage, Recipient
from suyton.domain.decision.issue import (
    add_prizes,
    check_may_print,
    day_of,
    deduct_other_titles,
    is_paid_alike,
    may_print,
    name_recipients,
    signed_on,
    verify_address,
)
from suyton.domain.decision.signing_mode import SigningWays
from suyton.domain.documents import DocumentKind, DocumentReference, DraftPaper
from suyton.domain.errors import NotDrawn, PrizeUncertain, Unknown
from suyton.domain.nomination.nomination import Nomination, NominationStage
from suyton.domain.round.bloc_round import BlocRound, RoundStage
from suyton.domain.rules.rulebook import AwardRule, Rulebook
from suyton.domain.sitting.course import read_course
from suyton.domain.sitting.minutes import LineMinutes, minutes_of, minutes_of_round
from suyton.domain.sitting.state import Sitting, SittingStage
from suyton.domain.units.organisation import Unit
from suyton.domain.units.own_papers import OwnOffice
from suyton.papers.achievement_report import UnitScore, achievement_report
from suyton.papers.award_names import whole_award
from suyton.papers.bloc_minutes import bloc_minutes
from suyton.papers.certificate import certificates_of
from suyton.papers.council_minutes import council_minutes
from suyton.papers.decision import KINDS, content_of
from suyton.papers.draft_fields import fields_of
from suyton.papers.draft_samples import AT, SAMPLED, ruled_certificate, sample_said
from suyton.papers.flag_order import flag_order_of
from suyton.papers.money_table import money_table_of
from suyton.papers.notices import notice_of_award, notice_of_non_award
from suyton.papers.office import IssuingOffice
from suyton.papers.submission_letter import proposed_at, submission_letter
from suyton.papers.submission_to_chairman import SubmittedCase, submission_to_chairman
from suyton.papers.vote_count import vote_count_of_round, vote_count_of_sitting
from suyton.persistence.accounts import Accounts
from suyton.persistence.lists import Sight
from suyton.persistence.paper_entries import PaperEntries
from suyton.persistence.personal import Personal
from suyton.persistence.register_queries import RegisterQueries
from suyton.ports import DecisionPapers, DocumentStore, Rulebooks, SubjectRecords
from suyton.wording import Language, Wording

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

_FOREIGN = re.compile(r"[^A-Za-z0-9.-]+")


@dataclass(frozen=True)
class Reader:
    """The requesting user, the time of the request, and what they may read."""

    actor: Actor
    at: datetime
    sight: Sight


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
        return verify_address(self.public_url, decision.code)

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

    def drawn(self, kind: DocumentKind, content: Content, at: datetime, subject: str) -> Response:
        """Render a PDF response. `at` dates the file: pass the state's time, not the request's."""
        rendered = self.renderer.render(kind, content, at)
        return as_file(rendered.pdf, PDF, f"{FILE_NAMES[kind]}-{subject}.pdf")

    def drafted(
        self, kind: DocumentKind, content: Content, province_id: str, subject: str
    ) -> Response:
        """Render a Word draft, from the province's own template if it has one."""
        written = self.drafts.write(kind, content, self.own_template(kind, province_id))
        return as_file(written, DOCX, f"{FILE_NAMES[kind]}-{subject}.docx")

    def own_template(self, kind: DocumentKind, province_id: str) -> bytes:
        """Return the province's uploaded Word template, or empty bytes."""
        own = self.office_of.own(province_id).templates.get(kind)
        return self.handed_in(own) if own else b""

    def handed_in(self, template: DocumentReference) -> bytes:
        with self.store.open(template.sha256) as content:
            return content.read()


def as_file(content: bytes, media_type: str, name: str) -> Response:
    """Build the response for a generated file: inline for a PDF, else a download."""
    disposition = "inline" if media_type == PDF else "attachment"
    return Response(
        content,
        media_type=media_type,
        headers={"Content-Disposition": f'{disposition}; filename="{_FOREIGN.sub("-", name)}"'},
    )


@dataclass(frozen=True)
class PaperShown:
    """A paper's preview for ``parts/paper.html``.

    ``address`` is the PDF's URL; with ``?page=1`` it returns an image of that page.
    """

    address: str
    pages: tuple[PageWords, ...]
    sha256: str
    pictures: tuple[str, ...] = ()
    """Page images as data URLs, for a paper that is not stored and so has no URL."""


def show_paper(paper: Response | bytes, address: str) -> PaperShown:
    """Build the preview of a rendered or stored PDF."""
    pdf = _pdf_of(paper)
    return PaperShown(address, words(pdf), sha256(pdf).hexdigest())


def shown_at_once(pdf: bytes) -> PaperShown:
    """Build a preview with inline page images, for a PDF that has no URL."""
    preview = show_paper(pdf, "")
    pages = (picture(pdf, page) or b"" for page in range(1, len(preview.pages) + 1))
    return replace(
        preview, pictures=tuple(f"data:image/png;base64,{b64encode(one).decode()}" for one in pages)
    )


def picture_of_page(paper: Response | bytes, page: int) -> Response:
    """Render one page as a PNG response; raise Unknown if there is no such page."""
    return as_picture(picture(_pdf_of(paper), page), page)


def as_picture(png: bytes | None, page: int) -> Response:
    """Wrap a page image in a response; raise Unknown if there is none."""
    if not png:
        raise Unknown(noun="page", id=str(page))
    return Response(png, media_type="image/png")


def _pdf_of(paper: Response | bytes) -> bytes:
    return paper if isinstance(paper, bytes) else bytes(paper.body)


class RoundPaper(StrEnum):
    """Papers of a bloc's year."""

    BLOC_MINUTES = DocumentKind.BLOC_MINUTES.value
    VOTE_COUNT_RECORD = DocumentKind.VOTE_COUNT_RECORD.value


class SittingPaper(StrEnum):
    """Papers of a sitting."""

    COUNCIL_MINUTES = DocumentKind.COUNCIL_MINUTES.value
    VOTE_COUNT_RECORD = DocumentKind.VOTE_COUNT_RECORD.value
    SUBMISSION_TO_CHAIRMAN = DocumentKind.SUBMISSION_TO_CHAIRMAN.value


class NominationPaper(StrEnum):
    """Papers of a nomination, which its unit may use as a starting point."""

    SUBMISSION_LETTER = DocumentKind.SUBMISSION_LETTER.value
    ACHIEVEMENT_REPORT = DocumentKind.ACHIEVEMENT_REPORT.value


class Ending(StrEnum):
    """The file format of a paper that is to be signed."""

    DOCX = "docx"
    PDF = "pdf"


def round_papers(round_: BlocRound) -> tuple[RoundPaper, ...]:
    """List a round's available papers. The minutes wait until any tie is settled."""
    if round_.tally is None or round_.stage is RoundStage.BALLOTING:
        return ()
    if round_.stage is RoundStage.TIED:
        return (RoundPaper.VOTE_COUNT_RECORD,)
    return tuple(RoundPaper)


def sitting_papers(sitting: Sitting) -> tuple[SittingPaper, ...]:
    """List a sitting's available papers: none during the vote, to hide partial results."""
    if sitting.stage is SittingStage.VOTING:
        return ()
    lines = sitting.tally.lines if sitting.tally else ()
    papers = [SittingPaper.VOTE_COUNT_RECORD] if sitting.tally else []
    if sitting.stage is SittingStage.CONCLUDED:
        papers.insert(0, SittingPaper.COUNCIL_MINUTES)
        if any(line.result is LineResult.CARRIED for line in lines):
            papers.append(SittingPaper.SUBMISSION_TO_CHAIRMAN)
    return tuple(papers)


def nomination_papers(sight: Sight, nomination: Nomination) -> tuple[NominationPaper, ...]:
    """List the nomination's papers that the user may read.

    The report contains the nominee's record, which the bloc may not read.
    """
    if may_read(sight, nomination.unit_id):
        return tuple(NominationPaper)
    return (NominationPaper.SUBMISSION_LETTER,)


def round_paper(sources: PaperSources, round_id: str, paper: RoundPaper, sight: Sight) -> Response:
    """Render a paper of a round as a PDF."""
    round_ = find_round(sources.records, sight, round_id)
    check_paper_exists(paper, round_papers(round_))
    cases = sources.records.nominations_by_id(one.nomination_id for one in round_.slate)
    office, awards = sources.office(round_), sources.awards(cases.values())
    counted_at, rulebook = _counted_at(sources, round_), find_rulebook(sources.rulebooks, round_)
    if paper is RoundPaper.VOTE_COUNT_RECORD:
        content = vote_count_of_round(round_, counted_at, office, awards, rulebook)
    else:
        unreturned = _list_unreturned(sources, round_)
        content = bloc_minutes(round_, counted_at, unreturned, office, awards, rulebook)
    return sources.drawn(DocumentKind(paper.value), content, round_.stage_since, round_id)


def sitting_paper(
    sources: PaperSources, sitting_id: str, paper: SittingPaper, sight: Sight
) -> Response:
    """Render a paper of a sitting as a PDF."""
    sitting = find_sitting(sources.records, sight, sitting_id)
    check_paper_exists(paper, sitting_papers(sitting))
    items = [*sitting.agenda, *(one.item for one in sitting.set_aside)]
    cases = sources.records.nominations_by_id(one.nomination_id for one in items)
    office, awards = sources.office_of(sitting.province_id), sources.awards(cases.values())
    course = read_course(one.entry for one in sources.records.chain(sitting.chain))
    if paper is SittingPaper.COUNCIL_MINUTES:
        at = course.opened_at or sitting.stage_since
        holders = sources.accounts.holders({Role.COUNCIL_SECRETARY}, sitting.council_id, at)
        secretaries = {account.id: account.name for account, _ in holders}
        content = council_minutes(sitting, office, awards, course, secretaries)
    elif paper is SittingPaper.VOTE_COUNT_RECORD:
        content = vote_count_of_sitting(
            sitting, _counted_at(sources, sitting), office, awards, course
        )
    else:
        submitted = {
            name: SubmittedCase(one.subject_kind, one.is_decided_above)
            for name, one in cases.items()
        }
        content = submission_to_chairman(sitting, submitted, office, awards, sources.term)
    return sources.drawn(DocumentKind(paper.value), content, sitting.stage_since, sitting_id)


def nomination_paper(
    sources: PaperSources, nomination_id: str, paper: NominationPaper, reader: Reader
) -> Response:
    """Render a nomination's paper as a PDF, dated when it was proposed."""
    nomination = seen_nomination(sources.records, reader.sight, nomination_id)
    check_paper_exists(paper, nomination_papers(reader.sight, nomination))
    content, at = _say_for_unit(sources, nomination, paper, reader), proposed_at(nomination)
    return sources.drawn(DocumentKind(paper.value), content, at, nomination_id)


def paper_before_sending(
    sources: PaperSources,
    nomination: Nomination,
    wanted: NominationPaper,
    ending: Ending,
    reader: Reader,
) -> Response:
    """Render a paper of an unsent nomination, to be signed and submitted with it."""
    kind, content = DocumentKind(wanted.value), _say_for_unit(sources, nomination, wanted, reader)
    if ending is Ending.DOCX:
        return sources.drafted(kind, content, nomination.province_id, nomination.id)
    response = sources.drawn(kind, content, nomination.stage_since, nomination.id)
    disposition = response.headers["Content-Disposition"]
    response.headers["Content-Disposition"] = disposition.replace("inline", "attachment")
    return response


def _say_for_unit(
    sources: PaperSources, nomination: Nomination, paper: NominationPaper, reader: Reader
) -> Content:
    if paper is NominationPaper.ACHIEVEMENT_REPORT:
        return _report_of(sources, nomination, reader)
    unit = _unit_of(sources, nomination)
    award = sources.rulebooks.of(nomination).award(nomination.award_id)
    office = sources.office(nomination, proposed_at(nomination))
    return submission_letter(nomination, unit, award, office, sources.term)


def check_paper_exists(paper: StrEnum, available: tuple[StrEnum, ...]) -> None:
    """Raise NotDrawn unless the paper is among the available ones."""
    if paper not in available:
        raise NotDrawn(paper=paper.value)


def _report_of(sources: PaperSources, nomination: Nomination, reader: Reader) -> Content:
    at = proposed_at(nomination)
    # A unit revising a returned report needs the facts recorded since it proposed.
    until = None if nomination.stage is NominationStage.RETURNED else at
    record = read_nominee_record(sources.subject_records, nomination, reader.sight, until)
    if record.disciplines and sources.readers:
        note_discipline_read(
            sources.readers, record.subject_id, record.unit_id, reader.actor, reader.at
        )
    granted = sources.records.nominations_by_id(one.nomination_id for one in record.honours)
    return achievement_report(
        nomination,
        _unit_of(sources, nomination),
        record,
        _find_own_score(sources, nomination),
        sources.known_awards(nomination),
        sources.office(nomination, at),
        sources.term,
        sources.awards(granted.values()),
    )


def _unit_of(sources: PaperSources, nomination: Nomination) -> Unit:
    """Return the unit under its name when it proposed, with no short name if renamed since."""
    unit = sources.records.unit(nomination.unit_id)
    if unit.name == nomination.unit_name:
        return unit
    return Unit(unit.id, nomination.unit_name)


def _find_own_score(sources: PaperSources, nomination: Nomination) -> UnitScore | None:
    """Return the unit's score in its round; None for a person, who is not scored."""
    if not nomination.round_id or nomination.subject_id:
        return None
    round_ = sources.records.round(nomination.round_id)
    line = round_.line(nomination.unit_id)
    return None if line.self_score is None else UnitScore(line, round_.table)


def _counted_at(sources: PaperSources, case: BlocRound | Sitting) -> datetime:
    """Return when the case's ballot was counted or voided."""
    entries = sources.records.chain(f"ballot:{case.tally.ballot_id}") if case.tally else ()
    ended = {BallotStage.COUNTED, BallotStage.VOID}
    counts = (one.entry.at for one in entries if one.entry.stage_to in ended)
    return next(counts, case.stage_since)


def _list_unreturned(sources: PaperSources, round_: BlocRound) -> tuple[str, ...]:
    """List the units that did not vote in the counted ballot."""
    ballot_id = round_.tally.ballot_id if round_.tally else round_.ballot_id
    return tuple(one.name for one in sources.records.ballot(ballot_id).turnout.awaited)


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


def nomination_draft(
    sources: PaperSources,
    nomination_id: str,
    reader: Reader,
    paper: NominationPaper = NominationPaper.SUBMISSION_LETTER,
) -> Response:
    """Render a nomination's submission letter or achievement report as a Word draft."""
    nomination = seen_nomination(sources.records, reader.sight, nomination_id)
    check_paper_exists(paper, nomination_papers(reader.sight, nomination))
    content = _say_for_unit(sources, nomination, paper, reader)
    province_id = sources.office(nomination, proposed_at(nomination)).province_id
    return sources.drafted(DocumentKind(paper.value), content, province_id, nomination_id)


def decision_draft(sources: PaperSources, decision_id: str, sight: Sight) -> Response:
    """Render a decision that grants an award as a Word draft."""
    decision = find_decision(sources.records, sight, decision_id)
    check_paper_exists(DraftPaper.DECISION, decision_drafts(decision))
    content = _decision_of(sources, decision)
    return sources.drafted(DocumentKind.DECISION, content, decision.province_id, decision_id)


def decision_drafts(decision: Decision) -> tuple[DraftPaper, ...]:
    """List a decision's Word drafts. Only a grant has a template."""
    return (DraftPaper.DECISION,) if decision.kind is DecisionKind.GRANT else ()


def template_of(sources: PaperSources, draft: DraftPaper, province_id: str = "") -> Response:
    """Return the province's own Word template if there is one, else the built-in one."""
    kind = DocumentKind(draft.value)
    own = sources.own_template(kind, province_id) if province_id else b""
    return as_file(own or sources.drafts.template(kind), DOCX, f"mau-{FILE_NAMES[kind]}.docx")


def fields_shown(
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


def bases_shown(sources: PaperSources) -> tuple[BasisShown, ...]:
    """List the legal bases of each province's papers, with their sources."""
    offices = [sources.office_of(province.id) for province in sources.records.provinces()]
    return tuple(
        BasisShown(
            office.province, one.text, one.valid_from, one.valid_to, one.source, one.confirmed
        )
        for office in offices
        for one in office.bases
    )


def _decision_of(sources: PaperSources, decision: Decision) -> Content:
    """Build the decision's content, dated by its last stage change."""
    rulebook = rules_of(sources, decision)
    if decision.stage is DecisionStage.IN_SIGNING:
        decision = as_laid(sources, decision, rulebook, datetime.now(UTC))
        sources.record_print(decision)
    office = sources.office_of(decision.province_id)
    day = decision.stage_since.astimezone(HANOI).date()
    return content_of(decision, office, rulebook, day)[1]


class DecisionPaper(StrEnum):
    """Papers rendered for a draft decision, or for an issued decision that grants awards."""

    DRAFT = "draft"
    PRINTED_DRAFT = "printed_draft"
    """The draft, for printing and signing by hand."""
    CERTIFICATE = DocumentKind.CERTIFICATE.value
    CERTIFICATE_OVERPRINT = DocumentKind.CERTIFICATE_OVERPRINT.value
    FLAG_ORDER_SHEET = DocumentKind.FLAG_ORDER_SHEET.value
    MONEY_TABLE = DocumentKind.MONEY_TABLE.value


class NoticePaper(StrEnum):
    """Notices that inform a unit of its nomination's result."""

    NOTICE_OF_AWARD = DocumentKind.NOTICE_OF_AWARD.value
    NOTICE_OF_NON_AWARD = DocumentKind.NOTICE_OF_NON_AWARD.value


OF_DRAFTS = (DecisionPaper.DRAFT, DecisionPaper.PRINTED_DRAFT)
_CERTIFICATES = frozenset({DecisionPaper.CERTIFICATE, DecisionPaper.CERTIFICATE_OVERPRINT})

_WITH_CERTIFICATES = frozenset({DecisionKind.GRANT, DecisionKind.CORRECT})

_NOT_AWARDED = frozenset(
    {
        NominationStage.NOT_ACCLAIMED,
        NominationStage.REFUSED,
        NominationStage.NOT_RECOMMENDED,
        NominationStage.NOT_GRANTED,
    }
)


def decision_papers(sources: PaperSources, decision: Decision) -> tuple[DecisionPaper, ...]:
    """List a decision's available papers.

    A draft can be read before signing. An issued grant has certificates, or an order sheet if the
    award is a flag. A correction has these papers for the names that it corrects.
    """
    if decision.stage is DecisionStage.SENT_BACK:
        return (DecisionPaper.DRAFT,)
    if decision.stage is DecisionStage.IN_SIGNING:
        return OF_DRAFTS
    if decision.stage is not DecisionStage.ISSUED or decision.kind not in _WITH_CERTIFICATES:
        return ()
    if not as_it_stands(sources, decision).standing:
        return ()
    flag = decision.award_id in sources.office_of(decision.province_id).flags
    left_out = {*OF_DRAFTS}
    left_out |= _CERTIFICATES if flag else {DecisionPaper.FLAG_ORDER_SHEET}
    if not decision.total_vnd or decision.kind is DecisionKind.CORRECT:
        left_out.add(DecisionPaper.MONEY_TABLE)
    return tuple(one for one in DecisionPaper if one not in left_out)


def as_it_stands(sources: PaperSources, decision: Decision) -> Decision:
    """Return an issued decision with later corrections and cancellations applied.

    For a correction, return the corrected decision with only the corrected recipients.
    """
    corrects = decision.kind is DecisionKind.CORRECT
    granted = sources.records.decision(decision.refers_to) if corrects else decision
    after = apply_changes(granted, sources.records.changes_of(granted.id))
    if not corrects:
        return after
    named = {one.nomination_id for one in decision.standing}
    return replace(
        after, recipients=tuple(one for one in after.recipients if one.nomination_id in named)
    )


def papers_for(
    sources: PaperSources, decision: Decision, reader: Reader
) -> tuple[DecisionPaper, ...]:
    """List a decision's papers for this user. Certificates need permission to print."""
    papers = decision_papers(sources, decision)
    if DecisionPaper.PRINTED_DRAFT in papers and not _ways_of(sources, decision).on_paper:
        return (DecisionPaper.DRAFT,)
    if may_print(decision, reader.actor, reader.at):
        return papers
    return tuple(one for one in papers if one not in _CERTIFICATES)


def _ways_of(sources: PaperSources, draft: Decision) -> SigningWays:
    return sources.office_of.own(draft.province_id).signing.ways_for(draft.stage_since)


def notices(sight: Sight, nomination: Nomination) -> tuple[NoticePaper, ...]:
    """List the notice of a finished nomination, for its unit and the province's centre."""
    if not may_read(sight, nomination.unit_id):
        return ()
    if nomination.stage is NominationStage.AWARDED and nomination.decision_id:
        return (NoticePaper.NOTICE_OF_AWARD,)
    return (NoticePaper.NOTICE_OF_NON_AWARD,) if nomination.stage in _NOT_AWARDED else ()


def decision_paper(
    sources: PaperSources,
    decision_id: str,
    paper: DecisionPaper,
    reader: Reader,
    *,
    is_download: bool = False,
) -> Response:
    """Render a decision's paper as a PDF.

    Raises NotAuthorised for a certificate if the user may not print it.
    """
    decision = find_decision(sources.records, reader.sight, decision_id)
    check_paper_exists(paper, decision_papers(sources, decision))
    if paper is DecisionPaper.PRINTED_DRAFT:
        _ways_of(sources, decision).check_on_paper()
    if paper in _CERTIFICATES:
        check_may_print(decision, reader.actor, reader.at)
    if paper in OF_DRAFTS:
        is_printed = paper is DecisionPaper.PRINTED_DRAFT
        return _draft(sources, decision, is_printed=is_printed, is_download=is_download)
    office, rulebook = sources.office_of(decision.province_id), rules_of(sources, decision)
    granted = as_it_stands(sources, decision)
    on = day_of(granted)
    if paper is DecisionPaper.FLAG_ORDER_SHEET:
        content = flag_order_of(granted, office, rulebook, on)
    elif paper is DecisionPaper.MONEY_TABLE:
        content = money_table_of(granted, office, rulebook, signed_on(granted), on)
    else:
        content = certificates_of(
            granted, office, rulebook, on, address=sources.address_of(granted)
        )
    return sources.drawn(DocumentKind(paper.value), content, decision.stage_since, decision_id)


def _draft(
    sources: PaperSources, decision: Decision, *, is_printed: bool, is_download: bool
) -> Response:
    """Render exactly the PDF that the signer would be given now.

    The printed variant has blanks for the number and date, and its version in the footer.
    """
    rulebook = rules_of(sources, decision)
    referred = sources.records.decision(decision.refers_to) if decision.refers_to else None
    was_sent_back = decision.stage is DecisionStage.SENT_BACK
    at = decision.stage_since if was_sent_back else datetime.now(UTC)
    draft = as_laid(sources, decision, rulebook, at)
    if is_printed:
        draft = replace(draft, print_version=sources.record_print(draft, shows_version=True))
    elif is_download and not was_sent_back:
        sources.record_print(draft)
    refers_on = day_of(referred) if referred else None
    pdf = sources.papers.prepare(draft, rulebook, refers_on, decision.stage_since)
    if is_printed:
        pdf = sources.papers.fill(draft, pdf)
    return as_file(pdf, PDF, f"{FILE_NAMES[KINDS[decision.kind]]}-{decision.id}.pdf")


def sample_paper(
    sources: PaperSources, province_id: str, kind: DocumentKind, at: datetime
) -> Response:
    """Render a province's paper with sample data."""
    check_paper_exists(kind, SAMPLED)
    content = _fill_sample(sources, kind, sources.office_of(province_id), at)
    return sources.drawn(kind, content, at, "mau")


def print_test(sources: PaperSources, province_id: str, award_id: str, at: datetime) -> Response:
    """Render a printer alignment page: a certificate's overprint text with rulers."""
    rulebook, office = sources.rulebooks.packs()[-1], sources.office_of(province_id)
    content = ruled_certificate(office, rulebook, award_id, at.astimezone(HANOI).date())
    return sources.drawn(DocumentKind.CERTIFICATE_OVERPRINT, content, at, "in-thu")


def sample_draft(
    sources: PaperSources, province_id: str, draft: DraftPaper, at: datetime
) -> Response:
    """Render a Word draft with sample data."""
    kind = DocumentKind(draft.value)
    content = _fill_sample(sources, kind, sources.office_of(province_id), at)
    return sources.drafted(kind, content, province_id, "mau")


def samples(
    sources: PaperSources, province_id: str, own: OwnOffice, at: datetime
) -> dict[DocumentKind, bytes]:
    """Render sample papers with proposed office details; raise as `drawn_samples` does."""
    office = sources.office_of.along(province_id).saying(own)
    rulebook = sources.rulebooks.packs()[-1]
    return drawn_samples(office, sources.renderer, rulebook, at, sources.term)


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
    return sample_said(kind, office, sources.rulebooks.packs()[-1], day, sources.term)


def as_laid(
    sources: PaperSources, decision: Decision, rulebook: Rulebook, at: datetime
) -> Decision:
    """Return the draft with the recipients' names and prize money valid at `at`."""
    priced = add_prizes(with_current_grant(sources.records, decision), rulebook, at)
    return name_recipients(priced, sources.names_on(priced, at))


def with_current_grant(records: RegisterQueries, decision: Decision) -> Decision:
    """Return a draft correction or cancellation as it describes its grant now, without a prepared
    file that says otherwise. Any other decision is returned as it is."""
    if not decision.refers_to or decision.stage is not DecisionStage.IN_SIGNING:
        return decision
    grant = records.decision(decision.refers_to)
    current = follow_grant(decision, grant, records.changes_of(grant.id))
    return decision if current == decision else replace(current, paper=None)


def notice_of(
    sources: PaperSources, nomination_id: str, paper: NoticePaper, sight: Sight
) -> Response:
    """Render the notice that informs a unit of its nomination's result."""
    nomination = seen_nomination(sources.records, sight, nomination_id)
    check_paper_exists(paper, notices(sight, nomination))
    if paper is NoticePaper.NOTICE_OF_AWARD:
        content = _award_told(sources, nomination)
    else:
        content = _non_award_told(sources, nomination)
    return sources.drawn(DocumentKind(paper.value), content, nomination.stage_since, nomination_id)


def _award_told(sources: PaperSources, nomination: Nomination) -> Content:
    decision = as_it_stands(sources, sources.records.decision(nomination.decision_id))
    found = [one for one in decision.standing if one.nomination_id == nomination.id]
    if not found:
        raise NotDrawn(paper=NoticePaper.NOTICE_OF_AWARD.value)
    office = sources.office_of(decision.province_id)
    award = sources.rulebooks.of(nomination).award(nomination.award_id)
    if nomination.is_decided_above and nomination.decided_at:
        # Our decision is only the forwarding letter: cite the higher authority's number and date.
        granting = replace(decision, number=nomination.decision_number)
        day = nomination.decided_at.astimezone(HANOI).date()
        return notice_of_award(granting, found[0], office, award, day)
    address = sources.address_of(decision)
    return notice_of_award(decision, found[0], office, award, day_of(decision), address=address)


def _non_award_told(sources: PaperSources, nomination: Nomination) -> Content:
    reason = sources.wording.retold("vi", nomination.reason)
    return notice_of_non_award(
        replace(nomination, reason=reason),
        sources.office(nomination),
        sources.rulebooks.of(nomination).award(nomination.award_id),
        sources.term("outcome.unit", nomination.outcome or nomination.stage.value),
        _count_of(sources, nomination),
    )


def _count_of(sources: PaperSources, nomination: Nomination) -> LineMinutes | None:
    """Return the nomination's line of the vote count that rejected it, if any."""
    lines: tuple[LineMinutes, ...] = ()
    if nomination.stage is NominationStage.NOT_RECOMMENDED and nomination.sitting_id:
        lines = minutes_of(sources.records.sitting(nomination.sitting_id)).lines
    elif nomination.stage is NominationStage.NOT_ACCLAIMED and nomination.round_id:
        round_ = sources.records.round(nomination.round_id)
        minutes = minutes_of_round(round_, find_rulebook(sources.rulebooks, round_))
        lines = minutes.lines if minutes else ()
    return next((one for one in lines if one.nomination_id == nomination.id), None)


def with_expected_prizes(
    sources: PaperSources, decisions: Iterable[Decision], at: datetime
) -> tuple[Decision, ...]:
    """Return the decisions, each draft with the prize money it would get if prepared at `at`.

    A prepared paper that shows other amounts is dropped.
    """
    every = tuple(with_current_grant(sources.records, one) for one in decisions)
    firsts = sources.records.nominations_by_id(
        one.recipients[0].nomination_id for one in every if one.stage is DecisionStage.IN_SIGNING
    )

    def with_money(one: Decision) -> Decision:
        first = firsts.get(one.recipients[0].nomination_id)
        if first is not None and one.stage is DecisionStage.IN_SIGNING:
            with suppress(PrizeUncertain):  # the signer gets this error when preparing it
                priced = add_prizes(one, sources.rulebooks.of(first), at)
                return priced if is_paid_alike(one, priced) else replace(priced, paper=None)
        return one

    priced = tuple(map(with_money, every))
    titles = {
        one.id: one for one in priced if one.is_title and one.stage is DecisionStage.IN_SIGNING
    }
    paid = sources.records.paid_by_other_titles(titles.values(), at)

    return tuple(deduct_other_titles(one, paid) if one.id in titles else one for one in priced)


def rules_of(sources: PaperSources, decision: Decision) -> Rulebook:
    """Return the decision's rulebook; all its nominations share one rule pack."""
    first = sources.records.nomination(decision.recipients[0].nomination_id)
    return sources.rulebooks.of(first)

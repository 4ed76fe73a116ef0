"""Papers that are drawn when someone asks for them: the same for programs and for the pages.

What may be read of a case may be read as its paper. The state dates the paper, so that the same
state gives the same bytes. Each function raises Unknown, also for what is out of sight, NotDrawn and
TemplateFailed.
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
"""File names bear neither diacritics nor special characters (as provinces' rules on electronic
dossiers ask)."""

_FOREIGN = re.compile(r"[^A-Za-z0-9.-]+")


@dataclass(frozen=True)
class Reader:
    """Who asks, when, and what they may read."""

    actor: Actor
    at: datetime
    sight: Sight


@dataclass(frozen=True)
class PaperSources:
    """Built once in ``create_app``; papers take what they need from here."""

    records: RegisterQueries
    subject_records: SubjectRecords
    rulebooks: Rulebooks
    renderer: TypstRenderer
    papers: DecisionPapers
    """Draws a decision as it is laid before its signer."""
    drafts: DocxDrafts
    office_of: IssuingOffices
    store: DocumentStore
    """Where the provinces' own templates lie."""
    wording: Wording
    names_on: Callable[[Decision, datetime], tuple[Recipient, ...]]
    """Whom a decision names, under the names of that day."""
    accounts: Accounts
    public_url: str = ""
    """Where people outside verify papers."""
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
        """Where an issued decision can be verified; empty for those of before codes."""
        return verify_address(self.public_url, decision.code)

    def office(self, case: Nomination | BlocRound, at: datetime | None = None) -> IssuingOffice:
        """Return the office of the province that dealt with the case when it came to where it is,
        or at another time."""
        day = (at or case.stage_since).astimezone(HANOI).date()
        return self.office_of(self.records.province(case.province_id, day).id)

    def term(self, vocabulary: str, code: str, /) -> str:
        """Papers are written in Vietnamese, whatever language their reader has chosen."""
        return self.wording.term("vi", vocabulary, code)

    def awards(self, cases: Iterable[Nomination]) -> dict[str, str]:
        """What each nomination asks for, by its id."""
        return {
            one.id: whole_award(self.rulebooks.of(one).award(one.award_id), one) for one in cases
        }

    def known_awards(self, case: Nomination) -> dict[str, AwardRule]:
        """Every award of every pack; where packs differ, as the pack of the case has it."""
        every = {one.id: one for pack in self.rulebooks.packs() for one in pack.awards}
        return every | {one.id: one for one in self.rulebooks.of(case).awards}

    def drawn(self, kind: DocumentKind, content: Content, at: datetime, subject: str) -> Response:
        """The paper as PDF. ``at`` dates the file: the state's time, never that of asking."""
        drawn = self.renderer.render(kind, content, at)
        return as_file(drawn.pdf, PDF, f"{FILE_NAMES[kind]}-{subject}.pdf")

    def drafted(
        self, kind: DocumentKind, content: Content, province_id: str, subject: str
    ) -> Response:
        """The draft in Word, from the province's own template if it has one."""
        written = self.drafts.write(kind, content, self.own_template(kind, province_id))
        return as_file(written, DOCX, f"{FILE_NAMES[kind]}-{subject}.docx")

    def own_template(self, kind: DocumentKind, province_id: str) -> bytes:
        """The Word file that the province handed in; empty where there is none."""
        own = self.office_of.own(province_id).templates.get(kind)
        return self.handed_in(own) if own else b""

    def handed_in(self, template: DocumentReference) -> bytes:
        with self.store.open(template.sha256) as content:
            return content.read()


def as_file(content: bytes, media_type: str, name: str) -> Response:
    """A file of our own making: a PDF is looked at in the browser, anything else is kept."""
    shown = "inline" if media_type == PDF else "attachment"
    return Response(
        content,
        media_type=media_type,
        headers={"Content-Disposition": f'{shown}; filename="{_FOREIGN.sub("-", name)}"'},
    )


@dataclass(frozen=True)
class PaperShown:
    """One of our papers as ``parts/paper.html`` shows it in a page; ``address`` gives the PDF, and
    with ``?page=1`` the picture of that page."""

    address: str
    pages: tuple[PageWords, ...]
    sha256: str
    pictures: tuple[str, ...] = ()
    """Those of a paper that is kept nowhere, and so has no address, in the page itself."""


def show_paper(paper: Response | bytes, address: str) -> PaperShown:
    """A paper that was drawn, or the PDF of one that is stored, ready to be looked at."""
    pdf = _pdf_of(paper)
    return PaperShown(address, words(pdf), sha256(pdf).hexdigest())


def shown_at_once(pdf: bytes) -> PaperShown:
    """A paper that is drawn for this one look."""
    drawn = show_paper(pdf, "")
    pages = (picture(pdf, page) or b"" for page in range(1, len(drawn.pages) + 1))
    return replace(
        drawn, pictures=tuple(f"data:image/png;base64,{b64encode(one).decode()}" for one in pages)
    )


def picture_of_page(paper: Response | bytes, page: int) -> Response:
    """The picture of one page; raises Unknown where there is no such page."""
    return as_picture(picture(_pdf_of(paper), page), page)


def as_picture(png: bytes | None, page: int) -> Response:
    """A page's picture; raises Unknown where there is no such page."""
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
    """Papers of a nomination, which its unit may take as a beginning."""

    SUBMISSION_LETTER = DocumentKind.SUBMISSION_LETTER.value
    ACHIEVEMENT_REPORT = DocumentKind.ACHIEVEMENT_REPORT.value


class Ending(StrEnum):
    """As what a paper to be signed is given."""

    DOCX = "docx"
    PDF = "pdf"


def round_papers(round_: BlocRound) -> tuple[RoundPaper, ...]:
    """List the papers that there are of a round. A count is recorded before a tie is settled,
    minutes after."""
    if round_.tally is None or round_.stage is RoundStage.BALLOTING:
        return ()
    if round_.stage is RoundStage.TIED:
        return (RoundPaper.VOTE_COUNT_RECORD,)
    return tuple(RoundPaper)


def sitting_papers(sitting: Sitting) -> tuple[SittingPaper, ...]:
    """List the papers that there are of a sitting. Before the count there are none: they would be a
    partial result."""
    if sitting.stage is SittingStage.VOTING:
        return ()
    lines = sitting.tally.lines if sitting.tally else ()
    there = [SittingPaper.VOTE_COUNT_RECORD] if sitting.tally else []
    if sitting.stage is SittingStage.CONCLUDED:
        there.insert(0, SittingPaper.COUNCIL_MINUTES)
        if any(line.result is LineResult.CARRIED for line in lines):
            there.append(SittingPaper.SUBMISSION_TO_CHAIRMAN)
    return tuple(there)


def nomination_papers(sight: Sight, nomination: Nomination) -> tuple[NominationPaper, ...]:
    """List a nomination's papers that a person may read. The report holds the record, which the
    bloc does not read."""
    if may_read(sight, nomination.unit_id):
        return tuple(NominationPaper)
    return (NominationPaper.SUBMISSION_LETTER,)


def round_paper(sources: PaperSources, round_id: str, wanted: RoundPaper, sight: Sight) -> Response:
    """A paper of a bloc's year."""
    round_ = find_round(sources.records, sight, round_id)
    check_paper_exists(wanted, round_papers(round_))
    cases = sources.records.nominations_by_id(one.nomination_id for one in round_.slate)
    office, awards = sources.office(round_), sources.awards(cases.values())
    counted_at, rulebook = _counted_at(sources, round_), find_rulebook(sources.rulebooks, round_)
    if wanted is RoundPaper.VOTE_COUNT_RECORD:
        said = vote_count_of_round(round_, counted_at, office, awards, rulebook)
    else:
        unreturned = _list_unreturned(sources, round_)
        said = bloc_minutes(round_, counted_at, unreturned, office, awards, rulebook)
    return sources.drawn(DocumentKind(wanted.value), said, round_.stage_since, round_id)


def sitting_paper(
    sources: PaperSources, sitting_id: str, wanted: SittingPaper, sight: Sight
) -> Response:
    """A paper of a sitting."""
    sitting = find_sitting(sources.records, sight, sitting_id)
    check_paper_exists(wanted, sitting_papers(sitting))
    items = [*sitting.agenda, *(one.item for one in sitting.set_aside)]
    cases = sources.records.nominations_by_id(one.nomination_id for one in items)
    office, awards = sources.office_of(sitting.province_id), sources.awards(cases.values())
    course = read_course(one.entry for one in sources.records.chain(sitting.chain))
    if wanted is SittingPaper.COUNCIL_MINUTES:
        at = course.opened_at or sitting.stage_since
        holders = sources.accounts.holders({Role.COUNCIL_SECRETARY}, sitting.council_id, at)
        secretaries = {account.id: account.name for account, _ in holders}
        said = council_minutes(sitting, office, awards, course, secretaries)
    elif wanted is SittingPaper.VOTE_COUNT_RECORD:
        said = vote_count_of_sitting(sitting, _counted_at(sources, sitting), office, awards, course)
    else:
        laid = {
            name: SubmittedCase(one.subject_kind, one.is_decided_above)
            for name, one in cases.items()
        }
        said = submission_to_chairman(sitting, laid, office, awards, sources.term)
    return sources.drawn(DocumentKind(wanted.value), said, sitting.stage_since, sitting_id)


def nomination_paper(
    sources: PaperSources, nomination_id: str, wanted: NominationPaper, reader: Reader
) -> Response:
    """A paper of a nomination, as its unit could have written it when it proposed."""
    nomination = seen_nomination(sources.records, reader.sight, nomination_id)
    check_paper_exists(wanted, nomination_papers(reader.sight, nomination))
    said, at = _say_for_unit(sources, nomination, wanted, reader), proposed_at(nomination)
    return sources.drawn(DocumentKind(wanted.value), said, at, nomination_id)


def paper_before_sending(
    sources: PaperSources,
    nomination: Nomination,
    wanted: NominationPaper,
    ending: Ending,
    reader: Reader,
) -> Response:
    """A paper of a nomination that is not sent yet, to be signed and handed in with it."""
    kind, said = DocumentKind(wanted.value), _say_for_unit(sources, nomination, wanted, reader)
    if ending is Ending.DOCX:
        return sources.drafted(kind, said, nomination.province_id, nomination.id)
    drawn = sources.drawn(kind, said, nomination.stage_since, nomination.id)
    shown = drawn.headers["Content-Disposition"]
    drawn.headers["Content-Disposition"] = shown.replace("inline", "attachment")
    return drawn


def _say_for_unit(
    sources: PaperSources, nomination: Nomination, wanted: NominationPaper, reader: Reader
) -> Content:
    if wanted is NominationPaper.ACHIEVEMENT_REPORT:
        return _report_of(sources, nomination, reader)
    unit = _unit_of(sources, nomination)
    award = sources.rulebooks.of(nomination).award(nomination.award_id)
    office = sources.office(nomination, proposed_at(nomination))
    return submission_letter(nomination, unit, award, office, sources.term)


def check_paper_exists(wanted: StrEnum, there: tuple[StrEnum, ...]) -> None:
    """Raises NotDrawn where there is no such paper of the case, or none for this person."""
    if wanted not in there:
        raise NotDrawn(paper=wanted.value)


def _report_of(sources: PaperSources, nomination: Nomination, reader: Reader) -> Content:
    at = proposed_at(nomination)
    # A unit that is to mend its report needs what has come on record since.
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
    """The unit by the name it had when it proposed; an abbreviation goes with its own name."""
    unit = sources.records.unit(nomination.unit_id)
    if unit.name == nomination.unit_name:
        return unit
    return Unit(unit.id, nomination.unit_name)


def _find_own_score(sources: PaperSources, nomination: Nomination) -> UnitScore | None:
    """The unit's own score: of a person nothing is scored in a bloc."""
    if not nomination.round_id or nomination.subject_id:
        return None
    round_ = sources.records.round(nomination.round_id)
    line = round_.line(nomination.unit_id)
    return None if line.self_score is None else UnitScore(line, round_.table)


def _counted_at(sources: PaperSources, case: BlocRound | Sitting) -> datetime:
    """When its ballot was counted, however the case went on."""
    book = sources.records.chain(f"ballot:{case.tally.ballot_id}") if case.tally else ()
    ended = {BallotStage.COUNTED, BallotStage.VOID}
    counts = (one.entry.at for one in book if one.entry.stage_to in ended)
    return next(counts, case.stage_since)


def _list_unreturned(sources: PaperSources, round_: BlocRound) -> tuple[str, ...]:
    """Units whose paper is not in, of the ballot that the count is of."""
    ballot_id = round_.tally.ballot_id if round_.tally else round_.ballot_id
    return tuple(one.name for one in sources.records.ballot(ballot_id).turnout.awaited)


@dataclass(frozen=True)
class FieldShown:
    """A field of a draft: what it means, and what stands in the template."""

    path: str
    meaning: str
    written: str
    example: str


@dataclass(frozen=True)
class BasisShown:
    """A law or decree that a province's papers name, from ``valid_from`` until before ``valid_to``."""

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
    wanted: NominationPaper = NominationPaper.SUBMISSION_LETTER,
) -> Response:
    """The letter or the report of a nomination; raises Unknown, NotDrawn, TemplateFailed."""
    nomination = seen_nomination(sources.records, reader.sight, nomination_id)
    check_paper_exists(wanted, nomination_papers(reader.sight, nomination))
    said = _say_for_unit(sources, nomination, wanted, reader)
    province_id = sources.office(nomination, proposed_at(nomination)).province_id
    return sources.drafted(DocumentKind(wanted.value), said, province_id, nomination_id)


def decision_draft(sources: PaperSources, decision_id: str, sight: Sight) -> Response:
    """A decision that grants an award; raises Unknown, TemplateFailed."""
    decision = find_decision(sources.records, sight, decision_id)
    check_paper_exists(DraftPaper.DECISION, decision_drafts(decision))
    said = _decision_of(sources, decision)
    return sources.drafted(DocumentKind.DECISION, said, decision.province_id, decision_id)


def decision_drafts(decision: Decision) -> tuple[DraftPaper, ...]:
    """List a decision's Word drafts. What corrects, cancels or forwards has no template."""
    return (DraftPaper.DECISION,) if decision.kind is DecisionKind.GRANT else ()


def template_of(sources: PaperSources, draft: DraftPaper, province_id: str = "") -> Response:
    """The template that comes along, or of a province the one in use, to begin another from; raises
    TemplateFailed."""
    kind = DocumentKind(draft.value)
    own = sources.own_template(kind, province_id) if province_id else b""
    return as_file(own or sources.drafts.template(kind), DOCX, f"mau-{FILE_NAMES[kind]}.docx")


def fields_shown(
    sources: PaperSources, draft: DraftPaper, language: Language
) -> tuple[FieldShown, ...]:
    """Every field of a draft, with an example of nobody, in the words of the reader."""
    # Read from a draft itself, so that the list cannot fall behind.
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
    """What each province's papers rest on and where that was read; raises TemplateFailed."""
    offices = [sources.office_of(province.id) for province in sources.records.provinces()]
    return tuple(
        BasisShown(
            office.province, one.text, one.valid_from, one.valid_to, one.source, one.confirmed
        )
        for office in offices
        for one in office.bases
    )


def _decision_of(sources: PaperSources, decision: Decision) -> Content:
    """What the decision says, dated by the day on which it was last changed."""
    rulebook = rules_of(sources, decision)
    if decision.stage is DecisionStage.IN_SIGNING:
        decision = as_laid(sources, decision, rulebook, datetime.now(UTC))
        sources.record_print(decision)
    office = sources.office_of(decision.province_id)
    day = decision.stage_since.astimezone(HANOI).date()
    return content_of(decision, office, rulebook, day)[1]


class DecisionPaper(StrEnum):
    """What is drawn of a draft, for its signer; and of an issued decision that grants awards."""

    DRAFT = "draft"
    PRINTED_DRAFT = "printed_draft"
    """The same to be printed and signed by hand."""
    CERTIFICATE = DocumentKind.CERTIFICATE.value
    CERTIFICATE_OVERPRINT = DocumentKind.CERTIFICATE_OVERPRINT.value
    FLAG_ORDER_SHEET = DocumentKind.FLAG_ORDER_SHEET.value
    MONEY_TABLE = DocumentKind.MONEY_TABLE.value


class NoticePaper(StrEnum):
    """What the unit of a nomination is told on paper."""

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
    """List the papers that there are of a decision: a draft to be read before it is signed; of what
    is issued and granted, flags are ordered where the office says that the award is one. A correction
    has those of the names that it corrects."""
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
    """Return an issued decision with those whom it honours now, by the names that they have now; for
    a correction the decision that it corrects, with those alone whom it names."""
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
    """List a decision's papers for this person. Certificates are for those who print them."""
    there = decision_papers(sources, decision)
    if DecisionPaper.PRINTED_DRAFT in there and not _ways_of(sources, decision).on_paper:
        return (DecisionPaper.DRAFT,)
    if may_print(decision, reader.actor, reader.at):
        return there
    return tuple(one for one in there if one not in _CERTIFICATES)


def _ways_of(sources: PaperSources, draft: Decision) -> SigningWays:
    return sources.office_of.own(draft.province_id).signing.ways_for(draft.stage_since)


def notices(sight: Sight, nomination: Nomination) -> tuple[NoticePaper, ...]:
    """The one that there is, once the case has ended with or without an award: for the unit that is
    told so, and the centre."""
    if not may_read(sight, nomination.unit_id):
        return ()
    if nomination.stage is NominationStage.AWARDED and nomination.decision_id:
        return (NoticePaper.NOTICE_OF_AWARD,)
    return (NoticePaper.NOTICE_OF_NON_AWARD,) if nomination.stage in _NOT_AWARDED else ()


def decision_paper(
    sources: PaperSources,
    decision_id: str,
    wanted: DecisionPaper,
    reader: Reader,
    *,
    is_download: bool = False,
) -> Response:
    """A paper of a decision; raises NotAuthorised for a certificate that others print."""
    decision = find_decision(sources.records, reader.sight, decision_id)
    check_paper_exists(wanted, decision_papers(sources, decision))
    if wanted is DecisionPaper.PRINTED_DRAFT:
        _ways_of(sources, decision).check_on_paper()
    if wanted in _CERTIFICATES:
        check_may_print(decision, reader.actor, reader.at)
    if wanted in OF_DRAFTS:
        is_printed = wanted is DecisionPaper.PRINTED_DRAFT
        return _draft(sources, decision, is_printed=is_printed, is_download=is_download)
    office, rulebook = sources.office_of(decision.province_id), rules_of(sources, decision)
    granted = as_it_stands(sources, decision)
    on = day_of(granted)
    if wanted is DecisionPaper.FLAG_ORDER_SHEET:
        said = flag_order_of(granted, office, rulebook, on)
    elif wanted is DecisionPaper.MONEY_TABLE:
        said = money_table_of(granted, office, rulebook, signed_on(granted), on)
    else:
        said = certificates_of(granted, office, rulebook, on, address=sources.address_of(granted))
    return sources.drawn(DocumentKind(wanted.value), said, decision.stage_since, decision_id)


def _draft(
    sources: PaperSources, decision: Decision, *, is_printed: bool, is_download: bool
) -> Response:
    """The very file that preparing it now lays before its signer: what is read is what is signed.
    Printed, it has room for number and day, and its version in the footer."""
    rulebook = rules_of(sources, decision)
    referred = sources.records.decision(decision.refers_to) if decision.refers_to else None
    was_sent_back = decision.stage is DecisionStage.SENT_BACK
    at = decision.stage_since if was_sent_back else datetime.now(UTC)
    laid = as_laid(sources, decision, rulebook, at)
    if is_printed:
        laid = replace(laid, print_version=sources.record_print(laid, shows_version=True))
    elif is_download and not was_sent_back:
        sources.record_print(laid)
    refers_on = day_of(referred) if referred else None
    pdf = sources.papers.prepare(laid, rulebook, refers_on, decision.stage_since)
    if is_printed:
        pdf = sources.papers.fill(laid, pdf)
    return as_file(pdf, PDF, f"{FILE_NAMES[KINDS[decision.kind]]}-{decision.id}.pdf")


def sample_paper(
    sources: PaperSources, province_id: str, wanted: DocumentKind, at: datetime
) -> Response:
    """How a province's paper looks today, filled with people who do not exist."""
    check_paper_exists(wanted, SAMPLED)
    said = _fill_sample(sources, wanted, sources.office_of(province_id), at)
    return sources.drawn(wanted, said, at, "mau")


def print_test(sources: PaperSources, province_id: str, award_id: str, at: datetime) -> Response:
    """A page for one's own printer: the texts of a certificate where they land on printed stock, with a
    ruler at its edges."""
    rulebook, office = sources.rulebooks.packs()[-1], sources.office_of(province_id)
    said = ruled_certificate(office, rulebook, award_id, at.astimezone(HANOI).date())
    return sources.drawn(DocumentKind.CERTIFICATE_OVERPRINT, said, at, "in-thu")


def sample_draft(
    sources: PaperSources, province_id: str, draft: DraftPaper, at: datetime
) -> Response:
    """Fill a Word draft for people who do not exist, to show what it looks like."""
    kind = DocumentKind(draft.value)
    said = _fill_sample(sources, kind, sources.office_of(province_id), at)
    return sources.drafted(kind, said, province_id, "mau")


def samples(
    sources: PaperSources, province_id: str, own: OwnOffice, at: datetime
) -> dict[DocumentKind, bytes]:
    """How the papers would look with what the province says of its office; raises as
    :func:`drawn_samples` does."""
    office = sources.office_of.along(province_id).saying(own)
    rulebook = sources.rulebooks.packs()[-1]
    return drawn_samples(office, sources.renderer, rulebook, at, sources.term)


def try_template(
    sources: PaperSources, province_id: str, draft: DraftPaper, template: DocumentReference
) -> None:
    """Fill a Word template with a paper of nobody; raises TemplateFailed, FileTooHard."""
    kind = DocumentKind(draft.value)
    said = _fill_sample(sources, kind, sources.office_of(province_id), AT)
    sources.drafts.write(kind, said, sources.handed_in(template))


def _fill_sample(
    sources: PaperSources, kind: DocumentKind, office: IssuingOffice, at: datetime
) -> Content:
    day = at.astimezone(HANOI).date()
    return sample_said(kind, office, sources.rulebooks.packs()[-1], day, sources.term)


def as_laid(
    sources: PaperSources, decision: Decision, rulebook: Rulebook, at: datetime
) -> Decision:
    """The draft with the names and the money of the day."""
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
    sources: PaperSources, nomination_id: str, wanted: NoticePaper, sight: Sight
) -> Response:
    """Draw the notice that tells a nomination's unit what became of it."""
    nomination = seen_nomination(sources.records, sight, nomination_id)
    check_paper_exists(wanted, notices(sight, nomination))
    if wanted is NoticePaper.NOTICE_OF_AWARD:
        said = _award_told(sources, nomination)
    else:
        said = _non_award_told(sources, nomination)
    return sources.drawn(DocumentKind(wanted.value), said, nomination.stage_since, nomination_id)


def _award_told(sources: PaperSources, nomination: Nomination) -> Content:
    decision = as_it_stands(sources, sources.records.decision(nomination.decision_id))
    found = [one for one in decision.standing if one.nomination_id == nomination.id]
    if not found:
        raise NotDrawn(paper=NoticePaper.NOTICE_OF_AWARD.value)
    office = sources.office_of(decision.province_id)
    award = sources.rulebooks.of(nomination).award(nomination.award_id)
    if nomination.is_decided_above and nomination.decided_at:
        # The letter is the province's own; who decided is above it.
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
    """The count that ended the case; None where none did."""
    lines: tuple[LineMinutes, ...] = ()
    if nomination.stage is NominationStage.NOT_RECOMMENDED and nomination.sitting_id:
        lines = minutes_of(sources.records.sitting(nomination.sitting_id)).lines
    elif nomination.stage is NominationStage.NOT_ACCLAIMED and nomination.round_id:
        round_ = sources.records.round(nomination.round_id)
        told = minutes_of_round(round_, find_rulebook(sources.rulebooks, round_))
        lines = told.lines if told else ()
    return next((one for one in lines if one.nomination_id == nomination.id), None)


def with_expected_prizes(
    sources: PaperSources, decisions: Iterable[Decision], at: datetime
) -> tuple[Decision, ...]:
    """Return decisions, each draft with the money that preparing it at ``at`` would put in it, and
    without the paper that says another."""
    every = tuple(with_current_grant(sources.records, one) for one in decisions)
    firsts = sources.records.nominations_by_id(
        one.recipients[0].nomination_id for one in every if one.stage is DecisionStage.IN_SIGNING
    )

    def with_money(one: Decision) -> Decision:
        first = firsts.get(one.recipients[0].nomination_id)
        if first is not None and one.stage is DecisionStage.IN_SIGNING:
            with suppress(PrizeUncertain):  # preparing it says so, to whoever signs it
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
    """All cases of one decision are judged by one pack."""
    first = sources.records.nomination(decision.recipients[0].nomination_id)
    return sources.rulebooks.of(first)

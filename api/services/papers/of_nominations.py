"""Render a nomination's submission letter and achievement report."""

from dataclasses import replace
from enum import StrEnum

from api.services.papers.sources import (
    Ending,
    PaperSources,
    Reader,
    RenderedFile,
    check_paper_exists,
)
from api.services.visibility import (
    find_visible_nomination,
    may_read,
    note_discipline_read,
    read_nominee_record,
)
from suyton.adapters.documents.rendering import Content
from suyton.adapters.persistence.nomination_queries import Visibility
from suyton.domain.documents import DocumentKind
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.units.organisation import Unit
from suyton.papers.achievement_report import UnitScore, achievement_report
from suyton.papers.submission_letter import proposed_at, submission_letter


class NominationPaper(StrEnum):
    """Papers of a nomination, which its unit may use as a starting point."""

    SUBMISSION_LETTER = DocumentKind.SUBMISSION_LETTER.value
    ACHIEVEMENT_REPORT = DocumentKind.ACHIEVEMENT_REPORT.value


def nomination_papers(
    visibility: Visibility, nomination: Nomination
) -> tuple[NominationPaper, ...]:
    """List the nomination's papers that the user may read.

    The report contains the nominee's record, which the bloc may not read.
    """
    if may_read(visibility, nomination.unit_id):
        return tuple(NominationPaper)
    return (NominationPaper.SUBMISSION_LETTER,)


def nomination_paper(
    sources: PaperSources, nomination_id: str, paper: NominationPaper, reader: Reader
) -> RenderedFile:
    """Render a nomination's paper as a PDF, dated when it was proposed."""
    nomination = find_visible_nomination(sources.records, reader.visibility, nomination_id)
    check_paper_exists(paper, nomination_papers(reader.visibility, nomination))
    content, at = (
        _build_nomination_content(sources, nomination, paper, reader),
        proposed_at(nomination),
    )
    return sources.drawn(DocumentKind(paper.value), content, at, nomination_id)


def render_unsent_paper(
    sources: PaperSources,
    nomination: Nomination,
    wanted: NominationPaper,
    ending: Ending,
    reader: Reader,
) -> RenderedFile:
    """Render a paper of an unsent nomination, to be signed and submitted with it."""
    kind, content = (
        DocumentKind(wanted.value),
        _build_nomination_content(sources, nomination, wanted, reader),
    )
    if ending is Ending.DOCX:
        return sources.drafted(kind, content, nomination.province_id, nomination.id)
    paper = sources.drawn(kind, content, nomination.stage_since, nomination.id)
    return replace(paper, is_download=True)


def _build_nomination_content(
    sources: PaperSources, nomination: Nomination, paper: NominationPaper, reader: Reader
) -> Content:
    if paper is NominationPaper.ACHIEVEMENT_REPORT:
        return _report_of(sources, nomination, reader)
    unit = _unit_of(sources, nomination)
    award = sources.rulebooks.of(nomination).award(nomination.award_id)
    office = sources.office(nomination, proposed_at(nomination))
    return submission_letter(nomination, unit, award, office, sources.term)


def _report_of(sources: PaperSources, nomination: Nomination, reader: Reader) -> Content:
    at = proposed_at(nomination)
    # A unit revising a returned report needs the facts recorded since it proposed.
    until = None if nomination.stage is NominationStage.RETURNED else at
    record = read_nominee_record(sources.subject_records, nomination, reader.visibility, until)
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


def nomination_draft(
    sources: PaperSources,
    nomination_id: str,
    reader: Reader,
    paper: NominationPaper = NominationPaper.SUBMISSION_LETTER,
) -> RenderedFile:
    """Render a nomination's submission letter or achievement report as a Word draft."""
    nomination = find_visible_nomination(sources.records, reader.visibility, nomination_id)
    check_paper_exists(paper, nomination_papers(reader.visibility, nomination))
    content = _build_nomination_content(sources, nomination, paper, reader)
    province_id = sources.office(nomination, proposed_at(nomination)).province_id
    return sources.drafted(DocumentKind(paper.value), content, province_id, nomination_id)

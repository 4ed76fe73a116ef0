"""Render a nomination's submission letter and achievement report."""

from dataclasses import replace
from enum import StrEnum

from suyton.adapters.documents.typst_rendering import Content
from suyton.adapters.persistence.queries.visibility import Visibility
from suyton.domain.documents import DocumentKind
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.state import Nomination
from suyton.domain.units.organisation import Unit
from suyton.domain.working_days import to_local_date
from suyton.papers.achievement_report import UnitScore, build_achievement_report
from suyton.papers.citations import format_expected_citation, format_merit_citation
from suyton.papers.submission_letter import build_submission_letter, get_proposal_time
from suyton.services.papers.dependencies import Ending, PaperSources, Reader, RenderedFile, check_paper_available
from suyton.services.queries.case_summaries import load_case_summaries
from suyton.services.queries.draft_citations import map_bloc_names
from suyton.services.record_visibility import read_nominee_record
from suyton.services.visibility import get_visible_nomination, may_read_unit_data


class NominationPaper(StrEnum):
    """The documents rendered for a nomination, for its unit to adapt: submission letter, achievement report."""

    SUBMISSION_LETTER = DocumentKind.SUBMISSION_LETTER.value
    ACHIEVEMENT_REPORT = DocumentKind.ACHIEVEMENT_REPORT.value


def list_nomination_paper_kinds(visibility: Visibility, nomination: Nomination) -> tuple[NominationPaper, ...]:
    """List the papers that the reader may see; the report needs access to the nominee's record."""
    if may_read_unit_data(visibility, nomination.unit_id):
        return tuple(NominationPaper)
    return (NominationPaper.SUBMISSION_LETTER,)


def render_nomination_pdf(
    sources: PaperSources, nomination_id: str, paper: NominationPaper, reader: Reader
) -> RenderedFile:
    nomination = get_visible_nomination(sources.case_queries, reader.visibility, nomination_id)
    check_paper_available(paper, list_nomination_paper_kinds(reader.visibility, nomination))
    content = _build_nomination_content(sources, nomination, paper, reader)
    proposed_at = get_proposal_time(nomination)
    return sources.render_pdf(DocumentKind(paper.value), content, proposed_at, nomination_id)


def render_paper_for_draft_nomination(
    sources: PaperSources, nomination: Nomination, paper_kind: NominationPaper, file_format: Ending, reader: Reader
) -> RenderedFile:
    """Render a paper of an unsent nomination, to be signed and submitted with it."""
    kind = DocumentKind(paper_kind.value)
    content = _build_nomination_content(sources, nomination, paper_kind, reader)
    if file_format is Ending.DOCX:
        return sources.render_docx(kind, content, nomination.province_id, nomination.id)
    paper = sources.render_pdf(kind, content, nomination.stage_since, nomination.id)
    return replace(paper, is_download=True)


def _build_nomination_content(
    sources: PaperSources, nomination: Nomination, paper: NominationPaper, reader: Reader
) -> Content:
    nomination = replace(nomination, merit=_load_citation(sources, nomination, reader))
    if paper is NominationPaper.ACHIEVEMENT_REPORT:
        return _build_achievement_report_data(sources, nomination, reader)

    unit, parent_name = _load_unit_and_parent_name(sources, nomination, nomination.unit_id)
    award = sources.rulebooks.of(nomination).award(nomination.award_id)
    issuing_office = sources.get_issuing_office(nomination, get_proposal_time(nomination))
    return build_submission_letter(
        nomination, unit, award, issuing_office, sources.get_vietnamese_label, parent_name=parent_name
    )


def _load_citation(sources: PaperSources, nomination: Nomination, reader: Reader) -> str:
    """Return the citation that the case's page shows this reader, or else the one that follows from the proposal."""
    queries = sources.case_queries
    if nomination.stage is not NominationStage.NEW:
        summary = load_case_summaries(queries, sources.rulebooks, reader.visibility, [nomination])[nomination.id]
        if summary.citation:
            return summary.citation

    bloc_name = map_bloc_names(queries, [nomination])[nomination.id]
    may_read_record = may_read_unit_data(reader.visibility, nomination.record_unit_id)
    rulebook = sources.rulebooks.of(nomination)
    needs_choice_of_ground = not nomination.ground_id and rulebook.award(nomination.award_id).grounds
    if not (needs_choice_of_ground and may_read_record and sources.judge_eligibility):
        return format_merit_citation(nomination, bloc_name=bloc_name, rulebook=rulebook)
    judgement = sources.judge_eligibility(nomination, rulebook, reader.at, reader.visibility)
    return format_expected_citation(nomination, judgement.verdict, rulebook, bloc_name=bloc_name)


def _build_achievement_report_data(sources: PaperSources, nomination: Nomination, reader: Reader) -> Content:
    proposed_at = get_proposal_time(nomination)
    # A unit revising a returned report needs the facts recorded since it proposed.
    facts_until = None if nomination.stage is NominationStage.RETURNED else proposed_at
    record = read_nominee_record(sources.subject_records, nomination, reader.visibility, facts_until)
    if record.disciplines and sources.discipline_read_log:
        sources.discipline_read_log.log_discipline_read(record.subject_id, record.unit_id, reader.actor, reader.at)

    awarded_cases = sources.case_queries.find_nominations_by_id(honour.nomination_id for honour in record.honours)
    unit, parent_name = _load_unit_and_parent_name(sources, nomination, nomination.home_unit_id or nomination.unit_id)
    return build_achievement_report(
        nomination,
        unit,
        record,
        _find_unit_score(sources, nomination),
        sources.get_all_award_rules(nomination),
        sources.get_issuing_office(nomination, proposed_at),
        sources.get_vietnamese_label,
        sources.get_award_names_by_case(awarded_cases.values()),
        parent_name=parent_name,
    )


def _load_unit_and_parent_name(sources: PaperSources, nomination: Nomination, unit_id: str) -> tuple[Unit, str]:
    """Return a unit and its parent's name as they were at the proposal; omit the short name if it was renamed since."""
    day = to_local_date(get_proposal_time(nomination))
    units = sources.case_queries.get_unit_histories()
    unit_history = units.get_history(unit_id)
    name_at_proposal = nomination.unit_name if unit_id == nomination.unit_id else unit_history.name_on(day)

    unit = sources.case_queries.get_unit(unit_id)
    if unit.name != name_at_proposal:
        unit = replace(unit, name=name_at_proposal, short_name="")
    parent_name = units.get_history(unit_history.parent_id).name_on(day) if unit_history.parent_id else ""
    return unit, parent_name


def _find_unit_score(sources: PaperSources, nomination: Nomination) -> UnitScore | None:
    """Return a nominated unit's score in its round; None for a person, as blocs score only units."""
    if not nomination.round_id or nomination.subject_id:
        return None
    round_ = sources.case_queries.get_round(nomination.round_id)
    unit_score = round_.find_line(nomination.unit_id)
    return None if unit_score is None or unit_score.self_score is None else UnitScore(unit_score, round_.table)


def render_nomination_docx(
    sources: PaperSources,
    nomination_id: str,
    reader: Reader,
    paper: NominationPaper = NominationPaper.SUBMISSION_LETTER,
) -> RenderedFile:
    nomination = get_visible_nomination(sources.case_queries, reader.visibility, nomination_id)
    check_paper_available(paper, list_nomination_paper_kinds(reader.visibility, nomination))
    content = _build_nomination_content(sources, nomination, paper, reader)
    province_id = sources.get_issuing_office(nomination, get_proposal_time(nomination)).province_id
    return sources.render_docx(DocumentKind(paper.value), content, province_id, nomination_id)

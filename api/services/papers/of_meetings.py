"""Render the papers of a bloc's round and of a council's sitting."""

from datetime import datetime
from enum import StrEnum

from api.services.papers.sources import PaperSources, RenderedFile, check_paper_exists
from api.services.queries.explanations import find_rulebook
from api.services.visibility import find_round, find_sitting
from suyton.adapters.persistence.nomination_queries import Visibility
from suyton.domain.authority import Role
from suyton.domain.ballot.ballot import BallotStage, LineResult
from suyton.domain.documents import DocumentKind
from suyton.domain.round.bloc_round import BlocRound, RoundStage
from suyton.domain.sitting.course import read_course
from suyton.domain.sitting.state import Sitting, SittingStage
from suyton.papers.bloc_minutes import bloc_minutes
from suyton.papers.council_minutes import council_minutes
from suyton.papers.submission_to_chairman import SubmittedCase, submission_to_chairman
from suyton.papers.vote_count import vote_count_of_round, vote_count_of_sitting


class RoundPaper(StrEnum):
    """Papers of a bloc's year."""

    BLOC_MINUTES = DocumentKind.BLOC_MINUTES.value
    VOTE_COUNT_RECORD = DocumentKind.VOTE_COUNT_RECORD.value


class SittingPaper(StrEnum):
    """Papers of a sitting."""

    COUNCIL_MINUTES = DocumentKind.COUNCIL_MINUTES.value
    VOTE_COUNT_RECORD = DocumentKind.VOTE_COUNT_RECORD.value
    SUBMISSION_TO_CHAIRMAN = DocumentKind.SUBMISSION_TO_CHAIRMAN.value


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


def round_paper(
    sources: PaperSources, round_id: str, paper: RoundPaper, visibility: Visibility
) -> RenderedFile:
    """Render a paper of a round as a PDF."""
    round_ = find_round(sources.records, visibility, round_id)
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
    sources: PaperSources, sitting_id: str, paper: SittingPaper, visibility: Visibility
) -> RenderedFile:
    """Render a paper of a sitting as a PDF."""
    sitting = find_sitting(sources.records, visibility, sitting_id)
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

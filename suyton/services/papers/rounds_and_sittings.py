"""Render the papers of a bloc's round and of a council's sitting."""

from datetime import datetime
from enum import StrEnum

from suyton.adapters.persistence.queries.visibility import Visibility
from suyton.domain.ballot.ballot import BallotStage, LineResult
from suyton.domain.ballot.paper_count import find_paper_count, list_confirmed_counts
from suyton.domain.documents import DocumentKind
from suyton.domain.roles_and_permissions import Role
from suyton.domain.round.procedure import RoundStage
from suyton.domain.round.result_explanations import list_deciding_ballots
from suyton.domain.round.state import BlocRound, with_member_names
from suyton.domain.sitting.procedure import SittingStage
from suyton.domain.sitting.state import Sitting
from suyton.domain.working_days import to_local_date
from suyton.papers.award_names import format_award_name
from suyton.papers.bloc_minutes import build_bloc_minutes
from suyton.papers.citations import format_occasion
from suyton.papers.council_minutes import build_council_minutes
from suyton.papers.submission_to_chairman import build_submission_to_chairman
from suyton.papers.vote_count import build_round_vote_record, build_sitting_vote_record
from suyton.services.papers.dependencies import PaperSources, RenderedFile, check_paper_available
from suyton.services.queries.council_voters import load_sitting_timeline
from suyton.services.queries.status_explanation import find_rulebook
from suyton.services.visibility import get_visible_round, get_visible_sitting


class RoundPaper(StrEnum):
    """The documents rendered for a bloc's round: its minutes and its vote count record."""

    BLOC_MINUTES = DocumentKind.BLOC_MINUTES.value
    VOTE_COUNT_RECORD = DocumentKind.VOTE_COUNT_RECORD.value


class SittingPaper(StrEnum):
    """The documents rendered for a council's sitting: minutes, vote count record, submission to the chairman."""

    COUNCIL_MINUTES = DocumentKind.COUNCIL_MINUTES.value
    VOTE_COUNT_RECORD = DocumentKind.VOTE_COUNT_RECORD.value
    SUBMISSION_TO_CHAIRMAN = DocumentKind.SUBMISSION_TO_CHAIRMAN.value


def list_round_paper_kinds(round_: BlocRound) -> tuple[RoundPaper, ...]:
    """List a round's papers: none before the count, and only the vote count record during a tie.

    A vote on paper has its own signed count record, so the service prints none unless the bloc has also voted here.
    """
    paper_ballot_ids = {count.ballot_id for count in list_confirmed_counts(round_.paper_counts)}
    is_all_on_paper = paper_ballot_ids and all(
        ballot.tally.ballot_id in paper_ballot_ids for ballot in list_deciding_ballots(round_)
    )

    if round_.tally is None or round_.stage is RoundStage.BALLOTING:
        return ()
    if is_all_on_paper:
        has_minutes = _has_printed_minutes(round_) and round_.stage is not RoundStage.TIED
        return (RoundPaper.BLOC_MINUTES,) if has_minutes else ()
    if round_.stage is RoundStage.TIED:
        return (RoundPaper.VOTE_COUNT_RECORD,)
    return tuple(RoundPaper)


def list_sitting_paper_kinds(sitting: Sitting) -> tuple[SittingPaper, ...]:
    """List the papers that a sitting has so far; none during the vote, to hide partial results."""
    if sitting.stage is SittingStage.VOTING:
        return ()

    candidate_tallies = sitting.tally.lines if sitting.tally else ()
    papers = [SittingPaper.VOTE_COUNT_RECORD] if sitting.tally else []
    if sitting.stage is SittingStage.CONCLUDED:
        papers.insert(0, SittingPaper.COUNCIL_MINUTES)
        if any(candidate_tally.result is LineResult.CARRIED for candidate_tally in candidate_tallies):
            papers.append(SittingPaper.SUBMISSION_TO_CHAIRMAN)

    if not _has_printed_minutes(sitting):
        return tuple(paper for paper in papers if paper is SittingPaper.SUBMISSION_TO_CHAIRMAN)
    if list_confirmed_counts(sitting.paper_counts):  # a vote on paper has its own signed count record
        return tuple(paper for paper in papers if paper is not SittingPaper.VOTE_COUNT_RECORD)
    return tuple(papers)


def _has_printed_minutes(case: BlocRound | Sitting) -> bool:
    """Return False if the last count from paper is from before version 1.6.0, and so may differ from its minutes."""
    counts = list_confirmed_counts(case.paper_counts)
    return not counts or counts[-1].follows_minutes


def render_round_pdf(sources: PaperSources, round_id: str, paper: RoundPaper, visibility: Visibility) -> RenderedFile:
    round_ = get_visible_round(sources.case_queries, visibility, round_id)
    check_paper_available(paper, list_round_paper_kinds(round_))

    cases_by_id = sources.case_queries.find_nominations_by_id(candidate.nomination_id for candidate in round_.slate)
    issuing_office = sources.get_issuing_office(round_)
    award_names_by_case_id = sources.get_award_names_by_case(cases_by_id.values())
    counted_at = _get_ballot_count_time(sources, round_)
    units = sources.case_queries.get_unit_histories()
    round_ = with_member_names(round_, units, to_local_date(counted_at))
    rulebook = find_rulebook(sources.rulebooks, round_)
    for candidate in round_.slate:
        if candidate.nomination_id not in award_names_by_case_id:  # a row of the minutes whose dossier has not come
            award_names_by_case_id[candidate.nomination_id] = format_award_name(
                sources.rulebooks.of(round_).award(candidate.award_id)
            )

    if paper is RoundPaper.VOTE_COUNT_RECORD:
        content = build_round_vote_record(round_, counted_at, issuing_office, award_names_by_case_id, rulebook)
    else:
        names_by_unit_id = {unit_score.unit_id: unit_score.unit_name for unit_score in round_.scores}
        non_voter_names_by_ballot_id = {}
        for ballot_view in sources.case_queries.list_ballot_views(round_.chain):
            non_voter_names_by_ballot_id[ballot_view.ballot.id] = [
                names_by_unit_id.get(voter.id, voter.name) for voter in ballot_view.turnout.awaited
            ]
        entries = [sealed_entry.entry for sealed_entry in sources.case_queries.list_chain_entries(round_.chain)]
        content = build_bloc_minutes(
            round_,
            counted_at,
            non_voter_names_by_ballot_id,
            issuing_office,
            award_names_by_case_id,
            rulebook,
            entries,
            units,
            [*cases_by_id.values()],
        )
    return sources.render_pdf(DocumentKind(paper.value), content, round_.stage_since, round_id)


def render_sitting_pdf(
    sources: PaperSources, sitting_id: str, paper: SittingPaper, visibility: Visibility
) -> RenderedFile:
    sitting = get_visible_sitting(sources.case_queries, visibility, sitting_id)
    check_paper_available(paper, list_sitting_paper_kinds(sitting))

    agenda_items = [*sitting.agenda, *(set_aside_item.item for set_aside_item in sitting.set_aside)]
    cases_by_id = sources.case_queries.find_nominations_by_id(item.nomination_id for item in agenda_items)
    issuing_office = sources.issuing_offices(sitting.province_id)
    award_names_by_case_id = sources.get_award_names_by_case(cases_by_id.values())
    award_labels_by_case_id = {
        case.id: f"{award_names_by_case_id[case.id]} {format_occasion(case)}" for case in cases_by_id.values()
    }
    timeline = load_sitting_timeline(sources.case_queries, sitting)

    if paper is SittingPaper.COUNCIL_MINUTES:
        opened_at = timeline.opened_at or sitting.stage_since
        secretary_appointments = sources.accounts.list_role_holders(
            {Role.COUNCIL_SECRETARY}, sitting.council_id, opened_at
        )
        secretary_names_by_id = {account.id: account.name for account, _ in secretary_appointments}
        counted_at = timeline.ballots[-1].counted_at if timeline.ballots and timeline.opened_at else opened_at
        departed_member_ids = _load_member_ids(sources, sitting, opened_at) - _load_member_ids(
            sources, sitting, counted_at
        )
        content = build_council_minutes(
            sitting, issuing_office, award_labels_by_case_id, timeline, secretary_names_by_id, departed_member_ids
        )
    elif paper is SittingPaper.VOTE_COUNT_RECORD:
        content = build_sitting_vote_record(
            sitting, _get_ballot_count_time(sources, sitting), issuing_office, award_labels_by_case_id, timeline
        )
    else:
        content = build_submission_to_chairman(
            sitting, cases_by_id, issuing_office, award_labels_by_case_id, sources.get_vietnamese_label
        )
    return sources.render_pdf(DocumentKind(paper.value), content, sitting.stage_since, sitting_id)


def _load_member_ids(sources: PaperSources, sitting: Sitting, at: datetime) -> set[str]:
    return {seat.account_id for seat in sources.accounts.get_council(sitting.council_id, at).seats}


def _get_ballot_count_time(sources: PaperSources, case: BlocRound | Sitting) -> datetime:
    if case.tally and (paper_count := find_paper_count(case.paper_counts, case.tally.ballot_id)):
        return paper_count.held_at
    entries = sources.case_queries.list_chain_entries(f"ballot:{case.tally.ballot_id}") if case.tally else ()
    final_stages = {BallotStage.COUNTED, BallotStage.VOID}
    count_times = (sealed_entry.entry.at for sealed_entry in entries if sealed_entry.entry.stage_to in final_stages)
    return next(count_times, case.stage_since)

"""Check the counts of a round or sitting, and that a cancelled sitting was announced."""

from collections.abc import Collection, Iterable, Iterator, Mapping
from datetime import datetime

from suyton.domain.ballot.ballot import LineResult, Tally
from suyton.domain.ballot.paper_count import PaperCounts, list_confirmed_counts
from suyton.domain.consistency import repair_instructions
from suyton.domain.consistency.nominations import SentNotice
from suyton.domain.invariants import Invariant, Violation
from suyton.domain.nomination.state import Nomination
from suyton.domain.roles_and_permissions import Appointment
from suyton.domain.round.state import BlocRound
from suyton.domain.round.top_rank_awards import lacks_required_lead
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.sitting.procedure import SittingStage
from suyton.domain.sitting.state import Sitting

_CANCELLATION_NOTICES = {"sitting_cancelled", "sitting_act_taken_back"}


def verify_votes_within_electorate(chain: str, tally: Tally | None, member_count: int) -> Iterator[Violation]:
    """Check that no candidate has more votes than there are members, or than the ballot had voting members if more."""
    for candidate_tally in tally.lines if tally else ():
        vote_count = candidate_tally.yes + candidate_tally.no + candidate_tally.abstain
        electorate = max(member_count, tally.get_electorate(candidate_tally) if tally else 0)
        if vote_count > electorate:
            detail = f"{candidate_tally.nomination_id} has {vote_count} votes of {electorate} voters"
            yield Violation(Invariant.ONE_VOICE, chain, detail, repair_instructions.REVIEW)


def verify_winners_endorsed(tally: Tally | None, unendorsed_ids: Collection[str]) -> Iterator[Violation]:
    for candidate_tally in tally.lines if tally else ():
        if candidate_tally.result is LineResult.CARRIED and candidate_tally.nomination_id in unendorsed_ids:
            detail = "it won the ballot of its bloc, but ended as not endorsed"
            yield Violation(
                Invariant.ONE_SOURCE, f"nomination:{candidate_tally.nomination_id}", detail, repair_instructions.REVIEW
            )


def verify_leaders_awarded(
    round_: BlocRound, awarded_cases: Iterable[Nomination], rulebook: Rulebook
) -> Iterator[Violation]:
    for case in awarded_cases:
        if lacks_required_lead(case, round_, rulebook):
            detail = f"it has the award {case.award_id}, but its unit does not lead {round_.chain}"
            yield Violation(Invariant.ONLY_LEADERS, case.chain, detail, repair_instructions.REVIEW)


def verify_paper_counts_confirmed(chain: str, tally: Tally | None, paper_counts: PaperCounts) -> Iterator[Violation]:
    """Check that a result from paper was confirmed by an account other than the one that entered it."""
    counted_ballot_ids = (
        {candidate_tally.ballot_id or tally.ballot_id for candidate_tally in tally.lines} if tally else set()
    )
    for paper_count in paper_counts:
        if paper_count.ballot_id in counted_ballot_ids and paper_count.confirmed_by in {"", paper_count.entered_by}:
            detail = f"no second account confirmed the count {paper_count.ballot_id}, which was entered from paper"
            yield Violation(Invariant.TWO_ACCOUNTS, chain, detail, repair_instructions.REVIEW)


def verify_no_double_votes(
    sitting: Sitting, voter_ids_by_ballot_id: Mapping[str, Collection[str]]
) -> Iterator[Violation]:
    """Check that nobody voted on one item both by ballot paper and by written opinion.

    A double vote can change a result even if the total does not exceed the number of voting members.
    """
    member_ids_by_stand_in = {stand_in.account_id: stand_in.member_id for stand_in in sitting.standing_in}
    has_second_ballot = sitting.second is not None  # the votes on single items belong to the first ballot
    opinions = sitting.first_opinions if has_second_ballot else sitting.opinions
    for item_vote in sitting.item_votes:
        paper_voter_ids = {
            member_ids_by_stand_in.get(voter_id, voter_id)
            for voter_id in voter_ids_by_ballot_id.get(item_vote.ballot_id, ())
        }
        double_voter_ids = paper_voter_ids & {
            opinion.account_id for opinion in opinions if item_vote.nomination_id in opinion.choices
        }
        if double_voter_ids:
            detail = f"{len(double_voter_ids)} voted on {item_vote.nomination_id} both by paper and in writing"
            yield Violation(Invariant.ONE_VOICE, sitting.chain, detail, repair_instructions.REVIEW)


def verify_voters_were_members(
    sitting: Sitting, opened_at: datetime | None, appointments_by_account_id: Mapping[str, Collection[Appointment]]
) -> Iterator[Violation]:
    """Check that nobody attended or answered in writing after leaving the council, if the sitting endorsed anybody."""
    if sitting.tally is None or not any(
        candidate_tally.result is LineResult.CARRIED for candidate_tally in sitting.tally.lines
    ):
        return

    paper_counts = list_confirmed_counts(sitting.paper_counts)
    participations = [(opinion.account_id, opinion.at) for opinion in (*sitting.first_opinions, *sitting.opinions)]
    for paper_count in paper_counts:
        participations += [(account_id, paper_count.held_at) for account_id in paper_count.present]
    if opened_at and not paper_counts:
        participations += [(account_id, opened_at) for account_id in sitting.present]

    former_member_ids = {
        account_id
        for account_id, at in participations
        if _had_left_council(appointments_by_account_id.get(account_id, ()), at)
    }
    former_member_ids -= {stand_in.account_id for stand_in in sitting.stand_ins}
    if former_member_ids:
        detail = f"{len(former_member_ids)} of those who attended or answered in writing had left the council"
        yield Violation(Invariant.ONE_VOICE, sitting.chain, detail, repair_instructions.REVIEW)


def _had_left_council(appointments: Collection[Appointment], at: datetime) -> bool:
    return bool(appointments) and all(
        appointment.valid_to is not None and appointment.valid_to <= at for appointment in appointments
    )


def verify_cancellation_notified(
    sitting: Sitting, notices: Collection[SentNotice], now: datetime
) -> Iterator[Violation]:
    """Check that the members of a cancelled sitting were notified, if its planned time is still in the future."""
    is_notified = any(notice.code in _CANCELLATION_NOTICES and notice.at >= sitting.stage_since for notice in notices)
    if sitting.stage is SittingStage.CANCELLED and sitting.meets_at > now and not is_notified:
        detail = "its members were not notified that it is cancelled"
        yield Violation(Invariant.OUTCOME_ANNOUNCED, sitting.chain, detail, repair_instructions.REPAIR_DATA)

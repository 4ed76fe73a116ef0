"""Check the counts of a round or sitting, and that a cancelled sitting was announced."""

from collections.abc import Collection, Iterable, Iterator, Mapping
from datetime import datetime

from suyton.domain.authority import Appointment
from suyton.domain.ballot.ballot import LineResult, Tally
from suyton.domain.ballot.paper_count import PaperCounts, list_confirmed_counts
from suyton.domain.consistency import remedies
from suyton.domain.consistency.nominations import SentNotice
from suyton.domain.invariants import Invariant, Violation
from suyton.domain.nomination.state import Nomination
from suyton.domain.round.state import BlocRound
from suyton.domain.round.top_rank_awards import lacks_required_lead
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.sitting.procedure import SittingStage
from suyton.domain.sitting.state import Sitting

_CANCELLATION_NOTICES = {"sitting_cancelled", "sitting_act_taken_back"}


def verify_votes_within_electorate(chain: str, tally: Tally | None, members: int) -> Iterator[Violation]:
    """Check that no candidate has more votes than ``members``, or than the ballot's voting members if more."""
    for line in tally.lines if tally else ():
        votes = line.yes + line.no + line.abstain
        electorate = max(members, tally.get_electorate(line) if tally else 0)
        if votes > electorate:
            detail = f"{line.nomination_id} has {votes} votes of {electorate} voters"
            yield Violation(Invariant.ONE_VOICE, chain, detail, remedies.REVIEW)


def verify_winners_endorsed(tally: Tally | None, not_endorsed: Collection[str]) -> Iterator[Violation]:
    for line in tally.lines if tally else ():
        if line.result is LineResult.CARRIED and line.nomination_id in not_endorsed:
            detail = "it won the ballot of its bloc, but ended as not endorsed"
            yield Violation(Invariant.ONE_SOURCE, f"nomination:{line.nomination_id}", detail, remedies.REVIEW)


def verify_leaders_awarded(round_: BlocRound, awarded: Iterable[Nomination], rulebook: Rulebook) -> Iterator[Violation]:
    for case in awarded:
        if lacks_required_lead(case, round_, rulebook):
            detail = f"it has the award {case.award_id}, but its unit does not lead {round_.chain}"
            yield Violation(Invariant.ONLY_LEADERS, case.chain, detail, remedies.REVIEW)


def verify_paper_counts_confirmed(chain: str, tally: Tally | None, counts: PaperCounts) -> Iterator[Violation]:
    """Check that a result from paper was confirmed by an account other than the one that entered it."""
    counted_ballot_ids = {line.ballot_id or tally.ballot_id for line in tally.lines} if tally else set()
    for count in counts:
        if count.ballot_id in counted_ballot_ids and count.confirmed_by in {"", count.entered_by}:
            detail = f"no second account confirmed the count {count.ballot_id}, which was entered from paper"
            yield Violation(Invariant.TWO_ACCOUNTS, chain, detail, remedies.REVIEW)


def verify_no_double_votes(sitting: Sitting, voters: Mapping[str, Collection[str]]) -> Iterator[Violation]:
    """Check that nobody voted on one item both by ballot paper and by written opinion.

    A double vote can change a result even if the total does not exceed the number of voting members. ``voters`` is
    keyed by ballot id.
    """
    member_ids_by_stand_in = {stand_in.account_id: stand_in.member_id for stand_in in sitting.standing_in}
    has_second_ballot = sitting.second is not None  # the votes on single items belong to the first ballot
    opinions = sitting.first_opinions if has_second_ballot else sitting.opinions
    for vote in sitting.item_votes:
        paper_voter_ids = {
            member_ids_by_stand_in.get(voter_id, voter_id) for voter_id in voters.get(vote.ballot_id, ())
        }
        double_voter_ids = paper_voter_ids & {
            opinion.account_id for opinion in opinions if vote.nomination_id in opinion.choices
        }
        if double_voter_ids:
            detail = f"{len(double_voter_ids)} voted on {vote.nomination_id} both by paper and in writing"
            yield Violation(Invariant.ONE_VOICE, sitting.chain, detail, remedies.REVIEW)


def verify_voters_were_members(
    sitting: Sitting, opened_at: datetime | None, appointments: Mapping[str, Collection[Appointment]]
) -> Iterator[Violation]:
    """Check that nobody attended or answered in writing after leaving the council, if the sitting endorsed anybody."""
    if sitting.tally is None or not any(line.result is LineResult.CARRIED for line in sitting.tally.lines):
        return

    paper_counts = list_confirmed_counts(sitting.paper_counts)
    participations = [(opinion.account_id, opinion.at) for opinion in (*sitting.first_opinions, *sitting.opinions)]
    for count in paper_counts:
        participations += [(account_id, count.held_at) for account_id in count.present]
    if opened_at and not paper_counts:
        participations += [(account_id, opened_at) for account_id in sitting.present]

    former_member_ids = {
        account_id for account_id, at in participations if _had_left_council(appointments.get(account_id, ()), at)
    }
    former_member_ids -= {stand_in.account_id for stand_in in sitting.stand_ins}
    if former_member_ids:
        detail = f"{len(former_member_ids)} of those who attended or answered in writing had left the council"
        yield Violation(Invariant.ONE_VOICE, sitting.chain, detail, remedies.REVIEW)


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
        yield Violation(Invariant.OUTCOME_ANNOUNCED, sitting.chain, detail, remedies.REPAIR_DATA)

"""When a council's vote is over, what is counted, and how the result is recorded.

The count is based on the membership as it is when the vote opens. Absent members are asked in writing, and their
opinions count in the same total. The council only advises.
Source: Law 06/2022/QH15 Art. 90.4; Decree 98/2023 Art. 30.7.
"""

from collections.abc import Iterator, Mapping
from dataclasses import replace
from datetime import datetime

from suyton.domain.ballot import ties
from suyton.domain.ballot.ballot import Ballot, Tally
from suyton.domain.ballot.paper_count import find_paper_count
from suyton.domain.ballot.ties import SecondBallot
from suyton.domain.ballot.vote_progress import BallotCount, BoxStatus, leave_out_candidates
from suyton.domain.nomination.outcomes.reasons import UNCOUNTED, format_quorum_missed_reason
from suyton.domain.procedure import Act, Permit, Step, build_case_step
from suyton.domain.roles_and_permissions import SYSTEM_ACTOR
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.sitting import agenda_items, paper_vote, vote_entitlement
from suyton.domain.sitting import ballot as ballots
from suyton.domain.sitting.procedure import SittingAct, SittingStage
from suyton.domain.sitting.state import ItemVote, Sitting, require_permission

ItemTallies = Mapping[str, Tally | None]
"""The tally of each item by its nomination's id; None if its papers could not be decrypted."""


def find_open_ballot(sitting: Sitting, rulebook: Rulebook) -> Ballot | None:
    return ballots.find_current_ballot(sitting, rulebook) if sitting.stage is SittingStage.VOTING else None


def list_ballots_to_count(sitting: Sitting) -> tuple[str, ...]:
    if sitting.stage is not SittingStage.VOTING:
        return ()
    return (
        tuple(vote.ballot_id for vote in sitting.item_votes)
        if agenda_items.is_item_by_item(sitting)
        else (sitting.ballot_id,)
    )


def has_everyone_present_voted(sitting: Sitting, ballot_box: BoxStatus) -> bool:
    return ballot_box.is_closed or ballot_box.cast >= sum(
        voter.id not in ballot_box.voters_left for voter in sitting.roll
    )


def has_everyone_answered(sitting: Sitting, ballot_box: BoxStatus) -> bool:
    """Return whether all ballot papers and written opinions are in, or no item is left to vote on."""
    lacks_opinions = any(
        seat.account_id not in ballot_box.voters_left for seat in vote_entitlement.list_seats_owing_opinion(sitting)
    )
    if agenda_items.is_item_by_item(sitting):
        unfinished_votes = agenda_items.find_open_item_vote(sitting) or agenda_items.list_items_not_put_to_vote(sitting)
        return not sitting.agenda or not (unfinished_votes or lacks_opinions)
    have_all_answered = has_everyone_present_voted(sitting, ballot_box) and not lacks_opinions
    return have_all_answered or ballot_box.is_closed or not agenda_items.list_agenda_or_revote_items(sitting)


def is_vote_over(sitting: Sitting, ballot_box: BoxStatus, at: datetime) -> bool:
    return sitting.closes_at is None or at >= sitting.closes_at or has_everyone_answered(sitting, ballot_box)


def tally_paper_votes(sitting: Sitting, rulebook: Rulebook) -> Tally | None:
    """Tally the confirmed count if the current vote was held on paper, and so has no box."""
    if (paper_count := find_paper_count(sitting.paper_counts, sitting.ballot_id)) is None:
        return None
    return paper_vote.tally_council_paper_count(sitting, paper_count, rulebook)


def build_count(sitting: Sitting, rulebook: Rulebook, at: datetime) -> BallotCount:
    """Build the count of a vote on the whole agenda, with the written opinions."""
    excluded_ids = {*sitting.withdrawn_ids, *(removal.item.nomination_id for removal in sitting.set_aside)}
    ballot = leave_out_candidates(ballots.build_council_ballot(sitting, rulebook), excluded_ids)
    ballot = replace(ballot, electorate=vote_entitlement.count_electorate(sitting, rulebook))
    opinion_choices = tuple(opinion.choices for opinion in sitting.opinions)
    return BallotCount(
        ballot=ballot,
        opinions=opinion_choices,
        ranking=(),
        key="count",
        at=at,
        authors=vote_entitlement.list_accounts_with_opinion(sitting),
    )


def build_item_count(sitting: Sitting, vote: ItemVote, rulebook: Rulebook, at: datetime) -> BallotCount:
    """Build the count of a vote on one item, with the written opinions on it."""
    ballot = leave_out_candidates(ballots.build_item_ballot(sitting, vote, rulebook), sitting.withdrawn_ids)
    ballot = replace(ballot, electorate=vote_entitlement.count_electorate(sitting, rulebook))
    opinion_choices = agenda_items.list_item_opinion_choices(sitting, vote.nomination_id)
    opinion_author_ids = vote_entitlement.list_accounts_with_opinion(sitting, vote.nomination_id)
    return BallotCount(
        ballot=ballot, opinions=opinion_choices, ranking=(), key="count", at=at, authors=opinion_author_ids
    )


def list_items_to_postpone(
    sitting: Sitting, tallies_by_nomination_id: ItemTallies
) -> Iterator[tuple[list[str], str, str]]:
    """Yield the items that could not be decrypted or missed their quorum, as nomination ids, act key and reason."""
    if unreadable_ids := [nomination_id for nomination_id, tally in tallies_by_nomination_id.items() if tally is None]:
        yield unreadable_ids, f"{sitting.chain}:unopened", UNCOUNTED
    for nomination_id, tally in tallies_by_nomination_id.items():
        if tally is not None and not tally.quorum_met:
            yield [nomination_id], tally.ballot_id, format_quorum_missed_reason(tally)


def merge_counted_items(sitting: Sitting, tallies_by_nomination_id: ItemTallies, rulebook: Rulebook) -> Tally:
    """Merge the tallies of the items that met their quorum, applying each quota across all items."""
    valid_tallies = [tally for tally in tallies_by_nomination_id.values() if tally is not None and tally.quorum_met]
    rules = ballots.list_council_ballot_rules(sitting, sitting.agenda, rulebook)
    return agenda_items.merge_item_tallies(
        sitting, valid_tallies, rules, vote_entitlement.count_electorate(sitting, rulebook)
    )


def build_result_act(sitting: Sitting, tally: Tally | None, at: datetime) -> Act:
    """Build the act that records a vote's result. Without a tally the papers could not be decrypted."""
    if tally is None:
        return Act(f"{sitting.ballot_id}:uncounted", SYSTEM_ACTOR, at, UNCOUNTED)
    reason = format_quorum_missed_reason(tally) if _must_vote_again(sitting, tally) else ""
    return Act(f"{tally.ballot_id}:count", SYSTEM_ACTOR, at, reason)


def record_result(sitting: Sitting, tally: Tally | None, act: Act) -> Step[Sitting]:
    if tally is None:
        return void_undecryptable_vote(sitting, act)
    record_tally = record_missed_vote_quorum if _must_vote_again(sitting, tally) else record_sitting_tally
    return record_tally(sitting, tally, act)


def _must_vote_again(sitting: Sitting, tally: Tally) -> bool:
    return (sitting.second is None or sitting.second.holds_again) and not tally.quorum_met


def record_sitting_tally(sitting: Sitting, tally: Tally, act: Act) -> Step[Sitting]:
    """Record the count of ballot papers and opinions. An open tie then waits for the chair.

    The count of a second ballot is merged into the first, and affects only the tied nominations.
    """
    second_ballot = sitting.second
    merged_tally = ties.merge_second_ballot(second_ballot, tally) if second_ballot else tally
    sitting_act = SittingAct.RECORD_TIE if ties.list_open_ties(merged_tally) else SittingAct.CONCLUDE
    permission = require_permission(sitting, sitting_act, act)

    details = {
        "members": str(sitting.member_count),
        "present": str(len(sitting.roll)),
        "opinions": str(len(sitting.opinions)),
        "cast": str(tally.cast),
    }
    if paper_count := find_paper_count(sitting.paper_counts, tally.ballot_id):
        details |= paper_count.facts() | {"opinions": str(paper_count.written_opinions)}
    for opinion in sitting.opinions:
        details |= opinion.facts()

    scans = tuple(opinion.paper for opinion in sitting.opinions if opinion.paper is not None)
    act = replace(act, attachments=(*act.attachments, *scans))
    tied_ids = (candidate_tally.nomination_id for candidate_tally in ties.list_open_ties(merged_tally))
    after = replace(sitting, tally=merged_tally, tied=tuple(dict.fromkeys((*sitting.tied, *tied_ids))))
    return build_case_step(sitting, after, permission, act, details | merged_tally.facts())


def record_missed_vote_quorum(sitting: Sitting, tally: Tally, act: Act) -> Step[Sitting]:
    """Record a count that missed its quorum, which returns the sitting to CONVENED.

    After a second ballot it returns to TIED instead. Ballot papers and opinions on the whole agenda
    stay as they were counted until the next vote opens.
    """
    permission = require_permission(sitting, SittingAct.MISS_VOTES, act)
    details = {
        "ballot": sitting.ballot_id,
        "electorate": str(tally.electorate),
        "cast": str(tally.cast),
        "quorum": str(tally.quorum_needed),
    }
    details |= tally.facts()

    second_ballot = sitting.second
    if second_ballot is not None:
        return _void_second_ballot(sitting, second_ballot, permission, act, details)
    after = replace(sitting.with_postponement(act.reason), tally=tally)
    return build_case_step(sitting, after, permission, act, details)


def _void_second_ballot(
    sitting: Sitting,
    second_ballot: SecondBallot,
    permission: Permit[SittingAct, SittingStage],
    act: Act,
    details: dict[str, str],
) -> Step[Sitting]:
    """Record a second ballot without a result, so that the chair can hold it again."""
    after = replace(sitting, second=replace(second_ballot, void=act.reason), opinions=())
    return build_case_step(sitting, after, permission, act, details, to=SittingStage.TIED)


def void_undecryptable_vote(sitting: Sitting, act: Act) -> Step[Sitting]:
    """Void the vote and its written opinions when the ballot papers cannot be decrypted.

    No legal source covers this. The sitting returns to CONVENED, and the office records attendance
    again or postpones it. After a second ballot the tied nominations stay tied.
    """
    second_ballot = sitting.second
    if second_ballot is not None and not second_ballot.holds_again:
        empty_tally = ties.build_undecryptable_ballot_tally(second_ballot, sitting.ballot_id)
        return record_sitting_tally(sitting, empty_tally, act)

    permission = require_permission(sitting, SittingAct.MISS_COUNT, act)
    details = {"ballot": sitting.ballot_id}
    if second_ballot is not None:
        return _void_second_ballot(sitting, second_ballot, permission, act, details)
    after = replace(sitting.with_postponement(act.reason), present=(), opinions=(), closes_at=None)
    return build_case_step(sitting, after, permission, act, details)

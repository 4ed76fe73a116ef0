"""A council's vote that was held on paper: its ballot, its attendance, and the checks on its count."""

from collections.abc import Collection, Mapping
from dataclasses import replace
from datetime import datetime

from suyton.domain import errors
from suyton.domain.ballot import ties
from suyton.domain.ballot.ballot import Ballot
from suyton.domain.ballot.paper_count import PaperCount, check_paper_count
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.sitting.ballot import build_council_ballot, list_council_ballot_rules
from suyton.domain.sitting.items import is_item_by_item
from suyton.domain.sitting.people import record_attendance
from suyton.domain.sitting.procedure import SittingStage
from suyton.domain.sitting.sitting import compute_attendance_quorum
from suyton.domain.sitting.state import Sitting


def with_places_left(sitting: Sitting, places_left: Mapping[str, int] | None) -> Sitting:
    """Store how many awards the allowances still permit. A second ballot keeps the numbers of the first."""
    if places_left is None or sitting.stage is SittingStage.TIED:
        return sitting
    return replace(sitting, places_left=places_left)


def with_paper_ballot(sitting: Sitting, rulebook: Rulebook, now: datetime, gone: Collection[str] = ()) -> Sitting:
    """Return the sitting with its next ballot, held on paper: on the agenda, or on the tied candidates."""
    opened = replace(sitting, opinions=(), closes_at=now, stage_since=now)
    if sitting.stage is not SittingStage.TIED:
        return replace(opened, tally=None, item_votes=(), meeting=None)
    rules = {one.award_id: one.rule for one in list_council_ballot_rules(sitting, sitting.agenda, rulebook)}
    second = ties.build_next_second_ballot(
        sitting.tally, sitting.agenda, rules, sitting.second, (*sitting.withdrawn_ids, *gone)
    )
    return replace(opened, second=second, first_opinions=(*sitting.first_opinions, *sitting.opinions))


def with_paper_meeting(sitting: Sitting, count: PaperCount) -> Sitting:
    """Set the attendance and time from the minutes; the meeting may predate the sitting's entry in this service."""
    meets_at = sitting.meets_at if sitting.second else count.held_at
    attended = record_attendance(sitting, tuple(dict.fromkeys(count.present)))
    return replace(attended, ballot_id=count.ballot_id, meets_at=meets_at, closes_at=count.held_at)


def build_paper_ballot(sitting: Sitting, count: PaperCount, rulebook: Rulebook) -> Ballot:
    """Build the ballot; if the rules say so, absent members without an opinion do not count as voting members."""
    ballot = build_council_ballot(sitting, rulebook)
    if rulebook.leaves_out_silent_members(item.award_id for item in sitting.agenda):
        return replace(ballot, electorate=len(sitting.roll) + count.written_opinions)
    return ballot


def check_council_paper_count(sitting: Sitting, count: PaperCount, rulebook: Rulebook) -> None:
    """Check a paper count's quorum and figures. ``sitting`` must already have the count's ballot and attendance."""
    if len(sitting.roll) < (needed := compute_attendance_quorum(sitting, rulebook)):
        raise errors.QuorumLost(present=len(sitting.roll), quorum=needed)
    if count.written_opinions > len(sitting.absent):
        raise errors.MorePapersThanVoters(papers=count.written_opinions, voters=len(sitting.absent))
    check_paper_count(build_paper_ballot(sitting, count, rulebook), count, is_item_by_item=is_item_by_item(sitting))

"""Events of a sitting that are in its audit log but not in its state."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from datetime import datetime

from suyton.domain.audit import Entry
from suyton.domain.sitting.procedure import PROCEDURE, SittingAct
from suyton.domain.sitting.state import Sitting

_ACTS_BY_TAG = {row.tag: row.act for row in PROCEDURE.transitions}


@dataclass(frozen=True)
class PresenceChange:
    """The people who were recorded as present or absent after the sitting opened."""

    at: datetime
    came: str
    """The names of those who arrived, joined by commas."""
    left: str
    """The names of those who left, joined by commas."""


@dataclass(frozen=True)
class TimelineBallot:
    """The turnout of one ballot that had a result."""

    ballot_id: str
    """Empty for the first ballot, as on a tally's lines."""
    counted_at: datetime
    member_count: int
    present_count: int
    opinion_count: int
    votes_cast: int
    """Ballot papers and written opinions together."""


@dataclass(frozen=True)
class SittingTimeline:
    opened_at: datetime | None = None
    opened_by: str = ""
    """The account that recorded who was present."""
    presence_changes: tuple[PresenceChange, ...] = ()
    added: Mapping[str, datetime] = field(default_factory=dict)
    """When each nomination was put on the agenda after the sitting was convened."""
    ballots: tuple[TimelineBallot, ...] = ()
    second_ballot_id: str = ""
    """The id of the latest further ballot."""

    def get_start_time(self, sitting: Sitting) -> datetime:
        """Return the convened time, or the opening if earlier: attendance may be entered after the meeting."""
        return min(sitting.meets_at, self.opened_at or sitting.meets_at)


def read_sitting_timeline(entries: Iterable[Entry]) -> SittingTimeline:
    """Read a sitting's audit entries, oldest first. An act that was undone leaves no trace."""
    timeline = SittingTimeline()
    previous_timeline = timeline
    for entry in entries:
        is_undo = _ACTS_BY_TAG.get(entry.tag) is SittingAct.TAKE_BACK
        next_timeline = previous_timeline if is_undo else _apply_entry_to_timeline(timeline, entry)
        previous_timeline = timeline
        timeline = next_timeline
    return timeline


def _apply_entry_to_timeline(timeline: SittingTimeline, entry: Entry) -> SittingTimeline:
    match _ACTS_BY_TAG.get(entry.tag):
        case SittingAct.RECORD_PRESENCE:
            return SittingTimeline(entry.at, entry.account_id, added=timeline.added)
        case SittingAct.HOLD_SECOND_BALLOT | SittingAct.CONFIRM_PAPER_COUNT if timeline.ballots:
            return replace(timeline, second_ballot_id=entry.facts.get("ballot", ""))
        case SittingAct.RECORD_TIE | SittingAct.CONCLUDE:
            ballot = TimelineBallot(
                ballot_id=timeline.second_ballot_id,
                counted_at=entry.at,
                member_count=int(entry.facts.get("members", 0)),
                present_count=int(entry.facts.get("present", 0)),
                opinion_count=int(entry.facts.get("opinions", 0)),
                votes_cast=int(entry.facts.get("cast", 0)),
            )
            return replace(timeline, ballots=(*timeline.ballots, ballot))
        case SittingAct.CORRECT_PRESENCE:
            change = PresenceChange(entry.at, came=entry.facts.get("came", ""), left=entry.facts.get("left", ""))
            return replace(timeline, presence_changes=(*timeline.presence_changes, change))
        case SittingAct.ADD_ITEMS:
            # The fact reads "4: <nomination id>, 5: <nomination id>".
            nomination_ids = (item_label.partition(": ")[2] for item_label in entry.facts.get("added", "").split(", "))
            return replace(timeline, added={**timeline.added, **dict.fromkeys(nomination_ids, entry.at)})
    return timeline

"""Events of a sitting that are in its audit log but not in its state."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from datetime import datetime

from suyton.domain.audit import Entry
from suyton.domain.sitting.state import PROCEDURE, Sitting, SittingAct

_ACTS = {row.tag: row.act for row in PROCEDURE.transitions}


@dataclass(frozen=True)
class PresenceChange:
    """Who was entered as present, or as absent, after the opening."""

    at: datetime
    came: str
    left: str


@dataclass(frozen=True)
class Course:
    opened_at: datetime | None = None
    opened_by: str = ""
    """The account that recorded who was present."""
    presence_changes: tuple[PresenceChange, ...] = ()
    added: Mapping[str, datetime] = field(default_factory=dict)
    """When each nomination was put on the agenda after the sitting was convened."""

    def held_at(self, sitting: Sitting) -> datetime:
        """Return when the sitting began: the convened time, or the opening if that was earlier.

        A later opening is ignored, since attendance may be entered after the meeting.
        """
        return min(sitting.meets_at, self.opened_at or sitting.meets_at)


def read_course(entries: Iterable[Entry]) -> Course:
    """Read a sitting's audit entries, oldest first. An act that was undone leaves no trace."""
    course = before = Course()
    for entry in entries:
        act = _ACTS.get(entry.tag)
        course, before = before if act is SittingAct.TAKE_BACK else _apply(course, entry), course
    return course


def _apply(course: Course, entry: Entry) -> Course:
    match _ACTS.get(entry.tag):
        case SittingAct.RECORD_PRESENCE:
            return Course(entry.at, entry.account_id, added=course.added)
        case SittingAct.CORRECT_PRESENCE:
            came, left = entry.facts.get("came", ""), entry.facts.get("left", "")
            change = PresenceChange(entry.at, came, left)
            return replace(course, presence_changes=(*course.presence_changes, change))
        case SittingAct.ADD_ITEMS:
            # The fact reads "4: <nomination id>, 5: <nomination id>".
            ids = (one.partition(": ")[2] for one in entry.facts.get("added", "").split(", "))
            return replace(course, added={**course.added, **dict.fromkeys(ids, entry.at)})
    return course

"""The choices and defaults of the attendance form."""

from dataclasses import dataclass
from datetime import datetime, timedelta

from api.pages.base.context import PageContext
from api.pages.sittings.agenda_candidates import get_sitting_rulebook
from suyton.domain.ballot.ballot import Meeting
from suyton.domain.sitting.attendance import compute_attendance_quorum
from suyton.domain.sitting.state import Sitting
from suyton.domain.working_days import deadline_in_working_days
from suyton.services.opening_defaults import round_to_quarter_hour


@dataclass(frozen=True)
class AttendanceDefaults:
    """The initial values of the attendance form."""

    quorum: int
    closes_at: datetime
    postpone_to: datetime
    meeting: Meeting
    """The place and tellers of the previous sitting."""


def build_attendance_defaults(ctx: PageContext, sitting: Sitting) -> AttendanceDefaults:
    queries = ctx.queries_as_of_day
    rulebook = get_sitting_rulebook(ctx, sitting)
    recent_sittings = queries.list_sittings(limit=10, visible_to=ctx.visibility).items
    recent_meetings = (recent_sitting.meeting for recent_sitting in recent_sittings)
    return AttendanceDefaults(
        quorum=compute_attendance_quorum(sitting, rulebook),
        closes_at=deadline_in_working_days(max(sitting.meets_at, ctx.now), 1, rulebook),
        postpone_to=round_to_quarter_hour(max(sitting.meets_at, ctx.now)) + timedelta(weeks=1),
        meeting=next(filter(None, recent_meetings), Meeting()),
    )


def list_attendee_options(ctx: PageContext, sitting: Sitting) -> list[tuple[str, str]]:
    no_vote_label = ctx.say("page.meeting.no_vote")
    names_by_account_id = {seat.account_id: seat.name for seat in sitting.seats}
    options = [
        (seat.account_id, seat.name if seat.votes else f"{seat.name} ({no_vote_label})") for seat in sitting.seats
    ]
    for stand_in in sitting.stand_ins:
        label = ctx.say(
            "page.meeting.stand_in_present", name=stand_in.name, member=names_by_account_id[stand_in.member_id]
        )
        options.append((stand_in.account_id, label))
    return options

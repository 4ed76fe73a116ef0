"""A unit's complaint about a result, and the public's objections to an award."""

from dataclasses import dataclass
from datetime import datetime

from suyton.domain.errors import ObjectionOpen, ObjectionPeriodOpen, PublicationNeeded
from suyton.domain.nomination.outcomes.codes import Outcome
from suyton.domain.roles_and_permissions import Role


@dataclass(frozen=True)
class Complaint:
    """A unit's complaint about a result. Whoever made the decision answers it."""

    text: str
    at: datetime
    due_at: datetime | None = None
    upheld: bool | None = None
    """Whether the complaint was upheld; None until it is answered."""
    answer: str = ""
    """The response to the complaint."""
    answered_at: datetime | None = None
    answerer: Role = Role.STANDING_OFFICER
    """The role that must answer."""
    is_settled: bool = False
    """Whether the contested result has been changed, or is being reconsidered."""
    about: str = ""
    """The stage whose result is contested; empty in older complaints."""
    settled_by: str = ""
    """The chain of the correction that settled it, so that annulling its entry reopens it."""

    @property
    def is_open(self) -> bool:
        return self.answered_at is None

    @property
    def outcome(self) -> Outcome:
        """The complaint's outcome, which is separate from that of the contested result."""
        if self.is_open:
            return Outcome.COMPLAINT_MADE
        return Outcome.COMPLAINT_UPHELD if self.upheld else Outcome.COMPLAINT_REJECTED


@dataclass(frozen=True)
class Objection:
    """An objection to the award, and the standing body's answer."""

    id: str
    text: str
    at: datetime
    answer: str = ""
    """The standing body's response; empty until it has given one."""
    answered_at: datetime | None = None


@dataclass(frozen=True)
class Publication:
    """The period for public objections before a nomination goes to a higher authority."""

    working_days: int
    """The length of the period, as the rule pack requires."""
    until: datetime | None = None
    """The end of the period; None until the standing body has published the name."""
    objections: tuple[Objection, ...] = ()
    is_after_council: bool = False
    """Whether it belongs to the station after the council, not to the appraisal."""

    @property
    def open_objections(self) -> tuple[Objection, ...]:
        return tuple(objection for objection in self.objections if objection.answered_at is None)

    def check_over(self, at: datetime) -> None:
        """Raise PublicationNeeded, ObjectionPeriodOpen or ObjectionOpen unless it is over and fully answered."""
        if self.until is None:
            raise PublicationNeeded(days=str(self.working_days))
        if at < self.until:
            raise ObjectionPeriodOpen(until=self.until.isoformat())
        if self.open_objections:
            raise ObjectionOpen(count=str(len(self.open_objections)))

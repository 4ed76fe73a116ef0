"""A bloc's plan for the year, and the targets that its units register."""

from dataclasses import dataclass, replace
from datetime import UTC, date, datetime, time

from suyton.domain.documents import DocumentReference
from suyton.domain.rules.award_rules import CommendationKind, SubjectKind
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.working_days import HANOI, deadline_in_working_days


@dataclass(frozen=True)
class Plan:
    """The plan that a bloc has adopted for the year, which its units pledge to fulfil."""

    text: str
    registrations_due_at: datetime | None = None
    """The deadline for units to register; None if the rule pack sets no limit."""
    review_due_at: datetime | None = None
    papers: tuple[DocumentReference, ...] = ()
    """The files that were attached to the plan."""
    review: str = ""
    """The findings of the mid-year review."""
    reviewed_at: datetime | None = None

    def reviewed(self, text: str, at: datetime) -> "Plan":
        return replace(self, review=text, reviewed_at=at)


@dataclass(frozen=True)
class Registration:
    """The awards and targets that a unit pledges to aim at in the year."""

    award_ids: tuple[str, ...]
    targets: str
    at: datetime


def build_year_plan(
    text: str, papers: tuple[DocumentReference, ...], year: int, at: datetime, rulebook: Rulebook
) -> Plan:
    """Build the plan with the rule pack's deadlines; the mid-year review's runs from 30 June."""
    mid_year = datetime.combine(date(year, 6, 30), time(17), HANOI).astimezone(UTC)
    return Plan(
        text,
        _find_plan_deadline(at, "registration_limit_working_days", rulebook),
        _find_plan_deadline(mid_year, "review_limit_working_days", rulebook) if at < mid_year else None,
        papers,
    )


def _find_plan_deadline(start: datetime, limit_name: str, rulebook: Rulebook) -> datetime | None:
    limit = rulebook.limit(limit_name)
    return deadline_in_working_days(start, limit.value, rulebook) if limit else None


def list_yearly_unit_merit_awards(rulebook: Rulebook) -> tuple[str, ...]:
    """List the yearly merit awards that the Chairman can give to a unit."""
    return tuple(
        award.id
        for award in rulebook.awards
        if SubjectKind.COLLECTIVE in award.subjects
        and award.decided_by == "chairman"
        and (not award.routes or any(route.kind is CommendationKind.MERIT for route in award.routes))
    )


def narrow_rulebook_for_round(rulebook: Rulebook) -> Rulebook:
    """Return the rulebook for a round: only the awards that begin in a bloc, and the units' yearly merit awards."""
    return rulebook.to_vote_on((*rulebook.begun_in_blocs(), *list_yearly_unit_merit_awards(rulebook)))

"""Requests for the opinions of agencies."""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from datetime import datetime
from enum import StrEnum
from typing import Self

from suyton.domain.nomination.incidents.base import Duty, Part
from suyton.domain.nomination.procedure import (
    CLOSED_STAGES,
    NominationAct,
    NominationStage,
)
from suyton.domain.roles_and_permissions import Role
from suyton.domain.rules.award_rules import Limit
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.working_days import deadline_in_working_days


class AgencyAnswer(StrEnum):
    """The answer of a consulted agency, or why there is none."""

    PENDING = "pending"
    POSITIVE = "positive"
    NEGATIVE = "negative"
    SILENT = "silent"
    """The deadline has passed. The agency may still answer, or the standing body may go on."""
    CONSENT_BY_SILENCE = "consent_by_silence"
    """The deadline has passed, and the rule pack treats silence as consent."""
    DISPENSED = "dispensed"
    """The standing body went on without the answer, and gave a reason."""
    LAPSED = "lapsed"
    """The case ended before the answer came, or was returned before a required opinion came."""


@dataclass(frozen=True)
class Consultation(Part):
    """A request for one agency's opinion."""

    id: str
    agency_id: str
    agency_name: str
    question: str
    asked_at: datetime
    due_at: datetime
    answer: AgencyAnswer = AgencyAnswer.PENDING
    """The agency's opinion, or why there is none."""
    answered_at: datetime | None = None
    remark: str = ""
    """The reason that the agency gave with its answer."""
    letter: str = ""
    """The letter's number, if the request went on paper. The standing body then enters the answer.
    """
    is_required: bool = False
    """Whether the rules require this opinion after the council. Neither silence nor a reason replaces it."""
    resumes: bool = False
    """Whether it lapsed because its case ended, so that the agency is asked again if the case goes on."""

    @property
    def is_on_paper(self) -> bool:
        """True if the standing body enters the answer."""
        return bool(self.letter) or self.is_required

    @property
    def is_open(self) -> bool:
        """True if the case still waits for the agency's answer."""
        return self.answer in {AgencyAnswer.PENDING, AgencyAnswer.SILENT}

    @property
    def label(self) -> str:
        return ": ".join(filter(None, (self.agency_name, self.question)))

    def rewind(self, at: datetime) -> Self | None:
        if self.asked_at > at:
            return None
        is_settled = (self.answered_at or self.due_at) <= at
        return (
            self
            if is_settled
            else replace(self, answer=AgencyAnswer.PENDING, answered_at=None, remark="", resumes=False)
        )

    def list_duties(self) -> Iterator[Duty]:
        """Yield the agency's task and, after its deadline, the standing body's task to go on without it."""
        if self.is_open and not self.is_required:
            duty_to_answer = Duty(
                act=NominationAct.ANSWER_CONSULTATION,
                role=Role.AGENCY_OFFICER,
                since=self.asked_at,
                until=self.due_at,
                agency_id=self.agency_id,
            )
            yield duty_to_answer
            if self.answer is AgencyAnswer.SILENT:
                yield duty_to_answer._replace(act=NominationAct.CLOSE_CONSULTATION, role=Role.STANDING_OFFICER)

    def enter_stage(self, before: NominationStage, after: NominationStage, at: datetime, rulebook: Rulebook) -> Self:
        """End the deadline with the case. The question stays, so that a unit cannot escape it by withdrawing."""
        if after in CLOSED_STAGES:
            lapses = self.is_open and not self.is_required
            return (
                replace(self, answer=AgencyAnswer.LAPSED, answered_at=at, remark="", resumes=True) if lapses else self
            )
        was_left_pending = before in CLOSED_STAGES and self.answer is AgencyAnswer.PENDING  # states of 1.4.0
        return self.ask_again(at, rulebook) if self.resumes or was_left_pending else self

    def ask_again(self, at: datetime, rulebook: Rulebook) -> Self:
        due_at = consultation_deadline(at, rulebook)
        return replace(self, due_at=due_at, answer=AgencyAnswer.PENDING, answered_at=None, resumes=False)


def get_consultation_limit(rulebook: Rulebook) -> Limit:
    """Return the limit for an agency's answer, which defaults to the appraisal's limit."""
    return rulebook.limit("consultation_limit_working_days") or rulebook.appraisal_limit_working_days


def consultation_deadline(at: datetime, rulebook: Rulebook) -> datetime:
    return deadline_in_working_days(at, get_consultation_limit(rulebook).value, rulebook)

"""The review of a draft before its signer gets it: the province's listed bodies clear it, one after the other."""

from collections.abc import Iterable
from dataclasses import dataclass, replace
from datetime import date, datetime

from suyton.domain import errors
from suyton.domain.audit import Entry
from suyton.domain.decision.procedure import CLEARED
from suyton.domain.roles_and_permissions import Author
from suyton.domain.units.organisation import Province, UnitHistories


@dataclass(frozen=True)
class Clearance:
    """Who cleared a draft for a reviewing body, and when."""

    author: Author
    name: str
    at: datetime
    remark: str | None = None


@dataclass(frozen=True)
class ReviewStep:
    """One body's review of a draft."""

    body_id: str
    """The id of the standing body or of a unit."""
    body_name: str
    clearance: Clearance | None = None
    """None until the body has cleared the draft's current citations."""


@dataclass(frozen=True)
class DraftReview:
    """The review of a draft. It has no steps if the province listed no reviewers when the draft was made."""

    steps: tuple[ReviewStep, ...] = ()
    """The bodies that review the draft, in order."""
    author_ids: tuple[str, ...] = ()
    """The accounts that drafted it or worded a citation in it, and so do not review it. Empty if there are no steps."""
    is_sent_back: bool = False
    """Whether a reviewer sent the draft back."""

    @property
    def next_step(self) -> ReviewStep | None:
        return next((step for step in self.steps if step.clearance is None), None)

    @property
    def clearances(self) -> tuple[Clearance, ...]:
        return tuple(step.clearance for step in self.steps if step.clearance)

    @property
    def remarks(self) -> list[str]:
        """Each reviewer's remark, after their body and name."""
        return [
            f"{step.body_name} ({step.clearance.name}): {step.clearance.remark}"
            for step in self.steps
            if step.clearance and step.clearance.remark
        ]

    @property
    def cleared_by_ids(self) -> frozenset[str]:
        """The accounts that have cleared the draft, in person or through a substitute."""
        return frozenset().union(*(clearance.author.people for clearance in self.clearances))

    def with_author(self, author: Author) -> "DraftReview":
        if not self.steps:
            return self
        return replace(self, author_ids=tuple(sorted({*self.author_ids, *author.people})))

    def with_clearance(self, clearance: Clearance) -> "DraftReview":
        steps = (replace(step, clearance=clearance) if step is self.next_step else step for step in self.steps)
        return replace(self, steps=tuple(steps))

    def without_clearances(self) -> "DraftReview":
        return replace(self, steps=tuple(replace(step, clearance=None) for step in self.steps))

    def find_conflict(self, reviewer: Author, signer_id: str) -> str | None:
        """Return why this person may not review the draft, as a variant of `CannotReview`; None if they may."""
        if not reviewer.people.isdisjoint(self.author_ids):
            return "author"
        if not reviewer.people.isdisjoint(self.cleared_by_ids):
            return "second_step"
        if signer_id in reviewer.people:
            return "signer"
        return None

    def check_may_sign(self, signer_id: str, signer_name: str) -> None:
        if signer_id in self.cleared_by_ids:
            raise errors.ReviewerCannotSign(signer=signer_name)


def plan_review(body_ids: Iterable[str], province: Province, units: UnitHistories, day: date) -> DraftReview:
    """Copy the province's list of reviewing bodies for a new draft."""
    steps = []
    for body_id in body_ids:
        is_standing_body = body_id == province.standing_body_id
        name = province.standing_body_name if is_standing_body else units.get_history(body_id).name_on(day)
        steps.append(ReviewStep(body_id, name))
    return DraftReview(tuple(steps))


def count_signing_restarts(entries: Iterable[Entry]) -> int:
    """Count a draft's audit entries that started the signing limit anew: clearances, and rewordings that undid any."""
    return sum(entry.tag == CLEARED or "lapsed_clearances" in entry.facts for entry in entries)

"""Bulk acts: one act on many cases, applied to each separately with its own result."""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta

from suyton.domain.documents import DocumentReference
from suyton.domain.errors import DomainError

BULK_HEARTBEAT_TIMEOUT = timedelta(seconds=60)
"""A bulk act without a heartbeat for this long is considered abandoned."""


@dataclass(frozen=True)
class BulkActResult:
    """A bulk act's result for one case: success, unless ``error`` and ``facts`` describe a refusal."""

    error: str = ""
    """The error's code; empty on success."""
    facts: Mapping[str, str] = field(default_factory=dict)
    """The parameters of the error's message."""


@dataclass(frozen=True)
class BulkAct:
    id: str
    account_id: str
    act: str
    case_ids: tuple[str, ...]
    back: str
    """The URL of the list that the cases were chosen from."""
    beat_at: datetime
    """The time of the last heartbeat."""
    results: Mapping[str, BulkActResult] = field(default_factory=dict)
    ended_at: datetime | None = None
    names: Mapping[str, str] = field(default_factory=dict)
    """Display names by case id, for cases that this act itself creates."""
    papers: tuple[DocumentReference, ...] = ()
    """Files uploaded for all of the cases."""

    @property
    def done_case_ids(self) -> tuple[str, ...]:
        return tuple(case_id for case_id, result in self.results.items() if not result.error)

    @property
    def refused_case_ids(self) -> tuple[str, ...]:
        return tuple(case_id for case_id, result in self.results.items() if result.error)

    @property
    def pending_case_ids(self) -> tuple[str, ...]:
        return tuple(case_id for case_id in self.case_ids if case_id not in self.results)

    def is_running(self, at: datetime) -> bool:
        return self.ended_at is None and at - self.beat_at <= BULK_HEARTBEAT_TIMEOUT

    def is_same_request_as(self, other: "BulkAct") -> bool:
        # If the act creates its cases, the ids may differ on resubmission, so compare the files.
        return self.act == other.act and (self.papers or self.case_ids) == (other.papers or other.case_ids)

    def with_case_result(self, case_id: str, refusal: DomainError | None, at: datetime) -> "BulkAct":
        result = BulkActResult(refusal.code, refusal.facts) if refusal else BulkActResult()
        return replace(self, beat_at=at, results={**self.results, case_id: result})

    def without_personal_data(self, case_id: str) -> "BulkAct":
        """Remove a case's name, and its refusal, which may repeat the name. Only a case that was done stays listed."""
        if case_id not in self.case_ids:
            return self
        return replace(
            self,
            case_ids=tuple(
                listed_id for listed_id in self.case_ids if listed_id != case_id or listed_id in self.done_case_ids
            ),
            results={
                listed_id: result
                for listed_id, result in self.results.items()
                if listed_id != case_id or not result.error
            },
            names={listed_id: name for listed_id, name in self.names.items() if listed_id != case_id},
        )

    def mark_ended(self, at: datetime) -> "BulkAct":
        return replace(self, beat_at=at, ended_at=at)

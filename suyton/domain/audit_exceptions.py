"""What an auditor looks for: the kinds of departure from the ordinary procedure, and where each is recorded."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import date, datetime
from enum import StrEnum

from suyton.domain import invariants
from suyton.domain.audit import IN_PLACE_OF_FACT, SealedEntry
from suyton.domain.decision import assignment, decision
from suyton.domain.task import Task
from suyton.domain.undo_links import USER_UNDO_TAGS, LinkedAct


class ExceptionKind(StrEnum):
    """A kind of departure from the ordinary procedure."""

    UNDONE = "undone"
    LATE = "late"
    AGAINST_RECORD = "against_record"
    ON_PAPER = "on_paper"
    SUBSTITUTE = "substitute"
    OVER_ALLOWANCE = "over_allowance"
    CORRECTED = "corrected"


class ExceptionSource(StrEnum):
    """What shows an exception: an audit entry, or one of three things in the state of a case."""

    AUDIT_ENTRY = "audit_entry"
    LATE_DOSSIER = "late_dossier"
    MISSED_DEADLINE = "missed_deadline"
    ALLOWANCE = "allowance"


@dataclass(frozen=True)
class ExceptionRule:
    """How the exceptions of one kind are found."""

    tags: tuple[str, ...] = ()
    """Every audit entry with one of these tags is one."""
    fact: str = ""
    """So is every audit entry that has this fact..."""
    fact_value: str = ""
    """...with this value, if one is given."""
    case_sources: tuple[ExceptionSource, ...] = ()
    shown_facts: tuple[str, ...] = ()
    """The facts of an audit entry that say what was unusual."""


EXCEPTION_RULES: Mapping[ExceptionKind, ExceptionRule] = {
    ExceptionKind.UNDONE: ExceptionRule(USER_UNDO_TAGS, shown_facts=("member", "number_before", "own_rule")),
    ExceptionKind.LATE: ExceptionRule(case_sources=(ExceptionSource.LATE_DOSSIER, ExceptionSource.MISSED_DEADLINE)),
    # A case that fails on confirmed facts cannot pass at all.
    ExceptionKind.AGAINST_RECORD: ExceptionRule(
        fact="verdict", fact_value="cannot_tell", shown_facts=("verdict", "open_questions")
    ),
    ExceptionKind.ON_PAPER: ExceptionRule(
        (
            *(f"{body}:paper_count:{act}" for body in ("bloc", "council") for act in ("entered", "confirmed")),
            "council:opinion:recorded",
            "standing:consultation:answered",
            decision.ISSUED_ON_PAPER,
            decision.SIGNED_FILE_HANDED_IN,
            "office:higher_decision:granted",
            "office:higher_decision:refused",
            assignment.ENTERED,
            "standing:history:started",
        ),
        shown_facts=("member", "agency", "number", "dated_on"),
    ),
    ExceptionKind.SUBSTITUTE: ExceptionRule(
        ("council:stand_in:recorded",), fact=IN_PLACE_OF_FACT, shown_facts=("member", "stand_in")
    ),
    ExceptionKind.OVER_ALLOWANCE: ExceptionRule(case_sources=(ExceptionSource.ALLOWANCE,)),
    ExceptionKind.CORRECTED: ExceptionRule(
        (
            "decision:nomination:corrected",
            "decision:nomination:cancelled",
            decision.RENUMBERED,
            decision.ENTRY_CORRECTED,
            "clerk:decision:unpublished",
            "standing:receipt_day:changed",
            "council:presence:corrected",
            "council:sitting:cancelled",
            "unit:record:corrected",
            "standing:record:joined",
            "standing:fact:struck",
            invariants.RECORD_REPAIRED,
            invariants.DECISION_REPAIRED,
            invariants.VIOLATION_ACCEPTED,
        ),
        shown_facts=("number_before", "number", "day_of_receipt_before", "day_of_receipt", "before", "after"),
    ),
}


@dataclass(frozen=True)
class AuditException:
    """One departure from the ordinary procedure. An act of two kinds is listed once for each."""

    kind: ExceptionKind
    """The kind of departure."""
    source: ExceptionSource
    """What shows it. It decides which of the optional fields are filled."""
    at: datetime
    """When the act was done, the dossier arrived, the deadline passed or the excess was explained."""
    chain: str
    """The case, as `type:id`."""
    entry: SealedEntry | None = None
    """The audit entry of the act."""
    details: Mapping[str, str] = field(default_factory=dict)
    """The facts of the audit entry that say what was unusual."""
    undoes: LinkedAct | None = None
    """For an undo, the act that it undid."""
    undone_by: LinkedAct | None = None
    """The act that has undone this one; null if it stands."""
    by: str = ""
    """The name of whoever made the entry, accepted the late dossier or explained the excess."""
    reason: str = ""
    """The reason that they gave."""
    due_at: datetime | None = None
    """The deadline that was missed."""
    stage: str = ""
    """The stage at which the case missed it, if known."""
    ended_on: date | None = None
    """The day on which the overdue step was done; null while it is still overdue."""
    awaited: tuple[Task, ...] = ()
    """The tasks that are still overdue."""
    allowance_size: int | None = None
    """The number of places in the exceeded allowance."""
    allowance_used: int | None = None
    """The number of nominations that hold one."""
    allowance_per: str = ""
    """Who shares those places: `year`, `unit`, `bloc`, `movement` or `sitting`."""

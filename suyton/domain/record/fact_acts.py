"""The acts on a record: declare, confirm or strike a fact, close a year, record an honour.

A unit declares facts about itself and its people. The standing body, which is responsible for the
appraisal, confirms or strikes them (Law 06/2022/QH15 Art. 83.1, 84). There is no Temporal workflow:
each act is applied at once, as one entry in the audit chain ``subject:<id>``.
"""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from datetime import datetime
from enum import StrEnum

from suyton.domain.documents import DocumentReference
from suyton.domain.exception_kinds import CORRECTION, USUAL
from suyton.domain.procedure import Act, Permit, Procedure, Scopes, Step, build_audit_entry, define_transition
from suyton.domain.record.record import (
    Attestation,
    Discipline,
    Fact,
    FactKind,
    Honour,
    Initiative,
    MemberHonours,
    Rating,
    RecordedHold,
    Share,
    SubjectRecord,
    check_fact_content,
    check_year_in_range,
    get_fact_kind,
    get_fact_year,
)
from suyton.domain.roles_and_permissions import Role
from suyton.domain.rules.award_rules import SubjectKind
from suyton.domain.task import Task
from suyton.domain.working_days import to_local_date


class FactStanding(StrEnum):
    """A fact's status. Only confirmed and decided facts count for eligibility."""

    NEW = "new"
    DECLARED = "declared"
    CONFIRMED = "confirmed"
    STRUCK = "struck"
    DECIDED = "decided"
    """An honour, written by the decision that granted it."""
    ANNULLED = "annulled"
    """An honour whose decision was cancelled. It stays on record but does not count."""


class FactAct(StrEnum):
    DECLARE = "declare_fact"
    CONFIRM = "confirm_fact"
    STRIKE = "strike_fact"
    GRANT = "grant_honour"
    ANNUL = "annul_honour"
    AMEND = "amend_honour"
    RETRACT = "retract_honour"
    LAPSE = "lapse_tick"
    RESTORE = "restore_tick"
    SUPERSEDE = "supersede_fact"


class YearStatus(StrEnum):
    OPEN = "year_open"
    CLOSED = "year_closed"


class YearAct(StrEnum):
    CLOSE = "close_year"


_OFFICERS = (Role.UNIT_OFFICER, Role.STANDING_OFFICER)
_STANDING = (Role.STANDING_OFFICER,)
_PROCESS = (Role.PROCESS,)

# fmt: off
PROCEDURE: Procedure[FactAct, FactStanding] = Procedure(
    "fact",
    (
        define_transition(
            FactAct.DECLARE, at={FactStanding.NEW}, to=FactStanding.DECLARED, by=_OFFICERS,
            tag="unit:fact:declared", departure=USUAL,
        ),
        define_transition(
            FactAct.CONFIRM, at={FactStanding.DECLARED}, to=FactStanding.CONFIRMED, by=_STANDING,
            tag="standing:fact:confirmed", departure=USUAL,
        ),
        define_transition(
            FactAct.STRIKE, at={FactStanding.DECLARED, FactStanding.CONFIRMED}, to=FactStanding.STRUCK, by=_STANDING,
            tag="standing:fact:struck", needs_reason=True, departure=CORRECTION,
        ),
        define_transition(
            FactAct.GRANT, at={FactStanding.NEW}, to=FactStanding.DECIDED, by=_PROCESS,
            tag="decision:honour:granted", departure=USUAL,
        ),
        define_transition(
            FactAct.ANNUL, at={FactStanding.DECIDED}, to=FactStanding.ANNULLED, by=_PROCESS,
            tag="decision:honour:annulled", departure=USUAL,
        ),
        define_transition(
            FactAct.AMEND, at={FactStanding.DECIDED, FactStanding.ANNULLED}, by=_PROCESS,
            tag="decision:honour:amended", departure=USUAL,
        ),
        define_transition(
            FactAct.RETRACT, at={FactStanding.DECIDED}, to=FactStanding.STRUCK, by=_PROCESS,
            tag="decision:honour:retracted", departure=USUAL,
        ),
        define_transition(
            FactAct.LAPSE, at={FactStanding.CONFIRMED}, by=_PROCESS,
            tag="standing:fact:lapsed", departure=USUAL,
        ),
        define_transition(
            FactAct.RESTORE, at={FactStanding.DECLARED, FactStanding.STRUCK}, to=FactStanding.CONFIRMED, by=_PROCESS,
            tag="standing:fact:restored", departure=USUAL,
        ),
        define_transition(
            FactAct.SUPERSEDE, at={FactStanding.DECLARED}, to=FactStanding.STRUCK, by=_PROCESS,
            tag="unit:fact:superseded", departure=USUAL,
        ),
    ),
)
YEAR_PROCEDURE: Procedure[YearAct, YearStatus] = Procedure(
    "fact_year",
    (define_transition(
            YearAct.CLOSE, at={YearStatus.OPEN}, to=YearStatus.CLOSED, by=_STANDING,
            tag="standing:year:closed", departure=USUAL,
        ),),
)
# fmt: on

TAGS_BY_FACT_ACT = {transition.act: transition.tag for transition in PROCEDURE.transitions}

VALID_HONOUR_STATUSES = frozenset({FactStanding.CONFIRMED, FactStanding.DECIDED})
JUDGED_FACT_STATUSES = VALID_HONOUR_STATUSES | {FactStanding.ANNULLED}
"""Statuses of the facts that the eligibility rules receive."""


@dataclass(frozen=True)
class Subject:
    """The person, household or unit that a record is about. A unit's subject id is its unit id."""

    id: str
    kind: SubjectKind
    name: str
    unit_id: str
    standing_body_id: str
    earlier_id: str = ""
    """The same subject's record at a previous unit, or a duplicate. All linked records share their facts."""
    workplace: str = ""
    """Where the subject works, lives or belongs, if not directly with the unit."""
    birth: str = ""
    """A person's date of birth (``1985-03-08``) or its year (``1985``); empty if unknown."""
    staff_number: str = ""
    """A person's number in the employer's personnel system; empty if unknown."""
    left_in: int | None = None
    """The year in which the subject retired or left, if the unit has said so. It refuses no nomination."""

    @property
    def chain(self) -> str:
        return f"subject:{self.id}"

    def has_left_before(self, year: int) -> bool:
        return self.left_in is not None and self.left_in < year


@dataclass(frozen=True)
class RecordedFact:
    """One fact about a subject, with who declared and confirmed it."""

    id: str
    subject_id: str
    """The id of the nominee's record."""
    content: Fact
    standing: FactStanding
    """The status: declared, confirmed, struck and so on."""
    declared_by: str
    """The declaring account's id; ``process`` for an honour that a decision wrote."""
    confirmed_by: str = ""
    """An account id; empty until the fact is confirmed."""
    evidence: str = ""
    """SHA-256 (hex) of the paper that proves it, or empty."""
    source: str = ""
    """The external system that supplied the fact, and its id there; empty if a user declared it."""
    declared_at: datetime | None = field(default=None, compare=False)
    """When it was put on record; None until it is stored."""

    @property
    def kind(self) -> FactKind:
        return get_fact_kind(self.content)

    @property
    def year(self) -> int:
        return get_fact_year(self.content)


@dataclass(frozen=True)
class Tick:
    """The confirmation of a fact in the form that passes an appraisal. It counts while that pass stands."""

    fact_id: str
    nomination_id: str
    ticked_by: str
    """The appraiser's account id."""
    lapses_to: FactStanding
    """Declared if the fact was on record before the pass; struck if the appraiser entered it in that form."""
    is_lapsed: bool = False

    def governs(self, fact: RecordedFact) -> bool:
        """Return whether the fact is as this tick left it: nobody has struck or confirmed it by hand since."""
        return fact.standing is (self.lapses_to if self.is_lapsed else FactStanding.CONFIRMED)


@dataclass(frozen=True)
class ClosedYear:
    """A year whose facts are complete: a missing fact is taken to be false."""

    subject_id: str
    year: int
    closed_by: str
    """An account id, or the chain of the import that closed the year."""


def build_role_scopes(subject: Subject) -> Scopes:
    return {Role.UNIT_OFFICER: subject.unit_id, Role.STANDING_OFFICER: subject.standing_body_id}


def declare_fact(
    subject: Subject, fact_id: str, content: Fact, evidence: DocumentReference | None, act: Act, source: str = ""
) -> Step[RecordedFact]:
    """Declare a fact for the unit or the standing body, as a user or an API client.

    Raises:
        NotAuthorised: the actor acts neither for the subject's unit nor for the standing body.
        FactInvalid: the content is invalid, or only a decision may state it.
    """
    permission = _require_permission(subject, FactAct.DECLARE, FactStanding.NEW, act)
    check_fact_content(content, to_local_date(act.at))

    attachments = (evidence,) if evidence else ()
    fact = RecordedFact(
        id=fact_id,
        subject_id=subject.id,
        content=content,
        standing=FactStanding.DECLARED,
        declared_by=act.actor.account_id,
        evidence=evidence.sha256 if evidence else "",
        source=source,
    )
    return _build_fact_step(subject, FactStanding.NEW, fact, permission, replace(act, attachments=attachments))


def confirm_fact(subject: Subject, fact: RecordedFact, act: Act) -> Step[RecordedFact]:
    """Confirm a declared fact, so that it counts.

    The standing body may confirm what it declared itself: nobody else is responsible for the
    record.

    Raises:
        NotAuthorised: the actor does not act for the standing body.
        WrongStage: the fact is not awaiting confirmation.
    """
    permission = _require_permission(subject, FactAct.CONFIRM, fact.standing, act)
    changed_fact = replace(fact, standing=FactStanding.CONFIRMED, confirmed_by=act.actor.account_id)
    return _build_fact_step(subject, fact.standing, changed_fact, permission, act)


def strike_fact(subject: Subject, fact: RecordedFact, act: Act) -> Step[RecordedFact]:
    """Remove a fact from the record. An honour that a decision granted can be removed only by another decision.

    Raises:
        NotAuthorised: the actor does not act for the standing body.
        WrongStage: the fact is already struck, or a decision wrote it.
        ReasonMissing: no reason was given.
    """
    permission = _require_permission(subject, FactAct.STRIKE, fact.standing, act)
    changed_fact = replace(fact, standing=FactStanding.STRUCK)
    return _build_fact_step(subject, fact.standing, changed_fact, permission, act)


def supersede_fact(subject: Subject, fact: RecordedFact, act: Act) -> Step[RecordedFact]:
    """Strike an unconfirmed fact for which its unit has stated another value in a repeated proposal."""
    permission = _require_permission(subject, FactAct.SUPERSEDE, fact.standing, act)
    return _build_fact_step(subject, fact.standing, replace(fact, standing=FactStanding.STRUCK), permission, act)


def build_tick_key_prefix(nomination_chain: str) -> str:
    """Build the start of the key of every act that lets a nomination's tick lapse, or restores it."""
    return f"{nomination_chain}:tick:"


def lapse_or_restore_tick(subject: Subject, fact: RecordedFact, tick: Tick, act: Act) -> Step[RecordedFact]:
    """Take back the confirmation of a ticked fact or, if the tick has lapsed, confirm the fact again."""
    permission = _require_permission(subject, FactAct.RESTORE if tick.is_lapsed else FactAct.LAPSE, fact.standing, act)
    status, confirmed_by = (FactStanding.CONFIRMED, tick.ticked_by) if tick.is_lapsed else (tick.lapses_to, "")
    return _build_fact_step(
        subject, fact.standing, replace(fact, standing=status, confirmed_by=confirmed_by), permission, act
    )


def grant_honour(subject: Subject, fact_id: str, honour: Honour, act: Act) -> Step[RecordedFact]:
    permission = _require_permission(subject, FactAct.GRANT, FactStanding.NEW, act)
    fact = RecordedFact(
        id=fact_id,
        subject_id=subject.id,
        content=honour,
        standing=FactStanding.DECIDED,
        declared_by=act.actor.account_id,
    )
    return _build_fact_step(subject, FactStanding.NEW, fact, permission, act)


def annul_honour(subject: Subject, fact: RecordedFact, honour: Honour, act: Act) -> Step[RecordedFact]:
    """Mark an honour on the record as cancelled by a later decision."""
    permission = _require_permission(subject, FactAct.ANNUL, fact.standing, act)
    changed_fact = replace(fact, standing=FactStanding.ANNULLED, content=replace(honour, cancelled=True))
    return _build_fact_step(subject, fact.standing, changed_fact, permission, act)


def amend_honour(subject: Subject, fact: RecordedFact, honour: Honour, act: Act) -> Step[RecordedFact]:
    """Update an honour with the corrected number and date of its decision."""
    permission = _require_permission(subject, FactAct.AMEND, fact.standing, act)
    return _build_fact_step(subject, fact.standing, replace(fact, content=honour), permission, act)


def strike_mistaken_honour(subject: Subject, fact: RecordedFact, act: Act) -> Step[RecordedFact]:
    """Strike an honour whose decision was entered by mistake, as opposed to cancelled by another decision."""
    permission = _require_permission(subject, FactAct.RETRACT, fact.standing, act)
    changed_fact = replace(fact, standing=FactStanding.STRUCK)
    return _build_fact_step(subject, fact.standing, changed_fact, permission, act)


def close_record_year(subject: Subject, year: int, status: YearStatus, act: Act) -> Step[ClosedYear]:
    """Close a year: the standing body declares its facts complete.

    Raises:
        NotAuthorised: the actor does not act for the standing body.
        WrongStage: the year is already closed.
        FactInvalid: the year has not begun, or is before 1948.
    """
    permission = YEAR_PROCEDURE.permit(YearAct.CLOSE, status, act.actor, build_role_scopes(subject), act.at, act.reason)
    check_year_in_range(year, to_local_date(act.at))
    details = {"year": str(year)}
    entry = build_audit_entry(permission, act, subject.chain, status, YearStatus.CLOSED, details)
    return Step(ClosedYear(subject.id, year, act.actor.account_id), entry)


def list_fact_review_tasks(subject: Subject, since: datetime | None) -> tuple[Task, ...]:
    """List the standing body's task to review declared facts, open from ``since``; no task if ``since`` is None."""
    if since is None:
        return ()
    act = FactAct.CONFIRM.value
    role = Role.STANDING_OFFICER
    return (
        Task(
            subject=subject.chain,
            act=act,
            role=role,
            scope_id=subject.standing_body_id,
            since=since,
            title=subject.name,
        ),
    )


def _require_permission(
    subject: Subject, fact_act: FactAct, status: FactStanding, act: Act
) -> Permit[FactAct, FactStanding]:
    return PROCEDURE.permit(fact_act, status, act.actor, build_role_scopes(subject), act.at, act.reason)


def _build_fact_step(
    subject: Subject,
    status_before: FactStanding,
    fact: RecordedFact,
    permission: Permit[FactAct, FactStanding],
    act: Act,
) -> Step[RecordedFact]:
    details = {"fact": fact.id, "fact_kind": fact.kind.value, "year": str(fact.year)}
    if fact.source:
        details["source"] = fact.source
    entry = build_audit_entry(permission, act, subject.chain, status_before, fact.standing, details)
    return Step(fact, entry)


_RECORD_FIELD_BY_FACT_TYPE: dict[type[Fact], str] = {
    Rating: "ratings",
    Honour: "honours",
    Initiative: "initiatives",
    Discipline: "disciplines",
    RecordedHold: "holds",
    Attestation: "attestations",
    Share: "shares",
    MemberHonours: "member_honours",
}


def build_subject_record(
    subject: Subject,
    facts: Iterable[RecordedFact],
    known_years: Iterable[int],
    nomination_ids_by_initiative_id: Mapping[str, str],
) -> SubjectRecord:
    """Build a subject's record from its confirmed facts and decided or annulled honours."""
    facts_by_field: dict[str, tuple[Fact, ...]] = dict.fromkeys(_RECORD_FIELD_BY_FACT_TYPE.values(), ())
    for fact in facts:
        if fact.standing in JUDGED_FACT_STATUSES:
            content = _with_evidence_or_usage(fact, nomination_ids_by_initiative_id)
            field_name = _RECORD_FIELD_BY_FACT_TYPE[type(content)]
            facts_by_field[field_name] = (*facts_by_field[field_name], content)

    empty_record = SubjectRecord(subject.id, subject.kind, subject.name, subject.unit_id, workplace=subject.workplace)
    return replace(empty_record, known_years=frozenset(known_years), **facts_by_field)  # type: ignore[arg-type]


def _with_evidence_or_usage(fact: RecordedFact, nomination_ids_by_initiative_id: Mapping[str, str]) -> Fact:
    content = fact.content
    if isinstance(content, Rating | Attestation):
        return replace(content, evidence=fact.evidence)
    if isinstance(content, Initiative):
        return replace(content, used_for=nomination_ids_by_initiative_id.get(content.id, ""))
    return content

"""Subjects and their facts. Each act is written with its audit entry and its task."""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import replace
from datetime import datetime
from typing import TypeVar

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.audit_log import (
    Concern,
    append_entry,
    find_receipt_by_key,
    lock_chain,
    replace_tasks,
)
from suyton.adapters.persistence.mapping import fact_from, fact_row, from_row, to_row
from suyton.adapters.persistence.organisation_queries import province_of
from suyton.adapters.persistence.subject_names import check_proposed_name, find_current_names
from suyton.adapters.persistence.tables.audit_log import ChainRow
from suyton.adapters.persistence.tables.bodies import UnitRow
from suyton.adapters.persistence.tables.cases import RoundRow
from suyton.adapters.persistence.tables.records import ClosedYearRow, FactRow, SubjectRow, UseRow
from suyton.adapters.persistence.transactions import Queries
from suyton.domain.alphabet import vietnamese_sort_key
from suyton.domain.audit import Receipt, sum_of
from suyton.domain.authority import Actor
from suyton.domain.documents import DocumentReference
from suyton.domain.errors import IdempotencyKeyReused, Unknown
from suyton.domain.names import is_same_name
from suyton.domain.nomination.appraisal import Evidence, EvidenceQuestion, achievement_key
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.procedure import Act, Step
from suyton.domain.record import carrying
from suyton.domain.record import keeping as fact_keeping
from suyton.domain.record.keeping import (
    HELD,
    ClosedYear,
    FactAct,
    FactStanding,
    RecordedFact,
    Subject,
    YearAct,
    YearStanding,
    record_of,
)
from suyton.domain.record.record import Fact, FactKind, Initiative, MemberHonours, SubjectRecord
from suyton.domain.round.score_table import top_scorers
from suyton.domain.rules.terms import SubjectKind
from suyton.ports.register import SubjectFile

KeptT = TypeVar("KeptT", RecordedFact, ClosedYear)
_TAGS = {row.act: row.tag for row in fact_keeping.PROCEDURE.transitions}
_CLOSED_TAG = next(row.tag for row in fact_keeping.YEARS.transitions if row.act is YearAct.CLOSE)


class SqlSubjectRecords(Queries):
    """The SubjectRecords port on SQLAlchemy.

    Every act first locks the subject's chain, as acts on cases do.
    """

    def subject(self, subject_id: str) -> Subject:
        with self._transactions.read() as session:
            return read_subject(session, subject_id)

    def subjects_of(self, unit_id: str) -> tuple[Subject, ...]:
        with self._transactions.read() as session:
            return subjects_of(session, unit_id)

    def check_name(self, draft: Nomination) -> None:
        if draft.subject_id:
            with self._transactions.read() as session:
                check_proposed_name(session, draft)

    def current_names(self, cases: Collection[Nomination]) -> dict[str, str]:
        with self._transactions.read() as session:
            return find_current_names(session, cases)

    def file(self, subject_id: str) -> SubjectFile:
        with self._transactions.read() as session:
            return _files(session, [read_subject(session, subject_id)])[0]

    def record(self, subject_id: str, until: datetime | None = None) -> SubjectRecord:
        with self._transactions.read() as session:
            return read_record(session, subject_id, until)

    def records(self, unit_ids: Collection[str], *, with_people: bool) -> tuple[SubjectRecord, ...]:
        query = select(SubjectRow).where(SubjectRow.unit_id.in_(unit_ids))
        if not with_people:
            query = query.where(SubjectRow.id == SubjectRow.unit_id)
        with self._transactions.read() as session:
            return read_records(session, _by_name(session.scalars(query)))

    def evidence(self, question: EvidenceQuestion) -> Evidence:
        with self._transactions.read() as session:
            return read_evidence(session, question)

    def declare(
        self,
        subject_id: str,
        fact_id: str,
        content: Fact,
        evidence: DocumentReference | None,
        actor: Actor,
        key: str,
        at: datetime,
        source: str = "",
    ) -> Receipt:
        act = Act(key, actor, at, asked=sum_of(content, evidence))
        with self._transactions.write() as session:
            subject = read_subject(session, subject_id)
            head = lock_chain(session, subject.chain)
            if receipt := find_receipt_by_key(session, subject.chain, _TAGS[FactAct.DECLARE], act):
                return receipt
            step = fact_keeping.declare_fact(subject, fact_id, content, evidence, act, source)
            if session.get(FactRow, fact_id) is not None:
                raise IdempotencyKeyReused(key=key)
            # A unit gets its row with its first fact; a person gets theirs from a nomination.
            session.merge(to_row(subject, SubjectRow))
            session.add(fact_row(step.state, at))
            _update_subject_task(session, subject)
            return append_entry(session, head, step.entry, Concern(unit_id=subject.unit_id))

    def confirm(
        self, subject_id: str, fact_id: str, actor: Actor, key: str, at: datetime
    ) -> Receipt:
        act = Act(key, actor, at, asked=sum_of(fact_id))
        return self._moved(subject_id, fact_id, FactAct.CONFIRM, fact_keeping.confirm_fact, act)

    def strike(
        self, subject_id: str, fact_id: str, reason: str, actor: Actor, key: str, at: datetime
    ) -> Receipt:
        act = Act(key, actor, at, reason, asked=sum_of(fact_id, reason))
        return self._moved(subject_id, fact_id, FactAct.STRIKE, fact_keeping.strike_fact, act)

    def close_year(
        self, subject_id: str, year: int, actor: Actor, key: str, at: datetime
    ) -> Receipt:
        act = Act(key, actor, at, asked=sum_of(year))
        with self._transactions.write() as session:
            subject = read_subject(session, subject_id)
            head = lock_chain(session, subject.chain)
            if receipt := find_receipt_by_key(session, subject.chain, _CLOSED_TAG, act):
                return receipt
            closed = session.get(ClosedYearRow, (subject_id, year)) is not None
            standing = YearStanding.CLOSED if closed else YearStanding.OPEN
            step = fact_keeping.year_closed(subject, year, standing, act)
            session.merge(to_row(subject, SubjectRow))
            session.add(
                ClosedYearRow(subject_id=subject.id, year=year, closed_by=step.state.closed_by)
            )
            return append_entry(session, head, step.entry, Concern(unit_id=subject.unit_id))

    def carry(self, subject_id: str, unit_id: str, actor: Actor, key: str, at: datetime) -> Receipt:
        act = Act(key, actor, at, asked=sum_of(subject_id, unit_id))
        with self._transactions.write() as session:
            earlier = read_subject(session, subject_id)
            target = _at_unit(session, unit_id, earlier)
            head = lock_chain(session, target.chain)
            if receipt := find_receipt_by_key(session, target.chain, carrying.CARRIED, act):
                return receipt
            return _join(session, carrying.carry_record(earlier, target, act), head)

    def part(self, subject_id: str, reason: str, actor: Actor, key: str, at: datetime) -> Receipt:
        act = Act(key, actor, at, reason, asked=sum_of(subject_id, reason))
        with self._transactions.write() as session:
            subject = read_subject(session, subject_id)
            head = lock_chain(session, subject.chain)
            if receipt := find_receipt_by_key(session, subject.chain, carrying.PARTED, act):
                return receipt
            return _join(session, carrying.part_records(subject, act), head)

    def _moved(
        self,
        subject_id: str,
        fact_id: str,
        what: FactAct,
        take: Callable[[Subject, RecordedFact, Act], Step[RecordedFact]],
        act: Act,
    ) -> Receipt:
        with self._transactions.write() as session:
            subject = read_subject(session, subject_id)
            head = lock_chain(session, subject.chain)
            if receipt := find_receipt_by_key(session, subject.chain, _TAGS[what], act):
                return receipt
            row = session.get(FactRow, fact_id)
            if row is None or row.subject_id != subject_id:
                raise Unknown(noun="fact", id=fact_id)
            step = take(subject, fact_from(row), act)
            row.standing, row.confirmed_by = step.state.standing, step.state.confirmed_by
            _update_subject_task(session, subject)
            return append_entry(session, head, step.entry, Concern(unit_id=subject.unit_id))


def _join(session: Session, step: Step[Subject], head: ChainRow) -> Receipt:
    session.merge(to_row(step.state, SubjectRow))
    return append_entry(session, head, step.entry, Concern(unit_id=step.state.unit_id))


def _at_unit(session: Session, unit_id: str, person: Subject) -> Subject:
    """Find the unit's record of a person who transfers to it, or build a new one."""
    itself, *people = subjects_of(session, unit_id)
    for one in people:
        if one.kind is person.kind and is_same_name(one.name, person.name):
            return one
    id_ = carrying.new_subject_id(unit_id, person.name)
    return Subject(id_, person.kind, person.name, unit_id, itself.standing_body_id)


def _update_subject_task(session: Session, subject: Subject) -> None:
    """Update the subject's task to match its facts that await confirmation."""
    session.flush()
    since = session.scalar(
        select(func.min(FactRow.declared_at)).where(
            FactRow.subject_id == subject.id, FactRow.standing == FactStanding.DECLARED
        )
    )
    replace_tasks(session, subject.chain, fact_keeping.awaited_tasks(subject, since))


def read_subject(session: Session, subject_id: str) -> Subject:
    """Read a stored subject, or build one for a unit that has no fact yet. Raises Unknown."""
    row = session.get(SubjectRow, subject_id)
    if row is not None:
        return from_row(row, Subject)
    unit = session.get(UnitRow, subject_id)
    province = province_of(session, unit.province_id) if unit else None
    if unit is None or province is None:
        raise Unknown(noun="subject", id=subject_id)
    body_id = province.standing_body_id
    return Subject(unit.id, SubjectKind.COLLECTIVE, unit.name, unit.id, body_id)


def subjects_of(session: Session, unit_id: str) -> tuple[Subject, ...]:
    """List the unit itself, then its people and households by name."""
    within = select(SubjectRow).where(SubjectRow.unit_id == unit_id, SubjectRow.id != unit_id)
    return (read_subject(session, unit_id), *_by_name(session.scalars(within)))


def _by_name(rows: Iterable[SubjectRow]) -> list[Subject]:
    def place(one: Subject) -> tuple[str, str]:
        return vietnamese_sort_key(one.name, is_person=one.kind is SubjectKind.INDIVIDUAL), one.id

    return sorted((from_row(row, Subject) for row in rows), key=place)


def _files(
    session: Session, subjects: Sequence[Subject], until: datetime | None = None
) -> list[SubjectFile]:
    own = {one.id: _records_of(session, one) for one in subjects}
    ids = {id_ for joined in own.values() for id_ in joined}
    facts: dict[str, list[RecordedFact]] = defaultdict(list)
    for fact in session.scalars(
        select(FactRow)
        .where(FactRow.subject_id.in_(ids), *([FactRow.declared_at <= until] if until else ()))
        .order_by(FactRow.year.desc(), FactRow.declared_at, FactRow.id)
    ):
        facts[fact.subject_id].append(fact_from(fact))
    closed: dict[str, list[ClosedYear]] = defaultdict(list)
    for year in session.scalars(
        select(ClosedYearRow)
        .where(ClosedYearRow.subject_id.in_(ids))
        .order_by(ClosedYearRow.year.desc())
    ):
        closed[year.subject_id].append(from_row(year, ClosedYear))
    return [
        SubjectFile(
            one,
            tuple(sorted(_collect(facts, own[one.id]), key=lambda fact: -fact.year)),
            tuple(sorted(_collect(closed, own[one.id]), key=lambda year: -year.year)),
        )
        for one in subjects
    ]


def _collect(by_subject: Mapping[str, Sequence[KeptT]], ids: Iterable[str]) -> list[KeptT]:
    return [one for id_ in ids for one in by_subject[id_]]


def _records_of(session: Session, subject: Subject) -> list[str]:
    """List the ids of a person's records: this one, then those at earlier units."""
    ids, earlier = [subject.id], subject.earlier_id
    while earlier and earlier not in ids:
        ids.append(earlier)
        row = session.get(SubjectRow, earlier)
        earlier = row.earlier_id if row else ""
    return ids


def read_record(session: Session, subject_id: str, until: datetime | None = None) -> SubjectRecord:
    """Read the facts that count of a subject. Raises Unknown."""
    return read_records(session, [read_subject(session, subject_id)], until)[0]


def read_records(
    session: Session, subjects: Sequence[Subject], until: datetime | None = None
) -> tuple[SubjectRecord, ...]:
    """Read the facts that count of each subject, without what came after ``until``."""
    files = _files(session, subjects, until)
    contents = (fact.content for file in files for fact in file.facts)
    own = [content.id for content in contents if isinstance(content, Initiative)]
    used = session.execute(
        select(UseRow.key, UseRow.nomination_id).where(
            UseRow.what == "initiative", UseRow.key.in_(own)
        )
    )
    used_by = dict(used.all())
    records = (
        record_of(file.subject, file.facts, (one.year for one in file.closed_years), used_by)
        for file in files
    )
    of_members = _count_members(session, subjects, until)
    return tuple(
        replace(one, member_honours=(*one.member_honours, *of_members[one.subject_id]))
        for one in records
    )


def _count_members(
    session: Session, subjects: Sequence[Subject], until: datetime | None
) -> dict[str, list[MemberHonours]]:
    """Count the people of each unit who hold an award of a year, by their own records."""
    units = [one.id for one in subjects if one.id == one.unit_id]
    query = (
        select(SubjectRow.unit_id, FactRow)
        .join(FactRow, FactRow.subject_id == SubjectRow.id)
        .where(SubjectRow.unit_id.in_(units), SubjectRow.kind == SubjectKind.INDIVIDUAL)
        .where(FactRow.kind == FactKind.HONOUR, FactRow.standing.in_(HELD))
        .where(*([FactRow.declared_at <= until] if until else ()))
    )
    holders: dict[tuple[str, int, str], set[str]] = defaultdict(set)
    for unit_id, fact in session.execute(query) if units else ():
        holders[unit_id, fact.year, fact.content["award_id"]].add(fact.subject_id)
    counted: dict[str, list[MemberHonours]] = defaultdict(list)
    for (unit_id, year, award_id), people in sorted(holders.items()):
        counted[unit_id].append(MemberHonours(year, award_id, len(people)))
    return counted


def read_evidence(session: Session, question: EvidenceQuestion) -> Evidence:
    """Read the evidence that a case is judged on, in one transaction."""
    subject = question.subject
    row = session.get(SubjectRow, subject.id)
    # A record that belongs to another unit is neither used nor revealed.
    known = row is not None and row.unit_id == subject.unit_id
    found = (
        read_record(session, subject.id)
        if known
        else SubjectRecord(subject.id, subject.kind, subject.name, subject.unit_id)
    )
    return Evidence(
        # The case decides the subject's kind: a unit may be a collective or an enterprise.
        replace(found, kind=subject.kind),
        _leads(session, question),
        _used_by_another(session, question),
    )


def _leads(session: Session, question: EvidenceQuestion) -> bool | None:
    """Return whether the unit has the top adopted score; None for people and before adoption."""
    unit_id = question.subject.unit_id
    found = select(RoundRow.state).where(RoundRow.id == question.round_id)
    round_ = session.scalar(found) if question.subject.id == unit_id else None
    if round_ is None:
        return None
    first = top_scorers(round_.scores)
    return unit_id in first if first else None


def _used_by_another(session: Session, question: EvidenceQuestion) -> str:
    key = achievement_key(question.subject.id, question.achievement_id)
    held = session.get(UseRow, ("achievement", key)) if question.achievement_id else None
    return held.nomination_id if held and held.nomination_id != question.nomination_id else ""

"""Subjects and their facts. Each act is written with its audit entry and its task."""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import replace
from datetime import datetime
from typing import TypeVar

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.audit_log import (
    AuditFilterKeys,
    append_audit_entry,
    find_receipt_by_key,
    lock_audit_chain,
    replace_tasks,
)
from suyton.adapters.persistence.mapping import build_fact_from_row, build_fact_row, from_row, to_row
from suyton.adapters.persistence.organisation_queries import find_responsible_province
from suyton.adapters.persistence.record_candidates import RecordCandidates, load_record_candidates
from suyton.adapters.persistence.record_links import (
    find_continuing_record_id,
    list_joined_record_ids,
    list_nominee_namesakes,
    list_possible_duplicates,
)
from suyton.adapters.persistence.subject_names import (
    check_nominee_kind_fits_record,
    check_nominee_name_matches_record,
    find_current_nominee_names,
)
from suyton.adapters.persistence.tables.audit_log import ChainRow
from suyton.adapters.persistence.tables.bodies import ProvinceRow, UnitRow
from suyton.adapters.persistence.tables.cases import NominationRow, RoundRow
from suyton.adapters.persistence.tables.records import ClaimedAchievementRow, ClosedYearRow, FactRow, SubjectRow
from suyton.adapters.persistence.transactions import Queries
from suyton.domain.alphabet import vietnamese_sort_key
from suyton.domain.audit import Receipt, hash_user_input
from suyton.domain.authority import Actor
from suyton.domain.documents import DocumentReference
from suyton.domain.errors import IdempotencyKeyReused, Unknown
from suyton.domain.nomination.appraisal import (
    Evidence,
    EvidenceQuestion,
    build_achievement_key,
    build_nomination_subject,
)
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.rechecks import CurrentRecord
from suyton.domain.procedure import Act, Step
from suyton.domain.record import fact_acts as fact_keeping
from suyton.domain.record import linking
from suyton.domain.record.fact_acts import (
    VALID_HONOUR_STATUSES,
    ClosedYear,
    FactAct,
    FactStanding,
    RecordedFact,
    Subject,
    YearAct,
    YearStanding,
    build_subject_record,
)
from suyton.domain.record.identity import SubjectIdentity, build_new_record, match_identity
from suyton.domain.record.record import Fact, FactKind, Initiative, MemberHonours, SubjectRecord
from suyton.domain.round.score_table import list_top_scoring_units
from suyton.domain.rules.terms import SubjectKind
from suyton.ports.repositories import SubjectFile

KeptT = TypeVar("KeptT", RecordedFact, ClosedYear)
_TAGS = {row.act: row.tag for row in fact_keeping.PROCEDURE.transitions}
_CLOSED_TAG = next(row.tag for row in fact_keeping.YEAR_PROCEDURE.transitions if row.act is YearAct.CLOSE)


class SqlSubjectRecords(Queries):
    """Stores nominees' facts, such as ratings and honours; every act first locks the nominee's audit chain."""

    def subject(self, subject_id: str) -> Subject:
        with self._transactions.open_read_session() as session:
            return read_subject(session, subject_id)

    def subjects_of(self, unit_id: str) -> tuple[Subject, ...]:
        with self._transactions.open_read_session() as session:
            return list_unit_subjects(session, unit_id)

    def load_candidates(self, identities: Collection[SubjectIdentity]) -> RecordCandidates:
        with self._transactions.open_read_session() as session:
            return load_record_candidates(session, identities)

    def list_possible_duplicates(self, record: Subject) -> list[Subject]:
        with self._transactions.open_read_session() as session:
            return list_possible_duplicates(session, record)

    def list_nominee_namesakes(self, case: Nomination) -> list[Subject]:
        if not case.subject_id:
            return []
        with self._transactions.open_read_session() as session:
            return list_nominee_namesakes(session, build_nomination_subject(case), is_award_once_only=case.is_once_only)

    def check_name(self, draft: Nomination) -> None:
        if draft.subject_id:
            with self._transactions.open_read_session() as session:
                check_nominee_name_matches_record(session, draft)
                check_nominee_kind_fits_record(session, draft)

    def current_names(self, cases: Collection[Nomination]) -> dict[str, str]:
        with self._transactions.open_read_session() as session:
            return find_current_nominee_names(session, cases)

    def file(self, subject_id: str) -> SubjectFile:
        with self._transactions.open_read_session() as session:
            return _read_facts_and_closed_years(session, [read_subject(session, subject_id)])[0]

    def record(self, subject_id: str, until: datetime | None = None) -> SubjectRecord:
        with self._transactions.open_read_session() as session:
            return read_subject_record(session, subject_id, until)

    def records(self, unit_ids: Collection[str], *, with_people: bool) -> tuple[SubjectRecord, ...]:
        query = select(SubjectRow).where(SubjectRow.unit_id.in_(unit_ids))
        if not with_people:
            query = query.where(SubjectRow.id == SubjectRow.unit_id)
        with self._transactions.open_read_session() as session:
            return read_subject_records(session, _build_sorted_subjects(session.scalars(query)))

    def evidence(self, question: EvidenceQuestion) -> Evidence:
        with self._transactions.open_read_session() as session:
            return read_eligibility_evidence(session, question)

    def load_current_records(self, cases: Collection[Nomination]) -> dict[str, CurrentRecord]:
        with self._transactions.open_read_session() as session:
            return _read_current_records(session, cases) if cases else {}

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
        act = Act(key, actor, at, asked=hash_user_input(content, evidence))
        with self._transactions.open_write_session() as session:
            subject = read_subject(session, subject_id)
            head = lock_audit_chain(session, subject.chain)
            if receipt := find_receipt_by_key(session, subject.chain, _TAGS[FactAct.DECLARE], act):
                return receipt
            step = fact_keeping.declare_fact(subject, fact_id, content, evidence, act, source)
            if session.get(FactRow, fact_id) is not None:
                raise IdempotencyKeyReused(key=key)
            # A unit gets its row with its first fact; a person gets theirs from a nomination.
            session.merge(to_row(subject, SubjectRow))
            session.add(build_fact_row(step.state, at))
            _refresh_fact_confirmation_task(session, subject)
            return append_audit_entry(session, head, step.entry, AuditFilterKeys(unit_id=subject.unit_id))

    def confirm(self, subject_id: str, fact_id: str, actor: Actor, key: str, at: datetime) -> Receipt:
        act = Act(key, actor, at, asked=hash_user_input(fact_id))
        return self._apply_fact_act(subject_id, fact_id, FactAct.CONFIRM, fact_keeping.confirm_fact, act)

    def strike(self, subject_id: str, fact_id: str, reason: str, actor: Actor, key: str, at: datetime) -> Receipt:
        act = Act(key, actor, at, reason, asked=hash_user_input(fact_id, reason))
        return self._apply_fact_act(subject_id, fact_id, FactAct.STRIKE, fact_keeping.strike_fact, act)

    def close_year(self, subject_id: str, year: int, actor: Actor, key: str, at: datetime) -> Receipt:
        act = Act(key, actor, at, asked=hash_user_input(year))
        with self._transactions.open_write_session() as session:
            subject = read_subject(session, subject_id)
            head = lock_audit_chain(session, subject.chain)
            if receipt := find_receipt_by_key(session, subject.chain, _CLOSED_TAG, act):
                return receipt
            closed = session.get(ClosedYearRow, (subject_id, year)) is not None
            standing = YearStanding.CLOSED if closed else YearStanding.OPEN
            step = fact_keeping.close_record_year(subject, year, standing, act)
            session.merge(to_row(subject, SubjectRow))
            session.add(ClosedYearRow(subject_id=subject.id, year=year, closed_by=step.state.closed_by))
            return append_audit_entry(session, head, step.entry, AuditFilterKeys(unit_id=subject.unit_id))

    def carry(self, subject_id: str, unit_id: str, actor: Actor, key: str, at: datetime) -> Receipt:
        act = Act(key, actor, at, asked=hash_user_input(subject_id, unit_id))
        with self._transactions.open_write_session() as session:
            earlier = read_subject(session, subject_id)
            target = _find_or_build_person_at_unit(session, unit_id, earlier)
            head = lock_audit_chain(session, target.chain)
            if receipt := find_receipt_by_key(session, target.chain, linking.CARRIED, act):
                return receipt
            return _save_subject_step(session, linking.link_to_earlier_record(earlier, target, act), head)

    def join(self, subject_id: str, duplicate_id: str, reason: str, actor: Actor, key: str, at: datetime) -> Receipt:
        act = Act(key, actor, at, reason, asked=hash_user_input(duplicate_id, reason))
        with self._transactions.open_write_session() as session:
            ids = sorted({subject_id, duplicate_id})
            heads = {id_: lock_audit_chain(session, f"subject:{id_}") for id_ in ids}
            subject = read_subject(session, subject_id)
            if receipt := find_receipt_by_key(session, subject.chain, linking.JOINED, act):
                return receipt
            linking.require_join_permission(subject, act)  # before the duplicate's absence can show
            continued = session.scalars(select(SubjectRow.earlier_id).where(SubjectRow.earlier_id.in_(ids))).all()
            step = linking.join_duplicate_record(read_subject(session, duplicate_id), subject, continued, act)
            return _save_subject_step(session, step, heads[subject_id])

    def correct_details(
        self, subject_id: str, details: linking.RecordDetails, actor: Actor, key: str, at: datetime
    ) -> Receipt:
        act = Act(key, actor, at, asked=hash_user_input(details.workplace))  # a hash would reveal a date of birth
        with self._transactions.open_write_session() as session:
            head = lock_audit_chain(session, f"subject:{subject_id}")
            subject = read_subject(session, subject_id)
            if receipt := find_receipt_by_key(session, subject.chain, linking.CORRECTED, act):
                return receipt
            return _save_subject_step(session, linking.correct_record_details(subject, details, act), head)

    def part(self, subject_id: str, reason: str, actor: Actor, key: str, at: datetime) -> Receipt:
        act = Act(key, actor, at, reason, asked=hash_user_input(subject_id, reason))
        with self._transactions.open_write_session() as session:
            subject = read_subject(session, subject_id)
            head = lock_audit_chain(session, subject.chain)
            if receipt := find_receipt_by_key(session, subject.chain, linking.PARTED, act):
                return receipt
            return _save_subject_step(session, linking.unlink_earlier_record(subject, act), head)

    def _apply_fact_act(
        self,
        subject_id: str,
        fact_id: str,
        fact_act: FactAct,
        make_step: Callable[[Subject, RecordedFact, Act], Step[RecordedFact]],
        act: Act,
    ) -> Receipt:
        with self._transactions.open_write_session() as session:
            subject = read_subject(session, subject_id)
            head = lock_audit_chain(session, subject.chain)
            if receipt := find_receipt_by_key(session, subject.chain, _TAGS[fact_act], act):
                return receipt
            row = session.get(FactRow, fact_id)
            if row is None or row.subject_id != subject_id:
                raise Unknown(noun="fact", id=fact_id)
            step = make_step(subject, build_fact_from_row(row), act)
            row.standing, row.confirmed_by = step.state.standing, step.state.confirmed_by
            _refresh_fact_confirmation_task(session, subject)
            return append_audit_entry(session, head, step.entry, AuditFilterKeys(unit_id=subject.unit_id))


def _save_subject_step(session: Session, step: Step[Subject], head: ChainRow) -> Receipt:
    session.merge(to_row(step.state, SubjectRow))
    return append_audit_entry(session, head, step.entry, AuditFilterKeys(unit_id=step.state.unit_id))


def _find_or_build_person_at_unit(session: Session, unit_id: str, person: Subject) -> Subject:
    """Find the unit's record of a person who transfers to it, or build a new one."""
    identity = SubjectIdentity(unit_id, person.kind, person.name, birth=person.birth)
    candidates = load_record_candidates(session, [identity])
    # Between several namesakes the standing body chooses afterwards, by joining.
    if len(found := match_identity(identity, candidates.list_for(identity)).records) == 1:
        return found[0]
    return build_new_record(identity, read_subject(session, unit_id).standing_body_id, candidates.by_id)


def _refresh_fact_confirmation_task(session: Session, subject: Subject) -> None:
    """Update the subject's task to match its facts that await confirmation."""
    session.flush()
    since = session.scalar(
        select(func.min(FactRow.declared_at)).where(
            FactRow.subject_id == subject.id, FactRow.standing == FactStanding.DECLARED
        )
    )
    replace_tasks(session, subject.chain, fact_keeping.list_fact_review_tasks(subject, since))


def read_subject(session: Session, subject_id: str) -> Subject:
    """Read a stored subject, or build one for a unit that has no fact yet. Raises Unknown."""
    row = session.get(SubjectRow, subject_id)
    if row is not None:
        return from_row(row, Subject)
    unit = session.get(UnitRow, subject_id)
    province = find_responsible_province(session, unit.province_id) if unit else None
    if unit is None or province is None:
        raise Unknown(noun="subject", id=subject_id)
    body_id = province.standing_body_id
    return Subject(unit.id, SubjectKind.COLLECTIVE, unit.name, unit.id, body_id)


def list_unit_subjects(session: Session, unit_id: str) -> tuple[Subject, ...]:
    """List the unit itself, then its people and households by name. The province has only records without a unit."""
    query = select(SubjectRow).where(SubjectRow.unit_id == unit_id, SubjectRow.id != unit_id)
    own = (
        ()
        if session.get(ProvinceRow, unit_id) and not session.get(UnitRow, unit_id)
        else (read_subject(session, unit_id),)
    )
    return (*own, *_build_sorted_subjects(session.scalars(query)))


def _build_sorted_subjects(rows: Iterable[SubjectRow]) -> list[Subject]:
    def get_sort_key(subject: Subject) -> tuple[str, str]:
        return vietnamese_sort_key(subject.name, is_person=subject.kind is SubjectKind.INDIVIDUAL), subject.id

    return sorted((from_row(row, Subject) for row in rows), key=get_sort_key)


def _read_facts_and_closed_years(
    session: Session, subjects: Sequence[Subject], until: datetime | None = None
) -> list[SubjectFile]:
    record_ids = {one.id: _list_linked_record_ids(session, one) for one in subjects}
    ids = {id_ for joined in record_ids.values() for id_ in joined}
    facts: dict[str, list[RecordedFact]] = defaultdict(list)
    for fact in session.scalars(
        select(FactRow)
        .where(FactRow.subject_id.in_(ids), *([FactRow.declared_at <= until] if until else ()))
        .order_by(FactRow.year.desc(), FactRow.declared_at, FactRow.id)
    ):
        facts[fact.subject_id].append(build_fact_from_row(fact))
    closed: dict[str, list[ClosedYear]] = defaultdict(list)
    for year in session.scalars(
        select(ClosedYearRow).where(ClosedYearRow.subject_id.in_(ids)).order_by(ClosedYearRow.year.desc())
    ):
        closed[year.subject_id].append(from_row(year, ClosedYear))
    return [
        SubjectFile(
            one,
            tuple(sorted(_concat_values_for_ids(facts, record_ids[one.id]), key=lambda fact: -fact.year)),
            tuple(sorted(_concat_values_for_ids(closed, record_ids[one.id]), key=lambda year: -year.year)),
        )
        for one in subjects
    ]


def _concat_values_for_ids(by_subject: Mapping[str, Sequence[KeptT]], ids: Iterable[str]) -> list[KeptT]:
    return [one for id_ in ids for one in by_subject[id_]]


def _list_linked_record_ids(session: Session, subject: Subject) -> list[str]:
    """List the ids of a person's records: this one, then those at earlier units."""
    ids, earlier = [subject.id], subject.earlier_id
    while earlier and earlier not in ids:
        ids.append(earlier)
        row = session.get(SubjectRow, earlier)
        earlier = row.earlier_id if row else ""
    return ids


def read_subject_record(session: Session, subject_id: str, until: datetime | None = None) -> SubjectRecord:
    """Read the facts that count for a subject's eligibility. Raises Unknown."""
    return read_subject_records(session, [read_subject(session, subject_id)], until)[0]


def read_subject_records(
    session: Session, subjects: Sequence[Subject], until: datetime | None = None
) -> tuple[SubjectRecord, ...]:
    """Read the facts that count for each subject's eligibility, up to ``until``."""
    files = _read_facts_and_closed_years(session, subjects, until)
    contents = (fact.content for file in files for fact in file.facts)
    initiative_ids = [content.id for content in contents if isinstance(content, Initiative)]
    used = session.execute(
        select(ClaimedAchievementRow.key, ClaimedAchievementRow.nomination_id).where(
            ClaimedAchievementRow.what == "initiative", ClaimedAchievementRow.key.in_(initiative_ids)
        )
    )
    used_by = dict(used.all())
    records = (
        build_subject_record(file.subject, file.facts, (one.year for one in file.closed_years), used_by)
        for file in files
    )
    of_members = _count_honoured_unit_members(session, subjects, until)
    return tuple(replace(one, member_honours=(*one.member_honours, *of_members[one.subject_id])) for one in records)


def _count_honoured_unit_members(
    session: Session, subjects: Sequence[Subject], until: datetime | None
) -> dict[str, list[MemberHonours]]:
    """Count the people of each unit who hold an award of a year, by their own records."""
    units = [one.id for one in subjects if one.id == one.unit_id]
    award = FactRow.content["award_id"].as_string().label("award")
    groups = SubjectRow.unit_id, FactRow.year, award
    query = (
        select(*groups, func.count(FactRow.subject_id.distinct()))
        .join(FactRow, FactRow.subject_id == SubjectRow.id)
        .where(SubjectRow.unit_id.in_(units), SubjectRow.kind == SubjectKind.INDIVIDUAL)
        .where(FactRow.kind == FactKind.HONOUR, FactRow.standing.in_(VALID_HONOUR_STATUSES))
        .where(*([FactRow.declared_at <= until] if until else ()))
    )
    counted: dict[str, list[MemberHonours]] = defaultdict(list)
    for unit_id, year, award_id, people in sorted(session.execute(query.group_by(*groups)) if units else ()):
        counted[unit_id].append(MemberHonours(year, award_id, people))
    return counted


def read_eligibility_evidence(session: Session, query: EvidenceQuestion) -> Evidence:
    """Read the nominee's record, whether it leads its round, and which other case uses its achievement."""
    subject = query.subject
    row = session.get(SubjectRow, subject.id)
    # A record that belongs to another unit is neither used nor revealed.
    found = (
        read_subject_record(session, find_continuing_record_id(session, row))
        if row is not None and row.unit_id == subject.unit_id
        else SubjectRecord(subject.id, subject.kind, subject.name, subject.unit_id)
    )
    return Evidence(
        # The case decides the subject's kind: a unit may be a collective or an enterprise.
        replace(found, kind=subject.kind),
        _is_top_scorer_in_round(session, query),
        _find_case_using_achievement(session, query),
        _list_parallel_case_stages(session, query) if query.once_only_award_id else (),
        _list_namesake_awards(session, query) if query.once_only_award_id else (),
    )


def _list_namesake_awards(session: Session, query: EvidenceQuestion) -> tuple[str, ...]:
    """List the awards on the nominee's possible duplicates, and on records that continue the nominee's elsewhere."""
    namesakes = list_nominee_namesakes(session, query.subject, is_award_once_only=True)
    joined_ids = list_joined_record_ids(session, query.subject.id) - {query.subject.id}
    records = read_subject_records(session, [*namesakes, *(read_subject(session, id_) for id_ in joined_ids)])
    honours = (honour for record in records for honour in record.honours if not honour.cancelled)
    return tuple(sorted({honour.award_id for honour in honours if honour.nomination_id != query.nomination_id}))


def _read_current_records(session: Session, cases: Collection[Nomination]) -> dict[str, CurrentRecord]:
    """Read for each case the last of its nominee's linked records, which has the facts of them all."""
    linked_ids = list_joined_record_ids(session, *(one.honoured_id for one in cases))
    # While these rows are referenced, following their links costs no query.
    rows = {row.id: row for row in session.scalars(select(SubjectRow).where(SubjectRow.id.in_(linked_ids)))}
    later_ids = {row.earlier_id: row.id for row in rows.values() if row.earlier_id}

    def find_last_record(case: Nomination) -> Subject:
        ids = [case.honoured_id]
        while (later_id := later_ids.get(ids[-1])) and later_id not in ids:
            ids.append(later_id)
        return from_row(rows[ids[-1]], Subject) if ids[-1] in rows else build_nomination_subject(case)

    subjects = [find_last_record(one) for one in cases]
    once_only = {one.award_id for one in cases if one.is_once_only}
    stages: dict[tuple[str, str], dict[str, NominationStage]] = defaultdict(dict)
    for other in _list_open_or_awarded_cases(session, once_only, linked_ids) if once_only else ():
        stages[other.award_id, find_last_record(other).id][other.id] = other.stage
    return {
        case.id: CurrentRecord(
            replace(record, kind=case.subject_kind),
            {id_: stage for id_, stage in stages[case.award_id, record.subject_id].items() if id_ != case.id},
        )
        for case, record in zip(cases, read_subject_records(session, subjects), strict=True)
    }


def _list_open_or_awarded_cases(
    session: Session, award_ids: Collection[str], record_ids: Collection[str]
) -> list[Nomination]:
    cases = select(NominationRow.state).where(
        NominationRow.award_id.in_(award_ids),
        ~NominationRow.is_closed | (NominationRow.stage == NominationStage.AWARDED),
        NominationRow.state["subject_id"].as_string().in_(record_ids) | NominationRow.unit_id.in_(record_ids),
    )
    return [one for one in session.scalars(cases) if one.honoured_id in record_ids]


def _list_parallel_case_stages(session: Session, query: EvidenceQuestion) -> tuple[NominationStage, ...]:
    """List the stages of the other open or awarded cases for the same award and record, or a linked record."""
    record_ids = list_joined_record_ids(session, query.subject.id)
    cases = _list_open_or_awarded_cases(session, [query.once_only_award_id], record_ids)
    return tuple(sorted(one.stage for one in cases if one.id != query.nomination_id))


def _is_top_scorer_in_round(session: Session, evidence_query: EvidenceQuestion) -> bool | None:
    """Return whether the unit has the top adopted score; None for people and before adoption."""
    unit_id = evidence_query.subject.unit_id
    found = select(RoundRow.state).where(RoundRow.id == evidence_query.round_id)
    round_ = session.scalar(found) if evidence_query.subject.id == unit_id else None
    if round_ is None:
        return None
    first = list_top_scoring_units(round_.scores)
    return unit_id in first if first else None


def _find_case_using_achievement(session: Session, query: EvidenceQuestion) -> str:
    if not query.achievement_id:
        return ""
    keys = [
        build_achievement_key(id_, query.achievement_id) for id_ in list_joined_record_ids(session, query.subject.id)
    ]
    claim = ClaimedAchievementRow
    others = select(claim.nomination_id).where(
        claim.what == "achievement", claim.key.in_(keys), claim.nomination_id != query.nomination_id
    )
    return session.scalar(others.limit(1)) or ""

"""Finds records in any unit that may belong to the same person as a given record, and reads their facts and cases."""

from collections import defaultdict
from collections.abc import Collection, Sequence
from dataclasses import replace

from sqlalchemy import ColumnElement, or_, select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.organisation.unit_histories import read_merged_units
from suyton.adapters.persistence.records.record_candidates import load_record_candidates
from suyton.adapters.persistence.records.record_links import map_person_ids, read_linked_records, split_for_queries
from suyton.adapters.persistence.records.subject_files import build_subject_records, read_subject_files
from suyton.adapters.persistence.records.subject_names import build_record_unit_filter
from suyton.adapters.persistence.tables.bodies import UnitRow
from suyton.adapters.persistence.tables.cases import NominationRow
from suyton.adapters.persistence.tables.records import SubjectRow
from suyton.domain.final_check.namesakes import NamesakeEvidence, should_check_namesake, should_check_namesake_awards
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.record.fact_acts import Subject
from suyton.domain.record.identity import Resemblance, SubjectIdentity, build_plain_name_key, compare_subjects
from suyton.domain.record.linked_records import LinkedRecords


def list_possible_duplicates(session: Session, record: Subject) -> list[Subject]:
    """List the other records under the same standing body that may be the same person, the likeliest first."""
    return [*_read_possible_duplicates(session, [record])[0]]


def _read_possible_duplicates(session: Session, records: Sequence[Subject]) -> list[dict[Subject, Resemblance]]:
    """Find each record's possible duplicates. A person appears once, by the record that resembles it most."""
    ids: defaultdict[tuple[str, str], set[str]] = defaultdict(set)
    for keys in split_for_queries({"", *(build_plain_name_key(record.name) for record in records)}):
        named = select(SubjectRow.name, SubjectRow.standing_body_id, SubjectRow.id)
        for name, body_id, id_ in session.execute(named.where(SubjectRow.plain_name_key.in_(keys))):
            ids[build_plain_name_key(name), body_id].add(id_)
    pairs = [(one, ids[build_plain_name_key(one.name), one.standing_body_id] - {one.id}) for one in records]
    record_ids = {id_ for record, namesake_ids in pairs if namesake_ids for id_ in (record.id, *namesake_ids)}
    linked = read_linked_records(session, record_ids)
    successors = read_merged_units(session) if record_ids else {}

    def compare(record: Subject, other: Subject) -> Resemblance:
        birth = linked[record.id].birth if record.id in linked else ""
        return compare_subjects(
            replace(record, birth=birth or record.birth),
            replace(other, birth=linked[other.id].birth),
            is_same_unit=len({successors.get(one.unit_id, one.unit_id) for one in (record, other)}) == 1,
        )

    def find_duplicates(record: Subject, namesake_ids: set[str]) -> dict[Subject, Resemblance]:
        people = {linked[id_] for id_ in namesake_ids} - {linked.get(record.id)}
        compared = (
            [(one, compare(record, one)) for one in person.records if one.id in namesake_ids] for person in people
        )
        best = (max(of_person, key=lambda pair: pair[1]) for of_person in compared)
        alike = (pair for pair in best if pair[1] is not Resemblance.NONE)
        return dict(sorted(alike, key=lambda pair: (-pair[1], pair[0].unit_id, pair[0].id)))

    return [find_duplicates(*pair) for pair in pairs]


def read_namesakes(
    session: Session, cases: Sequence[Nomination], nominees: Sequence[Subject]
) -> list[tuple[NamesakeEvidence, ...]]:
    """Read the records and cases of each nominee's namesakes, in a fixed number of queries."""
    duplicates = [
        {one: resemblance for one, resemblance in some.items() if should_check_namesake(case, resemblance)}
        for case, some in zip(cases, _read_possible_duplicates(session, nominees), strict=True)
    ]
    subjects = [*dict.fromkeys(one for some in duplicates for one in some)]
    if not subjects:
        return [() for _ in cases]
    files = read_subject_files(session, subjects)
    records = build_subject_records(session, files, with_member_counts=False)
    row = NominationRow
    repeating = [
        case
        for case, some in zip(cases, duplicates, strict=True)
        if any(should_check_namesake_awards(case, one) for one in some.values())
    ]
    is_alike = row.kind.in_({one.kind for one in repeating}) | row.award_id.in_({one.award_id for one in repeating})
    is_current = ~row.is_closed | row.year.in_({one.year for one in repeating})
    is_relevant = or_(row.is_held, row.stage == NominationStage.CANCELLED, is_alike & is_current)
    their_cases = read_cases_of_people(session, [file.linked for file in files], is_relevant)
    units = select(UnitRow.id, UnitRow.name).where(UnitRow.id.in_({one.unit_id for one in subjects}))
    unit_names = dict(session.execute(units).all())
    known = {
        subject: (unit_names.get(subject.unit_id, ""), record, file.facts, own)
        for subject, record, file, own in zip(subjects, records, files, their_cases, strict=True)
    }
    return [
        tuple(NamesakeEvidence(resemblance, *known[one]) for one, resemblance in some.items()) for some in duplicates
    ]


def map_namesakes_of_new_names(session: Session, names: Sequence[tuple[Nomination, str]]) -> dict[str, list[Subject]]:
    """For each (case, new name), map the case's id to other people's records with that name in the nominee's unit."""
    identities = [(case, SubjectIdentity(case.record_unit_id, case.subject_kind, name)) for case, name in names]
    candidates = load_record_candidates(session, [identity for _, identity in identities])
    named = [
        (case, [one for one in candidates.list_for(identity) if one.id != case.honoured_id])
        for case, identity in identities
    ]
    people = map_person_ids(
        session, (id_ for case, some in named for one in some for id_ in (case.honoured_id, one.id))
    )
    return {case.id: [one for one in some if people[one.id] != people[case.honoured_id]] for case, some in named}


def read_cases_of_people(
    session: Session, people: Collection[LinkedRecords], *where: ColumnElement[bool]
) -> list[tuple[Nomination, ...]]:
    """Read each person's matching cases on all their records, oldest first."""
    row = NominationRow
    found = dict[str, Nomination]()
    for records in split_for_queries({record for person in people for record in person.records}):
        ids = {one.id for one in records}
        unit_ids = {one.unit_id for one in records}
        is_theirs = or_(row.unit_id.in_(ids & unit_ids), row.state["subject_id"].as_string().in_(ids))
        query = select(row.state).where(build_record_unit_filter(unit_ids), *where, is_theirs)
        found |= {case.id: case for case in session.scalars(query)}
    by_record = defaultdict(list)
    for case in found.values():
        by_record[case.honoured_id].append(case)
    of_people = ((case for id_ in person.ids for case in by_record[id_]) for person in people)
    return [tuple(sorted(own, key=lambda case: (case.proposed_at or case.stage_since, case.id))) for own in of_people]

"""Loads in bulk the records that may match given identities (unit, name and staff number)."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import replace

from sqlalchemy import or_
from sqlalchemy.orm import Session

from suyton.adapters.persistence.organisation.unit_histories import read_merged_units
from suyton.adapters.persistence.records.record_links import SELECT_SUBJECTS, read_linked_records, split_for_queries
from suyton.adapters.persistence.tables.records import SubjectRow
from suyton.domain.record.fact_acts import Subject
from suyton.domain.record.identity import SubjectIdentity, build_plain_name_key, do_names_resemble, list_names
from suyton.domain.record.linked_records import LinkedRecords


class RecordCandidates:
    """An index of records by unit, name and staff number.

    Add each newly created record, so that later rows of the spreadsheet find it. A unit's records include those of
    the units that were merged into it; ``successors`` maps each merged unit to its successor.
    """

    def __init__(self, records: Iterable[Subject] = (), successors: Mapping[str, str] | None = None) -> None:
        self.by_id: dict[str, Subject] = {}
        self._successors = successors or {}
        self._ids_by_key: defaultdict[tuple[str, str, str], list[str]] = defaultdict(list)
        for record in records:
            self.add(record)

    def get_present_unit_id(self, unit_id: str) -> str:
        return self._successors.get(unit_id, unit_id)

    def add(self, record: Subject) -> None:
        self.by_id[record.id] = record
        keys = {"name": build_plain_name_key(record.name), "number": record.staff_number, "earlier": record.earlier_id}
        for field, value in keys.items():
            if value:
                self._ids_by_key[self.get_present_unit_id(record.unit_id), field, value].append(record.id)

    def list_for(self, identity: SubjectIdentity) -> list[Subject]:
        """List the candidates that `match_identity` needs: namesakes, and the records to which they were joined."""
        unit_id = self.get_present_unit_id(identity.unit_id)
        ids = [*self._ids_by_key.get((unit_id, "number", identity.staff_number), ())]
        for name in list_names(identity):
            named = self._ids_by_key.get((unit_id, "name", build_plain_name_key(name)), ())
            ids += (id_ for id_ in named if do_names_resemble(name, self.by_id[id_].name))
        found: dict[str, Subject] = {}
        for id_ in ids:
            if id_ not in found:
                found[id_] = self.by_id[id_]
                ids += self._ids_by_key.get((unit_id, "earlier", id_), ())
        return list(found.values())


def load_record_candidates(session: Session, identities: Collection[SubjectIdentity]) -> RecordCandidates:
    """Load the candidates of all identities, with a few indexed queries for each 2,000 of them."""
    candidates = RecordCandidates(successors=read_merged_units(session) if identities else None)
    get_unit_id = candidates.get_present_unit_id
    for batch in split_for_queries(identities):
        unit_ids = {get_unit_id(identity.unit_id) for identity in batch}
        name_keys = {build_plain_name_key(name) for identity in batch for name in list_names(identity)}
        numbers = {identity.staff_number for identity in batch} - {""}
        may_match = or_(SubjectRow.plain_name_key.in_({"", *name_keys}), SubjectRow.staff_number.in_(numbers))
        rows = session.execute(SELECT_SUBJECTS.where(may_match))
        ids = [row.id for row in rows if get_unit_id(row.unit_id) in unit_ids and row.id not in candidates.by_id]
        linked = read_linked_records(session, ids)
        for person, unit_id in dict.fromkeys(
            (linked[id_], get_unit_id(one.unit_id)) for id_ in ids for one in linked[id_].records if one.id == id_
        ):
            own_unit_ids = {one.unit_id for one in person.records if get_unit_id(one.unit_id) == unit_id}
            for record in _restrict_records_to_units(person, own_unit_ids):
                candidates.add(record)
    return candidates


def _restrict_records_to_units(person: LinkedRecords, unit_ids: Collection[str]) -> Iterator[Subject]:
    """Yield a person's records at these units, linked only to each other, with the most complete birth date."""
    birth = person.readable_by(unit_ids).birth
    earlier_id = ""
    for record in reversed(person.records):
        if record.unit_id in unit_ids:
            yield replace(
                record, earlier_id=earlier_id, birth=birth if birth.startswith(record.birth) else record.birth
            )
            earlier_id = record.id

"""All records of one person, household or collective, linked by joining duplicates or by moving between units."""

from collections import defaultdict
from collections.abc import Container, Iterable, Mapping
from dataclasses import dataclass
from datetime import date
from itertools import takewhile

from suyton.domain.record.fact_acts import ClosedYear, RecordedFact, Subject
from suyton.domain.record.identity import do_births_agree


@dataclass(frozen=True)
class LinkedRecords:
    """All linked records of one person, newest first. They form a chain, except for forks that version 1.1 allowed."""

    records: tuple[Subject, ...]

    @property
    def newest(self) -> Subject:
        return self.records[0]

    @property
    def oldest(self) -> Subject:
        return self.records[-1]

    @property
    def ids(self) -> tuple[str, ...]:
        return tuple(record.id for record in self.records)

    @property
    def birth(self) -> str:
        """The most exact date of birth on any record."""
        return max((record.birth for record in self.records), key=len, default="")

    @property
    def is_forked(self) -> bool:
        """Whether two records link to the same earlier record, or the links form a cycle."""
        earlier_ids = [record.earlier_id for record in self.records if record.earlier_id in self.ids]
        return len(set(earlier_ids)) < len(earlier_ids) or len(earlier_ids) == len(self.records)

    def allows_birth(self, record_id: str, birth: str) -> bool:
        """Return whether one record may get this date of birth, given those on the others."""
        return all(do_births_agree(birth, other.birth) for other in self.records if other.id != record_id)

    def readable_by(self, unit_ids: Container[str] | None) -> "LinkedRecords":
        """Keep the records that these units may read: their own and the earlier linked ones, but no later ones.

        If ``unit_ids`` is None, keep all records.
        """
        if unit_ids is None:
            return self

        records_by_id = {record.id: record for record in self.records}
        readable_ids: set[str] = set()
        for record in self.records:
            if record.unit_id in unit_ids:
                readable_ids.update(_list_own_and_earlier_ids(record, records_by_id))
        return LinkedRecords(tuple(record for record in self.records if record.id in readable_ids))

    def list_records_after_unit_of(self, record_id: str, successor_ids: Mapping[str, str]) -> tuple[Subject, ...]:
        """List the records that are newer than all those at this record's unit. Merged units count as one."""
        unit_ids = {record.id: successor_ids.get(record.unit_id, record.unit_id) for record in self.records}
        return tuple(takewhile(lambda record: unit_ids[record.id] != unit_ids[record_id], self.records))


@dataclass(frozen=True)
class Move:
    """A person's move away from a unit, to which they have not returned."""

    day: date
    """When the standing body carried the record."""
    later_records: LinkedRecords
    """The person's records at the units where they have been since."""


@dataclass(frozen=True)
class SubjectFile:
    """Everything that is known of a person: each fact once, whatever its status, latest year first."""

    subject: Subject
    """The record by which the person was asked for."""
    facts: tuple[RecordedFact, ...]
    closed_years: tuple[ClosedYear, ...]
    linked: LinkedRecords = LinkedRecords(())
    """The records that the facts come from; by default only ``subject``."""
    is_partial: bool = False
    """Whether the person has further records, which the reader may not read."""

    def __post_init__(self) -> None:
        if not self.linked.records:
            object.__setattr__(self, "linked", LinkedRecords((self.subject,)))


def group_linked_records(records: Iterable[Subject]) -> dict[str, LinkedRecords]:
    """Map each record's id to all records of its person. A link to a record that is not given is ignored."""
    records_by_id = {record.id: record for record in records}
    paths_by_id = {record.id: _list_own_and_earlier_ids(record, records_by_id) for record in records_by_id.values()}

    records_by_root_id: defaultdict[str, list[Subject]] = defaultdict(list)
    for record_id in sorted(paths_by_id, key=lambda record_id: (-len(paths_by_id[record_id]), record_id)):
        # From the last record of a path, only the oldest record or the records of a cycle can be reached.
        last_id = paths_by_id[record_id][-1]
        root_id = min(paths_by_id[last_id])
        records_by_root_id[root_id].append(records_by_id[record_id])

    people = (LinkedRecords(tuple(group)) for group in records_by_root_id.values())
    return {record.id: person for person in people for record in person.records}


def _list_own_and_earlier_ids(record: Subject, records_by_id: Mapping[str, Subject]) -> list[str]:
    ids = [record.id]
    while (earlier_id := records_by_id[ids[-1]].earlier_id) in records_by_id and earlier_id not in ids:
        ids.append(earlier_id)
    return ids

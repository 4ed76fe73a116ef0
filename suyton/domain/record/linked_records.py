"""All records of one person, household or collective, linked by joining duplicates or by moving between units."""

from collections import defaultdict
from collections.abc import Container, Iterable, Mapping
from dataclasses import dataclass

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
        continued = [record.earlier_id for record in self.records if record.earlier_id in self.ids]
        return len(set(continued)) < len(continued) or len(continued) == len(self.records)

    def allows_birth(self, record_id: str, birth: str) -> bool:
        """Return whether one record may get this date of birth, given those on the others."""
        return all(do_births_agree(birth, other.birth) for other in self.records if other.id != record_id)

    def readable_by(self, unit_ids: Container[str] | None) -> "LinkedRecords":
        """Keep the records that these units may read: their own and the earlier linked ones, but no later ones.

        If ``unit_ids`` is None, keep all records.
        """
        if unit_ids is None:
            return self
        by_id = {record.id: record for record in self.records}
        own = (record for record in self.records if record.unit_id in unit_ids)
        ids = {id_ for record in own for id_ in _list_own_and_earlier_ids(record, by_id)}
        return LinkedRecords(tuple(record for record in self.records if record.id in ids))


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
    by_id = {record.id: record for record in records}
    paths = {id_: _list_own_and_earlier_ids(record, by_id) for id_, record in by_id.items()}
    groups: defaultdict[str, list[Subject]] = defaultdict(list)
    for id_ in sorted(paths, key=lambda id_: (-len(paths[id_]), id_)):
        # From the last record of a path, only the oldest record or the records of a cycle can be reached.
        groups[min(paths[paths[id_][-1]])].append(by_id[id_])
    people = (LinkedRecords(tuple(group)) for group in groups.values())
    return {record.id: linked for linked in people for record in linked.records}


def _list_own_and_earlier_ids(record: Subject, by_id: Mapping[str, Subject]) -> list[str]:
    ids = [record.id]
    while (earlier_id := by_id[ids[-1]].earlier_id) in by_id and earlier_id not in ids:
        ids.append(earlier_id)
    return ids

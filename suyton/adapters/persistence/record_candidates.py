"""Loads the records that may be meant by many identities at once."""

from collections import defaultdict
from collections.abc import Collection, Iterable

from sqlalchemy import or_, select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.mapping import list_columns
from suyton.adapters.persistence.tables.records import SubjectRow
from suyton.domain.record.fact_acts import Subject
from suyton.domain.record.identity import SubjectIdentity, build_name_key, list_name_keys

_IDENTITIES_PER_QUERY = 2000
_SELECT_SUBJECTS = select(*list_columns(Subject, SubjectRow)).order_by(SubjectRow.id)


class RecordCandidates:
    """Records by unit, name and staff number. Add each new record, so that later rows of a list find it."""

    def __init__(self, records: Iterable[Subject] = ()) -> None:
        self.by_id: dict[str, Subject] = {}
        self._ids_by_key: defaultdict[tuple[str, str, str], list[str]] = defaultdict(list)
        for record in records:
            self.add(record)

    def add(self, record: Subject) -> None:
        self.by_id[record.id] = record
        keys = {"name": build_name_key(record.name), "number": record.staff_number, "earlier": record.earlier_id}
        for field, value in keys.items():
            if value:
                self._ids_by_key[record.unit_id, field, value].append(record.id)

    def list_for(self, identity: SubjectIdentity) -> list[Subject]:
        """List the candidates that `match_identity` needs: namesakes, and the records to which they were joined."""
        keys = [*(("name", key) for key in sorted(list_name_keys(identity))), ("number", identity.staff_number)]
        found: dict[str, Subject] = {}
        while keys:
            for id_ in self._ids_by_key.get((identity.unit_id, *keys.pop()), ()):
                if id_ not in found:
                    found[id_] = self.by_id[id_]
                    keys.append(("earlier", id_))
        return list(found.values())


def load_record_candidates(session: Session, identities: Collection[SubjectIdentity]) -> RecordCandidates:
    """Load the candidates of all identities, with a few indexed queries for each 2,000 of them."""
    candidates, remaining = RecordCandidates(), list(identities)
    for start in range(0, len(remaining), _IDENTITIES_PER_QUERY):
        batch = remaining[start : start + _IDENTITIES_PER_QUERY]
        unit_ids = {identity.unit_id for identity in batch}
        name_keys = {key for identity in batch for key in list_name_keys(identity)}
        numbers = {identity.staff_number for identity in batch} - {""}
        # A worker of the previous release leaves the key empty.
        wanted = or_(SubjectRow.name_key.in_({"", *name_keys}), SubjectRow.staff_number.in_(numbers))
        while True:
            loaded = (Subject(*row) for row in session.execute(_SELECT_SUBJECTS.where(wanted)))
            new = [record for record in loaded if record.unit_id in unit_ids and record.id not in candidates.by_id]
            if not new:
                break
            for record in new:
                candidates.add(record)
            wanted = SubjectRow.earlier_id.in_([record.id for record in new])
    return candidates

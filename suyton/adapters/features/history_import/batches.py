"""Writes and undoes one batch of an import of earlier awards, with a fixed number of statements."""

from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime

from pydantic import TypeAdapter
from sqlalchemy import delete, func, insert, select, update
from sqlalchemy.orm import Session

from suyton.adapters.persistence.audit.log import (
    AuditFilterKeys,
    ChainHead,
    append_entry_to_each_chain,
    insert_missing_rows,
    lock_chain_heads,
)
from suyton.adapters.persistence.mapping import build_fact_from_row, dataclass_to_columns, fact_content_to_json
from suyton.adapters.persistence.records.record_links import lock_people, read_linked_records
from suyton.adapters.persistence.records.stored_facts import read_facts_by_record
from suyton.adapters.persistence.tables.audit_log import EntryRow
from suyton.adapters.persistence.tables.cases import NominationRow
from suyton.adapters.persistence.tables.history_imports import HistoryImportRow, ImportedRecordRow
from suyton.adapters.persistence.tables.records import ClosedYearRow, FactRow, SubjectRow
from suyton.domain.consistency import remedies
from suyton.domain.features.history_import.model import (
    PER_RECORD_TAGS,
    HistoryImport,
    ImportAct,
    ImportStage,
    apply_import_act,
    build_system_import_act,
)
from suyton.domain.features.history_import.plan import KnownFacts, ListedFact, Overlap, RecordChange, list_copies
from suyton.domain.invariants import Invariant, Violation
from suyton.domain.record.fact_acts import FactStanding, RecordedFact
from suyton.domain.record.record import get_fact_kind, get_fact_year

_OVERLAP = TypeAdapter(Overlap)
_UNDONE_IMPORTS = select("history_import:" + HistoryImportRow.id).where(
    HistoryImportRow.stage.in_([ImportStage.UNDOING, ImportStage.UNDONE])
)


@dataclass(frozen=True)
class BatchCounts:
    facts_added: int = 0
    records_created: int = 0
    records_removed: int = 0


def read_facts_not_undone(session: Session, subject_ids: Collection[str]) -> dict[str, list[RecordedFact]]:
    """Map each record's id to the facts on all of its person's records, leaving out facts from undone imports.

    Facts of every status are included.
    """
    linked = read_linked_records(session, subject_ids)
    facts = read_facts_by_record(session, {*subject_ids, *linked}, FactRow.source.not_in(_UNDONE_IMPORTS))
    return {
        id_: [fact for one in (linked[id_].ids if id_ in linked else [id_]) for fact in facts[one]]
        for id_ in subject_ids
    }


def write_batch(
    session: Session, case: HistoryImport, batch: int, changes: Sequence[RecordChange], at: datetime
) -> BatchCounts:
    """Add a batch's records, facts and closed years, except what others have added since it was planned."""
    ids = [change.subject.id for change in changes]
    lock_people(session)
    heads = lock_chain_heads(session, [change.subject.chain for change in changes])
    stored = set(session.scalars(select(SubjectRow.id).where(SubjectRow.id.in_(ids))))
    recorded = read_facts_not_undone(session, ids)
    new_facts = {
        change.subject.id: list(KnownFacts(recorded[change.subject.id]).take_new_facts(change.facts))
        for change in changes
    }
    added = sum(map(len, new_facts.values()))
    for id_, change in zip(ids, changes, strict=True):
        new_facts[id_] += list_copies((*change.facts, *change.copies), id_, recorded[id_])
    subjects = [dataclass_to_columns(one.subject, SubjectRow) for one in changes if one.subject.id not in stored]
    facts = [
        _build_fact_columns(case, subject_id, number, content, at)
        for subject_id, contents in new_facts.items()
        for number, content in enumerate(contents)
    ]
    years = [
        {"subject_id": change.subject.id, "year": year, "closed_by": case.chain}
        for change in changes
        for year in change.closed_years
    ]
    created = {one.subject.id for one in changes if one.subject.id != one.subject.unit_id} - stored
    links = [
        {
            "import_id": case.id,
            "batch": batch,
            "subject_id": id_,
            "is_new": id_ in created,
            "namesake_id": one.namesake_id,
            "overlap": _OVERLAP.dump_json(one.overlap, exclude_defaults=True).decode() if one.overlap else "",
        }
        for id_, one in zip(ids, changes, strict=True)
    ]
    insert_missing_rows(session, SubjectRow, subjects)
    insert_missing_rows(session, ClosedYearRow, years)
    for row_kind, rows in ((FactRow, facts), (ImportedRecordRow, links)):
        if rows:
            session.connection().execute(insert(row_kind), rows)
    units = {
        change.subject.id: change.subject.unit_id
        for change in changes
        if change.facts or change.copies or change.closed_years
    }
    counts = {subject_id: len(contents) for subject_id, contents in new_facts.items()}
    _log_record_changes(session, case, ImportAct.ADD_TO_RECORD, heads, units, counts, at)
    return BatchCounts(facts_added=added, records_created=len(created))


def _build_fact_columns(
    case: HistoryImport, subject_id: str, suffix: int | str, content: ListedFact, at: datetime
) -> dict[str, object]:
    kind = get_fact_kind(content)
    return {
        "id": f"{case.id}.{subject_id}.{suffix}",
        "subject_id": subject_id,
        "kind": kind,
        "year": get_fact_year(content),
        "content": fact_content_to_json(replace(content, imported_from=case.file.sha256), kind),
        "standing": FactStanding.CONFIRMED,
        "declared_by": case.started_by,
        "declared_at": at,
        "confirmed_by": case.started_by,
        "evidence": "",
        "source": case.chain,
    }


def undo_batch(session: Session, case: HistoryImport, batch: int, at: datetime) -> BatchCounts:
    """Remove the facts that a batch added and reopen the years that it closed, unless another import has them too.

    A record that an import created is deleted if only undone imports refer to it.
    """
    lock_people(session)
    own_ids = session.scalars(select(ImportedRecordRow.subject_id).filter_by(import_id=case.id, batch=batch)).all()
    people = read_linked_records(session, own_ids)
    # Another list may have skipped a fact on any record of the person.
    overlaps = _read_skipped_duplicates(session, people)
    overlapped_ids = {id_ for _, subject_id, _ in overlaps for id_ in people[subject_id].ids}
    changed_ids = {*own_ids, *(subject_id for _, subject_id, _ in overlaps)}
    heads = lock_chain_heads(session, [f"subject:{id_}" for id_ in changed_ids])
    records = select(SubjectRow.id, SubjectRow.unit_id).where(SubjectRow.id.in_(changed_ids)).with_for_update()
    units = dict(session.execute(records).all())
    confirmed = select(FactRow).filter_by(source=case.chain, standing=FactStanding.CONFIRMED)
    lost: defaultdict[str, list[RecordedFact]] = defaultdict(list)
    for row in session.scalars(confirmed.where(FactRow.subject_id.in_(overlapped_ids.intersection(own_ids)))):
        for subject_id in people[row.subject_id].ids:
            lost[subject_id].append(build_fact_from_row(row))
    striking = update(FactRow).where(FactRow.subject_id.in_(own_ids), FactRow.source == case.chain)
    struck = session.connection().scalars(striking.values(standing=FactStanding.STRUCK).returning(FactRow.subject_id))
    counts = Counter(struck.all())
    session.execute(delete(ClosedYearRow).where(ClosedYearRow.subject_id.in_(own_ids)).filter_by(closed_by=case.chain))
    _restore_skipped_duplicates(session, case, batch, overlaps, lost, at)
    unused = _find_unused_imported_records(session, own_ids)
    session.execute(delete(FactRow).where(FactRow.subject_id.in_(unused)))
    session.execute(delete(SubjectRow).where(SubjectRow.id.in_(unused)))
    # One person's records can be in two batches, and each batch needs a key of its own on their chains.
    _log_record_changes(session, case, ImportAct.REMOVE_FROM_RECORD, heads, units, counts, at, f":{batch}")
    return BatchCounts(records_removed=len(unused))


def _read_skipped_duplicates(
    session: Session, subject_ids: Collection[str]
) -> list[tuple[HistoryImport, str, Overlap]]:
    """Read the facts and closed years of these records that imports skipped as duplicates, oldest first.

    Imports that were undone are left out.
    """
    link = ImportedRecordRow
    imports = HistoryImportRow
    query = select(link.import_id, link.subject_id, link.overlap).where(
        link.subject_id.in_(subject_ids),
        link.overlap != "",
        link.import_id == imports.id,
        imports.stage.in_([ImportStage.IMPORTING, ImportStage.IMPORTED]),
    )
    rows = session.execute(query.order_by(imports.started_at)).all()
    states = session.scalars(select(imports.state).where(imports.id.in_({row.import_id for row in rows})))
    cases = {case.id: case for case in states}
    return [(cases[import_id], subject_id, _OVERLAP.validate_json(text)) for import_id, subject_id, text in rows]


def _restore_skipped_duplicates(
    session: Session,
    undone: HistoryImport,
    batch: int,
    overlaps: Sequence[tuple[HistoryImport, str, Overlap]],
    lost: Mapping[str, Sequence[RecordedFact]],
    at: datetime,
) -> None:
    """Restore the removed facts and closed years that another import had skipped as duplicates.

    Each is credited to the first import that skipped it. As in `write_batch`, a fact that the person still has from
    another source is stored as a copy.
    """
    recorded = read_facts_not_undone(session, {subject_id for _, subject_id, _ in overlaps})
    facts: list[dict[str, object]] = []
    closers: dict[tuple[str, int], str] = {}
    added = Counter[str]()
    for heir, subject_id, overlap in overlaps:
        taken = list(filter(KnownFacts(lost.get(subject_id, ())).includes, overlap.facts))
        of_person = recorded[subject_id]
        new = list(KnownFacts(of_person).take_new_facts(taken))
        added[heir.id] += len(new)
        for number, content in enumerate((*new, *list_copies(taken, subject_id, of_person))):
            facts.append(_build_fact_columns(heir, subject_id, f"{undone.id}.{batch}.{number}", content, at))
            of_person.append(build_fact_from_row(FactRow(**facts[-1])))
        for year in overlap.closed_years:
            closers.setdefault((subject_id, year), heir.chain)
    if facts:
        session.connection().execute(insert(FactRow), facts)
    years = [{"subject_id": id_, "year": year, "closed_by": chain} for (id_, year), chain in closers.items()]
    insert_missing_rows(session, ClosedYearRow, years)
    for import_id, count in added.items():
        counting = update(HistoryImportRow).filter_by(id=import_id)
        session.connection().execute(counting.values(facts_added=HistoryImportRow.facts_added + count))


def _find_unused_imported_records(session: Session, subject_ids: Collection[str]) -> set[str]:
    """Find the records that an import created, and that no nomination, other act or other import has used since."""
    link = ImportedRecordRow
    creations = select(link.subject_id, HistoryImportRow.started_at).where(
        link.subject_id.in_(subject_ids), link.is_new, link.import_id == HistoryImportRow.id
    )
    created = session.execute(creations).all()
    if not created:
        return set()
    ids = {id_ for id_, _ in created}
    since = min(started_at for _, started_at in created)
    nominee = NominationRow.state["subject_id"].as_string()
    uses = (
        select(nominee).where(NominationRow.stage_since >= since, nominee.in_(ids)),
        select(func.substr(EntryRow.chain, len("subject:") + 1)).where(
            EntryRow.chain.in_([f"subject:{id_}" for id_ in ids]),
            EntryRow.tag.not_in(PER_RECORD_TAGS),
        ),
        select(SubjectRow.earlier_id).where(SubjectRow.earlier_id.in_(ids)),
        select(FactRow.subject_id).where(FactRow.subject_id.in_(ids), FactRow.standing != FactStanding.STRUCK),
        select(ClosedYearRow.subject_id).where(ClosedYearRow.subject_id.in_(ids)),
    )
    return ids.difference(*(session.scalars(query) for query in uses))


def _log_record_changes(
    session: Session,
    case: HistoryImport,
    import_act: ImportAct,
    heads: Mapping[str, ChainHead],
    unit_by_subject: Mapping[str, str],
    fact_counts: Mapping[str, int],
    at: datetime,
    key_suffix: str = "",
) -> None:
    entry = apply_import_act(case, import_act, build_system_import_act(case, import_act, at)).entry
    entries = []
    for subject_id, unit_id in unit_by_subject.items():
        facts = {"source": case.chain, "list_hash": case.file.sha256, "fact_count": str(fact_counts[subject_id])}
        own = replace(entry, chain=f"subject:{subject_id}", key=entry.key + key_suffix, facts=facts)
        entries.append((own, AuditFilterKeys(unit_id=unit_id)))
    append_entry_to_each_chain(session, heads, entries)


def find_import_violations(session: Session) -> Iterator[Violation]:
    """Yield a violation for each undone import that has left a fact or a closed year on a record."""
    undone = select("history_import:" + HistoryImportRow.id).where(HistoryImportRow.stage == ImportStage.UNDONE)
    facts = select(FactRow.source).where(FactRow.source.in_(undone), FactRow.standing != FactStanding.STRUCK)
    years = select(ClosedYearRow.closed_by).where(ClosedYearRow.closed_by.in_(undone))
    for chain in sorted(session.scalars(facts.union(years))):
        detail = "it was undone, and a record still has a fact or closed year from it"
        yield Violation(Invariant.ONE_SOURCE, chain, detail, remedies.REVIEW)

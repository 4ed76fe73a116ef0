"""Finds out whose records the standing body has carried to another unit, and when."""

from collections.abc import Collection, Mapping
from datetime import date

from sqlalchemy import select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.organisation.unit_histories import read_merged_units
from suyton.adapters.persistence.records.record_links import split_for_queries
from suyton.adapters.persistence.tables.audit_log import EntryRow
from suyton.domain.calendar import to_local_date
from suyton.domain.record.linked_records import LinkedRecords, Move
from suyton.domain.record.linking import CARRIED, JOINED


def read_moves(session: Session, people: Mapping[str, LinkedRecords]) -> dict[str, Move]:
    """Map the id of each of these records to its person's move, if they have left that record's unit."""
    older_ids = [record_id for record_id, person in people.items() if person.newest.id != record_id]
    if not older_ids:
        return {}

    successor_ids = read_merged_units(session)
    chains: set[str] = set()
    for record_id in older_ids:
        chains.update(record.chain for record in people[record_id].records)
    days_by_chain = _read_days_of_carrying(session, chains)

    moves = {}
    for record_id in older_ids:
        later_records = people[record_id].list_records_after_unit_of(record_id, successor_ids)
        if days := [days_by_chain[record.chain] for record in later_records if record.chain in days_by_chain]:
            moves[record_id] = Move(min(days), LinkedRecords(later_records))
    return moves


def _read_days_of_carrying(session: Session, chains: Collection[str]) -> dict[str, date]:
    """Map the chain of each record whose present link was made by a move, and not by a join, to that day."""
    latest_links = {}
    query = select(EntryRow.chain, EntryRow.tag, EntryRow.at).where(EntryRow.tag.in_((CARRIED, JOINED)))
    for batch in split_for_queries(chains):
        for link in session.execute(query.where(EntryRow.chain.in_(batch)).order_by(EntryRow.sequence)):
            latest_links[link.chain] = link
    return {chain: to_local_date(link.at) for chain, link in latest_links.items() if link.tag == CARRIED}

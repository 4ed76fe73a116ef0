"""Stores, reads and verifies the score sheets and adopted score tables of rounds."""

from collections.abc import Mapping, Sequence

from sqlalchemy import select
from sqlalchemy.orm import Session

from suyton.adapters.persistence.audit.log import record_document_uses
from suyton.adapters.persistence.inserts import insert_if_absent
from suyton.adapters.persistence.mapping import dataclass_to_columns, from_row, to_row
from suyton.adapters.persistence.tables.cases import ScoreSheetRow, ScoreTableRow
from suyton.domain.audit import BrokenLink, Entry, SealedEntry
from suyton.domain.case_references import parse_chain
from suyton.domain.round.score_table import ScoreSheet
from suyton.domain.round.state import BlocRound


def store_score_table(session: Session, round_: BlocRound) -> None:
    """Store the round's score table, if it has one, keeping the earlier versions."""
    table = round_.table
    if table and not session.get(ScoreTableRow, (round_.id, table.version)):
        row = to_row(table, ScoreTableRow, round_id=round_.id, sha256=table.sha256, content=table)
        session.add(row)


def store_score_sheets(session: Session, round_id: str, sheets: Sequence[ScoreSheet]) -> None:
    for sheet in sheets:
        values = dataclass_to_columns(sheet, ScoreSheetRow) | {"sha256": sheet.sha256}
        insert_if_absent(session, ScoreSheetRow, round_id=round_id, **values)
        for criterion_score in sheet.lines:
            record_document_uses(session, f"round:{round_id}", criterion_score.evidence)


def read_current_score_sheets(session: Session, round_: BlocRound) -> Mapping[str, ScoreSheet]:
    """Return the round's current score sheets by SHA-256 hash."""
    current_hashes = set()
    for unit_score in round_.scores:
        for sheet in (unit_score.self_sheet, unit_score.cross_sheet, unit_score.final_sheet):
            if sheet is not None:
                current_hashes.add(sheet.sha256)

    rows = session.scalars(
        select(ScoreSheetRow).where(ScoreSheetRow.round_id == round_.id, ScoreSheetRow.sha256.in_(current_hashes))
    )
    return {row.sha256: from_row(row, ScoreSheet) for row in rows}


def verify_score_sheets(session: Session, chain: str, entries: Sequence[SealedEntry]) -> BrokenLink | None:
    """Find a round's first audit entry that refers to a missing or altered score sheet."""
    case_type, round_id = parse_chain(chain)
    if case_type != "round":
        return None
    rows = session.scalars(select(ScoreSheetRow).where(ScoreSheetRow.round_id == round_id))
    intact_hashes = {row.sha256 for row in rows if from_row(row, ScoreSheet).sha256 == row.sha256}
    for sealed_entry in entries:
        if not _list_score_sheet_hashes(sealed_entry.entry) <= intact_hashes:
            return BrokenLink(chain, sealed_entry.sequence, "a sheet that it names is gone or altered")
    return None


def _list_score_sheet_hashes(entry: Entry) -> set[str]:
    """Return the sheet hashes in an entry: one unit's, or all that the conference adopted."""
    return {sha256 for name, sha256 in entry.facts.items() if name == "sheet_sha256" or name.endswith(":sheet")}

"""Keeps a list from sending a withdrawn nomination again, unless the user ticks its row."""

from collections.abc import Mapping, Sequence

from suyton.adapters.spreadsheets.spreadsheet_format import ParsedSpreadsheet, SpreadsheetEntry
from suyton.domain.nomination.procedure import NominationStage
from suyton.imports.context import ImportContext
from suyton.imports.importer import RowResult
from suyton.imports.proposals.row_validation import ImportedProposal


def leave_out_withdrawn(
    ctx: ImportContext,
    spreadsheet: ParsedSpreadsheet,
    proposals_by_id: Mapping[str, ImportedProposal],
    entries_by_id: Mapping[str, SpreadsheetEntry],
    results: Sequence[RowResult],
) -> dict[str, ImportedProposal]:
    """Return the proposals to send. Note each withdrawn one in its result, and untick its row if nothing else is new."""
    cases = ctx.database.case_queries.find_nominations_by_id(proposals_by_id).values()
    withdrawn_ids = [case.id for case in cases if case.stage is NominationStage.WITHDRAWN]
    new_origins = {
        entries_by_id[nomination_id].origin
        for nomination_id, proposal in proposals_by_id.items()
        if proposal.draft_nomination and nomination_id not in withdrawn_ids
    }

    proposals_to_send = dict(proposals_by_id)
    for nomination_id in withdrawn_ids:
        entry = entries_by_id[nomination_id]
        result = results[spreadsheet.rows.index(entry)]
        table_number, row_number = entry.origin
        table = spreadsheet.tables[table_number - 1]
        if entry.origin not in new_origins:
            row = next(row for row in table.rows if row.number == row_number)
            row.skip_reason = "nomination_withdrawn"

        if table.mapping.rows.get(row_number):
            result.note = f"{ctx.say('list.withdrawn_sent_again')} {result.note}"
        else:
            result.note = ctx.say(
                "list.withdrawn" if entry.origin in new_origins else "skipped_row.nomination_withdrawn"
            )
            del proposals_to_send[nomination_id]
    return proposals_to_send

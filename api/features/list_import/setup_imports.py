"""The imports of units and of people, which set up a province. Repeating one adds only what is new."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass

from api.features.list_import import people_columns, people_import, unit_columns, unit_import
from api.features.list_import.context import ImportContext
from api.features.list_import.import_steps import (
    ImportPlan,
    count_done_steps,
    find_long_or_unprintable_cells,
    run_import_steps,
    summarize_steps_for_preview,
)
from api.features.list_import.list_review import RowResult, SpreadsheetImport, SpreadsheetPlan, SpreadsheetSource
from suyton.adapters.spreadsheets.mapping import SpreadsheetMapping
from suyton.adapters.spreadsheets.sheet_reading import CellError
from suyton.adapters.spreadsheets.spreadsheet_format import (
    Column,
    ParsedSpreadsheet,
    SpreadsheetEntry,
    SpreadsheetFormat,
)
from suyton.domain.authority import Role
from suyton.domain.errors import NotAuthorised, Unknown
from suyton.domain.units.changes import UNIT_MANAGER_ROLES


@dataclass(frozen=True)
class SetupImport:
    """A kind of import: its template, how its spreadsheets are read, and how they are planned."""

    list_template_columns: Callable[[ImportContext], list[Column]]
    list_template_rows: Callable[[ImportContext], Iterable[Mapping[str, str]]]
    build_format: Callable[[ImportContext, SpreadsheetMapping], SpreadsheetFormat]
    plan: Callable[[ImportContext, ParsedSpreadsheet], ImportPlan]
    roles: tuple[Role, ...]
    """The roles that may run the import."""
    next_page: str

    def is_allowed(self, ctx: ImportContext) -> bool:
        return any(ctx.actor.scopes(role, ctx.now) for role in self.roles)


SETUP_IMPORTS = {
    "units": SetupImport(
        list_template_columns=unit_columns.list_template_columns,
        list_template_rows=unit_import.list_unit_template_rows,
        build_format=unit_columns.build_unit_spreadsheet_format,
        plan=unit_import.plan_units_import,
        roles=UNIT_MANAGER_ROLES,
        next_page="/blocs",
    ),
    "people": SetupImport(
        list_template_columns=people_columns.list_template_columns,
        list_template_rows=people_import.list_vacant_office_template_rows,
        build_format=people_columns.build_staff_spreadsheet_format,
        plan=people_import.plan_people_import,
        roles=(Role.ADMINISTRATOR,),
        next_page="/people?only=waiting",
    ),
}


def get_permitted_import_type(ctx: ImportContext, kind: str) -> SetupImport:
    """Return a kind of import, or raise Unknown if there is none or the user may not run it."""
    found = SETUP_IMPORTS.get(kind)
    if found is None or not found.is_allowed(ctx):
        raise Unknown(noun="list_import", id=kind)
    return found


def choose_url_after_import(ctx: ImportContext, kind: str) -> str:
    """Return the URL to go to after an import; after units, an administrator continues setup."""
    is_administrator = ctx.actor.scopes(Role.ADMINISTRATOR, ctx.now)
    return "/tasks" if kind == "units" and is_administrator else SETUP_IMPORTS[kind].next_page


def prepare_unit_or_staff_import(
    ctx: ImportContext, kind: str, source: SpreadsheetSource, mapping: SpreadsheetMapping
) -> SpreadsheetImport:
    """Prepare the import of a list of units or people. Raises NotAuthorised."""
    setup = SETUP_IMPORTS[kind]
    if not setup.is_allowed(ctx):
        raise NotAuthorised(act=f"enter_{kind}", roles=", ".join(setup.roles))

    def plan(filled: ParsedSpreadsheet) -> SpreadsheetPlan:
        rows = filled.rows
        faults = [fault for row in rows for fault in (*row.faults, *find_long_or_unprintable_cells(row))]
        outcome = ImportPlan(faults=faults)
        if rows and not faults:
            outcome = setup.plan(ctx, filled)
        elif source.is_given and not rows:
            outcome.faults.append(CellError("", "cell_fault.no_rows", {}))
        papers = (source.file,) if source.file else ()
        next_page = choose_url_after_import(ctx, kind)
        return SpreadsheetPlan(
            start=lambda key: run_import_steps(ctx, kind, key, outcome.steps, papers, next_page),
            count_started=lambda key: count_done_steps(ctx, key),
            faults=outcome.faults,
            summary=list(summarize_steps_for_preview(ctx, outcome)) if rows and not faults else (),
            hashes=[step.content_hash for step in outcome.steps],
            warnings=outcome.warnings,
            recipients=outcome.recipients,
            similar_names=outcome.doubts,
            results={} if faults else _describe_row_results(rows, outcome),
        )

    spreadsheet_format = setup.build_format(ctx, mapping)
    return SpreadsheetImport(
        kind=kind,
        owner_id=ctx.province_id,
        source=source,
        mapping=mapping,
        spreadsheet_format=spreadsheet_format,
        plan=plan,
    )


def _describe_row_results(rows: Sequence[SpreadsheetEntry], outcome: ImportPlan) -> dict[int, RowResult]:
    doubts = {doubt.name for doubt in outcome.doubts}
    known = set(outcome.known)
    return {
        position: RowResult(
            note=outcome.notes.get(row.origin, ""),
            questions=[outcome.questions[row.origin]] if row.origin in outcome.questions else [],
            is_known=row.origin in known,
            similar_names=[text for text in row.values.values() if text in doubts],
        )
        for position, row in enumerate(rows)
    }

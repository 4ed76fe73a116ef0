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
from api.features.list_import.service import RowResult, SpreadsheetImport, SpreadsheetPlan, SpreadsheetSource
from suyton.adapters.spreadsheets.score_sheet_reading import CellError
from suyton.adapters.spreadsheets.spreadsheet_format import (
    Column,
    ParsedSpreadsheet,
    SpreadsheetEntry,
    SpreadsheetFormat,
)
from suyton.adapters.spreadsheets.user_mapping import SpreadsheetMapping
from suyton.domain.authority import Role
from suyton.domain.errors import NotAuthorised, Unknown
from suyton.domain.units.unit_procedure import UNIT_MANAGER_ROLES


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
    setup_import = SETUP_IMPORTS.get(kind)
    if setup_import is None or not setup_import.is_allowed(ctx):
        raise Unknown(noun="list_import", id=kind)
    return setup_import


def choose_url_after_import(ctx: ImportContext, kind: str) -> str:
    """Return the URL to go to after an import; after units, an administrator continues setup."""
    is_administrator = ctx.actor.scopes(Role.ADMINISTRATOR, ctx.now)
    return "/tasks" if kind == "units" and is_administrator else SETUP_IMPORTS[kind].next_page


def prepare_unit_or_staff_import(
    ctx: ImportContext, kind: str, source: SpreadsheetSource, mapping: SpreadsheetMapping
) -> SpreadsheetImport:
    """Prepare the import of a list of units or people. Raises NotAuthorised."""
    setup_import = SETUP_IMPORTS[kind]
    if not setup_import.is_allowed(ctx):
        raise NotAuthorised(act=f"enter_{kind}", roles=", ".join(setup_import.roles))

    def plan(spreadsheet: ParsedSpreadsheet) -> SpreadsheetPlan:
        rows = spreadsheet.rows
        faults: list[CellError] = []
        for row in rows:
            faults += row.faults
            faults += find_long_or_unprintable_cells(row)
        if source.is_given and not rows:
            faults.append(CellError("", "cell_fault.no_rows", {}))

        import_plan = ImportPlan(faults=faults)
        summary: Sequence[tuple[str, str]] = ()
        if rows and not faults:
            import_plan = setup_import.plan(ctx, spreadsheet)
            summary = list(summarize_steps_for_preview(ctx, import_plan))

        papers = (source.file,) if source.file else ()
        next_page = choose_url_after_import(ctx, kind)
        return SpreadsheetPlan(
            start=lambda key: run_import_steps(ctx, kind, key, import_plan.steps, papers, next_page),
            count_started=lambda key: count_done_steps(ctx, key),
            faults=import_plan.faults,
            summary=summary,
            hashes=[step.content_hash for step in import_plan.steps],
            warnings=import_plan.warnings,
            recipients=import_plan.recipients,
            similar_names=import_plan.doubts,
            results={} if faults else _describe_row_results(rows, import_plan),
        )

    spreadsheet_format = setup_import.build_format(ctx, mapping)
    return SpreadsheetImport(
        kind=kind,
        owner_id=ctx.province_id,
        source=source,
        mapping=mapping,
        spreadsheet_format=spreadsheet_format,
        plan=plan,
    )


def _describe_row_results(rows: Sequence[SpreadsheetEntry], import_plan: ImportPlan) -> dict[int, RowResult]:
    doubtful_names = {doubt.name for doubt in import_plan.doubts}
    known_origins = set(import_plan.known)
    return {
        position: RowResult(
            note=import_plan.notes.get(row.origin, ""),
            questions=[import_plan.questions[row.origin]] if row.origin in import_plan.questions else [],
            is_known=row.origin in known_origins,
            similar_names=[text for text in row.values.values() if text in doubtful_names],
        )
        for position, row in enumerate(rows)
    }

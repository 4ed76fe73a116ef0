"""The imports of units and of people, which set up a province. Repeating one adds only what is new."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass

from suyton.adapters.spreadsheets.scores.score_sheet_reading import CellError
from suyton.adapters.spreadsheets.spreadsheet_format import (
    Column,
    ParsedSpreadsheet,
    SpreadsheetEntry,
    SpreadsheetFormat,
)
from suyton.adapters.spreadsheets.user_mapping import SpreadsheetMapping
from suyton.domain.errors import NotAuthorised, Unknown
from suyton.domain.roles_and_permissions import Role
from suyton.domain.units.unit_procedure import UNIT_MANAGER_ROLES
from suyton.imports.context import ImportContext
from suyton.imports.importer import RowResult, SpreadsheetImport, SpreadsheetPlan, SpreadsheetSource
from suyton.imports.people import columns as people_columns
from suyton.imports.people.importer import list_vacant_office_template_rows, plan_people_import
from suyton.imports.plan import (
    ImportPlan,
    count_done_steps,
    find_long_or_unprintable_cells,
    run_import_steps,
    summarize_steps_for_preview,
)
from suyton.imports.units import columns as unit_columns
from suyton.imports.units.importer import list_unit_template_rows, plan_units_import


@dataclass(frozen=True)
class SetupImport:
    """A kind of import: its template, how its spreadsheets are read, and how they are planned."""

    list_template_columns: Callable[[ImportContext], list[Column]]
    list_template_rows: Callable[[ImportContext], Iterable[Mapping[str, str]]]
    build_format: Callable[[ImportContext, SpreadsheetMapping], SpreadsheetFormat]
    plan: Callable[[ImportContext, ParsedSpreadsheet], ImportPlan]
    roles: tuple[Role, ...]
    """The roles that may run the import."""
    next_url: str

    def is_allowed(self, ctx: ImportContext) -> bool:
        return any(ctx.actor.scopes(role, ctx.now) for role in self.roles)


SETUP_IMPORTS = {
    "units": SetupImport(
        list_template_columns=unit_columns.list_template_columns,
        list_template_rows=list_unit_template_rows,
        build_format=unit_columns.build_unit_spreadsheet_format,
        plan=plan_units_import,
        roles=UNIT_MANAGER_ROLES,
        next_url="/blocs",
    ),
    "people": SetupImport(
        list_template_columns=people_columns.list_template_columns,
        list_template_rows=list_vacant_office_template_rows,
        build_format=people_columns.build_staff_spreadsheet_format,
        plan=plan_people_import,
        roles=(Role.ADMINISTRATOR,),
        next_url="/people?only=waiting",
    ),
}


def get_permitted_import_type(ctx: ImportContext, import_kind: str) -> SetupImport:
    """Return a kind of import, or raise Unknown if there is none or the user may not run it."""
    setup_import = SETUP_IMPORTS.get(import_kind)
    if setup_import is None or not setup_import.is_allowed(ctx):
        raise Unknown(noun="list_import", id=import_kind)
    return setup_import


def choose_url_after_import(ctx: ImportContext, import_kind: str) -> str:
    """Return the URL to go to after an import; after units, an administrator continues setup."""
    is_administrator = ctx.actor.scopes(Role.ADMINISTRATOR, ctx.now)
    return "/tasks" if import_kind == "units" and is_administrator else SETUP_IMPORTS[import_kind].next_url


def prepare_unit_or_staff_import(
    ctx: ImportContext, import_kind: str, source: SpreadsheetSource, mapping: SpreadsheetMapping
) -> SpreadsheetImport:
    """Prepare the import of a list of units or people. Raises NotAuthorised."""
    setup_import = SETUP_IMPORTS[import_kind]
    if not setup_import.is_allowed(ctx):
        raise NotAuthorised(act=f"enter_{import_kind}", roles=", ".join(setup_import.roles))

    def plan(spreadsheet: ParsedSpreadsheet) -> SpreadsheetPlan:
        rows = spreadsheet.rows
        errors: list[CellError] = []
        for row in rows:
            errors += row.errors
            errors += find_long_or_unprintable_cells(row)
        if source.is_given and not rows:
            errors.append(CellError("", "cell_fault.no_rows", {}))

        import_plan = ImportPlan(errors=errors)
        summary: Sequence[tuple[str, str]] = ()
        if rows and not errors:
            import_plan = setup_import.plan(ctx, spreadsheet)
            summary = list(summarize_steps_for_preview(ctx, import_plan))

        files = (source.file,) if source.file else ()
        next_url = choose_url_after_import(ctx, import_kind)
        return SpreadsheetPlan(
            start=lambda key: run_import_steps(ctx, import_kind, key, import_plan.steps, files, next_url),
            count_started=lambda key: count_done_steps(ctx, key),
            errors=import_plan.errors,
            summary=summary,
            change_hashes=[step.content_hash for step in import_plan.steps],
            warnings=import_plan.warnings,
            recipient_counts=import_plan.recipient_counts,
            similar_names=import_plan.ambiguous_names,
            results={} if errors else _describe_row_results(rows, import_plan),
        )

    spreadsheet_format = setup_import.build_format(ctx, mapping)
    return SpreadsheetImport(
        kind=import_kind,
        owner_id=ctx.province_id,
        source=source,
        mapping=mapping,
        spreadsheet_format=spreadsheet_format,
        plan=plan,
    )


def _describe_row_results(rows: Sequence[SpreadsheetEntry], import_plan: ImportPlan) -> dict[int, RowResult]:
    doubtful_names = {ambiguous_name.name for ambiguous_name in import_plan.ambiguous_names}
    known_origins = set(import_plan.unchanged_origins)
    return {
        position: RowResult(
            note=import_plan.notes.get(row.origin, ""),
            questions=[import_plan.questions[row.origin]] if row.origin in import_plan.questions else [],
            is_known=row.origin in known_origins,
            similar_names=[text for text in row.values.values() if text in doubtful_names],
        )
        for position, row in enumerate(rows)
    }

"""Import of units and people from a spreadsheet, to set up a province in one go.

The whole file is validated and previewed before anything is imported. Uploading it again imports
only what is new.
"""

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass

from fastapi import HTTPException
from starlette.concurrency import run_in_threadpool
from starlette.responses import Response

from api.pages.base.bulk_acts import REFRESH_SECONDS
from api.pages.base.context import PageContext, SignedIn
from api.pages.base.form_handling import handle_submitted_form, store_files
from api.pages.base.forms import (
    PAPER_FIELD,
    AnyReceipt,
    ConfirmationNeeded,
    Form,
    FormError,
    Review,
)
from api.services.imports.context import ImportContext
from api.services.imports.import_steps import (
    AmbiguousName,
    ListOutcome,
    describe_import_steps,
    describe_skipped_rows,
    find_invalid_texts,
    group_cell_errors,
    run_import_steps,
)
from api.services.imports.people_import import (
    list_empty_offices,
    list_people_columns,
    plan_people_import,
)
from api.services.imports.unit_import import list_known_units, list_unit_columns, plan_units_import
from api.web.files import MEDIA_TYPE, as_file
from api.web.middleware.body_limit import takes_files
from api.web.routing import page_router
from suyton.adapters.spreadsheets import choice_lists
from suyton.adapters.spreadsheets.cells import FileUnusable
from suyton.adapters.spreadsheets.choice_lists import Column, FilledList, ListEntry
from suyton.adapters.spreadsheets.sheet_reading import CellError
from suyton.domain.authority import Role
from suyton.domain.documents import DocumentReference
from suyton.domain.many import ManyActs
from suyton.domain.units.changes import UNIT_MANAGER_ROLES
from suyton.wording import LANGUAGES

router = page_router("/lists")


@dataclass(frozen=True)
class ImportKind:
    """A kind of import: its columns, the template's prefilled rows and its planning function."""

    columns: Callable[..., list[Column]]
    known: Callable[[ImportContext], Iterable[Mapping[str, str]]]
    plan: Callable[[ImportContext, Sequence[ListEntry], Mapping[str, str]], ListOutcome]
    keepers: tuple[Role, ...]
    """The roles that may run the import."""
    then: str


IMPORT_KINDS = {
    "units": ImportKind(
        list_unit_columns, list_known_units, plan_units_import, UNIT_MANAGER_ROLES, "/blocs"
    ),
    "people": ImportKind(
        *(list_people_columns, list_empty_offices, plan_people_import),
        (Role.ADMINISTRATOR,),
        "/people?only=waiting",
    ),
}


def _require_import_kind(ctx: PageContext, what: str) -> ImportKind:
    listing = IMPORT_KINDS.get(what)
    if listing is None or not any(ctx.actor.scopes(one, ctx.now) for one in listing.keepers):
        raise HTTPException(404)
    return listing


@router.get("/{what}.xlsx")
def download_list_template(what: str, ctx: SignedIn) -> Response:
    """Download the import template, prefilled with the existing data."""
    listing = _require_import_kind(ctx, what)
    written = choice_lists.write(
        (ctx.say("list.title"), ctx.say("list.choices")),
        ctx.term("entry_list_how", what),
        listing.columns(ctx.importer, ctx.language),
        listing.known(ctx.importer),
    )
    return as_file(written, MEDIA_TYPE, f"{what}.xlsx")


@router.get("/{what}")
def show_list_upload(what: str, ctx: SignedIn) -> Response:
    """Show the upload form of an import."""
    return _page(ctx, what)


def _page(
    ctx: PageContext,
    what: str,
    faults: Sequence[CellError] = (),
    doubts: Sequence[AmbiguousName] = (),
) -> Response:
    messages = group_cell_errors(ctx, faults)
    back = _require_import_kind(ctx, what).then
    return ctx.page("province/list.html", what=what, back=back, faults=messages, doubts=doubts)


@router.post("/{what}")
@takes_files
async def enter_list(what: str, ctx: SignedIn) -> Response:
    """Import the new rows after a preview; if any row has an error, list all and import nothing."""
    listing = _require_import_kind(ctx, what)
    outcome = ListOutcome()

    def plan(papers: Sequence[DocumentReference], form: Form) -> None:
        nonlocal outcome
        if not papers:
            raise FormError("file_missing", f"{PAPER_FIELD}{what}_list")
        try:
            with ctx.container.file_access.opened(ctx.actor, papers[0].sha256, ctx.now) as content:
                filled = choice_lists.read_list(content, listing.columns(ctx.importer, *LANGUAGES))
        except FileUnusable as error:
            outcome.faults.append(CellError("", f"cell_fault.{error.code}", error.facts))
        else:
            outcome.faults += _check_cells(filled)
            if not outcome.faults:
                outcome = listing.plan(ctx.importer, filled.rows, form.starting("alike:"))
            # Ask about similar names first: the answers may resolve what looks like an error.
            hashes = [step.content_hash for step in outcome.steps]
            is_unseen = form.asks_for_review or not form.confirms(hashes)
            if outcome.doubts or (is_unseen and not outcome.faults):
                summary = (
                    *describe_import_steps(ctx.importer, outcome),
                    *describe_skipped_rows(ctx, filled.passed),
                )
                raise ConfirmationNeeded(Review(summary, "province/list_review.html", hashes))
        if outcome.faults:
            raise FormError("list_faulty", count=str(len(outcome.faults)))

    async def submit(form: Form) -> AnyReceipt | ManyActs | None:
        papers = await store_files(ctx, form)
        await run_in_threadpool(plan, papers, form)
        return await run_import_steps(
            ctx.importer, what, form.key, outcome.steps, papers, _next_page(ctx, what)
        )

    def then(done: object) -> str:
        return f"/lists/{what}/{done.id}" if isinstance(done, ManyActs) else _next_page(ctx, what)

    return await handle_submitted_form(
        ctx,
        submit,
        then=then,
        again=lambda: _page(ctx, what, outcome.faults, outcome.doubts),
    )


def _next_page(ctx: PageContext, what: str) -> str:
    """Return the URL to go to after an import; after units, an administrator continues setup."""
    admin_scopes = ctx.actor.scopes(Role.ADMINISTRATOR, ctx.now)
    return "/tasks" if what == "units" and admin_scopes else IMPORT_KINDS[what].then


@router.get("/{what}/{many_id}")
def show_list_progress(what: str, many_id: str, ctx: SignedIn) -> Response:
    """Show a background import's progress, reloading until it ends; redirect on success."""
    _require_import_kind(ctx, what)
    many = ctx.container.database.personal.find_many_acts(ctx.actor.account_id, many_id)
    if not (many.left or many.refused):
        return ctx.go_on(many.back)
    under_way = many.is_under_way(ctx.now)
    return ctx.page(
        "province/list_progress.html",
        what=what,
        many=many,
        under_way=under_way,
        refresh=REFRESH_SECONDS if under_way else 0,
    )


def _check_cells(filled: FilledList) -> Iterable[CellError]:
    """Yield an error for each cell that is unreadable or fails text validation."""
    for row in filled.rows:
        yield from row.faults
        yield from find_invalid_texts(row)

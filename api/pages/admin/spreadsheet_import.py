"""Import of units and people from a spreadsheet, to set up a province in one go.

The whole file is validated and previewed before anything is imported. Uploading it again imports
only what is new.
"""

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime

from fastapi import HTTPException
from starlette.concurrency import run_in_threadpool
from starlette.responses import Response

from api.pages.admin.people_import import list_empty_offices, list_people_columns, plan_people_import
from api.pages.admin.unit_import import list_known_units, list_unit_columns, plan_units_import
from api.pages.base.bulk_acts import REFRESH_SECONDS, derive_bulk_act_id
from api.pages.base.context import PageContext, SignedIn
from api.pages.base.form_handling import handle_submitted_form, store_uploaded_files
from api.pages.base.forms import PAPER_FIELD_PREFIX, AnyReceipt, ConfirmationNeeded, Form, FormError, Review
from api.pages.base.import_steps import (
    AmbiguousName,
    ListOutcome,
    ListStep,
    describe_import_steps,
    describe_skipped_rows,
    group_cell_errors,
)
from api.pages.nominations.proposal_import import check_text
from api.web.files import XLSX_MEDIA_TYPE, build_file_response
from api.web.middleware.body_limit import accepts_uploads
from api.web.routing import create_page_router
from suyton.adapters.spreadsheets import choice_lists
from suyton.adapters.spreadsheets.cells import FileUnusable
from suyton.adapters.spreadsheets.choice_lists import Column, FilledList, ListEntry
from suyton.adapters.spreadsheets.sheet_reading import CellError
from suyton.domain import person
from suyton.domain.authority import Role
from suyton.domain.bulk_acts import BulkAct
from suyton.domain.documents import DocumentReference
from suyton.domain.units.changes import UNIT_MANAGER_ROLES
from suyton.wording import LANGUAGES

router = create_page_router("/lists")

MAX_FOREGROUND_IMPORT = 100
"""An import with more new items than this runs in the background."""


@dataclass(frozen=True)
class ImportKind:
    """A kind of import: its columns, the template's prefilled rows and its planning function."""

    columns: Callable[..., list[Column]]
    known: Callable[[PageContext], Iterable[Mapping[str, str]]]
    plan: Callable[[PageContext, Sequence[ListEntry], Form], ListOutcome]
    keepers: tuple[Role, ...]
    """The roles that may run the import."""
    then: str


IMPORT_KINDS = {
    "units": ImportKind(list_unit_columns, list_known_units, plan_units_import, UNIT_MANAGER_ROLES, "/blocs"),
    "people": ImportKind(
        *(list_people_columns, list_empty_offices, plan_people_import), (Role.ADMINISTRATOR,), "/people?only=waiting"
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
        ctx.get_label("entry_list_how", what),
        listing.columns(ctx, ctx.language),
        listing.known(ctx),
    )
    return build_file_response(written, XLSX_MEDIA_TYPE, f"{what}.xlsx")


@router.get("/{what}")
def show_list_upload(what: str, ctx: SignedIn) -> Response:
    """Show the upload form of an import."""
    return _page(ctx, what)


def _page(
    ctx: PageContext, what: str, faults: Sequence[CellError] = (), doubts: Sequence[AmbiguousName] = ()
) -> Response:
    messages = group_cell_errors(ctx, faults)
    back = _require_import_kind(ctx, what).then
    return ctx.render_page("province/list.html", what=what, back=back, faults=messages, doubts=doubts)


@router.post("/{what}")
@accepts_uploads
async def enter_list(what: str, ctx: SignedIn) -> Response:
    """Import the new rows after a preview; if any row has an error, list all and import nothing."""
    listing = _require_import_kind(ctx, what)
    outcome = ListOutcome()

    def plan(papers: Sequence[DocumentReference], form: Form) -> None:
        nonlocal outcome
        if not papers:
            raise FormError("file_missing", f"{PAPER_FIELD_PREFIX}{what}_list")
        try:
            with ctx.container.file_access.open_file_for_user(ctx.actor, papers[0].sha256, ctx.now) as content:
                filled = choice_lists.read_list(content, listing.columns(ctx, *LANGUAGES))
        except FileUnusable as error:
            outcome.faults.append(CellError("", f"cell_fault.{error.code}", error.facts))
        else:
            outcome.faults += _check_cells(filled)
            if not outcome.faults:
                outcome = listing.plan(ctx, filled.rows, form)
            # Ask about similar names first: the answers may resolve what looks like an error.
            hashes = [step.content_hash for step in outcome.steps]
            is_unseen = form.asks_for_review or not form.were_steps_previewed(hashes)
            if outcome.doubts or (is_unseen and not outcome.faults):
                summary = (*describe_import_steps(ctx, outcome), *describe_skipped_rows(ctx, filled.passed))
                raise ConfirmationNeeded(Review(summary, "province/list_review.html", hashes))
        if outcome.faults:
            raise FormError("list_faulty", count=str(len(outcome.faults)))

    async def submit(form: Form) -> AnyReceipt | BulkAct | None:
        papers = await store_uploaded_files(ctx, form)
        await run_in_threadpool(plan, papers, form)
        return await _run_import_steps(ctx, what, form.idempotency_key, outcome.steps, papers)

    def then(done: object) -> str:
        return f"/lists/{what}/{done.id}" if isinstance(done, BulkAct) else _next_page(ctx, what)

    return await handle_submitted_form(
        ctx, submit, redirect_to=then, render_form=lambda: _page(ctx, what, outcome.faults, outcome.doubts)
    )


def _next_page(ctx: PageContext, what: str) -> str:
    """Return the URL to go to after an import; after units, an administrator continues setup."""
    admin_scopes = ctx.actor.scopes(Role.ADMINISTRATOR, ctx.now)
    return "/tasks" if what == "units" and admin_scopes else IMPORT_KINDS[what].then


async def _run_import_steps(
    ctx: PageContext, what: str, key: str, steps: Sequence[ListStep], papers: tuple[DocumentReference, ...]
) -> AnyReceipt | BulkAct | None:
    """Run the import steps in order, in the background if there are many."""
    if sum(len(step.whom) for step in steps) <= MAX_FOREGROUND_IMPORT:
        receipts = [await step.take(key) for step in steps]
        return receipts[-1] if receipts else None
    if what == "people":  # a background task cannot ask for the passkey
        person.PROCEDURE.check_proved(ctx.actor)
    names = {str(nth): step.whom[0] for nth, step in enumerate(steps)}
    many = BulkAct(
        id=derive_bulk_act_id(ctx, key),
        account_id=ctx.actor.account_id,
        act=f"enter_{what}",
        case_ids=tuple(names),
        back=_next_page(ctx, what),
        beat_at=datetime.now(UTC),
        names=names,
        papers=papers,
    )
    await ctx.container.many_acts.start_bulk_act(many, lambda nth, _: steps[int(nth)].take(key), concurrency=1)
    return many


@router.get("/{what}/{many_id}")
def show_list_progress(what: str, many_id: str, ctx: SignedIn) -> Response:
    """Show a background import's progress, reloading until it ends; redirect on success."""
    _require_import_kind(ctx, what)
    many = ctx.container.database.personal.get_bulk_act(ctx.actor.account_id, many_id)
    if not (many.pending_case_ids or many.refused_case_ids):
        return ctx.redirect_with_receipt(many.back)
    under_way = many.is_running(ctx.now)
    return ctx.render_page(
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
        for column, text in row.values.items():
            try:
                check_text(column, text)
            except FormError as error:
                yield row.fault(column, f"fault.{error.code}", **error.facts)

"""Pages that show which units, or people of a unit, have not been honoured recently."""

from collections.abc import Iterable

from fastapi import APIRouter
from starlette.responses import Response

from api.pages.base.context import PageContext
from api.pages.base.dependencies import SignedIn
from api.pages.base.exports import FileKind, export_rows_as_file
from api.web.route_classes import SnapshotRoute
from suyton.adapters.spreadsheets.cells import Value
from suyton.domain.record.honours_by_year import YearsHonoured
from suyton.domain.roles_and_permissions import Role
from suyton.services.features.reports.honours import HonourIndex

router = APIRouter(prefix="/honours", route_class=SnapshotRoute)

YEARS_SHOWN = 4
PAGE_SIZE = 100


@router.get("")
def list_honours_by_year(
    ctx: SignedIn, award_id: str = "", since: int = 0, unit_id: str = "", cursor: str = ""
) -> Response:
    """List awards by year, starting with those who have had none since the year `since`."""
    years = range(ctx.year - YEARS_SHOWN + 1, ctx.year + 1)
    since = since or years.start
    honour_index = _build_honour_index(ctx, award_id, unit_id)
    page = honour_index.read_page(cursor, PAGE_SIZE)

    ids_without_recent_award = (
        record_id for record_id, last_year in honour_index.last_years_by_record_id.items() if last_year < since
    )
    unhonoured_ids = set(filter(ctx.name_lookup.is_unit_active, ids_without_recent_award))
    return ctx.render_page(
        "features/reports/honours.html",
        unhonoured_recipients=[
            subject_honours for subject_honours in page.items if subject_honours.record.subject_id in unhonoured_ids
        ],
        honoured_recipients=[
            subject_honours for subject_honours in page.items if subject_honours.record.subject_id not in unhonoured_ids
        ],
        unhonoured_count=len(unhonoured_ids),
        honoured_count=len(honour_index.last_years_by_record_id) - len(unhonoured_ids),
        next_cursor=page.next_cursor,
        years=years,
        since_year=since,
        may_import=bool(ctx.actor.scopes(Role.STANDING_OFFICER, ctx.now)),
        award_id=award_id,
        unit_id=unit_id,
    )


@router.get(".{kind}")
def export_honours(kind: FileKind, ctx: SignedIn, award_id: str = "", unit_id: str = "") -> Response:
    honours = _build_honour_index(ctx, award_id, unit_id).read_page().items
    years = sorted({year for subject_honours in honours for year in subject_honours.award_ids_by_year})
    rows = (_build_awards_by_year_row(ctx, subject_honours, years) for subject_honours in honours)
    return export_rows_as_file(ctx, kind, "khen-thuong-theo-nam", ("honoured", "unit", *map(str, years)), rows)


def _build_awards_by_year_row(
    ctx: PageContext, subject_honours: YearsHonoured, years: Iterable[int]
) -> tuple[Value, ...]:
    subject = subject_honours.record
    subject_name = ctx.name_lookup.unit_names_by_id.get(subject.subject_id, subject.name_with_workplace)
    unit_name = ctx.name_lookup.get_unit_name(subject.unit_id)

    def format_award(year: int, award_id: str) -> str:
        name = ctx.get_label("award", award_id)
        file_hash = subject_honours.import_hashes_by_year.get(year, {}).get(award_id)
        return f"{name} ({ctx.say('page.history_import.mark', hash=file_hash[:8])})" if file_hash else name

    year_cells = []
    for year in years:
        award_ids = subject_honours.award_ids_by_year.get(year, ())
        year_cells.append("; ".join(format_award(year, award_id) for award_id in award_ids))
    return (subject_name, unit_name, *year_cells)


def _build_honour_index(ctx: PageContext, award_id: str, unit_id: str) -> HonourIndex:
    database = ctx.container.database
    rulebooks = ctx.container.rulebooks
    return HonourIndex(
        database=database,
        rulebooks=rulebooks,
        visibility=ctx.visibility,
        actor=ctx.actor,
        award_id=award_id,
        unit_id=unit_id,
        at=ctx.now,
    )

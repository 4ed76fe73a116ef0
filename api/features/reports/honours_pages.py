"""Pages that show which units, or people of a unit, have not been honoured recently."""

from collections.abc import Iterable

from fastapi import APIRouter
from starlette.responses import Response

from api.features.reports.honours_service import HonourIndex
from api.pages.base.context import PageContext, SignedIn
from api.pages.base.exports import FileKind, export_rows_as_file
from api.web.routing import SnapshotRoute
from suyton.adapters.spreadsheets.cells import Value
from suyton.domain.authority import Role
from suyton.domain.record.honoured import YearsHonoured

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
    listed = _build_honour_index(ctx, award_id, unit_id)
    page = listed.read_page(cursor, PAGE_SIZE)
    waiting = (id_ for id_, last_year in listed.last_years.items() if last_year < since)
    lacking = set(filter(ctx.name_lookup.is_unit_active, waiting))
    return ctx.render_page(
        "features/reports/honours.html",
        lacking=[one for one in page.items if one.subject.subject_id in lacking],
        others=[one for one in page.items if one.subject.subject_id not in lacking],
        lacking_count=len(lacking),
        others_count=len(listed.last_years) - len(lacking),
        next_cursor=page.next_cursor,
        years=years,
        since=since,
        may_import=bool(ctx.actor.scopes(Role.STANDING_OFFICER, ctx.now)),
        award_id=award_id,
        unit_id=unit_id,
    )


@router.get(".{kind}")
def export_honours(kind: FileKind, ctx: SignedIn, award_id: str = "", unit_id: str = "") -> Response:
    found = _build_honour_index(ctx, award_id, unit_id).read_page().items
    years = sorted({year for one in found for year in one.awards})
    rows = (_build_awards_by_year_row(ctx, one, years) for one in found)
    return export_rows_as_file(ctx, kind, "khen-thuong-theo-nam", ("honoured", "unit", *map(str, years)), rows)


def _build_awards_by_year_row(ctx: PageContext, honoured: YearsHonoured, years: Iterable[int]) -> tuple[Value, ...]:
    subject = honoured.subject
    who = (
        ctx.name_lookup.unit_names_by_id.get(subject.subject_id, subject.name_with_workplace),
        ctx.name_lookup.get_unit_name(subject.unit_id),
    )

    def format_award(year: int, award_id: str) -> str:
        name = ctx.get_label("award", award_id)
        file_hash = honoured.imported_from.get(year, {}).get(award_id)
        return f"{name} ({ctx.say('page.history_import.mark', hash=file_hash[:8])})" if file_hash else name

    return (*who, *("; ".join(format_award(year, id_) for id_ in honoured.awards.get(year, ())) for year in years))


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

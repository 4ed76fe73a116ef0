"""Pages that show which units, or people of a unit, have not been honoured recently."""

from collections.abc import Iterable

from starlette.responses import Response

from api.pages.base.context import PageContext, SignedIn
from api.pages.base.exports import FileKind, export_rows
from api.services.queries.honours import find_honoured
from api.web.routing import page_router
from suyton.adapters.spreadsheets.sheet_writing import Value
from suyton.domain.record.honoured import YearsHonoured

router = page_router("/honours")

YEARS_SHOWN = 4


@router.get("")
def list_honours(ctx: SignedIn, award_id: str = "", since: int = 0, unit_id: str = "") -> Response:
    """List awards by year, starting with those who have had none since the year `since`."""
    years = range(ctx.year - YEARS_SHOWN + 1, ctx.year + 1)
    since = since or years.start
    found = _find(ctx, award_id, unit_id)
    waiting = {one.subject.subject_id for one in found if one.last < since}
    lacking = set(filter(ctx.names.is_active, waiting))
    return ctx.page(
        "record/honours.html",
        lacking=[one for one in found if one.subject.subject_id in lacking],
        others=[one for one in found if one.subject.subject_id not in lacking],
        years=years,
        since=since,
        award_id=award_id,
        unit_id=unit_id,
    )


@router.get(".{kind}")
def export_honours(kind: FileKind, ctx: SignedIn, award_id: str = "", unit_id: str = "") -> Response:
    """Export the same list as a file, with every year in which anybody was honoured."""
    found = _find(ctx, award_id, unit_id)
    years = sorted({year for one in found for year in one.awards})
    rows = (_row(ctx, one, years) for one in found)
    return export_rows(ctx, kind, "khen-thuong-theo-nam", ("honoured", "unit", *map(str, years)), rows)


def _row(ctx: PageContext, one: YearsHonoured, years: Iterable[int]) -> tuple[Value, ...]:
    subject = one.subject
    who = ctx.names.units.get(subject.subject_id, subject.name), ctx.names.unit(subject.unit_id)
    by_year = (one.awards.get(year, ()) for year in years)
    return (*who, *("; ".join(ctx.term("award", id_) for id_ in ids) for ids in by_year))


def _find(ctx: PageContext, award_id: str, unit_id: str) -> list[YearsHonoured]:
    return find_honoured(ctx.container.database, ctx.visibility, ctx.actor, award_id, unit_id, ctx.now)

"""Pages that show which units, or people of a unit, have not been honoured recently."""

from collections.abc import Iterable

from starlette.responses import Response

from api.pages.base.context import Desk, SignedIn
from api.pages.base.exports import FileKind, as_file
from api.services.queries.honours import find_honoured
from api.web.routing import page_router
from suyton.adapters.spreadsheets.sheet_writing import Value
from suyton.domain.record.honoured import YearsHonoured

router = page_router("/honours")

YEARS_SHOWN = 4


@router.get("")
def list_honours(desk: SignedIn, award_id: str = "", since: int = 0, unit_id: str = "") -> Response:
    """List awards by year, starting with those who have had none since the year `since`."""
    years = range(desk.year - YEARS_SHOWN + 1, desk.year + 1)
    since = since or years.start
    found = _find(desk, award_id, unit_id)
    waiting = {one.subject.subject_id for one in found if one.last < since}
    lacking = set(filter(desk.names.is_active, waiting))
    return desk.page(
        "record/honours.html",
        lacking=[one for one in found if one.subject.subject_id in lacking],
        others=[one for one in found if one.subject.subject_id not in lacking],
        years=years,
        since=since,
        award_id=award_id,
        unit_id=unit_id,
    )


@router.get(".{kind}")
def export_honours(
    kind: FileKind, desk: SignedIn, award_id: str = "", unit_id: str = ""
) -> Response:
    """Export the same list as a file, with every year in which anybody was honoured."""
    found = _find(desk, award_id, unit_id)
    years = sorted({year for one in found for year in one.awards})
    rows = (_row(desk, one, years) for one in found)
    return as_file(desk, kind, "khen-thuong-theo-nam", ("honoured", "unit", *map(str, years)), rows)


def _row(desk: Desk, one: YearsHonoured, years: Iterable[int]) -> tuple[Value, ...]:
    subject = one.subject
    who = desk.names.units.get(subject.subject_id, subject.name), desk.names.unit(subject.unit_id)
    by_year = (one.awards.get(year, ()) for year in years)
    return (*who, *("; ".join(desk.term("award", id_) for id_ in ids) for ids in by_year))


def _find(desk: Desk, award_id: str, unit_id: str) -> list[YearsHonoured]:
    return find_honoured(desk.parts.database, desk.sight, desk.actor, award_id, unit_id, desk.now)

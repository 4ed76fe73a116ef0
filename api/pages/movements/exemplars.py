"""The public pages of exemplars."""

from collections import Counter
from dataclasses import replace

from starlette.responses import Response

from api.pages.base.context import AnyDesk, Desk, SignedIn
from api.pages.base.exports import FileKind, as_file
from api.pages.base.formatting import in_alphabet
from api.pages.base.forms import year_of
from api.pages.movements.exemplar_work import list_takers
from api.services.visibility import may_read
from api.web.auth.identity import address_of
from api.web.exemplars import find_exemplar, list_shown_exemplars, send_method_file
from api.web.routing import page_router
from suyton.domain.exemplar.showing import ExemplarFilter, show_exemplar

router = page_router("/exemplars")


def _read_filter(desk: Desk) -> ExemplarFilter:
    params = {name: desk.asked.get(name, "") for name in ("sector", "unit_id", "province_id", "q")}
    return ExemplarFilter(year=year_of(desk.asked.get("year", "")), **params)


def _count_visit(desk: Desk) -> None:
    if not desk.is_signed_in:
        desk.parts.public_limits.questions.take(address_of(desk.request))


@router.get("")
def list_exemplars(desk: AnyDesk) -> Response:
    """List published exemplars, filtered by sector, year, unit and search text."""
    _count_visit(desk)
    every, filters = list_shown_exemplars(desk.parts), _read_filter(desk)
    return desk.page(
        "exemplar/list.html",
        wanted=filters,
        models=filters.choose(every),
        sectors=Counter(one.sector for one in replace(filters, sector="").choose(every)),
        years=sorted({one.award.year for one in every}, reverse=True),
        units=in_alphabet({(one.unit_id, one.unit_name) for one in every}),
    )


COLUMNS = ("exemplar", "sector", "unit", "year", "number", "taken_up", "carried_through")


@router.get(".{kind}")
def export_exemplars(kind: FileKind, desk: SignedIn) -> Response:
    """Export the filtered exemplars as a file."""
    rows = (
        (
            *(one.title, desk.term("sector", one.sector), one.unit_name),
            *(one.award.year, one.award.decision_number, len(one.uptakes)),
            sum(uptake.reached is not None for uptake in one.uptakes),
        )
        for one in _read_filter(desk).choose(list_shown_exemplars(desk.parts))
    )
    return as_file(desk, kind, "dien-hinh", COLUMNS, rows)


@router.get("/{exemplar_id}")
def show_exemplar_page(exemplar_id: str, desk: AnyDesk) -> Response:
    """Show an exemplar; its unit and the central offices can preview it before publication."""
    _count_visit(desk)
    model = find_exemplar(desk.parts, exemplar_id, desk.sight)
    desk.seen = 0  # public readers do not follow changes to the exemplar
    return desk.page(
        "exemplar/page.html",
        model=show_exemplar(model, desk.names.unit),
        stage=model.stage,
        is_own=may_read(desk.sight, model.unit_id),
        may_take_up=model.is_public and (not desk.is_signed_in or list_takers(desk, model)),
    )


@router.get("/{exemplar_id}/papers/{sha256}")
def download_method_file(exemplar_id: str, sha256: str, desk: AnyDesk) -> Response:
    """Download an image or document attached to an exemplar."""
    desk.parts.public_limits.tiles.take(desk.actor.account_id or address_of(desk.request))
    return send_method_file(desk.parts, find_exemplar(desk.parts, exemplar_id, desk.sight), sha256)

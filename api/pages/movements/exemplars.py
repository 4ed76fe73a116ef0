"""The public pages of exemplars."""

from collections import Counter
from dataclasses import replace

from starlette.responses import Response

from api.pages.base.context import AnyContext, PageContext, SignedIn
from api.pages.base.exports import FileKind, export_rows
from api.pages.base.formatting import sort_options_by_name
from api.pages.base.forms import parse_year
from api.pages.movements.exemplar_work import list_adopting_units
from api.services.visibility import may_read
from api.web.auth.identity import address_of
from api.web.exemplars import find_exemplar, list_shown_exemplars, send_method_file
from api.web.routing import page_router
from suyton.domain.exemplar.showing import ExemplarFilter, show_exemplar

router = page_router("/exemplars")


def _read_filter(ctx: PageContext) -> ExemplarFilter:
    params = {name: ctx.asked.get(name, "") for name in ("sector", "unit_id", "province_id", "q")}
    return ExemplarFilter(year=parse_year(ctx.asked.get("year", "")), **params)


def _rate_limit_anonymous(ctx: PageContext) -> None:
    if not ctx.is_signed_in:
        ctx.container.public_limits.questions.take(address_of(ctx.request))


@router.get("")
def list_exemplars(ctx: AnyContext) -> Response:
    """List published exemplars, filtered by sector, year, unit and search text."""
    _rate_limit_anonymous(ctx)
    every, filters = list_shown_exemplars(ctx.container), _read_filter(ctx)
    return ctx.page(
        "exemplar/list.html",
        wanted=filters,
        models=filters.choose(every),
        sectors=Counter(one.sector for one in replace(filters, sector="").choose(every)),
        years=sorted({one.award.year for one in every}, reverse=True),
        units=sort_options_by_name({(one.unit_id, one.unit_name) for one in every}),
    )


COLUMNS = ("exemplar", "sector", "unit", "year", "number", "taken_up", "carried_through")


@router.get(".{kind}")
def export_exemplars(kind: FileKind, ctx: SignedIn) -> Response:
    """Export the filtered exemplars as a file."""
    rows = (
        (
            *(one.title, ctx.term("sector", one.sector), one.unit_name),
            *(one.award.year, one.award.decision_number, len(one.uptakes)),
            sum(uptake.reached is not None for uptake in one.uptakes),
        )
        for one in _read_filter(ctx).choose(list_shown_exemplars(ctx.container))
    )
    return export_rows(ctx, kind, "dien-hinh", COLUMNS, rows)


@router.get("/{exemplar_id}")
def show_exemplar_page(exemplar_id: str, ctx: AnyContext) -> Response:
    """Show an exemplar; its unit and the central offices can preview it before publication."""
    _rate_limit_anonymous(ctx)
    model = find_exemplar(ctx.container, exemplar_id, ctx.visibility)
    ctx.seen = 0  # public readers do not follow changes to the exemplar
    return ctx.page(
        "exemplar/page.html",
        model=show_exemplar(model, ctx.names.unit),
        stage=model.stage,
        is_own=may_read(ctx.visibility, model.unit_id),
        may_take_up=model.is_public and (not ctx.is_signed_in or list_adopting_units(ctx, model)),
    )


@router.get("/{exemplar_id}/papers/{sha256}")
def download_method_file(exemplar_id: str, sha256: str, ctx: AnyContext) -> Response:
    """Download an image or document attached to an exemplar."""
    ctx.container.public_limits.tiles.take(ctx.actor.account_id or address_of(ctx.request))
    return send_method_file(ctx.container, find_exemplar(ctx.container, exemplar_id, ctx.visibility), sha256)

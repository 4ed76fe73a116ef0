"""Pages for creating, writing and publishing exemplars, and for adopting them in other units."""

from functools import partial
from itertools import count, islice

from starlette.responses import Response

from api.pages.base.act_forms import (
    ActForm,
    FileField,
    Offer,
    Offers,
    build_form,
    build_forms,
    do_act,
    read_act,
    takes_papers_of,
)
from api.pages.base.context import PageContext, SignedIn
from api.pages.base.form_handling import form_route
from api.pages.base.forms import AnyReceipt, Form, parse_year
from api.services.visibility import check_visible, find_visible_nomination, may_read
from api.web.exemplars import find_exemplar, list_own_exemplars, with_own_uptakes
from api.web.routing import page_router
from suyton.adapters.persistence.audit_queries import HistoryFilter
from suyton.domain.authority import Role
from suyton.domain.errors import ConsentWithdrawn
from suyton.domain.exemplar import requests as of_exemplar
from suyton.domain.exemplar.exemplar import (
    PROCEDURE,
    Exemplar,
    ExemplarAct,
    ExemplarStage,
    UptakeStanding,
)
from suyton.domain.exemplar.showing import show_exemplar

router = page_router("/exemplars")

ADOPTER_REQUESTS = (
    of_exemplar.ReportUptake,
    of_exemplar.TakeUpExemplar,
    of_exemplar.GiveUpExemplar,
)
AUTHOR_REQUESTS = tuple(one for one in of_exemplar.REQUESTS if one not in ADOPTER_REQUESTS)
NEW_FILES = 3
"""How many files can be added each time that an exemplar is saved."""


# --- creating -------------------------------------------------------------------------------------


@router.get("/new")
def list_exemplar_work(ctx: SignedIn) -> Response:
    """List the user's exemplars and suggestions; with a nomination, show the form to create one."""
    nomination_id = ctx.given("nomination_id")
    own, years = (
        list_own_exemplars(ctx.container, ctx.visibility),
        ctx.records.years(ctx.visibility),
    )
    for one in own:
        if one.nomination_id == nomination_id and one.stage is not ExemplarStage.AWARD_LOST:
            return ctx.go_on(f"/exemplars/{one.id}/edit")
    year = parse_year(ctx.asked.get("year", "")) or min(ctx.year, max(years, default=ctx.year))
    may_open = bool(ctx.actor.scopes(Role.STANDING_OFFICER, ctx.now))
    case = (
        find_visible_nomination(ctx.records, ctx.visibility, nomination_id)
        if nomination_id
        else None
    )
    offer = Offer(defaults={"nomination_id": nomination_id}, hidden=["nomination_id"])
    return ctx.page(
        "exemplar/work.html",
        own=own,
        year=year,
        years=years,
        suggestions=ctx.container.database.exemplars.suggestions(year, ctx.visibility),
        may_open=may_open,
        case=case,
        opening=build_form(ctx, of_exemplar.OpenExemplar, offer) if case and may_open else None,
    )


@router.post("/new/acts/open_exemplar")
@form_route(list_exemplar_work)
async def open_exemplar(ctx: SignedIn, form: Form) -> AnyReceipt:
    """Create an exemplar from an awarded nomination."""
    request = read_act(form, of_exemplar.OpenExemplar, ctx.actor)
    return await ctx.container.acts.exemplars.create_exemplar(ctx.actor, form.key, request)


# --- writing and publishing -----------------------------------------------------------------------


@router.get("/{exemplar_id}/edit")
def edit_exemplar(exemplar_id: str, ctx: SignedIn) -> Response:
    """Show the exemplar's editor to its unit and the standing body."""
    whole = ctx.records.exemplar(exemplar_id)
    check_visible(may_read(ctx.visibility, whole.unit_id), "exemplar", exemplar_id)
    model = with_own_uptakes(whole, ctx.visibility)
    acts = PROCEDURE.open_acts(
        model.stage, ctx.actor, of_exemplar.scopes(model, model.unit_id), ctx.now
    )
    writing = next((one for one in acts if one in {ExemplarAct.WRITE, ExemplarAct.CORRECT}), "")
    refusal = ctx.refusal
    papers = refusal.papers if refusal and refusal.form.act == writing else model.method.papers
    slots = (f"method_paper_{nth}" for nth in count(1))
    ctx.place = f"/exemplars/{model.id}/edit"
    lines = ctx.records.history(HistoryFilter(chain=model.chain, visible_to=ctx.visibility))
    return ctx.page(
        "exemplar/edit.html",
        model=model,
        seen=show_exemplar(whole, ctx.names.unit),
        summary=ctx.records.nomination(model.nomination_id).summary,
        writing=writing,
        papers=papers,
        slots=[*islice((one for one in slots if all(one != it.kind for it in papers)), NEW_FILES)],
        forms=_build_author_forms(ctx, model, acts),
        awaited={one.act for one in ctx.tasks_near(model.chain) if one.subject == model.chain},
        entries=lines.items[::-1],
    )


def _build_author_forms(
    ctx: PageContext, model: Exemplar, acts: tuple[ExemplarAct, ...]
) -> list[ActForm]:
    """Build the editor's forms, except the one for the text, which has its own."""
    reported = (unit_id for unit_id, one in model.uptakes.items() if one.reached is not None)
    consenting = [(one.name, one.name) for one in model.people if one.consents]
    lacking = [(name, name) for name in model.without_consent]
    withdrawn = [(name, name) for name in model.withdrawn if model.is_public]
    warning = ConsentWithdrawn(names="; ".join(model.withdrawn))
    offers: Offers = {
        of_exemplar.PublishExemplar: Offer(
            defaults={"revision": model.revision},
            hidden=["revision"] if model.withdrawn else ["revision", "remark"],
            required={"remark": bool(model.withdrawn)},
            lead=[ctx.refused(warning)] if model.withdrawn else (),
        ),
        of_exemplar.RecordConsent: Offer(
            {"person": lacking}, papers=[FileField("consent", needed=True)]
        ),
        of_exemplar.WithdrawConsent: Offer({"person": [*consenting, *withdrawn]}),
        of_exemplar.ConfirmUptake: Offer({"unit_id": ctx.names.to_choose(reported)}),
        of_exemplar.ForgetExemplar: Offer(is_grave=True),
    }
    without = {
        of_exemplar.WriteExemplar,
        of_exemplar.CorrectExemplar,
        *([of_exemplar.PublishExemplar] if lacking else []),
    }
    return build_forms(
        ctx, [one for one in AUTHOR_REQUESTS if one.act in acts and one not in without], offers
    )


@router.post("/{exemplar_id}/edit/acts/{name}")
@takes_papers_of(AUTHOR_REQUESTS)
async def do_exemplar_act(exemplar_id: str, name: str, ctx: SignedIn) -> Response:
    """Submit an act from the exemplar's editor."""
    again, ctx.place = partial(edit_exemplar, exemplar_id, ctx), f"/exemplars/{exemplar_id}/edit"
    return await do_act(
        ctx, f"exemplar:{exemplar_id}", AUTHOR_REQUESTS, name, again, then=ctx.place
    )


# --- adopting -------------------------------------------------------------------------------------


def list_adopting_units(ctx: PageContext, model: Exemplar) -> list[str]:
    """List the units for which the user may adopt the exemplar."""
    own = dict.fromkeys(ctx.actor.scopes(Role.UNIT_OFFICER, ctx.now))
    return [one for one in own if one != model.unit_id and ctx.names.is_active(one)]


@router.get("/{exemplar_id}/uptake")
def show_uptake(exemplar_id: str, ctx: SignedIn) -> Response:
    """Show the page on which a unit adopts an exemplar and later reports the result."""
    model = find_exemplar(ctx.container, exemplar_id)
    takers = list_adopting_units(ctx, model)
    if not takers:
        return ctx.go_on(f"/exemplars/{exemplar_id}")
    named = ctx.given("unit_id")
    unit_id = named if named in takers else takers[0]
    uptake = model.uptakes.get(unit_id)
    schedule = model.method.schedule(uptake.begun_on if uptake else ctx.today)
    every = ctx.container.database.exemplars.every(ExemplarStage.ON_SHOW)
    ctx.place = f"/exemplars/{model.id}/uptake"
    ctx.seen = 0  # this unit does not follow what others do to the exemplar
    return ctx.page(
        "exemplar/uptake.html",
        model=model,
        unit_id=unit_id,
        takers=takers,
        uptake=uptake,
        schedule=schedule,
        forms=_build_adopter_forms(ctx, model, unit_id),
        applied=[one for one in every if unit_id in one.uptakes],
    )


def _build_adopter_forms(ctx: PageContext, model: Exemplar, unit_id: str) -> list[ActForm]:
    """Build the adopting unit's forms, its next step first."""
    offer, uptake = partial(Offer, hidden=["unit_id"]), model.uptakes.get(unit_id)
    if uptake is None:
        first = {"unit_id": unit_id, "until": model.method.schedule(ctx.today)[-1]}
        return [build_form(ctx, of_exemplar.TakeUpExemplar, offer(defaults=first))]
    if uptake.standing is UptakeStanding.CONFIRMED:
        return []
    figures = {name: ctx.number(getattr(uptake, name)) for name in ("before", "aim", "reached")}
    defaults = {"unit_id": unit_id, "until": uptake.until, **figures}
    proof = FileField("uptake_proof", needed=True, have=uptake.proof.name if uptake.proof else "")
    offers: Offers = dict.fromkeys(ADOPTER_REQUESTS, offer(defaults=defaults))
    return build_forms(
        ctx,
        ADOPTER_REQUESTS,
        {**offers, of_exemplar.ReportUptake: offer(defaults=defaults, papers=[proof])},
    )


@router.post("/{exemplar_id}/uptake/acts/{name}")
@takes_papers_of(ADOPTER_REQUESTS)
async def do_uptake_act(exemplar_id: str, name: str, ctx: SignedIn) -> Response:
    """Submit an act of an adopting unit."""
    again, ctx.place = partial(show_uptake, exemplar_id, ctx), f"/exemplars/{exemplar_id}/uptake"
    return await do_act(
        ctx, f"exemplar:{exemplar_id}", ADOPTER_REQUESTS, name, again, then=ctx.place
    )

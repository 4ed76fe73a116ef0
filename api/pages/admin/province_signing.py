"""A province's trusted certificate authorities, signature images and print offsets."""

from functools import partial
from urllib.parse import quote

from fastapi import HTTPException
from starlette.responses import Response

from api.pages.admin.certificates import list_certificate_holders
from api.pages.admin.provinces import check_province_staff, open_acts, render_province_tab
from api.pages.base.act_forms import (
    FileField,
    Offer,
    Offers,
    build_form,
    build_forms,
    do_act,
    read_act,
    takes_papers_of,
)
from api.pages.base.context import SignedIn
from api.pages.base.form_handling import handle_submitted_form
from api.pages.base.forms import AnyReceipt, Form
from api.services.papers.samples import print_test
from api.web.files import send_paper
from api.web.routing import page_router
from suyton.domain.request import name_of
from suyton.domain.units.centre import (
    DropFile,
    EnterAuthority,
    FetchRevocations,
    OnCentre,
    ShiftPrint,
    UsePicture,
)
from suyton.domain.units.own_papers import PrintShift, signature_picture_path

router = page_router("/provinces")

_ACTS = (FetchRevocations, UsePicture, DropFile)


# --- authorities and signature images ---


@router.get("/{province_id}/authorities")
def list_authorities(province_id: str, ctx: SignedIn) -> Response:
    """List the trusted authorities with their expiry, and the files uploaded for signing."""
    check_province_staff(ctx, province_id)
    acts = open_acts(ctx, province_id)
    own = ctx.container.papers.office_of.own(province_id)
    holders = list_certificate_holders(ctx, province_id)
    pictured = {signature_picture_path(one): name for one, name in holders.items()}
    named = [
        (place, ctx.say("page.authorities.picture_of", name=pictured[place]))
        if place in pictured
        else (place, file.name or place)
        for place, file in own.files.items()
    ]
    offers: Offers = {
        FetchRevocations: Offer(defaults={"is_fetching": own.fetches_revocations}),
        UsePicture: Offer(
            {"holder": list(holders.items())}, papers=[FileField("signature_picture", needed=True)]
        ),
        DropFile: Offer({"place": named}),
    }
    offered: list[type[OnCentre]] = [one for one in _ACTS if one.act in acts]
    return render_province_tab(
        ctx,
        province_id,
        "authorities",
        authorities=ctx.container.health.authorities(),
        files=named,
        is_fetching=own.fetches_revocations,
        sources=ctx.container.database.revocations.sources()
        if FetchRevocations.act in acts
        else (),
        enters=EnterAuthority.act in acts,
        forms=build_forms(ctx, offered, offers),
    )


@router.post("/{province_id}/authorities/acts/{name}")
@takes_papers_of([EnterAuthority, UsePicture])
async def do_signing_act(province_id: str, name: str, ctx: SignedIn) -> Response:
    """Handle a form submitted from the authorities tab."""
    here = f"/provinces/{quote(province_id)}/authorities"
    again = partial(list_authorities, province_id, ctx)
    if name != name_of(EnterAuthority):
        case = f"province:{province_id}"
        return await do_act(ctx, case, _ACTS, name, again, then=here)

    async def doing(form: Form) -> AnyReceipt:
        sent = form.required_file("file")
        enter, content = ctx.container.acts.certificates.add_authority, await sent.read()
        return await enter(ctx.actor, form.key, content, sent.filename or "")

    return await handle_submitted_form(ctx, doing, then=here, again=again)


# --- print offsets ---


@router.get("/{province_id}/print")
def show_print(province_id: str, ctx: SignedIn) -> Response:
    """Show the text offsets on each award's preprinted certificates, with a test page."""
    check_province_staff(ctx, province_id)
    office = ctx.container.papers.office_of(province_id)
    awards = {one.id: one for one in ctx.container.rulebooks.packs()[-1].awards}
    printed = [
        (id_, ctx.term("award", id_))
        for id_, one in awards.items()
        if one.decided_by == "chairman" and id_ not in office.flags
    ]
    asked = ctx.given("award_id")
    award_id = asked if asked in dict(printed) else printed[0][0]
    stock = office.stock_of(award_id)
    shift = {"shift_right": f"{stock.shift_right:g}", "shift_down": f"{stock.shift_down:g}"}
    offer = Offer(defaults={**shift, "award_id": award_id}, hidden=["award_id"])
    return render_province_tab(
        ctx,
        province_id,
        "print",
        printed=printed,
        award_id=award_id,
        shifts=office.shifts,
        standard=PrintShift(),
        forms=[build_form(ctx, ShiftPrint, offer)]
        if ShiftPrint.act in open_acts(ctx, province_id)
        else [],
    )


@router.get("/{province_id}/print/papers/test")
def show_print_test(province_id: str, award_id: str, ctx: SignedIn, page: int = 0) -> Response:
    """Render a test page to print and compare with the preprinted stock."""
    check_province_staff(ctx, province_id)
    paper = print_test(ctx.container.papers, province_id, award_id, ctx.now)
    return send_paper(paper, page)


@router.post("/{province_id}/print/acts/{name}")
async def do_print_act(province_id: str, name: str, ctx: SignedIn) -> Response:
    """Change the text offsets for future prints."""
    if name != name_of(ShiftPrint):
        raise HTTPException(404)
    shown = f"/provinces/{quote(province_id)}/print"

    async def doing(form: Form) -> AnyReceipt:
        nonlocal shown
        wanted = read_act(form, ShiftPrint, ctx.actor)
        shown += f"?award_id={quote(wanted.award_id)}"
        return await ctx.container.acts.do(province_id, form.key, wanted)

    again = partial(show_print, province_id, ctx)
    return await handle_submitted_form(ctx, doing, then=lambda _: shown, again=again)

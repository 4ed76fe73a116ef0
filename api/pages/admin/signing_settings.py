"""A province's trusted certificate authorities, signature images and print offsets."""

from functools import partial
from urllib.parse import quote

from fastapi import APIRouter, HTTPException
from starlette.responses import Response

from api.pages.admin.provinces import check_province_staff, list_allowed_province_acts, render_province_tab
from api.pages.admin.signing_certificates import list_signers_and_seal_holder
from api.pages.base.act_forms import (
    FileField,
    FormOptions,
    FormOptionsByRequest,
    build_act_form,
    build_fillable_act_forms,
)
from api.pages.base.act_parsing import parse_act_request
from api.pages.base.act_submission import allow_uploads_for, submit_act_form
from api.pages.base.dependencies import SignedIn
from api.pages.base.form_handling import handle_submitted_form
from api.pages.base.form_parsing import Form
from api.pages.base.receipt_cookie import AnyReceipt
from api.web.files import build_paper_or_page_response
from api.web.route_classes import SnapshotRoute
from suyton.domain.request import get_request_name
from suyton.domain.units.document_settings import signature_picture_path
from suyton.domain.units.province_requests.documents import ShiftPrint
from suyton.domain.units.province_requests.signing import DropFile, EnterAuthority, FetchRevocations, UsePicture
from suyton.domain.units.province_settings import OnProvinceSettings
from suyton.services.papers.samples import render_print_alignment_page

router = APIRouter(prefix="/provinces", route_class=SnapshotRoute)

_AUTHORITIES_TAB_REQUESTS = (FetchRevocations, UsePicture, DropFile)


# --- authorities and signature images ---


@router.get("/{province_id}/authorities")
def list_certificate_authorities(province_id: str, ctx: SignedIn) -> Response:
    check_province_staff(ctx, province_id)
    acts = list_allowed_province_acts(ctx, province_id)
    settings = ctx.container.paper_sources.issuing_offices.get_document_settings(province_id)
    holder_names_by_id = list_signers_and_seal_holder(ctx, province_id)

    holder_names_by_path = {signature_picture_path(holder_id): name for holder_id, name in holder_names_by_id.items()}
    file_options = []
    for path, file in settings.files.items():
        if path in holder_names_by_path:
            label = ctx.say("page.authorities.picture_of", name=holder_names_by_path[path])
        else:
            label = file.name or path
        file_options.append((path, label))

    options_by_request: FormOptionsByRequest = {
        FetchRevocations: FormOptions(defaults={"fetches_revocations": settings.fetches_revocations}),
        UsePicture: FormOptions(
            {"holder": list(holder_names_by_id.items())}, file_fields=[FileField("signature_picture", is_required=True)]
        ),
        DropFile: FormOptions({"place": file_options}),
    }
    request_classes: list[type[OnProvinceSettings]] = [
        request_class for request_class in _AUTHORITIES_TAB_REQUESTS if request_class.act in acts
    ]
    return render_province_tab(
        ctx,
        province_id,
        "authorities",
        authorities=ctx.container.health.list_trusted_authorities(),
        file_options=file_options,
        fetches_revocations=settings.fetches_revocations,
        revocation_sources=ctx.container.database.revocations.list_sources() if FetchRevocations.act in acts else (),
        may_add_authority=EnterAuthority.act in acts,
        forms=build_fillable_act_forms(ctx, request_classes, options_by_request),
    )


@router.post("/{province_id}/authorities/acts/{name}")
@allow_uploads_for([EnterAuthority, UsePicture])
async def submit_ca_or_signature_image_act(province_id: str, name: str, ctx: SignedIn) -> Response:
    tab_url = f"/provinces/{quote(province_id)}/authorities"
    render_form = partial(list_certificate_authorities, province_id, ctx)
    if name != get_request_name(EnterAuthority):
        chain = f"province:{province_id}"
        return await submit_act_form(ctx, chain, _AUTHORITIES_TAB_REQUESTS, name, render_form, redirect_to=tab_url)

    async def add_trusted_authority(form: Form) -> AnyReceipt:
        upload = form.require_uploaded_file("file")
        add_authority = ctx.container.acts.certificates.add_trusted_authority_or_crl
        content = await upload.read()
        return await add_authority(ctx.actor, form.idempotency_key, content, upload.filename or "")

    return await handle_submitted_form(ctx, add_trusted_authority, redirect_to=tab_url, render_form=render_form)


# --- print offsets ---


@router.get("/{province_id}/print")
def show_print_offsets(province_id: str, ctx: SignedIn) -> Response:
    check_province_staff(ctx, province_id)
    office = ctx.container.paper_sources.issuing_offices(province_id)
    awards_by_id = {award.id: award for award in ctx.container.rulebooks.in_force(province_id).packs()[-1].awards}
    # Flags are ordered and not printed, so they need no print offset.
    award_options = [
        (award_id, ctx.get_label("award", award_id))
        for award_id, award in awards_by_id.items()
        if award.decided_by == "chairman" and award_id not in office.flags
    ]
    award_param = ctx.get_form_or_query_value("award_id")
    award_id = award_param if award_param in dict(award_options) else award_options[0][0]

    stock = office.get_certificate_stock(award_id)
    shift = {"shift_right": f"{stock.shift_right:g}", "shift_down": f"{stock.shift_down:g}"}
    form_options = FormOptions(defaults={**shift, "award_id": award_id}, hidden=["award_id"])
    return render_province_tab(
        ctx,
        province_id,
        "print",
        award_options=award_options,
        award_id=award_id,
        forms=[build_act_form(ctx, ShiftPrint, form_options)]
        if ShiftPrint.act in list_allowed_province_acts(ctx, province_id)
        else [],
    )


@router.get("/{province_id}/print/papers/test")
def show_print_test_page(province_id: str, award_id: str, ctx: SignedIn, page: int = 0) -> Response:
    check_province_staff(ctx, province_id)
    paper = render_print_alignment_page(ctx.container.paper_sources, province_id, award_id, ctx.now)
    return build_paper_or_page_response(paper, page)


@router.post("/{province_id}/print/acts/{name}")
async def submit_print_offsets(province_id: str, name: str, ctx: SignedIn) -> Response:
    if name != get_request_name(ShiftPrint):
        raise HTTPException(404)
    return_url = f"/provinces/{quote(province_id)}/print"

    async def save_print_offsets(form: Form) -> AnyReceipt:
        nonlocal return_url
        request = parse_act_request(form, ShiftPrint, ctx.actor)
        return_url += f"?award_id={quote(request.award_id)}"
        return await ctx.container.acts.perform_act(province_id, form.idempotency_key, request)

    render_form = partial(show_print_offsets, province_id, ctx)
    return await handle_submitted_form(
        ctx, save_print_offsets, redirect_to=lambda _: return_url, render_form=render_form
    )

"""Pages on which the administrator binds signing certificates to their holders."""

from collections.abc import Sequence

from fastapi import APIRouter, HTTPException
from starlette.responses import Response

from api.pages.base.act_submission import submit_request
from api.pages.base.context import PageContext
from api.pages.base.dependencies import SignedIn
from api.pages.base.form_handling import form_route
from api.pages.base.form_parsing import Form
from api.pages.base.receipt_cookie import AnyReceipt
from api.web.middleware.body_limit import accepts_uploads
from api.web.route_classes import SnapshotRoute
from suyton.domain.decision.signing_certificates import BoundCertificate, Unbind, seal_holder_id
from suyton.domain.roles_and_permissions import Role
from suyton.services.background.service_health import EXPIRY_WARNING_PERIOD

router = APIRouter(prefix="/certificates", route_class=SnapshotRoute)

MAX_CERTIFICATE_BYTES = 100_000
"""Large enough for the certificate chain that some authorities send."""


@router.get("")
def list_certificates(ctx: SignedIn) -> Response:
    province_id = next(iter(ctx.actor.scopes(Role.ADMINISTRATOR, ctx.now)), "")
    if not province_id:
        raise HTTPException(404)

    bindings = ctx.container.database.certificates.all_bound(province_id)
    holder_names_by_id = list_signers_and_seal_holder(ctx, province_id)
    health = ctx.container.health
    fetches_revocations = ctx.container.paper_sources.issuing_offices.get_document_settings(
        province_id
    ).fetches_revocations

    return ctx.render_page(
        "province/certificates.html",
        certificate_bindings=sorted(bindings, key=lambda binding: (binding.unbound_at is not None, binding.bound_at)),
        holder_names_by_id=holder_names_by_id,
        names_without_certificate=[
            name
            for holder_id, name in holder_names_by_id.items()
            if not _has_certificate_not_expiring_soon(ctx, holder_id, bindings)
        ],
        problems_by_fingerprint={
            binding.certificate.fingerprint: ctx.format_refusal_message(problem.code, problem.facts)
            for binding in bindings
            if binding.is_bound_at(ctx.now) and (problem := health.find_certificate_problem(binding.certificate))
        },
        fingerprints_without_file={
            binding.certificate.fingerprint
            for binding in bindings
            if fetches_revocations and not ctx.container.database.certificates.file(binding.certificate.fingerprint)
        },
        authorities_url=f"/provinces/{province_id}/authorities",
        expiry_warning_until=ctx.now + EXPIRY_WARNING_PERIOD,
        warning_day_count=EXPIRY_WARNING_PERIOD.days,
    )


def list_signers_and_seal_holder(ctx: PageContext, province_id: str) -> dict[str, str]:
    """Map the id of each possible holder of a certificate to its name: the signers, and the office's seal."""
    signers = ctx.container.database.accounts.list_role_holders(
        {Role.CHAIRMAN, Role.VICE_CHAIRMAN}, province_id, ctx.now
    )
    seal = {seal_holder_id(province_id): ctx.say("page.certificates.seal")}
    return {account.id: ctx.name_lookup.names_by_account_id[account.id] for account, _ in signers} | seal


def _has_certificate_not_expiring_soon(ctx: PageContext, holder_id: str, bindings: Sequence[BoundCertificate]) -> bool:
    until = ctx.now + EXPIRY_WARNING_PERIOD
    return any(
        binding.holder == holder_id and binding.is_bound_at(ctx.now) and binding.certificate.valid_to > until
        for binding in bindings
    )


@router.post("")
@accepts_uploads
@form_route(list_certificates, "/certificates")
async def bind_certificate(ctx: SignedIn, form: Form) -> AnyReceipt:
    upload = form.require_uploaded_file("certificate")
    content = await upload.read(MAX_CERTIFICATE_BYTES)
    return await ctx.container.acts.certificates.bind_certificate(
        ctx.actor, form.idempotency_key, form.require_text("holder"), content, upload.filename or ""
    )


@router.post("/{fingerprint}/end")
@form_route(list_certificates, "/certificates")
async def unbind_certificate(fingerprint: str, ctx: SignedIn, form: Form) -> AnyReceipt:
    """Unbind a certificate from its holder; signatures already made stay valid."""
    return await submit_request(ctx, form, fingerprint, Unbind, form.get_text("reason"))

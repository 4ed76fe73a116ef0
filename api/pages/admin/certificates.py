"""Pages on which the administrator binds signing certificates to their holders."""

from collections.abc import Sequence

from fastapi import HTTPException
from starlette.responses import Response

from api.pages.base.context import PageContext, SignedIn
from api.pages.base.form_handling import form_route
from api.pages.base.forms import AnyReceipt, Form
from api.services.background.service_health import ENDS_SOON
from api.web.middleware.body_limit import takes_files
from api.web.routing import page_router
from suyton.domain.authority import Role
from suyton.domain.decision.certificates import BoundCertificate, seal_holder_id

router = page_router("/certificates")

FILE_BYTES = 100_000
"""Large enough for the certificate chain that some authorities send."""


@router.get("")
def list_certificates(ctx: SignedIn) -> Response:
    """List all certificates, including ended ones, and the holders who lack one."""
    province_id = next(iter(ctx.actor.scopes(Role.ADMINISTRATOR, ctx.now)), "")
    if not province_id:
        raise HTTPException(404)
    bound = ctx.container.database.certificates.all_bound(province_id)
    holders, condition = list_certificate_holders(ctx, province_id), ctx.container.health
    is_fetching = ctx.container.papers.office_of.own(province_id).fetches_revocations
    return ctx.page(
        "province/certificates.html",
        certificates=sorted(bound, key=lambda one: (one.unbound_at is not None, one.bound_at)),
        holders=holders,
        without=[
            name
            for holder, name in holders.items()
            if not _has_lasting_certificate(ctx, holder, bound)
        ],
        untrusted={
            one.certificate.fingerprint: ctx.why_not(problem.code, problem.facts)
            for one in bound
            if one.is_live(ctx.now) and (problem := condition.find_problem(one.certificate))
        },
        without_file={
            one.certificate.fingerprint
            for one in bound
            if is_fetching
            and not ctx.container.database.certificates.file(one.certificate.fingerprint)
        },
        authorities=f"/provinces/{province_id}/authorities",
        ends_soon=ctx.now + ENDS_SOON,
        days=ENDS_SOON.days,
    )


def list_certificate_holders(ctx: PageContext, province_id: str) -> dict[str, str]:
    """Return the names of the province's current signers and of its seal, by holder id."""
    signers = ctx.container.database.accounts.holders(
        {Role.CHAIRMAN, Role.VICE_CHAIRMAN}, province_id, ctx.now
    )
    seal = {seal_holder_id(province_id): ctx.say("page.certificates.seal")}
    return {account.id: account.name for account, _ in signers} | seal


def _has_lasting_certificate(
    ctx: PageContext, holder: str, bound: Sequence[BoundCertificate]
) -> bool:
    """Return whether the holder has a certificate that stays valid beyond `ENDS_SOON`."""
    until = ctx.now + ENDS_SOON
    return any(
        one.holder == holder and one.is_live(ctx.now) and one.certificate.valid_to > until
        for one in bound
    )


@router.post("")
@takes_files
@form_route(list_certificates, "/certificates")
async def bind_certificate(ctx: SignedIn, form: Form) -> AnyReceipt:
    """Bind an uploaded certificate to its holder."""
    sent = form.required_file("certificate")
    content = await sent.read(FILE_BYTES)
    return await ctx.container.acts.certificates.bind_certificate(
        ctx.actor, form.key, form.needed("holder"), content, sent.filename or ""
    )


@router.post("/{fingerprint}/end")
@form_route(list_certificates, "/certificates")
def end_certificate(fingerprint: str, ctx: SignedIn, form: Form) -> AnyReceipt:
    """End a certificate's binding; its earlier signatures stay valid."""
    return ctx.container.acts.certificates.unbind_certificate(
        ctx.actor, form.key, fingerprint, form.text("reason")
    )

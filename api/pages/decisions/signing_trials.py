"""Pages where a signer tries a certificate on a test page before signing real papers."""

from starlette.concurrency import run_in_threadpool
from starlette.responses import Response

from api.pages.base.context import PageContext, Proved
from api.pages.base.form_handling import form_route
from api.pages.base.forms import AnyReceipt, Form, read_key_secret
from api.services.papers.sources import PDF
from api.services.visibility import own_certificate, own_certificates
from api.web.files import as_file
from api.web.middleware.body_limit import takes_files
from api.web.routing import page_router
from suyton.domain.decision.certificates import BoundCertificate

router = page_router("/signing/test")


@router.get("")
def show_own_certificates(ctx: Proved) -> Response:
    """List the user's certificates, each with a form to test it."""
    own = own_certificates(ctx.container.database.certificates, ctx.actor, ctx.now)
    return ctx.page("signing/test.html", own=own, has_key=ctx.container.has_key)


@router.get("/{fingerprint}/papers/test")
def download_test_page(fingerprint: str, ctx: Proved) -> Response:
    """Download the test page, to sign with external software."""
    own = _own(ctx, fingerprint)
    return as_file(ctx.container.papers.papers.lay_test(own), PDF, "trang-thu-ky.pdf")


def _own(ctx: PageContext, fingerprint: str) -> BoundCertificate:
    return own_certificate(ctx.container.database.certificates, ctx.actor, fingerprint, ctx.now)


@router.post("/{fingerprint}")
@takes_files
@form_route(show_own_certificates, "/signing/test")
async def try_certificate(fingerprint: str, ctx: Proved, form: Form) -> AnyReceipt:
    """Test a certificate: sign the test page with a PIN, or check an uploaded signed copy."""
    acts, own = ctx.container.acts.signing, await run_in_threadpool(_own, ctx, fingerprint)
    if form.file("signed") or "secret" not in form.fields:
        signed = await form.required_file("signed").read()
        return await acts.verify_test_page(ctx.actor, form.key, own, signed)
    return await acts.try_signing(ctx.actor, form.key, own, read_key_secret(form))

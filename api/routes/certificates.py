"""Routes for signing certificates and trusted authorities."""

from functools import partial

from fastapi import Request, Response
from starlette.concurrency import run_in_threadpool

from api.routes.decisions import SIGNING_PROBLEMS
from api.schemas import examples
from api.schemas.answers import (
    Listed,
)
from api.schemas.certificates import (
    BindingReceipt,
    CertificateProblem,
    CertificateShown,
    RevocationFetching,
)
from api.schemas.request_bodies import (
    Explained,
    NewCertificate,
    Signature,
)
from api.services.papers.sources import PDF
from api.services.visibility import check_visible, own_certificate
from api.web.auth.identity import Key, SignedIn, language_of
from api.web.container import AppContainer, Container
from api.web.files import as_file, file_form, require_form_file
from api.web.middleware.body_limit import takes_files
from api.web.openapi import entering, fetching, listing, operation
from api.web.routing import json_router
from suyton.adapters.documents.signing.trust import Authority
from suyton.domain.audit import Receipt
from suyton.domain.authority import Role
from suyton.domain.decision.certificates import BoundCertificate

certificates_router = json_router("/certificates", tags=["certificates"])

_CERTIFICATE = f"certificate:{examples.CERTIFICATE.certificate.fingerprint}"
_certificate_receipt = partial(examples.example_receipt, _CERTIFICATE)


def _describe_problem(
    request: Request, container: Container, bound: BoundCertificate
) -> CertificateProblem | None:
    problem = container.health.find_problem(bound.certificate) if bound.unbound_at is None else None
    if problem is None:
        return None
    detail = container.wording.say(language_of(request), f"error.{problem.code}", **problem.facts)
    return CertificateProblem(problem.code, detail, problem.facts)


@certificates_router.get("", **listing("Who signs with which certificate", examples.CERTIFICATE))
def certificates(
    request: Request, caller: SignedIn, container: AppContainer
) -> Listed[CertificateShown]:
    """List the province's certificates, including ended ones, for its administrator.

    `problem` says why one that is in use cannot sign now.
    """
    found = caller.actor.scopes(Role.ADMINISTRATOR, caller.at)
    every = (bound for one in found for bound in container.database.certificates.all_bound(one))
    return Listed(
        items=[
            CertificateShown(**vars(one), problem=_describe_problem(request, container, one))
            for one in every
        ]
    )


@certificates_router.post(
    "",
    **entering(
        "Link a signing certificate to its holder",
        _certificate_receipt("administrator:certificate:bound", "bound"),
        "certificate_taken",
        "certificate_unreadable",
        *("certificate_expired", "certificate_revoked", "certificate_untrusted"),
        status=201,
    ),
)
async def bind(
    wanted: NewCertificate,
    request: Request,
    caller: SignedIn,
    key: Key,
    response: Response,
    container: AppContainer,
) -> BindingReceipt:
    """Link a certificate, as the province's administrator.

    One that could never sign is refused. One that lacks its authority or a revocation list is
    linked, and `problem` names the cause.
    """
    bind_, content = container.acts.certificates.bind_certificate, wanted.certificate.encode()
    receipt = await bind_(caller.actor, key, wanted.holder, content, "PEM")
    response.headers["Location"] = "/api/v1/certificates"
    listed = await run_in_threadpool(certificates, request, caller, container)
    (bound,) = (one for one in listed.items if receipt.chain.endswith(one.certificate.fingerprint))
    return BindingReceipt(**vars(receipt), problem=bound.problem)


@certificates_router.post(
    "/{fingerprint}/end",
    **entering(
        "Stop using a signing certificate",
        _certificate_receipt("administrator:certificate:unbound", "unbound"),
        "reason_missing",
        "wrong_stage",
    ),
)
def unbind(
    fingerprint: str, wanted: Explained, caller: SignedIn, key: Key, container: AppContainer
) -> Receipt:
    """Unlink a certificate, as the administrator. Earlier signatures stay valid."""
    return container.acts.certificates.unbind_certificate(
        caller.actor, key, fingerprint, wanted.reason
    )


@certificates_router.get(
    "/{fingerprint}/test-page", **fetching("The page on which a certificate is tried", "unknown")
)
def test_page(fingerprint: str, caller: SignedIn, container: AppContainer) -> Response:
    """Download the test page, as the certificate's holder or, for the seal, the records clerk.

    It has a decision's signature and seal fields, but no legal effect.
    """
    own = own_certificate(container.database.certificates, caller.actor, fingerprint, caller.at)
    return as_file(container.papers.papers.lay_test(own), PDF, "trang-thu-ky.pdf")


@certificates_router.post(
    "/{fingerprint}/test",
    **entering(
        "Try a certificate on the test page",
        _certificate_receipt("signer:certificate:tried", "bound"),
        *SIGNING_PROBLEMS,
    ),
)
async def try_certificate(
    fingerprint: str, wanted: Signature, caller: SignedIn, key: Key, container: AppContainer
) -> Receipt:
    """Sign the test page like a decision, as the holder. The page is verified, not stored."""
    signing, actor, certificates = (
        container.acts.signing,
        caller.actor,
        container.database.certificates,
    )
    own = await run_in_threadpool(own_certificate, certificates, actor, fingerprint, caller.at)
    if wanted.document is None:
        return await signing.try_signing(actor, key, own, wanted.plain_secret)
    sha256 = wanted.document.sha256
    with await run_in_threadpool(container.file_access.opened, actor, sha256, caller.at) as content:
        signed = await run_in_threadpool(content.read)
    return await signing.verify_test_page(actor, key, own, signed)


_AUTHORITY = {
    "name": "Cơ quan chứng thực số chuyên dùng Chính phủ",
    "valid_to": "2034-05-01T00:00:00Z",
    "revocations_from": "2026-12-20T00:00:00Z",
    "revocations_to": "2026-12-27T00:00:00Z",
    "certified_by": "",
    "ocsp_to": None,
    "fetched_at": None,
}
_FETCHING = {
    "is_fetching": True,
    "sources": [
        {
            "id": examples.HASH,
            "kind": "crl",
            "address": "http://ca.example.vn/ca.crl",
            "authority": _AUTHORITY["name"],
            "tried_at": "2026-12-21T02:00:00Z",
            "failure": "http_status",
            "http_status": 404,
            "succeeded_at": "2026-12-20T09:00:00Z",
        }
    ],
}


@certificates_router.get(
    "/revocation-fetching",
    **operation("Whether revocation data is fetched, and with what result", _FETCHING, "unknown"),
)
def revocation_fetching(caller: SignedIn, container: AppContainer) -> RevocationFetching:
    """List each source URL with its last attempt and last success. For administrators."""
    own, store = caller.actor.scopes(Role.ADMINISTRATOR, caller.at), container.database.revocations
    check_visible(bool(own), "certificate", "")
    return RevocationFetching(
        any(one in own for one in store.fetching_provinces()), store.sources()
    )


@certificates_router.get(
    "/authorities",
    **listing("Whose certificates are trusted, and until when", _AUTHORITY, "unknown"),
)
def authorities(caller: SignedIn, container: AppContainer) -> Listed[Authority]:
    """List the trusted authorities, uploaded or installed on the server. For administrators.

    An authority's signatures are rejected if its revocation list is missing or expired.
    """
    check_visible(bool(caller.actor.scopes(Role.ADMINISTRATOR, caller.at)), "certificate", "")
    return Listed(items=list(container.health.authorities()))


@certificates_router.post(
    "/authorities",
    **entering(
        "Trust an authority, or enter its list of revoked certificates",
        examples.example_receipt(
            f"province:{examples.PROVINCE.id}", "administrator:authority:entered", "standing"
        ),
        "authority_unreadable",
        "revocations_older",
        "store_away",
        "store_full",
        "request_invalid",
        "request_too_large",
        status=201,
    ),
    openapi_extra=file_form(),
)
@takes_files
async def enter_authority(
    request: Request, caller: SignedIn, key: Key, response: Response, container: AppContainer
) -> Receipt:
    """Upload a PEM or DER file, as the administrator. A revocation list replaces the last one."""
    async with request.form() as fields:
        file = require_form_file(fields)
        content = await file.read()
    entered = await container.acts.certificates.add_authority(
        caller.actor, key, content, file.filename or ""
    )
    response.headers["Location"] = "/api/v1/certificates/authorities"
    return entered

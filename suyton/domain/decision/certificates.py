"""The administrator says whose a certificate is, and that it signs no more. Both go into the book.

A signature is accepted only by a certificate that is bound to the signer: whoever signs for the
Chairman signs with their own, and the seal is the office's (as provinces' rules on
electronic signatures ask).
"""

from dataclasses import dataclass, replace
from datetime import datetime
from enum import StrEnum

from suyton.domain.authority import Role
from suyton.domain.errors import CertificateExpired, DomainError, NotAuthorised
from suyton.domain.procedure import Act, Permit, Procedure, Scopes, Step, make_entry, row

SEAL = "seal:"
"""Begins the holder of an office's seal; no account's id has a colon."""


@dataclass(frozen=True)
class Certificate:
    """An X.509 certificate (RFC 5280). Times are aware UTC."""

    fingerprint: str
    """SHA-256 of its DER form, in lower-case hexadecimal."""
    subject: str
    issuer: str
    serial: str
    valid_from: datetime
    valid_to: datetime


@dataclass(frozen=True)
class BoundCertificate:
    """``certificate`` signs for ``holder`` from ``bound_at`` until before ``unbound_at``."""

    holder: str
    """An account's id, or :func:`seal_of` an office."""
    province_id: str
    certificate: Certificate
    bound_at: datetime
    unbound_at: datetime | None = None
    tried_at: datetime | None = None
    """When a test page was first signed with it; None: nobody knows yet that it works here."""

    @property
    def is_seal(self) -> bool:
        return self.holder.startswith(SEAL)

    def is_live(self, at: datetime) -> bool:
        return self.bound_at <= at and (self.unbound_at is None or at < self.unbound_at)


def seal_of(province_id: str) -> str:
    """The holder under which the seal of the province's People's Committee is bound."""
    return f"{SEAL}{province_id}"


class CertificateStage(StrEnum):
    NEW = "new"
    BOUND = "bound"
    UNBOUND = "unbound"


class CertificateAct(StrEnum):
    BIND = "bind"
    UNBIND = "unbind"
    TRY = "try_certificate"


_S = CertificateStage
_A = CertificateAct
_ADMINISTRATOR = (Role.ADMINISTRATOR,)
_HOLDERS = (Role.CHAIRMAN, Role.VICE_CHAIRMAN, Role.RECORDS_CLERK)
BOUND, UNBOUND, TRIED = (
    "administrator:certificate:bound",
    "administrator:certificate:unbound",
    "signer:certificate:tried",
)
"""The tags of the acts in the book."""

# fmt: off
PROCEDURE: Procedure[CertificateAct, CertificateStage] = Procedure(
    "certificate",
    (
        row(_A.BIND, {_S.NEW}, _S.BOUND, _ADMINISTRATOR, BOUND),
        row(_A.UNBIND, {_S.BOUND}, _S.UNBOUND, _ADMINISTRATOR, UNBOUND, True),
        row(_A.TRY, {_S.BOUND}, None, _HOLDERS, TRIED),
    ),
    binds=True,
)
# fmt: on


def chain_of(fingerprint: str) -> str:
    """The audit chain of one certificate."""
    return f"certificate:{fingerprint}"


def scopes(bound: BoundCertificate) -> Scopes:
    """Where each role counts for this certificate."""
    return dict.fromkeys((Role.ADMINISTRATOR, *_HOLDERS), bound.province_id)


CURABLE = frozenset(
    {"issuer_unknown", "chain_incomplete", "other_key", "folder_unreadable"}
    | {"list_missing", "list_expired", "list_invalid"}
)
"""Causes of distrust that end when the right authority or list is entered."""


def check_bindable(wanted: BoundCertificate, problem: DomainError | None) -> None:
    """Raise the problem that validation found, unless the certificate may sign later."""
    if problem is None or problem.facts.get("cause") in CURABLE:
        return
    is_early = wanted.bound_at < wanted.certificate.valid_from
    if not (isinstance(problem, CertificateExpired) and is_early):
        raise problem


def bound_now(wanted: BoundCertificate, act: Act) -> Step[BoundCertificate]:
    """The certificate signs for its holder from now on; raises NotAuthorised."""
    permission = PROCEDURE.permit(_A.BIND, _S.NEW, act.actor, scopes(wanted), act.at)
    return _step(replace(wanted, bound_at=act.at, unbound_at=None), permission, act, _S.NEW)


def unbound(bound: BoundCertificate, act: Act) -> Step[BoundCertificate]:
    """End the binding of a certificate: it signs no more. What it has signed stays signed.

    Raises:
        NotAuthorised: the actor is no administrator of its province.
        WrongStage: it has ended already. ReasonMissing.
    """
    stage = _S.BOUND if bound.unbound_at is None else _S.UNBOUND
    permission = PROCEDURE.permit(_A.UNBIND, stage, act.actor, scopes(bound), act.at, act.reason)
    return _step(replace(bound, unbound_at=act.at), permission, act, stage)


def note_tried(bound: BoundCertificate, act: Act) -> Step[BoundCertificate]:
    """A test page was signed with it, and the signature is good.

    Raises:
        NotAuthorised: it is not the actor's own, nor the seal that they keep. WrongStage.
    """
    stage = _S.BOUND if bound.unbound_at is None else _S.UNBOUND
    permission = PROCEDURE.permit(_A.TRY, stage, act.actor, scopes(bound), act.at)
    keeps = act.actor.holds(Role.RECORDS_CLERK, bound.province_id, act.at)
    if not (keeps if bound.is_seal else act.actor.account_id == bound.holder):
        raise NotAuthorised(act=_A.TRY.value, roles="")
    return _step(replace(bound, tried_at=bound.tried_at or act.at), permission, act, stage)


def _step(
    after: BoundCertificate,
    permission: Permit[CertificateAct, CertificateStage],
    act: Act,
    stage: CertificateStage,
) -> Step[BoundCertificate]:
    certificate = after.certificate
    entry = make_entry(
        permission,
        act,
        chain=chain_of(certificate.fingerprint),
        stage_from=stage,
        stage_to=permission.transition.to or stage,
        facts={
            "holder": after.holder,
            "subject": certificate.subject,
            "issuer": certificate.issuer,
            "serial": certificate.serial,
            "valid_to": certificate.valid_to.isoformat(),
        },
    )
    return Step(after, entry)

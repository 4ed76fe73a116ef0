"""A signer's certificate, and the administrator who binds it."""

from suyton.domain.decision.signing_certificates import BoundCertificate, Certificate
from suyton.domain.roles_and_permissions import Role
from tests.adapters.persistence.samples import NOW, SIGNER, add_to_now, build_actor_with_roles

ADMINISTRATOR = build_actor_with_roles("quan-tri", (Role.ADMINISTRATOR, "bac-kan"))
OWN = Certificate(
    fingerprint="a" * 64,
    subject="CN=Lê Thị Hạnh",
    issuer="CN=An authority",
    serial="0f",
    valid_from=NOW,
    valid_to=add_to_now(days=900),
)
BOUND = BoundCertificate(SIGNER.account_id, "bac-kan", OWN, NOW)

"""Who signs and seals in the demonstration, with keys that are made on its first start."""

from datetime import UTC, datetime, timedelta
from pathlib import Path

from suyton.adapters.documents.signing.certificates import read_x509_certificate
from suyton.adapters.persistence.accounts.directory import Accounts
from suyton.demo.province_file import ProvinceFile
from suyton.demo.signing_keys import build_certificate_path, create_demo_keys_and_ca
from suyton.domain.decision.signing_certificates import BoundCertificate, seal_holder_id
from suyton.domain.roles_and_permissions import Role
from suyton.ports import Certificates


def set_up_demo_signing_keys(
    province: ProvinceFile, accounts: Accounts, certificates: Certificates, *, keys: Path, trust: Path
) -> None:
    province_id = province.province.id
    names_by_holder_id = {
        account.id: account.name for account, _ in province.list_role_holders(Role.CHAIRMAN, Role.VICE_CHAIRMAN)
    }
    names_by_holder_id[seal_holder_id(province_id)] = f"Ủy ban nhân dân {province.province.name}"
    create_demo_keys_and_ca(keys, trust, names_by_holder_id)

    # Backdated, so that a process with a slow clock also finds them valid.
    bound_at = datetime.now(UTC) - timedelta(hours=1)
    administrator = accounts.get_actor(province.get_role_holder_login(Role.ADMINISTRATOR))
    for holder_id in names_by_holder_id:
        file = build_certificate_path(keys, holder_id)
        certificate = read_x509_certificate(file)
        certificates.bind(
            BoundCertificate(holder_id, province_id, certificate, bound_at),
            administrator,
            f"demonstration:{certificate.fingerprint}",
            bound_at,
            file.read_bytes(),
        )

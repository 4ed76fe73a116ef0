"""Acts on signing certificates and the authorities that issue them."""

from dataclasses import dataclass
from datetime import UTC, datetime
from io import BytesIO

from api.services.acts.callers import DoAct, find_administered_province, get_actor_key_and_time
from api.services.visibility import check_administers_account
from suyton.adapters.documents.signing.binding import CertificateBinder
from suyton.adapters.documents.signing.certificates import parse_first_certificate
from suyton.adapters.documents.signing.trust import describe_authority_file
from suyton.adapters.persistence.database import Database
from suyton.adapters.threads import run_in_threadpool
from suyton.domain.audit import Receipt
from suyton.domain.authority import Actor
from suyton.domain.decision.certificates import BoundCertificate, seal_holder_id
from suyton.domain.documents import sanitize_file_name
from suyton.domain.units.province_settings import EnterAuthority
from suyton.ports import DocumentStore


@dataclass
class CertificateActs:
    database: Database
    store: DocumentStore
    binder: CertificateBinder
    dispatch_act: DoAct

    async def bind_certificate(self, actor: Actor, key: str, holder: str, content: bytes, file_name: str) -> Receipt:
        """Bind a signing certificate to a person or to the office's seal."""
        _, act_id, now = get_actor_key_and_time(actor, key)
        province_id = find_administered_province(actor, now)
        # Reveal accounts to administrators only.
        if province_id and holder != seal_holder_id(province_id):
            person = await run_in_threadpool(self.database.people.get_person, holder)
            check_administers_account(actor, person, now)
        bound = BoundCertificate(holder, province_id, parse_first_certificate(content, file_name), now)
        return await self.binder.validate_and_bind(bound, content, actor, act_id)

    async def add_trusted_authority_or_crl(self, actor: Actor, key: str, content: bytes, name: str) -> Receipt:
        """Store a trusted authority or its revocation list; may raise AuthorityUnreadable."""
        authority = await run_in_threadpool(describe_authority_file, content, name)
        now, name = datetime.now(UTC), sanitize_file_name(name)
        stored = await run_in_threadpool(
            self.store.put, BytesIO(content), "application/octet-stream", name, "authority"
        )
        await run_in_threadpool(self.database.handed_in.record_upload, stored, actor.account_id, name, now)
        until = authority.valid_to.isoformat() if authority.valid_to else ""
        request = EnterAuthority(actor, stored, authority.place, authority.issuer, until)
        return await self.dispatch_act(find_administered_province(actor, now), key, request)

    def unbind_certificate(self, actor: Actor, key: str, fingerprint: str, reason: str) -> Receipt:
        return self.database.certificates.unbind(fingerprint, *get_actor_key_and_time(actor, key), reason)

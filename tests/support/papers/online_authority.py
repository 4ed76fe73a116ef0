"""An authority that serves its revocation list and answers OCSP requests on 127.0.0.1."""

import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from asn1crypto import ocsp as asn1_ocsp
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import padding
from cryptography.hazmat.primitives.serialization import Encoding
from cryptography.x509 import ocsp

from tests.support.papers.pki import Authority, IssuedCertificate


@dataclass
class OnlineAuthority:
    """``replies`` overrides the status and body of ``/crl`` or ``/ocsp``; a None never answers."""

    authority: Authority
    url: str = ""
    responder: IssuedCertificate | None = None
    """Who signs OCSP answers, if not the authority itself."""
    replies: dict[str, tuple[int, bytes] | None] = field(default_factory=dict)
    asked: list[str] = field(default_factory=list)
    issued: dict[int, IssuedCertificate] = field(default_factory=dict)

    def issue(self, name: str, **more) -> IssuedCertificate:
        """Issue a certificate that names both the CRL and the OCSP URL."""
        crl_url, ocsp_url = (x509.UniformResourceIdentifier(self.url + path) for path in ("/crl", "/ocsp"))
        extensions = (
            x509.CRLDistributionPoints([x509.DistributionPoint([crl_url], None, None, None)]),
            x509.AuthorityInformationAccess(
                [x509.AccessDescription(x509.AuthorityInformationAccessOID.OCSP, ocsp_url)]
            ),
        )
        issued = self.authority.issue(name, extensions=extensions, **more)
        self.issued[issued.certificate.serial_number] = issued
        return issued

    def delegate(self, **more) -> None:
        """Let a responder with a certificate of its own sign the answers."""
        purpose = x509.ExtendedKeyUsage([x509.ExtendedKeyUsageOID.OCSP_SIGNING])
        self.responder = self.authority.issue("OCSP", "rsa", extensions=[purpose], **more)

    def answer(self, issued: IssuedCertificate, age: timedelta = timedelta(), *, known: bool = True) -> bytes:
        """Make an OCSP answer that lasts an hour."""
        revoked_at = self.authority.revoked.get(issued.certificate.serial_number)
        status = "UNKNOWN" if not known else "REVOKED" if revoked_at else "GOOD"
        signer = self.responder or self.authority.own
        made_at = datetime.now(UTC) - age
        builder = ocsp.OCSPResponseBuilder().add_response(
            issued.certificate,
            self.authority.own.certificate,
            hashes.SHA1(),
            ocsp.OCSPCertStatus[status],
            made_at,
            made_at + timedelta(hours=1),
            revoked_at,
            self.authority.reasons.get(issued.certificate.serial_number) if revoked_at else None,
        )
        builder = builder.responder_id(ocsp.OCSPResponderEncoding.NAME, signer.certificate)
        signed = builder.certificates([signer.certificate]).sign(signer.key, hashes.SHA256())
        response = asn1_ocsp.OCSPResponse.load(signed.public_bytes(Encoding.DER))
        if (digest := self.authority.digest) != "sha256":
            basic = response.basic_ocsp_response
            basic["signature_algorithm"] = {"algorithm": f"{digest}_rsa"}
            content = basic["tbs_response_data"].dump()
            old = getattr(hashes, digest.upper())()
            basic["signature"] = signer.key.sign(content, padding.PKCS1v15(), old)
            response["response_bytes"] = {"response_type": "basic_ocsp_response", "response": basic}
        return response.dump()

    def reply(self, path: str, request: bytes) -> tuple[int, bytes] | None:
        self.asked.append(path)
        if path in self.replies:
            return self.replies[path]
        if path == "/crl":
            return 200, self.authority.build_crl(datetime.now(UTC))
        return 200, self.answer(self.issued[ocsp.load_der_ocsp_request(request).serial_number])


@contextmanager
def serve_online_authority(authority: Authority | None = None) -> Iterator[OnlineAuthority]:
    """Serve until the end of the block."""
    online = OnlineAuthority(authority or Authority.root("CA trực tuyến"))
    closing = threading.Event()

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            request = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            reply = online.reply(self.path, request)
            if reply is None:
                closing.wait()
                return
            with suppress(ConnectionError):
                self.send_response(reply[0])
                self.send_header("Location", "/elsewhere")
                self.send_header("Content-Length", str(len(reply[1])))
                self.end_headers()
                self.wfile.write(reply[1])

        def do_POST(self) -> None:
            self.do_GET()

        def log_message(self, *_: object) -> None:
            pass

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        online.url = f"http://127.0.0.1:{server.server_port}"
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        try:
            yield online
        finally:
            closing.set()
            server.shutdown()

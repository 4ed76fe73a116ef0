"""A client connects to a remote Temporal server by TLS."""

import asyncio
import ssl
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from dataclasses import replace

import pytest

from suyton.adapters.temporal.connection import connect_from_settings
from tests.environments.service import build_test_settings
from tests.support.papers.pki import Authority

pytestmark = pytest.mark.slow


async def test_a_key_never_goes_out_in_the_clear(tmp_path):
    received: asyncio.Future[bytes] = asyncio.get_running_loop().create_future()

    async def listen(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        first = await reader.read(1)
        if not received.done():
            received.set_result(first)
        writer.close()

    async with await asyncio.start_server(listen, "127.0.0.1", 0) as server:
        port = server.sockets[0].getsockname()[1]
        settings = replace(build_test_settings(tmp_path, temporal_api_key="k"), temporal_address=f"127.0.0.1:{port}")
        with suppress(RuntimeError):
            await asyncio.wait_for(connect_from_settings(settings), 20)
        assert await received == b"\x16", "a TLS handshake"


@asynccontextmanager
async def behind_tls(target: str, context: ssl.SSLContext) -> AsyncIterator[str]:
    """Temporal as a province of its own certificates would have it."""

    async def pipe(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with suppress(ConnectionError, ssl.SSLError):
            while some := await reader.read(65_536):
                writer.write(some)
                await writer.drain()
        writer.close()

    async def pass_on(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        host, _, port = target.rpartition(":")
        inner, outer = await asyncio.open_connection(host, int(port))
        await asyncio.gather(pipe(reader, outer), pipe(inner, writer))

    server = await asyncio.start_server(pass_on, "127.0.0.1", 0, ssl=context)
    try:
        yield f"localhost:{server.sockets[0].getsockname()[1]}"
    finally:
        server.close()


async def test_an_own_authority_and_a_client_certificate(dev_server, tmp_path):
    authority = Authority.root("CA nội bộ")
    files = {"ca": authority.own.pem}
    for name in ("server", "client"):
        issued = authority.issue(name, host="localhost")
        files |= {name: issued.pem, f"{name}-key": issued.key_pem()}
    for name, content in files.items():
        (tmp_path / name).write_bytes(content)
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=tmp_path / "ca")
    context.load_cert_chain(tmp_path / "server", tmp_path / "server-key")
    context.verify_mode = ssl.CERT_REQUIRED
    context.set_alpn_protocols(["h2"])
    target = dev_server.client.service_client.config.target_host
    async with behind_tls(target, context) as address:
        trusting_nobody = replace(build_test_settings(tmp_path, temporal_tls=True), temporal_address=address)
        settings = replace(
            trusting_nobody,
            temporal_ca_file=tmp_path / "ca",
            temporal_certificate_file=tmp_path / "client",
            temporal_certificate_key_file=tmp_path / "client-key",
        )
        client = await connect_from_settings(settings)
        assert await client.service_client.check_health()
        with pytest.raises(RuntimeError):
            await connect_from_settings(trusting_nobody)

"""HTTP clients that connect from a given IP address."""

import httpx


def open_client_from(address: str, service: httpx.AsyncClient) -> httpx.AsyncClient:
    """Return another browser that connects from this IP address."""
    transport = service._transport
    assert isinstance(transport, httpx.ASGITransport)
    elsewhere = httpx.ASGITransport(transport.app, client=(address, 1))
    return httpx.AsyncClient(transport=elsewhere, base_url=service.base_url)

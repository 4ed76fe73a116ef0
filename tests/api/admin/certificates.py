"""Enter certificates through the API."""

from tests.api.callers import make_unique_key


async def upload_authorities(admin, *files):
    """Upload certificates of authorities or their revocation lists, which must be accepted."""
    for content in files:
        answer = await admin.client.post(
            "/api/v1/certificates/authorities",
            files={"file": ("ca.cer", content)},
            headers=admin.headers | {"Idempotency-Key": make_unique_key()},
        )
        assert answer.status_code == 201, answer.text

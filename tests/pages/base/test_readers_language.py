"""A page uses the chosen language, or else the one that the browser asks for.

The tests start from the cases of tests/seed-data.md. The login `so-noi-vu` is the standing body.
"""

import pytest

from tests.pages.signing_in import sign_in

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    ("asked", "language"),
    [
        ("", "vi"),
        ("en-GB,en;q=0.9", "en"),
        ("vi-VN,vi;q=0.9,en;q=0.8", "vi"),
        ("fr-FR,en;q=0.5,vi;q=0.4", "en"),
        ("fr-FR,fr;q=0.9", "vi"),
    ],
)
async def test_a_page_follows_the_browser(visitor, asked, language):
    for url in ("/sign-in", "/published", "/no-such-page"):
        page = await visitor.get(url, headers={"Accept-Language": asked})
        assert f'<html lang="{language}">' in page.text, url
        # Kept by nobody, so that none is shown another reader's page.
        assert page.headers["Cache-Control"] == "no-store"


async def test_a_choice_outlasts_what_the_browser_asks_for(visitor):
    visitor.headers["Accept-Language"] = "en-GB"
    await visitor.post("/language", data={"language": "vi", "next": "/sign-in"})
    await sign_in(visitor, "so-noi-vu")
    assert '<html lang="vi">' in (await visitor.get("/tasks")).text
    refused = await visitor.get("/api/v1/nominations/none")
    assert refused.headers["Content-Language"] == "vi"

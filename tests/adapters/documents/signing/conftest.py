"""A shared signing kit for read-only tests, and a fresh one for tests that change keys or trust."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.adapters.documents.signing.kit import ON_TOKEN, SigningKit
from tests.support.papers.softhsm import SoftTokens


@pytest.fixture(scope="session")
def kit(tmp_path_factory: pytest.TempPathFactory) -> SigningKit:
    """Return a shared certificate authority with keys and sample papers. Do not change it."""
    return SigningKit(tmp_path_factory.mktemp("desk"))


@pytest.fixture
def own_kit(tmp_path: Path) -> SigningKit:
    """Return a signing kit that this test may change."""
    return SigningKit(tmp_path)


@pytest.fixture(scope="session")
def tokens(tokens: SoftTokens, kit: SigningKit) -> SoftTokens:
    """Add a token for each kind of key."""
    for kind in ("p256", "rsa"):
        tokens.plug_in(kind)
        tokens.put(kind, kit.authority.issue(f"Người giữ {kind}", kind))
    return tokens


@pytest.fixture
def on_token(kit: SigningKit, tokens: SoftTokens, request: pytest.FixtureRequest) -> Iterator[str]:
    """Yield the holder of a key on a token of the requested kind, then remove its key file."""
    key_file = kit.folder / "keys" / f"{ON_TOKEN}.toml"
    lines = (f'module = "{tokens.module}"', f'token = "{request.param}"', 'key = "key"')
    key_file.write_text("\n".join(lines), encoding="utf-8")
    yield ON_TOKEN
    key_file.unlink()

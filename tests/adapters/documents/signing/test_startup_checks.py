"""Signing settings are checked at startup, and each error is one sentence."""

from dataclasses import replace
from pathlib import Path

import pytest

from suyton.adapters.documents.signing.from_settings import build_signing_adapters
from suyton.settings import Settings, SettingsFault
from tests.adapters.documents.signing.kit import CHAIRMAN, SECRET, SIGNED_AT, catch_refusal_code


@pytest.fixture
def settings(tmp_path: Path) -> Settings:
    return Settings(database_url="sqlite:///x.db", temporal_address="localhost:7233", store_dir=tmp_path)


@pytest.mark.slow
def test_without_settings_nobody_signs_here_and_nobody_is_trusted(settings, kit):
    signing = build_signing_adapters(settings)
    assert catch_refusal_code(lambda: signing.signer.ready(CHAIRMAN, SECRET, SIGNED_AT)) == "key_missing"
    (facts,) = signing.checker.examine(kit.signed).signatures
    assert facts.fault == "certificate_untrusted"


def test_keys_and_trust_are_taken_from_their_folders(settings, kit):
    keys = kit.folder / "keys"
    trust = kit.folder / "trust"
    signing = build_signing_adapters(replace(settings, signing_keys_dir=keys, trust_dir=trust))
    assert signing.signer.ready(CHAIRMAN, SECRET, SIGNED_AT) == kit.chairman.described


def test_a_level_without_its_authority_is_reported_at_startup(settings):
    with pytest.raises(SettingsFault, match="SUYTON_TSA_URL is missing"):
        build_signing_adapters(replace(settings, pades_level="b-lt"))


def test_a_trust_folder_that_cannot_be_read_is_reported_at_startup(settings, tmp_path):
    (tmp_path / "roots").mkdir()
    (tmp_path / "roots" / "note.txt").write_text("no certificate")
    with pytest.raises(SettingsFault, match=r"SUYTON_TRUST_DIR cannot be read.*note\.txt"):
        build_signing_adapters(replace(settings, trust_dir=tmp_path))


@pytest.mark.parametrize(("name", "wrong"), [("SUYTON_PADES_LEVEL", "b-x"), ("SUYTON_TSA_URL", "tsa.example.vn")])
def test_a_wrong_level_or_url_is_an_error(name, wrong):
    needed = {
        "SUYTON_DATABASE_URL": "sqlite:///x.db",
        "SUYTON_TEMPORAL_ADDRESS": "localhost:7233",
        "SUYTON_STORE_DIR": "documents",
    }
    with pytest.raises(SettingsFault, match=name):
        Settings.read(needed | {name: wrong})

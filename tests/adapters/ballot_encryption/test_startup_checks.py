"""A worker that cannot store ballot keys fails at startup, not at the first ballot."""

import os

import pytest

import worker
from suyton.adapters.ballot_encryption.from_settings import BallotKeysFault, build_ballot_key_store
from suyton.settings import Settings
from suyton.worker_process import run_worker_process

NEEDED = {"SUYTON_DATABASE_URL": "sqlite://", "SUYTON_TEMPORAL_ADDRESS": "127.0.0.1:1", "SUYTON_STORE_DIR": "documents"}


def test_a_worker_without_the_setting_ends_with_one_sentence(capsys):
    assert run_worker_process(worker.run, NEEDED) == 2
    assert "SUYTON_BALLOT_KEYS_DIR is missing" in capsys.readouterr().err


def test_a_folder_is_made_and_left_empty(tmp_path):
    folder = tmp_path / "var" / "keys"
    keys = build_ballot_key_store(Settings.read(NEEDED | {"SUYTON_BALLOT_KEYS_DIR": str(folder)}))
    assert list(folder.iterdir()) == []
    keys.make("b1")
    assert [file.name for file in folder.iterdir()] == ["b1.key"]


def test_an_unusable_key_folder_is_reported(tmp_path):
    file = tmp_path / "file"
    file.touch()
    settings = Settings.read(NEEDED | {"SUYTON_BALLOT_KEYS_DIR": str(file)})
    with pytest.raises(BallotKeysFault, match="keys cannot be kept in"):
        build_ballot_key_store(settings)


def test_a_file_system_without_hard_links_is_reported_at_startup(tmp_path, monkeypatch):
    def refuse(*_: object) -> None:
        raise OSError(1, "Operation not permitted")

    monkeypatch.setattr(os, "link", refuse)
    settings = Settings.read(NEEDED | {"SUYTON_BALLOT_KEYS_DIR": str(tmp_path)})
    with pytest.raises(BallotKeysFault, match="hard links"):
        build_ballot_key_store(settings)
    assert list(tmp_path.iterdir()) == []

"""Each ballot has one key, which only its owner can read and which is gone once destroyed."""

import os
import stat
from functools import partial
from pathlib import Path

import pytest

from suyton.adapters.ballot_encryption.encrypt_only_key_store import KeysOutOfReach, NoKeys
from suyton.adapters.ballot_encryption.key_folder import FolderKeys
from suyton.adapters.ballot_encryption.sealed_box import (
    KeyPair,
    decrypt_ballot_paper,
    encrypt_ballot_paper,
    generate_key_pair,
    hash_encrypted_ballot_paper,
)
from suyton.domain.errors import BallotKeyMissing, PaperUnreadable
from tests.adapters.persistence.racing import run_concurrently

BALLOT = "2023.vhxh.b1"


@pytest.fixture
def keys(tmp_path: Path) -> FolderKeys:
    return FolderKeys(tmp_path / "ballot-keys")


def test_a_key_decrypts_what_was_encrypted_for_it(keys):
    public = keys.make(BALLOT)
    encrypted = [encrypt_ballot_paper(public, content) for content in (b"one", b"two")]
    assert keys.unseal(BALLOT, encrypted) == [b"one", b"two"]


def test_making_a_key_twice_gives_the_same(keys, tmp_path):
    first = keys.make(BALLOT)
    assert keys.make(BALLOT) == first
    assert FolderKeys(tmp_path / "ballot-keys").make(BALLOT) == first
    assert keys.make("2023.vhxh.b2") != first


def test_workers_that_race_agree_on_one_key(tmp_path):
    workers = [FolderKeys(tmp_path / "ballot-keys") for _ in range(16)]
    public_keys, errors = run_concurrently([partial(worker.make, BALLOT) for worker in workers])
    assert errors == []
    assert len(set(public_keys)) == 1
    assert [file.name for file in (tmp_path / "ballot-keys").iterdir()] == [f"{BALLOT}.key"]


def test_the_folder_and_its_files_are_their_owners_alone(keys):
    keys.make(BALLOT)
    file = keys.get_key_path(BALLOT)
    assert stat.S_IMODE(file.stat().st_mode) == 0o600
    assert stat.S_IMODE(file.parent.stat().st_mode) == 0o700


def test_no_ballots_name_leads_out_of_the_folder(keys):
    for name in ("../outside", "/etc/passwd", "..", "đơn vị/1"):
        keys.make(name)
        assert keys.get_key_path(name).parent == keys.get_key_path(BALLOT).parent


def test_a_destroyed_key_is_overwritten_and_gone(keys, tmp_path):
    encrypted = encrypt_ballot_paper(keys.make(BALLOT), b"one")
    os.link(keys.get_key_path(BALLOT), tmp_path / "the-same-blocks-on-disk")
    keys.destroy(BALLOT)
    keys.destroy(BALLOT)
    assert not keys.get_key_path(BALLOT).exists()
    assert set((tmp_path / "the-same-blocks-on-disk").read_bytes()) == {0}
    with pytest.raises(BallotKeyMissing) as error:
        keys.unseal(BALLOT, [encrypted])
    assert error.value.facts == {"ballot": BALLOT, "folder": str(tmp_path / "ballot-keys")}


def test_a_key_that_was_overwritten_and_not_yet_removed_is_removed(keys):
    keys.make(BALLOT)
    keys.get_key_path(BALLOT).write_bytes(bytes(64))
    with pytest.raises(BallotKeyMissing):
        keys.unseal(BALLOT, [])
    keys.destroy(BALLOT)
    assert not keys.get_key_path(BALLOT).exists()


def test_destroying_where_there_is_no_folder_changes_nothing(keys, tmp_path):
    keys.destroy(BALLOT)
    assert not (tmp_path / "ballot-keys").exists()


def test_papers_of_another_key_are_counted_and_none_is_given_out(keys):
    own = encrypt_ballot_paper(keys.make(BALLOT), b"one")
    foreign = encrypt_ballot_paper(keys.make("another"), b"two")
    with pytest.raises(PaperUnreadable) as error:
        keys.unseal(BALLOT, [own, foreign, own[:-1]])
    assert error.value.facts == {"ballot": BALLOT, "papers": "2"}


def test_a_changed_paper_does_not_decrypt():
    key = generate_key_pair()
    encrypted = bytearray(encrypt_ballot_paper(key.public, b"one"))
    encrypted[-1] ^= 1
    with pytest.raises(ValueError, match="does not open"):
        decrypt_ballot_paper(key, bytes(encrypted))


def test_a_key_does_not_show_its_secret_by_mistake():
    key = KeyPair(b"\x01" * 32, b"\x02" * 32)
    assert "02" not in repr(key)


def test_the_hash_of_an_encrypted_paper_is_its_sha256():
    assert hash_encrypted_ballot_paper(b"abc").startswith("ba7816bf8f01cfea")


def test_a_process_without_keys_says_so():
    for ask in (NoKeys().make, NoKeys().destroy, partial(NoKeys().unseal, sealed=[])):
        with pytest.raises(KeysOutOfReach, match=BALLOT):
            ask(BALLOT)

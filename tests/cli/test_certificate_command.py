"""`suyton certificate` on a real register: bind, list, end, and what is said when it cannot be."""

from pathlib import Path

import pytest

from suyton.__main__ import run
from suyton.adapters.persistence.database import Database
from suyton.demo import province_loading
from suyton.demo.signing_keys import build_certificate_path, create_demo_keys_and_ca
from tests.factories.databases import QUICK_HASHER
from tests.support.papers.pki import VALID_FROM, Authority, write_trust

pytestmark = pytest.mark.slow

WHO = ["--by", "quan-tri"]
WHERE = ["--province", "bac-kan"]


@pytest.fixture
def file(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Set up the demonstration's province, and return the path of the vice-chairman's certificate."""
    url = f"sqlite:///{tmp_path / 'register.db'}"
    with Database.connect(url, hasher=QUICK_HASHER) as database:
        database.migrate()
        province_loading.load_province_file(database)
    monkeypatch.setenv("SUYTON_DATABASE_URL", url)
    keys = tmp_path / "keys"
    create_demo_keys_and_ca(keys, tmp_path / "trust", {"pho-chu-tich": "Phó Chủ tịch"})
    return build_certificate_path(keys, "pho-chu-tich")


def test_a_certificate_is_bound_listed_and_ended(file, capsys):
    bind = ["certificate", "bind", "pho-chu-tich", str(file), *WHERE, *WHO]
    assert run(bind) == 0
    assert run(bind) == 0
    assert run(["certificate", "list", *WHERE]) == 0
    lines = capsys.readouterr().out.splitlines()
    assert lines[-1].startswith("in use")
    fingerprint = lines[-1].split()[-1]
    assert run(["certificate", "unbind", fingerprint, *WHO, "--reason", "token lost"]) == 0
    capsys.readouterr()
    assert run(["certificate", "list", *WHERE]) == 0
    assert capsys.readouterr().out.startswith("ended")


def test_the_seal_is_bound_to_the_office(file, capsys):
    assert run(["certificate", "bind", "seal", str(file), *WHERE, *WHO]) == 0
    assert "seal:bac-kan" in capsys.readouterr().out


def test_binding_names_why_a_certificate_cannot_sign(file, tmp_path, monkeypatch, capsys):
    authority = Authority.root("CA mới")
    waiting, revoked, good = (authority.issue(name) for name in "ABC")
    authority.revoke(revoked, VALID_FROM)

    def bind(issued):
        file.write_bytes(issued.pem)
        status = run(["certificate", "bind", "seal", str(file), *WHERE, *WHO])
        return status, "".join(capsys.readouterr())

    assert "not validated. SUYTON_STORE_DIR is missing" in bind(waiting)[1]
    monkeypatch.setenv("SUYTON_STORE_DIR", str(tmp_path / "documents"))
    status, output = bind(waiting)
    assert status == 0
    assert "“CA mới” issued it and has not been added" in output
    monkeypatch.setenv("SUYTON_TRUST_DIR", str(write_trust(tmp_path / "new", authority)))
    status, output = bind(revoked)
    assert (status, "was revoked or suspended on" in output) == (2, True)
    status, output = bind(good)
    assert (status, len(output.splitlines())) == (0, 1)


@pytest.mark.parametrize(
    ("arguments", "told"),
    [
        (["pho-chu-tich", "{file}", *WHERE, "--by", "kiem-toan"], "Link a signing certificate"),
        (["nobody", "{file}", *WHERE, *WHO], "nobody"),
        (["pho-chu-tich", "{file}.p12", *WHERE, *WHO], "PEM or DER"),
    ],
)
def test_the_bind_command_says_why_a_certificate_cannot_be_bound(file, arguments, told, capsys):
    wanted = [argument.replace("{file}", str(file)) for argument in arguments]
    assert run(["certificate", "bind", *wanted]) == 2
    assert told in capsys.readouterr().err

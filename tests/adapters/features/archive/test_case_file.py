"""An inspector checks a case file with nothing but the log's public key, here and with other tools."""

import subprocess
from collections.abc import Callable, Iterator
from hashlib import sha256
from io import BytesIO
from pathlib import Path
from zipfile import ZipFile

import pytest

from suyton.__main__ import run
from suyton.adapters.features.archive.case_file import NoCaseFile, build_case_file_zip, verify_case_file
from suyton.adapters.persistence.database import Database
from suyton.domain.documents import DocumentReference
from suyton.domain.nomination.procedure import NominationAct
from suyton.domain.nomination.transitions import apply_nomination_act
from suyton.domain.procedure import Act
from suyton.transparency.signed_notes import LOG, SigningKey
from suyton.transparency.witness_client import LogKeys
from tests.adapters.persistence import samples
from tests.adapters.persistence.samples import LEADER, NOW, build_keyed_act, build_officer
from tests.factories.databases import QUICK_HASHER
from tests.support.not_run import needs_node

KEY = SigningKey.generate_key("thidua.example.vn/log", LOG)
LETTER = b"The unit's letter"
PAPER = DocumentReference(sha256(LETTER).hexdigest(), len(LETTER), "text/plain", "letter.txt")
OTHER_VERIFIER = Path(__file__).parents[4] / "docs/check-case-file.mjs"


@pytest.fixture
def case_file(sqlite_url: str, tmp_path: Path) -> Iterator[Path]:
    """Export the case file of a nomination that was proposed with a letter and returned."""
    with Database.connect(sqlite_url, hasher=QUICK_HASHER, log_keys=LogKeys(KEY)) as database:
        proposing = Act("k", build_officer("a"), NOW, attachments=(PAPER,))
        proposed = apply_nomination_act(samples.new_nomination("a"), NominationAct.PROPOSE, proposing)
        database.cases.record_nomination(proposed)
        database.cases.record_nomination(samples.build_proposal_step("b"))
        back = build_keyed_act("back", LEADER, reason="Thiếu\nchữ ký\x1b[2J")
        database.cases.record_nomination(apply_nomination_act(proposed.state, NominationAct.RETURN, back))
        proofs = database.transparency_log.build_inclusion_proofs([proposed.state.chain])
        file = tmp_path / "case.zip"
        with build_case_file_zip(proofs, KEY.public_key, [("letter.txt", BytesIO(LETTER))], b"%PDF") as packed:
            file.write_bytes(packed.read())
        yield file


def alter_files(file: Path, change: Callable[[str, bytes], bytes | None]) -> Path:
    """The same with what ``change`` makes of each file in it; None leaves it out."""
    other = file.with_name("altered.zip")
    with ZipFile(file) as whole, ZipFile(other, "w") as written:
        for name in whole.namelist():
            if (content := change(name, whole.read(name))) is not None:
                written.writestr(name, content)
    return other


FORGED: dict[str, Callable[[str, bytes], bytes | None]] = {
    "unproved": lambda name, was: was.replace(b"index 2", b"index 1"),
    "gap": lambda name, was: None if name.endswith("1.txt") else was,
    "missing": lambda name, was: None if name.startswith("files/") else was,
    "empty": lambda name, was: was if name == "log.txt" else None,
    "stranger": lambda name, was: was + b"!" if name.startswith("files/") else was,
}


def test_a_case_file_shows_what_was_done_and_verifies(case_file, capsys):
    assert run(["verify", "case", str(case_file), "--log", str(KEY.public_key)]) == 0
    output = capsys.readouterr().out
    assert "Thiếu chữ ký\N{REPLACEMENT CHARACTER}[2J\n" in output, "it commands no terminal"
    assert "        3  " in output  # its place in the whole book


def test_a_case_file_that_was_unpacked_and_packed_with_its_folder_holds(case_file):
    again = BytesIO()
    with ZipFile(case_file) as whole, ZipFile(again, "w") as folder:
        for name in ("", "lines/", "files/"):
            folder.mkdir(f"Hồ sơ/{name}")
        for name in whole.namelist():
            folder.writestr(f"Hồ sơ/{name}", whole.read(name))
    with case_file.open("rb") as file:
        assert verify_case_file(again, [KEY.public_key]) == verify_case_file(file, [KEY.public_key])


@pytest.mark.parametrize("fault", FORGED)
def test_whatever_was_changed_is_named(case_file, fault):
    with alter_files(case_file, FORGED[fault]).open("rb") as file:
        report = verify_case_file(file, [KEY.public_key])
    assert fault in {finding.code for finding in report.problems}


def test_another_log_proves_nothing(case_file):
    with case_file.open("rb") as file:
        report = verify_case_file(file, [SigningKey.generate_key(KEY.name, LOG).public_key])
    assert {fault.code for fault in report.problems} >= {"unproved"}
    with pytest.raises(NoCaseFile):
        verify_case_file(BytesIO(b"no ZIP"))


@needs_node
def test_a_verifier_in_another_language_agrees(case_file):
    def says(file: Path) -> int:
        command = ["node", str(OTHER_VERIFIER), str(file), str(KEY.public_key)]
        return subprocess.run(command, check=False, capture_output=True, timeout=60).returncode

    assert says(case_file) == 0
    with ZipFile(case_file, "a") as packed_again:
        packed_again.mkdir("lines")
        packed_again.mkdir("files")
    assert says(case_file) == 0
    assert {error: says(alter_files(case_file, change)) for error, change in FORGED.items()} == (
        dict.fromkeys(FORGED, 1)
    )

"""A malicious file harms only a sandboxed process, and the next file is still examined."""

from pathlib import Path

import pytest

from suyton.adapters import sandbox
from suyton.adapters.documents.signing.sandboxed_checker import SandboxedExaminer
from suyton.domain.errors import CheckerBusy, FileTooComplex

pytestmark = pytest.mark.slow


@pytest.fixture
def file(tmp_path: Path) -> Path:
    path = tmp_path / "x.pdf"
    path.write_bytes(b"%PDF-1.7\n%%EOF\n")
    return path


def test_a_file_that_is_no_pdf_is_reported_as_a_finding(file):
    assert not SandboxedExaminer(None).examine_signatures(file).readable


def test_a_file_that_takes_too_long_is_given_up_and_the_next_is_examined(file):
    # No process of Python is ready this soon: it is ended while it reads.
    hurried = SandboxedExaminer(None, seconds=0)
    for _ in range(sandbox.MAX_CONCURRENT + 1):
        with pytest.raises(FileTooComplex):
            hurried.examine_signatures(file)
    assert not SandboxedExaminer(None).examine_signatures(file).readable


def test_a_file_that_needs_too_much_memory_is_given_up(file, monkeypatch):
    monkeypatch.setattr(sandbox, "MEMORY_MB", 40)
    with file.open("r+b") as opened:
        opened.truncate(100_000_000)
    with pytest.raises(FileTooComplex):
        SandboxedExaminer(None).examine_signatures(file)


def test_a_caller_is_refused_while_all_slots_are_taken(file, monkeypatch):
    busy = SandboxedExaminer(None, seconds=1)
    for _ in range(sandbox.MAX_CONCURRENT):
        busy._sandbox._run_slots.acquire()
    with pytest.raises(CheckerBusy):
        busy.examine_signatures(file)
    busy._sandbox._run_slots.release()


def test_a_file_of_endlessly_nested_lists_is_survived(tmp_path):
    deep = tmp_path / "deep.pdf"
    deep.write_bytes(
        b"%PDF-1.7\n1 0 obj\n" + b"[" * 200_000 + b"\nendobj\ntrailer\n<</Root 1 0 R>>\nstartxref\n9\n%%EOF\n"
    )
    assert not SandboxedExaminer(None).examine_signatures(deep).readable

"""``suyton verify count``: what it says of a true file, of an altered one and of a broken one."""

import json
import os
import subprocess
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from suyton.__main__ import run
from suyton.adapters.ballot_encryption.published_count_file import (
    CountFileFault,
    parse_count_text,
    serialize_published_count,
)
from suyton.domain.ballot.published_count import PublishedCount, verify_published_count
from suyton.wording import LANGUAGES
from tests.support.counts import build_published_count_from_letters, fake_paper_hash, with_votes
from tests.support.servers.processes import build_suyton_command

COUNT = build_published_count_from_letters()


def _write_count_file(folder: Path, content: bytes) -> str:
    file = folder / "count.json"
    file.write_bytes(content)
    return str(file)


def _verify(folder: Path, count: PublishedCount, *options: str) -> int:
    return run(["verify", "count", _write_count_file(folder, serialize_published_count(count).encode()), *options])


@pytest.mark.parametrize("language", LANGUAGES)
def test_a_true_count_is_said_to_hold_with_the_arithmetic_of_each_candidate(tmp_path, capsys, language):
    assert _verify(tmp_path, COUNT, "--lang", language) == 0
    lines = capsys.readouterr().out.splitlines()
    assert not [line for line in lines if line.startswith("✗")]
    assert lines[-1] == {"vi": "Mọi điều đều khớp.", "en": "Everything agrees."}[language]  # everything agrees.
    (health,) = [line for line in lines if line.startswith("✓ Sở Y tế")]
    assert {
        "vi": "8 đồng ý + 1 không đồng ý + 0 không có ý kiến + 1 không bỏ phiếu = 10. "
        "Cần 8 trong 10 phiếu (ít nhất 4/5). Kết quả: Đạt.",
        "en": "8 yes + 1 no + 0 abstaining + 1 not cast = 10. Needs 8 of 10 (at least 4/5). Result: Chosen.",
    }[language] in health


def test_an_altered_total_is_shown_beside_what_the_papers_come_to(tmp_path, capsys):
    assert _verify(tmp_path, with_votes(COUNT, yes=9)) == 1
    output = capsys.readouterr().out
    assert "công bố 9 đồng ý, 1 không đồng ý" in output  # published: 9 yes, 1 no
    assert "đếm lại 8 đồng ý, 1 không đồng ý" in output  # recounted: 8 yes, 1 no
    assert output.splitlines()[-1] == "Có 1 điều không khớp."  # one thing does not agree


def test_a_receipt_is_looked_for_when_it_is_given(tmp_path, capsys):
    assert _verify(tmp_path, COUNT, "--receipt", fake_paper_hash(number=2)) == 0
    # In English: the paper with the code; is in the box
    assert f"✓ Phiếu có mã {fake_paper_hash(number=2)} nằm trong hòm." in capsys.readouterr().out
    assert _verify(tmp_path, COUNT, "--receipt", fake_paper_hash(number=77)) == 1
    assert "✗ Không có phiếu nào" in capsys.readouterr().out  # there is no paper


def test_a_broken_file_gives_one_line_that_names_the_place(tmp_path, capsys):
    document = json.loads(serialize_published_count(COUNT))
    del document["papers"][4]["choices"]
    file = _write_count_file(tmp_path, json.dumps(document).encode())
    assert run(["verify", "count", file]) == 2
    output = capsys.readouterr()
    assert output.out == ""
    assert "papers[4].choices" in output.err
    assert output.err.count("\n") == 1
    assert run(["verify", "count", str(tmp_path / "nowhere.json")]) == 2
    assert "nowhere.json" in capsys.readouterr().err


def test_papers_that_do_not_answer_the_slate_are_not_counted(tmp_path, capsys):
    first, *rest = COUNT.papers
    count = replace(COUNT, papers=(replace(first, choices={}), *rest))
    assert _verify(tmp_path, count) == 1
    output = capsys.readouterr().out
    assert "✗ Phiếu hoặc ý kiến thứ 1 không trả lời đúng danh sách." in output  # paper 1 does not match the list
    assert "Không thể đếm lại" in output  # cannot be recounted


def test_verifying_a_count_needs_no_settings_network_or_database(tmp_path, capsys, monkeypatch):
    def nothing(*_: object, **__: object) -> None:
        pytest.fail("reached outside")

    monkeypatch.setattr("socket.socket.connect", nothing)
    monkeypatch.setattr("sqlite3.connect", nothing)
    monkeypatch.setenv("SUYTON_DATABASE_URL", "nonsense://")
    monkeypatch.chdir(tmp_path)
    assert _verify(tmp_path, COUNT) == 0


def test_a_name_in_the_file_cannot_command_the_terminal(tmp_path, capsys):
    count = replace(COUNT, ballot=replace(COUNT.ballot, title="\x1b[2Jđã xóa"))
    assert _verify(tmp_path, count) == 0
    assert "\x1b" not in capsys.readouterr().out


def _places(value: Any, *place: Any) -> Iterator[tuple[Any, ...]]:
    """Every place in a document, from the outermost objects to the last letter."""
    if place:
        yield place
    if isinstance(value, dict | list):
        for name, child in value.items() if isinstance(value, dict) else enumerate(value):
            yield from _places(child, *place, name)


DOCUMENT = serialize_published_count(COUNT)
PLACES = list(_places(json.loads(DOCUMENT)))
ODD = st.one_of(st.none(), st.booleans(), st.integers(-3, 20), st.text(max_size=3), st.just([]), st.just({}))


@pytest.mark.slow
@settings(max_examples=150, deadline=None, suppress_health_check=[HealthCheck.too_slow])
@given(place=st.sampled_from(PLACES), odd=ODD)
def test_whatever_is_put_anywhere_is_examined_or_refused_and_never_breaks_it(place, odd):
    document = json.loads(DOCUMENT)
    at = document
    for name in place[:-1]:
        at = at[name]
    at[place[-1]] = odd
    try:
        count = parse_count_text(json.dumps(document))
    except CountFileFault:
        return
    assert verify_published_count(count).findings, "a file that can be read is examined"


@pytest.mark.slow
def test_a_count_saved_by_notepad_is_told_on_a_console_of_windows(tmp_path):
    command = build_suyton_command(
        "verify", "count", _write_count_file(tmp_path, serialize_published_count(COUNT).encode("utf-8-sig"))
    )
    console = os.environ | {"PYTHONIOENCODING": "cp1258"}
    ended = subprocess.run([*command, "--lang", "en"], env=console, capture_output=True)
    assert (ended.returncode, ended.stdout.splitlines()[-1]) == (0, b"Everything agrees.")

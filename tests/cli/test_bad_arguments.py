"""A command refuses arguments that it cannot honour, before it does anything."""

import pytest

from suyton.__main__ import run


@pytest.mark.parametrize(
    ("line", "named"),
    [
        ("backup copies --keep-days -1", "--keep-days"),
        ("serve --port 99999", "--port"),
        ("witness file --port 99999", "--port"),
        ("demo --dossiers -1", "--dossiers"),
        ("verify --checkpoint saved invariants", "--checkpoint"),
        ("verify --sum-file hash count file", "--sum-file"),
        ("sign --papers a-file", "--papers"),
        ("sign --papers no-folder", "--papers"),
    ],
)
def test_the_error_names_the_option(line, named, tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "a-file").touch()
    assert run(line.split(), {}) == 2
    assert named in capsys.readouterr().err
    assert [path.name for path in tmp_path.iterdir()] == ["a-file"]

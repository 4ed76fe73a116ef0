"""Papers are what they claim, PDF/A-2a and PDF/UA-1, whatever is added to them: veraPDF looks."""

import subprocess
from pathlib import Path

from tests.adapters.documents.samples import sample_pdf
from tests.support.binaries import verapdf
from tests.support.not_run import needs_verapdf

LOOKED_AT = ("decision_with_mixed_list", "certificate", "money_table", "notice_of_award")
BEFORE = ("council_minutes", "submission_letter", "achievement_report")


@needs_verapdf
def test_every_paper_may_go_to_the_archive(desk, tmp_path):
    """In one run, since veraPDF takes long to start."""
    papers = {name: sample_pdf(name) for name in (*LOOKED_AT, *BEFORE)}
    stages = {"laid": desk.paper, "signed": desk.signed}
    papers |= stages | {"numbered": desk.numbered, "sealed": desk.sealed}
    for name, pdf in papers.items():
        (tmp_path / f"{name}.pdf").write_bytes(pdf)
    done = subprocess.run(
        [verapdf(), "--format", "text", *map(str, tmp_path.iterdir())], capture_output=True, check=False, text=True
    )
    said = {(Path(path).stem, claim): word for word, path, claim in map(str.split, done.stdout.splitlines())}
    assert said == {(name, claim): "PASS" for name in papers for claim in ("2a", "ua1")}

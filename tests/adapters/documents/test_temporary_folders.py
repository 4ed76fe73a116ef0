"""A process removes its copies of templates and uploaded files."""

import os
import subprocess
import sys

PROGRAM = """
import io, os, pathlib, sys
from suyton.adapters.documents.mirrored_files import MirroredFiles
from suyton.adapters.documents.folder_store import FolderStore
from suyton.adapters.documents.template_overrides import TemplatesFolder
from suyton.process import flush_and_exit

home = pathlib.Path(sys.argv[1])
templates = TemplatesFolder(home)
store = FolderStore(home / "documents", 5)
file = store.put(io.BytesIO(b"list"), "application/octet-stream", "a.crl", "authority")
mirror = MirroredFiles(store, lambda: {"crls/a.crl": file})
mirror.sync_folder()
print(len(os.listdir(os.environ["TMPDIR"])))
flush_and_exit(0)
"""


def test_no_temporary_folder_outlives_its_process(tmp_path, tmp_path_factory):
    command = [sys.executable, "-c", PROGRAM, tmp_path_factory.mktemp("home")]
    created = subprocess.check_output(command, env=os.environ | {"TMPDIR": str(tmp_path)})
    assert (int(created), list(tmp_path.iterdir())) == (2, [])

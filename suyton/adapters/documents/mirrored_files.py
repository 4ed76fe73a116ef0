"""Mirrors uploaded service-wide files, such as CRLs, to a local folder laid out like the operator's own."""

import shutil
import threading
from collections.abc import Callable, Mapping
from pathlib import Path

from suyton.domain.documents import DocumentReference
from suyton.ports import DocumentStore
from suyton.process import create_temporary_folder

ListServiceFiles = Callable[[], Mapping[str, DocumentReference]]
"""Queries the database for the current files, by relative path such as ``crls/3f2a.crl``."""


class MirroredFiles:
    """A process's temporary mirror of the files listed in the database, which is queried on every use."""

    def __init__(self, store: DocumentStore, list_files: ListServiceFiles) -> None:
        self._store = store
        self._list_files = list_files
        self._copied_files: dict[str, DocumentReference] = {}
        self._lock = threading.Lock()
        self._mirror_dir: Path | None = None

    def sync_folder(self) -> Path | None:
        """Sync and return the folder; None if no file is listed yet. Raises the document store's errors."""
        files_by_path = self._list_files()
        if not files_by_path and self._mirror_dir is None:
            return None

        with self._lock:
            if self._mirror_dir is None:
                self._mirror_dir = create_temporary_folder(self, "suyton-files-")
            mirror_dir = self._mirror_dir

            for path in self._copied_files.keys() - files_by_path.keys():
                (mirror_dir / path).unlink(missing_ok=True)
                del self._copied_files[path]

            for path, file in files_by_path.items():
                if self._copied_files.get(path) != file:
                    self._copy_from_store_atomically(file, mirror_dir / path)
                    self._copied_files[path] = file
        return mirror_dir

    def _copy_from_store_atomically(self, file: DocumentReference, path: Path) -> None:
        path.parent.mkdir(exist_ok=True)
        # Replace atomically, so that a concurrent reader never sees a partial file.
        temporary = path.with_name(f".{path.name}")
        with self._store.open(file.sha256) as content, temporary.open("wb") as target:
            shutil.copyfileobj(content, target)
        temporary.replace(path)


def find_no_mirrored_folder() -> None:
    """Return None, as the default lookup of the uploaded files' folder when there is no database."""

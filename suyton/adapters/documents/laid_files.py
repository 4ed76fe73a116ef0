"""Mirrors service-wide files, such as revocation lists, from the store to a local folder.

These files are uploaded on a page. The mirror has the same layout as the folders that an operator
fills by hand.
"""

import shutil
import threading
from collections.abc import Callable, Mapping
from pathlib import Path
from tempfile import mkdtemp
from weakref import finalize

from suyton.domain.documents import DocumentReference
from suyton.ports import DocumentStore

ListServiceFiles = Callable[[], Mapping[str, DocumentReference]]
"""Queries the database for the current files, by relative path such as ``crls/3f2a.crl``."""


class MirroredFiles:
    """A temporary folder of this process that mirrors the files listed in the database.

    The database is queried on every use, so a new file takes effect in all processes at once.
    """

    def __init__(self, store: DocumentStore, named: ListServiceFiles) -> None:
        self._store = store
        self._named = named
        self._copied: dict[str, DocumentReference] = {}
        self._lock = threading.Lock()
        self._home: Path | None = None

    def folder(self) -> Path | None:
        """Synchronize the folder and return it, or None if no file has been listed yet.

        Raises DocumentMissing, DocumentDamaged, StoreAway.
        """
        named = self._named()
        if not named and self._home is None:
            return None
        with self._lock:
            if self._home is None:
                self._home = Path(mkdtemp(prefix="suyton-files-"))
                finalize(self, shutil.rmtree, self._home, ignore_errors=True)
            home = self._home
            for path in self._copied.keys() - named.keys():
                (home / path).unlink(missing_ok=True)
                del self._copied[path]
            for path, file in named.items():
                if self._copied.get(path) != file:
                    self._copy_file(file, home / path)
                    self._copied[path] = file
        return home

    def _copy_file(self, file: DocumentReference, path: Path) -> None:
        path.parent.mkdir(exist_ok=True)
        # Replace atomically, so that a concurrent reader never sees a partial file.
        temporary = path.with_name(f".{path.name}")
        with self._store.open(file.sha256) as content, temporary.open("wb") as target:
            shutil.copyfileobj(content, target)
        temporary.replace(path)


def no_mirrored_folder() -> None:
    """Return no folder of uploaded files. The default when there is no database."""

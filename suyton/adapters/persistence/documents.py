"""Who uploaded each file, and which cases refer to it."""

from collections.abc import Collection
from datetime import datetime

from sqlalchemy import bindparam, exists, func, select

from suyton.adapters.persistence.audit_log import insert_if_absent
from suyton.adapters.persistence.tables.documents import DocumentUseRow, UploadRow
from suyton.adapters.persistence.transactions import Queries
from suyton.domain.documents import DocumentReference

_UNUSED = select(func.sum(UploadRow.size)).where(
    UploadRow.account_id == bindparam("account"),
    UploadRow.at >= bindparam("since"),
    ~exists().where(DocumentUseRow.sha256 == UploadRow.sha256),
)
_OWN = select(UploadRow.sha256).where(
    UploadRow.sha256.in_(bindparam("hashes", expanding=True)), UploadRow.account_id == bindparam("account")
)


class UploadRecords(Queries):
    """Records uploads and finds a file's uses, which together decide who may download it."""

    def note(self, file: DocumentReference, account_id: str, name: str, at: datetime) -> None:
        """Record that an account uploaded a file under ``name``. A repeat keeps the first record."""
        noted = {"account_id": account_id, "name": name, "at": at, "size": file.size}
        with self._transactions.write() as session:
            insert_if_absent(session, UploadRow, sha256=file.sha256, **noted)

    def unused(self, account_id: str, since: datetime) -> int:
        """Return how many bytes the account has uploaded since then that no case refers to."""
        ((size,),) = self._fetch(_UNUSED, account=account_id, since=since)
        return int(size or 0)

    def is_from(self, sha256: str, account_id: str) -> bool:
        return bool(self.find_own([sha256], account_id))

    def find_own(self, hashes: Collection[str], account_id: str) -> set[str]:
        """Return those of these hashes whose files the account has uploaded."""
        return {one for (one,) in self._fetch(_OWN, hashes=[*hashes], account=account_id)}

    def names_of(self, sha256: str) -> tuple[str, ...]:
        """List the names under which a file was uploaded, earliest first."""
        names = select(UploadRow.name).where(UploadRow.sha256 == sha256).order_by(UploadRow.at, UploadRow.account_id)
        return tuple(dict.fromkeys(self._list(names)))

    def list_referring_chains(self, sha256: str) -> tuple[str, ...]:
        """List the chains that refer to a file, such as ``nomination:2023.vhxh.ban-dan-toc``."""
        chains = select(DocumentUseRow.chain).where(DocumentUseRow.sha256 == sha256).order_by(DocumentUseRow.chain)
        return self._list(chains)

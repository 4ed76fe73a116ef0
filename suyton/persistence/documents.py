"""Who handed a file in, and which cases name it."""

from datetime import datetime

from sqlalchemy import exists, func, select

from suyton.domain.documents import DocumentReference
from suyton.persistence.book import insert_unless_there
from suyton.persistence.tables.documents import DocumentUseRow, HandedInRow
from suyton.persistence.transactions import Queries


class HandedIn(Queries):
    """Who handed which file in, and where files are named: what decides who may fetch one."""

    def note(self, file: DocumentReference, account_id: str, name: str, at: datetime) -> None:
        """``account_id`` handed it in, as ``name``. Noting the same again keeps the first."""
        noted = {"account_id": account_id, "name": name, "at": at, "size": file.size}
        with self._transactions.write() as session:
            insert_unless_there(session, HandedInRow, sha256=file.sha256, **noted)

    def unused(self, account_id: str, since: datetime) -> int:
        """How many bytes this account has handed in since then that no case names yet."""
        is_used = exists().where(DocumentUseRow.sha256 == HandedInRow.sha256)
        own = (HandedInRow.account_id == account_id, HandedInRow.at >= since, ~is_used)
        return int(self._find(select(func.sum(HandedInRow.size)).where(*own)) or 0)

    def is_from(self, sha256: str, account_id: str) -> bool:
        with self._transactions.read() as session:
            return session.get(HandedInRow, (sha256, account_id)) is not None

    def names_of(self, sha256: str) -> tuple[str, ...]:
        """List what a file was called by those who handed it in, the first of them first."""
        names = (
            select(HandedInRow.name)
            .where(HandedInRow.sha256 == sha256)
            .order_by(HandedInRow.at, HandedInRow.account_id)
        )
        return tuple(dict.fromkeys(self._list(names)))

    def chains_naming(self, sha256: str) -> tuple[str, ...]:
        """The chains of whatever names it, such as ``nomination:2023.vhxh.ban-dan-toc``."""
        chains = (
            select(DocumentUseRow.chain)
            .where(DocumentUseRow.sha256 == sha256)
            .order_by(DocumentUseRow.chain)
        )
        return self._list(chains)

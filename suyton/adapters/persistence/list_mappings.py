"""Stores how a unit or a province corrected the reading of its lists."""

from collections.abc import Mapping
from itertools import islice

from sqlalchemy import select

from suyton.adapters.persistence.audit_log import insert_if_absent
from suyton.adapters.persistence.tables.documents import ListMappingRow
from suyton.adapters.persistence.transactions import Queries

MAX_SAVED = 1000
"""The most headings, and the most answers for one field. Beyond it, earlier ones are dropped."""

Texts = Mapping[str, str]


class ListMappings(Queries):
    """Stores users' corrections to list imports: the field of each column heading, and the value of each text."""

    def find_import_corrections(self, kind: str, owner_id: str) -> tuple[Texts, Mapping[str, Texts]]:
        """Return the saved columns and answers; both are empty if nothing was saved."""
        with self._transactions.open_read_session() as session:
            row = session.get(ListMappingRow, (kind, owner_id))
            return (row.columns, row.answers) if row else ({}, {})

    def save_import_corrections(self, kind: str, owner_id: str, columns: Texts, answers: Mapping[str, Texts]) -> None:
        """Add corrections to those that are saved, replacing any for the same heading or text."""
        key = {"kind": kind, "owner_id": owner_id}
        with self._transactions.open_write_session() as session:
            insert_if_absent(session, ListMappingRow, **key, columns={}, answers={})
            row = session.scalars(select(ListMappingRow).filter_by(**key).with_for_update()).one()
            row.columns = _merge_keeping_newest(row.columns, columns)
            row.answers = row.answers | {
                name: _merge_keeping_newest(row.answers.get(name, {}), texts) for name, texts in answers.items()
            }


def _merge_keeping_newest(saved: Texts, added: Texts) -> dict[str, str]:
    return dict(islice({**added, **saved, **added}.items(), MAX_SAVED))

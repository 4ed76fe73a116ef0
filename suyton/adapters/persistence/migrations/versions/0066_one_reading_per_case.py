"""Keep one row for what an account has read of a case: with an appraiser's warnings, and with the file to sign."""

from collections import defaultdict
from hashlib import sha256

import sqlalchemy as sa
from alembic import op

revision = "0066"
down_revision = "0065"
branch_labels = None
depends_on = None


def upgrade() -> None:
    columns_by_key = _merge_old_rows(op.get_bind())
    op.drop_table("read_papers")
    op.drop_table("readings")
    readings = op.create_table(
        "readings",
        sa.Column("account_id", sa.Text(), primary_key=True),
        sa.Column("chain", sa.Text(), primary_key=True),
        sa.Column("revision", sa.Integer(), nullable=False),
        sa.Column("words", sa.Text(), nullable=False),
        sa.Column("warnings", sa.Text(), nullable=False),
        sa.Column("file_hash", sa.Text(), nullable=False),
    )
    rows = [
        {"account_id": account_id, "chain": chain, **columns} for (account_id, chain), columns in columns_by_key.items()
    ]
    op.bulk_insert(readings, rows)


def _merge_old_rows(connection: sa.Connection) -> dict[tuple[str, str], dict[str, object]]:
    columns_by_key: dict[tuple[str, str], dict[str, object]]
    columns_by_key = defaultdict(lambda: {"revision": 0, "words": "", "warnings": "", "file_hash": ""})

    for row in connection.execute(sa.text("SELECT * FROM readings WHERE chain NOT LIKE 'form:%'")):
        columns = columns_by_key[row.account_id, row.chain.removesuffix("/findings")]
        if row.revision:  # the row of an appraiser's warnings has none
            columns.update(revision=row.revision, words=row.content_hash)
        if row.warnings and row.is_complete:
            columns["warnings"] = " ".join(sha256(text.encode()).hexdigest()[:10] for text in row.warnings.split())

    for row in connection.execute(sa.text("SELECT * FROM read_papers")):
        columns_by_key[row.account_id, f"decision:{row.decision_id}"]["file_hash"] = row.sha256
    return columns_by_key

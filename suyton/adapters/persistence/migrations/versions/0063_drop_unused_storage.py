"""Drop what only the public-service portal and the processes of earlier releases used."""

from alembic import op

revision = "0063"
down_revision = "0062"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.drop_table("portal_untold")
    op.execute("INSERT INTO pending_upgrades (name) SELECT 'delete_portal_schedule' FROM provinces LIMIT 1")

    op.execute("DELETE FROM pending_upgrades WHERE name = 'restart_old_runs'")
    op.execute("DROP TABLE IF EXISTS alembic_version")
    op.drop_index("ix_subjects_name_key", "subjects")
    op.drop_column("subjects", "name_key")
    op.drop_column("read_papers", "is_left")

"""Have the first new worker check the running cases again, and give a new period to those that lost their deadline."""

from alembic import op

revision = "0059"
down_revision = "0058"
branch_labels = None
depends_on = None


def upgrade() -> None:
    op.execute("INSERT INTO pending_upgrades (name) VALUES ('restart_old_runs') ON CONFLICT DO NOTHING")
    op.execute("INSERT INTO pending_upgrades (name) SELECT 'start_lost_deadlines' FROM nominations LIMIT 1")

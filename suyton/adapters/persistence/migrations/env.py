"""The Alembic environment, which gets its connection from ``suyton.adapters.persistence.maintenance.schema_migration``."""

from alembic import context

from suyton.adapters.persistence.schema_revision import REVISION_TABLE
from suyton.adapters.persistence.tables import Base

context.configure(
    connection=context.config.attributes["connection"],
    target_metadata=Base.metadata,
    compare_type=True,
    version_table=REVISION_TABLE,
)
with context.begin_transaction():
    context.run_migrations()

"""One Alembic migration per file."""

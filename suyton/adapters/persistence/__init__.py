"""Database adapters for the ports: SQLAlchemy, with the same code for SQLite and PostgreSQL."""

"""All tables. Importing this package fills ``Base.metadata``."""

from suyton.adapters.persistence.tables import (
    audit_log,
    ballots,
    bodies,
    cases,
    documents,
    history_imports,
    personal,
    records,
    rules,
    signing,
    subscriptions,
)
from suyton.adapters.persistence.tables.base import Base

__all__ = [
    "Base",
    "audit_log",
    "ballots",
    "bodies",
    "cases",
    "documents",
    "history_imports",
    "personal",
    "records",
    "rules",
    "signing",
    "subscriptions",
]

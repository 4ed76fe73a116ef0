"""Temporal activities: the workflows' I/O. Each is idempotent."""

import suyton  # noqa: F401  (keeps the former paths of moved modules importing)

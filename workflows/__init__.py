"""Temporal workflows that run the award process. They are deterministic and do no I/O."""

import suyton  # noqa: F401  (keeps the former paths of moved modules importing)

"""Temporal workflows that run the award process. They are deterministic and do no I/O."""

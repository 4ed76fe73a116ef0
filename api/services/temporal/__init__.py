"""The API's Temporal client code, and reconciliation of workflows with the database.

``sender`` sends acts to workflows, ``starts`` starts workflows, and ``errors`` classifies Temporal's errors.
``repairs`` restarts lost or stale workflows. ``lost_updates`` finds acts that are only in the audit log
(docs/architecture.md, “Why two truths”).
"""

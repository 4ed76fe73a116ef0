"""The API's Temporal client code, and reconciliation of workflows with the database.

``sender`` sends acts to workflows, ``starts`` starts workflows, and ``errors`` classifies Temporal's errors.
``repairs`` restarts a lost or stale workflow, and ``full_repair`` does so for all. ``relay`` delivers stored messages.
``lost_updates`` finds acts that are only in the audit log. ``upgrade`` takes over the cases of an earlier release.
"""

"""The API's Temporal client code, and reconciliation of workflows with the database.

``sender`` sends acts to workflows, ``starts`` starts workflows, and ``errors`` classifies Temporal's errors.
``repairs`` compares one case with its workflow, and closes the gap. ``reconciler`` does so in the background, also for
the cases that ``unknown_acts`` finds, and ``full_repair`` does so for an operator. ``losses`` finds the acts that the
database has lost. ``relay`` delivers stored messages. ``upgrade`` takes over the cases of an earlier release.
"""

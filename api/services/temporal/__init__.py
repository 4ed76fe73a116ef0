"""The API's Temporal client code, and reconciliation of workflows with the database.

``act_sender`` sends acts to workflows, ``workflow_starts`` starts workflows, ``waiting`` waits for an act's effects,
and ``errors`` classifies Temporal's errors. ``repairs`` compares one case with its workflow, and closes the gap.
``reconciler`` does so in the background, also for the cases that ``unrecorded_acts`` finds, and ``full_repair`` does so
for an operator. ``lost_acts`` finds the acts that the database has lost. ``message_relay`` delivers stored messages.
``upgrade`` takes over the cases of an earlier release.
"""

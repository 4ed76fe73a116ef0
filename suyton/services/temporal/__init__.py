"""The API's Temporal client code, and reconciliation of workflows with the database.

``act_sender`` sends acts to workflows, ``workflow_start_options`` starts workflows, ``waiting_for_effects`` waits for
an act's effects, and ``errors`` classifies Temporal's errors. ``workflow_repair`` compares one case with its workflow,
and closes the gap. ``reconciler`` does so in the background, also for the cases that ``unrecorded_acts`` finds, and
``full_repair`` does so for an operator. ``lost_act_detection`` finds the acts that the database has lost.
``message_relay`` delivers stored messages. ``workflow_upgrade`` takes over the cases of an earlier release.
"""

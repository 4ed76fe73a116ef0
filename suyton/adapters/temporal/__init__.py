"""Connects to Temporal as a client, and finds the workers that poll it."""

TASK_QUEUE = "suyton"
DEPLOYMENT = "suyton"
"""The name of the Temporal worker deployment, which holds the versions of our workers."""

"""Connects to Temporal as a client, and finds the workers that poll it."""

TASK_QUEUE = "suyton"

"""The client's side of Temporal: connecting, and finding out which workers poll."""

TASK_QUEUE = "suyton"

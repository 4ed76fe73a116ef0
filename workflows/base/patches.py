"""The Temporal patch that implies earlier ones. Each patch marker adds two history events."""

from temporalio import workflow

WRITES_LESS = "write-less-for-each-act"
"""Patch id. Before it, each notice was written in its own transaction after the act, a reminder was
sent even if its time was past when the wait began, and every queued act updated the `Stage` search
attribute.
"""


def has_earlier_patch(patch: str) -> bool:
    """Check a patch that is older than `WRITES_LESS`, without adding its marker to new runs."""
    return workflow.patched(WRITES_LESS) or workflow.patched(patch)

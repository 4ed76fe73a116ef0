"""The patch that implies earlier ones. Each patch that a run asks for costs it two events."""

from temporalio import workflow

WRITES_LESS = "write-less-for-each-act"
"""A patch: before it, each notice had a transaction of its own after its act, a reminder came even
if its time was past when the wait began, and every act of a queue updated the stage attribute."""


def has_earlier_patch(patch: str) -> bool:
    """Ask for a patch that is older than ``WRITES_LESS``, without a marker of its own in new runs."""
    return workflow.patched(WRITES_LESS) or workflow.patched(patch)

"""Where things are found on Temporal: the task queue, workflow ids and update ids."""

TASK_QUEUE = "suyton"

DEPLOYMENT = "suyton"
"""Under which name Temporal keeps the versions of our workers."""

VERIFICATION = "verification"
"""The schedule that looks through the book every night, and the workflow that it starts."""


PORTAL = "portal"
"""The schedule that tells the public-service portal, and the workflow that it starts."""

REMINDERS = "reminders"
"""The schedule that reminds units every morning, and the workflows that it starts."""

LETTERS, LETTERS_AT_ONCE = "letters", "letters-at-once"
"""The schedules that write to people every working morning, and what they want to know at once; and
the workflows that they start."""


def nomination_workflow_id(nomination_id: str) -> str:
    """The workflow that holds this nomination; the same words name its audit chain."""
    return f"nomination:{nomination_id}"


def round_workflow_id(round_id: str) -> str:
    """The workflow that holds this bloc's year; the same words name its audit chain."""
    return f"round:{round_id}"


def sitting_workflow_id(sitting_id: str) -> str:
    """The workflow that holds this sitting; the same words name its audit chain."""
    return f"sitting:{sitting_id}"


def decision_workflow_id(decision_id: str) -> str:
    """The workflow that holds this decision; the same words name its audit chain."""
    return f"decision:{decision_id}"


def is_workflow(chain: str) -> bool:
    """Whether this chain of the book is that of a case which a workflow holds."""
    return chain.split(":", 1)[0] in {"nomination", "round", "sitting", "decision"}


def update_id(account_id: str, idempotency_key: str) -> str:
    """Build the id of a person's update. Two people may choose the same key by chance."""
    return f"{account_id}:{idempotency_key}"


_AGAIN = "\n"
"""No key has a line break."""


def asked_again(done_as: str, attempt: str) -> str:
    """The id of an update that was refused before for a reason that holds no more.

    Temporal gives the first answer again to whoever asks under the same id, for as long as a run
    lasts. The act itself keeps its key.
    """
    return f"{done_as}{_AGAIN}{attempt}"


def key_of(update: str) -> str:
    """The act's key, whichever attempt at it an update is."""
    return update.partition(_AGAIN)[0]

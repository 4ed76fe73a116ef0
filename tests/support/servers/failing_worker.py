"""A worker that fails at one point of a count or of a paper's path: ``python -m tests.support.servers.failing_worker die
opened``.

``die`` is SIGKILL, as when the machine loses power there. ``hold FOLDER`` waits there: it creates the file ``held`` in
the folder, and continues once a file ``go`` appears in it.
"""

import os
import signal
import sys
import time
from collections.abc import Callable
from functools import wraps
from pathlib import Path
from typing import Any

import worker
from suyton.adapters.ballot_encryption import published_count_file
from suyton.adapters.persistence.cases.ballot_box import SqlBallotBox
from suyton.adapters.persistence.cases.repository import SqlCaseRepository
from suyton.domain.decision.state import Decision
from suyton.domain.procedure import Step
from suyton.ports import RecordedDecision

POINTS: dict[str, tuple[Any, str]] = {
    "opened": (SqlBallotBox, "papers"),
    "recording": (published_count_file, "hash_count_text"),
    "recorded": (SqlBallotBox, "record_count"),
    "key_gone": (SqlBallotBox, "drop_key"),
}
"""After which call of the count; ``recording`` is inside its transaction, before the commit."""

ACTS = {
    "signed": "signer:decision:signed",
    "numbered": "clerk:decision:numbered",
    "filled": "decision:decision:filled",
    "issued": "clerk:decision:issued",
}
"""A paper's way: once the act of this tag is written, and before Temporal hears of it."""

HELD = "held"
GO = "go"


def strike_after(point: str, strike: Callable[[], None]) -> None:
    """Let ``strike`` happen each time that the call at the point has been made."""
    owner, name = POINTS[point]
    original = getattr(owner, name)

    @wraps(original)
    def struck(*given: Any) -> Any:
        answer = original(*given)
        strike()
        return answer

    setattr(owner, name, struck)


def strike_once_written(tag: str, strike: Callable[[], None]) -> None:
    """Let ``strike`` happen each time that an act of this tag has been written."""
    original = SqlCaseRepository.record_decision

    @wraps(original)
    def struck(register: SqlCaseRepository, step: Step[Decision], *notices: Any) -> RecordedDecision:
        answer = original(register, step, *notices)
        if step.entry.tag == tag:
            strike()
        return answer

    setattr(SqlCaseRepository, "record_decision", struck)  # noqa: B010 (a method is not assigned to)


def die() -> None:
    os.kill(os.getpid(), signal.SIGKILL)


def hold_in(folder: Path) -> Callable[[], None]:
    """Wait in the middle of what is being done, the first time."""

    def hold() -> None:
        (folder / HELD).touch()
        while not (folder / GO).exists():
            time.sleep(0.02)

    return hold


if __name__ == "__main__":
    how, point, *folder = sys.argv[1:]
    blow = die if how == "die" else hold_in(Path(folder[0]))
    if point in ACTS:
        strike_once_written(ACTS[point], blow)
    else:
        strike_after(point, blow)
    worker.main()

"""What users and timers try in a state. The domain refuses most of it.

Each module has a `list_moves` for one type of case. A move needs a condition only to fill in its request, or to keep
the number of states finite.
"""

from tests.explorer.case_types import TRANSITIONS_BY_TAG, get_noun
from tests.explorer.moves import decision, nomination, round_, sitting

_MODULES = {"nomination": nomination, "round": round_, "sitting": sitting, "decision": decision}
_ACTS_AT_STAGES = {(noun, row.act, stage) for (noun, _), row in TRANSITIONS_BY_TAG.items() for stage in row.at}


def list_moves(world):
    """Yield the moves on all cases, and those that open a sitting or a draft."""
    for case in world.cases.values():
        yield from list_moves_on(world, case)
    yield from sitting.list_convenings(world)
    yield from decision.list_drafts(world)


def list_moves_on(world, case):
    noun = get_noun(case.chain)
    return (move for move in _MODULES[noun].list_moves(world, case) if (noun, move.act, case.stage) in _ACTS_AT_STAGES)

"""The table, the tasks and the signals of each of the four types of case."""

from collections.abc import Callable
from dataclasses import dataclass

from suyton.domain.decision import outgoing_signals as decision_signals
from suyton.domain.decision import tasks as decision_tasks
from suyton.domain.decision.procedure import PROCEDURE as DECISIONS
from suyton.domain.nomination import tasks as nomination_tasks
from suyton.domain.nomination.procedure import PROCEDURE as NOMINATIONS
from suyton.domain.procedure import Procedure
from suyton.domain.round import outgoing_signals as round_signals
from suyton.domain.round import tasks as round_tasks
from suyton.domain.round.procedure import PROCEDURE as ROUNDS
from suyton.domain.sitting import outgoing_signals as sitting_signals
from suyton.domain.sitting import tasks as sitting_tasks
from suyton.domain.sitting.procedure import PROCEDURE as SITTINGS


@dataclass(frozen=True)
class CaseType:
    """The procedure of one type of case, and the functions that derive its tasks and signals."""

    procedure: Procedure
    list_open_tasks: Callable
    derive_signals: Callable | None = None


EXPLORED_CASE_TYPES = {
    "nomination": CaseType(NOMINATIONS, nomination_tasks.list_open_tasks),
    "round": CaseType(ROUNDS, round_tasks.list_open_tasks, round_signals.derive_signals),
    "sitting": CaseType(SITTINGS, sitting_tasks.list_open_tasks, sitting_signals.derive_signals),
    "decision": CaseType(DECISIONS, decision_tasks.list_open_tasks, decision_signals.derive_signals),
}
TRANSITIONS_BY_TAG = {
    (noun, row.tag): row for noun, case_type in EXPLORED_CASE_TYPES.items() for row in case_type.procedure.transitions
}
"""Every row of the four tables, by type of case and audit tag."""


def get_noun(chain):
    return chain.partition(":")[0]


def list_open_tasks(case):
    return EXPLORED_CASE_TYPES[get_noun(case.chain)].list_open_tasks(case)

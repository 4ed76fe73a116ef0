"""The gate on pairs: each act that changes a case from outside has met a case at every stage."""

from collections.abc import Collection
from itertools import product
from typing import Any

from suyton.domain.nomination.procedure import NominationStage
from tests.simulation.persons import Persons
from tests.simulation.view import View
from tests.simulation.world import Step

Pair = tuple[str, str]
"""A disturbance and a stage."""

DISTURBANCES = {
    "join": ("record.join",),
    "part": ("record.part",),
    "move": ("record.carry",),
    "import": ("history_import.import_history",),
    "undo of an import": ("history_import.undo_history_import",),
    "merger": ("unit.merge",),
    "change of rules": ("province.set_allowance", "province.set_award", "province.set_rule"),
}
"""Each with its moves."""
STAGES = (*(stage.value for stage in NominationStage if stage is not NominationStage.NEW), "signed", "numbered")
"""A nomination's stages, and the two of its decision between signature and issue."""
PAIRS = tuple(product(DISTURBANCES, STAGES))


def find_stage(case, view: View) -> str:
    decision = view.states[f"decision:{case.decision_id}"] if case.stage == "in_signing" else case
    return str(decision.stage)


def list_pairs_met(step: Step, receipt: dict[str, Any], view: View, persons: Persons) -> set[Pair]:
    """List the pairs of an accepted act, before the ledger has it."""
    disturbance = next((name for name, moves in DISTURBANCES.items() if step.move in moves), None)
    if disturbance is None:
        return set()
    cases = view.list_states("nomination")
    if disturbance == "merger":
        met = [case for case in cases if f"unit:{case.unit_id}" == receipt["chain"]]
    elif disturbance == "change of rules":
        met = [case for case in cases if case.award_id == step.body["award_id"]]
    else:
        entries = [entry for entry in view.entries if entry.chain.startswith("subject:")]
        ids = {
            id_ for entry in entries for id_ in (entry.chain.partition(":")[2], entry.facts.get("earlier_record", ""))
        }
        if disturbance == "move":  # only a unit stands in a bloc, and it cannot move; its people can
            ids |= {view.records[record_id].unit_id for record_id in ids & view.records.keys()}
        met = [case for case in cases if persons.find_person(case.honoured_id) & ids]
    return {(disturbance, find_stage(case, view)) for case in met}


def list_pair_complaints(met: Collection[Pair]) -> list[str]:
    return [
        f"No {disturbance} met a case at {stage}. Lead there in tests/simulation/parades.py."
        for disturbance, stage in PAIRS
        if (disturbance, stage) not in met
    ]

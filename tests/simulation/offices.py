"""The ledger's own account of who may act for which unit: by office, as a substitute, as a parent or as a successor."""

from collections import defaultdict
from collections.abc import Set

from tests.simulation.world import OUTSIDER, UNITS, Step


class Offices:
    """Offices and absences never end here, so this gives the most that an account can rightly hold."""

    def __init__(self) -> None:
        self._unit_ids: dict[str, set[str]] = defaultdict(set, {unit_id: {unit_id} for unit_id in (*UNITS, OUTSIDER)})
        self._stands_in_for: dict[str, set[str]] = defaultdict(set)
        self._parent_ids: dict[str, str] = {}
        self.successor_ids: dict[str, str] = {}

    def enter(self, step: Step, receipt: dict) -> None:
        """Note an act that was accepted."""
        case_id = receipt.get("chain", "").partition(":")[2]
        role, _, unit_id = (step.body.get("office") or "").partition("/")
        if role == "unit_officer":
            self._unit_ids[case_id].add(unit_id)
        elif step.move == "account.enter_absence":
            self._stands_in_for[step.body["substitute"]].add(case_id)
        elif step.move == "unit.set_parent":
            self._parent_ids[case_id] = step.body["parent_id"]
        elif step.move == "unit.merge":
            self.successor_ids[case_id] = step.body["successor_id"]
        elif step.move == "unit.take_back_change":
            self.successor_ids.pop(case_id, None)

    def add_merged_units(self, unit_ids: Set[str]) -> set[str]:
        return _add_units_under(unit_ids, self.successor_ids)

    def list_own_units(self, login: str) -> set[str]:
        """List the units for which an account acts without being their parent's officer."""
        accounts = (login, *self._stands_in_for[login])
        return self.add_merged_units({unit_id for account_id in accounts for unit_id in self._unit_ids[account_id]})

    def list_units_in_reach(self, login: str) -> set[str]:
        return _add_units_under(self.list_own_units(login), self._parent_ids | self.successor_ids)


def _add_units_under(unit_ids: Set[str], above: dict[str, str]) -> set[str]:
    reached_ids = set(unit_ids)
    while under := {unit_id for unit_id, upper in above.items() if upper in reached_ids} - reached_ids:
        reached_ids |= under
    return reached_ids

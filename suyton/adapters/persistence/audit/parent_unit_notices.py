"""Notices that tell a unit who its parent is and what that parent did for it, written in the act's transaction."""

from collections.abc import Iterator

from suyton.domain.audit import Entry
from suyton.domain.procedure import Step
from suyton.domain.roles_and_permissions import Role
from suyton.domain.units.organisation import UnitHistories, UnitHistory
from suyton.domain.working_days import to_local_date
from suyton.ports import Notice


def build_parent_change_notices(units_before: UnitHistories, step: Step[UnitHistory]) -> Iterator[Notice]:
    unit_history = step.state
    entry = step.entry
    former_parent_id = units_before.get_history(unit_history.unit_id).parent_id
    day = to_local_date(entry.at)
    for code, parent_id in (("parent_removed", former_parent_id), ("parent_set", unit_history.parent_id)):
        if parent_id and former_parent_id != unit_history.parent_id:
            parent_name = units_before.get_history(parent_id).name_on(day)
            params = {"unit": unit_history.name_on(day), "parent": parent_name, "by": entry.account_name}
            key = f"{entry.chain}:{entry.key}:{code}"
            yield Notice(
                key=key,
                role=Role.UNIT_OFFICER,
                scope_id=unit_history.unit_id,
                subject=entry.chain,
                code=code,
                at=entry.at,
                facts=params,
            )


def make_parent_acted_notice(unit_histories: UnitHistories, entry: Entry) -> Notice:
    """Build the notice that tells a unit that its parent acted for it; one per case, kind of act, account and day."""
    day = to_local_date(entry.at)
    unit_name = unit_histories.get_history(entry.scope_id).name_on(day)
    parent_name = unit_histories.get_history(entry.author.inherited_from).name_on(day)
    return Notice(
        key=f"{entry.chain}:parent_acted:{entry.scope_id}:{entry.tag}:{entry.account_id}:{day}",
        role=Role.UNIT_OFFICER,
        scope_id=entry.scope_id,
        subject=entry.chain,
        code="parent_acted",
        at=entry.at,
        facts={"by": entry.account_name, "parent": parent_name, "unit": unit_name, "tag": entry.tag},
    )

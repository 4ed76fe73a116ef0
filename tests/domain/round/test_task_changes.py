"""Which of a round's tasks an audit entry announces."""

import pytest

from suyton.domain.round.procedure import MEMBERS_CHANGED
from suyton.domain.waits.task_changes import TaskEntry, list_task_changes

LEADERS_TASK = '[["open_ballot","bloc_leader","vhxh/2026",null,null]]'


@pytest.mark.parametrize(("tag", "acts"), [(MEMBERS_CHANGED, ["open_ballot"]), ("bloc:year:reviewed", [])])
def test_a_change_of_members_announces_the_leaders_task_again_because_another_unit_may_lead(tag, acts):
    entry = TaskEntry(tag, role="", scope_id="", on_behalf_of="", awaits_fact=LEADERS_TASK, tasks_fact=None)
    _, changes = list_task_changes([entry, entry])
    assert [task.act for task in changes.tasks] == acts

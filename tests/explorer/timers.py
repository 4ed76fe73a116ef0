"""Runs a case's real workflow from one state, with nobody acting, and notes the alarms that it rings."""

import asyncio
from contextlib import suppress
from types import SimpleNamespace
from unittest.mock import patch

from temporalio import workflow

from activities.ballot_boxes import BallotActivities
from activities.case_storage import CaseActivities
from suyton.domain.alarms import AlarmKind
from tests.explorer.case_types import get_noun
from workflows.bloc_round import BlocRoundWorkflow
from workflows.decision import DecisionWorkflow
from workflows.messages import DecisionCase, NominationCase, RoundCase, SittingCase
from workflows.nomination import NominationWorkflow
from workflows.sitting import SittingWorkflow

WORKFLOWS_AND_INPUTS = {
    "nomination": (NominationWorkflow, NominationCase),
    "round": (BlocRoundWorkflow, RoundCase),
    "sitting": (SittingWorkflow, SittingCase),
    "decision": (DecisionWorkflow, DecisionCase),
}
RUN_INFO = SimpleNamespace(
    is_continue_as_new_suggested=lambda: False, get_current_history_length=lambda: 0, typed_search_attributes={}
)


class WaitsForEver(Exception):
    """The run waits without a timer."""


class ActsByItself(Exception):
    """The run counts a vote or records a silence, which leads to another state of the search."""


class SoloRun:
    """Stands in for Temporal: each timer fires at once, and the database holds the run's own state."""

    def __init__(self, case):
        self._case = case
        self._now = case.stage_since
        self.rung_deadlines = set()

    async def wait_condition(self, is_met, timeout=None, **_):  # noqa: ASYNC109 (the SDK's signature)
        if is_met():
            return
        if timeout is None:
            raise WaitsForEver
        self._now += timeout
        raise TimeoutError

    async def run_activity(self, activity, argument, **_):
        if activity is CaseActivities.record_alarms:
            self.rung_deadlines |= {alarm.due_at for alarm in argument.alarms if alarm.kind is AlarmKind.DEADLINE}
        elif activity.__name__ == f"find_{get_noun(self._case.chain)}":
            return self._case
        elif activity is not BallotActivities.open_box:
            raise ActsByItself
        return None

    def run(self, rulebook):
        workflow_class, input_class = WORKFLOWS_AND_INPUTS[get_noun(self._case.chain)]
        workflow_input = input_class(self._case, rulebook)
        temporal = patch.multiple(
            workflow,
            now=lambda: self._now,
            info=lambda: RUN_INFO,
            all_handlers_finished=lambda: True,
            set_current_details=lambda _: None,
            wait_condition=self.wait_condition,
            execute_local_activity_method=self.run_activity,
        )
        no_number_filler = patch.object(DecisionWorkflow, "_fill_missing_numbers", lambda _: asyncio.sleep(0))
        with temporal, no_number_filler, suppress(WaitsForEver):
            asyncio.run(workflow_class(workflow_input).run(workflow_input))


def list_untimed_tasks(case, tasks, rulebook):
    """List the tasks whose deadline has not rung when the case's run ends or waits for ever."""
    solo_run = SoloRun(case)
    try:
        solo_run.run(rulebook)
    except ActsByItself:
        return []
    return [task for task in tasks if task.until and task.until not in solo_run.rung_deadlines]

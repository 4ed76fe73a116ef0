"""What Temporal must know before a worker starts: what it is to begin by itself, and when."""

from contextlib import suppress
from dataclasses import replace
from datetime import timedelta

from temporalio.api.enums.v1 import IndexedValueType
from temporalio.api.operatorservice.v1 import AddSearchAttributesRequest
from temporalio.client import (
    Client,
    RPCError,
    Schedule,
    ScheduleActionStartWorkflow,
    ScheduleAlreadyRunningError,
    ScheduleCalendarSpec,
    ScheduleIntervalSpec,
    ScheduleRange,
    ScheduleSpec,
    ScheduleUpdate,
    ScheduleUpdateInput,
)

from workflows.addresses import (
    LETTERS,
    LETTERS_AT_ONCE,
    PORTAL,
    REMINDERS,
    TASK_QUEUE,
    VERIFICATION,
)
from workflows.letters import LettersWorkflow
from workflows.portal import PortalWorkflow
from workflows.reminders import RemindersWorkflow
from workflows.search_attributes import ALL as SEARCH_ATTRIBUTES
from workflows.verification import VerificationWorkflow

NIGHTLY = Schedule(
    action=ScheduleActionStartWorkflow(
        VerificationWorkflow.run, id=VERIFICATION, task_queue=TASK_QUEUE
    ),
    spec=ScheduleSpec(
        calendars=[ScheduleCalendarSpec(hour=[ScheduleRange(2)])],
        time_zone_name="Asia/Ho_Chi_Minh",
    ),
)
"""The book is looked through at two in the morning. One that still goes on is not overtaken."""

BEFORE_LETTERS = Schedule(
    action=ScheduleActionStartWorkflow(RemindersWorkflow.run, id=REMINDERS, task_queue=TASK_QUEUE),
    spec=ScheduleSpec(
        calendars=[ScheduleCalendarSpec(hour=[ScheduleRange(6)])],
        time_zone_name="Asia/Ho_Chi_Minh",
    ),
)
"""Reminders are there when the morning's letters are written."""

MORNINGS = Schedule(
    action=ScheduleActionStartWorkflow(LettersWorkflow.run, id=LETTERS, task_queue=TASK_QUEUE),
    spec=ScheduleSpec(
        calendars=[
            ScheduleCalendarSpec(hour=[ScheduleRange(6)], minute=[ScheduleRange(30)]),
        ],
        time_zone_name="Asia/Ho_Chi_Minh",
    ),
)
"""People find their letter when they come to work; whether they do, the post asks the calendar."""

NEWS = Schedule(
    action=ScheduleActionStartWorkflow(
        LettersWorkflow.run, True, id=LETTERS_AT_ONCE, task_queue=TASK_QUEUE
    ),
    spec=ScheduleSpec(
        calendars=[
            ScheduleCalendarSpec(hour=[ScheduleRange(7, 18)], minute=[ScheduleRange(0, 59, 5)])
        ],
        time_zone_name="Asia/Ho_Chi_Minh",
    ),
)
"""Whoever wants to know something at once knows it within five minutes of the office's hours."""


EACH_MINUTE = Schedule(
    action=ScheduleActionStartWorkflow(PortalWorkflow.run, id=PORTAL, task_queue=TASK_QUEUE),
    spec=ScheduleSpec(intervals=[ScheduleIntervalSpec(every=timedelta(minutes=1))]),
)
"""So soon somebody sees at the public-service portal how their dossier goes on."""


async def prepare(client: Client, *, tells_portal: bool = False) -> None:
    """Tell the namespace what this version asks of it; again, or by several at once, is harmless.

    A schedule that somebody has paused stays so.
    """
    for key in SEARCH_ATTRIBUTES:
        wanted = AddSearchAttributesRequest(
            namespace=client.namespace,
            search_attributes={key.name: IndexedValueType.ValueType(key.indexed_value_type)},
        )
        # A hosted Temporal may leave this to its own console; cases start without them as well.
        with suppress(RPCError):
            await client.operator_service.add_search_attributes(wanted)
    # The first walk is made at once: a fault should not wait for the night to be seen.
    await _keep(client, VERIFICATION, NIGHTLY, at_once=True)
    await _keep(client, REMINDERS, BEFORE_LETTERS)
    await _keep(client, LETTERS, MORNINGS)
    if tells_portal:
        await _keep(client, PORTAL, EACH_MINUTE)
    await _keep(client, LETTERS_AT_ONCE, NEWS)


async def _keep(client: Client, name: str, wanted: Schedule, *, at_once: bool = False) -> None:
    def as_it_is_now(found: ScheduleUpdateInput) -> ScheduleUpdate:
        return ScheduleUpdate(replace(wanted, state=found.description.schedule.state))

    try:
        await client.create_schedule(name, wanted, trigger_immediately=at_once)
    except ScheduleAlreadyRunningError:
        await client.get_schedule_handle(name).update(as_it_is_now)

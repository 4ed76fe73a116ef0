"""More names than an act signals before it answers."""

from temporalio.api.enums.v1 import EventType

from suyton.domain.case_messages import MAX_SYNCHRONOUS_LIST_SIZE
from tests.factories.blanks import MERIT
from tests.support.office import Office

SIGNALLED = EventType.EVENT_TYPE_SIGNAL_EXTERNAL_WORKFLOW_EXECUTION_INITIATED


async def long_list(office: Office) -> None:
    """Round, sitting and decision send their signals in batches, each once, before they end."""
    office.rulebook = office.rulebook.only([MERIT])  # or the round would await a nomination for the flag
    office.change_ballot_rules("bloc_ballot", quota=None)
    await office.open_round()
    unit = office.units[0]
    names = [
        await office.propose(
            unit, id=f"{office.get_nomination_id(unit)}.{number:02}", subject_id=f"p{number}", subject_name="Lê Hà"
        )
        for number in range(MAX_SYNCHRONOUS_LIST_SIZE + 1)
    ]
    # The first nomination's history stands for all.
    others = {f"nomination:{nomination_id}" for nomination_id in names[1:]}
    office.started = {run: workflow_id for run, workflow_id in office.started.items() if workflow_id not in others}
    await office.score_units()
    for step in (office.put_to_vote, office.endorse_in_bloc, office.send_to_appraisal, office.pass_appraisal):
        await step(*names)
    sitting = await office.put_on_agenda(*names)
    await office.recommend_in_council(*names)
    decision = await office.grant_award(*names)
    for chain, acts in {office.round_chain: 3, f"sitting:{sitting}": 2, f"decision:{decision}": 2}.items():
        handle = office.client.get_workflow_handle(chain)
        await handle.result()
        kinds = [event.event_type for event in (await handle.fetch_history()).events]
        assert kinds.count(SIGNALLED) == len(names) * acts
        progress = office.database.case_queries.get_nomination_update_progress(chain)
        assert (progress.placed, progress.total) == (len(names), len(names))

"""A path on which the lists name their signals for what happened."""

from tests.support.office import Office


async def _list_received_signals(office: Office, nomination: str) -> list[str]:
    history = await office.client.get_workflow_handle(f"nomination:{nomination}").fetch_history()
    names = (e.workflow_execution_signaled_event_attributes.signal_name for e in history.events)
    return [name for name in names if name]


async def signals_named_for_what_happened(office: Office) -> None:
    """Temporal's timeline of a nomination reads as its route."""
    nomination = await office.create_nomination_at("awaiting_decision")
    await office.grant_award(nomination)
    assert await _list_received_signals(office, nomination) == [
        *("placed_on_ballot", "bloc_endorsed", "bloc_reported"),
        *("placed_on_agenda", "council_recommended"),
        *("placed_in_draft", "awarded"),
    ]

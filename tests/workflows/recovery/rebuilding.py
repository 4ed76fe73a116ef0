"""Terminate a case's workflow, and rebuild it from the database."""


async def rebuild(office, chain):
    await office.client.get_workflow_handle(chain).terminate("lost")
    await office.repairs.restart_if_lost(chain)
    await office.relay_messages()

"""Withdraw a nomination and count notices in a running office."""

import asyncio
from collections import Counter

from temporalio.service import RPCError

from suyton.domain.errors import DomainError
from suyton.domain.roles_and_permissions import Role
from tests.support.office import Office
from tests.support.people import build_person
from workflows.base.ids import build_update_id


async def withdraw(office: Office, nomination: str, key: str = "withdraw") -> str:
    """Withdraw as the API does it, or say by which refusal it could not be."""
    unit = office.get_nomination(nomination).unit_id
    chain = f"nomination:{nomination}"
    done_as = build_update_id(unit, key)
    refused = ""
    while office.database.case_queries.find_act_receipt(chain, done_as) is None:
        if refused:
            return refused
        try:
            await office.withdraw(nomination, key=key)
        except DomainError as refusal:
            refused = refusal.code
        except RPCError:  # the engine lost the task in a collision: the same act is sent again
            await asyncio.sleep(0.02)
    return "withdrawn"


async def count_notices(office: Office, role: Role, scope_id: str) -> Counter[str]:
    """Count each kind of notice that was sent to the holders of a role."""
    return await office.count_notices(build_person("reader", (role, scope_id)))

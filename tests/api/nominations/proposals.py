"""Propose nominations through the API, and read their stage."""

import httpx

from tests.api.callers import sign_in_client
from tests.fixtures.service import Service

UNITS = ("so-khoa-hoc", "bao-hiem")


async def propose_sudden_award(caller: httpx.AsyncClient, unit_id: str, deed: str = "Chống bão") -> str:
    """A case that lies before the standing body at once."""
    unit = await sign_in_client(caller, unit_id)
    return await unit.open_case("/nominations", await unit.build_sudden_proposal(unit_id, deed))


def read_stage(service: Service, case: str) -> str:
    return service.database.case_queries.get_nomination(case).stage

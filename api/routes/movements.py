"""The province's thematic movements over the JSON API."""

from api.acts.operations import add_operations
from api.acts.table import MOVEMENTS
from api.identity import SignedIn
from api.openapi import listing
from api.parts import TheParts
from api.routes.asking import AsOf
from api.routing import json_router
from api.schemas import examples
from api.schemas.answers import Listed
from suyton.domain.movement.movement import Movement

router = json_router("/movements", tags=["movements"])


@router.get("", **listing("The movements", examples.MOVEMENT))
def movements(caller: SignedIn, parts: TheParts, on: AsOf = None) -> Listed[Movement]:
    """List all movements, latest end date first."""
    return Listed(items=list(parts.database.movements.every(on)))


add_operations(router, "movement", MOVEMENTS)

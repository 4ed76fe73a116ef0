"""Routes for the authority to sign for the Chairman."""

from functools import partial

from api.routes.act_endpoints import add_act_routes, add_case_creation_route
from api.schemas import examples
from api.schemas.responses import Listed
from api.web.auth.identity import IdempotencyKey, SignedIn
from api.web.container import AppContainer
from api.web.openapi import build_database_act_openapi_args, build_list_route_openapi_args
from api.web.routing import create_json_router
from suyton.domain.audit import Receipt
from suyton.domain.authority import Assignment
from suyton.domain.decision.assignment import Assign, RevokeAssignment

assignments_router = create_json_router("/assignments", tags=["assignments"])

_assignment_receipt = partial(examples.example_receipt, "assignment:a-1")


@assignments_router.get("", **build_list_route_openapi_args("Signing authorities", examples.ASSIGNMENT))
def list_signing_assignments(caller: SignedIn, container: AppContainer) -> Listed[Assignment]:
    """List the signing authorities of every province, including ended ones, newest first."""
    by_province = (
        container.database.accounts.list_signing_assignments(one.id) for one in container.records.list_provinces()
    )
    return Listed(items=[assignment for found in by_province for assignment in found])


add_case_creation_route(assignments_router, Assign, service=lambda acts: acts.assignments.assign, location="")
add_act_routes(assignments_router, [RevokeAssignment])


@assignments_router.delete(
    "/{assignment_id}",
    name="end_authority",
    deprecated=True,
    **build_database_act_openapi_args(
        "End a signing authority now, without a reason",
        _assignment_receipt("chairman:assignment:revoked", "ended"),
        "wrong_stage",
    ),
)
async def end_authority_without_reason(
    assignment_id: str, caller: SignedIn, key: IdempotencyKey, container: AppContainer
) -> Receipt:
    """End an authority. Kept for older API clients; use the revocation operation instead."""
    return await container.acts.perform_act(assignment_id, key, RevokeAssignment(caller.actor, "Không nêu lý do"))

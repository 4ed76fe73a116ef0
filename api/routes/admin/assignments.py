"""Routes for the authority to sign for the Chairman."""

from contextlib import suppress
from functools import partial

from fastapi import Response

from api.schemas import examples
from api.schemas.request_bodies import AssignmentRevocation, NewAssignment
from api.schemas.responses import Listed
from api.services.visibility import get_staff_province_id
from api.web.auth.identity import IdempotencyKey, SignedIn
from api.web.container import AppContainer
from api.web.openapi import build_database_act_openapi_args, build_list_route_openapi_args
from api.web.routing import create_json_router
from suyton.domain.audit import Receipt
from suyton.domain.authority import Assignment, PaperAssignment, Role
from suyton.domain.errors import Unknown
from suyton.domain.procedure import Act
from workflows.base.ids import build_update_id

assignments_router = create_json_router("/assignments", tags=["assignments"])

_assignment_receipt = partial(examples.example_receipt, "assignment:a-1")


@assignments_router.get("", **build_list_route_openapi_args("Signing authorities", examples.ASSIGNMENT))
def list_signing_assignments(caller: SignedIn, container: AppContainer) -> Listed[Assignment]:
    """List the signing authorities of every province, including ended ones, newest first."""
    by_province = (
        container.database.accounts.list_signing_assignments(one.id) for one in container.records.list_provinces()
    )
    return Listed(items=[assignment for found in by_province for assignment in found])


@assignments_router.post(
    "",
    name="assign",
    **build_database_act_openapi_args(
        "Assign signing authority to a vice-chairman",
        _assignment_receipt("chairman:assignment:given", "live"),
        "reason_missing",
        "day_ahead",
        "deadline_in_past",
        "document_missing",
        "dossier_incomplete",
        "not_a_scan",
        "scan_in_parts",
        "assignment_before_paper",
        "own_assignment",
        "not_vice_chairman",
        "assignment_revoked",
        status=201,
    ),
)
def assign_signing_authority(
    body: NewAssignment, caller: SignedIn, key: IdempotencyKey, response: Response, container: AppContainer
) -> Receipt:
    """Assign authority as the Chairman, or as his office entering a hand-signed assignment."""
    # An empty province id makes the domain refuse the act.
    province_id = next(iter(caller.actor.scopes(Role.CHAIRMAN, caller.at)), "")
    paper = None
    if body.paper is not None:
        with suppress(Unknown):
            province_id = get_staff_province_id(container.records.list_provinces(), caller.actor, caller.at)
        entered = body.paper
        paper = PaperAssignment(entered.number, entered.decided_on, entered.scan)
    period = body.valid_from, body.valid_to
    photos = body.paper.photos if body.paper else ()
    receipt = container.acts.assignments.delegate_signing_authority(
        caller.actor, key, province_id, body.signer_id, period, paper, photos
    )
    response.headers["Location"] = "/api/v1/assignments"
    return receipt


@assignments_router.post(
    "/{assignment_id}/revocation",
    name="revoke",
    **build_database_act_openapi_args(
        "End a signing authority now",
        _assignment_receipt("chairman:assignment:revoked", "ended"),
        "reason_missing",
        "wrong_stage",
        "assignment_not_entered",
    ),
)
def revoke_signing_authority(
    assignment_id: str, body: AssignmentRevocation, caller: SignedIn, key: IdempotencyKey, container: AppContainer
) -> Receipt:
    """Revoke an authority, as the Chairman, or as his office if it entered the authority.

    Earlier signatures stay valid. The Chairman's revocation also ends the person's overlapping
    authorities, unless it is `from_start`.
    """
    act = Act(build_update_id(caller.account.id, key), caller.actor, caller.at, body.reason)
    return container.database.accounts.revoke_assignment(assignment_id, act, from_start=body.from_start)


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
def end_authority_without_reason(
    assignment_id: str, caller: SignedIn, key: IdempotencyKey, container: AppContainer
) -> Receipt:
    """End an authority. Kept for older API clients; use the revocation operation instead."""
    return revoke_signing_authority(
        assignment_id, AssignmentRevocation(reason="Không nêu lý do"), caller, key, container
    )

"""Routes for the authority to sign for the Chairman."""

from contextlib import suppress
from functools import partial

from fastapi import Response

from api.schemas import examples
from api.schemas.answers import (
    Listed,
)
from api.schemas.request_bodies import (
    AssignmentRevocation,
    NewAssignment,
)
from api.services.visibility import staffed_province
from api.web.auth.identity import Key, SignedIn
from api.web.container import AppContainer
from api.web.openapi import entering, listing
from api.web.routing import json_router
from suyton.domain.audit import Receipt
from suyton.domain.authority import Assignment, PaperAssignment, Role
from suyton.domain.errors import Unknown
from suyton.domain.procedure import Act
from workflows.base.ids import update_id

assignments_router = json_router("/assignments", tags=["assignments"])

_assignment_receipt = partial(examples.example_receipt, "assignment:a-1")


@assignments_router.get("", **listing("Signing authorities", examples.ASSIGNMENT))
def assignments(caller: SignedIn, container: AppContainer) -> Listed[Assignment]:
    """List the signing authorities of every province, including ended ones, newest first."""
    every = (
        container.database.accounts.assignments(one.id) for one in container.records.provinces()
    )
    return Listed(items=[assignment for found in every for assignment in found])


@assignments_router.post(
    "",
    **entering(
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
def assign(
    wanted: NewAssignment, caller: SignedIn, key: Key, response: Response, container: AppContainer
) -> Receipt:
    """Assign authority as the Chairman, or as his office entering a hand-signed assignment."""
    # An empty province id makes the domain refuse the act.
    province_id = next(iter(caller.actor.scopes(Role.CHAIRMAN, caller.at)), "")
    paper = None
    if wanted.paper is not None:
        with suppress(Unknown):
            province_id = staffed_province(container.records.provinces(), caller.actor, caller.at)
        entered = wanted.paper
        paper = PaperAssignment(entered.number, entered.decided_on, entered.scan)
    period = wanted.valid_from, wanted.valid_to
    photos = wanted.paper.photos if wanted.paper else ()
    receipt = container.acts.assignments.create_assignment(
        caller.actor, key, province_id, wanted.signer_id, period, paper, photos
    )
    response.headers["Location"] = "/api/v1/assignments"
    return receipt


@assignments_router.post(
    "/{assignment_id}/revocation",
    **entering(
        "End a signing authority now",
        _assignment_receipt("chairman:assignment:revoked", "ended"),
        "reason_missing",
        "wrong_stage",
        "assignment_not_entered",
    ),
)
def revoke(
    assignment_id: str,
    wanted: AssignmentRevocation,
    caller: SignedIn,
    key: Key,
    container: AppContainer,
) -> Receipt:
    """Revoke an authority, as the Chairman, or as his office if it entered the authority.

    Earlier signatures stay valid. The Chairman's revocation also ends the person's overlapping
    authorities, unless it is `from_start`.
    """
    act = Act(update_id(caller.account.id, key), caller.actor, caller.at, wanted.reason)
    return container.database.accounts.revoke_assignment(
        assignment_id, act, from_start=wanted.from_start
    )


@assignments_router.delete(
    "/{assignment_id}",
    deprecated=True,
    **entering(
        "End a signing authority now, without a reason",
        _assignment_receipt("chairman:assignment:revoked", "ended"),
        "wrong_stage",
    ),
)
def end_authority(
    assignment_id: str, caller: SignedIn, key: Key, container: AppContainer
) -> Receipt:
    """End an authority. Kept for older API clients; use the revocation operation instead."""
    return revoke(
        assignment_id, AssignmentRevocation(reason="Không nêu lý do"), caller, key, container
    )

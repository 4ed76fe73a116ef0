"""Routes that read and change units and blocs."""

from functools import partial
from urllib.parse import quote

from fastapi import Response

from api.routes.act_endpoints import ExpectedRevision
from api.routes.query_params import AsOf, RecordsAsOf
from api.schemas import examples
from api.schemas.fields import Year
from api.schemas.responses import (
    Dissolution,
    KindOfUnit,
    Leaders,
    Listed,
    Merger,
    NewBloc,
    NewName,
    NewUnit,
    Spelling,
    UnitNow,
    UnitParent,
    UnitShown,
)
from api.web.auth.identity import IdempotencyKey, SignedIn
from api.web.container import AppContainer
from api.web.openapi import build_database_act_openapi_args, build_list_route_openapi_args, build_route_openapi_args
from api.web.routing import create_json_router
from suyton.domain.audit import Receipt
from suyton.domain.units.organisation import UnitEnding, UnitName

router = create_json_router(tags=["units"])

NAME_PROBLEMS = ("sign_unprintable", "name_has_line_break")
UNIT_CHANGE_PROBLEMS = ("wrong_stage", "change_incomplete", "change_too_early", *NAME_PROBLEMS)

_receipt = partial(examples.example_receipt, "unit:ban-dan-toc")


@router.get("/units", **build_list_route_openapi_args("The units", examples.CURRENT_UNIT))
def list_units(caller: SignedIn, records: RecordsAsOf, on: AsOf = None) -> Listed[UnitNow]:
    """List all units under their names today or on `on`. Ended units are marked inactive."""
    histories, day = records.get_unit_histories(), on or caller.today_in_vietnam
    return Listed(items=[UnitNow.from_unit_histories(histories, unit_id, day) for unit_id in histories.by_id])


@router.get("/units/{unit_id}", **build_route_openapi_args("A unit over time", examples.UNIT_DETAILS, "unknown"))
def get_unit(unit_id: str, caller: SignedIn, container: AppContainer) -> UnitShown:
    """Get a unit with all its names in order, and its merger or dissolution if any."""
    return UnitShown.from_unit_histories(container.records.get_unit_histories(), unit_id, caller.today_in_vietnam)


@router.post(
    "/units",
    name="found_unit",
    **build_database_act_openapi_args(
        "Enter a new unit",
        examples.example_receipt("unit:so-dan-toc-va-ton-giao", "standing:unit:founded", "active"),
        "wrong_stage",
        "change_incomplete",
        *NAME_PROBLEMS,
        "name_taken",
        "short_name_taken",
        status=201,
    ),
)
async def create_unit(
    body: NewUnit, caller: SignedIn, key: IdempotencyKey, response: Response, container: AppContainer
) -> Receipt:
    """Create a unit in the caller's province, as the standing body."""
    receipt = await container.acts.units.create_unit(
        caller.actor, key, body.name, body.short_name, body.decision_number, body.kind
    )
    response.headers["Location"] = f"/api/v1/units/{quote(receipt.chain.partition(':')[2])}"
    return receipt


@router.post(
    "/units/{unit_id}/kind",
    name="classify",
    **build_database_act_openapi_args(
        "Say what kind a unit is", _receipt("standing:unit:classified", "active"), "wrong_stage"
    ),
)
async def set_unit_kind(
    unit_id: str, body: KindOfUnit, caller: SignedIn, key: IdempotencyKey, container: AppContainer
) -> Receipt:
    """Set a unit's kind, as the standing body or an administrator. Some awards depend on it."""
    return await container.acts.units.set_unit_kind(caller.actor, key, unit_id, body.kind)


@router.post(
    "/units/{unit_id}/parent",
    name="set_parent",
    **build_database_act_openapi_args(
        "Place a unit under another",
        _receipt("standing:unit:parent_set", "active"),
        "wrong_stage",
        "parent_cycle",
        "own_unit_gains",
        "unit_merged",
        "unit_dissolved",
    ),
)
async def set_unit_parent(
    unit_id: str, body: UnitParent, caller: SignedIn, key: IdempotencyKey, container: AppContainer
) -> Receipt:
    """Set or remove a unit's parent, as the standing body or an administrator.

    The parent's officers read the unit's cases and records and act for it, but do not vote for it, and have no
    say for it in a round in which both take part. The unit is notified. Nobody places a unit under their own.
    """
    return await container.acts.units.set_unit_parent(caller.actor, key, unit_id, body.parent_id)


@router.post(
    "/blocs",
    name="found_bloc",
    **build_database_act_openapi_args(
        "Enter a new bloc",
        examples.example_receipt("bloc:khoi-thi-dua-cac-xa-phuong", "standing:bloc:founded", "planned"),
        "wrong_stage",
        *NAME_PROBLEMS,
        "name_taken",
        status=201,
    ),
)
async def create_bloc(
    body: NewBloc, caller: SignedIn, key: IdempotencyKey, response: Response, container: AppContainer
) -> Receipt:
    """Create a bloc, as the standing body. Its members are set with each year's leaders."""
    receipt = await container.acts.units.create_bloc(caller.actor, key, body.name)
    response.headers["Location"] = f"/api/v1/blocs/{quote(receipt.chain.partition(':')[2])}"
    return receipt


@router.post(
    "/units/{unit_id}/names",
    name="rename",
    **build_database_act_openapi_args(
        "Enter a unit's new name", _receipt("standing:unit:renamed", "active"), *UNIT_CHANGE_PROBLEMS, status=201
    ),
)
async def rename_unit(
    unit_id: str, wanted: NewName, caller: SignedIn, key: IdempotencyKey, response: Response, container: AppContainer
) -> Receipt:
    """Rename a unit, as the standing body. Earlier records keep the earlier name."""
    response.headers["Location"] = f"/api/v1/units/{quote(unit_id)}"
    name = UnitName(wanted.name, wanted.valid_from, wanted.decision_number, short_name=wanted.short_name)
    return await container.acts.units.rename_unit(caller.actor, key, unit_id, name)


@router.post(
    "/units/{unit_id}/spelling",
    name="respell",
    **build_database_act_openapi_args(
        "Correct a typing mistake in a unit's name",
        _receipt("standing:unit:respelled", "active"),
        "wrong_stage",
        *NAME_PROBLEMS,
        "name_taken",
        "short_name_taken",
    ),
)
async def correct_unit_name(
    unit_id: str, body: Spelling, caller: SignedIn, key: IdempotencyKey, container: AppContainer
) -> Receipt:
    """Correct the current name retroactively, as the standing body or an administrator."""
    respell_unit = container.acts.units.correct_unit_name
    return await respell_unit(caller.actor, key, unit_id, body.name, body.short_name)


@router.post(
    "/units/{unit_id}/merger",
    name="merge",
    **build_database_act_openapi_args(
        "Enter the merger of a unit",
        _receipt("standing:unit:merged", "ended"),
        *UNIT_CHANGE_PROBLEMS,
        "case_changed",
        "merger_cycle",
        "own_unit_gains",
        "unit_merged",
        "unit_dissolved",
    ),
)
async def record_unit_merger(
    unit_id: str,
    wanted: Merger,
    caller: SignedIn,
    key: IdempotencyKey,
    container: AppContainer,
    expected_revision: ExpectedRevision = None,
) -> Receipt:
    """Record a merger, as the standing body. From that day the successor acts for its cases."""
    ending = UnitEnding(wanted.ended_on, wanted.decision_number, wanted.successor_id)
    return await container.acts.units.merge_or_dissolve_unit(caller.actor, key, unit_id, ending, expected_revision)


@router.post(
    "/units/{unit_id}/dissolution",
    name="dissolve",
    **build_database_act_openapi_args(
        "Enter the dissolution of a unit",
        _receipt("standing:unit:dissolved", "ended"),
        *UNIT_CHANGE_PROBLEMS,
        "case_changed",
    ),
)
async def record_unit_dissolution(
    unit_id: str,
    wanted: Dissolution,
    caller: SignedIn,
    key: IdempotencyKey,
    container: AppContainer,
    expected_revision: ExpectedRevision = None,
) -> Receipt:
    """Record a dissolution, as the standing body. Open cases continue; no new ones can start."""
    ending = UnitEnding(wanted.ended_on, wanted.decision_number)
    return await container.acts.units.merge_or_dissolve_unit(caller.actor, key, unit_id, ending, expected_revision)


@router.post(
    "/blocs/{bloc_id}/years/{year}/leaders",
    name="rotate",
    **build_database_act_openapi_args(
        "Name who leads a bloc in a year",
        examples.example_receipt("bloc:vhxh", "standing:bloc:rotated", "planned"),
        "wrong_stage",
        "leaders_alike",
        "own_unit_gains",
        "not_a_member",
        "member_elsewhere",
        "unit_merged",
        "unit_dissolved",
    ),
)
async def set_bloc_leaders(
    bloc_id: str, year: Year, body: Leaders, caller: SignedIn, key: IdempotencyKey, container: AppContainer
) -> Receipt:
    """Set a bloc's leaders, as the standing body, before the round opens. A new year inherits the members."""
    leaders, members = (body.leader_unit_id, body.deputy_unit_id), body.member_unit_ids
    return await container.acts.units.set_bloc_leaders_and_members(caller.actor, key, bloc_id, year, leaders, members)

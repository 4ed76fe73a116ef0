"""An act is written once, as a request class. What it needs besides is asked for here, by name."""

from collections.abc import Iterator
from typing import Any

import pytest
from fastapi.routing import APIRoute

from api.routes import ROUTERS
from suyton.domain.decision.requests import REQUESTS as ON_DECISIONS
from suyton.domain.exemplar.requests import REQUESTS as ON_EXEMPLARS
from suyton.domain.exemplar.requests import OpenExemplar
from suyton.domain.movement.movement import REQUESTS as ON_MOVEMENTS
from suyton.domain.movement.movement import LaunchMovement
from suyton.domain.nomination.requests import REQUESTS as ON_NOMINATIONS
from suyton.domain.person import REQUESTS as ON_PEOPLE
from suyton.domain.person import AdmitPerson
from suyton.domain.request import Request, kinds, list_input_fields, name_of
from suyton.domain.round.requests import REQUESTS as ON_ROUNDS
from suyton.domain.round.sheets import SHEET_REQUESTS
from suyton.domain.sitting.requests import REQUESTS as ON_SITTINGS
from suyton.domain.subscription import REQUESTS as ON_SUBSCRIPTIONS
from suyton.domain.subscription import Subscribe
from suyton.domain.units.centre import ON_RULES, FoundProvince
from suyton.domain.units.centre import REQUESTS as ON_PROVINCES
from suyton.wording import LANGUAGES, Wording

REQUESTS = (
    *ON_NOMINATIONS,
    *ON_ROUNDS,
    *SHEET_REQUESTS,
    *ON_SITTINGS,
    *ON_DECISIONS,
    *ON_MOVEMENTS,
    LaunchMovement,
    *ON_EXEMPLARS,
    OpenExemplar,
    *ON_PEOPLE,
    AdmitPerson,
    FoundProvince,
    *ON_SUBSCRIPTIONS,
    Subscribe,
    *ON_PROVINCES,
    *ON_RULES,
)
WORDING = Wording.load()
OPERATIONS = {
    route.name for router in ROUTERS for route in router.routes if isinstance(route, APIRoute)
}
OF_OWN_FORMS = {
    "choices",
    "criteria", "decimals", "bonus_maximum",
    "table_version", "lines", "finals", "checks",
    "ballot_id",
    "publish",
}  # fmt: skip
"""Fields that a page shows in a way of its own, or that nobody fills in."""


def lacking(request: type[Request[Any]]) -> Iterator[str]:
    """Every part that the act should have and has not."""
    name = name_of(request)
    rows = [row for row in request.procedure.transitions if row.act is request.act]
    if not rows:
        yield "a row in its procedure"
    if name not in OPERATIONS:
        yield "an operation for programs (api/routes/act_table.py)"
    if not request.__doc__:
        yield "a docstring that says what it is"
    wanted = {f"act.{request.act.value}", *(f"tag.{row.tag}" for row in rows)}
    if request.told is not None:
        wanted.add(f"notice.{request.told[1]}")
    for field in list_input_fields(request).keys() - OF_OWN_FORMS:
        if kinds(request).get(field) not in {"file", "files"}:
            own = f"field_of.{name}.{field}"
            wanted.add(own if WORDING.has("vi", own) else f"field.{field}")
    for language in LANGUAGES:
        for key in sorted(wanted):
            if not WORDING.has(language, key):
                yield f"“{key}” in suyton/wording/{language}"


@pytest.mark.parametrize("request_", REQUESTS, ids=lambda one: one.__name__)
def test_every_act_is_whole(request_):
    lacks = list(lacking(request_))
    assert not lacks, "\n- ".join([f"{request_.__name__} lacks:", *lacks])


def test_every_kind_of_request_is_listed():
    """One that is in no list has no update, no operation and no form."""

    def every(kind: type[Any]) -> Iterator[type[Any]]:
        for one in kind.__subclasses__():
            yield one
            yield from every(one)

    whole = {one for one in every(Request) if "act" in vars(one)}
    assert {one.__name__ for one in whole - set(REQUESTS)} == set()

"""A query parameter that an operation does not take is refused, so that a misspelt filter is noticed."""

import pytest

from api.routes import ROUTES, events
from api.web.unknown_params import KNOWN_PARAMS_ONLY
from tests.api.callers import API, code


@pytest.mark.parametrize(
    ("path", "advice"),
    [
        ("/nominations?year=2023&stagee=awarded", "the nearest is “stage”"),
        ("/events?Limit=1", "the nearest is “limit”"),
        ("/history?q=flag", "chain"),
        ("/me?year=2023", "Leave out “year”"),
    ],
)
async def test_an_unknown_parameter_is_refused_with_advice(unit, path, advice):
    answer = await unit.client.get(API + path, headers=unit.headers | {"Accept-Language": "en"})
    assert code(answer) == (422, "parameter_unknown")
    assert advice in answer.json()["detail"]


async def test_known_parameters_and_those_with_an_underscore_pass(unit):
    assert await unit.read_list("/nominations", year=2023, limit=1, on="2024-01-01", _="1766", _trace="a") == []


def test_every_json_route_checks_its_parameters():
    unchecked = [one.path for one in (*ROUTES, *events.router.routes) if KNOWN_PARAMS_ONLY not in one.dependencies]
    assert unchecked == []

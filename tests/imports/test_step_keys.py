"""An import that is sent again after an upgrade must get the idempotency keys that it had."""

from functools import partial
from unittest.mock import create_autospec

import pytest

from suyton.imports.plan import ImportStep
from suyton.services.acts.accounts import AccountActs
from suyton.services.acts.service_container import Acts
from suyton.services.acts.units import UnitActs

pytestmark = pytest.mark.slow

YEAR = {"bloc_id": "b", "year": 2026, "leaders": ("u", "v"), "members": ("u", "v")}


@pytest.mark.parametrize(
    ("what", "method", "arguments", "released_key"),
    [
        ("person", AccountActs.create_account, {"request": "r"}, "669700da025311b1"),
        ("office", Acts.perform_act, {"request": "r"}, "ca407a570c5e60ea"),
        ("unit", UnitActs.create_units, {"units": ["u"], "decision_number": "1"}, "76fbe0296e893b57"),
        ("kind", UnitActs.set_unit_kind, {"unit_id": "u", "kind": "k"}, "9a5473670a670de1"),
        ("bloc", UnitActs.create_bloc, {"name": "n"}, "77bc57613268b2fb"),
        ("bloc_year", UnitActs.set_bloc_leaders_and_members, YEAR, "a17e948b3d222ba6"),
    ],
)
async def test_an_import_step_keeps_its_released_key(what, method, arguments, released_key):
    act = create_autospec(method)  # refuses a keyword that the real method lacks
    await ImportStep(what, (), partial(act, "service", "actor", **arguments)).run("form")
    assert act.call_args.kwargs["key"] == f"form.{released_key}"

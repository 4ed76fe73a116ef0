"""An act is defined once, as a request class. These tests name whatever else it needs."""

import inspect
import re
from collections.abc import Iterator
from dataclasses import replace
from functools import cache
from pathlib import Path
from typing import Any

import pytest
from pydantic import ValidationError

from api.routes.act_endpoints import build_body_model
from suyton.domain.nomination.requests import OnNomination
from suyton.domain.request import Request, get_request_name, map_field_markers, map_input_field_types
from suyton.wording import LANGUAGES, Wording
from tests.architecture.wire_fields import MUST_BE_GIVEN, list_required_fields
from tests.domain import cases
from tests.domain.authority_table import TABLES
from tests.domain.case_types import CASE_TYPES
from tests.factories.act_samples import (
    ALL_REQUESTS,
    FINAL_ACTS,
    PATH_VALUES,
    UNDOABLE_NOUNS,
    WORKFLOW_NOUNS,
    prepare_case,
)
from tests.simulation import openings
from tests.simulation.forms import BY_NAME, WHOLE_FORMS
from tests.simulation.moves import MOVES

Kind = type[Request[Any]]
ROOT = Path(__file__).parents[2]
SAMPLES_FILE = "tests/factories/act_samples.py"
WORDING = Wording.load()
FIELDS_WITHOUT_LABEL = {
    "choices",
    "criteria", "decimals", "bonus_maximum",
    "table_version", "lines", "finals", "checks",
    "ballot_id",
    "publish",
}  # fmt: skip
"""Fields that a page renders in its own way, or that nobody fills in."""


def path_of(kind: type) -> str:
    return Path(inspect.getfile(kind)).relative_to(ROOT).as_posix()


def full_name(kind: Kind) -> str:
    return f"{kind.procedure.noun}.{get_request_name(kind)}"


def act_name(kind: Kind) -> str:
    return kind.act.value if "act" in vars(kind) else get_request_name(kind)


def list_rows(kind: Kind) -> list[Any]:
    return [row for row in kind.procedure.transitions if row.act == act_name(kind)]


def list_path_parameters(kind: Kind) -> list[str]:
    return re.findall(r"{(\w+)}", kind.endpoint.path) if "endpoint" in vars(kind) else []


def check_class(kind: Kind) -> Iterator[str]:
    file = path_of(kind)
    if kind.__doc__.startswith(f"{kind.__name__}("):  # what a dataclass generates
        yield f"{file}: a docstring"
    if "endpoint" not in vars(kind):
        if full_name(kind) not in MOVES:
            yield f"{file}: `endpoint = Endpoint(path, summary)` and an `example`"
        return
    if list_rows(kind) and full_name(kind) not in MOVES:
        yield f"{file}: a place above `REQUESTS`, so that it gets a route and a simulated move"
    try:
        (build_body_model(kind) or dict)(**kind.example)
    except ValidationError as error:
        yield f"{file}: a valid `example` of {', '.join(str(x['loc'][0]) for x in error.errors())}"


def check_procedure(kind: Kind) -> Iterator[str]:
    noun, act = kind.procedure.noun, act_name(kind)
    acts = CASE_TYPES[noun].acts
    if not list_rows(kind):
        yield f'{path_of(acts)}: a member "{act}" of `{acts.__name__}`, and its row in `PROCEDURE`'
    is_undoable = noun in UNDOABLE_NOUNS and act not in FINAL_ACTS
    if is_undoable and any(row.back is None for row in list_rows(kind)):
        yield f"{path_of(acts)}: `undone_by=` in its row, or else {SAMPLES_FILE}: `FINAL_ACTS`"
    if act not in TABLES[noun]:
        yield f"tests/domain/authority_table.py: `{act} | stages | roles | next stage | reason`"
    if noun in WORKFLOW_NOUNS and full_name(kind) not in MUST_BE_GIVEN:
        yield f'tests/architecture/wire_fields.py: "{full_name(kind)}": "{list_required_fields(kind)}",'


def check_wording(kind: Kind) -> Iterator[str]:
    keys = {f"act.{act_name(kind)}", *(f"tag.{row.tag}" for row in list_rows(kind))}
    if kind.notice is not None:
        keys.add(f"notice.{kind.notice[1]}")
    for field in map_input_field_types(kind).keys() - FIELDS_WITHOUT_LABEL:
        if map_field_markers(kind).get(field) not in {"file", "files"}:
            own = f"field_of.{get_request_name(kind)}.{field}"
            keys.add(own if WORDING.has_message("vi", own) else f"field.{field}")
    for language in LANGUAGES:
        if missing := sorted(key for key in keys if not WORDING.has_message(language, key)):
            yield f"suyton/wording/{language}/acts.toml: {', '.join(missing)}"


def check_samples(kind: Kind) -> Iterator[str]:
    noun = kind.procedure.noun
    for name in list_path_parameters(kind):
        if name not in PATH_VALUES:
            yield f'{SAMPLES_FILE}: "{name}" in `PATH_VALUES`'
        keys = {name, f"{noun}.{name}", f"{full_name(kind)}.{name}"}
        if not keys & BY_NAME.keys() and full_name(kind) not in WHOLE_FORMS:
            yield f'tests/simulation/forms.py: how to pick "{name}", in `BY_NAME`'
    if issubclass(kind, OnNomination) and not is_offered(kind, cases.nomination()):
        if not is_offered(kind, prepare_case(kind, cases.nomination())):
            yield f"{SAMPLES_FILE}: a `Sample` that prepares a case for which it `is_called_for`"
        if not re.search(rf'"(nomination\.)?{get_request_name(kind)}"', read_openings()):
            yield f'tests/simulation/openings.py: a script that leads to "{full_name(kind)}"'


def is_offered(kind: type[OnNomination], case: Any) -> bool:
    """Return whether the act is relevant to the case at any stage."""
    return any(kind.is_called_for(replace(case, stage=stage)) for stage in type(case.stage))


@cache
def read_openings() -> str:
    return inspect.getsource(openings)


@pytest.mark.parametrize("kind", ALL_REQUESTS, ids=full_name)
def test_an_act_has_all_its_parts(kind):
    checks = (check_class, check_procedure, check_wording, check_samples)
    if missing := [line for check in checks for line in check(kind)]:
        pytest.fail("\n- ".join([f"{kind.__name__} lacks:", *missing]), pytrace=False)

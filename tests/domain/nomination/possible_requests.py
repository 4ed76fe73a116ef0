"""What a user can do on a nomination, without the database."""

from datetime import datetime
from typing import Any

from suyton.domain.nomination.state import Nomination
from suyton.domain.possible_acts import Trial
from suyton.domain.request import Request
from suyton.domain.roles_and_permissions import Actor
from tests.domain.cases import build_rulebook


def list_possible_requests(case: Nomination, actor: Actor, at: datetime) -> list[type[Request[Any]]]:
    trial = Trial(case=case, actor=actor, at=at, rulebook=build_rulebook(), looked_up={})
    return list(dict.fromkeys(type(request) for request in trial.list_possible_requests()))

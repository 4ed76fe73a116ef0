"""Drops the roles that a parent unit inherits over a subordinate unit when both are members of the same round."""

from datetime import datetime

from suyton.adapters.persistence.case_queries import CaseQueries
from suyton.domain.nomination.state import Nomination
from suyton.domain.request import RequestT
from suyton.domain.roles_and_permissions import Actor
from suyton.domain.round.parent_unit_limits import limit_actor_to_round, limit_request_to_round
from suyton.domain.round.state import BlocRound


def limit_actor_to_case(queries: CaseQueries, actor: Actor, case: object, at: datetime) -> Actor:
    """Return the actor without the inherited roles that do not apply in this case's round."""
    if actor.has_inherited_roles and (round_ := _find_round(queries, case)):
        return limit_actor_to_round(actor, round_, at)
    return actor


def limit_request_to_case(queries: CaseQueries, request: RequestT, case: object, at: datetime) -> RequestT:
    """Drop inherited roles that do not apply in this round; raise ParentInSameRound if the act needs one of them."""
    may_be_limited = request.actor.has_inherited_roles
    if may_be_limited and isinstance(case, BlocRound | Nomination) and (round_ := _find_round(queries, case)):
        return limit_request_to_round(request, case, round_, at)
    return request


def _find_round(queries: CaseQueries, case: object) -> BlocRound | None:
    if isinstance(case, Nomination) and case.round_id:
        return queries.get_round(case.round_id)
    return case if isinstance(case, BlocRound) else None

"""What an officer of a parent unit may not do in the name of a unit under it."""

from collections.abc import Callable
from dataclasses import replace
from datetime import datetime
from typing import Any

from suyton.domain.errors import ParentInSameRound, ParentProposesOwnNominee
from suyton.domain.nomination.state import Nomination
from suyton.domain.request import Request, RequestT
from suyton.domain.roles_and_permissions import Actor, Role
from suyton.domain.round.state import BlocRound


def limit_actor_to_round(actor: Actor, round_: BlocRound, at: datetime) -> Actor:
    """Return the actor without the roles inherited from a parent unit, if their own unit takes part in the round."""
    return actor.among_units((unit_score.unit_id for unit_score in round_.scores), at)


def limit_request_to_round(
    request: RequestT, case: BlocRound | Nomination, round_: BlocRound, at: datetime
) -> RequestT:
    """Return a request on the round or one of its nominations, with `limit_actor_to_round` applied to its actor.

    Raises:
        ParentInSameRound: only an inherited role would have allowed it.
    """
    limited_actor = limit_actor_to_round(request.actor, round_, at)
    scopes = request.get_role_scopes(case)

    def is_open_to(actor: Actor) -> bool:
        return request.act in request.procedure.open_acts(case.stage, actor, scopes, at)

    if is_open_to(request.actor) and not is_open_to(limited_actor):
        raise ParentInSameRound()
    return replace(request, actor=limited_actor)


def check_parent_may_propose(
    request: Request[Any],
    draft: Nomination,
    round_: BlocRound | None,
    at: datetime,
    may_be_on_record_at: Callable[[str], bool],
) -> None:
    """Raise ParentProposesOwnNominee if a parent unit proposes its own nominee in the name of a unit under it.

    ``may_be_on_record_at(unit_id)`` returns whether that unit has a record that may be the nominee's.

    Raises:
        ParentInSameRound: both take part in its round.
        ParentProposesOwnNominee: the nominee belongs to the parent, which would use the other unit's allowance.
    """
    if round_ is not None:
        limit_request_to_round(request, draft, round_, at)
    acts_as_parent = bool(request.name_author(draft, at).inherited_from)
    if not acts_as_parent:
        return
    own_unit_ids = request.actor.without_inherited_roles().scopes(Role.UNIT_OFFICER, at)
    if draft.home_unit_id in own_unit_ids or any(map(may_be_on_record_at, own_unit_ids)):
        raise ParentProposesOwnNominee()

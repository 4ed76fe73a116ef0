"""The acts on a nomination: their input, what they change, and who is notified.

``PROCEDURE`` says who may perform each act at which stage, and the stage that follows. Each ``apply_change`` receives
the case with its stage and clock already updated, and applies the other changes.
"""

from datetime import datetime

from suyton.domain.authority import Actor, Role
from suyton.domain.nomination.nomination import ACTS_BLOCKED_BY_HOLD, Nomination, build_role_scopes
from suyton.domain.nomination.procedure import PROCEDURE, NominationAct
from suyton.domain.procedure import may_undo_last_act
from suyton.domain.request import find_requests

# isort: off
# Pages show the acts in this order.
from suyton.domain.nomination.requests.base import *
from suyton.domain.nomination.requests.route import *
from suyton.domain.nomination.requests.obstacles import *
from suyton.domain.nomination.requests.results import *
from suyton.domain.nomination.requests.stopping import *
# isort: on


REQUESTS = find_requests(globals(), OnNomination)
"""All acts that a user can perform on a nomination, in display order."""


def list_available_requests(case: Nomination, actor: Actor, at: datetime) -> tuple[type[OnNomination], ...]:
    """List the acts to offer this user now. Each is fully validated only when it is performed."""
    consulted = (one.agency_id for one in case.open_consultations)
    agency = next((one for one in consulted if actor.holds(AGENCY, one, at)), "")
    acts = {*PROCEDURE.open_acts(case.stage, actor, build_role_scopes(case, agency), at)}
    if case.is_held:
        acts -= ACTS_BLOCKED_BY_HOLD
    if not may_answer_complaint(case, actor, at):
        acts.discard(NominationAct.ANSWER_COMPLAINT)
    if not (agency or any(one.is_on_paper for one in case.open_consultations)):
        acts.discard(NominationAct.ANSWER_CONSULTATION)
    if not may_undo_last_act(case, actor, at):
        acts.discard(NominationAct.TAKE_BACK)
    return tuple(one for one in REQUESTS if one.act in acts and one.is_called_for(case))


def find_role_notified_of_last_act(case: Nomination) -> Role | None:
    """Return the role that was notified of the last act: the unit if the case is closed."""
    if case.is_closed:
        return UNIT
    last = case.last_act.act if case.last_act else ""
    return next((one.notice[0] for one in REQUESTS if one.act == last and one.notice), None)

"""Turn a request into the act that a workflow would make of it, for tests without a workflow."""

from datetime import datetime
from typing import Any

from suyton.domain.procedure import Act
from suyton.domain.request import Request
from suyton.domain.roles_and_permissions import Actor
from suyton.domain.round.requests.score_sheets import AdoptScoreTable
from suyton.domain.round.score_table import ScoreTable


def act_of(request: Request[Any], at: datetime, key: str = "k1") -> Act:
    """The act with the reason and the papers that the request gives."""
    return Act(key=key, actor=request.actor, at=at, reason=request.reason_given, attachments=request.attached_files)


def build_adoption_request(leader: Actor, table: ScoreTable, reason: str = "") -> AdoptScoreTable:
    """The request by which a bloc adopts this table."""
    return AdoptScoreTable(
        actor=leader, criteria=table.criteria, decimals=table.decimals, bonus_maximum=table.bonus_maximum, reason=reason
    )

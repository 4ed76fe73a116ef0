"""A council of fifteen before its vote and in it, for the tests of sittings."""

from dataclasses import replace

from suyton.domain.ballot.ballot import Choice
from suyton.domain.roles_and_permissions import Role
from suyton.domain.sitting.procedure import SittingStage
from tests.domain.cases import build_actor, build_council_member, build_sitting


def list_member_ids(count: int) -> tuple[str, ...]:
    """The accounts of those who have the first seats."""
    return tuple(build_council_member(number).account_id for number in range(1, count + 1))


SECRETARY = build_actor(Role.COUNCIL_SECRETARY)
CONVENED = build_sitting(SittingStage.CONVENED)
VOTING = replace(build_sitting(SittingStage.VOTING), present=list_member_ids(12))
"""The sitting during its vote, with the first twelve of the fifteen members present."""
EVERY_YES = {item.nomination_id: Choice.YES for item in VOTING.agenda}
"""A ballot paper that supports both items of the agenda."""

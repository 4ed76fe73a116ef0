"""A council of fifteen before its vote and in it, for the tests of sittings."""

from dataclasses import replace

from suyton.domain.authority import Role
from suyton.domain.ballot.ballot import Choice
from suyton.domain.sitting.procedure import SittingStage
from tests.domain.cases import build_actor, member, sitting


def members(count: int) -> tuple[str, ...]:
    """The accounts of those who have the first seats."""
    return tuple(member(number).account_id for number in range(1, count + 1))


SECRETARY = build_actor(Role.COUNCIL_SECRETARY)
CONVENED = sitting(SittingStage.CONVENED)
VOTING = replace(sitting(SittingStage.VOTING), present=members(12))
EVERY_YES = {item.nomination_id: Choice.YES for item in VOTING.agenda}

"""Notices that a vote is void and must be held again, in the transaction that records it."""

from collections.abc import Iterator

from suyton.domain.authority import Role
from suyton.domain.nomination.incidents import UNCOUNTED
from suyton.domain.procedure import Step
from suyton.domain.round.bloc_round import BlocRound
from suyton.domain.sitting.state import Sitting
from suyton.ports import Notice


def build_void_vote_notices(step: Step[BlocRound] | Step[Sitting]) -> Iterator[Notice]:
    """Tell every voter, the standing body, and a council's secretary, who must open the vote again."""
    case, entry = step.state, step.entry
    if entry.reason != UNCOUNTED:
        return
    readers = [(Role.STANDING_OFFICER, case.standing_body_id, "")]
    if isinstance(case, BlocRound):
        title = f"{case.bloc_name}, {case.year}"
        readers += ((Role.UNIT_OFFICER, one.unit_id, "") for one in case.scores)
    else:
        title = case.council_name
        readers.append((Role.COUNCIL_SECRETARY, case.council_id, ""))
        readers += ((Role.COUNCIL_MEMBER, case.council_id, one.account_id) for one in case.seats)
    for role, scope_id, account_id in readers:
        key = f"{case.chain}:{case.revision}:ballot_void:{role}:{account_id or scope_id}"
        yield Notice(key, role, scope_id, case.chain, "ballot_void", entry.at, account_id, {"title": title})

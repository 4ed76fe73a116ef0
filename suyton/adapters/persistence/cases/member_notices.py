"""Notices to members of a cancelled sitting or an opinion entered for them, in the act's transaction."""

from collections.abc import Iterator

from suyton.domain.authority import Role
from suyton.domain.procedure import Step
from suyton.domain.sitting.procedure import SittingStage
from suyton.domain.sitting.state import Sitting
from suyton.ports import Notice


def build_council_member_notices(before: Sitting, step: Step[Sitting]) -> Iterator[Notice]:
    after, entry = step.state, step.entry
    facts = {
        "council": after.council_name,
        "title": after.council_name,
        "meets_at": after.meets_at.isoformat(),
        "by": entry.account_name,
        "reason": entry.reason,
    }
    for code, account_id in _list_notice_codes_and_members(before, step):
        key = f"{after.chain}:{after.revision}:{code}:{account_id}"
        role, council = Role.COUNCIL_MEMBER, after.council_id
        yield Notice(key, role, council, after.chain, code, entry.at, account_id, facts)


def _list_notice_codes_and_members(before: Sitting, step: Step[Sitting]) -> Iterator[tuple[str, str]]:
    """Yield each notice's code with the id of the account that gets it."""
    after = step.state
    # An undone convening is announced as an undo.
    if after.stage is SittingStage.CANCELLED and "taken_back" not in step.entry.facts:
        yield from (("sitting_cancelled", one.account_id) for one in after.seats)
        yield from (("sitting_cancelled", one.account_id) for one in after.stand_ins)
    if before.stage is after.stage is SittingStage.VOTING:
        for account_id in _list_paper_opinions_only_in(after, before):
            yield "opinion_entered", account_id
        for account_id in _list_paper_opinions_only_in(before, after):
            if account_id != step.entry.account_id:
                yield "opinion_removed", account_id


def _list_paper_opinions_only_in(sitting: Sitting, other: Sitting) -> list[str]:
    """Find the members who have an opinion from paper in one state and not in the other."""
    known = {(one.account_id, one.paper) for one in other.opinions}
    entered = ((one.account_id, one.paper) for one in sitting.opinions if one.paper is not None)
    return list(dict.fromkeys(one[0] for one in entered if one not in known))

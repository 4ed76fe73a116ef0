"""The notices that follow from a change of a sitting, whichever act made it."""

from collections.abc import Iterable, Iterator
from datetime import datetime

from suyton.domain.authority import Role
from suyton.domain.notices import Addressee, Notice, announce, choose_vote_notice_code, describe_tie
from suyton.domain.procedure import Step
from suyton.domain.sitting.procedure import SittingAct, SittingStage
from suyton.domain.sitting.state import Sitting
from suyton.domain.task import Task
from suyton.domain.units.organisation import Council


def announce_sitting(before: Sitting, step: Step[Sitting]) -> Iterator[Notice]:
    after = step.state
    entry = step.entry
    offices = (
        Addressee(Role.COUNCIL_SECRETARY, after.council_id),
        Addressee(Role.STANDING_OFFICER, after.standing_body_id),
    )

    def tell(code: str, account_ids: Iterable[str], *others: Addressee) -> Iterator[Notice]:
        if after.was_held and not after.notified_ids:
            account_ids = ()
        members = (Addressee(Role.COUNCIL_MEMBER, after.council_id, account_id) for account_id in account_ids)
        return announce(code, (*members, *others), step, build_sitting_notice_facts(after))

    stood_in, stands_in = ({one.account_id for one in state.stand_ins} for state in (before, after))
    yield from tell("stand_in_released", sorted(stood_in - {*after.invitee_ids}))
    if before.stage is after.stage is SittingStage.CONVENED and before.meets_at == after.meets_at:
        yield from tell(
            "sitting_convened", sorted((stands_in - stood_in) | ({*after.invitee_ids} - {*before.invitee_ids}))
        )
    if after.stage is SittingStage.CANCELLED and "taken_back" not in entry.facts:  # an undo has a notice of its own
        yield from tell("sitting_cancelled", after.invitee_ids)
    elif before.stage is after.stage is SittingStage.VOTING:
        yield from tell("ballot_moved", after.invitee_ids if before.closes_at != after.closes_at else ())
        yield from tell("opinion_entered", _list_paper_opinions_only_in(after, before))
        removed = _list_paper_opinions_only_in(before, after)
        yield from tell("opinion_removed", (one for one in removed if one != entry.account_id))
    elif before.stage is SittingStage.VOTING and entry.role == Role.PROCESS:
        yield from tell(choose_vote_notice_code(entry), after.invitee_ids, *offices)
    elif before.stage is SittingStage.CONVENED and after.stage is SittingStage.CONCLUDED:
        yield from tell("sitting_emptied", after.invitee_ids)
    elif before.stage is SittingStage.TIED and after.stage is SittingStage.CONCLUDED:
        yield from tell("vote_counted", after.invitee_ids, *offices)


TIE_NOTICES = frozenset({"tie_open", "tie_again"})


def announce_tie(sitting: Sitting, new_tasks: Iterable[Task], at: datetime) -> Iterator[Notice]:
    """Yield a notice for everyone to whom one of these tasks gives the sitting's tie."""
    names = describe_tie(sitting.tally)[1]
    codes: dict[str, str] = {
        SittingAct.BREAK_TIE: "tie_open",
        SittingAct.HOLD_SECOND_BALLOT: "tie_again",
        SittingAct.CANCEL: "tie_without_chair",
    }
    for task in new_tasks:
        if code := codes.get(task.act):
            key = f"{sitting.chain}:{at.isoformat()}:{code}:{task.account_id or task.role}"
            facts = {**build_sitting_notice_facts(sitting), **names}
            yield Notice(
                key=key,
                role=task.role,
                scope_id=task.scope_id,
                subject=sitting.chain,
                code=code,
                at=at,
                account_id=task.account_id,
                facts=facts,
            )


def build_sitting_notice_facts(sitting: Sitting) -> dict[str, str]:
    meets_at = sitting.meets_at.isoformat()
    until = (sitting.closes_at or sitting.meets_at).isoformat()
    return {"council": sitting.body_name, "title": sitting.body_name, "meets_at": meets_at, "until": until}


def _list_paper_opinions_only_in(sitting: Sitting, other: Sitting) -> list[str]:
    """List the ids of the members whose opinion on paper is in ``sitting`` but not in ``other``."""
    known = {(one.account_id, one.paper) for one in other.opinions}
    entered = ((one.account_id, one.paper) for one in sitting.opinions if one.paper is not None)
    return list(dict.fromkeys(one[0] for one in entered if one not in known))


def invite_new_members(sitting: Sitting, council: Council, at: datetime) -> Iterator[Notice]:
    """Yield invitations to a coming sitting for members who joined the council since it was convened or postponed."""
    is_coming = sitting.stage is SittingStage.CONVENED and sitting.meets_at > at
    for account_id in {*sitting.with_seats_of(council).invitee_ids} - {*sitting.invitee_ids} if is_coming else ():
        key = f"{sitting.chain}:{sitting.times_postponed}:joined:{account_id}"
        role = Role.COUNCIL_MEMBER
        yield Notice(
            key=key,
            role=role,
            scope_id=council.id,
            subject=sitting.chain,
            code="sitting_convened",
            at=at,
            account_id=account_id,
            facts=build_sitting_notice_facts(sitting),
        )

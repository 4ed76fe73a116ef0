"""What the case workflows keep for runs and programs of earlier releases.

Those releases did not store their messages. Their signals are in the histories of running cases, and programs may still
send them. Each is applied as it comes, with the commands that its history has recorded.
"""

from abc import ABC, abstractmethod
from collections.abc import Awaitable, Callable, Iterable
from dataclasses import replace
from typing import TypeVar

from temporalio import workflow

from suyton.domain.errors import DomainError
from suyton.domain.nomination.bodies import PLACING_ACTS, AddressedAct, BodyAct
from suyton.domain.nomination.incidents import NO_LONGER_THERE
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.round import bloc_round
from suyton.domain.round.ballot import find_ballot_exclusion_reason
from suyton.domain.round.bloc_round import BlocRound
from suyton.domain.round.procedure import RoundStage
from suyton.domain.round.score_table import list_top_scoring_units
from suyton.domain.rules.rulebook import CandidateRule, Rulebook
from suyton.domain.signals import NominationWithdrawn, find_reply_to_refused_act
from suyton.domain.sitting import items, sitting
from suyton.domain.sitting.procedure import SittingStage
from suyton.domain.sitting.state import Sitting
from workflows.base import patches, signals
from workflows.base.running_case import RunningCase, build_system_act

Voting = TypeVar("Voting", BlocRound, Sitting)


class FormerSignalNames(ABC):
    """The signals of a nomination under their names of 1.0.0."""

    @abstractmethod
    async def apply_list_act(self, list_act: BodyAct) -> None: ...

    @abstractmethod
    def struck_from_draft(self, withdrawal: NominationWithdrawn) -> None: ...

    @abstractmethod
    def already_signed(self, withdrawal: NominationWithdrawn) -> None: ...

    @workflow.signal
    async def hear(self, body: BodyAct) -> None:
        await self.apply_list_act(body)

    @workflow.signal
    async def hear_struck(self, withdrawn: NominationWithdrawn) -> None:
        self.struck_from_draft(withdrawn)

    @workflow.signal
    async def hear_signed(self, withdrawn: NominationWithdrawn) -> None:
        self.already_signed(withdrawn)


async def answer_refused_act(nomination: Nomination, refused: BodyAct) -> None:
    if reply := find_reply_to_refused_act(nomination, refused):
        await signals.announce(replace(reply, content=replace(reply.content, is_stored=False)))


def with_withdrawals(state: Voting, nomination_ids: Iterable[str]) -> Voting:
    """Add the withdrawals that a run knew only from memory. Its next act stores them."""
    unknown: list[str] = [one for one in nomination_ids if one not in state.withdrawn_ids]
    return replace(state, withdrawn_late=(*state.withdrawn_late, *unknown))


async def withdraw_from_round(case: RunningCase[BlocRound], withdrawn: NominationWithdrawn) -> None:
    id_ = withdrawn.nomination_id
    if case.state.stage is RoundStage.BALLOTING:
        act = build_system_act(f"{withdrawn.key}:taken_out", withdrawn.reason)
        await case.try_apply_act(lambda act: bloc_round.record_candidate_withdrawal(case.state, id_, act), act)
    case.state = with_withdrawals(case.state, [id_])


async def withdraw_from_sitting(
    case: RunningCase[Sitting], withdrawn: NominationWithdrawn, is_counting: Callable[[], bool]
) -> bool:
    """Return whether the item was set aside during the vote."""
    id_, stage, result = withdrawn.nomination_id, case.state.stage, None
    if stage is SittingStage.CONVENED:
        act = build_system_act(f"{withdrawn.key}:taken_off", withdrawn.reason)
        await case.try_apply_act(lambda act: sitting.take_withdrawn_item_off_agenda(case.state, id_, act), act)
        return False
    if stage is SittingStage.VOTING:
        result = await case.try_apply_act(
            lambda act: items.set_aside_withdrawn_item(case.state, id_, act, is_counting=is_counting()),
            build_system_act(f"{withdrawn.key}:taken_out", withdrawn.reason),
        )
    case.state = with_withdrawals(case.state, [id_])
    return result is not None and not isinstance(result, DomainError)


def places_nominations(acts: Iterable[AddressedAct]) -> bool:
    return any(act.act in PLACING_ACTS for _, act in acts)


async def drop_ended(
    nomination_ids: tuple[str, ...], withdraw: Callable[[NominationWithdrawn], Awaitable[None]]
) -> None:
    """Withdraw those of the nominations that ended before their list could place them."""
    for one in await signals.load_nominations(nomination_ids):
        if one.is_closed:
            await withdraw(NominationWithdrawn(one.id, one.reason or NO_LONGER_THERE, f"{one.chain}:{one.revision}"))


def adapt_candidates(round_: BlocRound, nominations: tuple[Nomination, ...], rules: Rulebook) -> tuple[Nomination, ...]:
    """In a ballot that 1.1.0 opened, treat the second and later places as units that do not lead the bloc."""
    first = list_top_scoring_units(round_.scores)
    later = [
        one
        for one in nominations
        if one.stage is NominationStage.IN_BLOC and one.unit_id not in first
        if rules.award(one.award_id).candidates is CandidateRule.TOP_SCORER
        if find_ballot_exclusion_reason(round_, one, rules) is None
    ]
    if later and not workflow.patched(patches.FIRST_PLACES_LEAD):
        return tuple(replace(one, unit_id="") if one in later else one for one in nominations)
    return nominations

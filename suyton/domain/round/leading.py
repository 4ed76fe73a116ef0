"""The rule that an award for a bloc's leader follows the adopted scores. It runs after every change of either."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import replace
from datetime import date, datetime

from suyton.domain.authority import BLOC_ROLES, Actor, Role
from suyton.domain.ballot.ballot import Candidate, Withdrawal
from suyton.domain.decision.decision import build_ballot_candidate
from suyton.domain.errors import NotAuthorised, ScoresSettled
from suyton.domain.nomination.incidents import Outcome
from suyton.domain.nomination.limits import start_stage_clock
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.round.bloc_round import (
    BlocRound,
    LateInvitation,
    build_role_scopes,
    count_leading_places,
    leads_bloc,
    list_awaited_candidates,
    list_unwithdrawn_candidates,
    may_unit_be_candidate,
    with_quotas,
)
from suyton.domain.round.places import count_free_places, list_places
from suyton.domain.round.procedure import RoundAct, RoundStage
from suyton.domain.rules.rulebook import CandidateRule, Rulebook

_SIGNED_STAGES = {NominationStage.AWARDED, NominationStage.FORWARDED}


def list_contenders(nominations: Iterable[Nomination], rulebook: Rulebook) -> tuple[Nomination, ...]:
    """List the nominations for the awards that only a bloc's leader may stand for."""
    award_ids = _list_leaders_awards(rulebook)
    return tuple(one for one in nominations if one.award_id in award_ids)


def _list_leaders_awards(rulebook: Rulebook) -> list[str]:
    return [one.id for one in rulebook.awards if one.begins_in_bloc and one.candidates is CandidateRule.TOP_SCORER]


def lacks_required_lead(case: Nomination, round_: BlocRound, rulebook: Rulebook) -> bool:
    """Return whether the case's rules require its unit to lead the round's bloc, and it does not."""
    must_lead = rulebook.award(case.award_id).must_lead_bloc
    return must_lead and not leads_bloc(round_, case.unit_id, case.award_id, rulebook)


def are_awards_signed(nominations: Sequence[Nomination], signed_ids: Collection[str], rulebook: Rulebook) -> bool:
    """Return whether a leader's award is signed, or the last of the round's awards."""
    is_all_signed = bool(signed_ids) and all(one.is_closed or one.id in signed_ids for one in nominations)
    return is_all_signed or any(one.id in signed_ids for one in list_contenders(nominations, rulebook))


def check_may_correct_scores(
    round_: BlocRound, actor: Actor, at: datetime, *, is_contested: bool, is_signed: bool
) -> None:
    """Let the bloc correct its scores until it has a result, and then the standing body until the signature."""
    roles = {role for role, scope_id in build_role_scopes(round_).items() if actor.holds(role, scope_id, at)}
    if is_contested:
        return
    if not round_.has_result and roles.isdisjoint(BLOC_ROLES):
        raise NotAuthorised(act=RoundAct.ADOPT_SCORES.value, roles=", ".join(sorted(BLOC_ROLES)))
    if round_.has_result and is_signed:
        raise ScoresSettled(variant="signed")
    if round_.has_result and Role.STANDING_OFFICER not in roles:
        raise ScoresSettled()


def do_endings_change_lead(
    round_: BlocRound, endings: Mapping[str, date] | None, nominations: Iterable[Nomination], rulebook: Rulebook
) -> bool:
    """Return whether today's mergers and dissolutions take the lead from a running case, or fill an empty place.

    A round records them when its ballot opens. The standing body applies a later change by correcting the scores.
    """
    today = round_.with_endings(endings)
    contenders = list_contenders(nominations, rulebook)
    if today == round_ or any(one.stage in _SIGNED_STAGES for one in contenders):
        return False
    running = [one for one in contenders if not one.is_closed and _may_stand(round_, one, rulebook)]
    newly_leading = _list_new_leaders(round_, today, rulebook)
    return any(not _may_stand(today, one, rulebook) for one in running) or any(
        sum(one.award_id == award_id for one in running) < count_leading_places(round_, rulebook.award(award_id))
        for _, award_id in newly_leading
    )


def _list_new_leaders(before: BlocRound, after: BlocRound, rulebook: Rulebook) -> list[tuple[str, str]]:
    """List each unit with an award for which it has come to lead, or leads and exists again."""

    def list_leaders(round_: BlocRound) -> list[tuple[str, str]]:
        pairs = ((line.unit_id, award_id) for award_id in _list_leaders_awards(rulebook) for line in round_.voters)
        return [(unit, award) for unit, award in pairs if may_unit_be_candidate(round_, award, unit, rulebook)]

    former = list_leaders(before)
    return [one for one in list_leaders(after) if one not in former]


def reconcile(
    before: BlocRound, round_: BlocRound, nominations: Sequence[Nomination], at: datetime, rulebook: Rulebook
) -> BlocRound:
    """Displace each candidate or winner whose unit does not lead, and invite each unit that has come to lead."""
    displaced = replace(round_, withdrawn=_displace(round_, nominations, at, rulebook))
    return with_invitations(before, with_quotas(displaced, rulebook), nominations, at, rulebook)


def _may_stand(round_: BlocRound, one: Candidate | Nomination | LateInvitation, rulebook: Rulebook) -> bool:
    return may_unit_be_candidate(round_, one.award_id, one.unit_id, rulebook)


def _displace(
    round_: BlocRound, nominations: Sequence[Nomination], at: datetime, rulebook: Rulebook
) -> tuple[Withdrawal, ...]:
    """Return the round's withdrawals. A case that was only put on hold gets its place back with the lead."""
    placed = {one.line.nomination_id for one in list_places(round_) if one.is_held or one.is_tied}
    running = (
        *(one for one in round_.slate if one.nomination_id in placed),
        *(list_unwithdrawn_candidates(round_) if round_.stage is RoundStage.BALLOTING else ()),
        *(build_ballot_candidate(one) for one in nominations if one.stage is NominationStage.AWAITING_FRESH_BALLOT),
    )
    displaced = {
        one.nomination_id: Withdrawal(one, at, is_displaced=True)
        for one in running
        if not _may_stand(round_, one, rulebook)
    }
    held = (one for one in nominations if one.has_lost_lead and one.received_at)
    restored = {
        one.id for one in held if one.stage is not NominationStage.WITHDRAWN and _may_stand(round_, one, rulebook)
    }
    kept = (one for one in round_.withdrawn if one.candidate.nomination_id not in {*displaced, *restored})
    return *kept, *displaced.values()


def with_invitations(
    before: BlocRound, round_: BlocRound, nominations: Sequence[Nomination], at: datetime, rulebook: Rulebook
) -> BlocRound:
    """Invite the new leaders that have no nomination. They get as long as for completing a returned dossier."""
    due_at = start_stage_clock(NominationStage.RETURNED, at, rulebook).due_at
    new = (LateInvitation(*one, at, due_at) for one in _list_new_leaders(before, round_, rulebook))
    proposed = {(one.unit_id, one.award_id) for one in nominations if one.stage is not NominationStage.WITHDRAWN}
    proposed |= {(candidate.unit_id, candidate.award_id) for candidate in list_awaited_candidates(round_)}
    leaders = (one for one in (*before.invited, *new) if _may_stand(round_, one, rulebook))
    return replace(round_, invited=tuple(one for one in leaders if (one.unit_id, one.award_id) not in proposed))


def with_first_invitations(
    before: BlocRound, round_: BlocRound, nominations: Sequence[Nomination], at: datetime, rulebook: Rulebook
) -> BlocRound:
    """Invite the leaders by the first adopted scores, for each award whose places the nominations would not fill."""
    standing = [one.award_id for one in nominations if not one.is_closed and _may_stand(round_, one, rulebook)]
    invited = (
        one
        for one in with_invitations(before, round_, nominations, at, rulebook).invited
        if standing.count(one.award_id) < count_leading_places(round_, rulebook.award(one.award_id))
    )
    return replace(round_, invited=tuple(invited))


def with_readmissions(round_: BlocRound, nominations: Sequence[Nomination], rulebook: Rulebook) -> BlocRound:
    """Readmit the leaders that were left out, and those that lost for want of a place if all of them now have one."""
    ended = [
        one for one in nominations if one.stage is NominationStage.NOT_ACCLAIMED and _may_stand(round_, one, rulebook)
    ]
    left_out = [one for one in ended if one.outcome == Outcome.NOT_TOP_SCORER]
    unplaced = [one for one in ended if one.outcome in {Outcome.BLOC_OVER_QUOTA, Outcome.BLOC_TIE_LOST}]
    free = count_free_places(round_, list_places(round_, nominations))
    awards = [one.award_id for one in unplaced]
    placeable = (one for one in unplaced if awards.count(one.award_id) <= free.get(one.award_id, 0))
    return replace(round_, readmitted=tuple(one.id for one in (*left_out, *placeable)))

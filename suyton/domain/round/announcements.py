"""The notices that follow from a change of a round, whichever act made it."""

from collections.abc import Collection, Iterable, Iterator
from dataclasses import replace
from datetime import datetime

from suyton.domain.audit import CORRECTED_SCORES_FACT, UNRANKED_FACT
from suyton.domain.authority import Role
from suyton.domain.ballot.paper_count import REPLACED_COUNT_FACT
from suyton.domain.notices import Addressee, Notice, announce, choose_vote_notice_code
from suyton.domain.procedure import Step
from suyton.domain.round.bloc_round import BlocRound, build_role_scopes, list_awaited_winners
from suyton.domain.round.paper_effects import FORMER_WINNERS_FACT
from suyton.domain.round.places import list_places, list_tie_losers_by_old_scores
from suyton.domain.round.procedure import MEMBERS_CHANGED, SCORES_CORRECTED, RoundStage


def announce_round(before: BlocRound, step: Step[BlocRound]) -> Iterator[Notice]:
    after = step.state
    entry = step.entry
    units = [Addressee(Role.UNIT_OFFICER, line.unit_id) for line in after.voters]
    office = Addressee(Role.STANDING_OFFICER, after.standing_body_id)

    def tell(code: str, addressees: Iterable[Addressee], **more: str) -> Iterator[Notice]:
        return announce(code, addressees, step, build_round_notice_facts(after) | more)

    if before.stage is after.stage is RoundStage.SCORING and before.scores_due_at != after.scores_due_at:
        yield from tell("scoring_moved", units)
    if before.stage is after.stage is RoundStage.BALLOTING and before.ballot_closes_at != after.ballot_closes_at:
        yield from tell("ballot_moved", units)
    if before.stage is RoundStage.BALLOTING and after.stage is not before.stage and entry.role == Role.PROCESS:
        is_emptied = after.tally is not None and not after.tally.lines and not entry.reason
        code = "ballot_emptied" if is_emptied else choose_vote_notice_code(entry)
        yield from tell(code, [*units, office] if entry.reason else units)
    if before.stage is not after.stage and REPLACED_COUNT_FACT in entry.facts:
        yield from tell("paper_count_replaced", [*units, office], reason=after.paper_counts[-1].reason)
    if entry.tag == MEMBERS_CHANGED:
        former = (
            Addressee(Role.UNIT_OFFICER, one.unit_id) for one in before.voters if not after.find_line(one.unit_id)
        )
        leader, deputy = (after.line(one).unit_name for one in (after.leader_unit_id, after.deputy_unit_id))
        yield from tell("members_changed", units, leader=leader, deputy=deputy, count=str(len(after.scores)))
        yield from tell("member_removed", former)
    if UNRANKED_FACT in entry.facts:
        unranked = (line for line in after.voters if line.final_score is None and line.latest is not None)
        yield from tell("score_left_out", (Addressee(Role.UNIT_OFFICER, line.unit_id) for line in unranked))
    yield from _announce_places(before, step)
    if changes := entry.facts.get(CORRECTED_SCORES_FACT):
        yield from tell("scores_corrected", units, changes=changes)
        yield from tell("scores_corrected", [office], changes=changes, variant="office")
        if names := "; ".join(line.unit_name for line in list_tie_losers_by_old_scores(after)):
            leader_role = Addressee(Role.BLOC_LEADER, build_role_scopes(after)[Role.BLOC_LEADER])
            yield from tell("tie_rests_on_old_scores", [office, leader_role], names=names)


def _announce_places(before: BlocRound, step: Step[BlocRound]) -> Iterator[Notice]:
    """Tell a unit that it may propose itself or leads again, and the leader that a tie has fewer candidates."""
    after = step.state
    facts = build_round_notice_facts(step.state)
    for one in (one for one in after.invited if one not in before.invited):
        offer = {"award": one.award_id, "until": (one.due_at or one.at).isoformat()}
        yield from announce("invited_to_propose", [Addressee(Role.UNIT_OFFICER, one.unit_id)], step, facts | offer)
    office = Addressee(Role.STANDING_OFFICER, build_role_scopes(after)[Role.STANDING_OFFICER])
    still_out = {one.candidate for one in after.withdrawn}
    restored = (one.candidate for one in before.withdrawn if one.is_displaced and one.candidate not in still_out)
    for case in restored if step.entry.tag == SCORES_CORRECTED else ():
        told = [Addressee(Role.UNIT_OFFICER, case.unit_id), office]
        names = {"unit": case.unit_name, "award": case.award_id}
        yield from announce("leads_again", told, step, facts | names)
    was_tied, is_tied = ([one.line.unit_name for one in list_places(state) if one.is_tied] for state in (before, after))
    if before.stage is after.stage is RoundStage.TIED and was_tied != is_tied:
        leader = Addressee(Role.BLOC_LEADER, build_role_scopes(after)[Role.BLOC_LEADER])
        code = "tie_again" if after.needs_second_ballot else "tie_changed"
        yield from announce(code, [leader], step, facts | {"names": ", ".join(is_tied)})


def announce_to_units_without_dossier(
    before: BlocRound, step: Step[BlocRound], missing_ids: Collection[str]
) -> Iterator[Notice]:
    """Tell a unit that it has won, or has lost its place again, if it has no nomination that would tell it."""
    after = step.state
    old_winners = [awaited.candidate for awaited in list_awaited_winners(before)]
    winners = [awaited.candidate for awaited in list_awaited_winners(after)]
    placeless_ids = {*step.entry.facts.get(FORMER_WINNERS_FACT, "").split(", "), *after.withdrawn_ids}

    news = [("endorsed_without_dossier", winner) for winner in winners if winner not in old_winners]
    news += [("no_longer_endorsed", winner) for winner in old_winners if winner.nomination_id in placeless_ids]
    for code, candidate in news:
        if candidate.nomination_id in missing_ids:
            facts = build_round_notice_facts(after) | {"award": candidate.award_id}
            (notice,) = announce(code, [Addressee(Role.UNIT_OFFICER, candidate.unit_id)], step, facts)
            yield replace(notice, key=f"{notice.key}:{candidate.award_id}")


def announce_changed_lead(round_: BlocRound, key: str, at: datetime) -> Notice:
    """Ask the standing body to apply a change of units that has changed who leads the bloc."""
    office = build_role_scopes(round_)[Role.STANDING_OFFICER]
    facts = build_round_notice_facts(round_)
    return Notice(
        key=f"{key}:{round_.id}",
        role=Role.STANDING_OFFICER,
        scope_id=office,
        subject=round_.chain,
        code="lead_changed",
        at=at,
        facts=facts,
    )


def build_round_notice_facts(round_: BlocRound) -> dict[str, str]:
    until = round_.ballot_closes_at or round_.scores_due_at
    return {"title": f"{round_.bloc_name}, {round_.year}", "until": until.isoformat()}

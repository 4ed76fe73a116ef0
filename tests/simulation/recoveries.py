"""Openings in which Temporal is damaged at the worst moment. Each then leads its cases on to their outcomes."""

from dataclasses import replace

from tests.simulation.damage import Damage, Harm
from tests.simulation.director import Director, id_of
from tests.simulation.people import FIGHTER, MERIT
from tests.simulation.world import MEMBERS, UNITS


async def _nominate_in_bloc(d: Director, candidates: int) -> list[str]:
    """Return a round with adopted scores, and its nominations."""
    year = await d.do("round.open_round", year=2025)
    for unit in UNITS:
        await d.do("round.submit_self_score", year, by=unit)
    await d.do("round.adopt_scores", year)
    return [year, *[await d.propose(unit, MERIT, "merit", round_id=id_of(year)) for unit in UNITS[:candidates]]]


async def _open_ballot_with_held_candidate(d: Director) -> tuple[str, str]:
    """Let three units stand for two places. The first is on hold, so the round takes it off the ballot."""
    await d.set_rule("bloc_ballot.quota", "2", MERIT)
    year, held, *_ = await _nominate_in_bloc(d, 3)
    await d.do("nomination.open_hold", held)
    await d.do("round.open_ballot", year)
    return year, held


async def older_copy_has_removed_opinion(d: Director) -> None:
    """The copy knows an opinion that was removed since, and the deadline passes while the service is down."""
    *present, mistaken, answers = MEMBERS
    sitting = await d.convene(await d.appraise(UNITS[0], FIGHTER, "merit"))
    await d.do("sitting.record_presence", sitting, present=[*present, answers])
    await d.vote(present)
    await d.do("sitting.record_opinion", sitting, member_id=mistaken)
    await d.back_up()
    await d.do("sitting.remove_opinion", sitting)
    await d.do("sitting.give_opinion", sitting, by=mistaken, rest="no")
    await d.damage(Damage(Harm.REWIND, days_down=3))


async def older_copy_has_earlier_deadline(d: Director) -> None:
    """The copy does not know that the ballot was extended."""
    year, _ = await _nominate_in_bloc(d, 1)
    await d.do("round.open_ballot", year)
    await d.vote(UNITS[:2])
    await d.back_up()
    await d.do("round.extend_ballot", year)
    await d.wait(3)
    await d.damage(Damage(Harm.REWIND))
    await d.vote(UNITS[2:])
    await d.do("round.report_round", year)


async def hold_cleared_before_count(d: Director) -> None:
    """A candidate who was taken off the ballot stays off it."""
    year, held = await _open_ballot_with_held_candidate(d)
    await d.do("nomination.close_hold", held)
    await d.damage(Damage(Harm.LOSE))
    await d.vote(UNITS)
    await d.do("round.report_round", year)


async def hold_cleared_after_count(d: Director) -> None:
    """A candidate who was taken off the ballot ends with the report."""
    year, held = await _open_ballot_with_held_candidate(d)
    await d.vote(UNITS)
    await d.do("nomination.close_hold", held)
    await d.damage(Damage(Harm.LOSE))
    await d.do("round.report_round", year)


async def return_undone_during_ballot(d: Director) -> None:
    """A nomination that missed the ballot waits for the report."""
    year, returned, _ = await _nominate_in_bloc(d, 2)
    await d.do("nomination.return_for_supplement", returned)
    await d.do("round.open_ballot", year)
    await d.do("nomination.take_back", returned)
    await d.damage(Damage(Harm.LOSE))
    await d.vote(UNITS)
    await d.do("round.report_round", year)


async def ballot_reopened_without_workflow(d: Director) -> None:
    """A candidate has no workflow while its ballot is undone and opened again."""
    year, missing, _ = await _nominate_in_bloc(d, 2)
    await d.do("round.open_ballot", year)
    await d.damage(Damage(Harm.TERMINATE, missing, is_repaired=False))
    await d.do_all(year, "take_back_round_act", "open_ballot")
    await d.repair()
    await d.vote(UNITS)
    await d.do("round.report_round", year)


async def listing_undone_without_workflow(d: Director) -> None:
    """A nomination has no workflow while it is added to an agenda and that is undone."""
    first, missing = [await d.appraise(unit, FIGHTER, "merit") for unit in UNITS[:2]]
    sitting = await d.convene(first)
    await d.damage(Damage(Harm.TERMINATE, missing, is_repaired=False))
    await d.do("sitting.add_items", sitting, nomination_ids=[id_of(missing)])
    await d.do("sitting.take_back_sitting_act", sitting)
    await d.repair()
    await d.do("sitting.record_presence", await d.convene(missing), present=MEMBERS)
    await d.vote(MEMBERS)


async def struck_from_draft_without_workflow(d: Director) -> None:
    """A draft strikes out a nomination that withdraws, and Temporal is lost before its answer arrives."""
    stays, leaves = [await d.appraise(unit) for unit in UNITS[:2]]
    draft = await d.draft(stays, leaves)
    await d.send(replace(d.fill_in("nomination.withdraw", leaves), damage=Damage(Harm.LOSE, signals_sent=1)))
    await d.do("decision.issue_on_paper", draft)


async def withdrawal_resent_while_draft_is_lost(d: Director) -> None:
    """A nomination and its draft have lost their workflows, and the unit sends its withdrawal twice."""
    stays, leaves = [await d.appraise(unit) for unit in UNITS[:2]]
    draft = await d.draft(stays, leaves)
    await d.damage(Damage(Harm.LOSE, is_repaired=False))
    await d.send(replace(d.fill_in("nomination.withdraw", leaves), resent_after=2))
    await d.do("decision.issue_on_paper", draft)


async def worker_stalls_while_awards_arrive(d: Director) -> None:
    """A nomination has committed its award when its worker loses the workflow task."""
    draft = await d.draft(*[await d.appraise(unit) for unit in UNITS[:2]])
    await d.send(replace(d.fill_in("decision.issue_on_paper", draft), stalls_at_write=2))


RECOVERIES = {
    opening.__name__: opening
    for opening in (
        older_copy_has_removed_opinion,
        older_copy_has_earlier_deadline,
        hold_cleared_before_count,
        hold_cleared_after_count,
        return_undone_during_ballot,
        ballot_reopened_without_workflow,
        listing_undone_without_workflow,
        struck_from_draft_without_workflow,
        withdrawal_resent_while_draft_is_lost,
        worker_stalls_while_awards_arrive,
    )
}

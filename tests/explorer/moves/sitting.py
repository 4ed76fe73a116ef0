"""The moves on a sitting of a council with three members, of whom the first is its chair."""

from dataclasses import replace
from functools import partial

from suyton.domain.ballot import paper_count, ties
from suyton.domain.ballot.ballot import Choice
from suyton.domain.nomination.acts_from_other_cases import build_ballot_candidate
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.sitting import agenda_items, requests, vote_count
from suyton.domain.sitting.procedure import SittingAct, SittingStage
from suyton.domain.sitting.state import Aside
from tests.domain import cases
from tests.explorer.moves import votes
from tests.explorer.moves.base import LONG, SCAN, SECRETARY, STANDING_OFFICER, by_user, by_workflow

CHAIR = cases.build_council_member(1)
ABSENTEE = cases.build_council_member(3)
EVERYBODY = tuple(cases.build_council_member(number).account_id for number in (1, 2, 3))
ALL_BUT_ONE = EVERYBODY[:2]
STAND_IN = "stand-in"


def list_convenings(world):
    """Yield the move that convenes a sitting on all nominations that await one, unless a sitting is open."""
    waiting = _list_waiting_nominations(world)
    if not waiting or world.list_cases("sitting"):
        return
    blank = cases.build_sitting(seats=3)
    sitting = replace(
        blank,
        id=str(world.now.date()),
        seats=(replace(blank.seats[0], post="chair"), *blank.seats[1:]),
        agenda=tuple(map(build_ballot_candidate, waiting)),
        body=waiting[0].review_body,
        meets_at=world.now + cases.DAY,
        vote_by=agenda_items.choose_voting_form(world.rulebook, None),
    )
    yield by_user(sitting, requests.Convene(STANDING_OFFICER, waiting))


def _list_waiting_nominations(world):
    nominations = world.list_cases("nomination")
    return tuple(case for case in nominations if case.stage is NominationStage.AWAITING_COUNCIL and not case.is_held)


def list_moves(world, case):
    if case.last_act:
        yield by_user(case, requests.TakeBackSittingAct(STANDING_OFFICER, before=world.get_state_before_last_act(case)))
    yield from _list_agenda_moves(world, case)
    yield from _list_attendance_moves(world, case)
    if case.stage is SittingStage.VOTING:
        yield from _list_voting_moves(world, case)
        yield from _list_counts(world, case)
    else:
        yield from _list_tie_moves(world, case)
        yield from _list_paper_count_moves(world, case)


def _list_agenda_moves(world, case):
    yield by_user(case, requests.Postpone(STANDING_OFFICER, world.now + cases.DAY, world.reason))
    yield by_user(case, requests.Cancel(STANDING_OFFICER, world.reason))
    for way in (Aside.PUT_OFF, Aside.SENT_BACK, Aside.HELD):
        if not (way is Aside.HELD and world.main.is_held):
            yield by_user(case, requests.SetAsideItem(STANDING_OFFICER, world.main.id, way, world.reason), way)
    if waiting := _list_waiting_nominations(world):
        yield by_user(
            case,
            requests.AddItems(
                STANDING_OFFICER, tuple(nomination.id for nomination in waiting), waiting, world.rulebook
            ),
        )


def _list_attendance_moves(world, case):
    closes_at = world.now + LONG
    member_id = ABSENTEE.account_id
    yield by_user(case, requests.RecordPresence(STANDING_OFFICER, EVERYBODY, closes_at), "of all")
    yield by_user(case, requests.RecordPresence(STANDING_OFFICER, ALL_BUT_ONE, closes_at), "of two")
    yield by_user(
        case, requests.RecordPresence(STANDING_OFFICER, EVERYBODY[:1], closes_at, world.now + cases.DAY), "of one"
    )
    yield by_user(
        case,
        requests.RecordStandIn(
            actor=STANDING_OFFICER,
            member_id=member_id,
            account_id=STAND_IN,
            number="1",
            dated_on=world.now.date(),
            paper=SCAN,
            name="A deputy",
        ),
    )
    if case.stand_ins:
        yield by_user(
            case, requests.RecordPresence(STANDING_OFFICER, (*ALL_BUT_ONE, STAND_IN), closes_at), "with a stand-in"
        )
    yield by_user(case, requests.CorrectPresence(STANDING_OFFICER, EVERYBODY if case.absent else ALL_BUT_ONE))


def _list_voting_moves(world, case):
    if paper_count.find_paper_count(case.paper_counts, case.ballot_id):
        return  # the workflow counts it at once
    yield by_user(case, requests.ExtendSitting(STANDING_OFFICER, world.now + LONG, world.reason))
    yield by_user(case, requests.RecordDiffering(CHAIR, world.reason))
    yield by_user(case, requests.GiveOpinion(ABSENTEE, {}, rest=Choice.YES))
    yield by_user(case, requests.RecordOpinion(STANDING_OFFICER, ABSENTEE.account_id, {}, SCAN, rest=Choice.YES))
    yield by_user(case, requests.RemoveOpinion(STANDING_OFFICER, ABSENTEE.account_id, world.reason))
    yield by_user(case, requests.CloseItem(STANDING_OFFICER, case.ballot_id))
    for item in agenda_items.list_items_not_put_to_vote(case)[:1]:
        yield by_user(case, requests.OpenItem(STANDING_OFFICER, item.nomination_id))


def _list_tie_moves(world, case):
    yield by_user(case, requests.HoldSecondBallot(CHAIR, world.now + LONG))
    for chosen, name in votes.list_choices(ties.list_open_ties(case.tally)):
        yield by_user(case, requests.BreakTie(CHAIR, chosen, world.reason), name)


def _list_paper_count_moves(world, case):
    if pending := paper_count.find_pending_count(case.paper_counts):
        yield by_user(case, requests.ConfirmPaperCount(STANDING_OFFICER, pending.ballot_id))
        yield by_user(case, requests.RefusePaperCount(STANDING_OFFICER, pending.ballot_id, world.reason))
        return
    tied = [line for line in ties.list_open_ties(case.tally) if line.nomination_id not in case.withdrawn_ids]
    for figures, name in votes.list_paper_votes(tied or case.agenda, len(EVERYBODY)):
        request = requests.EnterPaperCount(
            actor=SECRETARY,
            held_at=world.now,
            ballot_papers=len(EVERYBODY),
            votes=figures,
            present=EVERYBODY,
            minutes=SCAN,
            withdrawn_items=(),
        )
        yield by_user(case, request, name)


def _list_counts(world, case):
    for tally, name in _list_tallies(case, world.rulebook, world.now):
        record = partial(vote_count.record_result, case, tally, vote_count.build_result_act(case, tally, world.now))
        yield by_workflow(case, SittingAct.CONCLUDE, record, name)


def _list_tallies(case, rulebook, now):
    if from_paper := vote_count.tally_paper_votes(case, rulebook):
        yield from_paper, "from paper"
    elif not agenda_items.is_item_by_item(case):
        yield from votes.list_tallies(vote_count.build_count(case, rulebook, now))
    elif not agenda_items.list_items_without_closed_vote(case):
        boxes = {vote.nomination_id: vote_count.build_item_count(case, vote, rulebook, now) for vote in case.item_votes}
        for chosen, name in votes.list_choices(case.agenda):
            tallies = {id_: votes.tally_votes(box, chosen) for id_, box in boxes.items()}
            yield vote_count.merge_counted_items(case, tallies, rulebook), name

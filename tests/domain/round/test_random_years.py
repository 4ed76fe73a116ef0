"""Seeded random sequences of a bloc's acts keep the invariants of its ballots.

They cover what is too large for the explorer: four units and two awards, with ties, corrections, withdrawals,
complaints, votes on paper, undoing and mergers.
"""

from collections import Counter
from contextlib import suppress
from copy import copy
from random import Random

import pytest

from suyton.domain.errors import DomainError
from suyton.domain.nomination.procedure import NominationStage as S
from suyton.domain.round.procedure import RoundStage
from suyton.domain.round.result_explanations import count_free_places
from suyton.domain.rules.award_rules import TieRule
from tests.domain.cases import FLAG, MERIT, UNITS
from tests.domain.round.bloc_at_work import BlocAtWork

SCORES = (90, 90, 95, 95, 98)
STEPS = 24
AFTER_ENDORSEMENT = {S.ACCLAIMED, S.IN_APPRAISAL}


def copy_bloc(bloc):
    twin = copy(bloc)
    twin.cases = dict(bloc.cases)
    twin.endings = dict(bloc.endings)
    twin.notices = []
    return twin


def leads(bloc, unit):
    """Judge the lead without the product's function."""
    own = bloc.round.get_unit_score(unit).final_score
    return all(own >= line.final_score for line in bloc.round.voters)


def choose_among_tied(bloc):
    free = count_free_places(bloc.round, bloc_places := bloc.places)
    tied = []
    for award in free:
        tied += [
            place.tally_line.nomination_id
            for place in bloc_places
            if place.is_tied and place.tally_line.award_id == award
        ][: free[award]]
    return tied


def do_task(bloc):
    acts = {"hold_second_ballot": bloc.hold_second, "break_tie": lambda: bloc.break_tie(*choose_among_tied(bloc))}
    acts.get(bloc.task, bloc.report)()


def choose_move(bloc, random):
    unit = random.choice(UNITS)
    names = sorted(bloc.cases)
    name = random.choice(names)
    votes = {case_id: random.choice((1, 3, 4, 4, 4)) for case_id in names}
    moves = [
        ("correct", unit, random.choice(SCORES)),
        ("correct", unit, random.choice(SCORES)),
        ("propose", unit, random.choice((FLAG, MERIT))),
        *(("propose", invitation.unit_id) for invitation in bloc.round.invited),
        ("withdraw", name),
        ("uphold", name),
        *([("dissolve", unit)] if not bloc.endings else []),
    ]
    if bloc.round.stage is RoundStage.BALLOTING:
        return random.choice([*moves, ("undo",), ("vote", 1), *[("vote", None, votes)] * 5])
    if bloc.round.stage is RoundStage.TIED:
        return random.choice(
            [*moves, ("vote_on_paper", votes), *[("hold_second",), ("break_tie", *choose_among_tied(bloc))] * 2]
        )
    return random.choice([*moves, *[("open",)] * 5, ("vote_on_paper", votes), *[("report",)] * bool(bloc.round.result)])


def check_task_can_be_done(bloc, before):
    if bloc.round.stage in {RoundStage.TIED, RoundStage.COUNTED}:
        do_task(copy_bloc(bloc))


def check_new_leader_can_stand(bloc, before):
    if bloc.round.ballots_held > before.round.ballots_held and before.round.stage is RoundStage.TIED:
        return  # a second ballot only records that a unit has ended
    for unit in (
        line.unit_id for line in bloc.round.voters if leads(bloc, line.unit_id) and not leads(before, line.unit_id)
    ):
        case = bloc.cases.get(bloc.build_id(unit, FLAG))
        if case is None or case.stage is S.WITHDRAWN:
            copy_bloc(bloc).propose(unit)
        elif bloc.round.ballots_held == before.round.ballots_held:  # after a dissolution, it has to complain
            assert case.outcome != "not_top_scorer"


def check_only_leaders_endorsed(bloc, before):
    for case in (case for case in bloc.nominations if case.award_id == FLAG and case.stage in AFTER_ENDORSEMENT):
        assert leads(bloc, case.unit_id) or case.is_held


def check_nobody_stays_in_ended_ballot(bloc, before):
    if bloc.round.stage not in {RoundStage.BALLOTING, RoundStage.TIED}:
        assert S.IN_BALLOT not in bloc.stages(*bloc.cases)


def check_minutes_name_the_winners(bloc, before):
    if bloc.round.result and bloc.round.stage in {RoundStage.COUNTED, RoundStage.REPORTED}:
        winners = (case for case in bloc.nominations if case.stage in AFTER_ENDORSEMENT)
        endorsed = {
            (case.unit_id, case.award_id) for case in winners if case.award_id == MERIT or leads(bloc, case.unit_id)
        }
        minutes = bloc.minutes()
        assert {(line["name"], line["award"]) for line in minutes["acclaimed"]} == endorsed
        counts = Counter(award for _, award in endorsed)
        # In English: exceeds
        assert (counts[FLAG] > 1 or counts[MERIT] > 2) == any("vượt" in note for note in minutes["place_notes"])


def check_turnout_agrees_with_rows(bloc, before):
    if bloc.round.tally:
        minutes = bloc.minutes()
        for ballot in (minutes, *minutes["further"]):
            for row in ballot["lines"]:
                assert int(row["yes"]) + int(row["no"]) + int(row["abstain"]) == int(ballot["vote"]["returned"])


INVARIANTS = (
    check_task_can_be_done,
    check_new_leader_can_stand,
    check_only_leaders_endorsed,
    check_nobody_stays_in_ended_ballot,
    check_minutes_name_the_winners,
    check_turnout_agrees_with_rows,
)


def play_year(seed):
    """Play one sequence, and return the moves that were accepted."""
    random = Random(seed)
    rules = {"tie": random.choice([*TieRule]), "second_ballots": random.choice((0, 1))}
    scores = dict(zip(UNITS, random.choices(SCORES, k=4), strict=True))
    bloc = BlocAtWork(scores, **rules)
    played = []
    for award in (FLAG, MERIT):
        for unit in random.sample(UNITS, 3):
            bloc.propose(unit, award)
    for _ in range(STEPS):
        move = choose_move(bloc, random)
        after = copy_bloc(bloc)
        with suppress(DomainError):
            getattr(after, move[0])(*move[1:])
            played.append(move)
            before = bloc
            bloc = after
        for check in INVARIANTS if bloc is after else ():
            try:
                check(bloc, before)
            except (AssertionError, DomainError) as error:
                pytest.fail(f"{check.__name__}, seed {seed}, {rules}: {error!r} after {played}")
    return played


@pytest.mark.slow
@pytest.mark.timeout(900)
@pytest.mark.parametrize("seeds", [range(300), pytest.param(range(300, 3000), marks=pytest.mark.exhaustive)])
def test_no_sequence_breaks_an_invariant_of_the_ballot(seeds):
    played = Counter(move[0] for seed in seeds for move in play_year(seed))
    assert len(played) == 12
    assert min(played.values()) > 5

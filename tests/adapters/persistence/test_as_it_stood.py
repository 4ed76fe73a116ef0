"""A list asked as of a day says what it said on the evening of that day."""

from collections.abc import Iterator
from dataclasses import replace
from datetime import date
from itertools import cycle
from random import Random

import pytest

from suyton.adapters.persistence.database import Database
from suyton.adapters.persistence.decision_queries import DecisionFilter
from suyton.adapters.persistence.nomination_queries import (
    CaseOrder,
    Facet,
    NominationFilter,
    Visibility,
)
from suyton.adapters.persistence.register_queries import RegisterQueries
from suyton.domain.ballot.ballot import Choice
from suyton.domain.calendar import HANOI
from suyton.domain.decision.decision import DecisionStage
from suyton.domain.errors import Unknown
from suyton.domain.movement.movement import LaunchMovement, ReviewMovement
from suyton.domain.nomination.nomination import Clock, Nomination
from suyton.domain.nomination.procedure import NominationAct as Do
from suyton.domain.nomination.procedure import NominationStage as Stage
from suyton.domain.procedure import Act
from suyton.domain.sitting.requests import Cancel
from tests.adapters.persistence import samples
from tests.adapters.persistence.plain_sql import run_sql
from tests.adapters.persistence.samples import (
    ASSIGNMENT,
    CHAIRMAN,
    LEADER,
    NOW,
    PAPER,
    STANDING,
    later,
    officer,
)
from tests.fixtures.province import rule_packs

ROUND, BALLOT = samples.new_round(), samples.unit_ballot()
UNITS = [f"u{number}" for number in range(4)]
DAYS = 5
NEXT = {
    Stage.NEW: (Do.PROPOSE,),
    Stage.IN_BLOC: (Do.RETURN, Do.WITHDRAW),
    Stage.RETURNED: (Do.RESUBMIT, Do.WITHDRAW),
    Stage.WITHDRAWN: (Do.PROPOSE,),
}
ASKED = (
    NominationFilter(),
    NominationFilter(is_open=True),
    NominationFilter(stages=(Stage.RETURNED,)),
    NominationFilter(text="đơn vị u1"),
    NominationFilter(visible_to=Visibility(False, unit_ids=("u1", "u2"))),
)


def _day(days: int) -> date:
    return later(days=days).astimezone(HANOI).date()


def _acts(chance: Random) -> Iterator[tuple[int, str, Do]]:
    """Some acts on each day, each on some unit's case."""
    stages = dict.fromkeys(UNITS, Stage.NEW)
    for day in range(DAYS):
        for _ in range(chance.randrange(1, 7)):
            unit = chance.choice(UNITS)
            what = chance.choice(NEXT[stages[unit]])
            yield day, unit, what
            to = {Do.RETURN: Stage.RETURNED, Do.WITHDRAW: Stage.WITHDRAWN}
            stages[unit] = to.get(what, Stage.IN_BLOC)


def _said(database: Database, day: date | None) -> list[object]:
    """All that lists and statistics say, now or as of a day."""
    records = database.records
    found: list[object] = []
    for asked, order in zip((replace(one, on=day) for one in ASKED), cycle(CaseOrder)):
        found.append([replace(one, reason="") for one in records.lines(asked, order).items])
        found.append(records.facets(asked, Facet.AWARD))
        found.append(records.stages(asked, NOW))
        found.append(records.figures(asked, NOW))
        found.append([_as_kept(one) for one in records.nominations(asked).items])
    return found


def _as_kept(case: Nomination) -> Nomination:
    """Without what neither book nor lists keep of a day that is past."""
    return replace(case, summary="", due_because="", clock_left=None, last_act=None)


@pytest.mark.parametrize("seed", [1, 2])
def test_a_list_as_of_a_day_says_what_it_said_on_that_day(database, seed):
    chance = Random(seed)
    cases: dict[str, Nomination] = {unit: samples.new_nomination(unit) for unit in UNITS}
    said, today = {}, 0
    for number, (day, unit, what) in enumerate(_acts(chance)):
        for over in range(today, day):
            said[over] = _said(database, None)
        today = day
        who = LEADER if what is Do.RETURN else officer(unit)
        done = Act(f"k{number}", who, later(days=day, minutes=number), "Lý do", (PAPER,))
        clock = Clock(later(days=chance.randrange(9))) if what is Do.RETURN else Clock()
        cases[unit] = samples.move(database, cases[unit], what, done, clock)
    for over, then in said.items():
        assert _said(database, _day(over)) == then, over
    assert _said(database, _day(DAYS)) == _said(database, None)
    assert database.records.lines(NominationFilter(on=_day(-1))).items == ()

    stages = [database.records.facets(NominationFilter(on=_day(day)), Facet.STAGE) for day in said]
    run_sql(database, "DELETE FROM nominations_stood")
    database.migrate()
    assert stages == [
        database.records.facets(NominationFilter(on=_day(day)), Facet.STAGE) for day in said
    ]
    assert list(database.records.broken_links()) == []


def _whole(records: RegisterQueries) -> list[object]:
    """All that is said of a round, its ballot, a sitting and a decision, now or as of a day."""
    chains = ROUND.chain, f"ballot:{BALLOT.id}", "sitting:s-1", "decision:d-1"
    elsewhere = Visibility(False, province_ids=("x",))
    return [
        records.rounds(),
        records.ballots(ROUND.chain),
        records.sittings(),
        records.decisions(),
        records.decision_lines(DecisionFilter(stage=DecisionStage.IN_SIGNING)),
        records.decision_lines(DecisionFilter(visible_to=elsewhere)),
        [records.chain(one) for one in chains],
        [records.awaited(one) for one in chains if records.chain(one) and "ballot" not in one],
    ]


def test_rounds_sittings_and_decisions_are_told_whole_as_of_a_day(database):
    register, box, records = database.register, database.box, database.records
    database.accounts.assign(ASSIGNMENT, CHAIRMAN, "assign", NOW)
    case = samples.store(database, Stage.AWAITING_DECISION)
    to_review = samples.store(database, Stage.AWAITING_COUNCIL, "so-y-te")
    register.record_round(step := samples.opened_round())
    register.record_sitting(called := samples.convened((to_review,)))
    said = [_whole(records)]

    scored = samples.scored(step.state, "u1", "95.5", "score")
    register.record_round(samples.dated(scored, later(days=1)))
    laid = samples.drafted((case,)).state
    for drafted in (samples.drafted((case,)), samples.prepared(laid)):
        laid = register.record_decision(samples.dated(drafted, later(days=1))).decision
    box.open(BALLOT, "open", later(days=1))
    yes = {one.nomination_id: Choice.YES for one in BALLOT.slate}
    box.cast(BALLOT.id, officer("u1"), yes, "cast-1", later(days=1))
    said.append(_whole(records))

    box.extend(BALLOT.id, later(days=9), "longer", later(days=2))
    box.cast(BALLOT.id, officer("u2"), yes, "cast-2", later(days=2))
    for act in (samples.signed, samples.numbered):
        laid = register.record_decision(act(laid, later(days=2))).decision
    cancelling = Cancel(STANDING, "Thiếu hồ sơ")
    register.record_sitting(samples.done(called.state, cancelling, "cancel", later(days=2)))
    said.append(_whole(records))

    for day, then in enumerate(said):
        assert _whole(records.as_of(_day(day))) == then, day
    with pytest.raises(Unknown):
        records.as_of(_day(-1)).round(ROUND.id)
    assert list(records.broken_links()) == []


def test_a_movement_is_told_as_of_a_day(database):
    launch = LaunchMovement(STANDING, "Chuyển đổi số", _day(0), _day(9), "Mỗi đơn vị một việc.")
    rules = rule_packs().packs()[-1]
    begun = launch.movement("bac-kan", "so-noi-vu", NOW)
    database.movements.do(begun, launch, "launch", NOW, rules)
    then = database.movements.every()
    review = ReviewMovement(STANDING, "Tốt")
    database.movements.do(begun, review, "review", later(days=1), rules)
    assert database.movements.every(_day(0)) == then != database.movements.every()
    assert database.movements.every(_day(-1)) == ()
    assert list(database.records.broken_links()) == []


def test_what_is_dated_before_the_line_it_follows_counts_from_that_ones_day(database):
    samples.send_back(database, samples.propose(database), later(days=-3))
    (there,) = database.records.lines(NominationFilter(on=_day(0))).items
    assert there.stage is Stage.RETURNED
    assert database.records.lines(NominationFilter(on=_day(-1))).items == ()


def test_a_check_of_the_book_finds_a_past_that_was_changed(database):
    database.register.record_nomination(samples.proposed())
    assert list(database.records.broken_links()) == []
    run_sql(database, "UPDATE nominations_stood SET stage = 'in_council'")
    (broken,) = database.records.broken_links()
    assert "past" in broken.fault

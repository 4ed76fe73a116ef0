"""Statistics match the database: honours by sort, open cases by age, days at each stage."""

from dataclasses import replace
from datetime import UTC, date, datetime, timedelta

from suyton.adapters.persistence.queries.nomination_filters import NominationFilter
from suyton.adapters.persistence.queries.visibility import Visibility
from suyton.domain.decision.issuing.prizes import with_recipients
from suyton.domain.nomination.procedure import NominationAct, NominationStage
from suyton.domain.nomination.transitions import apply_nomination_act
from tests.adapters.persistence import samples
from tests.adapters.persistence.samples import NOW, add_to_now, build_keyed_act


def test_honours_are_counted_by_sort_and_year(database):
    for unit, year in (("u1", 2023), ("u2", 2023), ("u1", 2022)):
        awarded = samples.alter_step(samples.build_proposal_step(unit, year), stage=NominationStage.AWARDED)
        database.cases.record_nomination(awarded)
    database.cases.record_nomination(samples.build_proposal_step("u3"))
    samples.store_nomination(database, NominationStage.FORWARDED, "u4")
    figures = database.case_queries.compute_statistics(NominationFilter(year=2023), NOW)
    assert [(row.unit_id, row.bloc_id, row.cases) for row in figures.honoured] == [("u1", "vhxh", 1), ("u2", "vhxh", 1)]
    assert figures.years == {2023: 2, 2022: 1}
    of_u2 = NominationFilter(visible_to=Visibility(reads_everything=False, unit_ids=("u2",)))
    assert database.case_queries.compute_statistics(of_u2, NOW).years == {2023: 1}


def test_prizes_are_summed_for_the_matching_recipients_of_readable_decisions(database):
    cases = tuple(
        samples.store_nomination(database, NominationStage.AWAITING_DECISION, unit_id, decision_id="d-1")
        for unit_id in "abc"
    )
    step = samples.build_draft_step(cases)
    priced = (replace(recipient, prize_vnd=10**place) for place, recipient in enumerate(step.state.recipients))
    database.cases.record_decision(replace(step, state=with_recipients(step.state, priced)))
    queries = database.case_queries
    of_b = NominationFilter(unit_id="b")
    assert queries.map_prizes(of_b) == {cases[1].id: 10}
    assert [queries.sum_prizes(filters) for filters in (NominationFilter(), of_b, NominationFilter(year=1999))] == [
        111,
        10,
        0,
    ]
    as_unit = NominationFilter(visible_to=Visibility(reads_everything=False, unit_ids=("a", "b", "c")))
    assert (queries.sum_prizes(as_unit), queries.map_prizes(as_unit)) == (0, {}), "a unit cannot read a draft"


def test_open_cases_are_counted_by_age_and_late_ones_by_month(database):
    for number, (since, due) in enumerate(((0, 10), (40, 45), (100, 400))):
        case = samples.propose(database, f"u{number}")
        samples.send_back(database, case, add_to_now(days=-since), add_to_now(days=-due))
    figures = database.case_queries.compute_statistics(NominationFilter(year=1999), NOW + timedelta(hours=1))
    (waiting,) = figures.open
    assert (waiting.under_a_month, waiting.under_three, waiting.longer) == (1, 1, 1)
    assert waiting.oldest == NOW - timedelta(days=100)
    late = {month.first: month.late for month in figures.late if month.late}
    assert late == {date(2022, 12, 1): 1, date(2023, 9, 1): 1, date(2023, 10, 1): 1}
    assert len(figures.late) == 12


def test_the_days_at_each_stage_come_from_the_audit_log(database):
    returned = samples.send_back(database, samples.propose(database), add_to_now(days=4))
    last = build_keyed_act("again", samples.build_officer("ban-dan-toc"), add_to_now(days=5))
    again = apply_nomination_act(returned, NominationAct.RESUBMIT, last)
    database.cases.record_nomination(samples.alter_step(again, stage=NominationStage.AWARDED))
    pace = database.case_queries.compute_statistics(NominationFilter(), datetime.now(UTC)).pace
    assert pace.cases == 1
    assert pace.days == {NominationStage.IN_BLOC: 4, NominationStage.RETURNED: 1}


def test_what_a_province_has_on_hand_is_counted(database):
    samples.send_back(database, samples.propose(database), due_at=add_to_now(days=5))
    for recorded in (samples.build_proposal_step("u2"), samples.build_proposal_step("u3", 2022)):
        database.cases.record_nomination(recorded)
    samples.store_nomination(database, NominationStage.AWARDED, "u4")
    database.cases.record_round(samples.build_open_round_step())
    awaiting_council = samples.store_nomination(database, NominationStage.AWAITING_COUNCIL, "u5")
    database.cases.record_sitting(samples.build_convene_step((awaiting_council,)))
    metrics = database.case_queries.collect_metrics(add_to_now(days=6))
    assert metrics.open_case_counts == {
        ("nomination", "in_bloc"): 2,
        ("nomination", "returned"): 1,
        ("nomination", "awaiting_council"): 1,
        ("round", "scoring"): 1,
        ("sitting", "convened"): 1,
    }
    assert metrics.overdue_case_counts == {("nomination",): 1, ("sitting",): 1}
    assert metrics.task_counts[("unit_officer",)] == 1 + 3  # the returned one, and three units' sheets
    assert metrics.unsignalled_votes == 0

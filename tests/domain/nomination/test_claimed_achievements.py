"""What a case uses is claimed once, in a fixed order, and released if it ends without an award."""

from dataclasses import replace
from datetime import date

import pytest

from suyton.domain.errors import AchievementRewarded, InitiativeUsed
from suyton.domain.nomination.achievement_reservations import (
    RELEASING_STAGES,
    RESERVING_STAGES,
    Reservation,
    build_already_used_error,
    enters_reserving_stage,
    list_reserved_achievements,
)
from suyton.domain.nomination.appraisal import build_honour_from_nomination
from suyton.domain.nomination.procedure import CLOSED_STAGES, NominationStage
from tests.domain import cases

CASE = replace(cases.build_nomination(), achievement_id="lu-2023", initiatives=("sk-2", "sk-1", "sk-2"))
Stage = NominationStage


def test_every_end_either_keeps_what_was_used_or_lets_go_of_it():
    assert not RESERVING_STAGES & RELEASING_STAGES
    assert CLOSED_STAGES <= RESERVING_STAGES | RELEASING_STAGES
    assert {Stage.AWARDED, Stage.FORWARDED} == CLOSED_STAGES & RESERVING_STAGES
    assert Stage.IN_RECOVERY in RELEASING_STAGES


def test_a_nomination_reserves_its_achievements_once_when_it_passes_and_not_at_later_stages():
    assert enters_reserving_stage(Stage.IN_APPRAISAL, Stage.AWAITING_COUNCIL)
    assert enters_reserving_stage(Stage.IN_APPRAISAL, Stage.AWAITING_DECISION)
    assert enters_reserving_stage(Stage.AWAITING_UNIT_DECISION, Stage.AWARDED)
    assert not enters_reserving_stage(Stage.AWAITING_COUNCIL, Stage.IN_COUNCIL)
    assert not enters_reserving_stage(Stage.AWAITING_COUNCIL, Stage.RETURNED)


def test_what_a_case_uses_is_named_once_and_in_one_order():
    assert list_reserved_achievements(CASE) == (
        Reservation("achievement", f"{CASE.honoured_id}/lu-2023", "lu-2023", period=CASE.period),
        Reservation("initiative", "sk-1", "sk-1"),
        Reservation("initiative", "sk-2", "sk-2"),
    )
    turned = replace(CASE, initiatives=("sk-1", "sk-2"))
    assert list_reserved_achievements(turned) == list_reserved_achievements(CASE)
    assert list_reserved_achievements(cases.build_nomination()) == ()


def test_one_deed_of_two_subjects_is_two_achievements():
    other = replace(CASE, subject_id="nguyen-van-a", initiatives=())
    assert list_reserved_achievements(other)[0].key != list_reserved_achievements(CASE)[0].key


@pytest.mark.parametrize(("decision", "said"), [("", "–"), ("12/QĐ", "12/QĐ")])
def test_a_refusal_names_the_other_case_and_its_decision(decision, said):
    achievement, initiative, _ = list_reserved_achievements(CASE)
    first, second = (build_already_used_error(use, "n-1", decision) for use in (achievement, initiative))
    assert isinstance(first, AchievementRewarded)
    assert isinstance(second, InitiativeUsed)
    for refusal in (first, second):
        assert (refusal.facts["nomination"], refusal.facts["decision"]) == ("n-1", said)


def test_an_honour_is_of_the_day_in_vietnam_that_its_decision_bears():
    late = cases.NOW.replace(hour=20)
    assert build_honour_from_nomination(replace(CASE, stage_since=late)).decided_on == date(2023, 12, 28)
    decided = replace(CASE, decided_at=late.replace(month=11, day=29))
    assert build_honour_from_nomination(decided).decided_on == date(2023, 11, 30)

"""What may stand together on a council's agenda or in a decision."""

from dataclasses import replace

import pytest

from suyton.domain.decision.drafting import check_same_award
from suyton.domain.errors import MixedAwards, NominationNotReady
from suyton.domain.nomination.acts_from_other_cases import build_ballot_candidate, check_all_at_stage
from suyton.domain.nomination.procedure import NominationStage
from tests.domain.cases import FLAG, MERIT, build_nomination

READY = build_nomination(NominationStage.AWAITING_COUNCIL)


def test_each_stands_where_the_list_takes_it_from():
    check_all_at_stage([READY], NominationStage.AWAITING_COUNCIL)
    with pytest.raises(NominationNotReady) as refusal:
        check_all_at_stage([READY, build_nomination(NominationStage.IN_BLOC)], NominationStage.AWAITING_COUNCIL)
    assert refusal.value.facts["stage"] == "in_bloc"


def test_a_decision_grants_one_award():
    check_same_award([READY], FLAG)
    with pytest.raises(MixedAwards):
        check_same_award([READY, replace(READY, award_id=MERIT)], FLAG)
    with pytest.raises(MixedAwards):
        check_same_award([READY], MERIT)


def test_a_person_stands_on_the_paper_by_name_with_their_unit():
    case = build_nomination(NominationStage.AWAITING_COUNCIL)
    assert build_ballot_candidate(case).unit_name == case.unit_name
    person = replace(case, subject_name="Hoàng Thị B")
    assert build_ballot_candidate(person).unit_name == f"Hoàng Thị B, {case.unit_name}"

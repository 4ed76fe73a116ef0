"""Each act that a person does by mistake has its way back, or is said to have none."""

from dataclasses import replace

import pytest

from suyton.domain.authority import Role
from suyton.domain.errors import ActedOnSince
from suyton.domain.exemplar import exemplar
from suyton.domain.exemplar.exemplar import ExemplarAct
from suyton.domain.nomination.nomination import step
from suyton.domain.nomination.procedure import PROCEDURE, NominationAct, NominationStage
from suyton.domain.nomination.requests import TakeBack
from suyton.domain.procedure import Act
from suyton.domain.round import bloc_round
from suyton.domain.round.bloc_round import RoundAct
from suyton.domain.sitting import state as sitting
from suyton.domain.sitting.state import SittingAct
from tests.domain import cases
from tests.domain.cases import NOW, someone
from tests.fixtures.province import rule_packs

FINAL = {
    *(NominationAct.TAKE_BACK, NominationAct.DESTROY, ExemplarAct.FORGET),
    # Votes and answers, what follows from a count, and a sitting that was called off for a reason.
    *(SittingAct.TAKE_BACK, SittingAct.GIVE_OPINION, SittingAct.CLOSE_ITEM, SittingAct.CANCEL),
    *(SittingAct.BREAK_TIE, SittingAct.HOLD_SECOND_BALLOT),
    # A year that has begun, what settles a tie, and a result that others have in hand.
    *(RoundAct.TAKE_BACK, RoundAct.LAUNCH, RoundAct.OPEN, RoundAct.REPORT),
}
"""Nothing leads back from these: whoever does them is asked first."""


@pytest.mark.parametrize(
    "procedure",
    [PROCEDURE, sitting.PROCEDURE, bloc_round.PROCEDURE, exemplar.PROCEDURE],
    ids=lambda one: one.noun,
)
def test_every_act_of_a_person_has_a_way_back(procedure):
    for row in procedure.transitions:
        is_final = row.act in FINAL or row.roles == (Role.PROCESS,)
        assert (row.back is None) == is_final, row.act


def test_an_act_that_came_in_between_is_not_undone_too():
    officer, rulebook = someone(Role.STANDING_OFFICER), rule_packs().packs()[-1]
    before = replace(cases.nomination(), stage=NominationStage.IN_APPRAISAL)
    returned = step(before, NominationAct.RETURN, Act("k1", officer, NOW, "Thiếu giấy tờ")).state
    asked = TakeBack(officer, before=before)
    undoing = Act("k2", officer, NOW)
    assert asked.step(returned, undoing, rulebook).state.stage == before.stage
    with pytest.raises(ActedOnSince):
        asked.step(replace(returned, revision=returned.revision + 1), undoing, rulebook)

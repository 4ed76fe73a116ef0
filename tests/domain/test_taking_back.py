"""Each act that a person does by mistake has its way back, or is said to have none."""

from dataclasses import replace

import pytest

from suyton.domain.authority import Role
from suyton.domain.errors import ActedOnSince
from suyton.domain.nomination.nomination import step
from suyton.domain.nomination.procedure import NominationAct, NominationStage
from suyton.domain.nomination.requests import TakeBack
from suyton.domain.procedure import Act
from tests.domain import cases
from tests.domain.cases import NOW, someone
from tests.domain.nouns import NOUNS
from tests.factories.act_samples import FINAL_ACTS, UNDOABLE_NOUNS
from tests.fixtures.province import rule_packs


@pytest.mark.parametrize("noun", UNDOABLE_NOUNS)
def test_every_act_of_a_person_has_a_way_back(noun):
    for row in NOUNS[noun].procedure.transitions:
        is_final = row.act in FINAL_ACTS or row.roles == (Role.PROCESS,)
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

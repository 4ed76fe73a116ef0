"""Each act that a person can do by mistake can be undone, or is declared final."""

from dataclasses import replace

import pytest

from suyton.domain.case_messages import LIST_SIGNALS
from suyton.domain.errors import ActedOnSince
from suyton.domain.nomination.procedure import NominationAct, NominationStage
from suyton.domain.nomination.requests import TakeBack
from suyton.domain.nomination.transitions import apply_nomination_act
from suyton.domain.procedure import Act
from suyton.domain.roles_and_permissions import Role
from tests.domain import cases
from tests.domain.authority_table import FINAL_ACTS
from tests.domain.case_types import CASE_TYPES
from tests.domain.cases import NOW, build_actor
from tests.environments.province import load_rule_packs
from tests.factories.act_samples import UNDOABLE_NOUNS


@pytest.mark.parametrize("noun", UNDOABLE_NOUNS)
def test_every_act_of_a_person_has_a_way_back(noun):
    for row in CASE_TYPES[noun].procedure.transitions:
        if row.roles != (Role.PROCESS,):
            assert (row.undone_by is None) == (row.act in FINAL_ACTS), row.act
        else:  # only another signal can reverse it
            assert row.undone_by is None or row.undone_by in LIST_SIGNALS, row.act


def test_an_act_that_came_in_between_is_not_undone_too():
    officer = build_actor(Role.STANDING_OFFICER)
    rulebook = load_rule_packs().packs()[-1]
    before = replace(cases.build_nomination(), stage=NominationStage.IN_APPRAISAL)
    returned = apply_nomination_act(before, NominationAct.RETURN, Act("k1", officer, NOW, "Thiếu giấy tờ")).state
    request = TakeBack(officer, before=before)
    undoing = Act("k2", officer, NOW)
    assert request.validate_and_apply(returned, undoing, rulebook).state.stage == before.stage
    with pytest.raises(ActedOnSince):
        request.validate_and_apply(replace(returned, revision=returned.revision + 1), undoing, rulebook)

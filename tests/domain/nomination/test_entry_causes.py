"""An automatic entry on a nomination names the acts that may have caused it."""

from suyton.domain.decision import procedure as decision_procedure
from suyton.domain.nomination import procedure as nomination_procedure
from suyton.domain.nomination.history.entry_causes import CAUSING_TAGS, LIST_TAGS_TO_LOAD
from suyton.domain.roles_and_permissions import Role
from suyton.domain.round import procedure as round_procedure
from suyton.domain.sitting import procedure as sitting_procedure

NOBODY_S_ACT = {"agency:consultation:silent", "bloc:nomination:unslated", "process:deadline:set"}
"""A time that is over, and a ballot that came to nothing."""


def test_somebody_can_be_named_for_all_that_another_body_does():
    entered = {row.tag for row in nomination_procedure.PROCEDURE.transitions if Role.PROCESS in row.roles}
    assert {*CAUSING_TAGS} == entered - NOBODY_S_ACT


def test_every_audit_tag_loaded_from_rounds_sittings_and_decisions_is_one_that_they_record():
    bodies = (round_procedure.PROCEDURE, sitting_procedure.PROCEDURE, decision_procedure.PROCEDURE)
    assert {row.tag for body in bodies for row in body.transitions} >= LIST_TAGS_TO_LOAD

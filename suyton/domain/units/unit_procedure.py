"""The acts on a unit, and the table of who may do them."""

from enum import StrEnum

from suyton.domain.exception_kinds import CORRECTION, UNDO, USUAL
from suyton.domain.procedure import (
    Procedure,
    define_transition,
)
from suyton.domain.roles_and_permissions import Role


class UnitStage(StrEnum):
    NEW = "new"
    ACTIVE = "active"
    ENDED = "ended"


class UnitAct(StrEnum):
    FOUND = "found_unit"
    CLASSIFY = "classify_unit"
    SET_PARENT = "set_unit_parent"
    RENAME = "rename_unit"
    RESPELL = "respell_unit"
    MERGE = "merge_unit"
    DISSOLVE = "dissolve_unit"
    TAKE_BACK = "take_back_unit_change"


_STANDING = (Role.STANDING_OFFICER,)
UNIT_MANAGER_ROLES = (Role.STANDING_OFFICER, Role.ADMINISTRATOR)
"""The roles that may create units and blocs."""

# The audit tags of the acts.
FOUNDED = "standing:unit:founded"
CLASSIFIED = "standing:unit:classified"
RENAMED = "standing:unit:renamed"
RESPELLED = "standing:unit:respelled"
MERGED = "standing:unit:merged"
DISSOLVED = "standing:unit:dissolved"
PARENT_SET = "standing:unit:parent_set"
TAKEN_BACK = "standing:unit:change_taken_back"

PROCEDURE: Procedure[UnitAct, UnitStage] = Procedure(
    "unit",
    (
        define_transition(
            UnitAct.FOUND,
            at={UnitStage.NEW},
            to=UnitStage.ACTIVE,
            by=UNIT_MANAGER_ROLES,
            tag=FOUNDED,
            departure=USUAL,
        ),
        define_transition(
            UnitAct.CLASSIFY,
            at={UnitStage.ACTIVE},
            by=UNIT_MANAGER_ROLES,
            tag=CLASSIFIED,
            departure=USUAL,
        ),
        define_transition(
            UnitAct.SET_PARENT,
            at={UnitStage.ACTIVE},
            by=UNIT_MANAGER_ROLES,
            tag=PARENT_SET,
            departure=USUAL,
        ),
        define_transition(
            UnitAct.RENAME,
            at={UnitStage.ACTIVE},
            by=_STANDING,
            tag=RENAMED,
            undone_by=UnitAct.TAKE_BACK,
            departure=USUAL,
        ),
        define_transition(
            UnitAct.RESPELL,
            at={UnitStage.ACTIVE},
            by=UNIT_MANAGER_ROLES,
            tag=RESPELLED,
            departure=CORRECTION,
        ),
        define_transition(
            UnitAct.MERGE,
            at={UnitStage.ACTIVE},
            to=UnitStage.ENDED,
            by=_STANDING,
            tag=MERGED,
            undone_by=UnitAct.TAKE_BACK,
            departure=USUAL,
        ),
        define_transition(
            UnitAct.DISSOLVE,
            at={UnitStage.ACTIVE},
            to=UnitStage.ENDED,
            by=_STANDING,
            tag=DISSOLVED,
            undone_by=UnitAct.TAKE_BACK,
            departure=USUAL,
        ),
        define_transition(
            UnitAct.TAKE_BACK,
            at={UnitStage.ACTIVE, UnitStage.ENDED},
            to=UnitStage.ACTIVE,
            by=_STANDING,
            tag=TAKEN_BACK,
            needs_reason=True,
            departure=UNDO,
        ),
    ),
)

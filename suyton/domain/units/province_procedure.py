"""The acts on a province's settings, and the table of who may do them."""

from enum import StrEnum

from suyton.domain.authority import Role
from suyton.domain.departures import UNDO, USUAL
from suyton.domain.procedure import Procedure, define_transition


class CentreStage(StrEnum):
    NEW = "new"
    STANDING = "standing"


class CentreAct(StrEnum):
    FOUND = "found_province"
    SEAT = "seat_council"
    ENTER_OFFICE = "enter_office"
    USE_TEMPLATE = "use_template"
    DROP_TEMPLATE = "drop_template"
    CONTINUE_NUMBERS = "continue_numbers"
    SHARE_REGISTER = "share_register"
    CHOOSE_SIGNING = "choose_signing_mode"
    SET_RULE = "set_rule"
    TAKE_BACK_RULE = "take_back_rule"
    SET_AWARD = "set_award"
    SET_ALLOWANCE = "set_allowance"
    SET_DAY = "set_day"
    TAKE_BACK_DAY = "take_back_day"
    DEMAND_KEYS = "demand_keys"
    ENTER_AUTHORITY = "enter_authority"
    FETCH_REVOCATIONS = "fetch_revocations"
    USE_PICTURE = "use_picture"
    DROP_FILE = "drop_file"
    SHIFT_PRINT = "shift_print"
    HAND_OVER = "hand_over"


_ADMINISTRATOR = (Role.ADMINISTRATOR,)
NUMBERING_ROLES = (Role.RECORDS_CLERK, Role.ADMINISTRATOR)
FOUNDED = "administrator:province:founded"
OFFICE_ENTERED = "administrator:office:entered"
SIGNING_MODE_CHOSEN = "administrator:signing_mode:chosen"

# fmt: off
PROCEDURE: Procedure[CentreAct, CentreStage] = Procedure(
    "province",
    (
        define_transition(
            CentreAct.FOUND, at={CentreStage.NEW}, to=CentreStage.STANDING, by=_ADMINISTRATOR,
            tag=FOUNDED, departure=USUAL,
        ),
        define_transition(
            CentreAct.SEAT, at={CentreStage.STANDING}, by=_ADMINISTRATOR,
            tag="administrator:council:seated", departure=USUAL,
        ),
        define_transition(
            CentreAct.ENTER_OFFICE, at={CentreStage.STANDING}, by=_ADMINISTRATOR,
            tag=OFFICE_ENTERED, departure=USUAL,
        ),
        define_transition(
            CentreAct.USE_TEMPLATE, at={CentreStage.STANDING}, by=_ADMINISTRATOR,
            tag="administrator:template:used", departure=USUAL,
        ),
        define_transition(
            CentreAct.DROP_TEMPLATE, at={CentreStage.STANDING}, by=_ADMINISTRATOR,
            tag="administrator:template:dropped", departure=USUAL,
        ),
        define_transition(
            CentreAct.CONTINUE_NUMBERS, at={CentreStage.STANDING}, by=NUMBERING_ROLES,
            tag="province:numbers:continued", needs_reason=True, departure=USUAL,
        ),
        define_transition(
            CentreAct.SHARE_REGISTER, at={CentreStage.STANDING}, by=NUMBERING_ROLES,
            tag="province:register:shared", departure=USUAL,
        ),
        define_transition(
            CentreAct.CHOOSE_SIGNING, at={CentreStage.STANDING}, by=_ADMINISTRATOR,
            tag=SIGNING_MODE_CHOSEN, departure=USUAL,
        ),
        define_transition(
            CentreAct.SET_RULE, at={CentreStage.STANDING}, by=_ADMINISTRATOR,
            tag="administrator:rule:set", departure=USUAL,
        ),
        define_transition(
            CentreAct.TAKE_BACK_RULE, at={CentreStage.STANDING}, by=_ADMINISTRATOR,
            tag="administrator:rule:taken_back", departure=UNDO,
        ),
        define_transition(
            CentreAct.SET_AWARD, at={CentreStage.STANDING}, by=_ADMINISTRATOR,
            tag="administrator:award:set", departure=USUAL,
        ),
        define_transition(
            CentreAct.SET_ALLOWANCE, at={CentreStage.STANDING}, by=_ADMINISTRATOR,
            tag="administrator:allowance:set", departure=USUAL,
        ),
        define_transition(
            CentreAct.SET_DAY, at={CentreStage.STANDING}, by=_ADMINISTRATOR,
            tag="administrator:day:set", departure=USUAL,
        ),
        define_transition(
            CentreAct.TAKE_BACK_DAY, at={CentreStage.STANDING}, by=_ADMINISTRATOR,
            tag="administrator:day:taken_back", departure=UNDO,
        ),
        define_transition(
            CentreAct.DEMAND_KEYS, at={CentreStage.STANDING}, by=_ADMINISTRATOR,
            tag="administrator:keys:demanded", departure=USUAL,
        ),
        define_transition(
            CentreAct.ENTER_AUTHORITY, at={CentreStage.STANDING}, by=_ADMINISTRATOR,
            tag="administrator:authority:entered", departure=USUAL,
        ),
        define_transition(
            CentreAct.FETCH_REVOCATIONS, at={CentreStage.STANDING}, by=_ADMINISTRATOR,
            tag="administrator:revocations:set", departure=USUAL,
        ),
        define_transition(
            CentreAct.USE_PICTURE, at={CentreStage.STANDING}, by=_ADMINISTRATOR,
            tag="administrator:picture:used", departure=USUAL,
        ),
        define_transition(
            CentreAct.DROP_FILE, at={CentreStage.STANDING}, by=_ADMINISTRATOR,
            tag="administrator:file:dropped", needs_reason=True, departure=USUAL,
        ),
        define_transition(
            CentreAct.SHIFT_PRINT, at={CentreStage.STANDING}, by=NUMBERING_ROLES,
            tag="province:print:shifted", departure=USUAL,
        ),
        define_transition(
            CentreAct.HAND_OVER, at={CentreStage.STANDING}, by=(Role.RECORDS_CLERK,),
            tag="clerk:archive:received", departure=USUAL,
        ),
    ),
    binds=True,
)
# fmt: on

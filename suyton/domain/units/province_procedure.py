"""The acts on a province's settings, and the table of who may do them."""

from enum import StrEnum

from suyton.domain.exception_kinds import UNDO, USUAL
from suyton.domain.procedure import Procedure, define_transition
from suyton.domain.roles_and_permissions import Role


class ProvinceStage(StrEnum):
    NEW = "new"
    STANDING = "standing"


class ProvinceAct(StrEnum):
    FOUND = "found_province"
    SEAT = "seat_council"
    ENTER_OFFICE = "enter_office"
    USE_TEMPLATE = "use_template"
    DROP_TEMPLATE = "drop_template"
    CONTINUE_NUMBERS = "continue_numbers"
    SHARE_REGISTER = "share_register"
    CHOOSE_SIGNING = "choose_signing_mode"
    CHOOSE_REVIEWERS = "choose_reviewing_bodies"
    SET_RULE = "set_rule"
    TAKE_BACK_RULE = "take_back_rule"
    SET_AWARD = "set_award"
    SET_ALLOWANCE = "set_allowance"
    SET_DAY = "set_day"
    TAKE_BACK_DAY = "take_back_day"
    DEMAND_KEYS = "demand_keys"
    CONFIRM_ACCOUNTS = "confirm_accounts"
    ENTER_AUTHORITY = "enter_authority"
    FETCH_REVOCATIONS = "fetch_revocations"
    USE_PICTURE = "use_picture"
    DROP_FILE = "drop_file"
    SHIFT_PRINT = "shift_print"
    HAND_OVER = "hand_over"


_ADMINISTRATOR = (Role.ADMINISTRATOR,)
COUNCIL_SEATED = "administrator:council:seated"
NUMBERING_ROLES = (Role.RECORDS_CLERK, Role.ADMINISTRATOR)
FOUNDED = "administrator:province:founded"
OFFICE_ENTERED = "administrator:office:entered"
SIGNING_MODE_CHOSEN = "administrator:signing_mode:chosen"

# fmt: off
PROCEDURE: Procedure[ProvinceAct, ProvinceStage] = Procedure(
    "province",
    (
        define_transition(
            ProvinceAct.FOUND, at={ProvinceStage.NEW}, to=ProvinceStage.STANDING, by=_ADMINISTRATOR,
            tag=FOUNDED, departure=USUAL,
        ),
        define_transition(
            ProvinceAct.SEAT, at={ProvinceStage.STANDING}, by=_ADMINISTRATOR,
            tag=COUNCIL_SEATED, departure=USUAL,
        ),
        define_transition(
            ProvinceAct.ENTER_OFFICE, at={ProvinceStage.STANDING}, by=_ADMINISTRATOR,
            tag=OFFICE_ENTERED, departure=USUAL,
        ),
        define_transition(
            ProvinceAct.USE_TEMPLATE, at={ProvinceStage.STANDING}, by=_ADMINISTRATOR,
            tag="administrator:template:used", departure=USUAL,
        ),
        define_transition(
            ProvinceAct.DROP_TEMPLATE, at={ProvinceStage.STANDING}, by=_ADMINISTRATOR,
            tag="administrator:template:dropped", departure=USUAL,
        ),
        define_transition(
            ProvinceAct.CONTINUE_NUMBERS, at={ProvinceStage.STANDING}, by=NUMBERING_ROLES,
            tag="province:numbers:continued", needs_reason=True, departure=USUAL,
        ),
        define_transition(
            ProvinceAct.SHARE_REGISTER, at={ProvinceStage.STANDING}, by=(*NUMBERING_ROLES, Role.PROCESS),
            tag="province:register:shared", departure=USUAL,
        ),
        define_transition(
            ProvinceAct.CHOOSE_SIGNING, at={ProvinceStage.STANDING}, by=_ADMINISTRATOR,
            tag=SIGNING_MODE_CHOSEN, departure=USUAL,
        ),
        define_transition(
            ProvinceAct.CHOOSE_REVIEWERS, at={ProvinceStage.STANDING}, by=_ADMINISTRATOR,
            tag="administrator:reviewing_bodies:chosen", departure=USUAL,
        ),
        define_transition(
            ProvinceAct.SET_RULE, at={ProvinceStage.STANDING}, by=_ADMINISTRATOR,
            tag="administrator:rule:set", departure=USUAL,
        ),
        define_transition(
            ProvinceAct.TAKE_BACK_RULE, at={ProvinceStage.STANDING}, by=_ADMINISTRATOR,
            tag="administrator:rule:taken_back", departure=UNDO,
        ),
        define_transition(
            ProvinceAct.SET_AWARD, at={ProvinceStage.STANDING}, by=_ADMINISTRATOR,
            tag="administrator:award:set", departure=USUAL,
        ),
        define_transition(
            ProvinceAct.SET_ALLOWANCE, at={ProvinceStage.STANDING}, by=_ADMINISTRATOR,
            tag="administrator:allowance:set", departure=USUAL,
        ),
        define_transition(
            ProvinceAct.SET_DAY, at={ProvinceStage.STANDING}, by=_ADMINISTRATOR,
            tag="administrator:day:set", departure=USUAL,
        ),
        define_transition(
            ProvinceAct.TAKE_BACK_DAY, at={ProvinceStage.STANDING}, by=_ADMINISTRATOR,
            tag="administrator:day:taken_back", departure=UNDO,
        ),
        define_transition(
            ProvinceAct.DEMAND_KEYS, at={ProvinceStage.STANDING}, by=_ADMINISTRATOR,
            tag="administrator:keys:demanded", departure=USUAL,
        ),
        define_transition(
            ProvinceAct.CONFIRM_ACCOUNTS, at={ProvinceStage.STANDING}, by=_ADMINISTRATOR,
            tag="administrator:accounts:confirmed", departure=USUAL,
        ),
        define_transition(
            ProvinceAct.ENTER_AUTHORITY, at={ProvinceStage.STANDING}, by=_ADMINISTRATOR,
            tag="administrator:authority:entered", departure=USUAL,
        ),
        define_transition(
            ProvinceAct.FETCH_REVOCATIONS, at={ProvinceStage.STANDING}, by=_ADMINISTRATOR,
            tag="administrator:revocations:set", departure=USUAL,
        ),
        define_transition(
            ProvinceAct.USE_PICTURE, at={ProvinceStage.STANDING}, by=_ADMINISTRATOR,
            tag="administrator:picture:used", departure=USUAL,
        ),
        define_transition(
            ProvinceAct.DROP_FILE, at={ProvinceStage.STANDING}, by=_ADMINISTRATOR,
            tag="administrator:file:dropped", needs_reason=True, departure=USUAL,
        ),
        define_transition(
            ProvinceAct.SHIFT_PRINT, at={ProvinceStage.STANDING}, by=NUMBERING_ROLES,
            tag="province:print:shifted", departure=USUAL,
        ),
        define_transition(
            ProvinceAct.HAND_OVER, at={ProvinceStage.STANDING}, by=(Role.RECORDS_CLERK,),
            tag="clerk:archive:received", departure=USUAL,
        ),
    ),
    needs_passkey=True,
)
# fmt: on

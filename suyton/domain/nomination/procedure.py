"""The stages and acts of a nomination, and the table of who may do which act when."""

from enum import StrEnum

from suyton.domain.audit import DOSSIER_DESTROYED_TAG
from suyton.domain.authority import Role
from suyton.domain.departures import AGAINST_RECORD, CORRECTION, EXCESS, LATENESS, ON_PAPER, SKIP, UNDO, USUAL
from suyton.domain.procedure import Procedure, define_transition
from suyton.domain.rules.terms import Station


class NominationStage(StrEnum):
    """The stage of a nomination."""

    NEW = "new"
    IN_BLOC = "in_bloc"
    IN_BALLOT = "in_ballot"
    AWAITING_FRESH_BALLOT = "awaiting_fresh_ballot"
    """A complaint about its bloc's vote was upheld, so the vote is held again."""
    ACCLAIMED = "acclaimed"
    AWAITING_UNIT_DECISION = "awaiting_unit_decision"
    IN_APPRAISAL = "in_appraisal"
    AWAITING_COUNCIL = "awaiting_council"
    """Awaiting review by the council or by its standing committee, depending on the route."""
    IN_COUNCIL = "in_council"
    AWAITING_OPINIONS = "awaiting_opinions"
    """Awaiting the written opinions, or the publication, that the rules require after the council."""
    AWAITING_DECISION = "awaiting_decision"
    IN_SIGNING = "in_signing"
    RETURNED = "returned"
    AWARDED = "awarded"
    FORWARDED = "forwarded"
    NOT_ACCLAIMED = "not_acclaimed"
    REFUSED = "refused"
    NOT_RECOMMENDED = "not_recommended"
    WITHDRAWN = "withdrawn"
    IN_RECOVERY = "in_recovery"
    """Cancelled by a decision; artefact and money are being taken back."""
    CANCELLED = "award_cancelled"
    NOT_GRANTED = "not_granted"
    """The higher level that was asked for the award has not granted it."""


_S = NominationStage

CLOSED_STAGES = frozenset(
    {
        _S.AWARDED,
        _S.FORWARDED,
        _S.NOT_ACCLAIMED,
        _S.REFUSED,
        _S.NOT_RECOMMENDED,
        _S.WITHDRAWN,
        _S.CANCELLED,
        _S.NOT_GRANTED,
    }
)
"""Stages in which the case has ended. The unit is notified of each, with the reason."""

ENTRY_STAGE_BY_STATION: dict[Station, NominationStage] = {
    Station.BLOC: _S.IN_BLOC,
    Station.UNIT_DECISION: _S.AWAITING_UNIT_DECISION,
    Station.APPRAISAL: _S.IN_APPRAISAL,
    Station.STANDING_COMMITTEE: _S.AWAITING_COUNCIL,
    Station.COUNCIL: _S.AWAITING_COUNCIL,
    Station.OPINIONS: _S.AWAITING_OPINIONS,
    Station.DECISION: _S.AWAITING_DECISION,
    Station.FORWARDING: _S.AWAITING_DECISION,
}


class NominationAct(StrEnum):
    PROPOSE = "propose"
    RETURN = "return_for_supplement"
    RESUBMIT = "resubmit"
    WITHDRAW = "withdraw"
    PLACE_ON_SLATE = "place_on_slate"
    PLACE_ON_FRESH_BALLOT = "place_on_fresh_ballot"
    TAKE_OFF_SLATE = "take_off_slate"
    ACCLAIM = "acclaim"
    NOT_ACCLAIM = "not_acclaim"
    REPORT = "report"
    RECORD_UNIT_DECISION = "record_unit_decision"
    PASS_APPRAISAL = "pass_appraisal"  # noqa: S105 (an act, not a password)
    REFUSE = "refuse"
    OPEN_HOLD = "open_hold"
    CLOSE_HOLD = "close_hold"
    CONSULT = "consult"
    ANSWER_CONSULTATION = "answer_consultation"
    NOTE_SILENCE = "note_silence"
    CLOSE_CONSULTATION = "close_consultation"
    WAIVE_LATENESS = "waive_lateness"
    JUSTIFY_EXCESS = "justify_excess"
    PLACE_ON_AGENDA = "place_on_agenda"
    TAKE_OFF_AGENDA = "take_off_agenda"
    RECOMMEND = "recommend"
    NOT_RECOMMEND = "not_recommend"
    CONCLUDE_OPINIONS = "conclude_opinions"
    PLACE_ON_DECISION = "place_on_decision"
    SEND_BACK = "send_back"
    AWARD = "award"
    FORWARD = "forward"
    CORRECT = "correct"
    NOTE_NUMBER = "note_number"
    CANCEL = "cancel_award"
    UNDO_DECISION = "undo_decision"
    UNDO_CORRECTION = "undo_correction"
    UNDO_CANCELLATION = "undo_cancellation"
    RECORD_RECOVERY = "record_recovery"
    RECOVER_PART = "recover_part"
    COMPLAIN = "complain"
    ANSWER_COMPLAINT = "answer_complaint"
    NOTE_TIE = "note_tie"
    NOTE_PUT_OFF = "note_put_off"
    HOLD_AT_COUNCIL = "hold_at_council"
    SEND_TO_APPRAISAL = "send_to_appraisal"
    INVITE_OBJECTIONS = "invite_objections"
    RECORD_OBJECTION = "record_objection"
    ANSWER_OBJECTION = "answer_objection"
    KEEP = "keep_dossier"
    DESTROY = "destroy_dossier"
    RECORD_HIGHER_DECISION = "record_higher_decision"
    RECORD_HIGHER_REFUSAL = "record_higher_refusal"
    TAKE_BACK = "take_back"
    SET_DAY_OF_RECEIPT = "set_day_of_receipt"
    ANNUL_PAPER_VOTE = "annul_paper_vote"


_A = NominationAct
ACTS_LEAVING_AGENDA = (_A.TAKE_OFF_AGENDA, _A.HOLD_AT_COUNCIL, _A.SEND_TO_APPRAISAL)
"""Acts by which a case leaves a sitting without a result."""
UNDER_WAY_STAGES = frozenset(_S) - CLOSED_STAGES - {_S.NEW, _S.IN_RECOVERY}
"""Stages in which the unit may still withdraw, and a hold can be opened."""
CONTESTABLE_STAGES = frozenset(CLOSED_STAGES - {_S.WITHDRAWN, _S.NOT_GRANTED})
"""Stages whose result the unit may complain about to the province."""
CANCELLED_STAGES = frozenset({_S.IN_RECOVERY, _S.CANCELLED})
HIGHER_ANSWER_STAGES = frozenset({_S.FORWARDED, _S.AWARDED, _S.NOT_GRANTED})
"""Stages in which a higher level's answer can be entered, or entered again to correct it."""
_OFFICE = (Role.STANDING_OFFICER, Role.RECORDS_CLERK)
_PROCESS = (Role.PROCESS,)
_UNIT = (Role.UNIT_OFFICER,)
_STANDING = (Role.STANDING_OFFICER,)
_ROLES_THAT_MAY_UNDO = (
    *(*_UNIT, *_STANDING, Role.AGENCY_OFFICER, Role.BLOC_LEADER, Role.BLOC_DEPUTY),
    *(Role.COUNCIL_SECRETARY, Role.CHAIRMAN, Role.VICE_CHAIRMAN),
)
STANDING_BODY_STAGES = frozenset({_S.IN_APPRAISAL, _S.AWAITING_COUNCIL, _S.AWAITING_OPINIONS, _S.AWAITING_DECISION})
"""Stages in which the standing body has the case, and may return or refuse it."""
CONSULTING_STAGES = frozenset({_S.IN_APPRAISAL, _S.AWAITING_OPINIONS})
"""Stages in which the standing body asks for opinions and publishes a name for objections."""
STAGES_AFTER_VOTE = {
    Station.BLOC: frozenset({_S.ACCLAIMED, _S.NOT_ACCLAIMED, _S.IN_APPRAISAL}),
    Station.COUNCIL: frozenset({_S.NOT_RECOMMENDED, _S.AWAITING_OPINIONS, _S.AWAITING_DECISION}),
}
"""The stages in which a case rests on that body's vote, and no later body has taken it up."""
_BY_ROUTE = None
"""The next stage is that of the route's next station; see ``get_next_route_stage``."""


# fmt: off
PROCEDURE: Procedure[NominationAct, NominationStage] = Procedure(
    "nomination",
    (
        define_transition(_A.PROPOSE, {_S.NEW, _S.WITHDRAWN}, _BY_ROUTE, _UNIT, "unit:nomination:proposed", back=_A.WITHDRAW, departure=USUAL),
        define_transition(_A.RETURN, {_S.IN_BLOC}, _S.RETURNED, (Role.BLOC_LEADER, Role.BLOC_DEPUTY), "bloc:nomination:returned", True, _A.TAKE_BACK, departure=USUAL),
        define_transition(_A.RETURN, STANDING_BODY_STAGES, _S.RETURNED, _STANDING, "standing:nomination:returned", True, _A.TAKE_BACK, departure=USUAL),
        define_transition(_A.RESUBMIT, {_S.RETURNED, _S.REFUSED}, None, _UNIT, "unit:nomination:resubmitted", back=_A.TAKE_BACK, departure=USUAL),
        define_transition(_A.WITHDRAW, UNDER_WAY_STAGES, _S.WITHDRAWN, _UNIT, "unit:nomination:withdrawn", True, _A.PROPOSE, departure=USUAL),
        define_transition(_A.PLACE_ON_SLATE, {_S.IN_BLOC}, _S.IN_BALLOT, _PROCESS, "bloc:nomination:slated", departure=USUAL),
        define_transition(_A.PLACE_ON_FRESH_BALLOT, {_S.AWAITING_FRESH_BALLOT}, _S.IN_BALLOT, _PROCESS, "bloc:nomination:slated_afresh", departure=USUAL),
        define_transition(_A.TAKE_OFF_SLATE, {_S.IN_BALLOT}, _S.IN_BLOC, _PROCESS, "bloc:nomination:unslated", True, departure=USUAL),
        define_transition(_A.ACCLAIM, {_S.IN_BALLOT}, _S.ACCLAIMED, _PROCESS, "bloc:nomination:acclaimed", departure=USUAL),
        define_transition(_A.NOT_ACCLAIM, {_S.IN_BLOC, _S.IN_BALLOT, _S.RETURNED}, _S.NOT_ACCLAIMED, _PROCESS, "bloc:nomination:not_acclaimed", True, departure=USUAL),
        define_transition(_A.REPORT, {_S.ACCLAIMED}, _BY_ROUTE, _PROCESS, "bloc:nomination:reported", departure=USUAL),
        define_transition(_A.RECORD_UNIT_DECISION, {_S.AWAITING_UNIT_DECISION}, _S.AWARDED, _UNIT, "unit:decision:recorded", back=_A.TAKE_BACK, departure=USUAL),
        define_transition(_A.PASS_APPRAISAL, {_S.IN_APPRAISAL}, _BY_ROUTE, _STANDING, "standing:nomination:appraised", back=_A.TAKE_BACK, departure=AGAINST_RECORD.if_fact("verdict", "cannot_tell", "not_eligible")),
        define_transition(_A.REFUSE, STANDING_BODY_STAGES, _S.REFUSED, _STANDING, "standing:nomination:refused", True, _A.TAKE_BACK, departure=USUAL),
        define_transition(_A.CONSULT, CONSULTING_STAGES, None, _STANDING, "standing:consultation:asked", True, _A.TAKE_BACK, departure=USUAL),
        define_transition(_A.ANSWER_CONSULTATION, UNDER_WAY_STAGES, None, (Role.AGENCY_OFFICER,), "agency:consultation:answered", back=_A.TAKE_BACK, departure=USUAL),
        define_transition(_A.ANSWER_CONSULTATION, UNDER_WAY_STAGES, None, _STANDING, "standing:consultation:answered", back=_A.TAKE_BACK, departure=ON_PAPER),
        define_transition(_A.NOTE_SILENCE, UNDER_WAY_STAGES, None, _PROCESS, "agency:consultation:silent", True, departure=SKIP),
        define_transition(_A.CLOSE_CONSULTATION, UNDER_WAY_STAGES, None, _STANDING, "standing:consultation:closed", True, _A.TAKE_BACK, departure=SKIP),
        define_transition(_A.WAIVE_LATENESS, {_S.IN_APPRAISAL}, None, (Role.CHAIRMAN, Role.VICE_CHAIRMAN, Role.STANDING_OFFICER), "standing:lateness:waived", True, _A.TAKE_BACK, departure=LATENESS),
        define_transition(_A.SET_DAY_OF_RECEIPT, {_S.IN_APPRAISAL}, None, _STANDING, "standing:receipt_day:changed", True, _A.SET_DAY_OF_RECEIPT, departure=CORRECTION),
        define_transition(_A.ANNUL_PAPER_VOTE, STAGES_AFTER_VOTE[Station.BLOC], _S.AWAITING_FRESH_BALLOT, _STANDING, "bloc:paper_count:annulled", True, _A.TAKE_BACK, departure=UNDO),
        define_transition(_A.ANNUL_PAPER_VOTE, STAGES_AFTER_VOTE[Station.COUNCIL], _S.AWAITING_COUNCIL, _STANDING, "council:paper_count:annulled", True, _A.TAKE_BACK, departure=UNDO),
        define_transition(_A.JUSTIFY_EXCESS, UNDER_WAY_STAGES | {_S.AWARDED, _S.FORWARDED, _S.IN_RECOVERY}, None, _STANDING, "standing:excess:justified", True, _A.TAKE_BACK, departure=EXCESS),
        define_transition(_A.JUSTIFY_EXCESS, {_S.AWAITING_UNIT_DECISION}, None, _UNIT, "unit:excess:justified", True, _A.TAKE_BACK, departure=EXCESS),
        define_transition(_A.INVITE_OBJECTIONS, CONSULTING_STAGES, None, _STANDING, "standing:nomination:published", back=_A.TAKE_BACK, departure=USUAL),
        define_transition(_A.RECORD_OBJECTION, CONSULTING_STAGES, None, _STANDING, "standing:objection:recorded", back=_A.TAKE_BACK, departure=USUAL),
        define_transition(_A.ANSWER_OBJECTION, CONSULTING_STAGES, None, _STANDING, "standing:objection:answered", back=_A.TAKE_BACK, departure=USUAL),
        define_transition(_A.OPEN_HOLD, UNDER_WAY_STAGES, None, _STANDING, "standing:hold:opened", True, _A.CLOSE_HOLD, departure=USUAL),
        define_transition(_A.CLOSE_HOLD, UNDER_WAY_STAGES, None, _STANDING, "standing:hold:closed", True, _A.TAKE_BACK, departure=USUAL),
        define_transition(_A.PLACE_ON_AGENDA, {_S.AWAITING_COUNCIL}, _S.IN_COUNCIL, _PROCESS, "council:nomination:listed", departure=USUAL),
        define_transition(_A.TAKE_OFF_AGENDA, {_S.IN_COUNCIL}, _S.AWAITING_COUNCIL, _PROCESS, "council:nomination:unlisted", True, departure=USUAL),
        define_transition(_A.RECOMMEND, {_S.IN_COUNCIL}, _BY_ROUTE, _PROCESS, "council:nomination:recommended", departure=USUAL),
        define_transition(_A.NOT_RECOMMEND, {_S.IN_COUNCIL}, _S.NOT_RECOMMENDED, _PROCESS, "council:nomination:not_recommended", True, departure=USUAL),
        define_transition(_A.NOTE_TIE, {_S.IN_BALLOT}, None, _PROCESS, "bloc:nomination:tied", True, departure=USUAL),
        define_transition(_A.NOTE_TIE, {_S.IN_COUNCIL}, None, _PROCESS, "council:nomination:tied", True, departure=USUAL),
        define_transition(_A.NOTE_PUT_OFF, {_S.IN_COUNCIL}, None, _PROCESS, "council:nomination:put_off", True, departure=USUAL),
        define_transition(_A.HOLD_AT_COUNCIL, {_S.IN_COUNCIL}, _S.AWAITING_COUNCIL, _PROCESS, "council:nomination:held", True, departure=USUAL),
        define_transition(_A.SEND_TO_APPRAISAL, {_S.IN_COUNCIL}, _S.IN_APPRAISAL, _PROCESS, "council:nomination:sent_back", True, departure=USUAL),
        define_transition(_A.CONCLUDE_OPINIONS, {_S.AWAITING_OPINIONS}, _BY_ROUTE, _STANDING, "standing:opinions:concluded", back=_A.TAKE_BACK, departure=USUAL),
        define_transition(_A.PLACE_ON_DECISION, {_S.AWAITING_DECISION}, _S.IN_SIGNING, _PROCESS, "decision:nomination:listed", departure=USUAL),
        define_transition(_A.SEND_BACK, {_S.IN_SIGNING}, _S.AWAITING_DECISION, _PROCESS, "decision:nomination:sent_back", True, departure=USUAL),
        define_transition(_A.AWARD, {_S.IN_SIGNING}, _S.AWARDED, _PROCESS, "decision:nomination:awarded", departure=USUAL),
        define_transition(_A.FORWARD, {_S.IN_SIGNING}, _S.FORWARDED, _PROCESS, "decision:nomination:forwarded", departure=USUAL),
        define_transition(_A.RECORD_HIGHER_DECISION, HIGHER_ANSWER_STAGES, _S.AWARDED, _OFFICE, "office:higher_decision:granted", back=_A.RECORD_HIGHER_REFUSAL, departure=(ON_PAPER, CORRECTION.if_at(_S.AWARDED, _S.NOT_GRANTED))),
        define_transition(_A.RECORD_HIGHER_REFUSAL, HIGHER_ANSWER_STAGES, _S.NOT_GRANTED, _OFFICE, "office:higher_decision:refused", True, _A.RECORD_HIGHER_DECISION, departure=(ON_PAPER, CORRECTION.if_at(_S.AWARDED, _S.NOT_GRANTED))),
        define_transition(_A.CORRECT, {_S.AWARDED}, None, _PROCESS, "decision:nomination:corrected", True, departure=CORRECTION),
        define_transition(_A.NOTE_NUMBER, {_S.AWARDED, _S.FORWARDED, _S.IN_RECOVERY, _S.CANCELLED}, None, _PROCESS, "decision:nomination:renumbered", departure=USUAL),
        define_transition(_A.CANCEL, {_S.AWARDED}, _S.IN_RECOVERY, _PROCESS, "decision:nomination:cancelled", True, departure=CORRECTION),
        define_transition(_A.UNDO_DECISION, {_S.AWARDED, _S.FORWARDED}, _S.IN_SIGNING, _PROCESS, "decision:nomination:decision_undone", True, departure=USUAL),
        define_transition(_A.UNDO_CORRECTION, {_S.AWARDED}, None, _PROCESS, "decision:nomination:correction_undone", True, departure=USUAL),
        define_transition(_A.UNDO_CANCELLATION, {_S.IN_RECOVERY}, _S.AWARDED, _PROCESS, "decision:nomination:cancellation_undone", True, departure=USUAL),
        define_transition(_A.RECORD_RECOVERY, {_S.IN_RECOVERY}, _S.CANCELLED, _STANDING, "standing:recovery:recorded", True, _A.TAKE_BACK, departure=USUAL),
        define_transition(_A.RECOVER_PART, {_S.IN_RECOVERY}, None, _STANDING, "standing:recovery:part_recorded", True, _A.TAKE_BACK, departure=USUAL),
        define_transition(_A.COMPLAIN, CONTESTABLE_STAGES, None, _UNIT, "unit:complaint:made", True, _A.TAKE_BACK, departure=USUAL),
        define_transition(_A.ANSWER_COMPLAINT, frozenset(_S) - {_S.NEW}, None, (Role.STANDING_OFFICER, Role.COUNCIL_SECRETARY, Role.CHAIRMAN), "standing:complaint:answered", True, _A.TAKE_BACK, departure=CORRECTION.if_fact("outcome", "complaint_upheld")),
        define_transition(_A.TAKE_BACK, frozenset(_S) - {_S.NEW}, None, _ROLES_THAT_MAY_UNDO, "office:act:taken_back", departure=UNDO),
        define_transition(_A.KEEP, CLOSED_STAGES, None, (Role.RECORDS_CLERK, Role.STANDING_OFFICER), "clerk:dossier:kept", True, _A.KEEP, departure=USUAL),
        define_transition(_A.DESTROY, CLOSED_STAGES, None, (Role.RECORDS_CLERK,), DOSSIER_DESTROYED_TAG, True, departure=USUAL),
    ),
)
# fmt: on
"""The state machine of a nomination.

Each row has: act, source stages, target stage, roles, audit tag, whether a reason is required, the
act that reverses it, and whether it is a departure from the ordinary procedure.
"""


def list_audit_tags(*acts: NominationAct) -> frozenset[str]:
    return frozenset(row.tag for row in PROCEDURE.transitions if row.act in acts)

"""The codes of a nomination's results, and the grounds for a refusal or a cancellation."""

from enum import StrEnum


class Outcome(StrEnum):
    """The codes for a nomination's intermediate and final results; stored, so they never change."""

    # Intermediate outcomes
    RETURNED = "returned"
    SUPPLEMENTED = "supplemented"
    HELD = "held"
    HOLD_CLEARED = "hold_cleared"
    HOLD_CONFIRMED = "hold_confirmed"
    AGENCY_AGREED = "agency_agreed"
    AGENCY_OBJECTED = "agency_objected"
    AGENCY_SILENT = "agency_silent"
    AGENCY_SILENCE_CONSENTS = "agency_silence_consents"
    AGENCY_DISPENSED = "agency_dispensed"
    LATE = "late"
    LATENESS_WAIVED = "lateness_waived"
    BALLOT_WITHOUT_QUORUM = "ballot_without_quorum"
    BALLOT_UNCOUNTED = "ballot_uncounted"
    BALLOT_CALLED_OFF = "ballot_called_off"
    SITTING_PUT_OFF = "sitting_put_off"
    ITEM_PUT_OFF = "item_put_off"
    ITEM_SENT_BACK = "item_sent_back"
    ITEM_HELD = "item_held"
    PAPER_VOTE_ANNULLED = "paper_vote_annulled"
    TIE_OPEN = "tie_open"
    SENT_BACK_BY_SIGNER = "sent_back_by_signer"
    SENT_BACK_BY_REVIEWER = "sent_back_by_reviewer"
    DRAFT_TAKEN_BACK = "draft_taken_back"
    ENTRY_ANNULLED = "entry_annulled"
    STRUCK_BY_SIGNER = "struck_by_signer"
    LEFT_DRAFT = "left_draft"
    COMPLAINT_MADE = "complaint_made"
    COMPLAINT_UPHELD = "complaint_upheld"
    COMPLAINT_REJECTED = "complaint_rejected"
    CORRECTED = "corrected"
    # Final outcomes
    AWARDED = "awarded"
    AWARDED_BY_UNIT = "awarded_by_unit"
    FORWARDED = "forwarded"
    AWARDED_ABOVE = "awarded_above"
    NOT_GRANTED = "not_granted"
    NOT_ACCLAIMED = "not_acclaimed"
    """The bloc's report left the case out, or the case is older than the more specific codes."""
    NOT_TOP_SCORER = "not_top_scorer"
    BLOC_BELOW_THRESHOLD = "bloc_below_threshold"
    BLOC_OVER_QUOTA = "bloc_over_quota"
    BLOC_TIE_LOST = "bloc_tie_lost"
    HELD_AT_REPORT = "held_at_report"
    NOT_RECOMMENDED = "not_recommended"
    COUNCIL_BELOW_THRESHOLD = "council_below_threshold"
    COUNCIL_OVER_QUOTA = "council_over_quota"
    COUNCIL_TIE_LOST = "council_tie_lost"
    REFUSED = "refused"  # a refusal that 2.0.0 or earlier stored without its ground
    REFUSED_OBJECT = "refused_object"
    REFUSED_STANDARDS = "refused_standards"
    REFUSED_DOSSIER = "refused_dossier"
    REFUSED_VIOLATION = "refused_violation"
    REFUSED_DUPLICATE_ACHIEVEMENT = "refused_duplicate_achievement"
    REFUSED_INITIATIVE_USED = "refused_initiative_used"
    WITHDRAWN = "withdrawn"
    CANCELLED_FALSE_DECLARATION = "cancelled_false_declaration"
    CANCELLED_FORGED_EVIDENCE = "cancelled_forged_evidence"
    CANCELLED_UNLAWFUL_APPRAISAL = "cancelled_unlawful_appraisal"
    CANCELLED_LATER_FINDING = "cancelled_later_finding"


class RefusalGround(StrEnum):
    """The four grounds on which the standing body refuses a nomination."""

    OBJECT = "object"
    STANDARDS = "standards"
    DOSSIER = "dossier"
    VIOLATION = "violation"


class CancellationGround(StrEnum):
    """The four grounds for cancelling an award (Law 06/2022/QH15 Art. 93.2)."""

    FALSE_DECLARATION = "false_declaration"
    FORGED_EVIDENCE = "forged_evidence"
    UNLAWFUL_APPRAISAL = "unlawful_appraisal"
    LATER_FINDING = "later_finding"

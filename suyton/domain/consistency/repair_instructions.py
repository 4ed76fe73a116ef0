"""The commands and acts that repair violations, as an operator reads them."""

REPAIR_DATA = "run `suyton repair data`"
LINK_AGAIN = "the standing body separates these records, and joins or moves them again"
CORRECT_RECORD = "the standing body corrects the wrong fact on the record's page, or separates the records"
RESEND = "run `suyton repair`"
CORRECT_ENTRY = "the records clerk corrects the paper entry"
REENTER_DECISION = (
    "whoever entered the decision undoes that, or enters it again; "
    "if the dossier is destroyed, run `suyton repair accept`"
)
REVIEW = (
    "the standing body reviews it, and has the award corrected or cancelled if it is wrong; "
    "then run `suyton repair accept`"
)
REVIEW_ROLE = (
    "another administrator ends the role and reads the account's acts in the audit log; then run `suyton repair accept`"
)
REVIEW_COUNT = (
    "the standing body compares the count with the minutes, and annuls a wrong result or has its award cancelled; "
    "then run `suyton repair accept`"
)
REVIEW_UNIT = (
    "a colleague checks the unit's parent or merger, removes a wrong parent, and reads the account's acts in the audit "
    "log; then run `suyton repair accept`"
)
REVIEW_PARENT_ACT = (
    "the unit checks the act and redoes a wrong one; if a result rests on it, the standing body reviews that; "
    "then run `suyton repair accept`"
)
APPOINT = "an administrator gives somebody this role"
JUSTIFY_EXCESS = "the standing body gives its reason on the case's page, or has the award cancelled"
PROPOSE_AGAIN = "the unit withdraws it, and proposes it again with the right year and movement"
REENTER_RECEIPT = (
    "the standing body enters the day of receipt again; after the appraisal, it first returns the dossier to the unit"
)
ANNUL_PAPER_VOTE = "the standing body cancels the council's result from paper, and the count is entered again"
CONFIRM_AGAIN = (
    "the standing body declares and confirms the fact on the nominee's record, or undoes the pass and passes again; "
    "if the pass was not meant to confirm it, run `suyton repair accept`"
)
FINISH_APPRAISAL = "the standing body passes, returns or refuses the case, or strikes the fact"

REMEDY_CODES = {
    REPAIR_DATA: "repair_data",
    LINK_AGAIN: "link_again",
    CORRECT_RECORD: "correct_record",
    RESEND: "resend",
    CORRECT_ENTRY: "correct_entry",
    REENTER_DECISION: "reenter_decision",
    REVIEW: "review",
    REVIEW_ROLE: "review_role",
    REVIEW_COUNT: "review_count",
    REVIEW_UNIT: "review_unit",
    REVIEW_PARENT_ACT: "review_parent_act",
    APPOINT: "appoint",
    PROPOSE_AGAIN: "propose_again",
    REENTER_RECEIPT: "reenter_receipt",
    ANNUL_PAPER_VOTE: "annul_paper_vote",
    JUSTIFY_EXCESS: "justify_excess",
    CONFIRM_AGAIN: "confirm_again",
    FINISH_APPRAISAL: "finish_appraisal",
}
"""Each remedy's translation key under ``[remedy]`` in ``suyton/wording``."""

"""The named invariants that must hold after any sequence of acts.

docs/invariants.md says how they are checked and how a violation is repaired.
"""

from dataclasses import dataclass
from enum import StrEnum

from suyton.domain.hashing import hash_text

RECORD_REPAIRED = "process:record:repaired"
DECISION_REPAIRED = "process:decision:repaired"
VIOLATION_ACCEPTED = "process:violation:accepted"
"""The audit tags that ``suyton repair data`` and ``suyton repair accept`` write."""


class Invariant(StrEnum):
    """A rule that spans acts. Its value is stored and reported, so it never changes."""

    ONE_VOICE = "one_voice"
    TWO_ACCOUNTS = "two_accounts"
    CONFIRM_WHAT_YOU_SAW = "confirm_what_you_saw"
    DATES_IN_ORDER = "dates_in_order"
    MONEY_FOLLOWS_DATE = "money_follows_date"
    ONE_SOURCE = "one_source"
    PAPER_MATCHES_PRINT = "paper_matches_print"
    CLEARED_BEFORE_SIGNING = "cleared_before_signing"
    UNIQUE_NUMBERS = "unique_numbers"
    ONCE_ONLY = "once_only"
    NO_DEAD_END = "no_dead_end"
    OUTCOME_ANNOUNCED = "outcome_announced"
    NOTICES_TRUE = "notices_true"
    VISIBILITY = "visibility"
    WITHIN_ALLOWANCE = "within_allowance"
    SAME_RULES = "same_rules"
    NOTHING_UNSEEN = "nothing_unseen"
    DEADLINE_FOLLOWS_STAGE = "deadline_follows_stage"
    ONLY_LEADERS = "only_leaders"
    FACTS_FOLLOW_APPRAISAL = "facts_follow_appraisal"

    @property
    def description(self) -> str:
        return _STATEMENTS[self]


_STATEMENTS = {
    Invariant.ONE_VOICE: (
        "A member has one vote on each item and a former member has none, so no count exceeds the electorate."
    ),
    Invariant.TWO_ACCOUNTS: (
        "Nobody, in person or through a substitute, gives themselves a role, signs or issues on paper what they "
        "drafted, or confirms a count that they entered. A parent unit cannot act for a unit under it in a "
        "round in which both take part. No administrator is a substitute."
    ),
    Invariant.CONFIRM_WHAT_YOU_SAW: ("An act with an expected revision is refused if the case has changed since."),
    Invariant.DATES_IN_ORDER: (
        "No decision is dated in the future, or before what it rewards or changes. A decision may be dated before its "
        "draft only if it was signed on paper that the service did not print. It is then not dated before its "
        "nominations' last vote, or before their appraisal if there was no vote."
    ),
    Invariant.MONEY_FOLLOWS_DATE: (
        "A prize is calculated from the base wage of its decision's day, as known at the numbering. Of a person's "
        "titles of one day, only the highest is paid."
    ),
    Invariant.ONE_SOURCE: (
        "A case, its nominee's record and its decisions agree on whether the award stands, and on its number, date, name and kind of nominee. A case agrees with the count of its bloc. A unit is not nominated as a collective within itself."
    ),
    Invariant.PAPER_MATCHES_PRINT: ("A decision entered from paper has the same content as the signed printout."),
    Invariant.CLEARED_BEFORE_SIGNING: (
        "No draft is signed or entered from paper before each of its reviewing bodies has cleared its last wording, by"
        " the order of the audit entries. Its reviewers differ from each other, from its authors and from its signer."
    ),
    Invariant.UNIQUE_NUMBERS: ("No decision number and no golden-book number is given twice in a province and year."),
    Invariant.ONCE_ONLY: (
        "On all their records together, nobody has two awards for one achievement or one year's merit, two from one "
        "decision, or two of an award that is given only once."
    ),
    Invariant.NO_DEAD_END: "Every open case awaits somebody, and every task can be done.",
    Invariant.DEADLINE_FOLLOWS_STAGE: "A case has the time limit of its stage, by whichever way it got there, unless a hold pauses it.",
    Invariant.ONLY_LEADERS: "An award whose rules require leading the bloc goes only to a unit that leads it by the adopted scores.",
    Invariant.FACTS_FOLLOW_APPRAISAL: "The facts that an appraiser confirms with a pass count while that pass stands, and only then.",
    Invariant.OUTCOME_ANNOUNCED: "Every outcome and every cancelled sitting has its notice.",
    Invariant.NOTICES_TRUE: (
        "No user's latest notice gives an outdated time, or asks them to sign a draft that has another signer."
    ),
    Invariant.VISIBILITY: ("No page, search or export shows what the reader may not see on the case itself."),
    Invariant.WITHIN_ALLOWANCE: "No award goes over a binding allowance without a recorded reason.",
    Invariant.SAME_RULES: "Cases share a sitting or a decision only if the rules that it applies to them are equal.",
    Invariant.NOTHING_UNSEEN: (
        "An award that was made despite a hold, a disciplinary measure, or a namesake's award for the same deed says "
        "so in its audit entry."
    ),
}


@dataclass(frozen=True)
class Violation:
    invariant: Invariant
    subject: str
    """The chain of the case, record or account, such as ``nomination:3f2a``."""
    detail: str
    """The inconsistency, described for an operator with ids, numbers and dates but no personal names."""
    repair: str = ""
    """The command or act that repairs it."""
    sender: str = ""
    """The chain of the round, sitting or decision whose signal the case has missed, if any."""

    @property
    def code(self) -> str:
        """A short id with which an operator can accept this one violation."""
        return hash_text(f"{self.invariant} {self.subject} {self.detail}")[:10]

    def __str__(self) -> str:
        description = f"{self.subject}: {self.invariant}: {self.detail}"
        return f"{description}. Repair: {self.repair}" if self.repair else description

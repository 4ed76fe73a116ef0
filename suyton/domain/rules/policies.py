"""The policies: the rules under ``[policy]`` in a rule file, which say how a province works.

The parser, the rulebook, the reference of keys, the rules page and its labels all follow from `POLICIES`.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from enum import StrEnum

from suyton.domain.roles_and_permissions import Role
from suyton.domain.rules.award_rules import UnitKind


class Silence(StrEnum):
    """The consequence when an agency does not answer by its deadline."""

    ESCALATE = "escalate"
    """Silence is not consent: the escalation role is notified and must act."""
    CONSENT = "consent"


class Unproven(StrEnum):
    """The treatment, at appraisal, of a claim that the record neither proves nor disproves."""

    NOTE = "note"
    """The claim passes, and the audit log records the open questions."""
    REFUSE = "refuse"
    """The claim cannot pass until the open questions are answered."""


class StandIns(StrEnum):
    """Whether a member may send somebody in their place, by a written appointment."""

    REFUSED = "refused"
    ALLOWED = "allowed"


class Unreturned(StrEnum):
    """How a written opinion counts that was requested but never returned."""

    AGAINST = "against"
    """It does not count in favour, and its member stays in the electorate."""
    LEFT_OUT = "left_out"
    """Its member is left out of the electorate. A province may choose this, unless a decree counts all members."""


class VotingForms(StrEnum):
    """Whether a rule pack fixes how a council votes: on one paper or item by item."""

    CHOSEN = "chosen"
    """The office chooses when it calls the sitting."""
    ONE_PAPER = "one_paper"
    ITEM_BY_ITEM = "item_by_item"


class EqualScores(StrEnum):
    """How units of a bloc with equal totals are placed, where the bloc scores by its table."""

    SHARED = "shared"
    """They share their place."""
    BONUS = "bonus"
    """The unit with more bonus points, up to the cap, comes first."""
    GROUP = "group"
    """The one with more points in the group of criteria that the pack names comes first."""


class RulesBy(StrEnum):
    """Which date selects the rule pack for a yearly award proposed outside a bloc."""

    YEAR = "year"
    """Use the rules in force when the year is over."""
    RECEIPT = "receipt"
    """Use the rules in force when the dossier is received; an earlier dossier stays under the older pack."""


class YearPlan(StrEnum):
    """Whether a bloc must begin its year with a plan, under which its units register."""

    FREE = "free"
    """The bloc may begin with the scores, without a plan."""
    NEEDED = "needed"


class PolicyType(StrEnum):
    """The type of a policy's value."""

    CHOICE = "choice"
    LIST = "list"
    TEXT = "text"
    LAST_DAY = "last_day"


@dataclass(frozen=True)
class Policy:
    """One policy. Cases carry its value if `Rulebook` has a field of its name, which also gives the default."""

    meaning: str
    type: PolicyType = PolicyType.CHOICE
    options: tuple[StrEnum, ...] = ()
    """The values of a choice or list."""
    vocabulary: str = ""
    """The table of the wording files that has the labels of the options."""
    is_settable: bool = True
    """Whether the rules page and the API offer it. A rule file may set every policy."""


_ROLES_IN_EVERY_CASE = (Role.CHAIRMAN, Role.VICE_CHAIRMAN, Role.STANDING_OFFICER)

POLICIES: Mapping[str, Policy] = {
    "escalation_role": Policy(
        "Who is notified when a deadline passes.", options=_ROLES_IN_EVERY_CASE, vocabulary="role"
    ),
    "lateness_waived_by": Policy("Who may accept a late dossier.", options=_ROLES_IN_EVERY_CASE, vocabulary="role"),
    "silence": Policy(
        "What follows if a consulted agency does not answer.", options=tuple(Silence), vocabulary="silence"
    ),
    "unproven": Policy(
        "Whether a claim that the record does not prove may pass with a reason.",
        options=tuple(Unproven),
        vocabulary="unproven",
    ),
    "stand_ins": Policy(
        "Whether a council member may send somebody else.", options=tuple(StandIns), vocabulary="stand_ins"
    ),
    "unreturned_opinions": Policy(
        "How a written opinion counts that is never returned, unless a decree counts all members.",
        options=tuple(Unreturned),
        vocabulary="unreturned",
    ),
    "voting_form": Policy(
        "Whether the council votes on one paper or item by item.", options=tuple(VotingForms), vocabulary="voting_form"
    ),
    "equal_scores": Policy(
        "How units with equal totals are placed.", options=tuple(EqualScores), vocabulary="equal_scores"
    ),
    "equal_scores_group": Policy(
        "The group of criteria that parts equal totals.",
        PolicyType.TEXT,
        is_settable=False,  # it is set as the second value of `equal_scores`
    ),
    "rules_by": Policy(
        "Which date selects the pack for a year's merit outside a bloc.",
        options=tuple(RulesBy),
        is_settable=False,  # the Law says which of its rules judge a year
    ),
    "year_plan": Policy(
        "Whether a bloc must begin its year with a plan.", options=tuple(YearPlan), vocabulary="year_plan"
    ),
    "school_year_units": Policy(
        "The kinds of unit whose year is the school year.",
        PolicyType.LIST,
        options=tuple(UnitKind),
        vocabulary="unit_kind",
    ),
    "fund": Policy("The fund that pays, in the words of the decision.", PolicyType.TEXT),
    "last_year_until": Policy("The day until which the year under review stays open.", PolicyType.LAST_DAY),
}
"""The policies by name, in the order of the rules page."""

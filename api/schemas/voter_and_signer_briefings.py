"""The responses that tell a voter, a signer or a records clerk what they are asked to approve."""

from dataclasses import dataclass
from decimal import Decimal

from api.schemas.nomination_summary import VoteSummary
from suyton.domain.decision.draft_review import ReviewStep
from suyton.domain.decision.procedure import DecisionStage
from suyton.domain.decision.state import DecisionKind
from suyton.services.queries.briefed_decisions import BriefingWarning, OfficeWords


@dataclass(frozen=True)
class BriefingRecipient:
    """Somebody whom the decision names."""

    nomination_id: str
    """The recipient's nomination."""
    printed_line: str
    """The words by which the decision names the recipient."""
    label: str
    """Those words, with what tells the recipient from a namesake."""
    corrected_to: str | None
    """In a correction, the new words; otherwise null."""
    citation: str
    """What the award is for, as the decision and the certificate print it."""
    results: str
    """What the nominee has achieved, in the unit's own words; empty in a correction or cancellation."""
    expected_prize_vnd: int
    """The prize in đồng if the draft is signed now. In a cancellation, the amount to recover."""
    bloc_vote: VoteSummary | None
    """The vote of the bloc of peer units; null if there was none."""
    council_vote: VoteSummary | None
    """The vote of the council or its standing committee; null if there was none."""


@dataclass(frozen=True)
class DecisionBriefing:
    """What the signing page shows of a decision."""

    id: str
    """The decision's id."""
    revision: int
    """Send it as `expected_revision` with a clearance, the signature or the issue."""
    stage: DecisionStage
    """The code of its stage."""
    kind: DecisionKind
    """Whether it grants, forwards, corrects or cancels awards."""
    title: str
    """The subject that it prints."""
    award_id: str
    """The award, as in `GET /awards`."""
    award_name: str
    """The award, in words."""
    amends: str | None
    """The number of the decision that it corrects or cancels; otherwise null."""
    reason: str | None
    """Why it corrects or cancels that decision; otherwise null."""
    expected_total_vnd: int
    """The sum of the recipients' `expected_prize_vnd`."""
    fund: str | None
    """The fund that pays the prizes; null if there are none."""
    next_number: str | None
    """Of a signed decision, the number that it would get now; null if the clerk must send one, or it has one."""
    warnings: tuple[BriefingWarning, ...]
    """Those about the whole decision, and then those about each recipient, the gravest first."""
    recipients: tuple[BriefingRecipient, ...]
    """In the decision's order, without those who were struck."""
    review_steps: tuple[ReviewStep, ...] = ()
    """The bodies that review the draft before its signer, in order, each with who cleared it and when."""
    office_words: OfficeWords | None = None
    """What a draft prints from the province's settings; null once it is signed."""


@dataclass(frozen=True)
class BriefingCandidate:
    """A nomination that is voted on."""

    nomination_id: str
    """The key of its choice in a vote or an opinion."""
    nominee: str
    """The nominee's name, with what tells it from a namesake."""
    affiliation: str
    """A person's post and workplace, or a unit's bloc; may be empty."""
    award_id: str
    """The award, as in `GET /awards`."""
    award_name: str
    """The award, in words."""
    state_order: str | None
    """The State order that is requested; null for any other award."""
    achievement: str | None
    """The name of the deed or movement; null for a year's work."""
    year: int
    """The year that the award is for."""
    is_school_year: bool
    """Whether `year` stands for the school year that ends in it."""
    citation: str | None
    """What the award would be for; null if that is only the standard sentence."""
    results: str
    """What the nominee has achieved, in the unit's own words."""
    score: Decimal | None
    """A unit's score as its bloc adopted it; otherwise null."""
    rank: int | None
    """That score's rank in the bloc, from 1; otherwise null."""
    bloc_vote: VoteSummary | None
    """The vote of the bloc of peer units; null if there has been none."""
    warnings: tuple[BriefingWarning, ...]
    """What the appraisal left unproven (`check_overridden`), what is not met today (`conditions_unmet`), and a deed
    of the same year that may be the same one (`similar_deed`)."""
    removal: str | None = None
    """In words, how it left the ballot while that was open; otherwise null. No choice for it is counted, so send
    `abstain` where the ballot needs an answer on every line."""


@dataclass(frozen=True)
class VoterBriefing:
    """What the page of a ballot or sitting shows of its candidates."""

    candidates: tuple[BriefingCandidate, ...]
    """In the order of the ballot's `slate`, or of the sitting's `agenda`."""
    warnings: tuple[BriefingWarning, ...] = ()
    """Of a sitting whose count from paper awaits its confirmation: `quota_used_that_day`."""

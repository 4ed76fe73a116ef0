"""What a signer needs to know of each recipient: for what, how the bloc and the council voted, and what is unusual."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from enum import StrEnum

from suyton.domain.audit import Entry
from suyton.domain.decision.decision import Recipient
from suyton.domain.invariants import Violation
from suyton.domain.nomination.incidents import AgencyAnswer, SpellingCorrection
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.opinions import ANSWER_TAGS
from suyton.domain.nomination.procedure import NominationAct, list_audit_tags
from suyton.domain.nomination.summary import (
    APPRAISAL_TAGS,
    CaseSummary,
    PassWithUnprovenConditions,
    VoteResult,
    find_valid_appraisal_entry,
)
from suyton.domain.record.record import NAMESAKE, Finding
from suyton.domain.rules.terms import Station
from suyton.domain.sitting.state import DifferingOpinion

_OBJECTION_TAGS = list_audit_tags(NominationAct.RECORD_OBJECTION)
_RECEIPT_TAGS = list_audit_tags(NominationAct.SET_DAY_OF_RECEIPT)
LEFT_DRAFT_TAGS = list_audit_tags(NominationAct.SEND_BACK)
BRIEFING_TAGS = frozenset({*_RECEIPT_TAGS, *ANSWER_TAGS, *_OBJECTION_TAGS, *LEFT_DRAFT_TAGS, *APPRAISAL_TAGS})
"""The audit entries that `list_unusual_facts` reads."""


class IrregularityKind(StrEnum):
    """The kinds of irregularity in a recipient's case, in the order in which a signer should read them."""

    CONDITIONS_UNMET = "conditions_unmet"
    NAMESAKE = "namesake"
    VIOLATION = "violation"
    STRUCK_BEFORE = "struck_before"
    SENT_BACK_BEFORE = "sent_back_before"
    NOMINEE_ENDED = "nominee_ended"
    NAMED_LIKE_SIGNER = "named_like_signer"
    NAMED_LIKE_VOTER = "named_like_voter"
    OWN_UNIT = "own_unit"
    SCORES_CORRECTED = "scores_corrected"
    NEGATIVE_AFTER_COUNCIL = "negative_after_council"
    NEGATIVE_OPINION = "negative_opinion"
    OBJECTION = "objection"
    OBJECTION_UNDONE = "objection_undone"
    DIFFERING_OPINION = "differing_opinion"
    COMPLAINT = "complaint"
    OVER_ALLOWANCE = "over_allowance"
    PRIZE_REDUCED = "prize_reduced"
    HOLD = "hold"
    OPINION_MISSING = "opinion_missing"
    LATENESS_WAIVED = "lateness_waived"
    SPELLING_CORRECTED = "spelling_corrected"
    RECEIPT_CHANGED = "receipt_changed"
    CHECK_OVERRIDDEN = "check_overridden"
    CASTING_VOTE = "casting_vote"
    BLOC_VOTE_ON_PAPER = "bloc_vote_on_paper"
    COUNCIL_VOTE_ON_PAPER = "council_vote_on_paper"


_RANKS = {kind: rank for rank, kind in enumerate(IrregularityKind)}


@dataclass(frozen=True)
class UnusualFact:
    kind: IrregularityKind
    by: str = ""
    """The agency or official concerned."""
    text: str = ""
    """What they wrote."""
    answer: str = ""
    """How the standing body answered or concluded."""
    findings: tuple[Finding, ...] = ()
    """What speaks against the award on the nominee's records, or on a namesake's."""
    violation: Violation | None = None
    """What `suyton verify` reports."""
    unclear: PassWithUnprovenConditions | None = None
    spelling: SpellingCorrection | None = None


@dataclass(frozen=True)
class RecipientBriefing:
    recipient: Recipient
    label: str
    """Name, post and unit, distinct from any namesake's."""
    votes: tuple[VoteResult, ...] = ()
    """Those of the case's summary."""
    unusual: tuple[UnusualFact, ...] = ()
    needs_vote: bool = True
    results: str = ""
    """The achievement in the unit's own words."""


@dataclass(frozen=True)
class VoteRange:
    """The lowest and highest vote result that a decision's recipients got in the blocs, or in the council."""

    lowest: VoteResult
    highest: VoteResult
    recipients: int


@dataclass(frozen=True)
class Briefing:
    recipients: tuple[RecipientBriefing, ...]

    @property
    def unusual_first(self) -> list[RecipientBriefing]:
        """The recipients by their gravest unusual fact, and otherwise in the decision's order."""
        return sorted(self.recipients, key=lambda one: _RANKS[one.unusual[0].kind] if one.unusual else len(_RANKS))

    @property
    def unusual_counts(self) -> dict[IrregularityKind, int]:
        """The number of recipients with each kind of unusual fact; kinds that do not occur are left out."""
        kinds = [{fact.kind for fact in one.unusual} for one in self.recipients]
        return {kind: count for kind in IrregularityKind if (count := sum(kind in own for own in kinds))}

    @property
    def has_findings(self) -> bool:
        return any(fact.findings or fact.violation for one in self.recipients for fact in one.unusual)

    @property
    def citations(self) -> list[str]:
        return list(dict.fromkeys(one.recipient.merit for one in self.recipients if one.recipient.merit))

    @property
    def vote_ranges(self) -> list[VoteRange]:
        votes = [vote for one in self.recipients for vote in one.votes]
        by_body = ([one for one in votes if one.body is body] for body in Station)
        ordered = (sorted(some, key=lambda one: one.yes / max(one.of, 1)) for some in by_body if some)
        return [VoteRange(some[0], some[-1], len(some)) for some in ordered]


def list_unusual_facts(
    case: Nomination,
    entries: Sequence[Entry],
    summary: CaseSummary,
    *,
    is_over_allowance: bool = False,
    differing: Iterable[DifferingOpinion] = (),
    unmet: tuple[Finding, ...] = (),
    violations: Iterable[Violation] = (),
    is_prize_reduced: bool = False,
    others: Iterable[UnusualFact] = (),
) -> tuple[UnusualFact, ...]:
    """List a case's irregularities, most serious first. ``entries`` are its audit entries in log order."""
    found = [*_list_opinion_facts(case), *_list_dispute_facts(case), *_list_undone_objections(case, entries), *others]
    found += [
        UnusualFact(IrregularityKind.DIFFERING_OPINION, one.name, one.text)
        for one in differing
        if one.nomination_id in {"", case.id}
    ]
    found += list_finding_facts(unmet)
    found += _list_spelling_facts(case)
    found += [UnusualFact(IrregularityKind.VIOLATION, violation=one) for one in violations]
    if is_prize_reduced:
        found.append(UnusualFact(IrregularityKind.PRIZE_REDUCED))
    if unclear := summary.unclear:
        found.append(UnusualFact(IrregularityKind.CHECK_OVERRIDDEN, unclear.passed_by, unclear.reason, unclear=unclear))
    if (passed := find_valid_appraisal_entry(case, entries)) and passed.facts.get("own_unit"):
        found.append(UnusualFact(IrregularityKind.OWN_UNIT, passed.account_name))
    if receipt := next((one for one in reversed(entries) if one.tag in _RECEIPT_TAGS), None):
        found.append(UnusualFact(IrregularityKind.RECEIPT_CHANGED, receipt.account_name, receipt.reason))
    if case.lateness and case.lateness.waived_by:
        found.append(UnusualFact(IrregularityKind.LATENESS_WAIVED, case.lateness.waived_by, case.lateness.reason))
    if is_over_allowance:
        reason = case.allowance_reason
        found.append(UnusualFact(IrregularityKind.OVER_ALLOWANCE, *((reason.given_by, reason.text) if reason else ())))
    found += [
        UnusualFact(
            IrregularityKind.BLOC_VOTE_ON_PAPER if one.body is Station.BLOC else IrregularityKind.COUNCIL_VOTE_ON_PAPER
        )
        for one in summary.votes
        if one.is_from_paper
    ]
    return tuple(sorted(found, key=lambda one: _RANKS[one.kind]))


def list_finding_facts(findings: Sequence[Finding]) -> Iterator[UnusualFact]:
    """Group findings into those on the nominee's own records and those on a namesake's."""
    if own := tuple(one for one in findings if one.rule_id != NAMESAKE):
        yield UnusualFact(IrregularityKind.CONDITIONS_UNMET, findings=own)
    if of_namesakes := tuple(one for one in findings if one.rule_id == NAMESAKE):
        yield UnusualFact(IrregularityKind.NAMESAKE, findings=of_namesakes)


def _list_spelling_facts(case: Nomination) -> Iterator[UnusualFact]:
    for correction in case.spelling_corrections:
        yield UnusualFact(
            IrregularityKind.SPELLING_CORRECTED, by=correction.corrected_by, text=correction.reason, spelling=correction
        )


def _list_opinion_facts(case: Nomination) -> Iterator[UnusualFact]:
    for one in case.consultations:
        if one.answer is AgencyAnswer.NEGATIVE:
            kind = IrregularityKind.NEGATIVE_AFTER_COUNCIL if one.is_required else IrregularityKind.NEGATIVE_OPINION
            yield UnusualFact(kind, one.agency_name, one.remark)
        elif one.answer in {AgencyAnswer.DISPENSED, AgencyAnswer.CONSENT_BY_SILENCE}:
            yield UnusualFact(IrregularityKind.OPINION_MISSING, one.agency_name, answer=one.remark)


def _list_undone_objections(case: Nomination, entries: Iterable[Entry]) -> Iterator[UnusualFact]:
    """Yield the objections and negative opinions that are in the audit log but no longer in the case's state."""
    kept = {one.answered_at for one in case.consultations if one.answer is AgencyAnswer.NEGATIVE}
    kept |= {one.at for one in (case.publication.objections if case.publication else ())}
    for entry in entries:
        is_negative = entry.tag in ANSWER_TAGS and entry.facts.get("answer") == AgencyAnswer.NEGATIVE
        if (is_negative or entry.tag in _OBJECTION_TAGS) and entry.at not in kept:
            yield UnusualFact(IrregularityKind.OBJECTION_UNDONE, entry.facts.get("agency", ""), entry.reason)


def _list_dispute_facts(case: Nomination) -> Iterator[UnusualFact]:
    for objection in case.publication.objections if case.publication else ():
        yield UnusualFact(IrregularityKind.OBJECTION, text=objection.text, answer=objection.answer)
    for complaint in case.complaints:
        yield UnusualFact(IrregularityKind.COMPLAINT, text=complaint.text, answer=complaint.answer)
    for hold in case.holds:
        yield UnusualFact(IrregularityKind.HOLD, text=hold.reason, answer=hold.closing_reason)

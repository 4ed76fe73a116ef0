"""Unusual facts about a draft's nominations: why they left earlier drafts, corrected scores, casting votes, ended units."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import date

from suyton.domain.audit import CORRECTED_SCORES_FACT, Entry
from suyton.domain.ballot.ballot import Candidate, Voter
from suyton.domain.decision.procedure import RECIPIENT_STRUCK, RETURNED, SENT_BACK
from suyton.domain.decision.signer_briefing import LEFT_DRAFT_TAGS, IrregularityKind, UnusualFact
from suyton.domain.name_matching import may_be_same_name, strip_namesake_suffix
from suyton.domain.nomination.outcomes.reasons import DRAFT_RETURNED
from suyton.domain.nomination.state import Nomination
from suyton.domain.round.procedure import SCORES_CORRECTED, TIE_BROKEN
from suyton.domain.rules.award_rules import SubjectKind
from suyton.domain.sitting.procedure import TIE_BROKEN as COUNCIL_TIE_BROKEN
from suyton.domain.sitting.state import Opinion, Sitting
from suyton.domain.units.organisation import UnitHistories

SENT_BACK_TAGS = frozenset({SENT_BACK, RETURNED})
_KINDS_BY_DRAFT_TAG = {
    RECIPIENT_STRUCK: IrregularityKind.STRUCK_BEFORE,
    **dict.fromkeys(SENT_BACK_TAGS, IrregularityKind.SENT_BACK_BEFORE),
}
PRECEDENT_TAGS = frozenset({*_KINDS_BY_DRAFT_TAG, SCORES_CORRECTED, TIE_BROKEN, COUNCIL_TIE_BROKEN})
"""The entries that are read from the chains of `list_source_chains`."""


def list_source_chains(case: Nomination, entries: Iterable[Entry]) -> list[str]:
    """List the audit chains of the nomination's round, its sitting, and the drafts that it has left."""
    chains = []
    if case.round_id:
        chains.append(f"round:{case.round_id}")
    if case.sitting_id:
        chains.append(f"sitting:{case.sitting_id}")
    for entry in entries:
        if entry.tag in LEFT_DRAFT_TAGS and entry.facts.get("source"):
            chains.append(entry.facts["source"])
    return list(dict.fromkeys(chains))


def list_earlier_acts(
    case: Nomination,
    case_entries: Sequence[Entry],
    list_entries_by_chain: Mapping[str, Sequence[Entry]],
    candidates: Sequence[Candidate],
) -> Iterator[UnusualFact]:
    """Yield the reasons why the case left earlier drafts, corrections of its bloc's scores, and a casting vote.

    ``list_entries_by_chain`` has the audit entries of the case's round, sitting and drafts. A casting
    vote lists its winners by the names that they had as ``candidates``, which may have been corrected since.
    """
    ballot_names = [candidate.unit_name for candidate in candidates if candidate.nomination_id == case.id]
    drafts_and_reasons = {
        (entry.facts.get("source"), entry.reason) for entry in case_entries if entry.tag in LEFT_DRAFT_TAGS
    }
    source_entries: list[Entry] = []
    for chain in list_source_chains(case, case_entries):
        source_entries.extend(list_entries_by_chain.get(chain, ()))

    is_nominee_the_unit = not case.subject_id
    for entry in source_entries:
        nomination_reason = DRAFT_RETURNED if entry.tag == RETURNED else entry.reason
        if entry.tag in _KINDS_BY_DRAFT_TAG and (entry.chain, nomination_reason) in drafts_and_reasons:
            yield UnusualFact(_KINDS_BY_DRAFT_TAG[entry.tag], entry.account_name, entry.reason)
        elif entry.tag == SCORES_CORRECTED and is_nominee_the_unit:
            yield UnusualFact(IrregularityKind.SCORES_CORRECTED, entry.facts[CORRECTED_SCORES_FACT], entry.reason)
        elif any(f"; {name};" in f"; {entry.facts.get('chosen')};" for name in ballot_names):
            yield UnusualFact(IrregularityKind.CASTING_VOTE, entry.account_name, entry.reason)


def list_nominee_facts(
    case: Nomination, signer_name: str, sitting: Sitting | None, units: UnitHistories, today: date
) -> Iterator[UnusualFact]:
    """Yield warnings that the nominated unit has ended, or that the nominee has the signer's or a voter's name."""
    if ended_on := units.map_endings([case.honoured_id], today).get(case.honoured_id):
        yield UnusualFact(IrregularityKind.NOMINEE_ENDED, f"{ended_on:%d/%m/%Y}")
    if _has_name(case, signer_name):
        yield UnusualFact(IrregularityKind.NAMED_LIKE_SIGNER)
    voters: Sequence[Voter | Opinion] = (*sitting.roll, *sitting.first_opinions, *sitting.opinions) if sitting else ()
    if any(_has_name(case, voter.name) for voter in voters):
        yield UnusualFact(IrregularityKind.NAMED_LIKE_VOTER)


def _has_name(case: Nomination, name: str) -> bool:
    is_person = case.subject_kind is SubjectKind.INDIVIDUAL
    return is_person and may_be_same_name(strip_namesake_suffix(case.subject_name), strip_namesake_suffix(name))

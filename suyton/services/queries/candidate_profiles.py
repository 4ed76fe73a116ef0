"""What voters are told of each candidate: who it is, its deed, score and rank, and its case's summary."""

from collections.abc import Collection, Mapping
from dataclasses import dataclass, replace
from datetime import datetime
from decimal import Decimal

from suyton.adapters.persistence.case_queries import CaseQueries
from suyton.domain.case_references import parse_chain
from suyton.domain.nomination.state import Deed, Nomination
from suyton.domain.nomination.summary import CaseSummary
from suyton.domain.round.score_table import compute_unit_ranks
from suyton.domain.round.state import BlocRound
from suyton.domain.sitting.state import Aside


@dataclass(frozen=True)
class CandidateProfile:
    """The facts known about a candidate before the vote; unknown fields are empty."""

    summary: CaseSummary
    deed: Deed
    name: str = ""
    affiliation: str = ""
    """A person's unit, or a unit's bloc."""

    state_order_name: str = ""
    bloc_name: str = ""
    score: Decimal | None = None
    """The score adopted by the bloc; only units have one."""
    rank_in_bloc: int = 0
    """The rank of that score in the bloc, from 1; 0 without a score."""
    name_suffix: str = ""
    """A suffix for the name, such as `` (1985)``, if a namesake has the same details."""
    has_own_citation: bool = False
    """Whether the citation is the unit's own or names an achievement. The standard one tells a voter nothing."""


def build_candidate_profiles(
    queries: CaseQueries, cases: Collection[Nomination], summaries_by_case_id: Mapping[str, CaseSummary]
) -> dict[str, CandidateProfile]:
    """Build a profile for each nomination id, with a distinguishing detail where two nominees look the same."""
    rounds_by_id = queries.find_rounds_by_id({case.round_id for case in cases})
    profiles_by_case_id = {
        case.id: _build_candidate_profile(case, rounds_by_id.get(case.round_id), summaries_by_case_id[case.id])
        for case in cases
    }

    plain_labels = {
        case_id: f"{profile.name}, {profile.affiliation}" for case_id, profile in profiles_by_case_id.items()
    }
    for case_id, label in queries.label_nominees(plain_labels).items():
        if distinction := label.removeprefix(plain_labels[case_id]):
            profiles_by_case_id[case_id] = replace(profiles_by_case_id[case_id], name_suffix=distinction)
    return profiles_by_case_id


def _format_nominee_and_affiliation(case: Nomination, bloc_name: str) -> tuple[str, str]:
    if not case.subject_name:
        return case.unit_name, bloc_name
    printed_line = case.line
    return printed_line.name, printed_line.details


def _build_candidate_profile(case: Nomination, round_: BlocRound | None, summary: CaseSummary) -> CandidateProfile:
    bloc_name = round_.bloc_name if round_ else ""
    rank, score = find_rank_and_score(case, round_)
    name, affiliation = _format_nominee_and_affiliation(case, bloc_name)
    return CandidateProfile(
        summary=summary,
        deed=case.deed,
        name=name,
        affiliation=affiliation,
        state_order_name=case.particulars.state_order,
        bloc_name=bloc_name,
        score=score,
        rank_in_bloc=rank,
        has_own_citation=bool(case.merit or case.achievement_name),
    )


def find_rank_and_score(case: Nomination, round_: BlocRound | None) -> tuple[int, Decimal | None]:
    """Return a unit's rank and score, or (0, None) for a person and before scores are adopted. Ties share a rank."""
    if round_ is None or case.subject_id:
        return 0, None
    final_score = next((score.final_score for score in round_.scores if score.unit_id == case.unit_id), None)
    return (0, None) if final_score is None else (compute_unit_ranks(round_.scores)[case.unit_id], final_score)


@dataclass(frozen=True)
class CandidateExit:
    """How and when a candidate left the ballot while it was open."""

    removal_kind: Aside
    """The manner in which it left, such as a withdrawal."""
    at: datetime
    is_displaced: bool = False
    """Whether it left because its unit no longer leads the bloc."""


def find_removed_candidates(queries: CaseQueries, round_or_sitting_chain: str) -> dict[str, CandidateExit]:
    case_type, case_id = parse_chain(round_or_sitting_chain)
    if case_type == "round":
        withdrawals = queries.get_round(case_id).withdrawn
        return {
            withdrawal.candidate.nomination_id: CandidateExit(Aside.WITHDRAWN, withdrawal.at, withdrawal.is_displaced)
            for withdrawal in withdrawals
        }
    removals = queries.get_sitting(case_id).set_aside
    return {removal.item.nomination_id: CandidateExit(removal.way, removal.at) for removal in removals}

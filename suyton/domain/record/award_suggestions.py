"""Ranks the awards that a subject could be proposed for, by how well its record fits each."""

from collections.abc import Container, Iterable, Iterator
from dataclasses import dataclass, replace
from itertools import groupby

from suyton.domain.record.eligibility import judge_eligibility, parse_needed_fact_code
from suyton.domain.record.record import Answer, Claim, Finding, SubjectRecord
from suyton.domain.rules.award_rules import CommendationKind, GeneralRuleId, Measure, Station, UnitKind
from suyton.domain.rules.rulebook import AwardRule, Rulebook

HAMLET_MINUTES = "hamlet_minutes"

_GENERAL_RULE_IDS = frozenset(GeneralRuleId)


@dataclass(frozen=True)
class AwardFit:
    """An award that the record does not rule out, on the ground that fits best."""

    claim: Claim
    open_findings: tuple[Finding, ...]
    """The conditions that the record does not prove yet."""
    rank: tuple[int, ...]
    """Lower is better; see `_rank_claim`."""

    @property
    def is_unlikely(self) -> bool:
        """Return whether the award is unlikely for this subject, or the record lacks a fact of an earlier year."""
        is_long_shot, lacks_past_fact, *_ = self.rank
        return bool(is_long_shot or lacks_past_fact)


def suggest_awards(
    record: SubjectRecord, claims: Iterable[tuple[Claim, Rulebook]], bloc_award_ids: Container[str] = ()
) -> list[AwardFit]:
    """Return the claims that the record does not rule out, best first, each with its best standard.

    Claims of equal rank keep their input order. ``bloc_award_ids`` are the awards that would begin in a bloc.
    """
    fits = (
        _choose_ground(record, claim, rulebook, begins_in_bloc=claim.award_id in bloc_award_ids)
        for claim, rulebook in claims
    )
    return sorted(filter(None, fits), key=lambda fit: fit.rank)


def suits_nominee(award: AwardRule, unit_kind: UnitKind | None, *, is_within_unit: bool) -> bool:
    """Return whether an award suits the nominee: a unit of this kind or, with ``is_within_unit``, somebody in it.

    An award that needs the minutes of a hamlet's meeting suits only a nominee within a commune; the record does not
    say whether a collective is a hamlet. An award for foreigners never suits a unit itself.
    """
    if any(HAMLET_MINUTES in requirement.evidence for requirement in award.requirements):
        return is_within_unit and unit_kind in {UnitKind.COMMUNE, None}
    return is_within_unit or not award.requires(Measure.FOREIGNER)


def list_missing_facts(findings: Iterable[Finding]) -> list[tuple[str, ...]]:
    """List each fact that the conditions lack, as the codes of the alternatives that would supply it.

    “A or B” is left out if A is needed anyway.
    """
    missing_facts = []
    for finding in findings:
        needed_codes = (code for code in finding.would_change if not code.startswith("paper:"))
        for _, alternatives in groupby(needed_codes, _get_needed_fact_year):
            missing_facts.append(tuple(alternatives))

    distinct_facts = dict.fromkeys(missing_facts)
    return [
        codes for codes in distinct_facts if not any(set(other_codes) < set(codes) for other_codes in distinct_facts)
    ]


def _get_needed_fact_year(code: str) -> int:
    """Return the year in a code such as ``rating:2023``; 0 if it has none."""
    _, params = parse_needed_fact_code(code)
    return int(params.get("year", 0))


def choose_ground_id(record: SubjectRecord, claim: Claim, rulebook: Rulebook, *, begins_in_bloc: bool = False) -> str:
    """Choose the ground of a proposal that names none: the suggested one, or the first if the record rules out all."""
    if fit := _choose_ground(record, claim, rulebook, begins_in_bloc=begins_in_bloc):
        return fit.claim.ground_id
    grounds = rulebook.award(claim.award_id).grounds
    return next((ground.id for ground in grounds if claim.kind in ground.kinds and record.kind in ground.subjects), "")


def _choose_ground(record: SubjectRecord, claim: Claim, rulebook: Rulebook, *, begins_in_bloc: bool) -> AwardFit | None:
    """Choose the standard that fits the claim best; among equals, the first in the rules.

    A bloc's year is itself an emulation movement, so there the standards that also serve movements come first.
    Elsewhere they come last, because the user said that the claim is not for a movement. The number of unproven
    conditions is ignored, since a standard with few conditions is not more likely to be met.
    """
    grounds = rulebook.award(claim.award_id).grounds
    movement_ground_ids = {ground.id for ground in grounds if CommendationKind.MOVEMENT in ground.kinds}
    return min(
        _list_fitting_grounds(record, claim, rulebook),
        key=lambda fit: ((fit.claim.ground_id in movement_ground_ids) != begins_in_bloc, fit.rank[:-1]),
        default=None,
    )


def _list_fitting_grounds(record: SubjectRecord, claim: Claim, rulebook: Rulebook) -> Iterator[AwardFit]:
    award = rulebook.award(claim.award_id)
    held_awards = {(honour.award_id, honour.year, honour.kind) for honour in record.honours if not honour.cancelled}
    if claim.kind is CommendationKind.MERIT and (award.id, claim.year, claim.kind) in held_awards:
        return

    ground_ids = [
        ground.id for ground in award.grounds if claim.kind in ground.kinds and record.kind in ground.subjects
    ]
    for ground_id in ground_ids or [""]:
        ground_claim = replace(claim, ground_id=ground_id)
        verdict = judge_eligibility(record, ground_claim, rulebook)
        if verdict.answer is not Answer.NOT_ELIGIBLE:
            open_findings = tuple(finding for finding in verdict.findings if finding.answer is Answer.CANNOT_TELL)
            yield AwardFit(ground_claim, open_findings, _rank_claim(award, ground_claim, verdict.findings))


def _rank_claim(award: AwardRule, claim: Claim, findings: tuple[Finding, ...]) -> tuple[int, ...]:
    """Rank a claim by these tests, in order.

    1. It is not a long shot: an award of the State without the earlier award that it builds on, or one for foreigners.
    2. It lacks no fact of an earlier year, which can no longer be earned.
    3. It lacks nothing at all.
    4. More facts on record support it.
    5. The province decides it.
    6. Fewer conditions are open.
    """
    open_findings = [finding for finding in findings if finding.answer is Answer.CANNOT_TELL]
    last_stations = {route[-1] for route in award.ways(claim.kind).values()}
    builds_on_award = any(finding.code == "attested.held" for finding in findings)
    is_long_shot = (Station.FORWARDING in last_stations and bool(open_findings) and not builds_on_award) or (
        award.requires(Measure.FOREIGNER) and claim.kind is not CommendationKind.EXTERNAL
    )

    lacks_past_fact = any(
        0 < _get_needed_fact_year(code) < claim.year for finding in open_findings for code in finding.would_change
    )
    supporting_facts = {
        fact for finding in findings if finding.rule_id not in _GENERAL_RULE_IDS for fact in finding.used
    }
    is_decided_elsewhere = Station.DECISION not in last_stations
    return (
        is_long_shot,
        lacks_past_fact,
        bool(open_findings),
        -len(supporting_facts),
        is_decided_elsewhere,
        len(open_findings),
    )

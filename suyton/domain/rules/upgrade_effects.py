"""Compare the rules of open cases with those that a new version of the service brings."""

from collections.abc import Iterable
from dataclasses import dataclass, fields

from suyton.domain.round.state import BlocRound, count_leading_places
from suyton.domain.rules.award_rules import Condition, Measure
from suyton.domain.rules.rulebook import AwardRule, CandidateRule, Rulebook
from suyton.domain.rules.sitting_and_decision_rules import CaseRules, list_decision_refusals, list_sitting_refusals

_NOT_RULES = {"pack_id", "pack_sha256", "chosen_because", "awards", "unconfirmed_cut_offs"}


@dataclass(frozen=True)
class CaseEffect:
    """The differences between the rules that an award's open cases keep and those that new cases get."""

    changed: tuple[str, ...]
    """The parts of the rules that differ, if only in a citation; empty if none does."""
    splits_sitting: str = ""
    """The rule that keeps old and new cases out of one sitting; empty if they can share it."""
    splits_decision: str = ""
    """The same for one decision."""


def compare_case_rules(old_rules: CaseRules, newest_rulebook: Rulebook) -> CaseEffect:
    if not newest_rulebook.only([old_rules.award_id]).awards:
        return CaseEffect(("award",))

    new_rules = CaseRules(newest_rulebook, old_rules.award_id, old_rules.subject_kind)
    changed_fields = (
        *_list_changed_fields(old_rules.award, new_rules.award),
        *_list_changed_fields(old_rules.rulebook.with_dated_rules_of(newest_rulebook), newest_rulebook),
    )
    _, sitting_refusal = list_sitting_refusals([old_rules, new_rules])
    _, decision_refusal = list_decision_refusals([old_rules, new_rules])
    return CaseEffect(
        changed_fields,
        sitting_refusal.facts["rule"] if sitting_refusal else "",
        decision_refusal.facts["rule"] if decision_refusal else "",
    )


def _list_changed_fields(old: AwardRule | Rulebook, new: AwardRule | Rulebook) -> list[str]:
    names = (rule_field.name for rule_field in fields(old) if rule_field.name not in _NOT_RULES)
    return [name for name in names if getattr(old, name) != getattr(new, name)]


def map_several_leading_places(round_: BlocRound, rulebook: Rulebook) -> dict[str, int]:
    """Map each award id to the number of top ranks that lead the bloc, where above 1. Before 1.2.0 it was always 1."""
    awards = (
        award
        for award in rulebook.awards
        if award.candidates is CandidateRule.TOP_SCORER
        or any(condition.measure is Measure.LEADS_BLOC for condition in _list_conditions(award))
    )
    return {award.id: rank_count for award in awards if (rank_count := count_leading_places(round_, award)) > 1}


def _list_conditions(award: AwardRule) -> list[Condition]:
    return [*award.requirements, *(condition for ground in award.grounds for condition in ground.conditions)]


def map_counted_attestations(rulebooks: Iterable[Rulebook]) -> dict[str, str]:
    """Map the current and former names of each attestation that the rules require to its current name."""
    awards = (award for rulebook in rulebooks for award in rulebook.awards)
    former_names: dict[str, str] = {}
    current_names: dict[str, str] = {}
    for award in awards:
        for condition in _list_conditions(award):
            if condition.measure is Measure.ATTESTED and condition.any_of:
                name = condition.any_of[0]
                former_names |= dict.fromkeys(condition.formerly, name)
                current_names[name] = name
    return former_names | current_names

"""Compare the rules of open cases with those that a new version of the service brings."""

from collections.abc import Iterable
from dataclasses import dataclass, fields

from suyton.domain.round.bloc_round import BlocRound, count_leading_places
from suyton.domain.rules.rulebook import AwardRule, CandidateRule, Rulebook
from suyton.domain.rules.sharing import CaseRules, list_decision_refusals, list_sitting_refusals
from suyton.domain.rules.terms import Condition, Measure

_NOT_RULES = {"pack_id", "pack_sha256", "chosen_because", "awards", "unconfirmed_cut_offs"}


@dataclass(frozen=True)
class CaseEffect:
    """The differences between the rules that an award's open cases keep and those that new cases get."""

    changed: tuple[str, ...]
    """The parts of the rules that differ, if only in a citation; empty if none does."""
    splits_sitting: str = ""
    """The rule that keeps old and new cases out of one sitting; empty if they can share it."""
    splits_decision: str = ""


def compare_case_rules(old: CaseRules, newest: Rulebook) -> CaseEffect:
    if not newest.only([old.award_id]).awards:
        return CaseEffect(("award",))
    new = CaseRules(newest, old.award_id, old.subject_kind)
    changed = (
        *_list_changed_fields(old.award, new.award),
        *_list_changed_fields(old.rulebook.with_dated_rules_of(newest), newest),
    )
    _, sitting = list_sitting_refusals([old, new])
    _, decision = list_decision_refusals([old, new])
    return CaseEffect(changed, sitting.facts["rule"] if sitting else "", decision.facts["rule"] if decision else "")


def _list_changed_fields(old: AwardRule | Rulebook, new: AwardRule | Rulebook) -> list[str]:
    names = (one.name for one in fields(old) if one.name not in _NOT_RULES)
    return [name for name in names if getattr(old, name) != getattr(new, name)]


def map_several_leading_places(round_: BlocRound, rulebook: Rulebook) -> dict[str, int]:
    """Map each award id to the number of top ranks that lead the bloc, where above 1. Before 1.2.0 it was always 1."""
    awards = (
        one
        for one in rulebook.awards
        if one.candidates is CandidateRule.TOP_SCORER
        or any(condition.measure is Measure.LEADS_BLOC for condition in _list_conditions(one))
    )
    return {one.id: places for one in awards if (places := count_leading_places(round_, one)) > 1}


def _list_conditions(award: AwardRule) -> list[Condition]:
    return [*award.requirements, *(one for ground in award.grounds for one in ground.conditions)]


def map_counted_attestations(rulebooks: Iterable[Rulebook]) -> dict[str, str]:
    """Map the current and former names of each attestation that the rules require to its current name."""
    conditions: list[Condition] = [
        condition
        for rulebook in rulebooks
        for award in rulebook.awards
        for condition in _list_conditions(award)
        if condition.measure is Measure.ATTESTED and condition.any_of
    ]
    former = {name: one.any_of[0] for one in conditions for name in one.formerly}
    return former | {one.any_of[0]: one.any_of[0] for one in conditions}

"""Decide which cases can share a sitting or a decision, and build the rulebook that it follows.

Cases can share one if the rules that it applies to them are equal, whichever edition of a pack each
began under. Citations are not compared. Time limits follow the first case.
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, fields, replace
from typing import Self

from suyton.domain.errors import MixedRules
from suyton.domain.rules.award_rules import SubjectKind
from suyton.domain.rules.rulebook import AwardRule, Rulebook

RuleKey = tuple[str, str, str]
"""A rule's name, the award that it is for, and the kind of nominee. The last two are empty if it is for all."""
AppliedRules = Mapping[RuleKey, object]


@dataclass(frozen=True)
class CaseRules:
    """A case's rulebook, with the award and kind of nominee that select the rules for the case."""

    rulebook: Rulebook
    award_id: str
    subject_kind: SubjectKind = SubjectKind.COLLECTIVE

    @property
    def award(self) -> AwardRule:
        return self.rulebook.award(self.award_id)

    @classmethod
    def for_awards(cls, rulebook: Rulebook, award_ids: Iterable[str]) -> list[Self]:
        return [cls(rulebook, award_id) for award_id in dict.fromkeys(award_ids)]

    def map_sitting_rules(self) -> AppliedRules:
        """Map the voting rules on which cases must agree to share a sitting.

        A key is the rule's name, the award's id and the kind of nominee; "" means that the rule holds across them.
        """
        written_rule = self.award.council_ballot
        ballot_rule = replace(
            written_rule,
            threshold=written_rule.threshold.to_lowest_terms(),
            quorum=written_rule.quorum.to_lowest_terms(),
        )
        field_names = (rule_field.name for rule_field in fields(ballot_rule) if rule_field.name != "citation")
        policy_names = ("voting_form", "stand_ins", "unreturned_opinions")
        # An award that needs all members must not change the count of an older case, which leaves silent ones out.
        counts_all_members = self.award.counts_all_members
        return {
            **{(name, "", ""): getattr(self.rulebook, name) for name in policy_names},
            **({} if counts_all_members is False else {("counts_all_members", "", ""): counts_all_members}),
            **{(name, self.award_id, ""): getattr(ballot_rule, name) for name in field_names},
        }

    def map_decision_rules(self) -> AppliedRules:
        """Map the rules on which cases must agree to share a decision.

        A key is the rule's name, the award's id and the kind of nominee; "" means that the rule holds across them.
        """
        award = self.award
        prize_terms = [
            (prize.multiple, prize.by_class, prize.vnd) for prize in award.prizes if prize.subject is self.subject_kind
        ]
        return {
            ("fund", "", ""): self.rulebook.fund,
            ("award_name", award.id, ""): (award.name_vi, award.category),
            ("decided_by", award.id, ""): award.decided_by,
            ("signed_for_by", award.id, ""): set(award.signed_for_by),
            ("prize", award.id, self.subject_kind): prize_terms,
        }


class SharedRules:
    """Collects the rules of the cases in one sitting or decision, to detect a case whose rules differ."""

    def __init__(self) -> None:
        self._fixed_rules: dict[RuleKey, tuple[object, str]] = {}

    def add(self, rules: AppliedRules, edition_id: str) -> MixedRules | None:
        """Add a case's rules and return None; or add nothing and return MixedRules if they conflict with others."""
        for key, value in rules.items():
            fixed_value, fixing_edition_id = self._fixed_rules.get(key, (value, edition_id))
            if fixed_value != value:
                rule, award_id, _ = key
                edition_ids = ", ".join(sorted({fixing_edition_id, edition_id}))
                return MixedRules(
                    rule=rule, packs=edition_ids, award=award_id, variant="of_award" if award_id else "general"
                )
        self._fixed_rules = {key: (value, edition_id) for key, value in rules.items()} | self._fixed_rules
        return None


def list_sitting_refusals(cases: Iterable[CaseRules]) -> list[MixedRules | None]:
    """Return for each case the MixedRules error that bars it from one sitting with the cases before it, or None."""
    shared_rules = SharedRules()
    return [shared_rules.add(case.map_sitting_rules(), case.rulebook.pack_id) for case in cases]


def list_decision_refusals(cases: Iterable[CaseRules]) -> list[MixedRules | None]:
    """Return for each case the MixedRules error that bars it from one decision with the cases before it, or None."""
    shared_rules = SharedRules()
    return [shared_rules.add(case.map_decision_rules(), case.rulebook.pack_id) for case in cases]


def check_can_share_sitting(cases: Iterable[CaseRules]) -> None:
    for refusal in filter(None, list_sitting_refusals(cases)):
        raise refusal


def check_can_share_decision(cases: Iterable[CaseRules]) -> None:
    for refusal in filter(None, list_decision_refusals(cases)):
        raise refusal


def build_sitting_rulebook(cases: Sequence[CaseRules]) -> Rulebook:
    """Return the first case's rulebook, with each award's rules from the first case for that award."""
    return cases[0].rulebook.with_awards(case.award for case in reversed(cases)).to_vote_on()


def build_decision_rulebook(cases: Sequence[CaseRules]) -> Rulebook:
    """Build a decision's rulebook from the first case's award.

    The prize for each kind of nominee comes from the first case of that kind.
    """
    first_case = cases[0]
    first_cases_by_kind = {case.subject_kind: case for case in reversed(cases)}
    prizes = [prize for prize in first_case.award.prizes if prize.subject not in first_cases_by_kind]
    for kind, case in first_cases_by_kind.items():
        prizes += [prize for prize in case.award.prizes if prize.subject is kind]
    return replace(first_case.rulebook, awards=(replace(first_case.award, prizes=tuple(prizes)),))

"""Which cases can share a sitting or a decision, and the rules that it then follows."""

from dataclasses import replace
from decimal import Decimal

import pytest

from suyton.domain.errors import MixedRules
from suyton.domain.roles_and_permissions import Role
from suyton.domain.rules import sitting_and_decision_rules
from suyton.domain.rules.award_rules import Citation, Limit, Prize, Ratio, SubjectKind
from suyton.domain.rules.policies import StandIns
from suyton.domain.rules.sitting_and_decision_rules import CaseRules
from tests.domain.cases import FLAG, MERIT, SOURCE, build_award_rule, build_ballot_rule, build_rulebook

PERSON = SubjectKind.INDIVIDUAL
TEAM = SubjectKind.COLLECTIVE
OTHER_SOURCE = Citation("another article", confirmed=False)


def list_prizes(person, team, source=SOURCE):
    return Prize(PERSON, Decimal(person), source), Prize(TEAM, Decimal(team), source)


OLD = build_rulebook(build_award_rule(FLAG), replace(build_award_rule(MERIT), prizes=list_prizes(person=1, team=2)))


def correct_pack(award_id=MERIT, general=None, **changes):
    corrected = OLD.with_awards([replace(OLD.award(award_id), **changes)])
    return replace(corrected, pack_id="test-pack.2", **(general or {}))


def test_other_editions_citations_conditions_and_time_limits_part_no_cases():
    new = correct_pack(
        general={"signing_limit_working_days": Limit(value=3, citation=SOURCE)},
        council_ballot=replace(build_ballot_rule(), citation=OTHER_SOURCE),
        bloc_ballot=build_ballot_rule(quota=2),
        dossier=(),
        prizes=list_prizes(person=1, team=2, source=OTHER_SOURCE),
    )
    cases = [CaseRules(OLD, MERIT), CaseRules(new, MERIT)]
    assert (
        sitting_and_decision_rules.list_sitting_refusals(cases)
        == sitting_and_decision_rules.list_decision_refusals(cases)
        == [None, None]
    )


@pytest.mark.parametrize(
    ("new", "check", "rule", "award_id"),
    [
        (
            correct_pack(council_ballot=build_ballot_rule(Ratio(4, 5))),
            sitting_and_decision_rules.check_can_share_sitting,
            "threshold",
            MERIT,
        ),
        (
            correct_pack(general={"stand_ins": StandIns.ALLOWED}),
            sitting_and_decision_rules.check_can_share_sitting,
            "stand_ins",
            "",
        ),
        (
            correct_pack(prizes=list_prizes(person=1, team=3)),
            sitting_and_decision_rules.check_can_share_decision,
            "prize",
            MERIT,
        ),
        (
            correct_pack(signed_for_by=(Role.CHAIRMAN,)),
            sitting_and_decision_rules.check_can_share_decision,
            "signed_for_by",
            MERIT,
        ),
        (
            correct_pack(name_vi="Tên khác"),
            sitting_and_decision_rules.check_can_share_decision,
            "award_name",
            MERIT,
        ),  # another name
        (
            correct_pack(general={"fund": "Quỹ khác"}),
            sitting_and_decision_rules.check_can_share_decision,
            "fund",
            "",
        ),  # another fund
    ],
)
def test_the_refusal_names_the_rule_that_differs(new, check, rule, award_id):
    with pytest.raises(MixedRules) as refusal:
        check([CaseRules(OLD, MERIT), CaseRules(new, MERIT)])
    facts = refusal.value.facts
    assert (facts["rule"], facts["award"], facts["packs"]) == (rule, award_id, "test-pack, test-pack.2")


def test_a_sitting_votes_on_each_award_by_the_rules_of_its_own_cases():
    new = correct_pack(council_ballot=build_ballot_rule(Ratio(4, 5)))
    cases = [CaseRules(OLD, FLAG), CaseRules(new, MERIT)]
    sitting_and_decision_rules.check_can_share_sitting(cases)
    assert sitting_and_decision_rules.build_sitting_rulebook(cases).award(MERIT).council_ballot.threshold == Ratio(4, 5)


def test_a_decision_pays_each_kind_of_nominee_by_the_rules_of_its_own_cases():
    cases = [CaseRules(OLD, MERIT, TEAM), CaseRules(correct_pack(prizes=list_prizes(person=5, team=6)), MERIT, PERSON)]
    sitting_and_decision_rules.check_can_share_decision(cases)
    prizes = sitting_and_decision_rules.build_decision_rulebook(cases).award(MERIT).prizes
    assert {prize.subject: prize.multiple for prize in prizes} == {TEAM: 2, PERSON: 5}


def test_a_case_that_is_refused_fixes_no_rule_for_later_ones():
    stricter = correct_pack(council_ballot=build_ballot_rule(Ratio(4, 5)))
    odd = CaseRules(replace(stricter, stand_ins=StandIns.ALLOWED), MERIT)
    refusals = sitting_and_decision_rules.list_sitting_refusals([CaseRules(OLD, FLAG), odd, CaseRules(OLD, MERIT)])
    assert [bool(refusal) for refusal in refusals] == [False, True, False]


def test_equal_shares_part_no_cases_however_they_are_written():
    shares = Ratio(9, 10), Ratio(18, 20), Ratio(9, 10, more_than=True)
    cases = [CaseRules(correct_pack(council_ballot=build_ballot_rule(share)), MERIT) for share in shares]
    assert [refusal is None for refusal in sitting_and_decision_rules.list_sitting_refusals(cases)] == [
        True,
        True,
        False,
    ]

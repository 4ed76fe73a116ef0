"""The size of an allowance, whom it applies to, and how it limits a ballot."""

from dataclasses import replace

import pytest

from suyton.domain.errors import AllowanceInvalid
from suyton.domain.nomination.allowance_use import LIVE_STAGES
from suyton.domain.nomination.procedure import UNDER_WAY_STAGES
from suyton.domain.rules.allowance import (
    Allowance,
    AllowanceScope,
    IfExceeded,
    Milestone,
    Rounding,
    ShareBase,
    check_allowance,
    select_allowances_for_unit,
)
from suyton.domain.rules.award_rules import UnitKind
from tests.domain.cases import MERIT, build_award_rule, build_ballot_rule

BLOC = AllowanceScope.BLOC
UNIT = AllowanceScope.UNIT


def build_allowance(**terms):
    return Allowance(
        **{"id": "a", "award_id": MERIT, "source": "Plan", "per": UNIT, "if_exceeded": IfExceeded.REFUSE} | terms
    )


@pytest.mark.parametrize(
    ("share", "base", "sizes"),
    [
        ("10%", 80, (8, 8, 8)),
        ("10%", 84, (8, 8, 9)),
        ("10%", 85, (8, 9, 9)),
        ("1/3", 5, (1, 2, 2)),
        ("2,5%", 0, (0, 0, 0)),
    ],
)
def test_a_share_is_rounded_as_its_rule_says(share, base, sizes):
    assert tuple(build_allowance(share=share, rounding=rounding).compute_size(base) for rounding in Rounding) == sizes
    assert build_allowance(share=share).compute_size(base) == sizes[0]


@pytest.mark.parametrize(
    ("terms", "fault"),
    [
        ({}, "number"),
        ({"number": -1}, "number"),
        ({"number": 1, "share": "10%"}, "number"),
        ({"number": 1, "id": "a.b"}, "name"),
        ({"share": "110%"}, "share"),
        ({"share": "1/0"}, "share"),
        ({"share": "10%"}, "share_of"),
        ({"share": "10%", "share_of": ShareBase.BLOC_MEMBERS}, "share_of"),
        ({"share": "10%", "share_of": ShareBase.AWARD_NOMINEES}, "of_award"),
        ({"number": 1, "per": BLOC, "unit_ids": ("x",)}, "unit_ids"),
        ({"number": 1, "other_units": True, "unit_ids": ("x",)}, "unit_ids"),
        ({"number": 1, "per": AllowanceScope.SITTING, "counted_from": Milestone.PROPOSAL}, "counted_from"),
    ],
)
def test_contradicting_terms_are_named(terms, fault):
    with pytest.raises(AllowanceInvalid) as refusal:
        check_allowance(build_allowance(**terms))
    assert refusal.value.facts == {"term": fault}


def test_a_unit_gets_the_general_allowances_and_those_that_name_it_most_closely():
    rules = [
        build_allowance(id="all"),
        build_allowance(id="named", unit_ids=("police", "capital")),
        build_allowance(id="communes", unit_kind=UnitKind.COMMUNE),
        build_allowance(id="others", other_units=True),
    ]

    def select(unit_id, kind):
        return [allowance.id for allowance in select_allowances_for_unit(rules, unit_id, kind)]

    assert select("capital", UnitKind.COMMUNE) == ["all", "named"]
    assert select("village", UnitKind.COMMUNE) == ["all", "communes"]
    assert select("school", None) == ["all", "others"]


def test_a_refusing_share_of_a_bloc_lowers_its_quota_and_one_that_needs_a_reason_does_not():
    share = build_allowance(per=BLOC, share="30%", share_of=ShareBase.BLOC_MEMBERS, rounding=Rounding.UP)
    rule = replace(build_award_rule(MERIT), bloc_ballot=build_ballot_rule(quota=5), allowances=(share,))
    assert [rule.build_bloc_ballot_rule("vhxh", members).quota for members in (5, 10, 20)] == [2, 3, 5]
    lenient = replace(rule, allowances=(replace(share, if_exceeded=IfExceeded.REASON),))
    assert lenient.build_bloc_ballot_rule("vhxh", 5).quota == 5


def test_a_ballots_quota_is_read_as_an_allowance():
    rule = replace(
        build_award_rule(MERIT), bloc_ballot=build_ballot_rule(quota=2), council_ballot=build_ballot_rule(quota=7)
    )
    assert [(allowance.per, allowance.number) for allowance in rule.list_allowances()] == [("bloc", 2), ("sitting", 7)]


def test_a_case_holds_its_place_at_every_stage_under_way():
    assert UNDER_WAY_STAGES <= LIVE_STAGES

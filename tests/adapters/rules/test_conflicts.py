"""Rules that are valid singly, but cannot take effect together."""

from datetime import date

import pytest

from suyton.adapters.rules import DataFileFault, RulePacks
from suyton.domain.errors import RuleConflict
from suyton.domain.rules.award_rules import Citation
from suyton.domain.rules.province_rules import OwnRule, OwnRules
from tests.adapters.rules.own_awards import allow, load_rules
from tests.factories.blanks import FLAG, MERIT

TODAY = date(2026, 12, 1)
FIGHTER = "provincial_emulation_fighter"


CHOOSE_ONE = ('bloc_ballot.form = { value = "choose"}', "bloc_ballot.choose_at_most = { value = 1}")
LEADS = 'requirement.x = { measure = "leads_bloc"}'
NAMED = 'per = "bloc", bloc_ids = ["vhxh"]'
QUOTA = "bloc_ballot.quota = { value = 3}"


@pytest.mark.parametrize(
    ("award_id", "rules", "variants"),
    [
        (FLAG, [allow('per = "bloc", number = 2')], ["above_quota"]),
        (FLAG, [allow('per = "bloc", number = 3'), QUOTA], []),
        (FLAG, [allow('per = "bloc", number = 3'), QUOTA, "council_ballot.quota = { value = 2}"], ["above_quota"]),
        (FLAG, [allow('per = "bloc", number = 3'), QUOTA, "council_ballot.quota = { value = 3}"], []),
        (FLAG, [allow('per = "bloc", share = "20%", share_of = "bloc_members"')], ["above_quota"]),
        (FLAG, [allow('per = "bloc", share = "20%", share_of = "bloc_members"'), QUOTA], []),
        (FLAG, [allow('per = "sitting", number = 3'), "council_ballot.quota = { value = 2}"], ["above_quota"]),
        (FLAG, [allow('per = "bloc", number = 3'), QUOTA, *CHOOSE_ONE], ["too_few_marks"]),
        (FLAG, [allow('per = "bloc", number = 2'), QUOTA, *CHOOSE_ONE], []),
        (FLAG, [allow('per = "bloc", number = 1, bloc_ids = ["vhxh", "mistyped"]')], ["bloc_unknown"]),
        (FLAG, [allow('per = "year", number = 1, recipients = "individuals"')], ["counts_nothing"]),
        (FIGHTER, [allow('per = "bloc", number = 1')], ["counts_nothing"]),
        (FIGHTER, [allow('per = "movement", number = 1')], ["counts_nothing"]),
        (FLAG, [allow('per = "bloc", number = 3'), QUOTA, allow('per = "year", number = 2', "y")], ["above_other"]),
        (FLAG, [allow('per = "bloc", number = 3'), QUOTA, allow('per = "year", number = 3', "y")], []),
        (FLAG, ['candidates = { value = "any_member"}'], ["must_lead"]),
        (MERIT, [LEADS], ["must_lead"]),
        (MERIT, [LEADS, 'candidates = { value = "top_scorer"}'], []),
        (FIGHTER, [LEADS], ["no_bloc"]),
        (FIGHTER, ['requirement.x = { measure = "movement_years"}'], ["no_movement"]),
        (FLAG, ['requirement.x = { measure = "movement_years", kinds = ["movement"]}'], []),
        (
            FLAG,
            ['requirement.x = { measure = "attested", any_of = ["q"], held = [{ award = "flg" }]}'],
            ["value_unknown"],
        ),
        (FLAG, [QUOTA, allow(f"{NAMED}, number = 3"), allow(f"{NAMED}, number = 1", "y")], ["above_other"]),
        (FLAG, [QUOTA, allow(f"{NAMED}, number = 3"), allow('per = "bloc", number = 1', "y")], []),
        (MERIT, [allow('per = "year", number = 3'), allow('per = "year", number = 1', "y")], ["above_other"]),
        (
            MERIT,
            [allow('per = "year", number = 3'), allow('per = "year", number = 1, recipients = "individuals"', "y")],
            [],
        ),
        (
            MERIT,
            [allow('per = "year", number = 3, counted_from = "proposal"'), allow('per = "year", number = 1', "y")],
            [],
        ),
        (FLAG, ["cut_off = { month = 1, day = 31, years_later = 2027}"], ["late_last_day"]),
        (FIGHTER, ["cut_off = { month = 6, day = 30, years_later = 1}"], ["after_closing"]),
        (FIGHTER, ["cut_off = { month = 3, day = 31, years_later = 1}"], []),
        (FLAG, ["cut_off = { month = 1, day = 31}"], ["early_last_day"]),
        (FLAG, ["unit_cut_off.school = { month = 3, day = 31}"], ["early_last_day"]),
        (
            FLAG,
            ["cut_off = { month = 1, day = 31, years_later = 1}", "unit_cut_off.school = { month = 6, day = 30}"],
            [],
        ),
        (FLAG, ['requirement.x = { measure = "honour"}'], ["no_content"]),
        (FLAG, ['requirement.x = { measure = "no_discipline"}'], ["no_content"]),
        (FLAG, ['requirement.x = { measure = "share", any_of = ["advanced_workers"]}'], ["no_least_share"]),
        (FLAG, ['requirement.x = { measure = "rating", any_of = ["excelent"]}'], ["value_unknown"]),
        (FLAG, ['requirement.x = { measure = "honour", any_of = ["provincial_flag"]}'], ["value_unknown"]),
        (FLAG, ['requirement.x = { measure = "honour", any_of = ["Huy hiệu Vì thế hệ trẻ"]}'], []),
    ],
)
def test_a_file_with_conflicting_rules_loads_and_each_conflict_is_named_once(tmp_path, award_id, rules, variants):
    conflicts = load_rules(tmp_path, award_id, *rules).list_conflicts(TODAY, {"vhxh"})
    assert [conflict.facts["variant"] for conflict in conflicts] == variants


@pytest.mark.parametrize("measure", ["attested", "share"])
def test_a_condition_that_could_not_even_be_judged_does_not_load(tmp_path, measure):
    with pytest.raises(DataFileFault, match=r"requirement\.x\.any_of: is missing"):
        load_rules(tmp_path, FLAG, f'requirement.x = {{ measure = "{measure}"}}')


@pytest.mark.parametrize("overlay", ["", "bac-kan", "son-ha"])
def test_the_built_in_rules_have_no_conflict(overlay):
    assert RulePacks.load(overlay=overlay).list_conflicts(date(2018, 1, 1)) == []


def set_rules(*rules):
    return OwnRules(
        edition=1, rules=tuple(OwnRule(rule, FLAG, value, Citation("Điều 1", confirmed=False)) for rule, value in rules)
    )


def test_a_change_by_page_is_refused_for_a_new_conflict_but_not_for_one_that_a_release_accepted():
    two_flags = ("allowance.x", ("per=bloc", "number=2", "if_exceeded=refuse"))
    quota = ("bloc_ballot.quota", ("2",))
    packs = RulePacks.load(overlay="")
    with pytest.raises(RuleConflict):
        packs.proposed("", set_rules(two_flags), TODAY)
    agreeing = packs.proposed("", set_rules(quota, two_flags), TODAY)
    stored = packs.apply_province_rules(set_rules(two_flags))
    with pytest.raises(RuleConflict):  # the quota is withdrawn
        stored.require_no_new_fault(agreeing, TODAY)

    assert len(stored.packs()[-1].award(FLAG).allowances) == 1
    unrelated = packs.apply_province_rules(set_rules(two_flags, ("publication", ("5",))))
    assert len(unrelated.require_no_new_fault(stored, TODAY).list_conflicts(TODAY)) == 1


@pytest.mark.parametrize("day", ["30/6", "30/12"])
def test_the_year_under_review_cannot_close_before_it_ends(day):
    rules = OwnRules(
        edition=1,
        rules=(
            OwnRule(
                "policy.last_year_until", award_id="", value=(day, "0"), citation=Citation("Điều 1", confirmed=False)
            ),
        ),
    )
    with pytest.raises(RuleConflict):
        RulePacks.load(overlay="").proposed("", rules, TODAY)


@pytest.mark.parametrize("terms", ['if_exceeded = "reason"', 'if_exceeded = "refuse", counted_from = "appraisal"'])
def test_no_more_places_lead_than_a_blocs_allowance_has_whatever_the_quota(tmp_path, terms):
    packs = load_rules(tmp_path, FLAG, QUOTA, f'allowance.x = {{ per = "bloc", number = 1, {terms}}}')
    assert packs.packs()[-1].award(FLAG).count_leading_places("vhxh", 10) == 1

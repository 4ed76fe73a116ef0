"""A province's own rules are parsed like a file, merged into every pack, and checked against the Law."""

from dataclasses import replace
from datetime import date

import pytest

from suyton.adapters.rules import RulePacks
from suyton.adapters.rules.province_rules import (
    SETTABLE_RULES,
    build_rule_path,
    describe_rule_without_citation,
    format_as_form_values,
    list_awards_for_rule,
    list_valid_routes,
)
from suyton.domain.decision.issuing.prizes import calculate_prize
from suyton.domain.errors import (
    AwardUnknown,
    RequiredRuleMissing,
    RuleAlreadySet,
    RuleBelowLaw,
    RuleValueWrong,
    Unknown,
)
from suyton.domain.rules.award_rules import Citation, PaperForm, Ratio, SubjectKind, TieRule
from suyton.domain.rules.pack_display import Origin, list_edition_differences
from suyton.domain.rules.province_rules import OwnDay, OwnRule, OwnRules
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.units.province_rule_requests import SetRule
from suyton.domain.working_days import is_working_day
from suyton.wording import LANGUAGES, Wording
from tests.adapters.persistence.samples import STANDING_OFFICER
from tests.factories.blanks import FLAG, MERIT

PACKS = RulePacks.load(overlay="")
TODAY = date(2026, 12, 24)
LATEST = PACKS.list_editions()[-1]
SOURCE = Citation("Quyết định 12/2026/QĐ-UBND Điều 5", confirmed=True)
FIGHTER = "provincial_emulation_fighter"


def build_own_rule(name: str, *value: str, award_id: str = "") -> OwnRule:
    return OwnRule(name, award_id, value, SOURCE)


def build_own_rules(*rules: OwnRule | OwnDay) -> OwnRules:
    own = OwnRules()
    for rule in rules:
        own = own.with_override(rule)
    return own


def preview_own_rules(*rules: OwnRule | OwnDay) -> RulePacks:
    return PACKS.proposed("", build_own_rules(*rules), TODAY)


def build_latest_pack_with(*rules: OwnRule | OwnDay) -> Rulebook:
    return preview_own_rules(*rules).packs()[-1]


@pytest.mark.parametrize("known", SETTABLE_RULES.values(), ids=lambda known: known.rule)
def test_a_packs_values_can_be_entered_as_a_provinces_own_rules(known):
    by_path = {provision.path: provision for provision in LATEST.provisions}
    awards = list_awards_for_rule(known, (*LATEST.award_ids, "own"), by_path, ["own"]) if known.is_set_per_award else ()
    award_ids_by_path = {
        build_rule_path(known.rule, award_id): award_id
        for award_id in (*awards, *[""] * known.can_be_set_for_all_awards)
    }
    award_ids_by_path |= {} if known.is_set_per_award else {known.rule: ""}
    for path, award_id in award_ids_by_path.items():
        if there := by_path.get(path):
            again = describe_rule_without_citation(known.rule, award_id, format_as_form_values(known, there))
            assert (again.path, again.code, again.facts) == (path, there.code, there.facts)
    assert award_ids_by_path


@pytest.mark.parametrize("language", LANGUAGES)
def test_every_rule_and_each_of_its_values_has_words(language):
    wording = Wording.load()
    for known in SETTABLE_RULES.values():
        head, _, key = known.rule.rpartition(".")
        vocabulary = {"route": "kind", "prize": "subject_kind", "unit_cut_off": "unit_kind"}.get(head, "rule_name")
        assert wording.has_message(language, f"{vocabulary}.{key}"), known.rule  # type: ignore[arg-type]
        assert wording.has_message(language, f"rule_shape.{known.shape}")  # type: ignore[arg-type]
        assert wording.has_message(language, f"rule_group.{known.display_group}")  # type: ignore[arg-type]


def test_a_rule_for_all_awards_holds_for_each_unless_the_state_asks_for_more():
    rulebook = build_latest_pack_with(build_own_rule("council_ballot.threshold", "4/5"))
    shares = {award.id: award.council_ballot.threshold for award in rulebook.awards}
    assert shares[MERIT] == shares[FLAG] == Ratio(4, 5)
    assert shares[FIGHTER] == Ratio(9, 10)


def test_one_award_may_have_a_rule_of_its_own_in_whatever_order_they_are_set():
    flag_rule = build_own_rule("council_ballot.quorum", "4/5", award_id=FLAG)
    general_rule = build_own_rule("council_ballot.quorum", "3/4")
    for rules in ((flag_rule, general_rule), (general_rule, flag_rule)):
        rulebook = build_latest_pack_with(*rules)
        quorums = [rulebook.award(award).council_ballot.quorum for award in (FLAG, MERIT)]
        assert quorums == [Ratio(4, 5), Ratio(3, 4)]


def test_the_extra_value_of_an_own_rule_applies_together_with_that_rule():
    chosen = build_own_rule("bloc_ballot.form", "choose", "2")
    ballot = build_latest_pack_with(chosen).award(MERIT).bloc_ballot
    assert (ballot.form, ballot.choose_at_most) == (PaperForm.CHOOSE, 2)
    apart = build_latest_pack_with(chosen, build_own_rule("bloc_ballot.form", "each", award_id=MERIT))
    assert apart.award(MERIT).bloc_ballot.marks is None
    scores = build_latest_pack_with(build_own_rule("policy.equal_scores", "group", "Nhóm I"))
    assert scores.equal_scores_group == "Nhóm I"


@pytest.mark.parametrize(
    ("wrong", "refusal"),
    [
        (build_own_rule("council_ballot.quorum", "1/2"), RuleBelowLaw),
        (build_own_rule("council_ballot.secret", "no", award_id=FLAG), RuleBelowLaw),
        (build_own_rule("dossier", "submission_letter", award_id=FLAG), RuleBelowLaw),
        (build_own_rule("prize.collective", "0,5", award_id=FLAG), RuleBelowLaw),
        (build_own_rule("council_ballot.quorum", "75%"), RuleValueWrong),
        (build_own_rule("council_ballot.quorum"), RuleValueWrong),
        (build_own_rule("limit.signing_limit_working_days", "0"), RuleValueWrong),
        (build_own_rule("cut_off", "31/2", award_id=FLAG), RuleValueWrong),
        (build_own_rule("limit.signing_limit_working_days", "1000000"), RuleValueWrong),
        (build_own_rule("council_ballot.quorum", "3/4", "4/5"), RuleValueWrong),
        (build_own_rule("prize.collective", "1e999", award_id=FLAG), RuleValueWrong),
        (build_own_rule("dossier", "submission_letter", "a_cake", award_id=MERIT), RuleValueWrong),
        (build_own_rule("route.sudden", "bloc", "appraisal", "decision", award_id=MERIT), RuleValueWrong),
        (build_own_rule("bloc_ballot.tie", "coin"), RuleValueWrong),
        (build_own_rule("bloc_ballot.second_ballots", "1", award_id=MERIT), RequiredRuleMissing),
        (build_own_rule("policy.equal_scores", "group"), RequiredRuleMissing),
        (build_own_rule("cut_off", "10/12"), AwardUnknown),
        (build_own_rule("cut_off", "10/12", award_id="none"), AwardUnknown),
        (build_own_rule("route.sudden", "appraisal", "decision", award_id=FLAG), AwardUnknown),
        (build_own_rule("decided_by", "chairman", award_id=FLAG), Unknown),
    ],
    ids=lambda parameter: parameter.key if isinstance(parameter, OwnRule) else "",
)
def test_a_rule_that_the_state_does_not_allow_is_refused_by_its_kind(wrong, refusal):
    with pytest.raises(refusal):
        preview_own_rules(wrong)


def test_an_own_rule_cannot_be_removed_while_another_rule_needs_it():
    quota = build_own_rule("bloc_ballot.quota", "2", award_id=MERIT)
    own = build_own_rules(quota, build_own_rule("bloc_ballot.second_ballots", "1", award_id=MERIT))
    now = PACKS.proposed("", own, TODAY)
    with pytest.raises(RequiredRuleMissing):
        PACKS.apply_province_rules(own.without_override(quota)).require_no_new_fault(now, TODAY)


def test_a_rule_that_a_newer_law_forbids_is_skipped_and_reported_and_blocks_nothing():
    """The rule was never checked against the Law, as if the Law had changed since."""
    below = build_own_rule("council_ballot.quorum", "1/2")
    tie = build_own_rule("council_ballot.tie", "nobody")
    packs = PACKS.apply_province_rules(build_own_rules(below, tie))
    assert [*packs.list_rejected_rules(TODAY)] == [below]
    assert isinstance(packs.list_rejected_rules(TODAY)[below], RuleBelowLaw)
    ballot = packs.packs()[-1].award(MERIT).council_ballot
    assert (ballot.quorum, ballot.tie) == (Ratio(2, 3), TieRule.NOBODY)
    more = build_own_rules(below, tie, build_own_rule("limit.signing_limit_working_days", "3"))
    assert PACKS.apply_province_rules(more).require_no_new_fault(packs, TODAY)


def test_the_same_rules_are_the_same_edition_and_none_of_ones_own_is_the_states():
    first = build_own_rule("council_ballot.quorum", "3/4")
    names = [edition.id for edition in preview_own_rules(first).list_editions()]
    assert names == [edition.id for edition in preview_own_rules(first).list_editions()]
    assert set(names).isdisjoint(edition.id for edition in PACKS.list_editions())
    elsewhere = replace(first, citation=Citation("Quy chế", confirmed=False))
    cited = preview_own_rules(elsewhere).list_editions()
    assert [edition.id for edition in cited] == names, "they may share a list"
    assert cited[-1].sha256 != preview_own_rules(first).list_editions()[-1].sha256
    day = OwnDay(date(2027, 6, 11), is_worked=False, occasion="Lễ", citation=SOURCE)
    assert [edition.id for edition in preview_own_rules(day).list_editions()] == [
        edition.id for edition in PACKS.list_editions()
    ]


def test_a_change_names_its_source_and_who_says_so():
    after = preview_own_rules(build_own_rule("limit.signing_limit_working_days", "3")).list_editions()[-1]
    (difference,) = list_edition_differences(LATEST, after)
    assert difference.after is not None
    assert (difference.after.source, difference.after.confirmed) == (SOURCE.source, True)
    assert difference.after.origin is Origin.PAGE


def test_a_day_of_the_provinces_own_takes_precedence():
    friday = date(2027, 6, 11)
    sunday = date(2027, 6, 13)
    days = (
        OwnDay(friday, is_worked=False, occasion="Lễ", citation=SOURCE),
        OwnDay(sunday, is_worked=True, occasion="Làm bù", citation=SOURCE),
    )
    rulebook = build_latest_pack_with(*days)
    assert [is_working_day(day, rulebook) for day in (friday, sunday)] == [False, True]
    assert [is_working_day(day, PACKS.packs()[-1]) for day in (friday, sunday)] == [True, False]


def test_setting_the_same_again_says_so():
    rule = build_own_rule("council_ballot.quorum", "3/4")
    with pytest.raises(RuleAlreadySet):
        build_own_rules(rule, rule)


def test_another_way_asks_for_the_papers_that_the_old_one_did():
    ours = build_own_rule("route.sudden", "appraisal", "council", "decision", award_id=MERIT)
    before, after = (
        next(route for route in packs.packs()[-1].award(MERIT).routes if route.kind == "sudden")
        for packs in (PACKS, preview_own_rules(ours))
    )
    assert after.stations == ours.value != before.stations
    assert after.dossier == before.dossier != ()


def test_a_prize_is_written_with_a_comma_or_a_point():
    for written in ("2,05", "2.05"):
        parsed = describe_rule_without_citation("prize.collective", MERIT, (written,))
        assert dict(parsed.facts) == {"multiple": "2.05"}


def test_a_prize_of_ones_own_goes_with_the_same_order():
    rulebook = build_latest_pack_with(build_own_rule("prize.collective", "20; 15; 9", award_id="state_order"))
    order = next(name for name in rulebook.award("state_order").orders if name.endswith("Lao động” hạng Nhất"))
    unit = SubjectKind.COLLECTIVE
    assert calculate_prize(rulebook.award("state_order"), unit, rulebook, TODAY, order) == 50_600_000


@pytest.mark.slow
def test_each_base_wage_of_ones_own_holds_from_its_day_and_makes_no_new_edition():
    def wage(vnd: str, since: str) -> OwnRule:
        return SetRule(STANDING_OFFICER, "money.base_wage", (vnd, since), SOURCE.source, is_checked=True).province_rule

    own = build_own_rules(wage("2.750.000", "2027-07-01"), wage("3000000", "2028-07-01"))
    packs = PACKS.proposed("", own, TODAY)
    paid = [base_wage.vnd for base_wage in packs.packs()[-1].base_wages]
    assert paid == [1_490_000, 1_800_000, 2_340_000, 2_530_000, 2_750_000, 3_000_000]
    editions = [(edition.id, edition.sha256) for edition in packs.list_editions()]
    assert editions == [(edition.id, edition.sha256) for edition in PACKS.list_editions()], "they may share a list"
    after = own.without_override(own.get_rule("money.base_wage.2027-07-01", ""))
    assert [base_wage.vnd for base_wage in PACKS.apply_province_rules(after).packs()[-1].base_wages] == [
        *paid[:4],
        paid[5],
    ]
    for wrong in (wage("2,75", "2027-07-01"), wage("2750000", "1/7/2027"), wage("2750000", "")):
        with pytest.raises(RuleValueWrong):
            preview_own_rules(wrong)


def test_every_way_offered_can_be_gone():
    for award in PACKS.packs()[-1].awards:
        for kind in (name for name in SETTABLE_RULES if name.startswith("route.")):
            for stations in list_valid_routes(kind, award.decided_by):
                assert describe_rule_without_citation(kind, award.id, stations).code == "route"


def test_a_year_that_ended_is_worked_on_first_until_a_day_that_the_province_sets():
    for day, years in {
        date(2026, 12, 31): (2026,),
        date(2027, 1, 4): (2026, 2027),
        date(2027, 3, 31): (2026, 2027),
        date(2027, 4, 1): (2027,),
    }.items():
        assert PACKS.list_open_award_years(day) == years
    packs = preview_own_rules(build_own_rule("policy.last_year_until", "28/2", "1"))
    assert packs.list_open_award_years(date(2027, 2, 28)) == (2026, 2027)
    assert packs.list_open_award_years(date(2027, 3, 1)) == (2027,)
    editions = [(edition.id, edition.sha256) for edition in packs.list_editions()]
    assert editions == [(edition.id, edition.sha256) for edition in PACKS.list_editions()], "they may share a list"


def test_the_maximum_score_is_listed_last_with_the_scales_of_the_blocs():
    last = list(SETTABLE_RULES.values())[-1]
    assert (last.rule, last.display_group) == ("limit.score_maximum", "bloc_score_maximum")

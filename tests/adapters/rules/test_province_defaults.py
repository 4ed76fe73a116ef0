"""A file's ``[default]`` tightens every award for which the file sets no value, and never loosens one."""

from datetime import date

import pytest

from suyton.adapters.rules import RulePacks
from suyton.domain.roles_and_permissions import Role
from suyton.domain.rules.award_rules import Citation, CommendationKind, Ratio, TieRule, UnitKind
from suyton.domain.rules.province_rules import OwnRule, OwnRules
from suyton.domain.rules.rulebook import CandidateRule
from tests.adapters.rules.own_awards import load_file, write_rules
from tests.factories.blanks import FLAG, MERIT
from tests.provinces.province import FILES

FIGHTER = "provincial_emulation_fighter"
GOVERNMENT_FLAG = "government_emulation_flag"


def load_newest(tmp_path, *rules):
    return load_file(tmp_path, write_rules(*rules)).packs()[-1]


def test_stricter_defaults_reach_the_awards_that_have_values_in_the_pack(tmp_path):
    rulebook = load_newest(
        tmp_path,
        'default.bloc_ballot.threshold = { value = "4/5"}',
        "default.bloc_ballot.quota = { value = 2}",
        'default.council_ballot.quorum = { value = "4/5"}',
        'default.council_ballot.threshold = { value = "2/3"}',
        'default.signed_for_by = { value = ["chairman"]}',
    )
    flag = rulebook.award(FLAG)
    certificate = rulebook.award(MERIT)
    for award in (flag, certificate):
        assert (award.bloc_ballot.threshold, award.council_ballot.quorum) == (Ratio(4, 5), Ratio(4, 5))
        assert award.signed_for_by == (Role.CHAIRMAN,)
    assert (certificate.council_ballot.threshold, certificate.bloc_ballot.quota) == (Ratio(2, 3), 2)
    assert (flag.council_ballot.threshold, flag.bloc_ballot.quota) == (Ratio(4, 5), 1)


def test_a_value_that_the_file_sets_for_an_award_goes_before_its_default(tmp_path):
    own = f'award.{MERIT}.bloc_ballot.threshold = {{ value = "1/3"}}'
    rulebook = load_newest(tmp_path, 'default.bloc_ballot.threshold = { value = "4/5"}', own)
    assert [rulebook.award(award_id).bloc_ballot.threshold for award_id in (FLAG, MERIT)] == [Ratio(4, 5), Ratio(1, 3)]


def test_looser_defaults_change_no_national_award(tmp_path):
    rulebook = load_newest(
        tmp_path,
        'default.council_ballot.threshold = { value = "1/3"}',
        "default.bloc_ballot.secret = { value = false}",
        'default.bloc_ballot.quota = { value = "unlimited"}',
        'default.candidates = { value = "any_member"}',
    )
    for award in RulePacks.load(overlay="").packs()[-1].awards:
        ours = rulebook.award(award.id)
        assert (ours.council_ballot.threshold, ours.bloc_ballot.secret) == (award.council_ballot.threshold, True)
    assert (rulebook.award(FLAG).candidates, rulebook.award(FLAG).bloc_ballot.quota) == (CandidateRule.TOP_SCORER, 1)


@pytest.mark.parametrize(("month", "last_day"), [(3, date(2027, 3, 15)), (9, date(2027, 6, 30))])
def test_a_default_last_day_applies_only_if_it_is_not_after_the_decrees(tmp_path, month, last_day):
    rulebook = load_newest(tmp_path, f"default.unit_cut_off.school = {{ month = {month}, day = 15, years_later = 1}}")
    assert rulebook.award(GOVERNMENT_FLAG).cut_off_for(CommendationKind.MERIT, UnitKind.SCHOOL).day_of(2026) == last_day


def test_a_default_that_is_neither_stricter_nor_looser_reaches_every_award(tmp_path):
    rulebook = load_newest(tmp_path, 'default.council_ballot.tie = { value = "ranking"}')
    assert rulebook.award(FIGHTER).council_ballot.tie is TieRule.RANKING


def test_bac_ninh_gives_certificates_the_quorum_of_its_regulation():
    for rulebook in RulePacks.load(overlay=str(FILES / "bac-ninh.toml")).packs():
        assert rulebook.award(MERIT).council_ballot.quorum == Ratio(4, 5)


def test_a_file_whose_defaults_change_nothing_keeps_its_editions(tmp_path):
    packs = load_file(tmp_path, write_rules('default.bloc_ballot.threshold = { value = "1/2"}'))
    assert [pack.pack_id for pack in packs.packs()] == [pack.pack_id for pack in RulePacks.load(overlay="").packs()]


def test_a_rule_by_page_for_all_awards_still_replaces_the_files_default(tmp_path):
    packs = load_file(tmp_path, write_rules('default.bloc_ballot.threshold = { value = "4/5"}'))
    by_page = OwnRules(
        edition=1,
        rules=(
            OwnRule("bloc_ballot.threshold", award_id="", value=("2/3",), citation=Citation("Điều 1", confirmed=False)),
        ),
    )
    assert packs.apply_province_rules(by_page).packs()[-1].award(MERIT).bloc_ballot.threshold == Ratio(2, 3)


@pytest.mark.parametrize(
    ("overlay", "unit_kind", "warned"),
    [
        ("", UnitKind.SCHOOL, date(2026, 12, 31)),
        ("", None, None),
        (str(FILES / "bac-ninh.toml"), UnitKind.SCHOOL, None),
    ],
    ids=["school", "other unit", "school with an earlier day of its province"],
)
def test_only_a_school_is_warned_of_an_earlier_last_day_for_the_government_flag(overlay, unit_kind, warned):
    award = RulePacks.load(overlay=overlay).packs()[-1].award(GOVERNMENT_FLAG)
    assert award.find_unconfirmed_last_day(CommendationKind.MERIT, unit_kind, 2026) == warned
    assert award.cut_off_for(CommendationKind.MERIT, unit_kind).day_of(2026) != date(2026, 12, 31)

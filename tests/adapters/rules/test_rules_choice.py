"""Which pack applies to which year, what it contains, and how a province overrides it.

The fixture `rule_files` is the test's own copy of the rule packs, which it edits and then loads.
"""

from dataclasses import replace
from datetime import UTC, date, datetime

import pytest

from suyton.adapters.rules import RulePacks
from suyton.domain.errors import RulesMissing
from suyton.domain.rules.award_rules import CommendationKind, Ratio
from suyton.domain.rules.rulebook import CandidateRule
from suyton.domain.working_days import HANOI, deadline_in_working_days, is_working_day
from suyton.ports import Rulebooks
from tests.factories.blanks import FLAG

CERTIFICATE = "provincial_certificate_of_merit"


def test_the_packs_are_what_the_port_asks_for(packs):
    port: Rulebooks = packs
    assert [rulebook.pack_id for rulebook in port.packs()] == ["2017-10.2", "2024-01.5", "2025-07.5", "2026-10.7"]


@pytest.mark.parametrize(
    ("year", "pack_id"),
    [
        (2022, "2017-10.2"),
        (2023, "2024-01.5"),
        (2024, "2024-01.5"),
        (2025, "2025-07.5"),
        (2026, "2026-10.7"),
        (2027, "2026-10.7"),
    ],
)
def test_a_year_is_judged_by_the_pack_in_force_when_it_has_closed(packs, year, pack_id):
    rulebook = packs.select_rulebook_for_year(year)
    assert rulebook.pack_id == pack_id
    assert f"01/01/{year + 1}" in rulebook.chosen_because


def test_the_reason_for_2023_names_the_transitional_article(packs):
    assert "Điều 95" in packs.select_rulebook_for_year(2023).chosen_because  # Article 95


@pytest.mark.parametrize(
    ("year", "received", "pack_id"),
    [
        (2026, date(2026, 9, 30), "2025-07.5"),
        (2026, date(2026, 10, 1), "2026-10.7"),
        (2025, date(2026, 9, 30), "2025-07.5"),
        (2025, date(2026, 10, 1), "2026-10.7"),
        (2023, date(2023, 12, 27), "2024-01.5"),
    ],
)
def test_since_the_law_of_2026_a_dossier_goes_by_the_day_it_was_received(packs, year, received, pack_id):
    assert packs.select_rulebook_for_case(CommendationKind.MERIT, year, received).pack_id == pack_id


def test_a_year_before_the_first_pack_is_refused(packs):
    with pytest.raises(RulesMissing) as refusal:
        packs.select_rulebook_for_year(2015)
    assert refusal.value.facts["date"] == "2016-01-01"


def test_the_flag_is_for_one_top_scorer_and_four_fifths_of_the_council(rulebook):
    flag = rulebook.award(FLAG)
    assert flag.candidates is CandidateRule.TOP_SCORER
    assert flag.bloc_ballot.quota == 1
    assert flag.council_ballot.threshold == Ratio(4, 5)
    assert flag.council_ballot.threshold.least_of(15) == 12
    assert not flag.council_ballot.citation.confirmed


def test_a_vote_carries_its_awards_without_their_grounds(rulebook):
    reduced = rulebook.to_vote_on([FLAG])
    assert [award.id for award in reduced.awards] == [FLAG]
    assert (reduced.awards[0].requirements, reduced.awards[0].grounds) == ((), ())
    assert reduced.award(FLAG).council_ballot == rulebook.award(FLAG).council_ballot
    assert rulebook.award(FLAG).grounds


def test_any_member_may_stand_for_the_certificate(rulebook):
    assert rulebook.award(CERTIFICATE).candidates is CandidateRule.ANY_MEMBER


def test_an_overlay_sets_only_what_it_names():
    plain = RulePacks.load(overlay="").select_rulebook_for_year(2023).award(CERTIFICATE)
    ours = RulePacks.load(overlay="bac-kan").select_rulebook_for_year(2023).award(CERTIFICATE)
    assert plain.bloc_ballot.quota is None
    assert ours.bloc_ballot.quota == 2
    assert ours.council_ballot.quorum == Ratio(4, 5)
    assert ours.bloc_ballot.threshold == plain.bloc_ballot.threshold


@pytest.mark.slow
def test_the_fingerprint_tells_rules_apart_and_ignores_layout(rule_files):
    pack = rule_files.home / "packs" / "2024-01" / "pack.toml"
    before = rule_files.load().select_rulebook_for_year(2023).pack_sha256
    pack.write_text("# another comment\n\n" + pack.read_text("utf-8"), "utf-8")
    assert rule_files.load().select_rulebook_for_year(2023).pack_sha256 == before
    pack.write_text(pack.read_text("utf-8").replace('value = "4/5"', 'value = "9/10"'), "utf-8")
    assert rule_files.load().select_rulebook_for_year(2023).pack_sha256 != before
    assert len(before) == 64


def test_the_same_pack_gives_the_same_rulebook_but_for_the_reason(packs):
    first = packs.select_rulebook_for_year(2023)
    second = packs.select_rulebook_for_year(2024)
    assert replace(first, chosen_because="") == replace(second, chosen_because="")


def test_the_calendar_knows_tet_and_swapped_saturdays(rulebook):
    assert not is_working_day(date(2024, 2, 9), rulebook)
    assert is_working_day(date(2024, 5, 4), rulebook)
    assert not is_working_day(date(2024, 5, 11), rulebook)


def test_five_working_days_across_tet_2024_end_after_it(rulebook):
    received = datetime(2024, 2, 6, 9, tzinfo=HANOI)
    due = deadline_in_working_days(received, day_count=5, rulebook=rulebook)
    assert due == datetime(2024, 2, 20, 10, tzinfo=UTC)


def test_a_tie_for_the_flag_is_voted_on_again(packs):
    """Those on the paper share the best score, so that no score could part them."""
    rule = packs.select_rulebook_for_year(2026).award(FLAG).bloc_ballot
    assert (rule.quota, rule.second_ballots) == (1, 1)

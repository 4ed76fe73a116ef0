"""Every provision of every pack can be described, and packs are compared by their content."""

from dataclasses import replace

import pytest

from suyton.adapters.rules import RulePacks
from suyton.domain.errors import Unknown
from suyton.domain.rules.pack_display import Stated, get_edition, list_edition_differences
from suyton.wording import LANGUAGES, Wording
from tests.environments.province import load_rule_packs

PACKS = load_rule_packs()
EDITIONS = PACKS.list_editions()
ELSEWHERE = RulePacks.load(overlay="son-ha").list_editions()
"""Those of the province that overrides what can be overridden."""
OLD = EDITIONS[0]
WORDING = Wording.load()
CALLED_OTHERWISE = {"route", "prize", "ground", "requirement", "base_wage", "unconfirmed_cut_off"}
"""Groups whose rows are named by kind, subject or ground, not by the last word of their path."""


@pytest.mark.parametrize("language", LANGUAGES)
@pytest.mark.parametrize("edition", [*EDITIONS, *ELSEWHERE], ids=lambda edition: edition.id)
def test_each_provision_is_described_with_its_own_facts_and_has_a_name(edition, language):
    for provision in edition.provisions:
        assert "{" not in WORDING.format_message(language, f"provision.{provision.code}", **dict(provision.facts)), (
            provision
        )
        if provision.provision_topic not in CALLED_OTHERWISE and not provision.path.startswith("money."):
            assert WORDING.has_message(language, f"rule_name.{provision.key}"), provision.path


@pytest.mark.parametrize("edition", EDITIONS, ids=lambda edition: edition.id)
def test_an_edition_is_the_one_that_judges_cases(edition):
    rulebook = next(pack for pack in PACKS.packs() if pack.pack_id == edition.id)
    assert rulebook.pack_sha256 == edition.sha256
    assert tuple(award.id for award in rulebook.awards) == edition.award_ids


@pytest.mark.parametrize("edition", EDITIONS, ids=lambda edition: edition.id)
def test_an_award_is_shown_with_what_holds_by_default_and_nothing_twice(edition):
    for award_id in edition.award_ids:
        paths = [provision.path_without_prefix for provision in edition.list_award_provisions(award_id)]
        assert len(paths) == len(set(paths))
        assert {"decided_by", "dossier", "council_ballot.threshold", "bloc_ballot.quorum"} <= set(paths)


def test_an_edition_or_award_that_is_not_there_is_unknown():
    with pytest.raises(Unknown):
        get_edition(EDITIONS, "1999-01")
    with pytest.raises(Unknown):
        OLD.list_award_provisions("none")


def test_packs_differ_by_content_and_not_by_source():
    borrowed = tuple(replace(provision, its_own=False, note="moved") for provision in OLD.provisions)
    assert list_edition_differences(OLD, replace(OLD, provisions=borrowed)) == ()
    first = OLD.provisions[0]
    other = replace(first, facts=(("value", "99"),))
    changed = replace(OLD, provisions=(other, *OLD.provisions[1:]))
    (difference,) = list_edition_differences(OLD, changed)
    assert (difference.path, difference.before, difference.after) == (first.path, first, other)


def test_a_provision_of_only_one_pack_is_compared_with_nothing():
    fewer = replace(OLD, provisions=OLD.provisions[1:])
    (gone,) = list_edition_differences(OLD, fewer)
    (come,) = list_edition_differences(fewer, OLD)
    assert (gone.after, come.before) == (None, None)
    assert isinstance(gone.before, Stated)


def test_a_check_names_its_text_and_says_whether_that_was_amended_since():
    def describe(pack, path):
        edition, _ = RulePacks.load().read("", pack)
        (provision,) = (candidate for candidate in edition.provisions if candidate.path == f"award.{path}")
        return provision.checked_against, provision.is_text_amended

    law = "Luật 06/2022/QH15"
    assert describe("2025-07", "provincial_emulation_flag.decided_by") == (law, False)
    assert describe("2026-10", "provincial_emulation_flag.decided_by") == (law, True)
    assert describe("2025-07", "grassroots_emulation_fighter.ground.excellent_year") == (law, False)
    assert describe("2026-10", "grassroots_emulation_fighter.ground.excellent_year") == ("", False)

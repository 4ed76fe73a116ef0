"""A province's stored rules apply to new cases in every process; older cases keep their rules."""

from dataclasses import replace

import pytest

from suyton.__main__ import run
from suyton.adapters.persistence.database import Database
from suyton.adapters.rules.archived_rulebooks import ArchivedRulebooks, archive_rulebooks
from suyton.domain.errors import RulesMissing, StaleRevision
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.state import Nomination
from suyton.domain.rules.award_rules import Ratio
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.units.province_rule_requests import TakeBackRule
from tests.adapters.persistence.decisions.bound_certificates import ADMINISTRATOR
from tests.adapters.persistence.organisation.own_rules import EXTRA_HOLIDAY, PROVINCE, QUORUM, set_by
from tests.adapters.persistence.samples import store_nomination
from tests.environments.province import load_rule_packs
from tests.factories.blanks import MERIT, pack_of


def get_quorum(rulebook: Rulebook) -> Ratio:
    return rulebook.award(MERIT).council_ballot.quorum


def open_case_now(database: Database, rulebooks: ArchivedRulebooks, unit: str) -> Nomination:
    """A case that is opened now."""
    rulebook = rulebooks.in_force(PROVINCE.id).select_rulebook_for_year(2025)
    return store_nomination(database, NominationStage.IN_BLOC, unit, **pack_of(rulebook))


@pytest.fixture
def rulebooks(database: Database) -> ArchivedRulebooks:
    return archive_rulebooks(load_rule_packs(), database.rulebooks)


@pytest.mark.slow
def test_the_next_case_goes_by_a_new_rule_in_every_process_and_an_older_one_does_not(database, rulebooks):
    elsewhere = archive_rulebooks(load_rule_packs(), database.rulebooks)
    older = open_case_now(database, elsewhere, "so-y-te")
    set_by(database, QUORUM, "k1")
    newer = open_case_now(database, elsewhere, "so-tu-phap")
    for process in (rulebooks, elsewhere, archive_rulebooks(load_rule_packs(), database.rulebooks)):
        assert [get_quorum(process.of(case)) for case in (older, newer)] == [Ratio(4, 5), Ratio(3, 4)]
    assert get_quorum(rulebooks.in_force("cao-bang").packs()[-1]) == Ratio(4, 5), "its neighbour's own"


@pytest.mark.slow
def test_every_edition_can_be_read_when_others_have_followed(database, rulebooks):
    set_by(database, QUORUM, "k1")
    first = open_case_now(database, rulebooks, "so-y-te")
    set_by(database, TakeBackRule(ADMINISTRATOR, QUORUM.rule), "k2")
    edition, rulebook = rulebooks.read(PROVINCE.id, first.pack_id)
    assert (edition.id, edition.sha256, get_quorum(rulebook)) == (first.pack_id, first.pack_sha256, Ratio(3, 4))
    assert rulebooks.in_force(PROVINCE.id).list_editions() == load_rule_packs().list_editions()
    with pytest.raises(RulesMissing):
        rulebooks.of(replace(first, pack_sha256="00" * 32))


def test_a_day_off_counts_for_what_is_opened_next_without_another_edition(database, rulebooks):
    before = rulebooks.in_force(PROVINCE.id).packs()[-1]
    set_by(database, EXTRA_HOLIDAY, "k1")
    after = rulebooks.in_force(PROVINCE.id).packs()[-1]
    assert {*after.days_off} - {*before.days_off} == {EXTRA_HOLIDAY.day}
    assert after.pack_id == before.pack_id


def test_two_administrators_at_once_lose_nothing(database):
    seen = database.rulebooks.get_province_rules(PROVINCE.id)
    set_by(database, QUORUM, "k1", seen)
    set_by(database, QUORUM, "k1", seen)  # sent twice
    with pytest.raises(StaleRevision):
        set_by(database, EXTRA_HOLIDAY, "k2", seen)
    set_by(database, EXTRA_HOLIDAY, "k2")
    own = database.rulebooks.get_province_rules(PROVINCE.id)
    assert (own.edition, len(own.rules), len(own.days)) == (2, 1, 1)


def test_the_command_prints_the_rules_from_the_database(database, database_url, monkeypatch, capsys):
    database.organisation.save_province(PROVINCE)
    set_by(database, QUORUM, "k1")
    monkeypatch.setenv("SUYTON_DATABASE_URL", database_url)
    assert run(["rules", "diff", "2026-10", "2026-10", "--province", PROVINCE.id]) == 0
    output = capsys.readouterr().out
    assert "ít nhất 3/4" in output  # at least 3/4
    assert QUORUM.source in output

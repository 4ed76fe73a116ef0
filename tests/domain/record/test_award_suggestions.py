"""Which awards are suggested for a record, by the demonstration's rules for 2024."""

from dataclasses import replace
from datetime import date

from suyton.domain.record.award_suggestions import list_missing_facts, suggest_awards, suits_nominee
from suyton.domain.record.record import Claim, Discipline, Honour
from suyton.domain.rules.award_rules import CommendationKind, UnitKind
from tests.domain.eligibility_cases import build_record
from tests.domain.record.real_awards import CERTIFICATE, FIGHTER, GRASSROOTS, RULES, TWICE


def suggest(given, kind=CommendationKind.MERIT, rules=RULES):
    claims = [(Claim(award.id, 2024, kind, on=date(2024, 12, 1)), rules) for award in rules.awards if award.ways(kind)]
    return {fit.claim.award_id: fit for fit in suggest_awards(given, claims)}


def test_an_empty_record_gets_awards_that_need_no_past():
    assert list(suggest(build_record()))[:4] == [CERTIFICATE, "letter_of_praise", GRASSROOTS, "advanced_worker"]
    assert list_missing_facts(suggest(build_record())[GRASSROOTS].open_findings) == [("rating:2024",)]
    assert next(iter(suggest(build_record(), CommendationKind.SUDDEN))) == CERTIFICATE


def test_the_award_that_past_years_lead_to_comes_first_with_what_it_lacks():
    best = next(iter(suggest(replace(build_record(), honours=TWICE)).values()))
    assert best.claim.award_id == FIGHTER
    assert list_missing_facts(best.open_findings) == [
        (f"honour:{GRASSROOTS}:2024",),
        ("initiative:provincial", "initiative:national"),
    ]


def test_an_award_that_is_held_or_ruled_out_is_not_suggested():
    assert GRASSROOTS not in suggest(replace(build_record(), honours=(Honour(GRASSROOTS, 2024),)))
    assert not suggest(replace(build_record(), disciplines=(Discipline("warning", date(2024, 1, 1)),)))


def test_an_award_is_suggested_by_its_rules_whatever_its_id():
    own = replace(RULES.award(CERTIFICATE), id="own_star", grounds=(), is_own=True)
    assert next(iter(suggest(build_record(), rules=replace(RULES, awards=(*RULES.awards, own))))) == "own_star"


def test_a_movement_is_the_ground_only_if_it_was_asked_for():
    assert suggest(build_record())[CERTIFICATE].claim.ground_id == "person_achievements"
    assert suggest(build_record(), CommendationKind.MOVEMENT)[CERTIFICATE].claim.ground_id == "person_movement"


def test_no_award_is_cut_off_and_those_that_need_a_past_are_remote():
    fits = suggest(build_record())
    assert (fits[CERTIFICATE].is_unlikely, fits[FIGHTER].is_unlikely) == (False, True)


def test_a_hamlets_title_suits_only_a_nominee_within_a_commune():
    hamlet = RULES.award("cultural_village")
    assert suits_nominee(hamlet, UnitKind.COMMUNE, is_within_unit=True)
    assert not suits_nominee(hamlet, UnitKind.COMMUNE, is_within_unit=False)
    assert not suits_nominee(hamlet, UnitKind.DEPARTMENT, is_within_unit=True)
    assert suits_nominee(RULES.award(CERTIFICATE), UnitKind.DEPARTMENT, is_within_unit=False)

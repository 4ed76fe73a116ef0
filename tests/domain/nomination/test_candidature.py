"""Whom a unit may put forward, and on which ground."""

from contextlib import nullcontext
from dataclasses import replace
from datetime import date

import pytest

from suyton.adapters.rules import RulePacks
from suyton.domain import errors
from suyton.domain.nomination.candidature import (
    Achievement,
    Candidature,
    check_candidature_dates,
    fill_in_only_allowed_kinds,
    match_or_create_achievement_id,
    validate_candidature_get_route,
)
from suyton.domain.rules.award_rules import CommendationKind, Station, SubjectKind

PACKS = RulePacks.load()
MERIT_RULE = PACKS.select_rulebook_for_year(2024).award("provincial_certificate_of_merit")
PERSON = Candidature(
    "so-y-te",
    MERIT_RULE.id,
    2024,
    subject_kind=SubjectKind.INDIVIDUAL,
    subject_id="nguyen-van-a",
    subject_name="Nguyễn Văn A",
    ground_id="person_contribution",
)


def test_a_ground_for_people_honours_a_person_and_no_collective():
    assert validate_candidature_get_route(PERSON, MERIT_RULE)
    collective = replace(PERSON, subject_kind=SubjectKind.COLLECTIVE)
    with pytest.raises(errors.GroundForOthers) as refusal:
        validate_candidature_get_route(collective, MERIT_RULE)
    assert refusal.value.facts["subjects"] == "individual"


def test_a_ground_for_the_year_does_not_serve_a_sudden_achievement():
    with pytest.raises(errors.GroundForOthers):
        validate_candidature_get_route(replace(PERSON, kind=CommendationKind.SUDDEN), MERIT_RULE)
    with pytest.raises(errors.GroundUnknown):
        validate_candidature_get_route(replace(PERSON, ground_id="because"), MERIT_RULE)


@pytest.mark.parametrize("kind", [SubjectKind.COLLECTIVE, SubjectKind.ENTERPRISE])
def test_a_record_without_a_name_is_not_taken_for_the_units_own(kind):
    """Else the round would list the unit where a person was meant."""
    typed = Candidature("so-y-te", MERIT_RULE.id, 2024, subject_kind=kind, subject_id="nguyen-van-a")
    with pytest.raises(errors.SubjectNameless):
        validate_candidature_get_route(typed, MERIT_RULE)
    with pytest.raises(errors.SubjectNameless):
        validate_candidature_get_route(replace(PERSON, subject_name=""), MERIT_RULE)


PART = replace(PERSON, subject_kind=SubjectKind.COLLECTIVE, subject_id="phong-a", ground_id="")
HOUSEHOLD = replace(PART, subject_kind=SubjectKind.HOUSEHOLD)


@pytest.mark.parametrize("within", [PERSON, PART, HOUSEHOLD], ids=["person", "part", "household"])
def test_a_bloc_ranks_its_units_and_nobody_within_them(within):
    """A person's year of merit never has to win a ballot against whole departments."""
    assert validate_candidature_get_route(within, MERIT_RULE)[0] is Station.APPRAISAL
    with pytest.raises(errors.NoRoundNeeded):
        validate_candidature_get_route(replace(within, round_id="2024.vhxh"), MERIT_RULE)
    unit = Candidature("so-y-te", MERIT_RULE.id, 2024, round_id="2024.vhxh")
    assert validate_candidature_get_route(unit, MERIT_RULE)[0] is Station.BLOC
    with pytest.raises(errors.RoundNeeded):
        validate_candidature_get_route(replace(unit, round_id=""), MERIT_RULE)


def test_the_flag_is_refused_to_a_part_of_a_unit():
    flag = PACKS.select_rulebook_for_year(2024).award("provincial_emulation_flag")
    with pytest.raises(errors.AwardOnlyForBlocUnits):
        validate_candidature_get_route(replace(PART, award_id=flag.id), flag)


def test_nobody_is_put_forward_for_whom_the_award_has_no_ground():
    """A household could be sent in as one abroad, and no appraisal could ever have passed it."""
    with pytest.raises(errors.SubjectNotAllowed) as refusal:
        validate_candidature_get_route(replace(HOUSEHOLD, kind=CommendationKind.EXTERNAL), MERIT_RULE)
    assert "household" not in refusal.value.facts["allowed"]


def test_a_known_achievement_keeps_its_id_however_its_name_is_typed():
    """However it is typed, because two codes would let one achievement be rewarded twice."""
    known = (Achievement("lu-2024", "Chống lũ tháng 9"), Achievement("bao-so-3", name=""))
    typed = match_or_create_achievement_id(replace(PERSON, achievement_name=" chống  LŨ tháng 9"), known)
    chosen = match_or_create_achievement_id(replace(PERSON, achievement_id="lu-2024"), known)
    assert (typed.achievement_id, chosen.achievement_id) == ("lu-2024", "lu-2024")
    assert chosen.achievement_name == "Chống lũ tháng 9"  # fighting September's flood
    new = match_or_create_achievement_id(replace(PERSON, achievement_name="Cứu người"), known)
    assert (new.achievement_id, new.achievement_name) == ("cuu-nguoi", "Cứu người")  # saving a life
    with pytest.raises(errors.AchievementUnknown) as refusal:
        match_or_create_achievement_id(replace(PERSON, achievement_id="lu-2025"), known)
    assert refusal.value.facts["known"] == "Chống lũ tháng 9; bao-so-3"  # fighting September's flood
    with pytest.raises(errors.NoAchievementYet):
        match_or_create_achievement_id(replace(PERSON, achievement_id="lu-2025"), known_achievements=())


# In English: saving a life in the flood; the same deed, misspelt
@pytest.mark.parametrize(("is_movement", "printed"), [(False, "Cứu người trong lũ"), (True, "Cứu nguời trong lủ")])
def test_a_deed_is_spelled_as_typed_last_and_a_movement_as_entered(is_movement, printed):
    known = [Achievement("cuu-nguoi-trong-lu", "Cứu nguời trong lủ", is_movement=is_movement)]
    typed = replace(PERSON, achievement_name="Cứu  người trong lũ ")
    assert match_or_create_achievement_id(typed, known).achievement_name == printed


def test_a_sudden_achievement_has_a_name():
    """What has none could be rewarded again and again."""
    sudden = replace(PERSON, kind=CommendationKind.SUDDEN, ground_id="person_sudden")
    with pytest.raises(errors.AchievementNameless):
        validate_candidature_get_route(sudden, MERIT_RULE)
    assert validate_candidature_get_route(replace(sudden, achievement_id="cuu-nguoi"), MERIT_RULE)


@pytest.mark.parametrize("said", ["achieved_from", "achieved_to"])
def test_a_deed_of_one_day_lasts_one_day(said):
    day = date(2024, 12, 20)
    deed = replace(PERSON, kind=CommendationKind.SUDDEN)
    assert replace(deed, **{said: day}).achievement_period == (day, day)
    assert replace(deed, achieved_from=day, achieved_to=date(2024, 12, 22)).achievement_period[1].day == 22
    year = (date(2024, 1, 1), date(2024, 12, 31))
    assert deed.achievement_period == PERSON.achievement_period == year


@pytest.mark.parametrize(
    ("award_id", "kind", "subject"),
    [
        ("commemorative_medal", CommendationKind.LONG_SERVICE, SubjectKind.INDIVIDUAL),
        ("cultural_family", CommendationKind.MERIT, SubjectKind.HOUSEHOLD),
        ("provincial_certificate_of_merit", CommendationKind.MERIT, SubjectKind.COLLECTIVE),
    ],
)
def test_omitted_fields_are_filled_in_where_the_award_leaves_no_choice(award_id, kind, subject):
    rule = PACKS.select_rulebook_for_year(2026).award(award_id)
    minimal = Candidature("so-y-te", award_id, 2026)
    usual = fill_in_only_allowed_kinds(minimal, rule, {"kind", "subject_kind"})
    assert (usual.kind, usual.subject_kind) == (kind, subject)
    assert fill_in_only_allowed_kinds(minimal, rule, omitted_fields=()) == minimal


@pytest.mark.parametrize(
    ("kind", "first", "last", "is_ahead"),
    [
        ("sudden", date(2024, 12, 30), date(2024, 12, 31), True),
        ("sudden", date(2024, 12, 20), date(2024, 12, 27), True),
        ("sudden", None, date(2024, 12, 27), True),
        ("sudden", date(2024, 12, 26), None, False),
        ("sudden", None, None, False),
        ("merit", date(2024, 1, 1), date(2024, 12, 31), False),
        ("merit", date(2024, 12, 27), None, True),
        ("merit", date(2024, 1, 1), date(2025, 12, 31), True),
        ("movement", date(2021, 1, 1), date(2030, 12, 31), False),
        ("movement", date(2025, 1, 1), date(2030, 12, 31), True),
    ],
)
def test_an_achievement_in_the_future_is_refused(kind, first, last, is_ahead):
    candidature = replace(PERSON, kind=CommendationKind(kind), achieved_from=first, achieved_to=last)
    refusal = pytest.raises(errors.DomainError, match="achievement_ahead")
    with refusal if is_ahead else nullcontext():
        check_candidature_dates(candidature, date(2024, 12, 26))

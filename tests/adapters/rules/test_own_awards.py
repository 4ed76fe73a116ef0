"""A province's own awards, from its file or its page, and their conditions."""

from dataclasses import replace
from datetime import date, timedelta

import pytest

from suyton.adapters.toml_reader import DataFileFault
from suyton.domain import errors
from suyton.domain.award_check.duplicate_awards import Progress, Repeat, Repeated
from suyton.domain.consistency.duplicate_awards_and_prizes import verify_awarded_once
from suyton.domain.decision.issuing.prizes import calculate_prize
from suyton.domain.nomination.nominee_details import Particulars
from suyton.domain.record.eligibility import judge_eligibility
from suyton.domain.record.record import Attestation, Claim, Discipline, Honour, SubjectRecord
from suyton.domain.rules.award_rules import CommendationKind, SubjectKind
from suyton.domain.rules.province_rules import OwnRule, OwnRules
from tests.adapters.rules.own_awards import CITED, CITIZEN, SOURCE, load_file
from tests.domain import cases
from tests.environments.province import load_rule_packs

TODAY = date(2026, 12, 1)
PERSON = SubjectKind.INDIVIDUAL
FILE = f"""
overlay = {{ id = "own", province_id = "own" }}
[award.commemorative_medal]
given_name = {{ value = "Kỷ niệm chương “Vì Sơn Hà”", {CITED} }}
[award.citizen]
name_vi = "Công dân ưu tú"
name_en = "Outstanding citizen"
category = "emulation_title"
created_by = {{ {CITED} }}
subjects = {{ value = ["individual"], {CITED} }}
decided_by = {{ value = "chairman", {CITED} }}
dossier = {{ value = ["submission_letter"], {CITED} }}
route.merit = {{ stations = ["appraisal", "council", "decision"], {CITED} }}
requirement.once = {{ measure = "never_held", {CITED} }}
prize.individual = {{ vnd = 5000000, {CITED} }}
"""


def apply(own):
    return load_rule_packs().proposed("", own, TODAY).packs()[-1]


@pytest.fixture(scope="module")
def rulebook():
    return apply(OwnRules().with_award(CITIZEN))


def test_a_file_adds_an_award_to_every_pack_and_names_the_medal(tmp_path):
    packs = load_file(tmp_path, FILE).packs()
    assert all(pack.award("citizen").is_own for pack in packs)
    assert calculate_prize(packs[-1].award("citizen"), PERSON, packs[-1], TODAY) == 5_000_000
    assert packs[-1].award("commemorative_medal").name_en == "Kỷ niệm chương “Vì Sơn Hà”"  # a commemorative medal


@pytest.mark.parametrize(
    ("old", "new", "key"),
    [
        ("award.citizen]", "award.advanced_worker]", "award.advanced_worker.name_vi"),
        ("award.citizen]", 'award."a.b"]', "award.a.b"),
        ("award.commemorative_medal]", "award.advanced_worker]", "award.advanced_worker.given_name"),
        ('given_name = { value = "Kỷ niệm chương “Vì Sơn Hà”"', "retired = { value = true", "medal.retired"),
        ('"chairman"', '"president"', "award.citizen.decided_by"),
    ],
)
def test_a_file_cannot_change_what_the_state_decides(tmp_path, old, new, key):
    with pytest.raises(DataFileFault) as fault:
        load_file(tmp_path, FILE.replace(old, new))
    assert fault.value.key.endswith(key)


def test_a_fixed_sum_is_neither_rounded_nor_tied_to_a_wage(rulebook):
    assert calculate_prize(rulebook.award(CITIZEN.id), PERSON, replace(rulebook, base_wages=()), TODAY) == 20_000_500


@pytest.mark.parametrize(
    "wrong",
    [
        {"name_vi": "x" * 121},
        {"subjects": ()},
        {"kinds": ("yearly",)},
        {"begins_in_bloc": True},
        {"conditions": ("rating",)},
        {"conditions": ("foreigner",), "subjects": ("individual", "collective")},
        {"dossier": ("selfie",)},
        {"prize_multiple": "0,0"},
        {"prize_vnd": "1.5"},
        {"prize_vnd": "5000000", "prize_multiple": "2"},
    ],
)
def test_a_wrong_award_is_refused_by_its_field(wrong):
    with pytest.raises(errors.OwnAwardInvalid) as refusal:
        apply(OwnRules().with_award(replace(CITIZEN, **wrong)))
    assert refusal.value.concerns == (next(iter(wrong)),)


def test_an_own_award_takes_every_rule_until_its_form_sets_that_again():
    own = OwnRules().with_award(replace(CITIZEN, prize_vnd="", prize_multiple="1,5"))
    for rule, value in (("council_ballot.threshold", "9/10"), ("opinions", "Tỉnh ủy"), ("prize.individual", "2")):
        own = own.with_override(OwnRule(rule, CITIZEN.id, (value,), SOURCE))
    award = apply(own.with_award(CITIZEN)).award(CITIZEN.id)
    assert str(award.council_ballot.threshold) == "9/10"
    assert award.route(CommendationKind.MERIT) == ("appraisal", "council", "opinions", "decision")
    assert award.prizes[0].vnd == 20_000_500


CLEAN = (Attestation(2026, "never_disciplined"),)


@pytest.mark.parametrize(
    ("record", "claim", "code"),
    [
        ({}, {}, ""),
        ({"honours": (Honour(CITIZEN.id, 1999, cancelled=True),)}, {}, ""),
        ({"honours": (Honour(CITIZEN.id, 1999, CommendationKind.SUDDEN),)}, {}, "never_held.not_eligible"),
        ({}, {"open_cases": 1}, "never_held.cannot_tell"),
        ({}, {"passed_cases": 1}, "never_held.passed"),
        ({}, {"is_posthumous": True}, "not_posthumous.not_eligible"),
        ({}, {"is_foreigner": False}, "foreigner.not_eligible"),
        ({"attestations": ()}, {}, "never_disciplined.cannot_tell"),
        (
            {"disciplines": (Discipline("reprimand", date(1990, 1, 1), date(1991, 1, 1)),)},
            {},
            "never_disciplined.not_eligible",
        ),
    ],
)
def test_each_condition_is_judged_over_a_whole_life(rulebook, record, claim, code):
    subject = SubjectRecord("p", PERSON, "P", "u", **{"attestations": CLEAN} | record)
    verdict = judge_eligibility(subject, Claim(CITIZEN.id, 2026, **{"is_foreigner": True} | claim), rulebook)
    assert [finding.code for finding in verdict.findings if finding.answer != "eligible"] == [code] * bool(code)


@pytest.mark.parametrize(
    ("particulars", "refusal"),
    [
        (Particulars(), errors.AwardForForeigners),
        (Particulars(nationality="VIỆT NAM"), errors.AwardForForeigners),
        (Particulars(nationality="Nhật Bản", is_posthumous=True), errors.AwardNotPosthumous),
    ],
)
def test_a_proposal_that_no_evidence_can_mend_is_refused_at_once(rulebook, particulars, refusal):
    with pytest.raises(refusal):
        particulars.check(PERSON, rulebook.award(CITIZEN.id))


def test_a_second_grant_of_a_once_only_award_is_a_violation_of_the_later_case():
    case = cases.build_nomination()
    repeats = [Repeat(Repeated.AWARD, Progress.GRANTED, "b")]
    day = timedelta(days=1)
    assert not list(verify_awarded_once(case, repeats, {"b": case.stage_since + day}))
    assert [violation.invariant for violation in verify_awarded_once(case, repeats, {"b": case.stage_since - day})] == [
        "once_only"
    ]

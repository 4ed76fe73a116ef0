"""Every finding, and every change that it requires, has a text in both languages.

The award is an invented badge, claimed for 2024. A test builds the badge's conditions and a subject's record, and
`judge_claim` answers eligible, not eligible, or cannot tell.
"""

import re
import string

import pytest
from hypothesis import given

from suyton.domain.record.eligibility import parse_needed_fact_code
from suyton.domain.record.record import Answer, RatingLevel
from suyton.domain.rules.award_rules import CommendationKind, GeneralRuleId, Measure, SubjectKind
from suyton.wording import LANGUAGES, Wording
from tests.domain.eligibility_cases import UNFIXABLE_FINDING_CODES, judge_claim
from tests.domain.record.strategies import BADGE_RULE, claims, records

WORDING = Wording.load()
UNFILLED = re.compile(r"\{[a-z_]+\}")


@pytest.mark.slow
@given(records, claims)
def test_each_finding_is_worded_with_its_own_facts(record, claim):
    for finding in judge_claim(BADGE_RULE, record, claim).findings:
        for language in LANGUAGES:
            sentence = WORDING.format_message(language, f"finding.{finding.code}", **dict(finding.facts))
            assert not UNFILLED.search(sentence), sentence
            for needed_change in finding.would_change:
                head, facts = parse_needed_fact_code(needed_change)
                assert not UNFILLED.search(WORDING.format_message(language, f"change.{head}", **facts)), needed_change


@pytest.mark.parametrize("language", LANGUAGES)
def test_each_code_that_the_eligibility_check_can_give_has_a_sentence(language):
    codes = {f"{measure}.{answer}" for measure in Measure for answer in Answer}
    codes |= {f"{rule}.eligible" for rule in GeneralRuleId} | set(UNFIXABLE_FINDING_CODES)
    codes |= {"subject.eligible", "ground.eligible", "one_reward.unnamed", "one_reward.others"}
    codes |= {"one_reward_a_year.others", "discipline_period.cannot_tell", "attested.held"}
    codes |= {"years_once.cannot_tell", "years_once.not_eligible", "year.just_begun"}
    codes |= {f"{rule}.not_eligible" for rule in ("hold", "discipline_period", "one_reward", "one_reward_a_year")}
    codes |= {f"{rule}.left_out" for rule in ("initiative_once", "no_sudden_toward_merit")}
    codes |= {f"repeat.{what}_{state}" for what in ("achievement", "year", "award") for state in ("granted", "pending")}
    codes |= {"repeat.decision", "repeat.prize", "repeat.prize_unpaid", "repeat.annual", "repeat.similar"}
    codes |= {
        f"namesake.{what}_{state}" for what in ("achievement", "year", "award") for state in ("granted", "pending")
    }
    codes |= {"namesake.similar", "namesake.disciplined", "namesake.corrected_name", "repeat.prize_printed"}
    codes |= {"hold.other_case", "hold.fault", "hold.recorded", "hold.declared", "hold.ended"}
    codes |= {"repeat.prize_kept", "repeat.cancelled", "repeat.unnamed", "namesake.cancelled"}
    codes |= {"repeat.refused", "repeat.similar_award", "namesake.unnamed"}
    codes |= {"discipline_period.lasting", "discipline_period.declared"}
    codes |= {"record.partly_hidden", "one_reward.namesake", "discipline_period.not_judged", "opinion.negative"}
    codes = (codes | {"never_held.passed", "never_held.namesake", "record.hidden"}) - {"not_posthumous.cannot_tell"}
    written = {key for key in WORDING.sentences[language] if key.startswith("finding.")}
    assert written == {f"finding.{code}" for code in codes}


@pytest.mark.parametrize("language", LANGUAGES)
def test_each_value_of_a_closed_list_has_a_name(language):
    for vocabulary, values in (
        ("answer", Answer),
        ("subject_kind", SubjectKind),
        ("commendation_kind", CommendationKind),
        ("rating_level", RatingLevel),
    ):
        for value in values:
            assert WORDING.has_message(language, f"{vocabulary}.{value}")


@pytest.mark.parametrize("language", LANGUAGES)
def test_each_vocabulary_in_a_finding_is_one_that_exists(language):
    keys = {key.rpartition(".")[0] for key in WORDING.sentences[language]}
    # Awards are named by the packs, attestations by what the packs ask for.
    known = keys | {"award", "attestation", "day", "amount", ""}
    for key, sentence in WORDING.sentences[language].items():
        if key.startswith(("finding.", "change.")):
            used = {spec for _, _, spec, _ in string.Formatter().parse(sentence) if spec}
            assert used <= known, key


def test_a_change_is_taken_apart_into_what_and_year():
    assert parse_needed_fact_code("honour:title:2023") == ("honour", {"what": "title", "year": "2023"})
    assert parse_needed_fact_code("rating:2023") == ("rating", {"year": "2023"})
    assert parse_needed_fact_code("movement_years") == ("movement_years", {})

"""Both languages have the same texts, and everything that needs a text has one."""

import re
import string
import unicodedata
from collections import Counter
from collections.abc import Iterable
from datetime import datetime
from pathlib import Path

import pytest

from suyton.domain.ballot.ballot import BallotStage, Choice, LineResult
from suyton.domain.event import EVENT_TYPES
from suyton.domain.invariants import Invariant
from suyton.domain.roles_and_permissions import Role
from suyton.domain.rules.award_rules import Condition, Measure
from suyton.domain.rules.rulebook import AwardRule
from suyton.domain.working_days import HANOI
from suyton.wording import LANGUAGES, Language, Wording
from suyton.wording.locale_formats import format_time_with_weekday
from suyton.wording.wording import read_message_files
from tests.domain.case_types import CASE_TYPES
from tests.wording.awards import ALL_AWARD_RULES

ROOT = Path(__file__).parent.parent.parent
WORDING = Wording.load()

STAGES = (BallotStage, *(noun.stages for noun in CASE_TYPES.values()))
ACTS = tuple(noun.acts for noun in CASE_TYPES.values())
both_languages = pytest.mark.parametrize("language", LANGUAGES)


def placeholders(sentence: str) -> set[tuple[str, str]]:
    """Return the placeholders and their formats, ignoring plurals and digit grouping."""
    fields = ((name, spec or "") for _, name, spec, _ in string.Formatter().parse(sentence) if name)
    return {(name, "" if "|" in spec or spec == "number" else spec) for name, spec in fields}


def find_missing_keys(language: Language, keys: set[str]) -> set[str]:
    return {key for key in keys if not WORDING.has_message(language, key)}


def test_both_languages_have_the_same_keys():
    assert set(WORDING.sentences["vi"]) == set(WORDING.sentences["en"])


@both_languages
def test_no_key_stands_in_two_files(language):
    """The later file would win, and its sentence would be used for both things."""
    times = Counter(key for key, _ in read_message_files(language))
    assert [key for key in times if times[key] > 1] == []


def test_both_languages_take_the_same_facts_in_the_same_form():
    vietnamese = WORDING.sentences["vi"]
    english = WORDING.sentences["en"]
    differing = {key for key in vietnamese if placeholders(vietnamese[key]) != placeholders(english[key])}
    assert differing == set()


def test_no_sentence_is_empty_and_every_character_is_composed():
    for sentences in WORDING.sentences.values():
        for key, sentence in sentences.items():
            assert sentence.strip(), key
            assert unicodedata.is_normalized("NFC", sentence), key


@both_languages
def test_every_stage_has_a_name_for_the_office_and_one_for_the_unit(language):
    codes = {stage.value for stages in STAGES for stage in stages}
    required = {f"stage.{reader}.{code}" for code in codes for reader in ("office", "unit")}
    assert find_missing_keys(language, required) == set()


@both_languages
def test_every_act_role_choice_and_result_has_a_name(language):
    required = {f"act.{act.value}" for acts in ACTS for act in acts} | {"act.cast"}
    required |= {f"invariant.{invariant.value}" for invariant in Invariant}
    required |= {f"role.{role.value}" for role in Role}
    required |= {f"choice.{choice.value}" for choice in Choice}
    required |= {f"result.{result.value}" for result in LineResult}
    required |= {f"post.{post}" for post in ("chair", "vice_chair", "member")}
    required |= {f"capacity.{capacity}" for capacity in ("chairman", "for_the_chairman")}
    assert find_missing_keys(language, required) == set()


@both_languages
def test_every_act_in_the_audit_log_has_a_name(language):
    tags = {kind for kinds in EVENT_TYPES.values() for kind in kinds}
    assert find_missing_keys(language, {f"tag.{tag}" for tag in tags}) == set()


def list_conditions(award: AwardRule) -> list[Condition]:
    """All that an award asks for, on every ground."""
    return [*award.requirements, *(condition for ground in award.grounds for condition in ground.conditions)]


@both_languages
def test_every_paper_that_a_pack_asks_for_has_a_name(language):
    kinds: set[str] = set()
    for award in ALL_AWARD_RULES:
        kinds |= {*award.dossier, *(kind for route in award.routes for kind in route.dossier)}
        kinds |= {kind for ground in award.grounds for kind in ground.evidence}
        kinds |= {kind for condition in list_conditions(award) for kind in condition.evidence}
    assert kinds
    assert find_missing_keys(language, {f"paper.{kind}" for kind in kinds}) == set()


@both_languages
def test_everything_that_a_pack_lets_attest_or_count_has_a_name(language):
    all_conditions = [condition for award in ALL_AWARD_RULES for condition in list_conditions(award)]
    named = {Measure.ATTESTED: "attestation", Measure.SHARE: "counted_share"}
    keys = {
        f"{named[condition.measure]}.{code}"
        for condition in all_conditions
        if condition.measure in named
        for code in condition.any_of
    }
    assert len(keys) > len(named)
    assert find_missing_keys(language, keys) == set()


def read_pages(code: Iterable[Path]) -> str:
    """The text of all templates, and of this code."""
    sources = [*(ROOT / "api" / "templates").rglob("*.html"), *code]
    return "\n".join(source.read_text() for source in sources)


def find_wording_keys(text: str) -> set[str]:
    keys = set(re.findall(r'"((?:page|fault)\.[a-z_.]+)"', text))
    return keys | {f"fault.{code}" for code in re.findall(r'FormError\(\s*"([a-z_]+)"', text)}


@both_languages
def test_every_key_that_pages_and_templates_use_exists(language):
    keys = find_wording_keys(read_pages((ROOT / "api" / "pages").rglob("*.py")))
    keys |= {f"noun.{case_type}" for case_type in ("nomination", "round", "ballot", "sitting", "decision")}
    assert len(keys) > 100
    assert find_missing_keys(language, keys) == set()


def test_no_page_sentence_lies_unused():
    folders = ("api", "suyton/imports", "suyton/services")
    text = read_pages(path for folder in folders for path in (ROOT / folder).rglob("*.py"))
    used = find_wording_keys(text) | {f"page.{page_name}.title" for page_name in re.findall(r'"([a-z]+)"', text)}
    written = {key for key in WORDING.sentences["vi"] if key.startswith(("page.", "fault."))}
    assert written - used == set()


def test_codes_in_facts_are_displayed_by_their_names():
    message = WORDING.format_message(
        "vi", "error.not_authorised", act="return_for_supplement", roles="bloc_leader, unit_officer"
    )
    assert "Trả lại để bổ sung" in message  # returned for changes
    assert "Khối trưởng, Cán bộ đơn vị" in message  # bloc leader, unit officer


def test_times_in_facts_are_displayed_in_vietnam_time():
    message = WORDING.format_message("en", "error.deadline_in_past", given="2023-12-27T17:30:00+00:00")
    assert "28 Dec 2023, 00:30" in message


def test_a_fact_that_is_not_given_shows_its_name_instead_of_failing():
    assert "{missing}" in WORDING.format_message("vi", "error.dossier_incomplete")


def test_an_unknown_code_is_shown_as_it_stands():
    assert "quite_new" in WORDING.format_message("vi", "error.dossier_incomplete", missing="quite_new")
    assert WORDING.get_label("vi", "paper", "quite_new") == "quite_new"


def test_further_terms_join_the_wording_without_changing_it():
    more = WORDING.copy_with_extra_terms({"vi": {"award.flag": "Cờ thi đua"}})
    assert "Cờ thi đua" in more.format_message("vi", "error.mixed_awards", awards="flag")  # emulation flag
    assert "flag" in WORDING.format_message("vi", "error.mixed_awards", awards="flag")


@pytest.mark.parametrize(
    ("name", "inside"),
    [
        ("Bà Nguyễn Thị Hà, Sở Y tế", "bà Nguyễn Thị Hà, Sở Y tế"),  # Ms
        ("Hộ gia đình ông Sơn", "hộ gia đình ông Sơn"),  # Mr Sơn's household
        ("Xã Phủ Thông", "xã Phủ Thông"),  # a commune
        ("Phường 1", "Phường 1"),  # Ward 1
        ("Sở Y tế", "Sở Y tế"),
    ],
)
def test_a_name_starts_in_lower_case_inside_a_sentence(name, inside):
    message = WORDING.format_message("vi", "named.nomination", name=name, award_id="", year=2026)
    assert f"cho {inside}, năm" in message  # year


# In English: Monday
@pytest.mark.parametrize(("day", "written"), [(27, "17:00 Chủ Nhật 27/12/2026"), (28, "17:00 thứ Hai 28/12/2026")])
def test_a_weekday_within_a_sentence_keeps_its_capital(day, written):
    assert format_time_with_weekday(datetime(2026, 12, day, 17, tzinfo=HANOI)) == written


@pytest.mark.parametrize(("before", "said"), [("38.0", "38"), ("None", "–")])
def test_points_in_a_refusal_have_a_decimal_comma(before, said):
    refusal = Wording.load().format_message("vi", "error.difference_unexplained", before=before, after="36.5")
    assert f"từ {said} thành 36,5" in refusal  # from; to 36.5


@pytest.mark.parametrize("language", LANGUAGES)
def test_no_notice_announces_a_reason_that_is_empty(language):
    for key, sentence in WORDING.sentences[language].items():
        if "{reason" in sentence and (match := re.fullmatch(r"(?:variant\.)?notice\.(\w+)\.?(\w*)", key)):
            text = WORDING.format_notice(language, match[1], {"variant": match[2], "reason": ""})
            assert text.endswith("."), text
            assert not re.search("Reason|Lý do", text), text


@pytest.mark.parametrize("language", LANGUAGES)
def test_a_stage_that_cases_reach_without_a_council_names_none(language):
    for reader in ("office", "unit"):
        assert not re.search(
            "Recommended|Hội đồng", WORDING.get_label(language, f"stage.{reader}", "awaiting_decision")
        )

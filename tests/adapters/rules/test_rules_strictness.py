"""A wrong rule file is refused with its name, the key and what is allowed.

The fixture `rule_files` is the test's own copy of the rule packs, which it edits and then loads.
"""

from pathlib import Path

import pytest

from suyton.adapters.rules import DataFileFault, RulePacks

PACK = "packs/2024-01/pack.toml"
OVERLAY = "overlays/bac-kan.toml"
THRESHOLD = "award.provincial_emulation_flag.council_ballot.threshold"


@pytest.mark.parametrize(
    ("old", "new", "key", "allowed"),
    [
        ("valid_from =", "valid_since =", "pack.valid_since", "valid_from"),
        ("valid_from =", "# valid_from =", "pack.valid_from", "a date"),
        ('because = "', 'why = 1\nbecause = "', "pack.why", "valid_from"),
        ('value = "4/5"', 'value = "5/4"', f"{THRESHOLD}.value", "0/1 to 1/1"),
        ('value = "4/5"', 'value = ">1/1"', f"{THRESHOLD}.value", ">1/2"),
        ('value = "4/5"', 'value = "1/0"', f"{THRESHOLD}.value", "0/1 to 1/1"),
        ('value = "4/5"', "value = 0.8", f"{THRESHOLD}.value", "such as 4/5"),
        ('value = "4/5"\ncitation', 'value = "4/5"\n# citation', f"{THRESHOLD}.citation", "a text"),
        ('value = "4/5"', 'value = "4/5"\nsince = 1', f"{THRESHOLD}.since", "citation"),
        ("council_ballot.quorum]", "council_ballot.quorom]", "council_ballot.quorom", "quorum"),
        ("[limit.score_maximum]", "[limit.score_max]", "limit.score_max", "score_maximum"),
        ("value = 100", "value = 0", "limit.score_maximum.value", "whole number"),
        ("value = 100", "value = true", "limit.score_maximum.value", "whole number"),
        ('"top_scorer"', '"best"', "candidates.value", "top_scorer"),
        ('"chairman"', '"mayor"', "decided_by.value", "chairman"),
        ('category = "emulation_title"', 'category = "title"', "category", "emulation_title"),
        ('phrase = "', '# phrase = "', "created_by.phrase", "confirmed = false"),
        ("confirmed = false\n\n[limit", "confirmed = true\n\n[limit", "phrase", "words that stand"),
        ("version =", "version = 0 #", "pack.version", "whole number"),
        ("valid_from =", 'based_on = "1999"\nvalid_from =', "pack.based_on", "2017-10"),
        ("valid_from =", 'without = ["award.x"]\nvalid_from =', "pack.without", "based_on"),
        ('"selection_minutes"]', '"submission_letter"]', "dossier.value", "each once"),
        ("secret]\nvalue = true", 'secret]\nvalue = "yes"', "secret.value", "true or false"),
        ("confirmed = false", "confirmed = 0", "confirmed", "true or false"),
        ('id = "2024-01"', 'id = "2024"', "pack.id", "2024-01"),
    ],
)
def test_a_wrong_key_or_value_in_a_pack_is_named(rule_files, old, new, key, allowed):
    refusal = rule_files.catch_refusal_after_edit(PACK, old, new)
    assert refusal.file == "2024-01/pack.toml"
    assert refusal.key.endswith(key)
    assert allowed in refusal.allowed
    assert str(refusal).startswith(f"2024-01/pack.toml: {refusal.key}: ")


@pytest.mark.parametrize(
    ("file", "path"),
    [
        ("pack.toml", "limit.score_maximum"),
        ("pack.toml", "award.provincial_emulation_flag.dossier"),
        ("collectives.toml", "award.exemplary_commune.decided_by"),
        ("general.toml", "default.bloc_ballot.secret"),
    ],
)
def test_a_provision_left_out_of_a_pack_is_named(rule_files, file, path):
    _without_table(rule_files.home / "packs" / "2024-01" / file, path)
    refusal = rule_files.catch_refusal()
    assert refusal.key.rpartition(".")[2] == path.rpartition(".")[2]
    assert "missing" in refusal.problem


def _without_table(file: Path, path: str) -> None:
    head, _, tail = file.read_text("utf-8").partition(f"[{path}]")
    file.write_text(head + tail[tail.index("\n[") + 1 :], "utf-8")


def test_two_packs_that_begin_on_one_day_are_refused(rule_files):
    refusal = rule_files.catch_refusal_after_edit(PACK, "valid_from = 2024-01-01", "valid_from = 2025-07-01")
    assert refusal.file == "2025-07/pack.toml"
    assert refusal.key == "pack.valid_from"
    assert "2024-01" in refusal.problem


def test_an_overlay_for_an_award_that_no_pack_has_is_refused(rule_files):
    refusal = rule_files.catch_refusal_after_edit(OVERLAY, "[award.provincial_emulation_flag.", "[award.flag.")
    assert refusal.file == "overlays/bac-kan.toml"
    assert refusal.key == "award.flag.council_ballot.quorum"
    assert "provincial_emulation_flag" in refusal.allowed


def test_an_overlay_may_not_make_an_award_by_its_name_alone(rule_files):
    named = '[award.flag]\nname_vi = "Cờ"\nname_en = "Flag"\ncategory = "emulation_title"\n'
    created = '[award.flag.created_by]\ncitation = "không có"\nconfirmed = false\n\n[award'
    refusal = rule_files.catch_refusal_after_edit(OVERLAY, "[award", named + created)
    assert refusal.key == "award.flag.subjects"


BELOW = """
[award.provincial_emulation_flag.council_ballot.threshold]
value = "{share}"
citation = "Quy chế của tỉnh"
confirmed = false
"""
WORKERS = """
[award.excellent_labour_collective.requirement.advanced_workers]
measure = "share"
any_of = ["advanced_worker"]
at_least = "{share}"
citation = "Quy chế của tỉnh"
confirmed = false
"""


@pytest.mark.parametrize(
    ("text", "less", "more", "article"),
    [
        (BELOW, "3/4", "9/10", "Nghị định 98/2023/NĐ-CP Điều 30 khoản 7"),  # a decree's Article 30, clause 7
        (WORKERS, "1/2", "4/5", "Luật 06/2022/QH15 Điều 27 khoản 1"),  # the law's Article 27, clause 1
    ],
)
def test_a_province_may_ask_for_more_than_the_state_and_not_for_less(rule_files, text, less, more, article):
    rule_files.append(OVERLAY, text.format(share=less))
    refusal = rule_files.catch_refusal()
    assert refusal.file == "overlays/bac-kan.toml"
    assert article in refusal.problem
    rule_files.change(OVERLAY, text.format(share=less), text.format(share=more))
    assert rule_files.load()


def test_an_invented_quotation_is_not_taken_for_checked(rule_files):
    """Only words that stand in the text of the instrument are."""
    invented = 'citation = "Luật 06/2022/QH15 Điều 26 khoản 1"\nphrase = "mọi tập thể đều được tặng cờ"\n'
    old = 'citation = "Theo mẫu 86/2025/QĐ-UBND tỉnh Bắc Ninh Điều 8 khoản 4; quy chế của Bắc Kạn chưa đọc"\nconfirmed = false'
    refusal = rule_files.catch_refusal_after_edit(OVERLAY, old, f"{invented}confirmed = true")
    assert refusal.key.endswith("phrase")
    assert "Điều 26 khoản 1" in refusal.problem  # Article 26, clause 1


def test_an_overlay_that_is_not_there_is_refused(rule_files):
    refusal = rule_files.catch_refusal(overlay="ha-noi")
    assert refusal.file == "overlays/ha-noi.toml"


def test_equal_totals_are_parted_by_a_group_only_where_it_is_named(rule_files):
    policy = '[policy.equal_scores]\nvalue = "group"\ncitation = "Quy chế"\nconfirmed = false\n\n'
    first = "[award.provincial_emulation_flag."
    refusal = rule_files.catch_refusal_after_edit(OVERLAY, first, policy + first)
    assert (refusal.file, refusal.key) == ("overlays/bac-kan.toml", "policy.equal_scores_group")
    named = policy.replace("scores]", "scores_group]").replace('group"', 'I"')
    rule_files.change(OVERLAY, first, named + first)
    assert rule_files.load().select_rulebook_for_year(2024).equal_scores_group == "I"


def test_a_file_that_is_not_toml_is_refused_by_name(rule_files):
    refusal = rule_files.catch_refusal_after_edit(PACK, "[pack]", "[pack")
    assert refusal.file == "2024-01/pack.toml"
    assert "TOML" in refusal.allowed


def test_a_folder_without_packs_is_refused(tmp_path):
    with pytest.raises(DataFileFault):
        RulePacks.load(tmp_path)

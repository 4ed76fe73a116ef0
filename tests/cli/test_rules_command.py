"""``suyton rules``: what it prints, and the one line it prints instead where something is wrong.

The fixture `rule_files` is the test's own copy of the rule packs, which it edits and then loads.
"""

import re
import shutil

import pytest

from suyton.__main__ import run
from suyton.adapters.rules import RulePacks
from suyton.adapters.rules.provision_descriptions import describe_edition
from suyton.cli.rules import RulePrinter
from suyton.wording import LANGUAGES
from tests.adapters.rules.own_awards import write_rules
from tests.architecture.source import ROOT
from tests.factories.blanks import FLAG, MERIT

pytestmark = pytest.mark.slow

HUNG_YEN = ROOT / "tests" / "provinces" / "files" / "hung-yen.toml"
Output = pytest.CaptureFixture[str]


def read_stdout(output: Output, *arguments: str) -> str:
    assert run(["rules", *arguments]) == 0
    return output.readouterr().out


def read_refusal(output: Output, *arguments: str) -> str:
    assert run(["rules", *arguments]) == 1
    streams = output.readouterr()
    assert streams.out == ""
    return streams.err


@pytest.mark.parametrize("overlay", ["", "bac-kan", "son-ha"])
def test_check_says_of_each_pack_its_days_hash_awards_and_what_nobody_read(capsys, overlay):
    lines = read_stdout(capsys, "check", "--overlay", overlay).splitlines()
    books = RulePacks.load(overlay=overlay).packs()
    if overlay:
        assert lines.pop() == f"✓ {overlay}: its rules are valid, and agree with each other"
    assert len(lines) - 1 == len(books) == 4
    for line, book in zip(lines, books, strict=False):
        assert line.startswith(f"✓ {book.pack_id}: ")
        assert f"sha256 {book.pack_sha256[:12]}, {len(book.awards)} awards" in line
    assert "from 2024-01-01" in lines[1]
    # The Law of 2003 is not kept here, so of its pack nothing can be confirmed.
    assert re.search(r", (\d+) of \1 provisions unconfirmed$", lines[0])
    assert not re.search(r", (\d+) of \1 provisions unconfirmed$", lines[1])
    assert lines[-1].startswith("✓ calendar: 2023 to 2030, ")
    assert "swapped days known to 2026, after that a working day is counted without" in lines[-1]


def check_file(capsys, tmp_path, *rules):
    """Return the warnings about a valid file."""
    (file := tmp_path / "own.toml").write_text(write_rules(*rules), "utf-8")
    return [line for line in read_stdout(capsys, "check", str(file)).splitlines() if line.startswith("! ")]


def test_check_names_the_awards_that_a_default_does_not_reach_and_why(capsys, tmp_path):
    own = f'award.{MERIT}.council_ballot.threshold = {{ value = "3/5"}}'
    stricter, set_apart = check_file(capsys, tmp_path, 'default.council_ballot.threshold = { value = "4/5"}', own)[::-1]
    assert set_apart.startswith("! default.council_ballot.threshold: ")
    assert set_apart.endswith(f": {MERIT}.")
    assert stricter.endswith(": provincial_emulation_fighter, national_emulation_fighter.")
    assert set_apart.split(": ")[1] != stricter.split(": ")[1]


@pytest.mark.parametrize(
    ("award_id", "rules", "clause"),
    [
        (FLAG, ['route.merit = { stations = ["bloc", "appraisal", "decision"]}'], "Nghị định"),  # decree
        (
            "provincial_emulation_fighter",
            ['route.merit = { stations = ["appraisal", "standing_committee", "decision"]}'],
            "Điều 30 khoản 7",  # Article 30, clause 7
        ),
        (
            "excellent_labour_collective",
            ['decided_by = { value = "unit_head"}', 'route.merit = { stations = ["unit_decision"]}'],
            "Điều 79 khoản 4",  # Article 79, clause 4
        ),
    ],
)
def test_check_accepts_but_names_a_route_or_decider_below_the_law(capsys, tmp_path, award_id, rules, clause):
    (warning,) = check_file(capsys, tmp_path, *(f"award.{award_id}.{rule}" for rule in rules))
    assert clause in warning


def test_check_does_not_warn_of_a_certificate_without_the_council(capsys, tmp_path):
    assert check_file(capsys, tmp_path, f'award.{MERIT}.route.merit = {{ stations = ["appraisal", "decision"]}}') == []


def test_check_prints_the_one_fault_with_file_key_and_what_is_allowed(capsys, rule_files):
    rule_files.change("packs/2024-01/pack.toml", 'value = "4/5"', 'value = "6/5"')
    fault = read_refusal(capsys, "check", str(rule_files.home))
    assert fault.startswith(f"2024-01/pack.toml: award.{FLAG}.council_ballot.threshold.value: is")
    assert "Allowed: " in fault
    assert fault.count("\n") == 1


def test_check_refuses_an_overlay_that_is_not_there(capsys):
    assert "overlays/ha-noi.toml" in read_refusal(capsys, "check", "--overlay", "ha-noi")


def test_list_gives_every_award_of_every_pack_with_its_routes(capsys):
    output = read_stdout(capsys, "list", "--overlay", "son-ha")
    for book in RulePacks.load(overlay="son-ha").packs():
        assert f"{book.pack_id}: " in output
        assert all(f"  {award.id}: {award.name_vi}; decided by" in output for award in book.awards)
    _, _, of_pack = output.partition("2024-01.5+r2: ")
    _, _, certificate = of_pack.partition("  provincial_certificate_of_merit: ")
    assert certificate.splitlines()[1] == ("    merit: bloc → appraisal → standing_committee → decision")


def test_explain_tells_an_award_with_votes_at_n_and_the_source_of_each_thing(capsys):
    output = read_stdout(capsys, "explain", FLAG, "--pack", "2024-01")
    assert "Cờ thi đua của Ủy ban nhân dân tỉnh" in output.splitlines()[1]  # the province's emulation flag
    assert "(N = 10: 8; N = 15: 12; N = 17: 14)" in output
    assert "[Nghị định 98/2023/NĐ-CP Điều 30 khoản 7; chưa đối chiếu]" in output  # a source, not checked
    assert (
        "[Luật 06/2022/QH15 Điều 26 khoản 1; đã đối chiếu với văn bản]" in output
    )  # a source, checked against its text
    assert "Dẫn đầu phong trào thi đua của cụm, khối trong năm" in output  # leads its bloc in the year
    assert "prize.collective: 8 lần" in output  # 8 times


@pytest.mark.parametrize("language", LANGUAGES)
@pytest.mark.parametrize("overlay", ["", "bac-kan", "son-ha"])
def test_every_award_of_every_pack_can_be_explained(language, overlay):
    for pack in RulePacks.load(overlay=overlay).list_source_packs():
        telling = RulePrinter(language, (pack,))
        for award in pack.awards:
            sentences = [
                telling.format_provision(provision)
                for provision in describe_edition(pack).list_award_provisions(award.id)
            ]
            text = "\n".join(sentences)
            assert all(sentences), (pack.id, award.id)
            assert "{" not in text, (pack.id, award.id)
            assert "_" not in text, (pack.id, award.id)


def test_explain_without_an_award_tells_what_holds_for_all_of_them(capsys):
    output = read_stdout(capsys, "explain", "--pack", "2024-01", "--lang", "en")
    assert "appraisal_limit_working_days: 20 working days" in output
    assert "council_ballot.quorum: at least 2/3 of all voting members vote" in output
    assert "ground." not in output


def test_acts_tells_who_may_do_what_at_which_stage(capsys):
    lines = read_stdout(capsys, "acts", "nomination").splitlines()
    assert lines[0] == "nomination"
    place = lines.index("  refuse: standing_officer (with a reason)")
    assert lines[place + 1] == (
        "      at awaiting_council, awaiting_decision, awaiting_fresh_ballot, awaiting_opinions,"
        " awaiting_unit_decision, in_appraisal, returned → refused [standing:nomination:refused]"
    )
    everything = read_stdout(capsys, "acts")
    assert {"round", "sitting", "decision", "account"} <= {*everything.splitlines()}
    assert "nomination, round" in read_refusal(capsys, "acts", "medal")


def test_explain_without_a_pack_takes_the_newest(capsys):
    assert read_stdout(capsys, "explain", FLAG).startswith("2026-10.7: ")


def test_an_award_or_a_pack_that_is_not_there_is_refused_with_those_that_are(capsys):
    assert "advanced_worker" in read_refusal(capsys, "explain", "medal", "--pack", "2017-10")
    assert "2017-10, 2024-01" in read_refusal(capsys, "explain", FLAG, "--pack", "2030-01")
    assert "advanced_worker" in read_refusal(capsys, "diff", "2017-10", "2024-01", "--award", "medal")


def test_diff_shows_what_a_province_changes_in_a_pack(capsys):
    output = read_stdout(capsys, "diff", "2024-01", "2024-01+son-ha", "--award", FLAG)
    assert output.splitlines()[0] == f"+ award.{FLAG}.bloc_ballot.caps_yes"
    assert f"~ award.{FLAG}.bloc_ballot.threshold" in output
    # In English: at least 1/2 of all members
    assert "    - ít nhất 1/2 tổng số thành viên (N = 10: 5; N = 15: 8; N = 17: 9) [Quy chế của khối" in output
    # In English: at least 4/5 of all members
    assert "    + ít nhất 4/5 tổng số thành viên (N = 10: 8; N = 15: 12; N = 17: 14) [Quy chế hoạt" in output
    assert f"+ award.{FLAG}.cut_off\n    + đến hết ngày 10/12" in output  # until the end of 10 December
    assert output.endswith("5 provisions differ between 2024-01 and 2024-01+son-ha.\n")


def test_diff_shows_what_was_removed_and_what_a_later_decree_took_over(capsys):
    backwards = read_stdout(capsys, "diff", "2024-01+son-ha", "2024-01", "--award", FLAG)
    assert f"- award.{FLAG}.cut_off\n    - đến hết ngày 10/12" in backwards  # until the end of 10 December
    later = read_stdout(capsys, "diff", "2024-01", "2025-07", "--award", "cultural_village")
    # In English: the head of the unit
    assert later.startswith("~ award.cultural_village.decided_by\n    - Thủ trưởng cơ quan, đơn vị [Luật")
    # In English: the commune's chairman
    assert "    + Chủ tịch UBND cấp xã [Nghị định 129/2025/NĐ-CP Điều 59; chưa đối chiếu]" in later
    same = read_stdout(capsys, "diff", "2024-01", "2024-01")
    assert same == "0 provisions differ between 2024-01 and 2024-01.\n"


def test_check_takes_a_provinces_file_and_fails_if_its_rules_conflict(capsys, tmp_path):
    assert f"✓ {HUNG_YEN}: its rules are valid" in read_stdout(capsys, "check", str(HUNG_YEN))
    (early := tmp_path / "early.toml").write_text(HUNG_YEN.read_text("utf-8").replace("years_later = 1, ", ""), "utf-8")
    assert run(["rules", "check", str(early)]) == 1
    last = capsys.readouterr().out.splitlines()[-1]
    assert last.startswith(f"✗ award.{FLAG}.cut_off: ")
    assert "years_later = 1" in last
    assert "cannot be read" in read_refusal(capsys, "check", str(tmp_path / "missing.toml"))
    assert "ends in .toml" in read_refusal(capsys, "check", str(tmp_path / "rules.txt"))


def test_the_keys_of_a_real_file_are_all_explained(capsys):
    printed = read_stdout(capsys, "keys")
    explained = set(re.findall(r"\w+", " ".join(re.findall(r"^\| (`.+?`) \|", printed, re.MULTILINE))))
    assert set(re.findall(r"[{,] (\w+) = ", HUNG_YEN.read_text("utf-8"))) <= explained
    assert "| `per` | Who shares the places. Required. | one of `year`, `unit`, `bloc`," in printed
    sections = {title.lower().replace(" ", "-") for title in re.findall(r"^## (.+)$", printed, re.MULTILINE)}
    assert set(re.findall(r"\]\(#(.+?)\)", printed)) == sections - {"file"}


def test_an_unknown_province_is_refused(sqlite_database, sqlite_url, capsys):
    assert run(["rules", "check", "--province", "sonha"], {"SUYTON_DATABASE_URL": sqlite_url}) == 1
    assert "no province “sonha”" in capsys.readouterr().err


def test_a_provinces_rules_are_found_in_the_data_folder(sqlite_template, tmp_path, capsys):
    shutil.copyfile(sqlite_template, tmp_path / "suyton.db")
    assert run(["rules", "check", "--province", "sonha", "--var", str(tmp_path)], {}) == 1
    assert "no province “sonha”" in capsys.readouterr().err

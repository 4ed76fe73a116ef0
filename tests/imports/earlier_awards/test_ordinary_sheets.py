"""Ordinary sheets are ready at once, with the right values, in both languages.

In `ordinary_sheets.txt`, each sheet begins with its kind, the number of its guesses and a name. Lines with `>` are the
values that it must give. A name without its honorific does not count as a guess.

The lists are previewed for the small province of history_lists.py. In a list, `|` separates cells, and `list_awards`
gives each award as given name, award, year and decision.

Words of the lists. Họ (và) tên: name; Danh hiệu: award; Thành tích: achievement; Chức vụ: post; CSTĐCS: grassroots
emulation fighter.
"""

import re
from dataclasses import replace
from pathlib import Path

import pytest

from tests.adapters.spreadsheets import list_reading
from tests.imports.earlier_awards.history_lists import (
    SETTING,
    SHORT_NAMES,
    build_book,
    build_csv,
    list_changes,
    list_guesses,
    preview_import,
)

TEXT = Path(__file__).with_name("ordinary_sheets.txt").read_text(encoding="utf-8")
in_both_languages = pytest.mark.parametrize("language", ["vi", "en"])


def list_sheets(kind):
    for guesses, name, body in re.findall(rf"^== {kind} (\d+): (.+)\n((?:.+\n)+)", TEXT, re.MULTILINE):
        sheet, *values = body.strip().split("\n> ")
        yield pytest.param(sheet, sorted(values), int(guesses), id=name)


def describe_facts(change):
    who = " ".join(filter(None, (change.subject.name.split()[-1], change.subject.workplace, change.subject.unit_id)))
    for honour in change.honours:
        decision = filter(None, (honour.decision_number, honour.decided_on))
        yield " ".join(map(str, (who, SHORT_NAMES[honour.award_id], honour.year, *decision)))
    yield from (f"{who} {rating.level} {rating.year}" for rating in change.ratings)


def test_every_sheet_of_the_sample_file_is_tested():
    assert len([*list_sheets("awards"), *list_sheets("proposals")]) == TEXT.count("== ") >= 60


@pytest.mark.slow
@in_both_languages
@pytest.mark.parametrize(("sheet", "values", "guesses"), list(list_sheets("awards")))
def test_an_ordinary_sheet_of_earlier_awards_gives_the_expected_values(
    sqlite_database, language, sheet, values, guesses
):
    checked = preview_import(sqlite_database, build_csv(sheet), setting=replace(SETTING, language=language))
    assert sorted(fact for change in list_changes(checked) for fact in describe_facts(change)) == values
    assert checked.preview.is_ready
    assert len(list_guesses(checked)) == guesses, list_guesses(checked)


@pytest.mark.slow
@in_both_languages
@pytest.mark.parametrize(("sheet", "values", "guesses"), list(list_sheets("proposals")))
def test_an_ordinary_sheet_of_proposals_gives_the_expected_values(monkeypatch, language, sheet, values, guesses):
    monkeypatch.setattr(list_reading.CONTEXT, "say", lambda key: list_reading.WORDING.format_message(language, key))
    filled = list_reading.parse_book("proposals", build_book(sheet))
    rows = (row.split("|") for row in list_reading.pick_fields(filled, "subject_name award_id"))
    assert sorted(f"{name} {SHORT_NAMES[award_id]}" for name, award_id in rows) == values
    questions = [
        (question.field, question.text, question.guess) for question in filled.questions if not question.is_name
    ]
    assert [bool(guess) for *_, guess in questions] == [True] * guesses, questions


# In English: "Yes", "No"
@pytest.mark.parametrize(("cell", "name"), [("x", ""), ("Có", ""), ("Không", ""), ("Sổ điện tử", "Sổ điện tử")])
def test_a_tick_or_a_denial_is_no_initiative_of_a_proposal(cell, name):
    sheet = f"Họ và tên|Chức vụ|Danh hiệu|Thành tích|Sáng kiến\nLê Văn An|Chuyên viên|CSTĐCS|Số hóa hồ sơ|{cell}"
    assert list_reading.pick_fields(list_reading.parse_book("proposals", build_book(sheet)), "initiatives") == [name]

"""The examples of docs/moving-in.md are, together, one valid rule file."""

import re
from pathlib import Path

from suyton.domain.rules.award_rules import CommendationKind, UnitKind
from tests.adapters.rules.own_awards import load_file


def test_the_examples_load_and_mean_what_the_page_says(tmp_path):
    page = (Path(__file__).parents[2] / "docs" / "moving-in.md").read_text("utf-8")
    text = "\n".join(re.findall(r"```toml\n(.*?)```", page, re.DOTALL))
    award = load_file(tmp_path, text).packs()[-1].award("citizen")
    assert award.route(CommendationKind.MERIT) == ("appraisal", "council", "opinions", "decision")
    # In English: the provincial Party's standing committee; Ministry of Public Security; Ministry of Foreign Affairs
    assert award.opinions == (("Ban Thường vụ Tỉnh ủy",), ("Bộ Công an", "Bộ Ngoại giao"))
    assert [allowance.number for allowance in award.allowances] == [10]
    assert award.cut_off_for(CommendationKind.MERIT, UnitKind.SCHOOL).day_of(2026).isoformat() == "2026-07-10"

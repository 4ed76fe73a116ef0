"""Today's code answers a scripted season as the last release did."""

from pathlib import Path

import pytest

from tests.compatibility.answers.comparison import list_differences, parse_accepted_changes
from tests.compatibility.answers.record import collect_answers, read_released_answers

ACCEPTED_CHANGES_FILE = Path(__file__).with_name("accepted-changes.txt")

pytestmark = [pytest.mark.slow, pytest.mark.longest, pytest.mark.timeout(600)]


def test_every_difference_from_the_last_release_is_accepted_with_a_reason(tmp_path):
    accepted_changes = parse_accepted_changes(ACCEPTED_CHANGES_FILE.read_text("utf-8"))
    released_answers = read_released_answers()
    todays_answers = collect_answers(tmp_path, {})
    differences = list_differences(released_answers, todays_answers)

    breaks = []
    for difference in differences:
        if not any(change.covers(difference) for change in accepted_changes):
            breaks.append(str(difference))
    assert not breaks, "\n".join([f"Restore these answers, or explain them in {ACCEPTED_CHANGES_FILE.name}:", *breaks])

    outdated_changes = [change for change in accepted_changes if not any(map(change.covers, differences))]
    assert outdated_changes == []
    assert todays_answers.keys() == released_answers.keys(), "The season has changed, so record it again."

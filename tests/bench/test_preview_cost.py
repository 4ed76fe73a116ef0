"""The SQL statements that the preview of a list of proposals runs for each row."""

import pytest

from bench.preview import measure_previews

pytestmark = pytest.mark.slow


async def test_a_row_whose_ground_is_guessed_is_checked_only_once():
    costs = await measure_previews(10, 20)
    statements_for_a_row = (costs["20 proposals"].statements - costs["10 proposals"].statements) / 10
    assert 0 < statements_for_a_row <= 16

"""The memory cost of rendering a long list repeatedly, as a worker does, in a separate process."""

import pytest

from bench.papers import AIM_MB, render_in_subprocess

pytestmark = pytest.mark.slow


def test_lists_of_four_hundred_names_keep_within_two_hundred_megabytes():
    cost = render_in_subprocess(papers=12)
    assert cost.one_mb < AIM_MB
    assert cost.many_mb < AIM_MB, "what was drawn before is not forgotten"

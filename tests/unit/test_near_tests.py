"""`make try` finds the tests that a change concerns, the nearest first."""

import pytest

from tests.support.near_tests import find_near


@pytest.mark.parametrize(
    ("changed", "test"),
    [
        ("api/pages/units.py", "tests/e2e/test_units_by_hand.py"),
        ("api/templates/unit/page.html", "tests/e2e/test_units_by_hand.py"),
        ("api/pages/menu.py", "tests/e2e/test_pages_render.py"),
        ("suyton/domain/nomination/requests.py", "tests/unit/domain/test_no_dead_end.py"),
        ("suyton/wording/vi/notices.toml", "tests/unit/test_wording.py"),
        ("suyton/rules/packs/2022.toml", "tests/unit/test_rules_format.py"),
        ("tests/unit/test_forms.py", "tests/unit/test_forms.py"),
    ],
)
def test_a_change_leads_to_the_tests_that_concern_it(changed, test):
    found = dict.fromkeys(one for one, _ in find_near([changed]))
    assert test in list(found)[:12]

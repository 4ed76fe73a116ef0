"""Each role has a short menu, and every other page that it may open is folded under “Look up”.

The tests start from the cases of tests/seed-data.md.
"""

from collections import Counter
from datetime import UTC, datetime

import pytest

from api.pages.base.menu import build_menu
from suyton.domain.roles_and_permissions import Actor, Appointment, Role
from tests.pages.signing_in import open_as

pytestmark = pytest.mark.slow

NOW = datetime.now(UTC)


def build_for(*roles):
    appointments = tuple(Appointment(role, "anywhere", datetime(2000, 1, 1, tzinfo=UTC)) for role in roles)
    return build_menu(Actor("a", "A", appointments), Counter(), NOW)


def list_urls(items):
    return [item.url for item in items]


@pytest.mark.parametrize("role", Role)
def test_a_role_has_two_to_six_entries(role):
    assert 2 <= len(build_for(role).work_items) <= 6


def test_surplus_entries_of_a_second_role_go_under_look_up():
    menu = build_for(Role.STANDING_OFFICER, Role.ADMINISTRATOR)
    assert list_urls(menu.work_items) == list_urls(build_for(Role.STANDING_OFFICER).work_items)
    assert "/people" in list_urls(menu.reference_items)


@pytest.mark.parametrize(
    ("login", "tabs"),
    [("kiem-toan", {"/exceptions", "/allowances", "/history?ask=altered"}), ("so-y-te", {"/allowances"})],
)
async def test_the_audit_page_has_the_tabs_that_its_reader_may_open(visitor, login, tabs):
    links = (await open_as(visitor, login, "/history")).links
    assert {"/exceptions", "/allowances", "/history?ask=altered"}.intersection(links) == tabs

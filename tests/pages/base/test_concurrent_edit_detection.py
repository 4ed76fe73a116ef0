"""What changed since a form was loaded, and whether its act waits until the user has seen that."""

from datetime import UTC, datetime

import pytest

from api.pages.base.concurrent_edit_detection import find_conflicting_entry, find_last_stage_change
from suyton.domain.audit import Entry
from suyton.domain.roles_and_permissions import Actor, Appointment, Role

AT = datetime(2023, 12, 1, tzinfo=UTC)
OFFICER = Actor("a", "Lan", (Appointment(Role.UNIT_OFFICER, "so-y-te", AT),))
SCORED = "unit:score:submitted"


def entry(tag: str, role: Role, scope: str, *, moves: bool = False, chain: str = "round:r") -> Entry:
    """Build an audit entry of somebody else, which changes the stage if ``moves`` is set."""
    return Entry(
        chain=chain,
        key="k",
        tag=tag,
        at=AT,
        account_id="b",
        account_name="B",
        role=role,
        scope_id=scope,
        stage_from="scoring",
        stage_to="new" if moves else "scoring",
    )


ADOPTED = entry("bloc:score:adopted", Role.BLOC_LEADER, "vhxh", moves=True)


@pytest.mark.parametrize(
    ("act", "happened", "is_told"),
    [
        ("submit_self_score", ADOPTED, True),
        ("submit_self_score", entry(SCORED, Role.UNIT_OFFICER, "so-y-te"), True),
        ("submit_self_score", entry(SCORED, Role.UNIT_OFFICER, "so-giao-duc"), False),
        ("submit_self_score", entry("x", Role.PROCESS, "", moves=True), False),
        ("propose", ADOPTED, False),
    ],
)
def test_only_a_relevant_concurrent_change_blocks_an_act(act, happened, is_told):
    assert find_conflicting_entry(act, [happened], OFFICER, AT) == (happened if is_told else None)


def test_an_open_page_is_notified_of_the_last_move_alone():
    last = entry("x", Role.PROCESS, "", moves=True)
    assert find_last_stage_change([ADOPTED, last, entry(SCORED, Role.UNIT_OFFICER, "so-y-te")]) is last
    assert find_last_stage_change([entry(SCORED, Role.UNIT_OFFICER, "so-y-te")]) is None

"""A clock or a count raises the revision of a case, and does not make a page out of date."""

from datetime import UTC, datetime

from api.pages.base.concurrent_edit_detection import advance_past_automatic_entries
from suyton.domain.audit import Entry


def entry(role, stage_to="in_appraisal"):
    """Build an audit entry of a nomination in appraisal. The role "process" is the service itself."""
    at = datetime.now(UTC)
    return Entry(
        chain="nomination:n",
        key="k",
        tag="tag",
        at=at,
        account_id="a",
        account_name="A",
        role=role,
        scope_id="",
        stage_from="in_appraisal",
        stage_to=stage_to,
    )


def test_only_automatic_changes_within_a_stage_are_skipped():
    clock = entry("process")
    assert advance_past_automatic_entries(3, [clock, clock]) == 5
    assert advance_past_automatic_entries(3, [clock, entry("standing_officer"), clock]) == 4
    assert advance_past_automatic_entries(3, [entry("process", "in_council"), clock]) == 3

"""Paths of a draft that two bodies review before its signer gets it."""

from datetime import timedelta
from unittest.mock import patch

import pytest

from suyton.adapters.persistence.decisions import decision_tasks
from suyton.domain.decision.draft_review import DraftReview, ReviewStep
from suyton.domain.decision.requests import ClearDraft, ReturnDraft, WordMerit
from suyton.domain.errors import StepMissing
from suyton.domain.roles_and_permissions import Author, Role
from tests.paths import over_time
from tests.support.office import Office
from tests.support.people import build_person
from workflows.decision import DecisionWorkflow

REVIEW = DraftReview((ReviewStep("so-noi-vu", "Sở Nội vụ"), ReviewStep("van-phong", "Văn phòng")))
HEAD = build_person("giam-doc", (Role.DRAFT_REVIEWER, "so-noi-vu"))
CHIEF_OF_OFFICE = build_person("chanh-van-phong", (Role.DRAFT_REVIEWER, "van-phong"))


async def cleared_again_after_rewording(office: Office) -> None:
    nomination = await office.create_nomination_at("awaiting_decision")
    draft = await office.put_in_draft(nomination, review=REVIEW)
    chain = f"decision:{draft}"
    await office.send_update(chain, ClearDraft(HEAD))
    status = await office.environment.client.get_workflow_handle(chain).query(DecisionWorkflow.status)
    assert (
        status.waits_for == "a reviewer of van-phong to clear it, or to send it back; cleared for so-noi-vu by giam-doc"
    )

    await office.send_update(chain, ClearDraft(CHIEF_OF_OFFICE))
    await office.send_update(chain, WordMerit(office.standing, "Đã cứu người trong lũ"))
    with pytest.raises(StepMissing):
        await office.sign_and_issue(draft)

    for reviewer in (HEAD, CHIEF_OF_OFFICE):
        await office.send_update(chain, ClearDraft(reviewer))
    await office.sign_and_issue(draft)
    await office.wait_for_stage(nomination, "awarded")


@over_time
async def returned_by_a_late_reviewer(office: Office) -> None:
    """Each body is reminded of its own deadline."""
    nomination = await office.create_nomination_at("awaiting_decision")
    # The office stores no accounts, and without a reviewer the task would be the standing body's.
    with patch.object(decision_tasks, "read_reviewers", return_value=[Author("reviewer", in_place_of="")]):
        chain = "decision:" + await office.put_in_draft(nomination, review=REVIEW)
        await office.environment.sleep(timedelta(days=60))
        await office.send_update(chain, ClearDraft(HEAD))
        await office.environment.sleep(timedelta(days=60))
    for reviewer in (HEAD, CHIEF_OF_OFFICE):
        assert await office.count_notices(reviewer) == {"draft_to_review": 1, "review_reminder": 1, "review_overdue": 1}

    await office.send_update(chain, ReturnDraft(CHIEF_OF_OFFICE, "Sai thể thức"))
    await office.wait_for_stage(nomination, "awaiting_decision")
    assert office.get_nomination(nomination).outcome == "sent_back_by_reviewer"

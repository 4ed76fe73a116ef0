"""The acts of a draft's reviewers."""

from dataclasses import replace

from suyton.domain import errors
from suyton.domain.decision.draft_review import Clearance, ReviewStep
from suyton.domain.decision.requests.base import OnDecision
from suyton.domain.decision.state import Decision, build_role_scopes, mark_sent_back
from suyton.domain.endpoint_declaration import Endpoint
from suyton.domain.nomination.time_limits import signing_deadline
from suyton.domain.procedure import Act, Change, Scopes
from suyton.domain.request import Reason, Remark
from suyton.domain.roles_and_permissions import Role
from suyton.domain.rules.rulebook import Rulebook


class OnReview(OnDecision):
    """Base class of the acts of the body whose turn it is to review a draft."""

    refusals = [errors.NotYourTurn, errors.CannotReview, errors.ReviewingBodyUnlisted]
    is_reviewed_on_own_page = True

    def get_role_scopes(self, case: Decision) -> Scopes:
        """Let the reviewer of another listed body pass the check of roles, to learn that it is not their turn."""
        role_scopes = dict(build_role_scopes(case))
        actor_body_ids = {
            appointment.scope_id for appointment in self.actor.appointments if appointment.role is Role.DRAFT_REVIEWER
        }
        if role_scopes.get(Role.DRAFT_REVIEWER) not in actor_body_ids:
            for review_step in case.review.steps:
                if review_step.body_id in actor_body_ids:
                    role_scopes[Role.DRAFT_REVIEWER] = review_step.body_id
        return role_scopes

    def require_own_step(self, case: Decision, act: Act) -> ReviewStep:
        """Return the step that the actor may do now, or raise NotYourTurn or CannotReview."""
        permission = self.require_permission(case, act.at)
        review_step = case.pending_review
        if review_step is None or review_step.body_id != permission.capacity.scope_id:
            raise errors.NotYourTurn(holder=review_step.body_name if review_step else case.signer_name)
        if conflict := case.review.find_conflict(permission.name_author(act.actor), case.signer_id):
            raise errors.CannotReview(variant=conflict)
        return review_step


class ClearDraft(OnReview):
    """A reviewer clears the draft for their body. It goes to the next body or the signer, with a new deadline."""

    remark: Remark = ""
    """Only the province's central offices and reviewers can read it."""
    endpoint = Endpoint("/clearances", "Clear a draft as its reviewer")
    example = {"remark": "Đã kiểm tra nội dung và thể thức."}
    refusals = [errors.AlreadyCancelled]

    def apply_change(self, case: Decision, act: Act, rulebook: Rulebook) -> Change[Decision]:
        review_step = self.require_own_step(case, act)
        clearance = Clearance(self.name_author(case, act.at), act.actor.name, act.at, self.remark.strip() or None)
        after = replace(case, review=case.review.with_clearance(clearance), due_at=signing_deadline(act.at, rulebook))
        return Change(after, {"reviewing_body": review_step.body_name})


class ReturnDraft(OnReview):
    """A reviewer sends the draft back to the standing body, with a reason that units cannot read."""

    reason: Reason
    notice = (Role.STANDING_OFFICER, "draft_returned")
    endpoint = Endpoint("/return", "Send a draft back as its reviewer")
    example = {"reason": "Thiếu căn cứ pháp lý."}

    def apply_change(self, case: Decision, act: Act, rulebook: Rulebook) -> Change[Decision]:
        review_step = self.require_own_step(case, act)
        after = replace(mark_sent_back(case, self.reason), review=replace(case.review, is_sent_back=True))
        return Change(after, {"reviewing_body": review_step.body_name})

    def build_notice_facts(self, case: Decision) -> dict[str, str]:
        return {"by": self.actor.name}

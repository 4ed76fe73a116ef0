"""Checks whether a case can resume without a new appraisal, so that answering a complaint never fails."""

from suyton.adapters.persistence.decisions.award_checks import check_nomination_step
from suyton.adapters.persistence.records.nominee_updates import sync_subject_with_nomination
from suyton.adapters.persistence.transactions import Queries
from suyton.domain.errors import DomainError
from suyton.domain.nomination.achievement_reservations import enters_reserving_stage
from suyton.domain.nomination.outcomes.codes import Outcome
from suyton.domain.nomination.state import Nomination
from suyton.domain.procedure import Step


class ComplaintChecks(Queries):
    def needs_new_appraisal(self, case: Nomination, complaint_answer_step: Step[Nomination]) -> bool:
        """Return whether the case's appraisal was unlawful, or resuming the case would fail its checks. A dry run."""
        if not enters_reserving_stage(case.stage, complaint_answer_step.state.stage):
            return False
        if case.outcome == Outcome.CANCELLED_UNLAWFUL_APPRAISAL:
            return True
        with self._transactions.open_write_session() as session:
            try:
                sync_subject_with_nomination(session, case, complaint_answer_step)
                check_nomination_step(session, case, complaint_answer_step)
            except DomainError:
                return True
            finally:
                session.rollback()
        return False

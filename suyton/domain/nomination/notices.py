"""The template variables of notifications about a nomination."""

from suyton.domain.nomination.nomination import Nomination


def build_notification_facts(case: Nomination) -> dict[str, str]:
    agencies = (one.agency_name for one in case.consultations if one.is_open)
    return {
        "unit": case.honoured_name,
        "award": case.award_id,
        "order": case.particulars.state_order,
        "granting": "posthumous" if case.particulars.is_posthumous else "given",
        "stage": case.stage.value,
        "reason": case.reason,
        "until": case.due_at.isoformat() if case.due_at else "",
        "number": case.decision_number,
        "agencies": ", ".join(agencies),
        "answer": case.complaint.answer if case.complaint else "",
    }

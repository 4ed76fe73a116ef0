"""What every notice about a nomination says."""

from suyton.domain.nomination.nomination import Nomination


def list_notice_facts(case: Nomination) -> dict[str, str]:
    """List the facts with which a notice's sentence is filled in."""
    asked = (one.agency_name for one in case.consultations if one.is_open)
    return {
        "unit": case.honoured_name,
        "award": case.award_id,
        "order": case.particulars.state_order,
        "granting": "posthumous" if case.particulars.is_posthumous else "given",
        "stage": case.stage.value,
        "reason": case.reason,
        "until": case.due_at.isoformat() if case.due_at else "",
        "number": case.decision_number,
        "agencies": ", ".join(asked),
        "answer": case.complaint.answer if case.complaint else "",
    }

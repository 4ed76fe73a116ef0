"""The order sheet for a decision's flags, which are embroidered rather than printed."""

from datetime import date

from suyton.domain.decision.state import Decision
from suyton.domain.rules.rulebook import Rulebook
from suyton.papers.award_names import build_award_fields
from suyton.papers.formatting import Content, build_decision_reference, build_recipient_fields
from suyton.papers.issuing_office import IssuingOffice


def build_flag_order_sheet(decision: Decision, office: IssuingOffice, rulebook: Rulebook, decided_on: date) -> Content:
    recipients = decision.current_recipients
    return {
        "title": f"Phiếu đặt thêu cờ theo {decision.title}",
        "letterhead": office.build_letterhead(office.standing_body, ""),
        "award": build_award_fields(rulebook.award(decision.award_id), recipients),
        "decision": build_decision_reference(decision, decided_on),
        "committee": office.committee.name,
        "province": office.province,
        "recipients": [build_recipient_fields(recipient) for recipient in recipients],
        "total": f"{len(recipients):02}",
        "signer": {"post": office.standing_body.head, "name": office.standing_body.head_name},
    }

"""The order sheet for a decision's flags, which are embroidered rather than printed."""

from datetime import date

from suyton.domain.decision.decision import Decision
from suyton.domain.rules.rulebook import Rulebook
from suyton.papers.award_names import award_facts
from suyton.papers.office import IssuingOffice
from suyton.papers.phrases import Content, decision_facts, recipient_facts


def flag_order_of(decision: Decision, office: IssuingOffice, rulebook: Rulebook, on: date) -> Content:
    """Build the order sheet, with one row per recipient of a decision dated ``on``."""
    standing = decision.standing
    return {
        "title": f"Phiếu đặt thêu cờ theo {decision.title}",
        "letterhead": office.letterhead(office.standing, ""),
        "award": award_facts(rulebook.award(decision.award_id), standing),
        "decision": decision_facts(decision, on),
        "committee": office.committee.name,
        "province": office.province,
        "recipients": [recipient_facts(one) for one in standing],
        "total": f"{len(standing):02}",
        "signer": {"post": office.standing.head, "name": office.standing.head_name},
    }

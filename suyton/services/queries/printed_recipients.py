"""Each nominee as the papers print them, or would print them today."""

from collections.abc import Collection
from datetime import date

from suyton.adapters.persistence.case_queries import CaseQueries
from suyton.domain.decision.corrections import correct_recipient
from suyton.domain.decision.drafting import build_recipients
from suyton.domain.decision.procedure import DecisionStage
from suyton.domain.decision.state import DecisionKind, Recipient
from suyton.domain.nomination.state import Nomination


def map_printed_recipients(queries: CaseQueries, cases: Collection[Nomination], today: date) -> dict[str, Recipient]:
    """Map each case to its recipient: that of its draft or decision as last amended, or else the one it would get.

    ``queries`` may read a past day.
    """
    recipients_by_case_id = {recipient.nomination_id: recipient for recipient in build_recipients(cases)}
    decision_ids_by_case_id = {case.id: case.decision_id for case in cases if case.decision_id}
    decisions_by_id = (
        queries.find_decisions_by_id({*decision_ids_by_case_id.values()}) if decision_ids_by_case_id else {}
    )

    signed_case_ids = set()
    for decision in decisions_by_id.values():
        for recipient in decision.current_recipients:
            if decision_ids_by_case_id.get(recipient.nomination_id) == decision.id:
                recipients_by_case_id[recipient.nomination_id] = recipient
                if decision.stage is not DecisionStage.IN_SIGNING:
                    signed_case_ids.add(recipient.nomination_id)

    issued_ids = [decision.id for decision in decisions_by_id.values() if decision.stage is DecisionStage.ISSUED]
    for change in queries.list_issued_changes(issued_ids):
        for correction in change.current_recipients if change.kind is DecisionKind.CORRECT else ():
            case_id = correction.nomination_id
            if decision_ids_by_case_id.get(case_id) == change.refers_to:
                recipients_by_case_id[case_id] = correct_recipient(recipients_by_case_id[case_id], correction)

    # Until the signature, a paper follows the present names of the unit and of the person's record.
    unsigned_cases = [case for case in cases if not case.is_closed and case.id not in signed_case_ids]
    if unsigned_cases and queries.day is None:
        unsigned_recipients = [recipients_by_case_id[case.id] for case in unsigned_cases]
        for recipient in queries.rename_recipients(unsigned_recipients, today):
            recipients_by_case_id[recipient.nomination_id] = recipient
    return recipients_by_case_id

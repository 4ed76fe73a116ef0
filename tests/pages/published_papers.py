"""Issued decisions on the public list: one that stands, one corrected since, one cancelled since."""

from dataclasses import dataclass, replace
from io import BytesIO

from suyton.domain.decision.state import Decision, DecisionKind
from suyton.domain.nomination.outcomes.codes import CancellationGround
from suyton.domain.nomination.procedure import NominationAct
from suyton.ports import DocumentStore
from tests.factories.blanks import MERIT
from tests.factories.registrar import Registrar


@dataclass(frozen=True)
class PublishedDecisions:
    """Issued decisions by what has become of them, and one that is not issued."""

    standing: Decision
    corrected: Decision
    cancelled: Decision
    unknown_code: str = "7K3M9QXT24NZ"


def publish_decisions(registrar: Registrar, store: DocumentStore, pdf: bytes) -> PublishedDecisions:
    """Issue a decision with ``pdf`` as its paper, a correction and a cancellation in a populated province."""
    queries = registrar.database.case_queries
    paper = store.put(BytesIO(pdf), "application/pdf", "quyet-dinh.pdf", "issued")
    standing = registrar.sign_and_issue(queries.get_decision("d-1"), paper)
    registrar.number_and_issue(replace(queries.get_decision("d-8"), code="7K3M9QXT24N8"))
    return PublishedDecisions(standing, queries.get_decision("d-0"), _cancelled(registrar))


def _cancelled(registrar: Registrar) -> Decision:
    """Granted to one, and taken back by a later decision."""
    waiting = registrar.database.case_queries.get_nomination(f"2023.vhxh.so-lao-dong.{MERIT}")
    ways = (NominationAct.PLACE_ON_AGENDA, NominationAct.RECOMMEND)
    listed = registrar.record_system_acts(waiting, *ways, sitting_id="s-0")
    granted = registrar.sign_and_issue(registrar.draft_decision("d-2", (listed,)))
    cancelling = registrar.draft_change(
        "d-9",
        granted.id,
        (listed,),
        {},
        kind=DecisionKind.CANCEL,
        ground=CancellationGround.FALSE_DECLARATION,
        explanation="Kết luận thanh tra",
        code="7K3M9QXT24N9",
    )
    registrar.sign_and_issue(cancelling)
    return granted

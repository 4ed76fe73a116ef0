"""Store draft decisions and change cases directly in the database."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any

from sqlalchemy.orm import Session

from suyton.domain.decision.drafting import build_recipients
from suyton.domain.decision.requests import Draft
from suyton.domain.decision.state import Decision
from suyton.domain.nomination.nominee_details import Particulars
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.procedure import Step
from suyton.domain.rules.award_rules import SubjectKind
from tests.factories.blanks import MERIT, blank_decision
from tests.factories.registrar import Registrar

SIGNER = "pho-chu-tich"


def change_state(registrar: Registrar, row_type: type[Any], case_id: str, **changes: Any) -> None:
    """Overwrite fields of a stored case, without an act or an audit entry."""
    with Session(registrar.database.engine) as session, session.begin():
        row = session.get_one(row_type, case_id)
        row.state = replace(row.state, **changes)


HUONG = "Nguyễn Thị Hương"
FLOOD = "Đã cứu người trong lũ"
"""A citation: "saved people in a flood"."""
HOUSING = "Đã xóa 150 nhà tạm"
"""A citation: "replaced 150 makeshift houses"."""


def store_draft(
    registrar: Registrar,
    decision_id: str,
    people: Sequence[tuple[str, str, str]],
    case_fields: Mapping[str, Any] | None = None,
    **fields: Any,
) -> Decision:
    """Store a draft for people of one unit, each given as name, post and citation."""
    entry = registrar.database.case_queries.list_chain_entries(f"nomination:2023.vhxh.so-y-te.{MERIT}")[0].entry
    like = registrar.database.case_queries.get_nomination(f"2023.vhxh.so-y-te.{MERIT}")
    like = replace(like, **(case_fields or {}))
    cases = [
        replace(
            like,
            id=f"{decision_id}-{nth}",
            revision=1,
            stage=NominationStage.AWAITING_DECISION,
            subject_kind=SubjectKind.INDIVIDUAL,
            subject_id=f"{decision_id}-person-{nth}",
            subject_name=name,
            particulars=Particulars(post=post),
            last_act=None,
        )
        for nth, (name, post, _) in enumerate(people, 1)
    ]
    for case in cases:
        registrar.database.cases.record_nomination(Step(case, replace(entry, chain=case.chain)))
    recipients = tuple(
        replace(recipient, merit=merit) for recipient, (*_, merit) in zip(build_recipients(cases), people, strict=True)
    )
    blank = blank_decision(
        decision_id, MERIT, "Tặng Bằng khen", registrar.now, recipients=recipients,
        signer_name="Lê Thị Hạnh", code=f"7K3M9QXT24{decision_id[-2:]}",
    )  # fmt: skip
    return registrar.record_request(replace(blank, **fields), Draft(registrar.actor("so-noi-vu")))

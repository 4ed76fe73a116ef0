"""Notices that tell a nominee's home unit about a nomination by another unit, and about its award."""

from collections.abc import Collection, Iterator
from string import digits

from sqlalchemy import ColumnElement, func, select

from suyton.adapters.persistence.tables.audit_log import NoticeRow
from suyton.adapters.persistence.tables.cases import NominationRow
from suyton.domain.nomination.appraisal import build_nomination_subject
from suyton.domain.nomination.procedure import NominationAct, NominationStage, list_audit_tags
from suyton.domain.nomination.state import Nomination
from suyton.domain.procedure import Step
from suyton.domain.roles_and_permissions import Role
from suyton.ports import Notice


def build_home_unit_notices(stage_before: NominationStage | None, step: Step[Nomination]) -> Iterator[Notice]:
    """Yield the notice to the nominee's home unit. It links to the record, as the dossier is the proposing unit's."""
    case = step.state
    if not case.home_unit_id:
        return

    if step.entry.tag in list_audit_tags(NominationAct.PROPOSE):
        code = "proposed_by_other_unit"
    elif case.stage is NominationStage.AWARDED and stage_before is not case.stage:
        code = "awarded_through_other_unit"
    elif stage_before is NominationStage.AWARDED and stage_before is not case.stage:
        code = "award_through_other_unit_ended"
    else:
        return

    key = f"{case.chain}:{case.revision}:{code}"
    record_chain = build_nomination_subject(case).chain
    params = {"name": case.honoured_name, "proposer": case.unit_name, "award": case.named_award}
    yield Notice(
        key=key,
        role=Role.UNIT_OFFICER,
        scope_id=case.home_unit_id,
        subject=record_chain,
        code=code,
        at=step.entry.at,
        facts=params,
    )


def is_home_unit_notice_from(proposer_ids: Collection[str]) -> ColumnElement[bool]:
    """Match the notices to home units about these units' nominations. Only a notice's key names its nomination."""
    key_without_code = func.replace(NoticeRow.key, ":" + NoticeRow.code, "")
    key_without_revision = func.rtrim(key_without_code, digits)
    key_prefixes = select("nomination:" + NominationRow.id + ":").where(
        NominationRow.unit_id.in_(proposer_ids), NominationRow.home_unit_id != ""
    )
    return NoticeRow.chain.startswith("subject:") & key_without_revision.in_(key_prefixes)

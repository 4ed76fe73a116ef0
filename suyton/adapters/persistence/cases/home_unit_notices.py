"""Notices that tell a nominee's home unit about a nomination by another unit, and about its award."""

from collections.abc import Iterator

from suyton.domain.authority import Role
from suyton.domain.nomination.appraisal import build_nomination_subject
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import NominationAct, NominationStage, list_audit_tags
from suyton.domain.procedure import Step
from suyton.ports import Notice


def build_home_unit_notices(before: NominationStage | None, step: Step[Nomination]) -> Iterator[Notice]:
    """Yield the notice to the nominee's home unit. It links to the record, as the dossier is the proposing unit's."""
    case = step.state
    if not case.home_unit_id:
        return
    if step.entry.tag in list_audit_tags(NominationAct.PROPOSE):
        code = "proposed_by_other_unit"
    elif case.stage is NominationStage.AWARDED and before is not case.stage:
        code = "awarded_through_other_unit"
    elif before is NominationStage.AWARDED and before is not case.stage:
        code = "award_through_other_unit_ended"
    else:
        return
    key, record = f"{case.chain}:{case.revision}:{code}", build_nomination_subject(case).chain
    facts = {"name": case.honoured_name, "proposer": case.unit_name, "award": case.named_award}
    yield Notice(key, Role.UNIT_OFFICER, case.home_unit_id, record, code, step.entry.at, facts=facts)

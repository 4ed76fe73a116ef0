"""Record in a sitting that an item's nomination was withdrawn."""

from dataclasses import replace

from suyton.domain.procedure import Act, Step, build_case_step
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.sitting.agenda_items import set_aside_withdrawn_item
from suyton.domain.sitting.ballot import list_council_ballot_rules
from suyton.domain.sitting.procedure import SittingAct, SittingStage
from suyton.domain.sitting.state import Sitting, require_permission


def record_withdrawal(
    sitting: Sitting, nomination_id: str, act: Act, *, is_counting: bool, rulebook: Rulebook | None = None
) -> Step[Sitting]:
    """Record that an item's nomination was withdrawn: before the vote, during it, or once the count has begun."""
    if sitting.stage is SittingStage.CONVENED:
        return take_withdrawn_item_off_agenda(sitting, nomination_id, act)

    if rulebook is not None:
        rules = list_council_ballot_rules(sitting, sitting.all_items, rulebook)
        sitting = replace(sitting, quotas={award_rule.award_id: award_rule.rule.quota for award_rule in rules})
    if sitting.stage is SittingStage.VOTING and not is_counting:
        return set_aside_withdrawn_item(sitting, nomination_id, act, is_counting=False)

    permission = require_permission(sitting, SittingAct.TAKE_OFF, act)
    after = replace(sitting, withdrawn_late=(*sitting.withdrawn_late, nomination_id))
    return build_case_step(sitting, after, permission, act, {"nomination": nomination_id})


def take_withdrawn_item_off_agenda(sitting: Sitting, nomination_id: str, act: Act) -> Step[Sitting]:
    permission = require_permission(sitting, SittingAct.TAKE_OFF, act)
    agenda = tuple(item for item in sitting.agenda if item.nomination_id != nomination_id)
    after = replace(sitting, agenda=agenda)
    return build_case_step(sitting, after, permission, act, {"nomination": nomination_id})

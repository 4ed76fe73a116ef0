"""Changes of a round's members and leaders."""

from collections.abc import Iterable, Mapping
from dataclasses import replace

from suyton.domain import errors
from suyton.domain.nomination.state import Nomination
from suyton.domain.procedure import Change, drop_empty_values
from suyton.domain.round.procedure import STAGES_BEFORE_ADOPTION
from suyton.domain.round.score_table import ScoreLine
from suyton.domain.round.state import BlocRound
from suyton.domain.units.organisation import BlocYear


def change_members(round_: BlocRound, plan: BlocYear, new_names: Mapping[str, str]) -> Change[BlocRound]:
    """Give the round these members and leaders. A unit that leaves loses its scores, and checks no other unit."""
    staying_lines = [line for line in round_.scores if line.unit_id in plan.member_unit_ids]
    departed_lines = [line for line in round_.scores if line not in staying_lines]
    new_lines = [
        ScoreLine(unit_id, new_names.get(unit_id, unit_id))
        for unit_id in plan.member_unit_ids
        if not round_.find_line(unit_id)
    ]
    if (new_lines or departed_lines) and round_.stage not in STAGES_BEFORE_ADOPTION:
        raise errors.MembersSettled()

    lines = (line if line.checker in plan.member_unit_ids else replace(line, checker="") for line in staying_lines)
    after = replace(
        round_, scores=(*lines, *new_lines), leader_unit_id=plan.leader_unit_id, deputy_unit_id=plan.deputy_unit_id
    )
    if after == round_:
        raise errors.MembersUnchanged()

    facts = {
        "joined": "; ".join(line.unit_name for line in new_lines),
        "departed": "; ".join(line.unit_name for line in departed_lines),
    }
    if plan.leader_unit_id != round_.leader_unit_id:
        facts["new_leader"] = after.line(plan.leader_unit_id).unit_name
    if plan.deputy_unit_id != round_.deputy_unit_id:
        facts["new_deputy"] = after.line(plan.deputy_unit_id).unit_name
    return Change(after, drop_empty_values(facts))


def describe_bloc_year(round_: BlocRound) -> BlocYear:
    unit_ids = tuple(line.unit_id for line in round_.scores)
    return BlocYear(
        bloc_id=round_.bloc_id,
        year=round_.year,
        leader_unit_id=round_.leader_unit_id,
        deputy_unit_id=round_.deputy_unit_id,
        member_unit_ids=unit_ids,
    )


def check_no_nomination_stranded(round_: BlocRound, plan: BlocYear, nominations: Iterable[Nomination]) -> None:
    """Raise MemberHasNominations if a unit would leave an open nomination behind."""
    proposing_unit_ids = {case.unit_id for case in nominations if not case.is_closed}
    for line in round_.scores:
        if line.unit_id in proposing_unit_ids and line.unit_id not in plan.member_unit_ids:
            raise errors.MemberHasNominations(unit=line.unit_name)

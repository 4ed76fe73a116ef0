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


def change_members(
    round_: BlocRound, bloc_year: BlocYear, new_names_by_unit_id: Mapping[str, str]
) -> Change[BlocRound]:
    """Give the round these members and leaders. A unit that leaves loses its scores, and checks no other unit."""
    staying_members = [unit_score for unit_score in round_.scores if unit_score.unit_id in bloc_year.member_unit_ids]
    departed_members = [unit_score for unit_score in round_.scores if unit_score not in staying_members]
    new_members = [
        ScoreLine(unit_id, new_names_by_unit_id.get(unit_id, unit_id))
        for unit_id in bloc_year.member_unit_ids
        if not round_.find_line(unit_id)
    ]
    if (new_members or departed_members) and round_.stage not in STAGES_BEFORE_ADOPTION:
        raise errors.MembersSettled()

    updated_members = (
        unit_score if unit_score.checker in bloc_year.member_unit_ids else replace(unit_score, checker="")
        for unit_score in staying_members
    )
    after = replace(
        round_,
        scores=(*updated_members, *new_members),
        leader_unit_id=bloc_year.leader_unit_id,
        deputy_unit_id=bloc_year.deputy_unit_id,
    )
    if after == round_:
        raise errors.MembersUnchanged()

    details = {
        "joined": "; ".join(unit_score.unit_name for unit_score in new_members),
        "departed": "; ".join(unit_score.unit_name for unit_score in departed_members),
    }
    if bloc_year.leader_unit_id != round_.leader_unit_id:
        details["new_leader"] = after.get_unit_score(bloc_year.leader_unit_id).unit_name
    if bloc_year.deputy_unit_id != round_.deputy_unit_id:
        details["new_deputy"] = after.get_unit_score(bloc_year.deputy_unit_id).unit_name
    return Change(after, drop_empty_values(details))


def describe_bloc_year(round_: BlocRound) -> BlocYear:
    unit_ids = tuple(unit_score.unit_id for unit_score in round_.scores)
    return BlocYear(
        bloc_id=round_.bloc_id,
        year=round_.year,
        leader_unit_id=round_.leader_unit_id,
        deputy_unit_id=round_.deputy_unit_id,
        member_unit_ids=unit_ids,
    )


def check_no_nomination_stranded(round_: BlocRound, bloc_year: BlocYear, nominations: Iterable[Nomination]) -> None:
    """Raise MemberHasNominations if a unit would leave an open nomination behind."""
    proposing_unit_ids = {case.unit_id for case in nominations if not case.is_closed}
    for unit_score in round_.scores:
        if unit_score.unit_id in proposing_unit_ids and unit_score.unit_id not in bloc_year.member_unit_ids:
            raise errors.MemberHasNominations(unit=unit_score.unit_name)

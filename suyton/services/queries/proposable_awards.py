"""Lists the awards that a user's units may propose today."""

from collections.abc import Iterable
from dataclasses import dataclass
from datetime import datetime
from itertools import product

from suyton.adapters.persistence.case_queries import CaseQueries
from suyton.adapters.persistence.queries.visibility import Visibility
from suyton.domain.errors import DomainError
from suyton.domain.nomination.candidature import is_ready_for_new_attempt
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.state import Nomination, build_nomination_id
from suyton.domain.roles_and_permissions import Actor, Role
from suyton.domain.round.parent_unit_limits import limit_actor_to_round
from suyton.domain.round.state import STAGES_TAKING_NOMINATIONS, BlocRound, check_may_propose, list_awards_asked_of
from suyton.domain.rules.award_rules import CommendationKind, Station, UnitKind
from suyton.domain.rules.rulebook import AwardRule, Rulebook
from suyton.domain.units.kinds import is_award_open_to_unit_kind
from suyton.domain.working_days import to_local_date
from suyton.ports import Rulebooks
from suyton.services.queries.display_names import DisplayNames


@dataclass(frozen=True)
class AwardOpening:
    """The awards that a unit may propose now, either in its bloc's round or at any time of year."""

    unit_id: str
    year: int
    kind: CommendationKind
    award_rules: tuple[AwardRule, ...]
    round: BlocRound | None = None


def can_unit_still_propose(round_: BlocRound, unit_id: str, award_id: str = "") -> bool:
    try:
        check_may_propose(round_, unit_id, award_id)
    except DomainError:
        return False
    return True


def find_nominations_by_award(
    queries: CaseQueries, round_: BlocRound, unit_id: str, award_ids: Iterable[str]
) -> dict[str, Nomination]:
    """Find the unit's nominations in the round that rule out another one for the same award."""
    nominations = queries.find_nominations_by_id(
        build_nomination_id(round_.id, unit_id, award_id) for award_id in award_ids
    )
    return {
        nomination.award_id: nomination
        for nomination in nominations.values()
        if nomination.stage is not NominationStage.WITHDRAWN and not is_ready_for_new_attempt(nomination)
    }


def list_awards_left_to_propose(
    queries: CaseQueries, rulebook: Rulebook | None, names: DisplayNames, round_: BlocRound, unit_id: str
) -> tuple[AwardRule, ...]:
    """List the awards that the round still takes from the unit, and that it is not yet nominated for."""
    if rulebook is None or not can_unit_still_propose(round_, unit_id):
        return ()

    unit_kind = names.unit_histories.get_history(unit_id).kind
    open_awards = list_awards_open_to_unit_kind(unit_kind, rulebook, CommendationKind.MERIT, in_bloc=True)
    awards = [award for award in open_awards if _is_worth_proposing(round_, unit_id, award.id)]
    nominations_by_award_id = find_nominations_by_award(queries, round_, unit_id, (award.id for award in awards))
    return tuple(award for award in awards if award.id not in nominations_by_award_id)


def _is_worth_proposing(round_: BlocRound, unit_id: str, award_id: str) -> bool:
    """Return False after the vote unless the unit is asked for a dossier. A loser's is accepted, but ends at once."""
    return round_.stage in STAGES_TAKING_NOMINATIONS or award_id in list_awards_asked_of(round_, unit_id)


def list_awards_proposable_today(
    queries: CaseQueries,
    rulebooks: Rulebooks,
    names: DisplayNames,
    visibility: Visibility,
    actor: Actor,
    now: datetime,
) -> list[AwardOpening]:
    """List the awards that the actor's units may propose today, bloc rounds first."""
    direct_unit_ids = actor.without_inherited_roles().scopes(Role.UNIT_OFFICER, now)
    active_unit_ids = set(filter(names.is_unit_active, actor.scopes(Role.UNIT_OFFICER, now)))
    unit_ids = sorted(active_unit_ids, key=lambda unit_id: (unit_id not in direct_unit_ids, unit_id))
    today = to_local_date(now)
    merit = CommendationKind.MERIT

    openings = []
    for unit_id, round_ in product(unit_ids, queries.list_open_rounds(visibility.round_ids)):
        may_act_for_unit = limit_actor_to_round(actor, round_, now).holds(Role.UNIT_OFFICER, unit_id, now)
        if may_act_for_unit and can_unit_still_propose(round_, unit_id):
            unit_kind = names.unit_histories.get_history(unit_id).kind
            awards = list_awards_open_to_unit_kind(unit_kind, rulebooks.of(round_), merit, in_bloc=True)
            awards = tuple(award for award in awards if can_unit_still_propose(round_, unit_id, award.id))
            openings.append(
                AwardOpening(unit_id=unit_id, year=round_.year, kind=merit, award_rules=awards, round=round_)
            )

    for unit_id in unit_ids:
        rules_in_force = rulebooks.in_force(queries.get_province_of_unit(unit_id).id)
        unit_kind = names.unit_histories.get_history(unit_id).kind
        for year, kind in product(rules_in_force.list_open_award_years(today), CommendationKind):
            rulebook = rules_in_force.select_rulebook_for_case(kind, year, today)
            if awards := list_awards_open_to_unit_kind(unit_kind, rulebook, kind, in_bloc=False):
                openings.append(AwardOpening(unit_id, year, kind, awards))
    return openings


def list_awards_open_to_unit_kind(
    unit_kind: UnitKind | None, rulebook: Rulebook, commendation_kind: CommendationKind, *, in_bloc: bool
) -> tuple[AwardRule, ...]:
    """List a unit's awards of this kind whose route starts in a bloc, or outside one."""
    return tuple(
        rule
        for rule in rulebook.awards
        if is_award_open_to_unit_kind(rule, unit_kind)
        and any((route[0] is Station.BLOC) is in_bloc for route in rule.ways(commendation_kind).values())
    )

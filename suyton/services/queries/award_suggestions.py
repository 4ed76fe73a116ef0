"""Suggests the awards that a unit could propose a nominee for today."""

from collections.abc import Iterable
from dataclasses import dataclass, replace
from datetime import date

from suyton.adapters.persistence.case_queries import CaseQueries
from suyton.domain.errors import AwardOnlyForBlocUnits
from suyton.domain.nomination.candidature import Candidature, route_begins_in_bloc
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.record.award_suggestions import AwardFit, suggest_awards, suits_nominee
from suyton.domain.record.record import Claim, SubjectRecord
from suyton.domain.round.state import BlocRound
from suyton.domain.rules.award_rules import UnitKind
from suyton.domain.rules.rulebook import AwardRule
from suyton.ports import Rulebooks
from suyton.services.acts.nomination_builder import choose_nomination_rulebook
from suyton.services.queries.proposable_awards import AwardOpening


@dataclass(frozen=True)
class AwardSuggestion:
    candidature: Candidature
    award_rule: AwardRule
    round: BlocRound | None
    fit: AwardFit


def list_award_suggestions(
    queries: CaseQueries,
    rulebooks: Rulebooks,
    openings: Iterable[AwardOpening],
    nominee: Candidature,
    record: SubjectRecord,
    unit_kind: UnitKind | None,
    today: date,
) -> list[AwardSuggestion]:
    """Suggest the awards that are open to a nominee, except those for which the nominee is already proposed."""
    options_by_award_id = {}
    for opening in openings:
        if (opening.unit_id, opening.year, opening.kind) != (nominee.unit_id, nominee.year, nominee.kind):
            continue
        round_id = opening.round.id if opening.round else ""
        for rule in opening.award_rules:
            is_route_open = _is_route_open(nominee, rule, opening)
            if is_route_open and suits_nominee(rule, unit_kind, is_within_unit=nominee.is_within_unit):
                candidature = replace(nominee, award_id=rule.id, round_id=round_id)
                options_by_award_id[rule.id] = (candidature, rule, opening)

    existing_cases = queries.find_nominations_by_id(
        [candidature.nomination_id for candidature, _rule, _opening in options_by_award_id.values()]
    )
    proposed_award_ids = {
        case.award_id
        for case in existing_cases.values()
        if case.stage is not NominationStage.WITHDRAWN and case.kind is nominee.kind
    }

    province = queries.get_province_of_unit(nominee.unit_id)
    claims = (
        (
            Claim(award_id, nominee.year, nominee.kind, on=today),
            choose_nomination_rulebook(rulebooks, candidature, opening.round or province, today),
        )
        for award_id, (candidature, _rule, opening) in options_by_award_id.items()
        if award_id not in proposed_award_ids
    )
    bloc_award_ids = {
        award_id for award_id, (_candidature, _rule, opening) in options_by_award_id.items() if opening.round
    }

    suggestions = []
    for fit in suggest_awards(record, claims, bloc_award_ids):
        candidature, rule, opening = options_by_award_id[fit.claim.award_id]
        suggestions.append(
            AwardSuggestion(replace(candidature, ground_id=fit.claim.ground_id), rule, opening.round, fit)
        )
    return suggestions


def _is_route_open(nominee: Candidature, rule: AwardRule, opening: AwardOpening) -> bool:
    try:
        return route_begins_in_bloc(nominee, rule) is bool(opening.round)
    except AwardOnlyForBlocUnits:
        return False

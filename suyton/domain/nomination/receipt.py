"""The real day on which the standing body received a dossier, where it differs from the day of entry."""

from dataclasses import replace
from datetime import date, datetime, time

from suyton.domain import errors
from suyton.domain.calendar import HANOI
from suyton.domain.nomination.bodies import build_appraisal_publication, find_dossier_lateness
from suyton.domain.nomination.incidents import Outcome
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.rules.terms import Station, is_subject_within_unit


def get_first_day_of_achievement(case: Nomination) -> date:
    return case.achieved_from or date(case.year, 1, 1)


def check_day_of_receipt(case: Nomination, day: date, at: datetime) -> None:
    """Raise unless the day lies between the beginning of the achievement and today."""
    if day > at.astimezone(HANOI).date():
        raise errors.DayAhead(day=f"{day:%d/%m/%Y}")
    first = get_first_day_of_achievement(case)
    if day < first:
        raise errors.DayTooEarly(day=day.isoformat(), first=first.isoformat())


def with_day_of_receipt(case: Nomination, day: date, rulebook: Rulebook) -> Nomination:
    """Set the day of receipt and judge lateness again. A waiver stays while the dossier is still late."""
    received_at = datetime.combine(day, time(), HANOI)
    rule, before = rulebook.award(case.award_id), case.lateness
    late = None if case.has_complained_rightly else find_dossier_lateness(case, rule, received_at)
    if late and before:
        late = replace(late, waived_by=before.waived_by, reason=before.reason)
    elif late:
        case = replace(case, outcome=Outcome.LATE.value, reason="")
    elif case.outcome in {Outcome.LATE, Outcome.LATENESS_WAIVED}:
        case = replace(case, outcome="", reason="")
    return replace(case, received_at=received_at, lateness=late)


def with_rulebook(case: Nomination, rulebook: Rulebook) -> Nomination:
    """Put a case in appraisal under these rules; raise if they do not lead its award through the appraisal."""
    if rulebook.pack_sha256 == case.pack_sha256:
        return replace(case, pack_reason=rulebook.chosen_because)
    rule = rulebook.award(case.award_id)
    route = rule.route(
        case.kind, within=is_subject_within_unit(case.subject_kind, case.subject_id, case.record_unit_id)
    )
    if route[0] is not Station.APPRAISAL or case.subject_kind not in rule.subjects_for(case.kind):
        raise errors.OtherRulesDoNotFit(pack=rulebook.pack_id)
    is_published = case.publication is not None and (case.publication.until or case.publication.objections)
    return replace(
        case,
        pack_id=rulebook.pack_id,
        pack_sha256=rulebook.pack_sha256,
        pack_reason=rulebook.chosen_because,
        route=route,
        # Without a claimed ground, the record is judged on every ground of the award.
        ground_id=case.ground_id if any(one.id == case.ground_id for one in rule.grounds) else "",
        rewards_year=rulebook.rewards_year(case.award_id, case.kind),
        shares_initiatives_with=rulebook.shares_initiatives(case.award_id),
        publication=case.publication if is_published else build_appraisal_publication(rule),
    )

"""Finds rules that are valid singly but cannot take effect together.

A conflict refuses a change by page or API, and fails ``suyton rules check``. It does not stop the
service from starting, because rules stored before 1.2.0 may conflict.
"""

import re
from collections.abc import Collection, Iterator
from dataclasses import dataclass, replace
from operator import attrgetter

from suyton.adapters.rules.pack_parsing import Pack
from suyton.adapters.rules.rulebook_builder import find_award_provision
from suyton.adapters.rules.table_parsing import LAST_YEAR_UNTIL
from suyton.domain.errors import RuleConflict
from suyton.domain.record.record import DISCIPLINE_LEVELS, INITIATIVE_SCOPES, RatingLevel
from suyton.domain.rules.allowance import Allowance, AllowanceScope, IfExceeded, Milestone
from suyton.domain.rules.award_rules import CommendationKind, Condition, CutOff, Measure, Station, SubjectKind
from suyton.domain.rules.pack_display import Origin, extract_award_id
from suyton.domain.rules.province_rules import BLOC_SCALE_PREFIX
from suyton.domain.rules.rulebook import AwardRule, BallotRule, CandidateRule, Rulebook

EARLIEST_DEADLINE_MONTH = 6
"""No year can be judged before June, when the school year ends. An earlier last day must mean the next year."""
MAX_YEARS_LATER = 100
"""A larger number is a year that was written where a number of years belongs."""

_BALLOTS_BY_SCOPE = {
    AllowanceScope.BLOC: ("bloc_ballot", "council_ballot"),
    AllowanceScope.SITTING: ("council_ballot",),
}
"""The ballots that all cases of one bloc or sitting pass together."""
_STATIONS_BY_SCOPE = {
    AllowanceScope.BLOC: {Station.BLOC},
    AllowanceScope.SITTING: {Station.COUNCIL, Station.STANDING_COMMITTEE},
}
_ID = re.compile("[a-z0-9_]+")
Facts = dict[str, str | int]


@dataclass(frozen=True)
class Conflict:
    path: str
    """The provision that cannot take effect."""
    message_params: tuple[tuple[str, str | int], ...]

    @property
    def refusal(self) -> RuleConflict:
        return RuleConflict(path=self.path, award=extract_award_id(self.path), **dict(self.message_params))


def list_conflicts(pack: Pack, rulebook: Rulebook, bloc_ids: Collection[str] | None = None) -> Iterator[Conflict]:
    """List the conflicts of the province's rules. The ids of blocs are checked if ``bloc_ids`` is given.

    Each check yields the parameters of a conflict's message, among which ``variant`` selects the sentence.
    """
    for path, provision in pack.provisions.items():
        value = provision.value
        conflict_params: list[Facts] = []
        if isinstance(value, Allowance):
            conflict_params += _check_allowance(pack, rulebook.award(value.award_id), value)
        elif isinstance(value, Condition):
            conflict_params += _check_condition(rulebook, value)
            if provision.origin is not Origin.STATE:
                conflict_params += _check_condition_fits_routes(rulebook.award(extract_award_id(path)), value)
        elif isinstance(value, CutOff):
            conflict_params += _check_submission_deadline(pack, rulebook, path, value)
        if bloc_ids is not None:
            conflict_params += (
                {"variant": "bloc_unknown", "bloc": bloc_id}
                for bloc_id in _list_blocs(path, value)
                if bloc_id not in bloc_ids
            )
        yield from (Conflict(path, tuple(params.items())) for params in conflict_params)

    for award in rulebook.awards:
        if award.candidates is CandidateRule.ANY_MEMBER and award.must_lead_bloc:
            yield Conflict(f"award.{award.id}.candidates", (("variant", "must_lead"),))


def _check_submission_deadline(pack: Pack, rulebook: Rulebook, path: str, last_day: CutOff) -> Iterator[Facts]:
    """Yield a conflict if a submission deadline is too late, too early, or after the award year's closing day."""

    def format_day(cut_off: CutOff) -> str:
        return f"{cut_off.day:02}/{cut_off.month:02}"

    is_set_by_province = pack.provisions[path].origin is not Origin.STATE
    sort_key = attrgetter("years_later", "month", "day")
    closing_day = pack.provisions[LAST_YEAR_UNTIL].value if LAST_YEAR_UNTIL in pack.provisions else None

    if last_day.years_later > MAX_YEARS_LATER:
        yield {"variant": "late_last_day", "years": str(last_day.years_later)}
    elif _is_deadline_too_early(rulebook, path, last_day):
        yield {"variant": "early_last_day", "day": format_day(last_day)}
    elif (
        is_set_by_province
        and isinstance(closing_day, CutOff)
        and last_day.years_later
        and sort_key(last_day) > sort_key(closing_day)
    ):
        yield {"variant": "after_closing", "day": format_day(last_day), "closing": format_day(closing_day)}


def _is_deadline_too_early(rulebook: Rulebook, path: str, last_day: CutOff) -> bool:
    """Return whether a submission deadline is too early for the year to be assessed.

    A province's own awards that do not begin in a bloc are exempt.
    """
    if path == LAST_YEAR_UNTIL:
        return not last_day.years_later and (last_day.month, last_day.day) != (12, 31)
    awards = rulebook.only([extract_award_id(path)]).awards
    has_own_season = any(award.is_own and not award.begins_in_bloc for award in awards)
    return not last_day.years_later and last_day.month < EARLIEST_DEADLINE_MONTH and not has_own_season


def _list_blocs(path: str, value: object) -> tuple[str, ...]:
    if isinstance(value, Allowance):
        return value.bloc_ids
    return (path.removeprefix(BLOC_SCALE_PREFIX),) if path.startswith(BLOC_SCALE_PREFIX) else ()


def _check_allowance(pack: Pack, award: AwardRule, allowance: Allowance) -> Iterator[Facts]:
    if not award.is_retired and not _applies_to_any_case(award, allowance):
        yield {"variant": "counts_nothing", "per": allowance.per}
        return
    for ballot_field in _BALLOTS_BY_SCOPE.get(allowance.per, ()):
        yield from _check_ballot_can_fill_allowance(pack, award, allowance, ballot_field)
    for other_allowance in award.allowances:
        if (
            _is_cap_on(award, other_allowance, allowance)
            and other_allowance.number is not None
            and other_allowance.number < (allowance.number or 0)
        ):
            yield {
                "variant": "above_other",
                "other": other_allowance.id,
                "number": allowance.number or 0,
                "quota": other_allowance.number,
            }


def _is_cap_on(award: AwardRule, cap: Allowance, allowance: Allowance) -> bool:
    """Return whether every case that counts against ``allowance`` is also limited by ``cap``."""
    cap_refuses = cap.if_exceeded is IfExceeded.REFUSE
    milestones = list(Milestone)
    # Many may be proposed for few awards, so a lower number at a later step is no conflict.
    cap_refuses_first = cap_refuses and milestones.index(cap.milestone) <= milestones.index(allowance.milestone)

    if allowance.per is not AllowanceScope.BLOC:
        ignored_fields = {"id", "source", "number", "if_exceeded", "counted_from"}
        return (
            cap_refuses_first
            and replace(cap, **{name: getattr(allowance, name) for name in ignored_fields}) == allowance
        )

    if cap.except_ground or not cap.counts(CommendationKind.MERIT, SubjectKind.COLLECTIVE, ground_id=""):
        return False
    # An allowance that names no bloc is the default for all blocs, for which "" stands here.
    have_common_bloc = bool(set(cap.bloc_ids or [""]) & set(allowance.bloc_ids or [""]))
    if cap.per is AllowanceScope.BLOC and have_common_bloc:
        return cap_refuses_first or award.candidates is CandidateRule.TOP_SCORER
    return cap_refuses and cap.per is AllowanceScope.YEAR


def _check_ballot_can_fill_allowance(
    pack: Pack, award: AwardRule, allowance: Allowance, ballot_field: str
) -> Iterator[Facts]:
    """Yield a conflict if the award's ``bloc_ballot`` or ``council_ballot`` cannot elect as many as the allowance."""
    ballot_rule: BallotRule = getattr(award, ballot_field)
    quota_provision = find_award_provision(pack, award.id, f"{ballot_field}.quota")
    params: Facts = {"ballot": ballot_field, "number": allowance.share or allowance.number or 0}
    # A share grows with the bloc. A quota that the province has set itself is meant to cap it.
    is_capped_by_pack = bool(allowance.share) and quota_provision is not None and quota_provision.origin is Origin.STATE
    if ballot_rule.quota is not None and (is_capped_by_pack or (allowance.number or 0) > ballot_rule.quota):
        yield params | {"variant": "above_quota", "quota": ballot_rule.quota}
    elif ballot_rule.choose_at_most and not ballot_rule.has_marks_to_elect(allowance.number or 0):
        yield params | {"variant": "too_few_marks", "marks": ballot_rule.choose_at_most}


def _applies_to_any_case(award: AwardRule, allowance: Allowance) -> bool:
    """Return whether the allowance applies to at least one of the award's routes and kinds of nominee."""
    required_stations = _STATIONS_BY_SCOPE.get(allowance.per)
    kinds = [CommendationKind.MOVEMENT] if allowance.per is AllowanceScope.MOVEMENT else list(CommendationKind)
    subject_kinds = set(award.subjects)
    if allowance.per is AllowanceScope.BLOC:
        subject_kinds &= {SubjectKind.COLLECTIVE, SubjectKind.ENTERPRISE}

    for kind in kinds:
        has_route = any(
            required_stations is None or required_stations.intersection(route) for route in award.ways(kind).values()
        )
        if has_route and any(allowance.counts(kind, subject_kind, ground_id="") for subject_kind in subject_kinds):
            return True
    return False


def _check_condition_fits_routes(award: AwardRule, condition: Condition) -> Iterator[Facts]:
    """Report a condition that tests a bloc's scores or a movement, but applies to cases without a bloc or movement."""
    ground_kinds: list[CommendationKind] = []
    for ground in award.grounds:
        if condition in ground.conditions:
            ground_kinds.extend(ground.kinds)

    kinds_and_routes = []
    for kind in condition.kinds or ground_kinds or CommendationKind:
        kinds_and_routes += [(kind, route) for route in award.ways(kind).values()]

    if condition.measure is Measure.LEADS_BLOC and not any(Station.BLOC in route for _, route in kinds_and_routes):
        yield {"variant": "no_bloc"}
    if condition.measure is Measure.MOVEMENT_YEARS and any(
        kind is not CommendationKind.MOVEMENT for kind, _ in kinds_and_routes
    ):
        yield {"variant": "no_movement"}


def _check_condition(rulebook: Rulebook, condition: Condition) -> Iterator[Facts]:
    """Yield a conflict if a condition lacks its accepted values, or names a value that no fact can have."""
    award_ids = [award.id for award in rulebook.awards]
    ratings = [level.value for level in RatingLevel]
    known_values = {
        Measure.RATING: ratings,
        Measure.HONOUR: award_ids,
        Measure.MEMBER_HONOUR: award_ids,
        Measure.RATING_OR_HONOUR: [*ratings, *award_ids],
        Measure.INITIATIVE: [*INITIATIVE_SCOPES],
        Measure.NO_DISCIPLINE: [*DISCIPLINE_LEVELS],
    }.get(condition.measure, condition.any_of)

    if known_values and not condition.any_of:
        yield {"variant": "no_content", "known": ", ".join(known_values)}
    if condition.measure is Measure.SHARE and condition.at_least is None:
        yield {"variant": "no_least_share"}

    for prerequisite in condition.held:
        for value in (prerequisite.award_id, *prerequisite.besides):
            if value not in (*award_ids, *ratings) and _ID.fullmatch(value):
                yield {"variant": "value_unknown", "value": value, "known": ", ".join(award_ids)}

    # An imported award keeps its name, so only what looks like an id must be a known award.
    takes_names = condition.measure in {Measure.HONOUR, Measure.RATING_OR_HONOUR}
    for value in condition.any_of:
        is_award_name = takes_names and not _ID.fullmatch(value)
        if value not in known_values and not is_award_name:
            yield {"variant": "value_unknown", "value": value, "known": ", ".join(known_values)}

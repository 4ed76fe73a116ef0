"""The awards that units registered for in a year or movement, compared with their nominations."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace

from api.pages.base.act_forms import FormOptions, build_unit_choice
from api.pages.base.context import PageContext
from suyton.adapters.persistence.queries.nomination_queries import CaseIndexRow
from suyton.domain.round.plan import Registration


@dataclass(frozen=True)
class AwardTarget:
    """One award of a unit: whether the unit registered for it, and its nomination."""

    award_id: str
    is_registered: bool
    case: CaseIndexRow | None = None


@dataclass(frozen=True)
class UnitTargets:
    unit_id: str
    registration: Registration | None
    every: tuple[AwardTarget, ...]


def list_unit_award_targets(
    registrations: Mapping[str, Registration | None], cases: Iterable[CaseIndexRow]
) -> list[UnitTargets]:
    """List each unit's registered and nominated awards, the units in `registrations` first."""
    reached: dict[str, list[CaseIndexRow]] = {unit: [] for unit in registrations}
    for case in cases:
        reached.setdefault(case.unit_id, []).append(case)
    return [_build_unit_award_targets(unit, registrations.get(unit), own) for unit, own in reached.items()]


def _build_unit_award_targets(
    unit: str, registration: Registration | None, cases: Sequence[CaseIndexRow]
) -> UnitTargets:
    aimed_at = registration.award_ids if registration else ()
    begun = {case.award_id for case in cases}
    reached = (AwardTarget(case.award_id, case.award_id in aimed_at, case) for case in cases)
    ahead = (AwardTarget(award, is_registered=True) for award in aimed_at if award not in begun)
    return UnitTargets(unit, registration, (*reached, *ahead))


def build_registration_form_options(
    ctx: PageContext, units: Sequence[str], awards: Iterable[str], registrations: Mapping[str, Registration | None]
) -> FormOptions:
    """Build the form's options, prefilled with the earlier registration if there is only one unit."""
    options = ctx.build_select_options("award_short", awards)
    offer = build_unit_choice(ctx.name_lookup.list_unit_options(units), "unit_id", award_ids=options)
    previous = registrations.get(units[0]) if len(units) == 1 else None
    so_far = {"award_ids": previous.award_ids, "targets": previous.targets} if previous else {}
    return replace(offer, defaults={**offer.defaults, **so_far})

"""The awards that units registered for in a year or movement, compared with their nominations."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace

from api.pages.base.act_forms import FormOptions, build_unit_choice
from api.pages.base.context import PageContext
from suyton.adapters.persistence.queries.nomination_queries import CaseIndexRow
from suyton.domain.round.plan_and_targets import Registration


@dataclass(frozen=True)
class AwardTarget:
    """One award of a unit: whether the unit registered for it, and its nomination."""

    award_id: str
    is_registered: bool
    nomination: CaseIndexRow | None = None


@dataclass(frozen=True)
class UnitTargets:
    unit_id: str
    registration: Registration | None
    award_targets: tuple[AwardTarget, ...]


def list_unit_award_targets(
    registrations_by_unit_id: Mapping[str, Registration | None], cases: Iterable[CaseIndexRow]
) -> list[UnitTargets]:
    """List each unit's registered and nominated awards, the units in `registrations_by_unit_id` first."""
    cases_by_unit_id: dict[str, list[CaseIndexRow]] = {unit_id: [] for unit_id in registrations_by_unit_id}
    for case in cases:
        cases_by_unit_id.setdefault(case.unit_id, []).append(case)
    return [
        _build_unit_award_targets(unit_id, registrations_by_unit_id.get(unit_id), unit_cases)
        for unit_id, unit_cases in cases_by_unit_id.items()
    ]


def _build_unit_award_targets(
    unit_id: str, registration: Registration | None, cases: Sequence[CaseIndexRow]
) -> UnitTargets:
    registered_award_ids = registration.award_ids if registration else ()
    nominated_award_ids = {case.award_id for case in cases}
    nominated_targets = (AwardTarget(case.award_id, case.award_id in registered_award_ids, case) for case in cases)
    remaining_targets = (
        AwardTarget(award_id, is_registered=True)
        for award_id in registered_award_ids
        if award_id not in nominated_award_ids
    )
    return UnitTargets(unit_id, registration, (*nominated_targets, *remaining_targets))


def build_registration_form_options(
    ctx: PageContext,
    unit_ids: Sequence[str],
    award_ids: Iterable[str],
    registrations_by_unit_id: Mapping[str, Registration | None],
) -> FormOptions:
    """Build the form's options, prefilled with the earlier registration if there is only one unit."""
    award_options = ctx.build_select_options("award_short", award_ids)
    form_options = build_unit_choice(ctx.name_lookup.list_unit_options(unit_ids), "unit_id", award_ids=award_options)
    registration = registrations_by_unit_id.get(unit_ids[0]) if len(unit_ids) == 1 else None
    earlier_values = {"award_ids": registration.award_ids, "targets": registration.targets} if registration else {}
    return replace(form_options, defaults={**form_options.defaults, **earlier_values})

"""The awards that units registered for in a year or movement, compared with their nominations."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace

from api.pages.base.act_forms import Offer, offer_unit_choice
from api.pages.base.context import PageContext
from suyton.adapters.persistence.nomination_queries import CaseListRow
from suyton.domain.round.plan import Registration


@dataclass(frozen=True)
class Aim:
    """One award of a unit: whether the unit registered for it, and its nomination."""

    award_id: str
    is_registered: bool
    case: CaseListRow | None = None
    """The nomination for this award, or None if there is none yet."""


@dataclass(frozen=True)
class Aims:
    """One unit's registration and its progress towards each award."""

    unit_id: str
    registration: Registration | None
    every: tuple[Aim, ...]


def list_unit_aims(registrations: Mapping[str, Registration | None], cases: Iterable[CaseListRow]) -> list[Aims]:
    """List aims by unit: the units in `registrations` first, then other nominated units."""
    reached: dict[str, list[CaseListRow]] = {unit: [] for unit in registrations}
    for case in cases:
        reached.setdefault(case.unit_id, []).append(case)
    return [_aims(unit, registrations.get(unit), own) for unit, own in reached.items()]


def _aims(unit: str, registration: Registration | None, cases: Sequence[CaseListRow]) -> Aims:
    aimed_at = registration.award_ids if registration else ()
    begun = {case.award_id for case in cases}
    reached = (Aim(case.award_id, case.award_id in aimed_at, case) for case in cases)
    ahead = (Aim(award, True) for award in aimed_at if award not in begun)
    return Aims(unit, registration, (*reached, *ahead))


def registering(
    ctx: PageContext, units: Sequence[str], awards: Iterable[str], made: Mapping[str, Registration | None]
) -> Offer:
    """Build the registration offer; for a single unit, prefill its earlier registration."""
    options = ctx.worded("award_short", awards)
    offer = offer_unit_choice(ctx.names.to_choose(units), "unit_id", award_ids=options)
    previous = made.get(units[0]) if len(units) == 1 else None
    so_far = {"award_ids": previous.award_ids, "targets": previous.targets} if previous else {}
    return replace(offer, defaults={**offer.defaults, **so_far})

"""Proposing another unit, or somebody who belongs to one. That unit is the nominee's home unit and keeps the record."""

from collections.abc import Iterator
from dataclasses import replace

from suyton.domain.errors import HomeUnitMustPropose
from suyton.domain.name_matching import KnownNames, canonicalize_name
from suyton.domain.nomination.candidature import Candidature
from suyton.domain.record.identity import find_name_prefix, is_bare_section, strip_collective_words
from suyton.domain.rules.award_rules import NON_UNIT_SUBJECT_KINDS, Station
from suyton.domain.rules.rulebook import AwardRule
from suyton.domain.units.organisation import UnitHistories
from suyton.domain.units.parents import is_unit_above


def check_may_propose_for_home_unit(candidature: Candidature, award: AwardRule, units: UnitHistories) -> None:
    """Check that a unit may propose another unit's nominee for this award.

    Raises HomeUnitMustPropose if the route goes through a bloc, or if the home unit's head decides and the proposing
    unit is not above the home unit. Raises RouteUnknown or AwardOnlyForBlocUnits if the award has no route for the
    nominee.
    """
    if not candidature.home_unit_id:
        return
    route = award.route(candidature.kind, within=candidature.is_within_unit)
    is_proposer_above_home_unit = is_unit_above(units, candidature.unit_id, candidature.home_unit_id)
    if (
        candidature.round_id
        or Station.BLOC in route
        or (Station.UNIT_DECISION in route and not is_proposer_above_home_unit)
    ):
        raise HomeUnitMustPropose(award=award.id)


def find_named_unit(candidature: Candidature, unit_names: KnownNames) -> tuple[str, str]:
    """Find a unit mentioned in the nominee's name or workplace; return its id (or "") and the workplace within it.

    “Phòng Tham mưu, Công an tỉnh” is the workplace “Phòng Tham mưu” at the unit “Công an tỉnh”.
    """
    address = candidature.particulars.address
    if unit_id := find_unit_that_is_nominee(candidature, unit_names):
        return unit_id, ""
    for workplace, unit_name in _split_at_each_comma(address):
        if unit_id := unit_names.find_code_by_name(unit_name):
            return unit_id, workplace
    return "", address


def find_unit_that_is_nominee(candidature: Candidature, unit_names: KnownNames) -> str:
    """Return the id of the unit that the nominee's name stands for, or "" if the nominee is no whole unit."""
    address = candidature.particulars.address
    has_address_outside_units = address and not unit_names.find_code_by_name(address)
    if (
        candidature.subject_kind in NON_UNIT_SUBJECT_KINDS
        or has_address_outside_units
        or is_bare_section(candidature.subject_name)
    ):
        return ""
    name = candidature.subject_name
    return unit_names.find_code_by_name(name) or unit_names.find_code_by_name(strip_collective_words(name))


def find_unit_named_in_post(post: str, units: UnitHistories) -> str:
    """Return the id of the unit with whose name a post ends, as in “Hiệu trưởng Trường THPT Ba Bể”, or ""."""
    canonical_post = canonicalize_name(post)
    for unit in units.by_id.values():
        if any(canonical_post.endswith(f" {canonicalize_name(name)}") for name in unit.all_names if name):
            return unit.unit_id
    return ""


def _split_at_each_comma(text: str) -> Iterator[tuple[str, str]]:
    parts = text.split(",")
    for position in range(len(parts)):
        yield ",".join(parts[:position]).strip(), ",".join(parts[position:])


def with_home_unit(
    candidature: Candidature, unit_id: str, unit_name: str, workplace: str, *, is_unit_itself: bool
) -> Candidature:
    """Return the candidature with its home unit, which papers then print in place of the proposing unit."""
    particulars = replace(candidature.particulars, address=", ".join(filter(None, (workplace, unit_name))))
    moved_candidature = replace(candidature, home_unit_id=unit_id, workplace=workplace, particulars=particulars)
    if not is_unit_itself:
        return moved_candidature

    particulars = replace(particulars, name_prefix=find_name_prefix(candidature.subject_name, unit_name))
    return replace(moved_candidature, subject_id=unit_id, subject_name=unit_name, particulars=particulars)

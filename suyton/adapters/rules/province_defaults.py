"""Lets the defaults in a province's file tighten every award, and lists the awards that they do not reach."""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from enum import StrEnum

from suyton.adapters.rules.pack_parsing import Pack
from suyton.adapters.rules.provision import Provision
from suyton.adapters.rules.provision_descriptions import describe_provision
from suyton.adapters.rules.rulebook_builder import find_award_provision
from suyton.adapters.rules.validation import is_looser, keep_silent_members_in_count
from suyton.domain.rules.award_rules import CutOff
from suyton.domain.rules.pack_display import Origin

TIGHTENED_SUFFIX = "+r2"
"""Marks the editions whose rules differ from what releases before 1.5.0 read in the same file.

Cases that were opened then keep their edition, and the unchanged file needs no new ``version``.
"""


class NotReached(StrEnum):
    """Why a file's default does not apply to an award."""

    SET_BY_PROVINCE = "set_by_province"
    PACK_IS_STRICTER = "pack_is_stricter"


@dataclass(frozen=True)
class UnreachedAward:
    default_path: str
    reason: NotReached
    award_id: str


def tighten_packs(packs: tuple[Pack, ...], national_packs: tuple[Pack, ...]) -> tuple[Pack, ...]:
    """Correct the packs, to which a file has been applied, wherever they are looser than the file or the law."""
    corrections = [
        dict(_correct_defaults(pack, national_pack)) | keep_silent_members_in_count(pack.provisions, national_pack)
        for pack, national_pack in zip(packs, national_packs, strict=True)
    ]
    if not any(corrections):
        return packs

    # All packs get the suffix, because a case keeps it when its day of receipt moves it to another pack.
    return tuple(
        replace(
            pack,
            provisions={**pack.provisions, **corrected_provisions},
            edition_suffix=pack.edition_suffix + TIGHTENED_SUFFIX,
        )
        for pack, corrected_provisions in zip(packs, corrections, strict=True)
    )


def _correct_defaults(pack: Pack, national_pack: Pack) -> Iterator[tuple[str, Provision]]:
    """Give each national award the file's default, or the pack's value if the default is looser."""
    for key, default_provision in _list_file_defaults(pack):
        for award in national_pack.awards:
            path = f"award.{award.id}.{key}"
            current_provision = find_award_provision(pack, award.id, key) or default_provision
            has_provincial_override = path in pack.provisions and current_provision.origin is not Origin.STATE
            if has_provincial_override:
                continue

            national_provision = _find_national_provision(national_pack, award.id, key, default_provision)
            stricter_provision = default_provision
            if national_provision and is_looser(key, default_provision.value, national_provision.value):
                stricter_provision = national_provision
            if not _have_same_value(key, stricter_provision, current_provision):
                yield path, stricter_provision


def list_unreached_awards(pack: Pack) -> Iterator[UnreachedAward]:
    """List the awards that follow another value than one of the file's defaults."""
    for key, default_provision in _list_file_defaults(pack):
        for award in pack.awards:
            provision = pack.provisions.get(f"award.{award.id}.{key}", default_provision)
            if not _have_same_value(key, provision, default_provision):
                reason = NotReached.PACK_IS_STRICTER if provision.origin is Origin.STATE else NotReached.SET_BY_PROVINCE
                yield UnreachedAward(f"default.{key}", reason, award.id)


def _list_file_defaults(pack: Pack) -> Iterator[tuple[str, Provision]]:
    """Yield the key and the provision of each entry under ``[default]`` in the province's file."""
    for path, provision in pack.provisions.items():
        if path.startswith("default.") and provision.origin is Origin.FILE:
            yield path.removeprefix("default."), provision


def _find_national_provision(
    national_pack: Pack, award_id: str, key: str, default_provision: Provision
) -> Provision | None:
    """Return what a default would replace. A last day for one kind of unit replaces the award's general one."""
    provision = find_award_provision(national_pack, award_id, key)
    general_cut_off = find_award_provision(national_pack, award_id, "cut_off")
    if (
        not provision
        and general_cut_off
        and isinstance(general_cut_off.value, CutOff)
        and isinstance(default_provision.value, CutOff)
    ):
        return replace(
            general_cut_off, value=replace(general_cut_off.value, unit_kind=default_provision.value.unit_kind)
        )
    return provision


def _have_same_value(key: str, provision: Provision, other_provision: Provision) -> bool:
    description = describe_provision(key, provision)
    other_description = describe_provision(key, other_provision)
    return (description.code, description.facts) == (other_description.code, other_description.facts)

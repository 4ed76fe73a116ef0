"""Merges provisions: a later pack over its base pack, and a province's overlay over both."""

from collections.abc import Iterable
from dataclasses import replace

from suyton.adapters.rules.allowance_parsing import check_allowance_references
from suyton.adapters.rules.pack_parsing import AwardName, Overlay, Pack
from suyton.adapters.rules.provision import Provisions
from suyton.adapters.toml_reader import DataFileFault
from suyton.domain.rules.award_rules import Condition
from suyton.domain.rules.pack_display import Origin, extract_award_id


def merge_packs_with_bases(packs: Iterable[Pack]) -> tuple[Pack, ...]:
    """Merge each pack over its base, oldest first; raise DataFileFault for an invalid base or removal."""
    merged_packs: dict[str, Pack] = {}
    for pack in sorted(packs, key=lambda pack: pack.valid_from):
        if pack.based_on and pack.based_on not in merged_packs:
            expectation = "an older pack: " + (", ".join(merged_packs) or "there is none")
            raise DataFileFault(pack.file, "pack.based_on", f"is {pack.based_on!r}", expectation)
        if pack.omitted_base_paths and not pack.based_on:
            raise DataFileFault(pack.file, "pack.without", "has no base", "it with based_on")
        merged_packs[pack.id] = _merge_pack_with_base(pack, merged_packs[pack.based_on]) if pack.based_on else pack
    return tuple(merged_packs.values())


def apply_overlay(packs: tuple[Pack, ...], overlay: Overlay) -> tuple[Pack, ...]:
    """Apply the overlay to each pack, skipping awards it lacks; raise DataFileFault for one that no pack has."""
    award_ids: set[str] = set()
    paths = list(overlay.provisions)
    for pack in packs:
        award_ids.update(award.id for award in pack.awards)
        paths.extend(pack.provisions)

    for award in overlay.awards:
        if award.id in award_ids:
            expectation = "another id for an award of the province's own; given_name for the commemorative medal"
            raise DataFileFault(overlay.file, f"award.{award.id}.name_vi", "renames an award of the State", expectation)
    award_ids.update(award.id for award in overlay.awards)

    for path in overlay.provisions:
        award_id = extract_award_id(path)
        if award_id and award_id not in award_ids:
            expectation = "an award of a pack: " + ", ".join(sorted(award_ids))
            raise DataFileFault(overlay.file, path, "is about an award that no pack has", expectation)

    check_allowance_references(overlay.provisions, paths)
    return tuple(_apply_overlay_to_pack(pack, overlay) for pack in packs)


def _map_former_paths(pack: Pack) -> dict[str, str]:
    """Map the former path of each renamed condition to its current path."""
    paths_by_former_path = {}
    for path, provision in pack.provisions.items():
        if isinstance(provision.value, Condition):
            parent_path = path.rpartition(".")[0]
            for former_name in provision.value.formerly:
                paths_by_former_path[f"{parent_path}.{former_name}"] = path
    return paths_by_former_path


def resolve_former_names(pack: Pack, overrides: Provisions) -> Provisions:
    """Move the overrides of renamed conditions to the conditions' current paths.

    An override inherits the condition's former names only if it tests the same fact as the pack's condition.
    """
    new_paths = {
        old_path: new_path for old_path, new_path in _map_former_paths(pack).items() if new_path not in overrides
    }
    resolved_overrides = {new_paths.get(path, path): provision for path, provision in overrides.items()}

    for path, provision in resolved_overrides.items():
        province_value = provision.value
        national_value = pack.provisions[path].value if path in pack.provisions else None
        if isinstance(province_value, Condition) and isinstance(national_value, Condition):
            former_names = province_value.formerly or (
                national_value.formerly if province_value.any_of == national_value.any_of else ()
            )
            resolved_overrides[path] = replace(
                provision, value=replace(province_value, id=national_value.id, formerly=former_names)
            )
    return resolved_overrides


def _apply_overlay_to_pack(pack: Pack, overlay: Overlay) -> Pack:
    """Return the pack with the overlay's awards and provisions.

    From its second version, the overlay names the edition.
    """
    pack = replace(pack, awards=pack.awards + overlay.awards)
    award_ids = {award.id for award in pack.awards}
    overrides = {
        path: replace(provision, origin=Origin.FILE)
        for path, provision in resolve_former_names(pack, overlay.provisions).items()
        if not extract_award_id(path) or extract_award_id(path) in award_ids
    }

    edition_suffix = f"+{overlay.id}.{overlay.version}" if overlay.version > 1 else ""
    unapplied_paths = overlay.provisions.keys() - overrides
    old_and_new_paths = tuple(
        (old_path, new_path) for old_path, new_path in _map_former_paths(pack).items() if old_path in unapplied_paths
    )
    return replace(
        pack,
        provisions={**pack.provisions, **overrides},
        edition_suffix=edition_suffix,
        renamed_overrides=old_and_new_paths,
    )


def _merge_pack_with_base(pack: Pack, base: Pack) -> Pack:
    """Return the pack with the awards and provisions of its base, except the paths that it omits."""
    base_paths = (*base.provisions, *(f"award.{award.id}" for award in base.awards))
    for path in pack.omitted_base_paths:
        if not any(_is_path_under(base_path, path) for base_path in base_paths):
            problem = f"names {path!r}, which {base.id} does not have"
            raise DataFileFault(pack.file, "pack.without", problem, "paths of the base")

    inherited_provisions: Provisions = {
        path: provision
        for path, provision in base.provisions.items()
        if not any(_is_path_under(path, removed_path) for removed_path in pack.omitted_base_paths)
    }

    # An award that the base has too keeps its position. New awards come last.
    own_awards_by_id = {award.id: award for award in pack.awards}
    awards: list[AwardName] = []
    for base_award in base.awards:
        if f"award.{base_award.id}" not in pack.omitted_base_paths:
            awards.append(own_awards_by_id.pop(base_award.id, base_award))
    awards.extend(own_awards_by_id.values())
    return replace(pack, awards=tuple(awards), provisions={**inherited_provisions, **pack.provisions})


def _is_path_under(path: str, root: str) -> bool:
    return path == root or path.startswith(f"{root}.")

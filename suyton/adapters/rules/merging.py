"""Merges provisions: a later pack over its base pack, and a province's overlay over both."""

from collections.abc import Iterable
from dataclasses import replace

from suyton.adapters.rules.allowances import check_allowance_references
from suyton.adapters.rules.pack import AwardName, Overlay, Pack
from suyton.adapters.rules.provision import Provisions
from suyton.adapters.toml_reader import DataFileFault
from suyton.domain.rules.edition import Origin, extract_award_id
from suyton.domain.rules.terms import Condition


def merge_packs_with_bases(packs: Iterable[Pack]) -> tuple[Pack, ...]:
    """Merge each pack over its base, oldest first; raise DataFileFault for an invalid base or removal."""
    merged: dict[str, Pack] = {}
    for pack in sorted(packs, key=lambda one: one.valid_from):
        if pack.based_on and pack.based_on not in merged:
            allowed = "an older pack: " + (", ".join(merged) or "there is none")
            raise DataFileFault(pack.file, "pack.based_on", f"is {pack.based_on!r}", allowed)
        if pack.without and not pack.based_on:
            raise DataFileFault(pack.file, "pack.without", "has no base", "it with based_on")
        merged[pack.id] = _merge_pack_with_base(pack, merged[pack.based_on]) if pack.based_on else pack
    return tuple(merged.values())


def apply_overlay(packs: tuple[Pack, ...], overlay: Overlay) -> tuple[Pack, ...]:
    """Apply the overlay to each pack, skipping awards it lacks; raise DataFileFault for one that no pack has."""
    known = {name.id for pack in packs for name in pack.awards}
    for name in overlay.awards:
        if name.id in known:
            allowed = "another id for an award of the province's own; given_name for the commemorative medal"
            raise DataFileFault(overlay.file, f"award.{name.id}.name_vi", "renames an award of the State", allowed)
    known |= {name.id for name in overlay.awards}
    for path in overlay.provisions:
        award = extract_award_id(path)
        if award and award not in known:
            allowed = "an award of a pack: " + ", ".join(sorted(known))
            raise DataFileFault(overlay.file, path, "is about an award that no pack has", allowed)
    paths = (*overlay.provisions, *(path for pack in packs for path in pack.provisions))
    check_allowance_references(overlay.provisions, paths)
    return tuple(_apply_overlay_to_pack(pack, overlay) for pack in packs)


def _map_former_paths(pack: Pack) -> dict[str, str]:
    """Map the former path of each renamed condition to its current path."""
    return {
        f"{path.rpartition('.')[0]}.{name}": path
        for path, found in pack.provisions.items()
        if isinstance(found.value, Condition)
        for name in found.value.formerly
    }


def resolve_former_names(pack: Pack, overrides: Provisions) -> Provisions:
    """Move the overrides of renamed conditions to the conditions' current paths.

    An override inherits the condition's former names only if it tests the same fact as the pack's condition.
    """
    moved = {old: new for old, new in _map_former_paths(pack).items() if new not in overrides}
    resolved = {moved.get(path, path): found for path, found in overrides.items()}
    for path, found in resolved.items():
        ours = found.value
        law = pack.provisions[path].value if path in pack.provisions else None
        if isinstance(ours, Condition) and isinstance(law, Condition):
            formerly = ours.formerly or (law.formerly if ours.any_of == law.any_of else ())
            resolved[path] = replace(found, value=replace(ours, id=law.id, formerly=formerly))
    return resolved


def _apply_overlay_to_pack(pack: Pack, overlay: Overlay) -> Pack:
    pack = replace(pack, awards=pack.awards + overlay.awards)
    awards = {name.id for name in pack.awards}
    overrides = {
        path: replace(found, origin=Origin.FILE)
        for path, found in resolve_former_names(pack, overlay.provisions).items()
        if not extract_award_id(path) or extract_award_id(path) in awards
    }
    edition = f"+{overlay.id}.{overlay.version}" if overlay.version > 1 else ""
    renamed = tuple(one for one in _map_former_paths(pack).items() if one[0] in overlay.provisions.keys() - overrides)
    return replace(pack, provisions={**pack.provisions, **overrides}, overlay=edition, renamed_overrides=renamed)


def _merge_pack_with_base(pack: Pack, base: Pack) -> Pack:
    paths = (*base.provisions, *(f"award.{name.id}" for name in base.awards))
    for path in pack.without:
        if not any(_is_path_under(one, path) for one in paths):
            problem = f"names {path!r}, which {base.id} does not have"
            raise DataFileFault(pack.file, "pack.without", problem, "paths of the base")
    inherited: Provisions = {
        path: found
        for path, found in base.provisions.items()
        if not any(_is_path_under(path, left) for left in pack.without)
    }
    own = {name.id: name for name in pack.awards}
    awards: list[AwardName] = [own.pop(name.id, name) for name in base.awards if f"award.{name.id}" not in pack.without]
    merged = {**inherited, **pack.provisions}
    return replace(pack, awards=(*awards, *own.values()), provisions=merged)


def _is_path_under(path: str, root: str) -> bool:
    return path == root or path.startswith(f"{root}.")

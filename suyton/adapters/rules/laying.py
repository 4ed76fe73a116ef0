"""Merges provisions: a later pack over its base pack, and a province's overlay over both."""

from collections.abc import Iterable
from dataclasses import replace

from suyton.adapters.rules.pack import AwardName, Overlay, Pack
from suyton.adapters.rules.provision import Provisions
from suyton.adapters.toml_reader import DataFileFault
from suyton.domain.rules.edition import Origin, award_of


def complete_packs(packs: Iterable[Pack]) -> tuple[Pack, ...]:
    """Return every pack merged with its base, oldest first.

    Raises:
        DataFileFault: a pack's base is not an older pack, or the pack removes a path that its base
            does not have.
    """
    merged: dict[str, Pack] = {}
    for pack in sorted(packs, key=lambda one: one.valid_from):
        if pack.based_on and pack.based_on not in merged:
            allowed = "an older pack: " + (", ".join(merged) or "there is none")
            raise DataFileFault(pack.file, "pack.based_on", f"is {pack.based_on!r}", allowed)
        if pack.without and not pack.based_on:
            raise DataFileFault(pack.file, "pack.without", "has no base", "it with based_on")
        merged[pack.id] = _on_base(pack, merged[pack.based_on]) if pack.based_on else pack
    return tuple(merged.values())


def apply_overlay(packs: tuple[Pack, ...], overlay: Overlay) -> tuple[Pack, ...]:
    """Apply a province's overlay to each pack, skipping awards that the pack lacks.

    Raises:
        DataFileFault: the overlay refers to an award that no pack has.
    """
    known = {name.id for pack in packs for name in pack.awards}
    for path in overlay.provisions:
        award = award_of(path)
        if award and award not in known:
            allowed = "an award of a pack: " + ", ".join(sorted(known))
            raise DataFileFault(overlay.file, path, "is about an award that no pack has", allowed)
    return tuple(_province_on(pack, overlay) for pack in packs)


def _province_on(pack: Pack, overlay: Overlay) -> Pack:
    awards = {name.id for name in pack.awards}
    its_own = {
        path: replace(found, origin=Origin.FILE)
        for path, found in overlay.provisions.items()
        if not award_of(path) or award_of(path) in awards
    }
    edition = f"+{overlay.id}.{overlay.version}" if overlay.version > 1 else ""
    return replace(pack, provisions={**pack.provisions, **its_own}, overlay=edition)


def _on_base(pack: Pack, base: Pack) -> Pack:
    paths = (*base.provisions, *(f"award.{name.id}" for name in base.awards))
    for path in pack.without:
        if not any(_under(one, path) for one in paths):
            problem = f"names {path!r}, which {base.id} does not have"
            raise DataFileFault(pack.file, "pack.without", problem, "paths of the base")
    inherited: Provisions = {
        path: found for path, found in base.provisions.items() if not any(_under(path, left) for left in pack.without)
    }
    own = {name.id: name for name in pack.awards}
    awards: list[AwardName] = [own.pop(name.id, name) for name in base.awards if f"award.{name.id}" not in pack.without]
    merged = {**inherited, **pack.provisions}
    return replace(pack, awards=(*awards, *own.values()), provisions=merged)


def _under(path: str, root: str) -> bool:
    return path == root or path.startswith(f"{root}.")

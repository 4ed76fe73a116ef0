"""Parses rule packs and provincial overlays from TOML files."""

from dataclasses import dataclass, replace
from datetime import date
from pathlib import Path

from suyton.adapters.rules import tables, values
from suyton.adapters.rules.provision import Provision, Provisions, read_citation
from suyton.adapters.toml_reader import DataFileFault, Section
from suyton.domain.rules.terms import AwardCategory, Citation

HEAD = "pack.toml"
"""A pack's main file. Other files in its folder only add awards and provisions."""
NAMING = ("name_vi", "name_en", "category", "created_by")


@dataclass(frozen=True)
class AwardName:
    """What an award is called, and the clause that creates it."""

    id: str
    name_vi: str
    name_en: str
    citation: Citation
    phrase: str = ""
    category: AwardCategory = AwardCategory.FORM


@dataclass(frozen=True)
class Pack:
    """The rules of one legal period, which lasts until the next pack begins."""

    id: str
    file: str
    title: str
    valid_from: date
    because: str
    """Why awards decided in this period follow this pack, in Vietnamese, for the case's record."""
    awards: tuple[AwardName, ...]
    provisions: Provisions
    version: int = 1
    """Incremented when the pack is corrected after cases were opened under it."""
    based_on: str = ""
    without: tuple[str, ...] = ()
    """Paths of the base, such as ``award.<id>``, that this pack leaves out."""
    overlay: str = ""
    """The suffix that the province's overlay and own rules add to the edition, if any."""

    @property
    def edition(self) -> str:
        """The id that a case records: the pack, its version after the first, and the overlay."""
        return self.id + (f".{self.version}" if self.version > 1 else "") + self.overlay


@dataclass(frozen=True)
class Overlay:
    """A province's own provisions, applied on top of every pack."""

    id: str
    file: str
    province_id: str
    provisions: Provisions
    version: int = 1
    calendar: str = ""
    """The name, without .toml, of the province's own calendar file in ``calendar/``."""


def read_pack(file: Path) -> Pack:
    """Parse a pack from ``file`` and the other TOML files in its folder.

    Raises DataFileFault at the first error.
    """
    root = Section.read(file)
    pack = _head(root, file.parent.name)
    others = sorted(path for path in file.parent.glob("*.toml") if path.name != HEAD)
    for part in (root, *map(Section.read, others)):
        names, provisions = contents(part)
        for path in [f"award.{name.id}" for name in names] + list(provisions):
            if path in pack.provisions or path in {f"award.{name.id}" for name in pack.awards}:
                raise DataFileFault(part.file, path, "stands twice in the pack", "it once")
        merged = {**pack.provisions, **provisions}
        pack = replace(pack, awards=pack.awards + names, provisions=merged)
    return pack


def read_overlay(file: Path) -> Overlay:
    """Parse an overlay, which may omit whatever the pack already sets.

    Raises DataFileFault at the first error.
    """
    root = Section.read(file)
    head = root.section("overlay")
    overlay_id, province_id = head.text("id"), head.text("province_id")
    version = head.count("version") if head.has("version") else 1
    calendar = head.text("calendar", "")
    head.finish()
    names, provisions = contents(root)
    for name in names:
        key = f"award.{name.id}.name_vi"
        raise DataFileFault(root.file, key, "is not known here", "an award of a pack, unnamed")
    return Overlay(overlay_id, root.file, province_id, provisions, version, calendar)


def _head(root: Section, folder: str) -> Pack:
    head = root.section("pack")
    pack = Pack(
        id=head.text("id"),
        file=root.file,
        title=head.text("title"),
        valid_from=head.day("valid_from"),
        because=head.text("because"),
        awards=(),
        provisions={},
        version=head.count("version") if head.has("version") else 1,
        based_on=head.text("based_on", ""),
        without=head.texts("without") if head.has("without") else (),
    )
    head.finish()
    if pack.id != folder:
        head.fault("id", f"is {pack.id!r}", f"the name of its folder, {folder!r}")
    return pack


def contents(root: Section) -> tuple[tuple[AwardName, ...], dict[str, Provision]]:
    """Parse a file's award names and its provisions by path, but not its header."""
    provisions = tables.read_tables(root)
    names: list[AwardName] = []
    if root.has("award"):
        awards = root.section("award")
        for award_id in awards.names():
            award = awards.section(award_id)
            if any(award.has(name) for name in NAMING):
                names.append(_award_name(award_id, award))
            provisions |= tables.read_award(award)
            award.finish()
    root.finish()
    return tuple(names), provisions


def _award_name(award_id: str, award: Section) -> AwardName:
    name_vi, name_en = award.text("name_vi"), award.text("name_en")
    category = values.term(award, "category", AwardCategory)
    created = award.section("created_by")
    citation, phrase = read_citation(created), created.text("phrase", "")
    created.text("note", "")
    created.finish()
    return AwardName(award_id, name_vi, name_en, citation, phrase, category)

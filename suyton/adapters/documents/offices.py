"""Loads the office details that are printed on a province's papers.

The province's own settings override its TOML file; without a file, its names in the database are
used. The file is ``offices/<province id>.toml`` in the templates folder, else the built-in one. It
is parsed strictly.
"""

from collections.abc import Callable
from dataclasses import replace
from datetime import datetime
from functools import cache
from pathlib import Path

from suyton.adapters.documents.rendering import TypstRenderer
from suyton.adapters.toml_reader import DataFileFault, Section
from suyton.domain.calendar import HANOI
from suyton.domain.documents import DocumentKind
from suyton.domain.errors import TemplateFailed
from suyton.domain.rules.rulebook import Rulebook
from suyton.domain.units.organisation import Province
from suyton.domain.units.own_papers import OwnPapers
from suyton.papers.draft_samples import SAMPLED, build_sample_content
from suyton.papers.office import Basis, Body, IssuingOffice, Spot, Stock, derive_office
from suyton.papers.phrases import TermLookup

OFFICES = Path(__file__).parents[2] / "papers" / "offices"
MODEL = "bac-kan"
"""Supplies the default legal bases, copy list and print positions of a province with no file."""
ALIGNMENTS = ("left", "center", "right")

Heading = Callable[[str], tuple[Province | None, OwnPapers | None]]
"""Queries the database for a province and its own settings for papers, by province id."""


def no_province_settings(_province_id: str) -> tuple[None, None]:
    """Find no province and no settings. The default when there is no database."""
    return None, None


class IssuingOffices:
    """Looks up a province's issuing office by province id.

    The database is queried on every call, so all processes print the same letterhead; files are
    cached. A lookup raises TemplateFailed if the file is invalid, or if the province has neither a
    file nor a database row. The user who prepares the paper sees the error and can retry once it is
    fixed.
    """

    def __init__(self, templates_dir: Path | None, heading: Heading = no_province_settings) -> None:
        self._templates_dir = templates_dir
        self._heading = heading
        self._read = cache(read_office)

    def __call__(self, province_id: str) -> IssuingOffice:
        """Return the province's office with the province's own settings applied."""
        province, own = self._heading(province_id)
        office = self._load_default(province_id, province)
        return replace(office.with_overrides(own.office), shifts=own.shifts) if own else office

    def along(self, province_id: str) -> IssuingOffice:
        """Return the province's default office, ignoring the province's own settings."""
        return self._load_default(province_id, self._heading(province_id)[0])

    def _load_default(self, province_id: str, province: Province | None) -> IssuingOffice:
        try:
            if province is None or self.has_file(province_id):
                return self._read(province_id, self._templates_dir)
            return derive_office(province, self._read(MODEL, self._templates_dir))
        except DataFileFault as error:
            problem = f"{error.key}: {error.problem}"
            raise TemplateFailed(template=error.file, line=0, problem=problem) from error

    def own(self, province_id: str) -> OwnPapers:
        """Return the province's own settings for its papers."""
        return self._heading(province_id)[1] or OwnPapers()

    def has_file(self, province_id: str) -> bool:
        return _file_of(province_id, self._templates_dir).exists()


def render_sample_papers(
    office: IssuingOffice, renderer: TypstRenderer, rulebook: Rulebook, at: datetime, terms: TermLookup
) -> dict[DocumentKind, bytes]:
    """Render sample papers to validate an office's details before they take effect.

    Raises SignUnprintable, TemplateFailed, and the errors of :meth:`Office.check`.
    """
    on = at.astimezone(HANOI).date()
    office.check(on)
    return {
        kind: renderer.render(kind, build_sample_content(kind, office, rulebook, on, terms), at).pdf
        for kind in SAMPLED[:3]
    }


def read_office(province_id: str, templates_dir: Path | None = None) -> IssuingOffice:
    """Parse a province's office file. Raises DataFileFault at the first error."""
    root = Section.read(_file_of(province_id, templates_dir))
    decisions = root.section("decisions")
    office = IssuingOffice(
        province_id=root.text("province_id"),
        province=root.text("province"),
        place=root.text("place"),
        committee=_body(root.section("committee")),
        standing=_body(root.section("standing")),
        council=_body(root.section("council")),
        authority=decisions.text("authority"),
        chairman=decisions.text("chairman"),
        vice_chairman=decisions.text("vice_chairman"),
        bases=tuple(_basis(section) for section in decisions.sections("basis")),
        carried_out_by=decisions.texts("carried_out_by"),
        copies_to=decisions.texts("copies_to"),
        listed_up_to=decisions.count("listed_up_to"),
        flags=decisions.texts("flags") if decisions.has("flags") else (),
        overprint=_overprint(root.section("overprint")),
        stock=_stock(root.section("stock")) if root.has("stock") else Stock(),
    )
    if office.province_id != province_id:
        root.fault("province_id", f"is {office.province_id!r}", province_id)
    decisions.finish()
    root.finish()
    return office


def _file_of(province_id: str, templates_dir: Path | None) -> Path:
    name = f"{province_id}.toml"
    own = templates_dir / "offices" / name if templates_dir else None
    return own if own and own.exists() else OFFICES / name


def _body(section: Section) -> Body:
    body = Body(
        name=section.text("name"),
        lines=section.texts("lines"),
        symbol=section.text("symbol"),
        head=section.text("head"),
        head_name=section.text("head_name", ""),
        parent=section.texts("parent") if section.has("parent") else (),
        address=section.text("address", ""),
        division=section.text("division", ""),
    )
    section.finish()
    return body


def _basis(section: Section) -> Basis:
    basis = Basis(
        text=section.text("text"),
        valid_from=section.day("valid_from"),
        valid_to=section.day("valid_to") if section.has("valid_to") else None,
        source=section.text("source", ""),
        confirmed=section.flag("confirmed") if section.has("confirmed") else False,
    )
    section.finish()
    return basis


def _overprint(section: Section) -> dict[str, Spot]:
    return {name: _spot(section.section(name)) for name in section.names()}


def _stock(section: Section) -> Stock:
    stock = Stock(
        width=_number(section, "width"),
        height=_number(section, "height"),
        shift_right=_number(section, "shift_right", least=-50),
        shift_down=_number(section, "shift_down", least=-50),
    )
    section.finish()
    return stock


def _spot(section: Section) -> Spot:
    align = section.text("align", "center")
    if align not in ALIGNMENTS:
        section.fault("align", f"is {align!r}", ", ".join(ALIGNMENTS))
    spot = Spot(
        left=_number(section, "left"),
        top=_number(section, "top"),
        width=_number(section, "width"),
        size_pt=_number(section, "size_pt"),
        align=align,
    )
    section.finish()
    return spot


def _number(section: Section, name: str, least: int = 0) -> float:
    allowed = f"a number from {least}"
    value = section.value(name, allowed)
    if isinstance(value, bool) or not isinstance(value, int | float) or value < least:
        section.fault(name, f"is {value!r}", allowed)
    return float(value)

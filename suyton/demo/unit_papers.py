"""The papers that demo units upload, rendered with Typst like the service's own."""

from dataclasses import dataclass
from datetime import UTC, date, datetime, time
from functools import cache
from pathlib import Path

from suyton.adapters.documents.offices import read_office
from suyton.adapters.documents.rendering import TypstRenderer
from suyton.demo.province_file import ProvinceFile
from suyton.domain.authority import Role
from suyton.domain.calendar import HANOI
from suyton.domain.documents import DocumentKind
from suyton.domain.units.organisation import Unit
from suyton.papers.phrases import unit_body

TEMPLATES = Path(__file__).with_name("papers")
HANDED_IN_ON = (12, 15)
"""Month and day: a year's dossiers come when it is nearly over."""

ALL_OF_THEM = "các tập thể, cá nhân có thành tích xuất sắc"
"""The subject named in a paper that a unit shares among all its nominations."""
SYMBOLS = {"submission_letter": "TTr", "selection_minutes": "BB"}
PARTS = {
    "submission_letter": (
        ("I. ĐỀ NGHỊ", "{unit} đề nghị xét khen thưởng {honoured} năm {year}."),
        ("II. TÓM TẮT THÀNH TÍCH", "{deed}"),
        ("III. HỒ SƠ KÈM THEO", "Báo cáo thành tích; biên bản bình xét."),
    ),
    "selection_minutes": (
        ("I. THÀNH PHẦN", "9/9 thành viên Hội đồng Thi đua - Khen thưởng của {unit}."),
        ("II. NỘI DUNG", "Xét đề nghị khen thưởng {honoured} năm {year}. {deed}"),
        ("III. KẾT QUẢ", "9/9 phiếu đồng ý, đạt 100%."),
    ),
}
"""The sections by kind of paper. Other kinds use those of the report."""
OF_A_REPORT = (
    ("I. NỘI DUNG ĐỀ NGHỊ", "Đề nghị khen thưởng {honoured}."),
    ("II. THÀNH TÍCH ĐẠT ĐƯỢC", "{deed}"),
    ("III. CAM KẾT", "{unit} chịu trách nhiệm về nội dung trên./."),
)


@dataclass(frozen=True)
class UnitPaper:
    """The kind and content of a paper."""

    kind: str
    title: str
    year: int
    deed: str
    honoured: str


def find_unit(province: ProvinceFile, login: str) -> Unit:
    """Return the unit of which ``login`` is an officer. Raises LookupError if there is none."""
    scopes = {there for one, there in province.holders(Role.UNIT_OFFICER) if one.login == login}
    found = [one for one in province.units if one.id in scopes]
    return found[0]


def render_unit_paper(province: ProvinceFile, unit: Unit, paper: UnitPaper) -> bytes:
    """Render the paper as PDF. The same content gives the same bytes on the same day."""
    office = read_office(province.province.id)
    body = unit_body(unit, office)
    on = min(date(paper.year, *HANDED_IN_ON), datetime.now(HANOI).date())
    values = {"unit": body.name, "honoured": paper.honoured, "year": paper.year, "deed": paper.deed}
    content = {
        "title": f"{paper.title} năm {paper.year}: {unit.name}",
        "letterhead": office.letterhead(body, SYMBOLS.get(paper.kind, "BC"), on=on),
        "heading": {"kind": paper.title.upper(), "subject": f"Đề nghị khen thưởng năm {paper.year}"},
        "parts": [
            {"title": title, "text": text.format_map(values)} for title, text in PARTS.get(paper.kind, OF_A_REPORT)
        ],
        "note": "Tài liệu minh họa, không có giá trị thật.",
        "signatures": [{"post": [body.head.upper()], "name": "", "note": "(Đã ký, đóng dấu)"}],
    }
    at = datetime.combine(on, time(12), HANOI).astimezone(UTC)
    return _renderer().render(DocumentKind.ACHIEVEMENT_REPORT, content, at).pdf


@cache
def _renderer() -> TypstRenderer:
    return TypstRenderer(TEMPLATES, system_fonts=False)

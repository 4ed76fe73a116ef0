"""Papers use Times New Roman if it is available, and otherwise the bundled font."""

import io
from pathlib import Path
from shutil import copytree

import pypdf
import pytest
from fontTools.ttLib import TTFont

from suyton.adapters.documents.font_loading import BUNDLED_FONTS_DIR, TIMES, load_fonts
from suyton.adapters.documents.typst_rendering import TypstRenderer
from suyton.domain.documents import DocumentKind
from tests.papers.samples import GRANT, SIGNED_AT, build_paper_content

VIETNAMESE = [chr(code) for code in range(0x1EA0, 0x1EFA)] + list("ĂÂĐÊÔƠƯăâđêôơư")


@pytest.mark.parametrize("file", sorted(BUNDLED_FONTS_DIR.glob("*.ttf")), ids=lambda file: file.stem)
def test_the_bundled_font_has_every_vietnamese_letter(file):
    known = TTFont(file).getBestCmap()
    assert [letter for letter in VIETNAMESE if ord(letter) not in known] == []


def install_fake_times_font(folder: Path) -> None:
    """Something that calls itself Times New Roman: the real one is not free to pass on."""
    folder.mkdir(parents=True)
    font = TTFont(BUNDLED_FONTS_DIR / "LiberationSerif-Regular.ttf")
    for record in font["name"].names:
        if record.nameID in {1, 4, 16}:
            record.string = TIMES
        if record.nameID == 6:
            record.string = "TimesNewRoman"
    font.save(folder / "times.ttf")


def list_font_faces(pdf: bytes) -> set[str]:
    font_names = {
        str(face.get_object()["/BaseFont"])
        for page in pypdf.PdfReader(io.BytesIO(pdf)).pages
        for face in page["/Resources"]["/Font"].values()  # type: ignore[index]
    }
    return {name.partition("+")[2].split("-")[0] for name in font_names}


def test_an_installed_times_is_used_only_if_system_fonts_are_enabled(tmp_path, monkeypatch):
    install_fake_times_font(tmp_path / ".fonts")
    monkeypatch.setenv("HOME", str(tmp_path))
    assert TIMES in load_fonts().families()
    rendered = TypstRenderer().render(DocumentKind.DECISION, build_paper_content(GRANT), SIGNED_AT)
    assert "TimesNewRoman" in list_font_faces(rendered.pdf)
    assert TIMES not in load_fonts(system_fonts=False).families()


def test_a_province_may_bring_times_with_its_templates(tmp_path):
    install_fake_times_font(tmp_path / "fonts")
    renderer = TypstRenderer(tmp_path, system_fonts=False)
    rendered = renderer.render(DocumentKind.DECISION, build_paper_content(GRANT), SIGNED_AT)
    assert "TimesNewRoman" in list_font_faces(rendered.pdf)


def test_an_installed_liberation_never_takes_the_place_of_ours(tmp_path, monkeypatch):
    """Releases before 2 have no Vietnamese letters; some systems still install one."""
    copytree(BUNDLED_FONTS_DIR, tmp_path / ".fonts")
    monkeypatch.setenv("HOME", str(tmp_path))
    files = {font.path for font in load_fonts().fonts() if font.family == "Liberation Serif"}
    assert {Path(file).parent for file in files} == {BUNDLED_FONTS_DIR}
    rendered = TypstRenderer().render(DocumentKind.DECISION, build_paper_content(GRANT), SIGNED_AT)
    assert "LibertinusSerif" not in list_font_faces(rendered.pdf)

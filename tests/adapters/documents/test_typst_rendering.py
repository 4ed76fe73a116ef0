"""Papers as Typst renders them: their text, their accessibility, and the areas left blank."""

import io
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from typing import Any

import pypdf
import pytest

from suyton.adapters.documents.template_overrides import BUILT_IN_TEMPLATES_DIR
from suyton.adapters.documents.typst_rendering import RenderedPdf, TypstRenderer
from suyton.domain.documents import DocumentKind
from suyton.domain.errors import CharacterUnprintable, TemplateFailed
from tests.adapters.documents.samples import AS_MARKUP, render_paper
from tests.adapters.documents.signing.kit import FIELDS
from tests.papers.samples import GRANT, SIGNED_AT, build_long_grant, build_paper_content

DECISION = build_paper_content(GRANT)


def read_text(rendered: RenderedPdf) -> str:
    """The text of all pages on one line, so that where lines break does not matter."""
    pages = pypdf.PdfReader(io.BytesIO(rendered.pdf)).pages
    return " ".join(" ".join(page.extract_text() for page in pages).split())


def test_the_same_content_and_time_give_the_same_bytes():
    first = render_paper(DECISION)
    render_paper({**DECISION, "title": "Khác"})
    assert render_paper(DECISION) == first
    assert TypstRenderer(system_fonts=False).render(DocumentKind.DECISION, DECISION, SIGNED_AT) == first


def test_user_input_is_rendered_as_text_and_never_as_markup():
    content = {**DECISION, "proposal": {"by": AS_MARKUP, "paper": ""}}
    assert AS_MARKUP in read_text(render_paper(content))


def test_decomposed_characters_are_rendered_composed():
    content = {**DECISION, "authority": "Nguye\u0302\u0303n Thi\u0323 Hue\u0323\u0302"}
    assert "Nguyễn Thị Huệ" in read_text(render_paper(content))


def test_a_paper_is_made_for_the_archive_and_for_screen_readers():
    read = pypdf.PdfReader(io.BytesIO(render_paper(DECISION).pdf))
    catalog: Any = read.root_object
    metadata = catalog["/Metadata"].get_object().get_data().decode()
    assert "<pdfaid:part>2</pdfaid:part>" in metadata
    assert "<pdfaid:conformance>A</pdfaid:conformance>" in metadata
    assert "<pdfuaid:part>1</pdfuaid:part>" in metadata
    assert catalog["/Lang"] == "vi-VN"
    assert catalog["/MarkInfo"]["/Marked"].value
    assert read.metadata is not None
    assert read.metadata.title == DECISION["title"]


def test_every_face_is_in_the_file():
    read = pypdf.PdfReader(io.BytesIO(render_paper(DECISION).pdf))
    resources: list[Any] = [page["/Resources"] for page in read.pages]
    faces = [
        face.get_object()["/DescendantFonts"][0].get_object()
        for resource in resources
        for face in resource["/Font"].values()
    ]
    assert {str(face["/BaseFont"]).split("+")[1].split("-")[0] for face in faces} == {"LiberationSerif"}
    assert all("/FontFile2" in face["/FontDescriptor"].get_object() for face in faces)


def test_the_places_left_open_lie_where_the_decree_puts_them():
    places = render_paper(DECISION).field_positions
    assert set(places) == {"Number", "Date", "Signature", "Seal"}
    signature = places["Signature"]
    seal = places["Seal"]
    covered = seal.left + seal.width - signature.left
    assert covered == pytest.approx(signature.width / 3)
    assert seal.top + seal.height / 2 == pytest.approx(signature.top + signature.height / 2)
    assert signature.left > 105, "who signs stands on the right half"
    assert places["Number"].left < 105 < places["Date"].left + places["Date"].width / 2


def test_an_annex_bears_the_number_and_day_of_its_decision():
    rendered = render_paper(build_paper_content(build_long_grant(recipients=45)))
    first = rendered.field_positions["Number"]
    again = rendered.field_positions["AnnexNumber"]
    assert (first.page, again.page, rendered.field_positions["AnnexDate"].page) == (1, 2, 2)
    filled = FIELDS.fill_number_and_date(
        FIELDS.add_empty_fields(rendered), "2051/QĐ-UBND", "Bắc Kạn, ngày 05 tháng 01 năm 2024"
    )
    field_values = pypdf.PdfReader(io.BytesIO(filled)).get_form_text_fields()
    assert field_values == {
        "Number": "2051/QĐ-UBND",
        "Date": "Bắc Kạn, ngày 05 tháng 01 năm 2024",  # Bắc Kạn, 5 January 2024
        "AnnexNumber": "2051/QĐ-UBND",
        "AnnexDate": "ngày 05 tháng 01 năm 2024",  # 5 January 2024
        "Proof": None,
    }


def test_a_field_that_is_missing_is_named_with_its_template_and_line():
    template = (BUILT_IN_TEMPLATES_DIR / "decision.typ").read_text("utf-8").splitlines()
    lacking = {name: value for name, value in DECISION.items() if name != "money"}
    with pytest.raises(TemplateFailed) as refusal:
        render_paper(lacking)
    facts = refusal.value.facts
    assert facts["template"] == "decision.typ"
    assert "facts.money" in template[int(facts["line"]) - 1]
    assert facts["problem"] == 'dictionary does not contain key "money"'


def test_a_provinces_template_takes_the_place_of_ours_and_may_build_on_it(tmp_path):
    (tmp_path / "decision.typ").write_text(
        '#import "decree30.typ": *\n#show: paper\n#letterhead(facts.letterhead)\nMẫu của tỉnh', "utf-8"
    )
    rendered = TypstRenderer(tmp_path, system_fonts=False).render(DocumentKind.DECISION, DECISION, SIGNED_AT)
    assert "Độc lập - Tự do - Hạnh phúc" in read_text(rendered)  # the national motto
    assert "Mẫu của tỉnh" in read_text(rendered)  # the province's template
    assert set(rendered.field_positions) == {"Number", "Date"}


def test_a_provinces_layout_serves_our_templates_too(tmp_path):
    (tmp_path / "decree30.typ").write_text(
        '#import "built-in/decree30.typ": *\n#let authority(words) = [Thay: #words]', "utf-8"
    )
    rendered = TypstRenderer(tmp_path, system_fonts=False).render(DocumentKind.DECISION, DECISION, SIGNED_AT)
    assert "Thay: CHỦ TỊCH ỦY BAN NHÂN DÂN" in read_text(rendered)  # on behalf of the chairman


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig"])
def test_a_provinces_shared_template_gets_the_names_that_it_lacks_from_ours(tmp_path, encoding):
    (tmp_path / "decree30.typ").write_text("#let authority(words) = [Thay: #words]", encoding)
    rendered = TypstRenderer(tmp_path, system_fonts=False).render(DocumentKind.DECISION, DECISION, SIGNED_AT)
    assert "Thay: CHỦ TỊCH ỦY BAN NHÂN DÂN" in read_text(rendered)


def test_an_error_in_a_provinces_shared_template_is_named_with_its_line(tmp_path):
    (tmp_path / "decree30.typ").write_text("// Dòng một\n#nothing-of-this-name", "utf-8")
    with pytest.raises(TemplateFailed) as refusal:
        TypstRenderer(tmp_path, system_fonts=False).render(DocumentKind.DECISION, DECISION, SIGNED_AT)
    assert (refusal.value.facts["template"], refusal.value.facts["line"]) == ("decree30.typ", "2")


@pytest.mark.parametrize(
    ("template", "line", "problem"),
    [
        ('#import "@preview/tablex:0.0.8": *', "1", "packages from the network"),
        ("Dòng một\n#nothing-of-this-name", "2", "unknown variable"),
        ('#read("../../secret")', "1", "escape"),
        ("#while true {}", "1", "always true"),
    ],
)
def test_a_provinces_template_that_fails_is_named_with_its_line(tmp_path, template, line, problem):
    (tmp_path / "decision.typ").write_text(template, "utf-8")
    with pytest.raises(TemplateFailed) as refusal:
        TypstRenderer(tmp_path, system_fonts=False).render(DocumentKind.DECISION, DECISION, SIGNED_AT)
    facts = refusal.value.facts
    assert (facts["template"], facts["line"]) == ("decision.typ", line)
    assert problem in facts["problem"]


def test_a_templates_folder_that_is_not_there_is_refused_at_once(tmp_path):
    with pytest.raises(TemplateFailed):
        TypstRenderer(tmp_path / "none")


@pytest.mark.slow
def test_concurrent_renderings_do_not_mix():
    contents = [build_paper_content(replace(GRANT, signer_name=f"Người ký số {nth}")) for nth in range(12)]
    alone = [render_paper(content) for content in contents]
    with ThreadPoolExecutor(4) as threads:
        assert list(threads.map(render_paper, contents)) == alone
    assert all(f"Người ký số {nth}" in read_text(rendered) for nth, rendered in enumerate(alone))  # signer no.


@pytest.mark.parametrize("sign", ["\x00", "\x07", "\u202e", "\u200b", "\ue000", "\ud800"])
def test_invisible_characters_are_left_out(sign):
    rendered = render_paper({**DECISION, "authority": f"GIÁM{sign} ĐỐC"})
    assert "GIÁM ĐỐC" in read_text(rendered)  # director


@pytest.mark.parametrize("sign", ["😀", "中"])
def test_a_sign_that_no_face_has_is_named_and_not_blamed_on_the_template(sign):
    with pytest.raises(CharacterUnprintable) as refusal:
        render_paper({**DECISION, "authority": f"CHỦ TỊCH {sign}"})
    assert refusal.value.facts == {"sign": sign}

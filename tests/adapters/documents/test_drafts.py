"""Word drafts: their content, what an office's template may do, and how errors are reported."""

import io
import unicodedata
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

import docx
import pytest
from docx.oxml.parser import parse_xml

from suyton.adapters.documents.drafts.docx_drafts import BUILT_IN_TEMPLATES_DIR, WordDraftRenderer
from suyton.domain.documents import DocumentKind
from suyton.domain.errors import FileTooComplex, TemplateFailed
from suyton.domain.working_days import HANOI
from suyton.papers.decision import build_decision_content
from suyton.papers.formatting import Content
from suyton.papers.sample_papers import SAMPLE_TIME, SAMPLE_UNIT, build_sample_decision, build_sample_nomination
from suyton.papers.submission_letter import build_submission_letter
from suyton.papers.word_template_fields import list_template_fields
from suyton.wording import LANGUAGES, Wording
from tests.adapters.documents.samples import AS_MARKUP
from tests.papers.before_decision import term
from tests.papers.samples import OFFICE_FILE, RULES
from tests.support.papers.draft_templates import MADE

pytestmark = pytest.mark.slow

RELATION = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
NOMINATED = build_sample_nomination(RULES)
LETTER = DocumentKind.SUBMISSION_LETTER
CONTENT_BY_KIND: dict[DocumentKind, Content] = {
    LETTER: build_submission_letter(NOMINATED, SAMPLE_UNIT, RULES.award(NOMINATED.award_id), OFFICE_FILE, term),
    DocumentKind.DECISION: build_decision_content(
        build_sample_decision(RULES), OFFICE_FILE, RULES, SAMPLE_TIME.astimezone(HANOI).date()
    )[1],
}


def read_paragraphs(written: bytes) -> Iterator[str]:
    """The text of every paragraph, those in tables too."""
    document = docx.Document(io.BytesIO(written))
    for paragraph in document.element.body.iter(docx.oxml.ns.qn("w:p")):
        text = "".join(text_node.text or "" for text_node in paragraph.iter(docx.oxml.ns.qn("w:t")))
        if text:
            yield text


def catch_draft_refusal(drafts: WordDraftRenderer) -> Mapping[str, str]:
    """Return the refusal for a letter that cannot be generated."""
    with pytest.raises(TemplateFailed) as refusal:
        drafts.render_draft(LETTER, CONTENT_BY_KIND[LETTER])
    return refusal.value.facts


def write_own_template(folder: Path, *paragraphs: str) -> WordDraftRenderer:
    """An office's template of these paragraphs."""
    document = docx.Document()
    for paragraph in paragraphs:
        document.add_paragraph(paragraph)
    document.save(str(folder / "submission_letter.docx"))
    return WordDraftRenderer(folder)


@pytest.mark.parametrize("kind", CONTENT_BY_KIND)
def test_a_draft_has_the_same_text_as_the_paper(kind):
    paragraphs = list(read_paragraphs(WordDraftRenderer().render_draft(kind, CONTENT_BY_KIND[kind])))
    assert not [line for line in paragraphs if "{" in line or "Undefined" in line]
    texts = {
        LETTER: (
            "UBND TỈNH BẮC KẠN",
            "Sở Mẫu kính đề nghị Chủ tịch Ủy ban nhân dân tỉnh Bắc Kạn xem xét, tặng "
            "Bằng khen của Chủ tịch Ủy ban nhân dân tỉnh năm 2023 cho: Ông Nguyễn Văn Mẫu, Sở Mẫu.",
            "Căn cứ Luật Thi đua, khen thưởng ngày 15 tháng 6 năm 2022;",
        ),
        DocumentKind.DECISION: (
            "Ông Nguyễn Văn Mẫu",
            "Đã hoàn thành xuất sắc nhiệm vụ năm 2023",
            "2.700.000",
            "PHÓ CHỦ TỊCH",
            "Điều 2. Tổng số tiền thưởng là 8.100.000 đồng (Bằng chữ: Tám triệu một trăm nghìn đồng), "
            "chi từ Quỹ thi đua, khen thưởng của tỉnh.",
            "Trần Thị Mẫu",
        ),
    }
    assert set(texts[kind]) - set(paragraphs) == set()


@pytest.mark.parametrize("kind", CONTENT_BY_KIND)
def test_a_draft_is_laid_out_by_decree_30(kind):
    document: Any = docx.Document(io.BytesIO(WordDraftRenderer().render_draft(kind, CONTENT_BY_KIND[kind])))
    page = document.sections[0]
    assert (round(page.page_width.mm), round(page.page_height.mm)) == (210, 297)
    assert 30 <= round(page.left_margin.mm) <= 35
    assert 15 <= round(page.right_margin.mm) <= 20
    assert 20 <= round(page.top_margin.mm) <= 25
    assert 20 <= round(page.bottom_margin.mm) <= 25
    assert document.styles["Normal"].font.name == "Times New Roman"
    assert document.styles["Normal"].font.size.pt == 14


@pytest.mark.parametrize("kind", MADE)
def test_the_built_in_templates_are_those_that_the_script_makes(kind):
    built_in: Any = docx.Document(str(BUILT_IN_TEMPLATES_DIR / f"{kind.value}.docx"))
    assert MADE[kind]().element.xml == built_in.element.xml


@pytest.mark.parametrize("kind", CONTENT_BY_KIND)
@pytest.mark.parametrize("language", LANGUAGES)
def test_every_field_is_documented_in_both_languages(kind, language):
    wording = Wording.load()
    assert not [
        field.path
        for field in list_template_fields(CONTENT_BY_KIND[kind])
        if not wording.has_message(language, f"draft_field.{field.path}")
    ]


def test_no_field_is_documented_that_no_draft_has():
    documented = {
        key.removeprefix("draft_field.") for key in Wording.load().sentences["vi"] if key.startswith("draft_field.")
    }
    assert documented == {field.path for content in CONTENT_BY_KIND.values() for field in list_template_fields(content)}


@pytest.mark.parametrize("kind", CONTENT_BY_KIND)
def test_a_template_that_asks_as_the_page_says_gets_what_the_page_shows(tmp_path, kind):
    document = docx.Document()
    fields = list(list_template_fields(CONTENT_BY_KIND[kind]))
    for field in fields:
        document.add_paragraph(f"{field.path}=")
        for part in field.written.splitlines():
            document.add_paragraph(part)
    document.save(str(tmp_path / f"{kind.value}.docx"))
    paragraphs = list(read_paragraphs(WordDraftRenderer(tmp_path).render_draft(kind, CONTENT_BY_KIND[kind])))
    for field in fields:
        after = paragraphs[paragraphs.index(f"{field.path}=") + 1 :]
        assert not field.example or after[0] == field.example.replace(" / ", " ")


def test_user_input_is_rendered_as_text_and_never_as_markup(tmp_path):
    drafts = write_own_template(tmp_path, "{{ summary }}")
    for words in (AS_MARKUP, "{{ title }} {% raw %} <w:p> & <b>", "Quye\u0302\u0301t đi\u0323nh"):
        paragraphs = list(read_paragraphs(drafts.render_draft(LETTER, {**CONTENT_BY_KIND[LETTER], "summary": words})))
        assert paragraphs == [unicodedata.normalize("NFC", words)]


def test_characters_that_a_file_cannot_hold_are_left_out(tmp_path):
    drafts = write_own_template(tmp_path, "{{ summary }}")
    content = {**CONTENT_BY_KIND[LETTER], "summary": "Một\x00\x07\x0c hai"}
    assert list(read_paragraphs(drafts.render_draft(LETTER, content))) == ["Một hai"]  # one two


@pytest.mark.parametrize(
    "attempt",
    [
        "{{ ''.__class__.__mro__[1].__subclasses__() }}",
        "{{ facts.__init__.__globals__ }}",
        "{{ title.__class__ }}",
        "{{ (title | attr('__class__')).mro() }}",
        "{{ cycler.__init__.__globals__.os.popen('id').read() }}",
        "{{ lipsum.__globals__['os'].environ }}",
        "{{ bases.append('x') }}",
        "{{ '{0.__class__.__mro__}'.format(title) }}",
        "{% include '/etc/passwd' %}",
        "{% import 'os' as os %}",
        "{% for one in range(1000000000) %}x{% endfor %}",
    ],
)
def test_a_template_cannot_run_code(tmp_path, attempt):
    assert catch_draft_refusal(write_own_template(tmp_path, attempt))["template"] == "submission_letter.docx"


@pytest.mark.parametrize(
    ("fault", "problem"),
    [
        ("Kính gửi {{ addresee }}", "addresee"),
        ("Kính gửi {{ honoured.nmae }}", "nmae"),
        ("{% if unit %}", "Unexpected end of template"),
        ("{{ unit ", "unexpected"),
        ("{{ year + 1 }}", "can only concatenate str"),
    ],
)
def test_an_error_is_reported_with_its_paragraph_and_field(tmp_path, fault, problem):
    facts = catch_draft_refusal(write_own_template(tmp_path, "{{ unit }}", "Dòng hai", fault))
    assert problem in facts["problem"]
    if "Unexpected end" not in problem:
        assert facts["line"] == "3"
        assert fault.strip() in facts["words"]


def test_a_file_that_is_not_a_word_file_is_reported(tmp_path):
    (tmp_path / "submission_letter.docx").write_bytes(b"%PDF-1.7")
    assert catch_draft_refusal(WordDraftRenderer(tmp_path))["cause"]


@pytest.mark.parametrize(
    "attempt",
    [
        "{{ '<w:r><w:instrText>INCLUDEPICTURE http://elsewhere/x.png</w:instrText></w:r>' | safe }}",
        "{{ ('<w:r><w:instrText>DDEAUTO ' ~ summary ~ '</w:instrText></w:r>') | safe }}",
        "{{ '<w:fldSimple w:instr=\"INCLUDETEXT file:///etc/passwd\"/>' | safe }}",
        '{{ \'<v:imagedata xmlns:v="urn:v" src="//elsewhere/x"/>\' | safe }}',
    ],
)
def test_a_draft_cannot_make_word_fetch_or_run_anything(tmp_path, attempt):
    """Otherwise opening it could leak the case to a third party."""
    assert catch_draft_refusal(write_own_template(tmp_path, attempt))["cause"] == "reaches_out"


@pytest.mark.parametrize("kind", ["image", "oleObject"])
def test_a_template_is_tied_to_nothing_outside_it(kind):
    document: Any = docx.Document()
    document.add_paragraph("{{ summary }}")
    document.part.relate_to("https://elsewhere.example/x", f"{RELATION}/{kind}", is_external=True)
    template_file = io.BytesIO()
    document.save(template_file)
    with pytest.raises(TemplateFailed) as refusal:
        WordDraftRenderer().render_draft(LETTER, CONTENT_BY_KIND[LETTER], template_file.getvalue())
    assert kind in refusal.value.facts["problem"]


def test_what_belongs_to_its_author_is_left_out_and_fields_stay_as_they_read():
    document: Any = docx.Document()
    document.add_comment(document.add_paragraph("{{ summary }}").runs, text="Xem lại", author="A")
    field = (
        '<w:r {0}><w:fldChar w:fldCharType="begin"/></w:r><w:r {0}><w:instrText>DATE</w:instrText></w:r>'
        '<w:r {0}><w:fldChar w:fldCharType="separate"/></w:r><w:r {0}><w:t>24/12/2026</w:t></w:r>'
        '<w:r {0}><w:fldChar w:fldCharType="end"/></w:r>'
        '<w:fldSimple {0} w:instr="FILENAME"><w:r><w:t>, mẫu</w:t></w:r></w:fldSimple>'
    )
    space = 'xmlns:w="http://schemas.openxmlformats.org/wordprocessingml/2006/main"'
    dated = document.add_paragraph()._p
    dated.extend(parse_xml(f"<w:p {space}>{field.format(space)}</w:p>"))
    document.part.relate_to("file:///C:/Normal.dotm", f"{RELATION}/attachedTemplate", is_external=True)
    template_file = io.BytesIO()
    document.save(template_file)
    draft = WordDraftRenderer().render_draft(LETTER, CONTENT_BY_KIND[LETTER], template_file.getvalue())
    assert list(read_paragraphs(draft)) == [CONTENT_BY_KIND[LETTER]["summary"], "24/12/2026, mẫu"]  # 24/12/2026, sample


def test_a_template_that_never_ends_is_ended(tmp_path):
    loops = "{% for a in range(99999) %}{% for b in range(99999) %}{% endfor %}{% endfor %}"
    write_own_template(tmp_path, loops)
    with pytest.raises(FileTooComplex):
        WordDraftRenderer(tmp_path, seconds=3).render_draft(LETTER, CONTENT_BY_KIND[LETTER])


def test_a_kind_without_a_template_is_reported():
    with pytest.raises(TemplateFailed):
        WordDraftRenderer().read_default_template(DocumentKind.MONEY_TABLE)

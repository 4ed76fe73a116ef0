"""One thing has one name: misleading and former names are never used again.

docs/glossary.md has the names to use. The tests read all sentences in suyton/wording and, for the Vietnamese names,
also the papers' templates, Word drafts and builders.
"""

import re
import string
from functools import cache
from pathlib import Path
from zipfile import ZipFile

import pytest

from suyton.wording import LANGUAGES, Language, Wording

PACKAGE = Path(__file__).parents[2] / "suyton"

NEVER: dict[Language, str] = {
    "vi": """
        bằng phiếu          | số phiếu bằng nhau
        bản để ký           | bản trình ký
        bạn                 | (no pronoun)
        biểu quyết          | bỏ phiếu
        bộ quy tắc          | bộ quy định
        bầu chọn            | bỏ phiếu
        cách khen thưởng    | loại hình khen thưởng
        chấm điểm chéo      | chấm chéo
        chiến sĩ cơ sở      | Chiến sĩ thi đua cơ sở, CSTĐ cơ sở
        cho qua             | đạt
        chứng cứ            | minh chứng
        chứng thư số        | chứng thư chữ ký số
        con dấu số          | chữ ký số của cơ quan
        cử tri              | thành viên, người bỏ phiếu
        cuộc họp            | phiên họp; of a bloc: hội nghị
        dấu niêm            | mã kiểm tra
        dữ kiện             | thông tin
        đính chính          | sửa đổi
        đường đi            | quy trình
        góp ý               | cho ý kiến
        gói quy tắc         | bộ quy định
        im lặng             | không trả lời
        ký ban hành         | ký; the records clerk issues
        loại khen thưởng    | loại hình khen thưởng
        mở hòm phiếu        | mở bỏ phiếu
        ngang nhau          | số phiếu bằng nhau
        phương thức khen    | loại hình khen thưởng
        tạm giữ             | tạm dừng xét
        thẩm định chéo      | chấm chéo
        trưởng khối         | Khối trưởng
        ứng viên            | đề nghị
    """,
    "en": """
        acclaim             | endorse
        acclaimed           | endorsed
        acclamation         | endorsement
        annul               | cancel
        annulled            | cancelled
        anew                | again
        artefact            | certificate, flag or medal
        assignment          | signing authority
        ballot box opened   | voting started
        claim               | nomination
        council meeting     | council sitting
        council meetings    | council sittings
        e-mail              | email
        e.g.                | for example
        electorate          | voting members
        fault               | violation; of a file: error
        honour              | award
        honoured            | recipient
        lay before          | send for signature
        laid before         | sent for signature
        lapse               | cancel the draft
        login               | username
        own score           | self-score
        proposal            | nomination
        propose             | nominate
        proposed            | nominated
        slate               | on the ballot
        strike              | remove
        sudden              | exceptional
        supplement          | update the dossier
        take back           | withdraw
        the book            | the audit log
        upward              | to a higher authority
        whoever             | the role: the signer, the chair
    """,
}
"""What is never said, and what is said instead."""

QUOTED = {
    "biểu quyết công khai": "an open vote, unlike a ballot, is called so in the rules of councils",
    "nguyên tắc biểu quyết theo đa số": "the source of a rule, as the rule packs quote it",
    "suyton sign-in login": "a command as it is typed",
}
"""Where such a word stands all the same, and why."""

UNDERSTOOD = ("deed_asked.", "exception_asked.", "noun_asked.", "search_words.")
"""What people may call things when they search for them; the service itself does not speak so."""


@cache
def user_facing_texts(language: Language) -> dict[str, str]:
    """Return the texts that people read, in lower case, by key or file."""
    texts_by_place = {
        key: _without_facts(sentence)
        for key, sentence in Wording.load().sentences[language].items()
        if not key.startswith(UNDERSTOOD)
    }
    if language == "vi":
        papers = [*PACKAGE.glob("adapters/documents/templates/*.typ"), *PACKAGE.glob("papers/**/*.*")]
        texts_by_place |= {path.name: path.read_text("utf-8") for path in papers if path.suffix != ".pyc"}
        drafts = PACKAGE.glob("adapters/documents/drafts/*.docx")
        texts_by_place |= {path.name: _text_of(path) for path in drafts}
    return {place: text.casefold() for place, text in texts_by_place.items()}


def _without_facts(sentence: str) -> str:
    """The words alone: a fact's name is for the code, unless it says one and many."""
    return "".join(
        words + (form if form and "|" in form else " … " if name else "")
        for words, name, form, _ in string.Formatter().parse(sentence)
    )


def _text_of(draft: Path) -> str:
    with ZipFile(draft) as archive:
        return re.sub(r"<[^>]+>", "", archive.read("word/document.xml").decode())


@cache
def _without_quotes(text: str) -> str:
    for phrase in QUOTED:
        text = text.replace(phrase, "…")
    return text


NAMES = [
    (language, *(cell.strip() for cell in line.split("|")))
    for language, lines in NEVER.items()
    for line in lines.strip().splitlines()
]


@pytest.mark.parametrize(("language", "name", "better"), NAMES, ids=lambda parameter: str(parameter))
def test_nothing_is_called_by_a_name_that_misleads(language, name, better):
    word = re.compile(rf"(?<!\w){re.escape(name)}(?!\w)")
    places = [place for place, text in user_facing_texts(language).items() if word.search(_without_quotes(text))]
    if name in {"annul", "annulled"}:  # a mistaken paper entry is annulled; an award is cancelled
        places = [place for place in places if "entry" not in user_facing_texts(language)[place]]
    assert places == [], f"say “{better}” instead of “{name}”"


@pytest.mark.parametrize("phrase", QUOTED)
def test_each_excepted_phrase_still_occurs_in_some_text(phrase):
    assert any(phrase in text for language in LANGUAGES for text in user_facing_texts(language).values())

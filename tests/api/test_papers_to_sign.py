"""What a proposal asks for is written before it is sent, from what is typed."""

import io
import re
from html import unescape

import docx

from tests.api.callers import MERIT, program
from tests.e2e.page_reading import read_page
from tests.e2e.signing_in import sign_in

WANTED = {"award_id": MERIT, "unit_id": "so-khoa-hoc", "kind": "sudden", "achievement": "Chở đò"}


def text_of(word: bytes) -> str:
    return "\n".join(one.text for one in docx.Document(io.BytesIO(word)).paragraphs)


async def test_the_form_gives_the_letter_and_the_report_of_what_is_typed(caller):
    await sign_in(caller, "so-khoa-hoc")
    asked = {name: WANTED[name] for name in ("award_id", "unit_id", "kind")}
    page = (await caller.get("/proposals", params=asked)).text
    form = read_page(page).form("propose")
    typed = {**form.fields, "achievement": "Chở đò", "summary": "Đưa 40 người qua lũ"}
    typed["subject_kind"] = "collective"
    (way,) = re.findall(r'formaction="(.+?report\.docx.+?)"', page)
    given = await caller.post(
        unescape(way), data={**typed, "review": "keep"}, follow_redirects=True
    )
    assert "Đưa 40 người qua lũ" in text_of(given.content)


async def test_a_program_gets_them_without_a_dossier(caller):
    unit = await program(caller, "so-khoa-hoc")
    letter = await unit.act("/nominations/drafts/submission_letter", WANTED)
    assert "kính đề nghị" in text_of(letter.content)

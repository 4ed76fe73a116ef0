"""Why a case is where it is, on its page and as JSON, to those who may read the case.

The tests start from the cases of tests/seed-data.md, where the round `2024.vhxh` is being scored, the round
`2024.kinh-te` is voting, and the flag of `ban-dan-toc` (Ban Dân tộc) for 2023 is awarded.
"""

import pytest

from suyton.domain.nomination.procedure import NominationStage
from suyton.wording import Wording
from tests.factories.blanks import FLAG, MERIT
from tests.pages.page_reading import read_page
from tests.pages.signing_in import sign_in

pytestmark = pytest.mark.slow

IN_BALLOT = f"2024.kinh-te.so-xay-dung.{MERIT}"
AWARDED = f"2023.vhxh.ban-dan-toc.{FLAG}"
IN_BLOC = f"2024.vhxh.ban-dan-toc.{FLAG}"


@pytest.mark.parametrize("language", ["vi", "en"])
async def test_every_case_explains_itself_on_a_page(visitor, populated, language):
    visitor.cookies.set("language", language)
    await sign_in(visitor, "so-noi-vu")
    cases = (await visitor.get("/api/v1/nominations")).json()["items"]
    assert {case["stage"] for case in cases} > {"returned", "awarded", "in_ballot", "in_signing"}
    for case in cases:
        page = await visitor.get(f"/nominations/{case['id']}/history")
        assert page.status_code == 200, case["id"]
        assert "explanation." not in page.text
        explanation = (await visitor.get(f"/api/v1/nominations/{case['id']}/explain")).json()
        assert explanation["awaited"] or explanation["outcome"], case["stage"]
        assert explanation["stage"] == NominationStage(case["stage"])


async def test_the_unit_reads_why_its_case_is_in_the_bloc(visitor):
    await sign_in(visitor, "ban-dan-toc")
    page = await visitor.get(f"/nominations/{IN_BLOC}")
    assert 'aria-current="step"' in page.text
    assert "Tự chấm điểm" in page.text  # "Enter the unit's self-score"
    why = f"/nominations/{IN_BLOC}/explain"
    assert why in read_page(page.text).links
    for url in (why, f"/nominations/{IN_BLOC}/history"):
        assert ", áp dụng quy định có hiệu lực" in (await visitor.get(url)).text  # "under the rules in force"


async def test_a_finished_case_shows_its_outcome_and_no_steps_or_places(visitor):
    await sign_in(visitor, "kiem-toan")
    page = read_page((await visitor.get(f"/nominations/{AWARDED}")).text)
    assert "Vì sao" not in page.words  # "Why"
    # In English: "How the case ended"
    assert "Hồ sơ kết thúc thế nào" in (await visitor.get(f"/nominations/{AWARDED}/explain")).text


async def test_a_hidden_case_explains_nothing(visitor):
    assert (await visitor.get(f"/api/v1/nominations/{IN_BALLOT}/explain")).status_code == 401
    assert (await visitor.get(f"/nominations/{IN_BALLOT}/history")).status_code == 303
    await sign_in(visitor, "ban-dan-toc")
    assert (await visitor.get(f"/api/v1/nominations/{IN_BALLOT}/explain")).status_code == 404
    for part in ("", "/eligibility", "/scores", "/votes", "/history", "/explain"):
        assert (await visitor.get(f"/nominations/{IN_BALLOT}{part}")).status_code == 404, part


@pytest.mark.parametrize("tail", ["", "/history"])
async def test_a_case_names_whose_paper_or_opinion_is_awaited(visitor, populated, tail):
    await sign_in(visitor, "so-noi-vu")
    cases = (await visitor.get("/api/v1/nominations")).json()["items"]
    for stage, act in (("in_council", "Cho ý kiến"), ("in_ballot", "Bỏ phiếu")):  # "Give an opinion", "Vote"
        case = next(nomination["id"] for nomination in cases if nomination["stage"] == stage)
        page_html = (await visitor.get(f"/nominations/{case}{tail}")).text
        assert f"Việc của họ: {act}" in page_html, stage  # "Their task:"


@pytest.mark.parametrize(
    ("unit", "award", "outcome", "tail"),
    [
        ("so-y-te", MERIT, "returned", "/history"),
        ("ban-dan-toc", FLAG, "awarded", ""),
        ("ban-dan-toc", FLAG, "awarded", "/votes"),
    ],
)
async def test_the_unit_and_the_office_read_an_outcome_each_in_its_own_words(visitor, unit, award, outcome, tail):
    words = Wording.load()
    to_office, to_unit = (words.get_label("vi", f"outcome.{reader}", outcome) for reader in ("office", "unit"))
    assert to_office != to_unit
    for login, own, other in ((unit, to_unit, to_office), ("so-noi-vu", to_office, to_unit)):
        await sign_in(visitor, login)
        page = await visitor.get(f"/nominations/2023.vhxh.{unit}.{award}{tail}")
        section = page.text.partition('id="act-name"')[2]
        assert own in section, login
        assert other not in section, login

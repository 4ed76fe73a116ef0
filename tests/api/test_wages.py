"""A wage that is entered later reaches every draft, and nothing that is signed."""

import asyncio
from datetime import date, datetime

import httpx
import pytest

from suyton.domain.calendar import HANOI
from tests.api.callers import MERIT, Json, Program, code, fresh_key, program
from tests.e2e.files import text_of
from tests.e2e.page_reading import FormRead, PageRead, open_page
from tests.e2e.signing_in import sign_in
from tests.fixtures.service import running
from tests.fixtures.temporal import running_dev_server
from tests.support.plain_papers import SECRET, pdf

KINDS = ["collective"] * 2 + ["enterprise"] + ["individual"] * 3 + ["household"]
PAPERS = ("submission_letter", "achievement_report", "achievement_confirmation")


@pytest.mark.timeout(600)
async def test_a_mixed_list_is_paid_by_the_wage_of_the_day_until_they_are_signed(
    tmp_path,
):
    """By hand: 3, 1.5 and 2.25 times the wage, rounded up to ten thousand.

    At 2,530,000: 3 x 7,590,000 + 3 x 3,800,000 + 5,700,000 = 39,870,000.
    At 2,750,000: 3 x 8,250,000 + 3 x 4,130,000 + 6,190,000 = 43,330,000.
    """
    async with (
        running_dev_server() as server,
        running(server.client, tmp_path) as service,
        httpx.AsyncClient(base_url=service.base_url, timeout=60) as client,
        httpx.AsyncClient(base_url=service.base_url, timeout=60) as browser,
    ):
        keeper, office = await program(client, "quan-tri"), await program(client, "so-noi-vu")
        signer, clerk = await program(client, "chu-tich"), await program(client, "van-thu")
        await enter_wage(keeper, "2530000")
        cases = await propose(await program(client, "so-y-te"))
        for case in cases:
            passed = await done(office, f"/nominations/{case}/appraisal", {"remark": "Đủ hồ sơ"})
            assert passed.status_code == 200, passed.text
        wanted = {"title": "Tặng Bằng khen", "award_id": MERIT, "signer_id": "chu-tich"}
        laid = await done(office, "/decisions", wanted | {"nomination_ids": cases})
        assert laid.status_code == 201, laid.text
        draft = "/decisions/" + laid.json()["chain"].removeprefix("decision:")

        await sign_in(browser, "chu-tich")
        prepared = await done(signer, f"{draft}/preparation", {})
        assert prepared.status_code == 200, prepared.text
        id_ = draft.rpartition("/")[2]
        form = (await open_page(browser, "/signing")).form("sign")
        assert "39.870.000 đ" in read_words(form)
        noted = await browser.post(f"/signing/papers/{id_}/reading?act=sign", data=shown(form))
        assert noted.status_code == 303, noted.text
        assert (await open_page(browser, "/signing")).form("sign").value("decision_id") == id_

        await enter_wage(keeper, "2750000")
        page = await open_page(browser, "/signing")
        assert "mức lương cơ sở đổi từ 2.530.000 thành 2.750.000 đồng" in read_words(page)
        assert page.form("sign").value("decision_id") == "", "it is read again"
        assert "43.330.000 đ" in read_words(page.form("sign"))
        refused = await done(signer, f"{draft}/signature", {"secret": SECRET})
        assert code(refused) == (409, "read_otherwise")
        form = (await open_page(browser, "/signing")).form("sign")
        noted = await browser.post(f"/signing/papers/{id_}/reading?act=sign", data=shown(form))
        assert noted.status_code == 303, noted.text
        signed = await done(signer, f"{draft}/signature", {"secret": SECRET})
        assert signed.status_code == 200, signed.text

        await enter_wage(keeper, "2900000")
        issued = await done(clerk, f"{draft}/issue", {"secret": SECRET})
        assert issued.status_code == 200, issued.text
        paid = (await office.ask(draft)).json()
        assert paid["total_vnd"] == 43_330_000
        table = await office.ask(f"{draft}/drawn/money_table")
        told = text_of(table.content)
        for sum_vnd in ("8.250.000", "4.130.000", "6.190.000", "43.330.000", "2.750.000"):
            assert sum_vnd in told


async def done(person: Program, path: str, body: Json) -> httpx.Response:
    """The answer to an act, which is sent again as long as its result is still being recorded."""
    key = fresh_key()
    for _ in range(60):
        answer = await person.act(path, body, key=key)
        if answer.status_code != 503:
            break
        await asyncio.sleep(0.5)
    return answer


def read_words(part: PageRead | FormRead) -> str:
    return " ".join(part.text.split())


def shown(form: FormRead) -> dict[str, str]:
    """What the form says of the paper that lies open, for whoever has read it."""
    return {name: values[0] for name, values in form.fields.items() if values}


async def enter_wage(keeper: Program, vnd: str) -> None:
    today = datetime.now(HANOI).date()
    wage: Json = {
        "rule": "money.base_wage",
        "value": [vnd, date(today.year, today.month, today.day).isoformat()],
        "source": "Nghị định về mức lương cơ sở",
        "is_checked": False,
    }
    await keeper.do("/provinces/bac-kan/rules", wage)
    await keeper.ask("/rules")  # pages ask for the rules now and then; this has them asked now


async def propose(unit: Program) -> list[str]:
    """Everyone of the list, each for a deed of their own."""
    dossier = [(await unit.upload(f"{one}.pdf", one, pdf(one))).json() for one in PAPERS]
    cases = []
    for number, kind in enumerate(KINDS):
        wanted = {
            "award_id": MERIT,
            "kind": "sudden",
            "subject_kind": kind,
            "subject_name": f"Tên {number}",
            "achievement": f"Việc {number}",
            "summary": "Cứu hộ trong lũ.",
            "dossier": dossier,
        }
        answer = await done(unit, "/nominations", wanted)
        assert answer.status_code == 201, answer.text
        cases.append(answer.json()["chain"].removeprefix("nomination:"))
    return cases

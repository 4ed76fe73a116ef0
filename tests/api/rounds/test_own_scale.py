"""A bloc's leader brings a score table of 950 points and 50 bonus points, and follows the pages.

The people are those of tests/seed-data.md.
"""

import re

import pytest

from suyton.domain.units.organisation import BlocYear
from tests.api.callers import format_days_ahead, read_problem, sign_in_client
from tests.environments.service import run_service
from tests.environments.temporal import running_dev_server
from tests.pages.page_reading import open_page, read_page
from tests.pages.signing_in import open_as, sign_in

pytestmark = pytest.mark.slow

BLOC = "kinh-te"
UNITS = ("so-tai-chinh", "so-xay-dung", "so-nong-nghiep")
LEADER = UNITS[0]
ROWS = (("A", "Chuyên môn", "600", "points"), ("B", "Đoàn thể", "350", "points"), ("T", "Sáng kiến", "50", "bonus"))
TABLE = "Mã\tNhóm\tNội dung\tĐiểm tối đa\tLoại\n" + "\n".join(
    f"{code}\tI\t{name}\t{maximum}\t{kind}" for code, name, maximum, kind in ROWS
)


@pytest.fixture(scope="module")
async def service(tmp_path_factory):
    """Run a service of this file's own, since a bloc has only one round a year."""
    async with running_dev_server() as server, run_service(server.client, tmp_path_factory.mktemp("scale")) as own:
        yield own


async def open_round(client, service, year):
    service.database.organisation.save_bloc_year(
        BlocYear(bloc_id=BLOC, year=year, leader_unit_id=LEADER, deputy_unit_id=UNITS[1], member_unit_ids=UNITS)
    )
    leader = await sign_in_client(client, LEADER)
    await leader.post_act_ok("/rounds", {"bloc_id": BLOC, "year": year, "scores_due_at": format_days_ahead(5)}, 201)
    await sign_in(client, LEADER)
    return f"/rounds/{year}.{BLOC}"


async def open_editor(client, url):
    return (await open_page(client, f"{url}/score-table")).form("adopt_score_table")


def read_editor(answer):
    return read_page(answer.text).form("adopt_score_table")


async def submit(client, form, fields=None):
    answer = await client.post(form.action, data=form.untouched | (fields or {}))
    assert answer.status_code == 303, read_page(answer.text).words


async def find_main_link(client, url):
    return re.findall(r'class="button main stretch" href="([^"]+)"', (await client.get(url)).text)


async def test_a_table_from_a_file_serves_the_whole_year_and_the_next(anonymous_client, service):
    client = anonymous_client
    url = await open_round(client, service, 2024)
    assert await find_main_link(client, url) == [f"{url}/score-table"]
    form = await open_editor(client, url)
    files = {"paper:criteria_list": ("bang.csv", TABLE.encode(), "text/csv")}
    form = read_editor(await client.post(f"{form.action}/rows", data=form.untouched, files=files))
    assert not form.untouched.get("scale")
    await submit(client, form, {"scale": form.fields["scale"]})

    hint = "Chưa phân công chấm chéo"  # "No cross-checks are assigned"
    assert hint in (await open_page(client, url)).words
    assert await find_main_link(client, url) == [f"{url}/checks"]
    await submit(client, (await open_page(client, f"{url}/checks")).form("assign_checks"))
    assert hint not in (await open_page(client, url)).words

    for unit in UNITS:
        form = (await open_as(client, unit, f"{url}/sheets/{unit}")).form("submit_self_sheet")
        await submit(client, form, {"points:A": "600", "points:B": "350", "points:T": "50"})
    form = (await open_as(client, LEADER, f"{url}/sheets/{UNITS[1]}")).form("cross_check_sheet")
    await submit(client, form, {"points:A": "580,5", "reason:A": "Chậm"})
    await submit(client, (await open_page(client, f"{url}/scores")).form("adopt_scores"))
    scores = service.database.case_queries.get_round(f"2024.{BLOC}").scores
    assert sorted(line.final_score for line in scores) == [980.5, 1000, 1000]

    form = await open_editor(client, await open_round(client, service, 2025))
    longer = await client.post(f"{form.action}/rows", data=form.untouched | {"pasted": "Chuyển đổi số\t150"})
    assert read_editor(longer).fields["scale"] == ["1100"]
    assert not read_editor(longer).untouched.get("scale")
    await submit(client, form)


@pytest.mark.parametrize(("year", "way"), [(2020, "typed"), (2019, "pasted")])
async def test_a_refused_sum_can_be_confirmed_and_the_bonuses_count(anonymous_client, service, year, way):
    form = await open_editor(anonymous_client, await open_round(anonymous_client, service, year))
    cells = {}
    for number, row in enumerate(ROWS):
        cells |= zip((f"{column}:{number}" for column in ("code", "name", "maximum", "kind")), row, strict=True)

    fields = cells if way == "typed" else {"pasted": TABLE}
    refused = await anonymous_client.post(form.action, data=form.untouched | fields | {"scale": "900"})
    assert refused.status_code == 422
    form = read_editor(refused)
    await submit(anonymous_client, form, {"scale": form.fields["scale"]})
    assert service.database.case_queries.get_round(f"{year}.{BLOC}").table.total_maximum == 1000


async def test_a_program_states_the_scale_that_the_table_must_reach(anonymous_client, service):
    url = await open_round(anonymous_client, service, 2021) + "/score-table"
    leader = await sign_in_client(anonymous_client, LEADER)
    table = {"criteria": [{"code": "A", "name": "Chuyên môn", "maximum": "500"}]}
    for scale in ({}, {"scale": "1000"}):
        assert read_problem(await leader.post_act(url, table | scale)) == (422, "table_sum_wrong")
    for scale in ("0", "-1", "NaN", "1e999999"):
        assert (await leader.post_act(url, table | {"scale": scale})).status_code == 422
    await leader.post_act_ok(url, table | {"scale": "500"})

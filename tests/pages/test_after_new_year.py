"""On 4 January the year that ended is still worked on, and comes before the new one.

The tests start from the cases of tests/seed-data.md.
"""

import re
from dataclasses import replace
from datetime import UTC, datetime

import pytest

from api.pages.base import dependencies
from suyton.domain.rules.policies import YearPlan
from suyton.domain.units.organisation import BlocYear
from suyton.domain.working_days import HANOI
from tests.factories.registrar import Registrar
from tests.pages.page_reading import open_page
from tests.pages.signing_in import open_as, sign_in

pytestmark = pytest.mark.slow

ENDED = datetime.now(HANOI).year
RUNS = ENDED + 1
MEMBERS = ("so-tai-chinh", "so-cong-thuong", "so-xay-dung")


class FourthOfJanuary(datetime):
    """A clock that stands on the first working days of the next year."""

    @classmethod
    def now(cls, tz: object = None) -> datetime:
        return datetime(RUNS, 1, 4, 3, tzinfo=UTC)


@pytest.fixture(autouse=True)
def january(monkeypatch: pytest.MonkeyPatch) -> None:
    """Make the pages believe that it is 4 January."""
    monkeypatch.setattr(dependencies, "datetime", FourthOfJanuary)


@pytest.fixture(autouse=True, scope="module")
def unopened(populated: Registrar) -> None:
    """A bloc that has leaders for both years, and has begun neither."""
    for year in (ENDED, RUNS):
        planned = BlocYear(
            bloc_id="kinh-te", year=year, leader_unit_id=MEMBERS[0], deputy_unit_id=MEMBERS[1], member_unit_ids=MEMBERS
        )
        populated.database.organisation.save_bloc_year(planned)


def find_years(found: list[str]) -> list[int]:
    """Return the distinct years in these URLs or texts."""
    named = re.findall(rf"\b({ENDED}|{RUNS})\b", " ".join(found))
    return list(dict.fromkeys(map(int, named)))


async def test_a_unit_is_offered_both_years(visitor):
    await sign_in(visitor, MEMBERS[0])
    for url in ("/proposals", "/proposals/list", "/prospects"):
        links = [link for link in (await open_page(visitor, url)).links if "year=" in link]
        assert find_years(links)[:2] == [ENDED, RUNS], url
    assert f"năm {ENDED}" in (await open_page(visitor, "/prospects")).text  # "year"
    forms = (await open_page(visitor, "/what-if")).forms
    (form,) = (form for form in forms if "award_id" in form.fields)
    assert form.value("year") == str(ENDED)


async def test_whoever_leads_a_bloc_begins_the_year_that_ended_first(visitor):
    await sign_in(visitor, MEMBERS[0])
    text = (await open_page(visitor, "/tasks")).text
    assert re.findall(r"(\d{4})\s+Chưa mở kỳ xét", text) == [str(ENDED), str(RUNS)]  # "No round opened yet"
    bloc = (await visitor.get("/blocs/kinh-te")).text
    assert re.findall(r'<option value="(\d{4})"', bloc)[:2] == [str(ENDED), str(RUNS)]
    assert str(ENDED) in (await open_as(visitor, "quan-tri", "/tasks")).text


async def test_statistics_are_those_of_the_year_that_ended(visitor):
    assert f"/{ENDED}" in (await open_as(visitor, "so-noi-vu", "/statistics/tables/0602")).text


@pytest.mark.parametrize(("year", "act"), [(ENDED, "open_round"), (RUNS, "launch_year")])
async def test_a_year_that_ended_begins_with_scoring_and_the_new_one_with_its_plan(visitor, year, act):
    url = f"/blocs/kinh-te?year={year}#{act}"
    assert url in (await open_as(visitor, MEMBERS[0], "/tasks")).links
    assert (await open_page(visitor, url)).form(act).untouched["year"] == [str(year)]


async def test_a_year_that_ended_begins_with_its_plan_if_the_rules_demand_one(visitor, app, monkeypatch):
    rules = app.state.container.rulebooks.in_force("bac-kan")
    rulebook = replace(rules.select_rulebook_for_year(ENDED), year_plan=YearPlan.NEEDED)
    monkeypatch.setattr(type(rules), "select_rulebook_for_year", lambda *_: rulebook)
    assert f"/blocs/kinh-te?year={ENDED}#launch_year" in (await open_as(visitor, MEMBERS[0], "/tasks")).links


async def test_the_standing_body_is_reminded_of_both_years_of_a_bloc_without_leaders(visitor):
    links = (await open_as(visitor, "so-noi-vu", "/tasks")).links
    assert find_years([link for link in links if link.startswith("/blocs/vhxh?")]) == [ENDED, RUNS]
    assert not [link for link in links if link.startswith("/blocs/kinh-te?")]


async def test_the_list_of_blocs_keeps_an_unfinished_round_beside_a_later_one(visitor):
    links = (await open_as(visitor, "so-noi-vu", "/blocs")).links
    assert {"/rounds/2024.kinh-te", "/rounds/2025.kinh-te", "/rounds/2023.noi-chinh"} <= set(links)
    assert "/rounds/2023.vhxh" not in links  # reported, and neither the latest nor of an open year


async def test_the_list_of_blocs_names_the_open_years_without_a_round(visitor):
    text = (await open_as(visitor, "so-noi-vu", "/blocs")).text
    assert set(re.findall(r"(\d{4})\s+Chưa mở kỳ xét", text)) == {str(ENDED), str(RUNS)}  # "No round opened yet"


@pytest.mark.parametrize("url", ["/blocs", "/blocs/vhxh"])
async def test_whoever_may_not_read_a_round_is_not_told_that_there_is_none(visitor, url):
    assert "Chưa mở kỳ xét" not in (await open_as(visitor, MEMBERS[0], url)).text


@pytest.mark.parametrize(("month", "act"), [(10, "launch_year"), (12, "open_round")])
async def test_a_year_that_is_nearly_over_begins_with_scoring(visitor, monkeypatch, month, act):
    monkeypatch.setattr(FourthOfJanuary, "now", lambda _: datetime(RUNS, month, 22, 3, tzinfo=UTC))
    assert f"/blocs/kinh-te?year={RUNS}#{act}" in (await open_as(visitor, MEMBERS[0], "/tasks")).links


async def test_statistics_open_on_the_year_under_review_once_it_has_a_case(visitor, populated):
    like = populated.database.case_queries.get_nomination("2024.vhxh.ban-dan-toc.provincial_emulation_flag")
    populated.overwrite(replace(like, id=f"{ENDED}.ban-dan-toc", year=ENDED, revision=1), "k")
    page = await open_as(visitor, "so-noi-vu", "/statistics")
    assert page.headings[0] == f"Thống kê năm {ENDED}"  # "Statistics of"
    assert f"/statistics?year={RUNS}" in page.links

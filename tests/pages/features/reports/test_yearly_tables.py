"""The ministry's yearly tables: every figure opens its cases, on paper and in a file it is the same.

The tests start from the cases of tests/seed-data.md.
"""

import re
from datetime import date, datetime, timedelta
from io import BytesIO

import pytest
from openpyxl import load_workbook

from suyton.adapters.persistence.queries.nomination_filters import NominationFilter
from suyton.adapters.rules.yearly_tables import load_yearly_report_layouts
from suyton.domain.ministry_report_tables import HonourCategory, Length, classify_movement_length
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.rules.award_rules import CommendationKind, Occupation, SubjectKind
from suyton.domain.working_days import HANOI
from suyton.papers.yearly_table import build_yearly_table_paper
from tests.adapters.persistence.samples import store_nomination
from tests.environments.province import load_rule_packs
from tests.pages.page_reading import open_page
from tests.pages.signing_in import sign_in
from tests.papers.samples import OFFICE_FILE, ON

pytestmark = pytest.mark.slow

FIGURE = re.compile(r'<a href="(/nominations\?counted=[^"]+)"[^>]*>(\d+)</a>')
YEAR = (datetime.now(HANOI) + timedelta(days=31)).year
"""Whose tables count what is decided today: a December belongs to the year that follows."""
PROVINCE = f"/statistics/tables/0603?year={YEAR}"


async def test_every_figure_links_to_its_cases(visitor):
    await sign_in(visitor, "so-noi-vu")
    figures = FIGURE.findall((await visitor.get(PROVINCE)).text)
    assert len(figures) > 5
    for url, count in figures:
        listed = (await open_page(visitor, url)).text
        assert f"{count} đề nghị" in listed, url  # "nominations"


@pytest.mark.parametrize(
    ("year", "row", "name"),
    [
        pytest.param(2026, "09", "Chuyển đổi số 2026-2030", id="a movement, in the row for 3 to 5 years"),
        pytest.param(2025, "04", "kinh-te", id="a bloc's year, in the row for blocs"),
    ],
)
async def test_the_table_of_movements_counts_a_movement_and_a_blocs_year(visitor, year, row, name):
    table = "0601"  # the ministry's code of the table
    launched_by_province = 3  # a column of that table
    await sign_in(visitor, "so-noi-vu")
    page = (await visitor.get(f"/statistics/tables/{table}?year={year}")).text
    figures = re.findall(r'<a href="(/movements\?counted=[^"]+)"[^>]*>(\d+)</a>', page)
    assert f"/movements?counted={year}.{table}.{row}.{launched_by_province}" in dict(figures)
    for url, count in figures:
        rows = (await visitor.get(url)).text.partition("<tbody>")[2].partition("</tbody>")[0]
        assert rows.count("<tr>") == int(count), url
        assert name in rows
    paper = await visitor.get(f"/statistics/tables/{table}.pdf?year={year}")
    assert paper.content.startswith(b"%PDF")


@pytest.mark.parametrize(
    ("first", "last", "length"),
    [
        (date(2026, 1, 2), date(2026, 12, 31), Length.UNDER_ONE),
        (date(2026, 1, 1), date(2026, 12, 31), Length.ONE),
        (date(2026, 1, 1), date(2027, 1, 1), Length.UNDER_THREE),
        (date(2026, 3, 15), date(2029, 3, 14), Length.UNDER_FIVE),
        (date(2026, 1, 1), date(2030, 12, 31), Length.FIVE_OR_MORE),
        (date(2026, 1, 1), date.max, Length.FIVE_OR_MORE),
    ],
)
def test_a_movement_lasts_from_its_first_day_to_its_last(first, last, length):
    assert classify_movement_length(first, last) is length


async def test_the_table_can_be_exported_and_signed(visitor):
    await sign_in(visitor, "so-noi-vu")
    total = FIGURE.findall((await visitor.get(PROVINCE)).text)[0][1]
    workbook = load_workbook(BytesIO((await visitor.get(PROVINCE.replace("?", ".xlsx?"))).content))
    assert list(workbook.worksheets[0].values)[1][:3] == ("Tổng số", "01", int(total))  # "Total"
    paper = await visitor.get(PROVINCE.replace("?", ".pdf?"))
    assert paper.content.startswith(b"%PDF")


async def test_a_tables_link_and_an_empty_table_name_the_period(visitor):
    await sign_in(visitor, "so-noi-vu")
    # In English: "from 01/12/2019 to 30/11/2020"
    period = "từ ngày 01/12/2019 đến ngày 30/11/2020"
    url = "/statistics/tables/0603?year=2020"
    statistics = await open_page(visitor, "/statistics?year=2020")
    empty = await open_page(visitor, url)
    assert url in statistics.links
    assert period in statistics.words
    assert f"không có số liệu {period}" in empty.words  # "no data"
    assert not re.search(r"060\d 20\d\d", empty.words), "the tables' numbers stand apart from the years"
    assert "không có số liệu" not in (await open_page(visitor, PROVINCE)).words  # "no data"


async def test_a_unit_has_no_table_of_the_province(visitor):
    await sign_in(visitor, "ban-dan-toc")
    assert (await visitor.get(PROVINCE)).status_code == 404
    assert "/statistics/tables" not in (await visitor.get("/statistics")).text


@pytest.mark.parametrize("code", load_yearly_report_layouts())
def test_every_award_of_a_table_is_one_of_the_rules(code):
    known = {award.id for pack in load_rule_packs().packs() for award in pack.awards}
    assert {award_id for column in load_yearly_report_layouts()[code].columns for award_id in column.award_id} <= known


@pytest.mark.parametrize("code", ["0602", "0603"])
@pytest.mark.parametrize(("without_occupation", "last_totals"), [(8, ["1", "8"]), (0, ["1"])])
def test_the_rows_by_occupation_add_up_to_the_individuals(code, without_occupation, last_totals):
    table = load_yearly_report_layouts()[code]
    award_id = table.columns[0].award_id[0]
    counts = {
        HonourCategory(award_id, CommendationKind.MERIT, SubjectKind.INDIVIDUAL, Occupation.WORKER): 1,
        HonourCategory(award_id, CommendationKind.MERIT, SubjectKind.INDIVIDUAL, None): without_occupation,
    }
    rows = build_yearly_table_paper(table, counts, year=2023, office=OFFICE_FILE, counted_on=ON)["rows"]

    names = [row["name"] for row in rows]
    # From "Individuals" to the heading "By way of commendation".
    section = rows[names.index("Cá nhân") : names.index("Chia theo phương thức khen thưởng")]
    assert [row["figures"][0] for row in section] == [str(1 + without_occupation), "", "", "", "", *last_totals]


def test_the_row_of_people_without_an_occupation_finds_their_cases(sqlite_database):
    store_nomination(sqlite_database, NominationStage.IN_BLOC, "a", subject_kind=SubjectKind.INDIVIDUAL)
    store_nomination(sqlite_database, NominationStage.IN_BLOC, "b", subject_kind=SubjectKind.COLLECTIVE)
    (row,) = (row for row in load_yearly_report_layouts()["0603"].rows if None in row.occupation)
    counts = sqlite_database.case_queries.count_by_report_category(NominationFilter(report_rows=(row,)))
    assert list(counts.values()) == [1]

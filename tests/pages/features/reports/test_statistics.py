"""The statistics page: every figure links to the list that it counts, and can be exported."""

import csv
import re
from dataclasses import replace
from io import BytesIO, StringIO

import pytest
from openpyxl import load_workbook

from suyton.adapters.features.reports.store import Pace
from suyton.domain.nomination.procedure import NominationStage
from tests.pages.page_reading import open_page
from tests.pages.signing_in import sign_in

pytestmark = pytest.mark.slow

FIGURE = re.compile(r'<a href="(/nominations\?[^"]+)"[^>]*>(\d+)</a>')


@pytest.mark.parametrize("asked", ["", "?year=2023&bloc_id=vhxh"])
async def test_every_figure_opens_the_list_that_it_counts(visitor, asked):
    await sign_in(visitor, "so-noi-vu")
    page = (await visitor.get(f"/statistics{asked}")).text
    figures = dict(FIGURE.findall(page))
    assert len(figures) > 5
    for url, count in figures.items():
        listed = (await open_page(visitor, url.replace("&amp;", "&"))).text
        assert f"{count} đề nghị" in listed, url


async def test_the_honours_can_be_exported(visitor):
    await sign_in(visitor, "so-noi-vu")
    text = (await visitor.get("/statistics.csv?year=2023")).content.decode("utf-8-sig")
    heading, row = csv.reader(StringIO(text))
    assert heading[0] == "Năm"
    assert row[2:4] == ["Ban Dân tộc", "Cờ thi đua của Ủy ban nhân dân tỉnh"]
    workbook = load_workbook(BytesIO((await visitor.get("/statistics.xlsx?year=2023")).content))
    assert [str(cell) for cell in list(workbook.worksheets[0].values)[1]] == row


async def test_api_clients_get_the_same_figures_within_their_visibility(visitor):
    await sign_in(visitor, "ban-dan-toc")
    own = (await visitor.get("/api/v1/statistics?year=2023")).json()
    assert [one["unit_id"] for one in own["honoured"]] == ["ban-dan-toc"]
    assert own["years"] == {"2023": 1}
    await sign_in(visitor, "so-xay-dung")
    assert (await visitor.get("/api/v1/statistics")).json()["honoured"] == []


@pytest.mark.parametrize(("days", "drawn"), [((0.02, 0.4), 0), ((0.4, 12), 1), ((2, 12), 2)])
async def test_a_time_under_a_day_is_not_drawn(visitor, app, monkeypatch, days, drawn):
    records = type(app.state.container.case_queries)
    compute, stages = records.compute_statistics, (NominationStage.IN_APPRAISAL, NominationStage.IN_SIGNING)
    pace = Pace(3, dict(zip(stages, days, strict=True)))
    monkeypatch.setattr(records, "compute_statistics", lambda *given: replace(compute(*given), pace=pace))
    await sign_in(visitor, "so-noi-vu")
    chart = (await visitor.get("/statistics")).text.partition('aria-labelledby="pace"')[2].partition("</section>")[0]
    assert chart.count("<rect") == drawn
    assert not re.search(r"\b0(,\d)? ngày", chart)


async def test_an_award_keeps_its_colour_whatever_its_share(visitor):
    await sign_in(visitor, "so-noi-vu")
    page = (await visitor.get("/statistics?year=2023&award_id=provincial_emulation_flag")).text
    assert re.search(r'class="flag"/></svg> Cờ thi đua', page)

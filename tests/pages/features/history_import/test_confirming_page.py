"""What stands above the button that imports earlier awards.

Words of the lists. Họ và tên: name; Danh hiệu: award; Năm: year; Ngày ký: day of signing; Ghi chú: remark; LĐTT:
advanced worker; Bằng khen: certificate of merit; Tổ: team.
"""

import pytest

from suyton.imports.preview import questions as preview_questions
from suyton.imports.preview import rows as preview_rows
from tests.pages.features.history_import.importing import build_pasted_table
from tests.pages.page_reading import open_page, read_page
from tests.pages.signing_in import sign_in

pytestmark = pytest.mark.slow

LIST_WITH_LATE_GUESSES = build_pasted_table(
    *(f"Hà Văn Tư|LĐTT|{2010 + number}||Tổ {number}" for number in range(12)),
    "Lê Văn An|LĐTT||17/05/2021",
    "Lê Văn Ba|Bằng khen|2020",
    headings="SỞ Y TẾ\nHọ và tên|Danh hiệu|Năm|Ngày ký|Ghi chú",
)


@pytest.fixture(autouse=True)
def short_pages(monkeypatch):
    monkeypatch.setattr(preview_rows, "ROWS_PER_PAGE", 2)


async def open_preview(client):
    await sign_in(client, "so-noi-vu")
    form = (await open_page(client, "/history-imports")).form("import_history")
    return await client.post(form.action, data=form.untouched | {"pasted": LIST_WITH_LATE_GUESSES, "review": "first"})


async def test_each_guess_of_a_later_page_stands_once_above_the_button(importer):
    html = (await open_preview(importer.client)).text
    above_button = html[: html.index('<button type="submit" class="main">')]
    for question in ("year:17/05/2021", "award:Bằng khen"):
        assert above_button.count(f'value="{question}"') == 1

    form = read_page(html).form("import_history")
    assert (await importer.client.post(form.action, data=form.untouched)).status_code == 303


async def test_remarks_without_room_are_counted_and_push_out_no_guess(importer, monkeypatch):
    monkeypatch.setattr(preview_questions, "OPTIONS_PER_REMARK", preview_questions.MAX_OPTIONS_SHOWN // 6)
    preview = await importer.standing_body.post_act_ok("/history-imports/preview", {"pasted": LIST_WITH_LATE_GUESSES})
    fields = [question["field"] for question in preview["questions"]]
    assert {"year", "award"} <= set(fields)
    assert fields.count("remark") == 5
    assert "7 more guesses or remarks" in str(preview["warnings"])


async def test_confirming_with_rows_unticked_shows_the_new_result_without_an_error(importer):
    form = read_page((await open_preview(importer.client)).text).form("import_history")
    ticks = [text for text in form.untouched["taken"] if text != "Tổ 1"]
    answer = await importer.client.post(form.action, data=form.untouched | {"taken": ticks})
    assert answer.status_code == 200
    assert "đã khác lần xem trước" in answer.text  # "differs from the last preview"

    form = read_page(answer.text).form("import_history")
    assert "Thêm 13 khen thưởng" in form.text  # "Add 13 awards"
    assert (await importer.client.post(form.action, data=form.untouched)).status_code == 303

"""How search queries are parsed, as people type them."""

from datetime import date

import pytest

from api.services.queries.history_search import FILLER, parse_search

KNOWN = {
    "unit": [
        ("vh", "Sở Văn hóa, Thể thao và Du lịch"),
        ("vh", "Sở VH,TT&DL"),
        ("gd", "Sở Giáo dục và Đào tạo"),
        ("ld", "Sở Lao động - Thương binh và Xã hội"),
        ("dt", "Sở Dân tộc và Tôn giáo"),
        ("dt", "Ban Dân tộc"),
        ("kt", "Sở Khoa học và Công nghệ"),
        ("cn", "Sở Khoa học Xã hội"),
    ],
    "bloc": [("vhxh", "Khối Văn hóa - Xã hội")],
    "person": [("lan", "Hoàng Thị Lan"), ("pct", "Phó Chủ tịch UBND tỉnh"), ("ct", "Chủ tịch UBND tỉnh")],
    "award": [("merit", "Bằng khen"), ("pm", "Bằng khen Thủ tướng"), ("worker", "Lao động tiên tiến")],
    "act": [("signed", "ký"), ("signed_for", "ký thay"), ("returned", "trả lại"), ("waived", "cho nhận muộn")],
}


@pytest.mark.parametrize(
    ("question", "meant", "year"),
    [
        ("Ai đã ký cho Sở Văn hóa năm 2023, thay mặt ai?", {"unit": "vh", "act": "signed"}, 2023),
        ("ai da ky cho so van hoa nam 2023", {"unit": "vh", "act": "signed"}, 2023),
        ("Sở Văn hoá", {"unit": "vh"}, 0),
        ("hồ sơ Giáo dục bị trả lại", {"unit": "gd", "act": "returned"}, 0),
        ("Ban Dân tộc năm 2019", {"unit": "dt"}, 2019),
        ("khối Văn hóa - Xã hội 2024", {"bloc": "vhxh"}, 2024),
        ("Phó Chủ tịch UBND tỉnh ký thay", {"person": "pct", "act": "signed_for"}, 0),
        ("bằng khen thủ tướng", {"award": "pm"}, 0),
        ("lao động tiên tiến", {"award": "worker"}, 0),
        ("Hoàng Thị Lan cho nhận muộn những gì", {"person": "lan", "act": "waived"}, 0),
        ("kỳ xét 2024", {}, 2024),
        ("Sở Khoa học", {}, 0),
        ("sở", {}, 0),
        ("", {}, 0),
    ],
)
def test_a_question_is_understood(question, meant, year):
    assert parse_search(question, KNOWN, ("unit",)).values == meant | ({"year": str(year)} if year else {})


TODAY = date(2026, 12, 24)  # a Thursday


@pytest.mark.parametrize(
    ("question", "since", "until"),
    [
        ("ký ngày 17/12/2026", date(2026, 12, 17), date(2026, 12, 17)),
        ("từ 1/3/2023 đến 31/5/2023", date(2023, 3, 1), date(2023, 5, 31)),
        ("từ 1/3/2023", date(2023, 3, 1), None),
        ("từ ngày 1/3/2023 đến nay", date(2023, 3, 1), None),
        ("đến hết ngày 31/5/2023", None, date(2023, 5, 31)),
        ("who signed since November", date(2026, 11, 1), None),
        ("Sở Kế hoạch và Đầu tư tháng 11", date(2026, 11, 1), date(2026, 11, 30)),
        ("tháng 2/2024", date(2024, 2, 1), date(2024, 2, 29)),
        ("ngày 31/2/2024", None, None),
        ("Ai ký thay trong tháng 11?", date(2026, 11, 1), date(2026, 11, 30)),
        ("ai ky thay thang 11 nam 2024", date(2024, 11, 1), date(2024, 11, 30)),
        ("từ tháng 3 đến tháng 5 năm 2025", date(2025, 3, 1), date(2025, 5, 31)),
        ("quý 3 năm 2026", date(2026, 7, 1), date(2026, 9, 30)),
        ("quý IV/2025", date(2025, 10, 1), date(2025, 12, 31)),
        ("tuần này", date(2026, 12, 21), date(2026, 12, 27)),
        ("tuần trước", date(2026, 12, 14), date(2026, 12, 20)),
        ("hôm qua", date(2026, 12, 23), date(2026, 12, 23)),
        ("từ đầu năm", date(2026, 1, 1), None),
        ("6 tháng đầu năm 2025", date(2025, 1, 1), date(2025, 6, 30)),
        ("who signed in November", date(2026, 11, 1), date(2026, 11, 30)),
        *((one, date(2026, 1, 1), date(2026, 12, 31)) for one in ("this year", "năm nay", "nam nay")),
        *(
            (one, date(2025, 1, 1), date(2025, 12, 31))
            for one in ("last year", "năm ngoái", "năm trước", "năm vừa qua")
        ),
        *((one, date(2026, 12, 1), date(2026, 12, 31)) for one in ("this month", "tháng này")),
        *((one, date(2026, 11, 1), date(2026, 11, 30)) for one in ("last month", "tháng trước", "November")),
        ("ai ký trước tháng 12", None, date(2026, 11, 30)),
        ("after 17/12/2026", date(2026, 12, 18), None),
        ("between 1/3/2023 and 31/5/2023", date(2023, 3, 1), date(2023, 5, 31)),
        ("May 2026", date(2026, 5, 1), date(2026, 5, 31)),
        ("who may sign", None, None),
        ("3 tháng trước", None, None),
        ("since 2023", None, None),
        ("2023, 2024", None, None),
        ("signed last week", date(2026, 12, 14), date(2026, 12, 20)),
    ],
)
def test_days_are_understood_and_no_longer_a_year(question, since, until):
    found = parse_search(question, KNOWN, today=TODAY).values
    assert (found.get("period", "/"), found.get("year")) == (f"{since or ''}/{until or ''}", None)


@pytest.mark.parametrize("question", ["6 tháng cuối năm", "quý 3", "tháng 7"])
def test_days_without_a_year_are_the_latest_that_have_begun(question):
    assert parse_search(question, KNOWN, today=date(2027, 3, 1)).values["period"].startswith("2026-07-01/")


@pytest.mark.parametrize(
    "question", ["số 03/QĐ-UBND", "Quyết định số 03/QĐ–UBND ngày 24/12/2026", "ai ký 03 / QĐ-UBND?"]
)
def test_a_decision_is_searched_for_by_its_number_as_printed(question):
    assert parse_search(question, KNOWN, today=TODAY).values["number"] == "03/QĐ-UBND"


@pytest.mark.parametrize(
    ("question", "unknown"),
    [
        ("Ai đã ký cho Sở Văn hóa năm 2023?", ()),
        ("Ai ký thay trong dịp hè?", ("dịp hè",)),
        ("Sở Khoa học", ("Sở Khoa học",)),
        ("Ban Dân tộc, Sở Giáo dục", ("Sở Giáo dục",)),
        ("ngày 31/2/2024", ("ngày 31/2/2024",)),
        ("tháng 13", ("tháng 13",)),
        ("Ai ký cho Đa", ("Đa",)),
        ("Ai ký đầu năm", ("đầu năm",)),
        ("Ai ký tháng 3, tháng 5", ("tháng 3 tháng 5",)),
        ("Ai ký từ 1/5/2023 đến 1/3/2023", ("từ 1/5/2023 đến 1/3/2023",)),
        ("Ai ký tháng 3 cho Ban Dân tộc năm 2023", ("năm 2023",)),
        ("Ai ký trước năm 2023", ("trước năm 2023",)),
        ("Ai ký 3 tháng trước", ("3 tháng trước",)),
        ("Ai ký, ai trả lại", ("ký",)),
    ],
)
def test_no_word_is_dropped_in_silence(question, unknown):
    fillers = [("", one) for one in ("ai", "đã", "cho", "trong")]
    assert parse_search(question, {**KNOWN, FILLER: fillers}, ("unit",), TODAY).list_phrases() == unknown

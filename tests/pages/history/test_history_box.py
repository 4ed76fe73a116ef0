"""The history's box shows results for what it understood, and names the words that it did not use.

The tests start from the cases of tests/seed-data.md, where the flag of `ban-dan-toc` (Ban Dân tộc) for 2023 is awarded
and the decision `d-0` is issued as 01/QĐ-UBND. The login `kiem-toan` is the auditor.
"""

import re
from datetime import timedelta
from html import unescape
from urllib.parse import parse_qsl

import pytest

from api.pages.history.filters import TAGS_BY_ACTION
from suyton.domain.working_days import to_local_date
from tests.pages.page_reading import join_html_lines, read_page
from tests.pages.signing_in import sign_in

pytestmark = pytest.mark.slow

AWARDED = "2023.vhxh.ban-dan-toc.provincial_emulation_flag"


async def search_history(visitor, text):
    return await visitor.get("/history", params={"q": text}, follow_redirects=True)


def read_filters(response):
    return {name: value for name, value in response.url.params.items() if name not in {"question", "unused"}}


def read_unused_words(response):
    return re.findall("<q>(.*?)</q>", response.text.partition('id="unused"')[2].partition("</p>")[0])


def find_link(response, words):
    return unescape(re.search(rf'<a href="([^"]+)"[^>]*>{words}\b', join_html_lines(response.text))[1])


@pytest.mark.parametrize(
    ("text", "path", "filters", "unused"),
    [
        (
            "Ai khen ngợi nồng nhiệt Ban Dân tộc năm 2023?",  # "Who warmly praised Ethnic Affairs in 2023?"
            "/history",
            "unit_id=ban-dan-toc&year=2023",
            ["ngợi nồng nhiệt"],
        ),
        # In English: "Who signed for Nguyễn Văn Bình?"
        ("Ai ký cho Nguyễn Văn Bình?", "/history", "act=signed", ["Nguyễn Văn Bình"]),
        ("Ai ký từ năm 2023?", "/history", "act=signed", ["từ năm 2023"]),  # "Who signed since 2023?"
        ("Show signatures by month", "/history", "act=signed", ["month"]),
        ("Ai ký nhiều nhất?", "/history", "act=signed", ["nhiều nhất"]),  # "Who signed most?"
        # In English: "Who signed for the Economy bloc?"
        ("Ai ký cho Khối thi đua Kinh tế?", "/history", "act=signed", ["Khối thi đua Kinh tế"]),
        ("Who signed decision 987/QĐ-UBND?", "/history", "act=signed", ["987/QĐ-UBND"]),
        ("Was a decision signed without a scan?", "/history", "act=signed", ["without", "scan"]),
        # In English: "Department of Health not returned in 2023", "return"
        ("Sở Y tế không bị trả lại năm 2023", "/history", "unit_id=so-y-te&year=2023", ["không", "trả lại"]),
        ("Ai đã đăng ký?", "/history", "", ["đăng ký"]),  # "Who registered?"
        ("Thư ký đã làm gì?", "/history", "role=council_secretary", []),  # "What did the secretary do?"
        ("Sở Nội vụ đã làm gì?", "/history", "role=standing_officer", []),  # "What did Home Affairs do?"
        ("Who authorised the vice-chairman?", "/history", "act=assigned", ["vice chairman"]),
        ("Why is Sở Y tế late?", "/exceptions", "kind=late&unit_id=so-y-te", []),
        # In English: "Was the Department of Health's data tampered with?"
        ("Dữ liệu của Sở Y tế có bị can thiệp không?", "/history", "ask=altered", ["Sở Y tế"]),
        ("Ai ký trên giấy?", "/exceptions", "kind=on_paper", ["ký"]),  # "Who signed on paper?", "sign"
        ("Which cases are still open at noon?", "/nominations", "only=open", ["noon"]),
        # In English: "Which decisions are not signed yet?"
        ("Những quyết định nào chưa được ký?", "/decisions", "stage=in_signing", []),
        ("Which decisions are not signed yet?", "/decisions", "stage=in_signing", []),
        ("Quyết định nào chưa ban hành?", "/decisions", "only=open", []),  # "Which decisions are not issued yet?"
        ("Hồ sơ nào thẩm định không đạt?", "/history", "act=refused", ["thẩm định"]),  # "Which cases failed appraisal?"
        ("Which appraisals were refused?", "/history", "act=refused", ["appraisals"]),
        # In English: "Which award decisions were there in 2023?"
        ("Năm 2023 có những quyết định khen thưởng nào?", "/decisions", "year=2023", []),
        ("Which decisions are pending?", "/decisions", "only=open", []),
        ("Ai đang được ủy quyền?", "/history", "act=assigned", ["đang"]),  # "Who is currently delegated?"
        # In English: "At which stage is the case of Ethnic Affairs?"
        ("Hồ sơ của Ban Dân tộc đang ở bước nào?", "/history", "unit_id=ban-dan-toc", []),
        ("Which cases are overdue?", "/nominations", "only=late", []),
        ("Hồ sơ nào đang chờ thẩm định?", "/nominations", "stage=in_appraisal", []),  # "Which cases await appraisal?"
        ("How much prize money was paid in 2023?", "/statistics", "year=2023", []),
        ("Có hồ sơ nào bị trả lại không, vì sao?", "/history", "act=returned", []),  # "Was any case returned, and why?"
        ("Were any scores changed?", "/history", "act=adopted", []),
        ("When was decision No. 01/QĐ-UBND issued?", "/history", "chain=decision:d-0&about=issued", []),
    ],
)
async def test_a_search_lists_its_unused_words_above_the_results(visitor, text, path, filters, unused):
    await sign_in(visitor, "kiem-toan")
    response = await search_history(visitor, text)
    assert (response.url.path, read_filters(response), read_unused_words(response)) == (
        path,
        dict(parse_qsl(filters)),
        unused,
    )


async def test_results_for_an_unknown_nominee_do_not_read_as_an_answer(visitor):
    await sign_in(visitor, "kiem-toan")
    assert 'class="answer"' in (await search_history(visitor, "Ai ký năm 2023?")).text  # "Who signed in 2023?"
    # In English: "Who signed for Nguyễn Văn Bình in 2023?"
    response = await search_history(visitor, "Ai ký cho Nguyễn Văn Bình năm 2023?")
    assert 'class="answer"' not in response.text
    assert 'class="card"' not in (await search_history(visitor, "Who approved the Department of Health?")).text
    assert "Quyết định 01/QĐ-UBND" in response.text
    assert find_link(response, "Tìm “Nguyễn Văn Bình").startswith("/search?q=")


async def test_the_awards_of_a_period_are_counted_by_the_day_of_their_decision(visitor, populated):
    day = to_local_date(populated.database.case_queries.get_nomination(AWARDED).decided_at)
    await sign_in(visitor, "kiem-toan")
    responses = [
        (await search_history(visitor, f"How many awards on {asked_day:%d/%m/%Y}?"))
        for asked_day in (day, day - timedelta(days=1))
    ]
    assert [(response.url.path, AWARDED in response.text) for response in responses] == [
        ("/nominations", True),
        ("/nominations", False),
    ]


async def test_asking_who_was_awarded_gives_the_recipients_and_not_the_signer(visitor):
    await sign_in(visitor, "kiem-toan")
    page = (await visitor.get("/history?act=awarded&since=2020-01-01")).text
    # In English: "Ethnic Affairs: Emulation flag"
    assert ('class="answer"' in page, "Ban Dân tộc: Cờ thi đua" in page) == (False, True)


async def test_asking_who_appraised_includes_a_failed_appraisal(visitor):
    await sign_in(visitor, "kiem-toan")
    # In English: "Who appraised?"
    assert set(TAGS_BY_ACTION[read_filters(await search_history(visitor, "Ai thẩm định?"))["act"]]) > {
        "standing:nomination:refused"
    }


async def test_the_statistics_do_not_take_the_search_for_a_filter(visitor):
    await sign_in(visitor, "kiem-toan")
    # In English: "Whole province, as of", "Prize money in 2023"
    assert "Toàn tỉnh, tính đến" in (await search_history(visitor, "Tiền thưởng năm 2023")).text


async def test_each_filter_of_a_search_can_be_removed(visitor):
    await sign_in(visitor, "kiem-toan")
    # In English: "Who signed for Ethnic Affairs from … to … xyz"
    response = await search_history(visitor, "Ai ký cho Ban Dân tộc từ 1/3/2023 đến 31/5/2023 xyz")
    remaining = [
        set(dict(parse_qsl(find_link(response, words).partition("?")[2])))
        for words in ("Đơn vị: Ban Dân tộc", "Việc: Ký", "01/03/2023 – 31/05/2023")  # "Unit: Ethnic Affairs"
    ]
    assert remaining == [{"about", "since", "until"}, {"unit_id", "since", "until"}, {"unit_id", "about"}]


@pytest.mark.parametrize(
    ("vietnamese", "english"),
    # In English: "This year", "Last year", "This month", "Last month"
    [("Năm nay", "this year"), ("Năm ngoái", "last year"), ("Tháng này", "this month"), ("Tháng trước", "last month")],
)
async def test_a_recent_period_is_the_same_filter_in_both_languages_and_by_one_click(visitor, vietnamese, english):
    await sign_in(visitor, "kiem-toan")
    clicked = await visitor.get(find_link(await visitor.get("/history?act=signed"), vietnamese))
    assert read_filters(clicked).keys() == {"act", "since", "until"}
    for text in (f"{vietnamese} ai ký?", f"Who signed {english}?"):  # "who signed?"
        assert read_filters(await search_history(visitor, text)) == read_filters(clicked)


async def test_a_year_without_signatures_lists_none_and_links_to_the_award_year(visitor):
    await sign_in(visitor, "kiem-toan")
    # In English: "Who signed from 1/1/2023 to 31/12/2023?"
    response = await search_history(visitor, "Ai ký từ 1/1/2023 đến 31/12/2023?")
    assert "Quyết định 01/QĐ-UBND" not in response.text
    # In English: "See the cases for the year 2023"
    assert "Quyết định 01/QĐ-UBND" in (await visitor.get(find_link(response, "Xem hồ sơ xét cho năm 2023"))).text


@pytest.mark.parametrize(
    ("text", "negated", "opposite"),
    [
        # In English: "Which cases were not returned in 2023?"
        ("Hồ sơ nào không bị trả lại năm 2023?", "không bị trả lại", "/history?year=2023&act=returned"),
        ("Who didn't sign in 2023?", "not sign", "/history?year=2023&act=signed"),
        ("Which units got no award in 2023?", "no award", "/history?year=2023&act=awarded"),
        # In English: "Which cases of 2023 were not overdue?"
        ("Năm 2023 hồ sơ nào không quá hạn?", "không quá hạn", "/exceptions?kind=late&year=2023"),
        ("All cases of 2023 except Sở Y tế", "except Sở Y tế", "/history?unit_id=so-y-te&year=2023"),
    ],
)
async def test_a_negated_question_is_declined_and_offers_two_alternative_searches(visitor, text, negated, opposite):
    await sign_in(visitor, "kiem-toan")
    response = await search_history(visitor, text)
    assert f"không tìm được theo “{negated}”" in response.text  # "cannot search by"
    assert "<table" not in response.text
    # In English: "Search for the opposite", "See the cases"
    assert (find_link(response, "Tìm điều ngược lại"), find_link(response, "Xem các hồ sơ")) == (
        opposite,
        "/nominations?year=2023",
    )


@pytest.mark.parametrize(
    # In English: "Why did the Department of Health get no award in 2023?"
    "text",
    ["Why didn't Sở Y tế get an award in 2023?", "Vì sao Sở Y tế không được khen năm 2023?"],
)
async def test_a_why_question_leads_to_the_explanation_of_the_named_case(visitor, text):
    await sign_in(visitor, "kiem-toan")
    response = await search_history(visitor, text)
    case = find_link(response, "Sở Y tế: ?\\w+")
    explanation = re.search(r'id="why">.*?<li>(.*?)</li>', (await visitor.get(f"{case}/history")).text, re.S)[1]
    assert explanation in response.text
    assert explanation not in (await search_history(visitor, "Sở Y tế 2023")).text
    assert read_unused_words(response) == []


# In English: "What did Vi Thị Hoài An do?"
@pytest.mark.parametrize("text", ["What did Vi Thị Hoài An sign?", "Vi Thị Hoài An đã làm gì?"])
async def test_an_official_is_found_by_name_under_all_their_accounts(visitor, text):
    await sign_in(visitor, "kiem-toan")
    response = await search_history(visitor, text)
    assert (read_filters(response)["person"], read_unused_words(response)) == ("Vi Thị Hoài An", [])
    assert "Quyết định 01/QĐ-UBND" in response.text
    assert "Đặng Thu Trà" not in response.text.partition("<table")[2]


async def test_unused_words_suggest_the_kind_of_entry_that_has_them(visitor):
    await sign_in(visitor, "kiem-toan")
    response = await search_history(visitor, "Which nominations were rejected by the council?")
    # In English: "Not recommended by the council"
    narrowed = await visitor.get(find_link(response, "Hội đồng không đề nghị khen thưởng"))
    assert read_filters(narrowed) == {"act": "refused", "tag": "council:nomination:not_recommended"}


async def test_the_question_parameter_of_an_older_url_runs_a_search(visitor):
    await sign_in(visitor, "kiem-toan")
    # In English: "Who signed hastily?"
    response = await visitor.get("/history", params={"question": "Ai ký vội?"}, follow_redirects=True)
    assert (read_filters(response), read_unused_words(response)) == ({"act": "signed"}, ["vội"])  # "hastily"


@pytest.mark.parametrize(
    ("text", "url"),
    [
        ("Did anyone approve their own nomination?", "/exceptions?kind=against_record"),
        # The same in Vietnamese, for 2023
        ("Có ai tự duyệt hồ sơ của mình năm 2023 không?", "/exceptions?kind=against_record&year=2023"),
        ("Was any decision changed after it was signed?", "/exceptions?kind=corrected"),
    ],
)
async def test_a_partly_understood_search_gets_the_matching_exceptions_and_no_summary(visitor, text, url):
    await sign_in(visitor, "kiem-toan")
    response = await search_history(visitor, text)
    assert 'class="card"' not in response.text
    assert url in read_page(response.text).links, read_unused_words(response)

    await sign_in(visitor, "so-y-te")
    assert "/exceptions" not in (await search_history(visitor, text)).text


@pytest.mark.parametrize("text", ["who approved Ban Dân tộc, and when?", "Who finally approved Ban Dân tộc?"])
async def test_a_named_nominee_keeps_its_summary(visitor, text):
    await sign_in(visitor, "kiem-toan")
    assert 'class="card"' in (await search_history(visitor, text)).text

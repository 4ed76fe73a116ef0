"""The table of waits in a case's history, and the export of a year's waits.

The tests start from the cases of tests/seed-data.md, whose acts were all done five days ago.
"""

import re
from dataclasses import fields, replace
from datetime import datetime, timedelta
from io import BytesIO

import pytest
from openpyxl import load_workbook

from api.pages.history.year_exports import WAIT_COLUMNS
from suyton.domain.decision.draft_review import DraftReview, ReviewStep
from suyton.domain.decision.requests import IssueOnPaper
from suyton.domain.nomination.procedure import NominationAct
from suyton.domain.nomination.requests import Consult
from suyton.domain.roles_and_permissions import Appointment, Role
from suyton.domain.working_days import to_local_date
from suyton.services.waits import WaitLists, WaitShown
from suyton.wording.locale_formats import format_local_date
from tests.api.callers import sign_in_client
from tests.factories.blanks import MERIT
from tests.factories.populated import AWARDED
from tests.factories.registrar import PAPER
from tests.pages.page_reading import read_csv, read_page
from tests.pages.signing_in import sign_in
from tests.support.in_process import build_app, open_http_client
from tests.support.papers.paper_sources import rendered_papers
from tests.support.people import LONG_AGO
from tests.support.statements import capture_statements
from tests.support.tampering import tamper_with_database

pytestmark = pytest.mark.slow

AUDITOR = "kiem-toan"
IN_APPRAISAL = f"2023.vhxh.so-van-hoa.{MERIT}"
RETURNED = f"2023.vhxh.so-y-te.{MERIT}"
IN_SIGNING = f"2023.vhxh.so-giao-duc.{MERIT}"
APPRAISAL = "Appraise the dossier"


@pytest.fixture
async def reader(registrar, tmp_path):
    """Yield a client that reads the English pages of this test's own province."""
    app = await build_app(registrar.database, tmp_path / "store", rendered_papers())
    async with open_http_client(app) as client:
        client.headers["Accept-Language"] = "en"
        yield client


async def read_rows(client, login, url):
    """Return the words in the cells of each row: step and holder, period, deadline, working days, and ending."""
    await sign_in(client, login)
    response = await client.get(url)
    assert response.status_code == 200
    table = re.search(r'<table class="rows folds waits">.*?<tbody>(.*?)</tbody>', response.text, re.DOTALL)
    rows = re.findall(r"<tr.*?</tr>", table[1], re.DOTALL) if table else []
    return [[read_page(cell).words for cell in re.findall(r"<t[hd].*?</t[hd]>", row, re.DOTALL)] for row in rows]


def find_row(rows, step):
    (row,) = [row for row in rows if row[0].startswith(step)]
    return row


def pass_appraisal_days_later(registrar, days):
    case = registrar.database.case_queries.get_nomination(IN_APPRAISAL)
    act = registrar.build_act(registrar.actor("so-noi-vu"))
    registrar.record_nomination_act(case, NominationAct.PASS_APPRAISAL, replace(act, at=act.at + timedelta(days=days)))


def remove_recorded_tasks(registrar):
    """Make the audit entries like those of 1.7.0."""
    tamper_with_database(registrar.database, "UPDATE audit_entries SET facts = json_remove(facts, '$.awaits')")


async def test_a_row_names_the_holder_the_missed_deadline_and_who_ended_the_wait(registrar, reader):
    pass_appraisal_days_later(registrar, 70)
    rows = await read_rows(reader, AUDITOR, f"/nominations/{IN_APPRAISAL}/history")
    step, _, deadline, working_days, ending = find_row(rows, APPRAISAL)
    assert step == f"{APPRAISAL} Standing body officer, Sở Nội vụ"
    assert deadline.endswith("17:00 Late")
    assert 35 < int(working_days) <= 50
    assert ending == registrar.actor("so-noi-vu").name


async def test_a_wait_that_another_act_ended_names_that_act(registrar, reader):
    rows = await read_rows(reader, AUDITOR, f"/nominations/{RETURNED}/history")
    assert (
        find_row(rows, APPRAISAL)[4] == f"{registrar.actor('so-noi-vu').name} Returned by the standing body for changes"
    )
    assert find_row(rows, "Update the dossier")[1].endswith("still waiting")


async def test_a_past_day_shows_the_waits_as_they_stood_then(registrar, reader):
    pass_appraisal_days_later(registrar, 3)
    day = to_local_date(registrar.now) - timedelta(days=4)
    rows = await read_rows(reader, AUDITOR, f"/nominations/{IN_APPRAISAL}?on={day}")
    assert find_row(rows, APPRAISAL)[1].endswith("still waiting")
    assert not any("agenda" in row[0] for row in rows)


async def test_a_nominations_table_marks_the_rows_of_its_round_and_decisions(reader):
    rows = await read_rows(reader, AUDITOR, f"/nominations/{AWARDED}/history")
    assert find_row(rows, "On the bloc's ballot")[0].endswith("Round of 2023, Khối thi đua Văn hóa - Xã hội")
    assert find_row(rows, "Vote The bloc's members")[0].endswith("A step of the round")
    decision_titles = {row[0].rpartition("Decision ")[2] for row in rows if row[0].startswith("Sign")}
    assert len(decision_titles) == 2  # the award and its amendment


@pytest.mark.parametrize(
    ("case_url", "step"),
    [
        ("/rounds/2023.vhxh", "Vote The bloc's members"),
        ("/sittings/s-1", "Vote The council's members"),
        ("/decisions/d-1", "Sign"),
        ("/decisions/d-8", "Sign"),
    ],
)
async def test_rounds_sittings_decisions_and_amendments_have_the_table(reader, case_url, step):
    assert find_row(await read_rows(reader, AUDITOR, f"{case_url}/history"), step)


async def test_a_paper_that_was_signed_in_time_and_entered_late_shows_its_date(registrar, reader):
    draft = registrar.database.case_queries.get_decision("d-1")
    clerk = registrar.actor("van-thu")
    act = registrar.build_act(clerk)
    signed_on = to_local_date(act.at)
    request = IssueOnPaper(
        actor=clerk,
        number="77/QĐ-UBND",
        signed_on=signed_on,
        signer_id="",
        scan=PAPER,
        signer=None,
        assignment=registrar.database.cases.assignment_for(draft.signer_id, "bac-kan", registrar.now),
    )
    entered_late = replace(act, at=act.at + timedelta(days=40))
    registrar.record_and_reload(request.validate_and_apply(draft, entered_late, registrar.rulebook))

    _, period, deadline, _, _ = find_row(await read_rows(reader, AUDITOR, "/decisions/d-1/history"), "Sign")
    assert period.endswith(f"The paper is dated {format_local_date(signed_on, 'en')}.")
    assert deadline.endswith("17:00")


async def test_another_unit_of_the_bloc_does_not_see_a_consulted_agency(registrar, reader):
    case = registrar.database.case_queries.get_nomination(IN_APPRAISAL)
    registrar.record_request(
        case, Consult(registrar.actor("so-noi-vu"), "so-cong-thuong", "Có vi phạm không?", "Sở CT")
    )

    for login, sees_agency in ((AUDITOR, True), ("so-van-hoa", True), ("so-y-te", False)):
        rows = await read_rows(reader, login, f"/nominations/{IN_APPRAISAL}/history")
        assert find_row(rows, APPRAISAL)
        assert ("Sở Công Thương" in str(rows)) == sees_agency, login
        assert ("so-cong-thuong" in (await reader.get("/waits.csv?year=2023")).text) == sees_agency, login


async def test_a_unit_sees_neither_the_rows_nor_the_reviewers_of_a_draft(registrar, reader):
    draft = registrar.database.case_queries.get_decision("d-1")
    registrar.database.accounts.add_appointment("thanh-tra", Appointment(Role.DRAFT_REVIEWER, "so-tu-phap", LONG_AGO))
    admin = await sign_in_client(reader, "quan-tri")
    await admin.post_act_ok("/provinces/bac-kan/reviewing-bodies", {"reviewer_body_ids": ["so-tu-phap"]})
    review = DraftReview((ReviewStep("so-tu-phap", "Sở Tư pháp"),))
    registrar.overwrite(replace(draft, review=review, revision=draft.revision + 1), "review", draft.stage)
    url = f"/nominations/{IN_SIGNING}/history"
    assert "Draft reviewer, Sở Tư pháp" in str(await read_rows(reader, AUDITOR, url))

    for login in ("so-giao-duc", "so-y-te"):
        rows = await read_rows(reader, login, url)
        assert rows[-1][0] == "Being signed and issued"
        assert "Draft reviewer" not in str(rows)
        export = (await reader.get("/waits.csv?year=2023")).text
        assert "decision:" not in export
        assert "Draft reviewer" not in export


async def test_a_reader_without_rows_sees_no_table(reader):
    await sign_in(reader, "ban-dan-toc")
    response = await reader.get("/decisions/d-0/history")
    assert response.status_code == 200
    assert "Who held the case" not in response.text


async def test_an_older_row_with_a_missed_deadline_names_nobody(registrar, reader):
    pass_appraisal_days_later(registrar, 70)
    remove_recorded_tasks(registrar)
    url = f"/nominations/{IN_APPRAISAL}/history"

    step, _, deadline, _, ending = find_row(await read_rows(reader, AUDITOR, url), "In appraisal")
    assert step == "In appraisal"
    assert deadline.endswith("17:00* Late")
    assert ending
    assert registrar.actor("so-noi-vu").name not in ending
    assert "* The case&#39;s earliest deadline" in (await reader.get(url)).text


async def test_only_an_older_row_without_a_snapshot_is_called_not_recorded(registrar, reader):
    url = f"/nominations/{RETURNED}/history"
    assert "Not recorded" not in str(await read_rows(reader, AUDITOR, url))

    remove_recorded_tasks(registrar)
    rows = await read_rows(reader, AUDITOR, url)
    assert find_row(rows, "In appraisal")[2] == "Not recorded"  # it began and ended on one day
    assert find_row(rows, "Returned for changes")[2] != "Not recorded"


async def count_statements(registrar, client, url):
    await client.get(url)  # fills the caches of the rules
    with capture_statements(registrar.database.engine) as statements:
        assert (await client.get(url)).status_code == 200
    return len(statements)


@pytest.mark.parametrize(
    ("case_url", "max_statements"),
    [(f"/nominations/{AWARDED}", 17), ("/rounds/2023.vhxh", 7), ("/sittings/s-1", 7), ("/decisions/d-0", 6)],
)
async def test_the_table_adds_few_statements_to_a_history(populated, visitor, monkeypatch, case_url, max_statements):
    monkeypatch.setattr("suyton.adapters.rules.archived_rulebooks.CACHE_MAX_AGE_SECONDS", 3600)
    await sign_in(visitor, AUDITOR)
    with_table = await count_statements(populated, visitor, f"{case_url}/history")
    monkeypatch.setattr(WaitLists, "list_for_case", lambda *_: ())
    assert with_table - await count_statements(populated, visitor, f"{case_url}/history") <= max_statements


async def test_the_export_runs_no_statement_per_case(registrar, reader, monkeypatch):
    monkeypatch.setattr("suyton.adapters.rules.archived_rulebooks.CACHE_MAX_AGE_SECONDS", 3600)
    await sign_in(reader, AUDITOR)
    count_before = await count_statements(registrar, reader, "/waits.csv?year=2023")
    case = registrar.database.case_queries.get_nomination(IN_APPRAISAL)
    for number in range(20):
        registrar.overwrite(replace(case, id=f"2023.copy-{number}", round_id="", revision=1), "copy")
    assert await count_statements(registrar, reader, "/waits.csv?year=2023") == count_before


def test_the_export_has_a_column_for_each_field_of_the_api():
    assert {field.name for field in fields(WaitShown)} <= {
        *WAIT_COLUMNS,
        "account_name",
        "in_place_of_name",
    }  # both are in "holder"


async def test_the_export_has_the_apis_waits_with_names_beside_ids(registrar, reader):
    pass_appraisal_days_later(registrar, 70)
    waits = await (await sign_in_client(reader, AUDITOR)).read("/waits", year=2023, page_size=100)
    await sign_in(reader, AUDITOR)
    rows = read_csv(await reader.get("/waits.csv?year=2023"))
    assert [row["Case id"] for row in rows] == [wait["case"] for wait in waits["items"]]

    (row,) = [row for row in rows if row["Case id"] == f"nomination:{IN_APPRAISAL}" and row["Task"] == APPRAISAL]
    officer = registrar.actor("so-noi-vu")
    assert "Sở Văn hóa" in row["Case"]
    assert (row["Late"], row["Ended by"], row["Ended by (account id)"]) == ("Yes", officer.name, officer.account_id)


async def test_the_workbook_has_real_dates_and_numbers(reader):
    await sign_in(reader, AUDITOR)
    headings, *rows = load_workbook(BytesIO((await reader.get("/waits.xlsx?year=2023")).content)).active.values
    cells = dict(zip(headings, next(row for row in rows if APPRAISAL in row), strict=True))
    assert [type(cells[heading]) for heading in ("From", "Deadline", "Working days")] == [datetime, datetime, int]


async def test_a_long_export_continues_in_further_files_without_losing_a_row(reader, monkeypatch):
    await sign_in(reader, AUDITOR)
    url = "/waits.csv?year=2023"
    all_rows = read_csv(await reader.get(url))
    monkeypatch.setattr("api.pages.base.exports.MAX_EXPORT_ROWS", 30)
    monkeypatch.setattr("api.pages.history.year_exports.CASES_PER_BATCH", 1)

    files = [read_csv(await reader.get(url))]
    while files[-1][-1]["Case"].startswith("The list continues"):
        next_url = files[-1].pop()["Case id"]
        files.append(read_csv(await reader.get(next_url[next_url.index("/waits.csv") :])))
    assert len(files) > 2
    assert [row for rows in files for row in rows] == all_rows


@pytest.mark.parametrize(("login", "path"), [(AUDITOR, "/exceptions"), ("so-noi-vu", "/statistics/timeliness")])
async def test_the_reports_link_to_the_export_of_their_year(visitor, login, path):
    await sign_in(visitor, login)
    assert "/waits.xlsx?year=2023" in read_page((await visitor.get(f"{path}?year=2023")).text).links

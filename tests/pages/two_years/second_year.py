"""The province's second year, in which units merge, people move and retire, and the signer changes."""

from io import BytesIO

from openpyxl import load_workbook

from tests.adapters.spreadsheets.file_builders import save_workbook
from tests.factories.blanks import FLAG, MERIT
from tests.pages.two_years.first_year import (
    CHAIRMAN,
    DEPUTY,
    JUSTICE_OFFICER,
    LEADER,
    NEXT_SIGNER,
    OFFICE,
    SIGNER,
    appraise_in_bulk,
    attach_scans,
    decide_on_paper,
    enter_vote_of_bloc,
    hold_sitting,
    list_stages,
    nominate_own_unit,
)

BLOC = "/blocs/khoi-cac-so"
ROUND = "/rounds/2027.khoi-cac-so"

NEW_LEADER = DEPUTY


def leave_case_unfinished(people):
    officer = people[LEADER]
    officer.open("/proposals?occasion=sudden&year=2026")
    form = officer.follow(f"award_id={MERIT}").form("propose")
    declarations = {name: "yes" for name in form.fields if name.startswith("fact:attestation:")}
    typed = {
        "achievement": "Dập dịch sốt xuất huyết",
        "summary": "Dập dịch trong mười ngày.",
        "achieved_to": "2026-12-20",
    }
    scans = attach_scans("sudden", "submission_letter", "achievement_report", "achievement_confirmation")
    officer.review_and_do("propose", typed | declarations, scans)


def name_leaders(people, year, deputy_unit_id):
    """Follow the reminder. The members are ticked, and last year's deputy is suggested as the leader."""
    office = people[OFFICE]
    office.follow_from_home(f"{BLOC}?year={year}#rotate_bloc")
    office.do("rotate_bloc", {"deputy_unit_id": deputy_unit_id})
    assert not [link for link in office.open("/tasks").links if "#rotate_bloc" in link]


def launch_year(leader, year):
    leader.follow_from_home(f"{BLOC}?year={year}#launch_year")
    leader.do("launch_year", {"plan": "Thi đua hoàn thành kế hoạch năm."})


def hand_over_signing(people, administrator):
    """Let the vice-chairman retire. Her colleague, who is one already, takes over her roles and the signing."""
    form = administrator.open(f"/people/{SIGNER}/leaving").form("dismiss_person")
    successors = {name: NEXT_SIGNER for name in form.fields if name.startswith("successor:")}
    administrator.do("dismiss_person", {"last_day": "2027-01-05", "reason": "Nghỉ hưu.", **successors})

    people[CHAIRMAN].open("/assignments")
    people[CHAIRMAN].do("assign", {"signer": f"tinh-son-ha/{NEXT_SIGNER}"})


def finish_case_of_last_year(people):
    appraise_in_bulk(people[OFFICE], case_count=1)
    decide_on_paper(people, MERIT, NEXT_SIGNER, number="1")


def score_with_merger(people):
    """Merge Sở Giao thông into the leader's unit, after it was assigned a cross-check."""
    leader = people[NEW_LEADER]
    leader.open(ROUND)
    leader.do("open_scoring", {"scores_due_at": "2028-01-11T17:00"})
    leader.follow("/score-table")
    leader.do("adopt_score_table")  # last year's rows are filled in
    leader.open(f"{ROUND}/checks")
    leader.do("assign_checks")

    office = people[OFFICE]
    office.open("/units/so-giao-thong")
    merger = {"successor_id": "so-xay-dung", "effective_on": "2028-01-01", "decision_number": "05/NQ-HĐND"}
    office.review_and_do("merge_unit", merger)

    for login, points in ((NEW_LEADER, "690"), (LEADER, "670"), (JUSTICE_OFFICER, "650")):
        people[login].open(f"{ROUND}/mine/submit_self_score")
        people[login].do("submit_self_sheet", {"points:I": points, "points:II": "250", "points:III": "45"})
    for login in (NEW_LEADER, LEADER, JUSTICE_OFFICER):
        officer = people[login]
        while links := [link for link in officer.open("/tasks").links if "cross_check" in link]:
            officer.open(links[0])
            officer.do("cross_check_sheet")

    assert leader.read_api(ROUND)["unchecked_unit_ids"] == []
    leader.follow_from_home(f"{ROUND}/scores")
    leader.do("adopt_scores")


def let_people_move_and_retire(people):
    officer = people[JUSTICE_OFFICER]
    record_ids = {record["name"]: record["id"] for record in officer.read_api("/subjects?unit_id=so-tu-phap")["items"]}
    officer.open(f"/subjects/{record_ids['Đỗ Thị Quế']}")
    officer.do("record_leaving", {"year": "2026"})

    office = people[OFFICE]
    office.open(f"/subjects/{record_ids['Vũ Văn Phúc']}")
    office.do("carry_record", {"unit_id": "so-y-te"})


def nominate_returning_people(people):
    """Send the template back with nothing added but the award and the deed."""
    nominate_own_unit(people[NEW_LEADER], FLAG, scan_name="flag of 2027")

    officer = people[JUSTICE_OFFICER]
    (template_url,) = [link for link in officer.open("/proposals/list").links if "/list.xlsx" in link]
    workbook = load_workbook(BytesIO(officer.download(template_url)))
    sheet = workbook.worksheets[0]
    columns = {cell.value: cell.column for cell in sheet[2]}
    names = [cell for cell in sheet["A"] if cell.value in {"Hà Thị Oanh", "Vũ Văn Phúc", "Đỗ Thị Quế"}]
    assert [cell.value for cell in names] == ["Hà Thị Oanh"]
    sheet.cell(names[0].row, columns["award_id"]).value = "Bằng khen của Chủ tịch UBND tỉnh"
    sheet.cell(names[0].row, columns["summary"]).value = "Số hóa hồ sơ công chứng"

    scans = attach_scans("list of 2027", "submission_letter", "selection_minutes", "achievement_report")
    files = {"paper:proposal_list": ("danh-sach.xlsx", save_workbook(workbook)), **scans}
    review = officer.review_and_do("propose", files=files)
    assert "Bà Hà Thị Oanh, Chuyên viên, Văn phòng Sở" in review.words
    officer.wait_for_words("1 xong")  # "1 done"


def open_next_year(people):
    """Launch 2028 while 2027 is unfinished. The list of blocs has both."""
    name_leaders(people, 2028, deputy_unit_id="so-tu-phap")
    launch_year(people[LEADER], 2028)
    assert {ROUND, "/rounds/2028.khoi-cac-so"} <= set(people[OFFICE].open("/blocs").links)


def decide(program, people):
    enter_vote_of_bloc(people, ROUND, NEW_LEADER, held_at="2028-01-04T08:30", voter_count=3)
    appraise_in_bulk(people[OFFICE], case_count=2)
    hold_sitting(people, [CHAIRMAN, NEXT_SIGNER, LEADER], meets_at="2028-01-04T09:30")
    program.wait_until(lambda: list_stages(people[OFFICE]).count("awaiting_decision") == 2, "the council's count")
    decide_on_paper(people, FLAG, NEXT_SIGNER, number="1")
    decide_on_paper(people, MERIT, NEXT_SIGNER, number="2")

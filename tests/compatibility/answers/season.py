"""One short season in the demonstration's province, which leaves cases at each stage, and the main reads of each role.

After a change to this file, record the answers of the last release again.
"""

from datetime import datetime, timedelta

from tests.factories.blanks import FLAG, MERIT
from tests.fixtures.province import PASSWORD

YEAR = 2026
DUE = "2199-12-31T17:00+07:00"
OFFICE = "so-noi-vu"
SECRETARY = "thu-ky"
CHAIRMAN = "chu-tich"
SIGNER = "pho-chu-tich"
CLERK = "van-thu"
AUDITOR = "kiem-toan"
ADMINISTRATOR = "quan-tri"
AGENCY = "y-kien-bao-hiem"
UNIT = "so-y-te"
MEMBERS = [f"uy-vien-{number:02}" for number in range(1, 16)]
UNITS_BY_BLOC = {
    "noi-chinh": ["van-phong", "thanh-tra", "so-tu-phap"],
    "kinh-te": ["so-tai-chinh", "so-xay-dung", "so-nong-nghiep", "so-cong-thuong"],
}
"""The first unit leads its bloc."""


def id_of(case_path):
    return case_path.rpartition("/")[2]


# --- steps ---------------------------------------------------------------------------------------


def propose(program, unit, **fields):
    kinds = ("submission_letter", "achievement_report", "selection_minutes", "achievement_confirmation")
    dossier = [program.upload(unit, kind) for kind in kinds]
    return program.act(unit, "/nominations", dossier=dossier, **fields)


def propose_doctor(program, name, **fields):
    """Propose a doctor for a certificate for one deed, which needs neither bloc nor council."""
    proposal = {
        "award_id": MERIT,
        "year": YEAR,
        "kind": "sudden",
        "achievement": "Cứu người trong lũ",
        "subject_kind": "individual",
        "subject_name": name,
        "honorific": "mr",
        "post": "Bác sĩ",
        "address": "Trạm Y tế Nà Phia",
    }
    return propose(program, UNIT, **proposal | fields)


def appraise(program, case):
    if program.get(OFFICE, case)["lateness"]:
        program.act(CHAIRMAN, f"{case}/lateness-waiver", reason="Hồ sơ đến chậm")
    return program.act(OFFICE, f"{case}/appraisal", remark="Đã đối chiếu")


def bring_to_council(program, name):
    period = {"achieved_from": "2021-01-01", "achieved_to": f"{YEAR}-12-20"}
    return appraise(program, propose_doctor(program, name, kind="movement", achievement="Xóa nhà tạm", **period))


def open_round(program, bloc, year, candidates):
    """Return the paths of a new round, and of a nomination for each pair of unit and award."""
    leader, deputy, *_ = UNITS_BY_BLOC[bloc]
    program.act(OFFICE, f"/blocs/{bloc}/years/{year}/leaders", leader_unit_id=leader, deputy_unit_id=deputy)
    round_ = program.act(leader, "/rounds", bloc_id=bloc, year=year, scores_due_at=DUE)
    cases = [propose(program, unit, award_id=award, round_id=id_of(round_)) for unit, award in candidates]
    return round_, cases


def adopt_scores(program, round_, units):
    """Give each unit one point less than the one before it."""
    finals = [{"unit_id": unit, "score": 98 - place} for place, unit in enumerate(units)]
    for final in finals:
        program.act(final["unit_id"], f"{round_}/self-scores", **final)
    program.act(units[0], f"{round_}/adoption", finals=finals)


def vote(program, round_or_sitting, voters, against=()):
    ballot_id = program.get(OFFICE, round_or_sitting)["ballot_id"]
    choices = {id_of(case): "no" for case in against}
    for voter in voters:
        program.act(voter, f"/ballots/{ballot_id}/papers", choices=choices, rest="yes")


def enter_paper_count(program, login, round_or_sitting, cases, voters, **fields):
    """Enter the minutes of a unanimous vote, and return the count's path."""
    program.act(
        login,
        f"{round_or_sitting}/paper-counts",
        held_at=program.get(login, round_or_sitting)["stage_since"],
        ballot_papers=len(voters),
        votes=[{"nomination_id": id_of(case), "yes": len(voters)} for case in cases],
        minutes=program.upload(login, "selection_minutes"),
        **fields,
    )
    count = program.get(OFFICE, round_or_sitting)["paper_counts"][-1]
    return f"{round_or_sitting}/paper-counts/{count['ballot_id']}"


def convene(program, *cases):
    appraised_at = datetime.fromisoformat(program.get(SECRETARY, cases[-1])["stage_since"])
    return program.act(
        SECRETARY,
        "/sittings",
        council_id="hoi-dong-tdkt",
        meets_at=(appraised_at + timedelta(minutes=10)).isoformat(),
        nomination_ids=[id_of(case) for case in cases],
    )


def draft(program, *cases):
    nomination_ids = [id_of(case) for case in cases]
    return program.act(
        OFFICE, "/decisions", award_id=MERIT, title="Tặng Bằng khen", signer_id=SIGNER, nomination_ids=nomination_ids
    )


def draft_for_doctor(program, name):
    return draft(program, appraise(program, propose_doctor(program, name)))


def sign_and_issue(program, decision, *, publish=False):
    program.act(SIGNER, f"{decision}/signature", secret=PASSWORD)
    program.act(CLERK, f"{decision}/issue", secret=PASSWORD, publish=publish)


# --- scenes --------------------------------------------------------------------------------------


def whole_route(program):
    """Three units tie for two places, and the scores decide. The council recommends one of the two winners."""
    units = UNITS_BY_BLOC["noi-chinh"]
    leader = units[0]
    round_, (first, second, _) = open_round(program, "noi-chinh", YEAR, [(unit, MERIT) for unit in units])
    adopt_scores(program, round_, units)
    program.act(leader, f"{round_}/ballot", closes_at=DUE)
    vote(program, round_, units)
    program.wait_for_count(leader, round_)
    program.act(leader, f"{round_}/report")

    sitting = convene(program, appraise(program, first), appraise(program, second))
    *present, absent = MEMBERS
    program.act(SECRETARY, f"{sitting}/presence", present=present, closes_at=DUE)
    program.act(absent, f"{sitting}/opinions", choices={}, rest="yes")
    vote(program, sitting, present, against=[second])
    program.wait_for_count(SECRETARY, sitting)

    sign_and_issue(program, draft(program, first), publish=True)


def open_ballot(program):
    """The scores are corrected while half of the bloc has voted, so another unit leads."""
    units = UNITS_BY_BLOC["kinh-te"]
    leader = units[0]
    round_, cases = open_round(program, "kinh-te", YEAR, [(units[0], FLAG), (units[1], FLAG), (units[2], MERIT)])
    adopt_scores(program, round_, units)
    program.act(leader, f"{round_}/ballot", closes_at=DUE)
    vote(program, round_, units[:2])
    correction = {"unit_id": units[1], "score": 99, "reason": "Cộng lại"}
    program.act(leader, f"{round_}/adoption", finals=[correction], reason="Cộng nhầm")

    program.attempt(leader, f"{round_}/report")
    program.attempt(OFFICE, f"{cases[2]}/appraisal", remark="Quá sớm")
    program.attempt(units[3], f"{round_}/ballot-extension", until=DUE, reason="Không phải trưởng khối")


def paper_counts_of_blocs(program):
    """One count is confirmed, and one of its results annulled. Another bloc's count awaits its confirmation."""
    units = UNITS_BY_BLOC["kinh-te"]
    round_, cases = open_round(program, "kinh-te", YEAR - 1, [(units[1], MERIT), (units[2], MERIT)])
    adopt_scores(program, round_, units)
    count = enter_paper_count(program, units[0], round_, cases, voters=units)
    program.attempt(units[0], f"{count}/confirmation")
    program.act(OFFICE, f"{count}/confirmation")
    program.act(OFFICE, f"{cases[1]}/paper-vote-annulment", reason="Nhập nhầm dòng")

    units = UNITS_BY_BLOC["noi-chinh"]
    round_, cases = open_round(program, "noi-chinh", YEAR - 1, [(units[2], MERIT)])
    adopt_scores(program, round_, units)
    enter_paper_count(program, units[0], round_, cases, voters=units)


def paper_counts_of_council(program):
    """One count is confirmed, and one of its results annulled. Another sitting's count awaits its confirmation."""
    cases = [bring_to_council(program, "Hà Văn An"), bring_to_council(program, "Lý Văn Bình")]
    count = enter_paper_count(program, SECRETARY, convene(program, *cases), cases, voters=MEMBERS, present=MEMBERS)
    program.act(OFFICE, f"{count}/confirmation")
    program.act(OFFICE, f"{cases[1]}/paper-vote-annulment", reason="Nhập nhầm dòng")

    case = bring_to_council(program, "Ma Văn Cường")
    enter_paper_count(program, SECRETARY, convene(program, case), [case], voters=MEMBERS, present=MEMBERS)


def cancelled_sitting(program):
    case = bring_to_council(program, "Nông Văn Dũng")
    program.act(SECRETARY, f"{convene(program, case)}/cancellation", reason="Trùng lịch")
    convene(program, case)


def obstacles(program):
    returned = propose_doctor(program, "Triệu Văn Giang")
    program.act(OFFICE, f"{returned}/return", reason="Thiếu số liệu", to_bring=["achievement_report"])
    program.attempt(UNIT, f"{returned}/resubmission")
    program.act(UNIT, f"{returned}/resubmission", dossier=[program.upload(UNIT, "achievement_report")], post="Y sĩ")
    program.act(OFFICE, f"{returned}/return", reason="Thiếu chữ ký")

    held = propose_doctor(program, "Bàn Văn Hải")
    program.act(OFFICE, f"{held}/holds", cause="inspection", reason="Đang thanh tra")
    program.attempt(OFFICE, f"{held}/appraisal", remark="Đã đối chiếu")
    program.act(OFFICE, f"{held}/holds/h1/conclusion", conclusion="no_fault", reason="Không có sai phạm")
    program.act(OFFICE, f"{held}/consultations", agency_id="bao-hiem", question="Có nợ bảo hiểm không?")

    refused = propose_doctor(program, "Lâm Văn Khoa")
    program.attempt(OFFICE, f"{refused}/refusal")
    program.act(OFFICE, f"{refused}/refusal", reason="Chưa đủ tiêu chuẩn", ground="standards")
    program.act(UNIT, f"{refused}/complaint", reason="Xin xem lại")

    withdrawn = propose_doctor(program, "Đinh Văn Long")
    program.act(UNIT, f"{withdrawn}/withdrawal", reason="Đề nghị sau")
    program.attempt(UNIT, f"{withdrawn}/withdrawal", reason="Đề nghị sau")

    propose(program, UNIT, award_id="advanced_worker", year=YEAR, subject_kind="individual", subject_name="Lý Thị Mận")


def drafts(program):
    """Leave a decision at each step before its issue."""
    sent_back = draft_for_doctor(program, "Vi Văn Minh")
    program.act(SIGNER, f"{sent_back}/sending-back", reason="Sai tên")

    prepared = draft_for_doctor(program, "La Văn Nam")
    program.act(SIGNER, f"{prepared}/preparation")

    printed = draft_for_doctor(program, "Chu Văn Phong")
    program.get(CLERK, f"{printed}/drawn/printed_draft")

    signed = draft_for_doctor(program, "Lộc Văn Quang")
    program.attempt(CLERK, f"{signed}/issue", secret=PASSWORD)
    program.act(SIGNER, f"{signed}/signature", secret=PASSWORD)

    numbered = draft_for_doctor(program, "Sầm Văn Sơn")
    program.act(SIGNER, f"{numbered}/signature", secret=PASSWORD)
    program.act(CLERK, f"{numbered}/number")


def correction_and_cancellation(program):
    corrected = appraise(program, propose_doctor(program, "Tô Văn Khiêm"))
    cancelled = appraise(program, propose_doctor(program, "Âu Văn Tùng"))
    grant = draft(program, corrected, cancelled)
    sign_and_issue(program, grant)

    correction = program.act(
        OFFICE,
        f"{grant}/corrections",
        title="Đính chính",
        signer_id=SIGNER,
        reason="Sai tên và nơi công tác",
        names={id_of(corrected): "Tô Văn Khiếm"},
        corrections={id_of(corrected): {"post": "Trưởng trạm", "unit": "Trạm Y tế Nà Phặc"}},
    )
    sign_and_issue(program, correction)

    cancellation = program.act(
        OFFICE,
        f"{grant}/cancellations",
        title="Hủy bỏ",
        signer_id=SIGNER,
        reason="Kê khai sai",
        nomination_ids=[id_of(cancelled)],
        ground="later_finding",
    )
    sign_and_issue(program, cancellation)


def list_cases(program, collection):
    cases = program.get(OFFICE, f"/{collection}?page_size=200")["items"]
    return {f"/{collection}/{case['id']}": case for case in cases}


def reads_of_nominations(program):
    for path, nomination in list_cases(program, "nominations").items():
        for login in (OFFICE, nomination["unit_id"], SIGNER):
            program.get(login, path)
        for view in ("summary", "history", "awaited", "eligibility"):
            program.get(AUDITOR, f"{path}/{view}")


def reads_of_rounds(program):
    for path, round_ in list_cases(program, "rounds").items():
        for login in (OFFICE, round_["leader_unit_id"], UNITS_BY_BLOC[round_["bloc_id"]][-1], UNIT):
            program.get(login, path)
        for view in ("history", "minutes"):
            program.get(OFFICE, f"{path}/{view}")
        program.get(OFFICE, f"/ballots?owner=round:{round_['id']}")


def reads_of_sittings(program):
    for path in list_cases(program, "sittings"):
        for login in (OFFICE, SECRETARY, MEMBERS[0], UNIT):
            program.get(login, path)
        for view in ("history", "minutes"):
            program.get(SECRETARY, f"{path}/{view}")


def reads_of_decisions(program):
    for path in list_cases(program, "decisions"):
        for login in (OFFICE, SIGNER, CHAIRMAN, CLERK, UNIT):
            program.get(login, path)
        program.get(AUDITOR, f"{path}/history")


def reads_of_roles(program):
    leader = UNITS_BY_BLOC["kinh-te"][0]
    for login in (UNIT, leader, OFFICE, AGENCY, SECRETARY, MEMBERS[0], SIGNER, CHAIRMAN, CLERK, AUDITOR, ADMINISTRATOR):
        program.get(login, "/me")
        program.get(login, f"/statistics?year={YEAR}")
        for collection in ("/tasks", "/notices", "/nominations/overview"):
            program.get(login, f"{collection}?page_size=200")

    for path in ("/awards", "/blocs", "/units", "/published", "/honours", f"/subjects?unit_id={UNIT}"):
        program.get(OFFICE, path)
    for path in ("/exceptions?page_size=200", "/exceptions/counts", f"/events?case=round:{YEAR}.noi-chinh"):
        program.get(AUDITOR, path)
    program.get(ADMINISTRATOR, "/people")


SCENES = (
    whole_route,
    open_ballot,
    paper_counts_of_blocs,
    paper_counts_of_council,
    cancelled_sitting,
    obstacles,
    drafts,
    correction_and_cancellation,
    reads_of_nominations,
    reads_of_rounds,
    reads_of_sittings,
    reads_of_decisions,
    reads_of_roles,
)


def play_season(program):
    for scene in SCENES:
        program.scene = scene.__name__
        scene(program)

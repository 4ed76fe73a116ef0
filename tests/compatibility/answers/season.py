"""One short season in the demonstration's province, which leaves cases at each stage, and the main reads of each role.

After a change to a scene or a step, record the answers of the last release again.
"""

from tests.compatibility.answers import refusals
from tests.compatibility.answers.steps import (
    ADMINISTRATOR,
    AGENCY,
    AUDITOR,
    CHAIRMAN,
    CLERK,
    COMMUNE_OFFICER,
    DUE,
    MEMBERS,
    OFFICE,
    SECRETARY,
    SIGNER,
    UNIT,
    UNITS_BY_BLOC,
    YEAR,
    adopt_scores,
    appraise,
    bring_to_council,
    convene,
    draft,
    draft_for_doctor,
    enter_paper_count,
    id_of,
    open_round,
    propose,
    propose_doctor,
    sign_and_issue,
    upload_dossier,
    vote,
)
from tests.environments.province import PASSWORD
from tests.factories.blanks import FLAG, MERIT


def whole_route(program):
    """Three units tie for two places, and the scores decide. The council recommends one of the two winners."""
    units = UNITS_BY_BLOC["noi-chinh"]
    leader = units[0]
    round_, (first, second, _) = open_round(program, "noi-chinh", YEAR, [(unit, MERIT) for unit in units])
    adopt_scores(program, round_, units, awaits_event=True)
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

    correction = program.act(
        OFFICE,
        f"{grant}/corrections",
        title="Đính chính",
        signer_id=SIGNER,
        reason="Sai nơi công tác",
        corrections={id_of(corrected): {"workplace": "Trạm Y tế Vân Tùng"}},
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


def replaced_paper_count(program):
    """The minutes name a winner without a dossier and omit a waiting case. Their first entry has a wrong figure."""
    units = UNITS_BY_BLOC["vhxh"]
    leader = units[0]
    round_, (winner, omitted) = open_round(program, "vhxh", YEAR - 1, [(units[1], MERIT), (units[2], MERIT)])
    adopt_scores(program, round_, units)
    awaited = f"{round_}.{units[3]}.{MERIT}"

    minutes = {"not_voted_on": [id_of(omitted)], "reason": "Hồ sơ đến sau cuộc họp"}
    count = enter_paper_count(program, leader, round_, [winner, awaited], voters=units, **minutes)
    program.act(OFFICE, f"{count}/confirmation")
    corrected_minutes = minutes | {"spoilt_papers": 1, "replaces": id_of(count)}
    count = enter_paper_count(program, leader, round_, [winner, awaited], voters=units[1:], **corrected_minutes)
    program.act(OFFICE, f"{count}/confirmation")

    propose(program, units[3], award_id=MERIT, round_id=id_of(round_))


def merged_member(program):
    """A unit that is to check another's score is merged while its bloc is scoring by a table of 200 points."""
    leader, checked, *_ = UNITS_BY_BLOC["vhxh"]
    round_, _ = open_round(program, "vhxh", YEAR, [(checked, MERIT)])
    criterion = {"code": "I.1", "name": "Nhiệm vụ chuyên môn", "maximum": "200"}
    program.act(leader, f"{round_}/score-table", criteria=[criterion], scale=200)
    program.act(leader, f"{round_}/checks", checks=[{"unit_id": checked, "by_unit_id": "so-thong-tin"}])

    merger = {"successor_id": "so-van-hoa", "ended_on": f"{YEAR}-12-21", "decision_number": "5/NQ-HĐND"}
    program.act(OFFICE, "/units/so-thong-tin/merger", **merger)


def past_sitting(program):
    """The council was asked only in writing, and its sitting is entered afterwards."""
    case = bring_to_council(program, "Hứa Văn Uy")
    held_at = program.get(SECRETARY, case)["stage_since"]
    sitting = convene(program, case, meets_at=held_at, was_held=True)
    in_writing = {"held_at": held_at, "present": [], "ballot_papers": 0, "written_opinions": len(MEMBERS)}
    count = enter_paper_count(program, SECRETARY, sitting, [case], voters=MEMBERS, **in_writing)
    program.act(OFFICE, f"{count}/confirmation")


def sitting_between_items(program):
    cases = [bring_to_council(program, "Mã Văn Vinh"), bring_to_council(program, "Tạ Văn Xuân")]
    sitting = convene(program, *cases, vote_by="item_by_item")
    program.act(SECRETARY, f"{sitting}/presence", present=MEMBERS, closes_at=DUE)


def typing_slip(program):
    case = appraise(program, propose_doctor(program, "Ngô Văn Yến"))
    program.act(OFFICE, f"{case}/spelling", name="Ngô Văn Yên", post="Y sĩ", reason="Lỗi đánh máy")


def drafts_of_commune(program):
    """Leave a prepared and a printed draft, each for a commune's person and collective."""
    commune = program.act(OFFICE, "/units", name="Ủy ban nhân dân xã Nà Phặc", decision_number="6/NQ", kind="commune")
    role = {"office": f"unit_officer/{id_of(commune)}", "begins_on": f"{YEAR}-12-22"}
    program.act(ADMINISTRATOR, f"/people/{COMMUNE_OFFICER}/offices", **role)

    def draft_for(*nominees):
        deed = {"award_id": MERIT, "year": YEAR, "kind": "sudden", "achievement": "Khắc phục hậu quả bão"}
        cases = [propose(program, COMMUNE_OFFICER, unit_id=id_of(commune), **deed, **nominee) for nominee in nominees]
        return draft(program, *(appraise(program, case) for case in cases))

    person = {"subject_kind": "individual", "honorific": "ms"}
    prepared = draft_for(
        person | {"subject_name": "Lường Thị Sen", "post": "Nông dân", "address": "thôn Bản Hùa"},
        {"subject_kind": "collective", "subject_name": "Nhân dân và cán bộ xã Nà Phặc"},
    )
    program.act(SIGNER, f"{prepared}/preparation")

    printed = draft_for(
        person | {"subject_name": "Dương Thị Thắm", "post": "Công chức", "address": "Phòng Kinh tế"},
        {"subject_kind": "collective", "subject_name": "Trạm Y tế xã Nà Phặc"},
    )
    program.get(CLERK, f"{printed}/drawn/printed_draft")


def previews_of_lists(program):
    def preview(login, kind, *rows, **fields):
        pasted = "\n".join(rows).replace("|", "\t")
        answer = program.attempt(login, f"/lists/{kind}/preview", pasted=pasted, **fields)
        assert answer.is_success, answer.text

    preview(
        ADMINISTRATOR,
        "units",
        "STT|Tên đơn vị|Loại|Khối|Vai trò trong khối",
        "1|Trường THPT Chợ Đồn|Trường học|Khối các trường|Khối trưởng",
        "2|Trường THPT Ba Bể|Trường học|Khối các trường|Khối phó",
        "3|Trường THPT Na Rì||Khối các trường|",
    )
    preview(
        ADMINISTRATOR,
        "people",
        "Họ và tên|Tên đăng nhập|Vai trò|Đơn vị",
        "Vũ Thị Sáu|sau.vu|Cán bộ thi đua|Sở Y tế",
        "Vũ Thị Tư||Cán bộ đơn vị; Thành viên Hội đồng|Sở Tài chính",
    )
    preview(ADMINISTRATOR, "people", "Họ và tên|Vai trò", "Vũ Thị Năm|Lái xe")
    preview(
        UNIT,
        "proposals",
        "STT|Họ và tên|Chức vụ|Đơn vị công tác|Danh hiệu đề nghị",
        "1|Bà Nông Thị Huệ|Bác sĩ|Bệnh viện Đa khoa tỉnh|Lao động tiên tiến",
        "2|Ông Hà Văn Tư|Chuyên viên|Phòng Nghiệp vụ y|LĐTT",
        year=YEAR,
        dossier=upload_dossier(program, UNIT),
    )


def list_cases(program, collection):
    cases = program.get(OFFICE, f"/{collection}?page_size=200")["items"]
    return {f"/{collection}/{case['id']}": case for case in cases}


def reads_of_nominations(program):
    for path, nomination in list_cases(program, "nominations").items():
        is_of_commune = "na-phac" in nomination["unit_id"]
        for login in (OFFICE, COMMUNE_OFFICER if is_of_commune else nomination["unit_id"], SIGNER):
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
    program.get(OFFICE, f"/nominations?unit_id={UNIT},{leader}")


SCENES = (
    whole_route,
    open_ballot,
    paper_counts_of_blocs,
    paper_counts_of_council,
    cancelled_sitting,
    obstacles,
    drafts,
    correction_and_cancellation,
    replaced_paper_count,
    merged_member,
    past_sitting,
    sitting_between_items,
    typing_slip,
    drafts_of_commune,
    previews_of_lists,
    reads_of_nominations,
    reads_of_rounds,
    reads_of_sittings,
    reads_of_decisions,
    reads_of_roles,
    *refusals.SCENES,  # last, because they change the province's rules
)


def play_season(program):
    for scene in SCENES:
        program.scene = scene.__name__
        scene(program)

"""The accounts of the demonstration's province, and the steps from which the season's scenes are made."""

from datetime import datetime, timedelta

from tests.environments.province import PASSWORD
from tests.factories.blanks import MERIT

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
COMMUNE_OFFICER = "dai-phat-thanh"
"""The officer of the radio station, who also becomes that of a commune."""
MEMBERS = [f"uy-vien-{number:02}" for number in range(1, 16)]
UNITS_BY_BLOC = {
    "noi-chinh": ["van-phong", "thanh-tra", "so-tu-phap"],
    "kinh-te": ["so-tai-chinh", "so-xay-dung", "so-nong-nghiep", "so-cong-thuong"],
    "vhxh": [
        "so-giao-duc",
        "so-khoa-hoc",
        "ban-dan-toc",
        "so-lao-dong",
        "so-van-hoa",
        "so-thong-tin",
        "so-y-te",
        "dai-phat-thanh",
        "bao-hiem",
        "cao-dang",
    ],
}
"""The first unit leads its bloc."""


def id_of(case_path):
    return case_path.rpartition("/")[2]


def upload_dossier(program, unit):
    kinds = ("submission_letter", "achievement_report", "selection_minutes", "achievement_confirmation")
    return [program.upload(unit, kind) for kind in kinds]


def propose(program, unit, **fields):
    return program.act(unit, "/nominations", dossier=upload_dossier(program, unit), **fields)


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


def adopt_scores(program, round_, units, *, awaits_event=False):
    """Give each unit one point less than the one before it."""
    finals = [{"unit_id": unit, "score": 98 - place} for place, unit in enumerate(units)]
    for final in finals:
        program.act(final["unit_id"], f"{round_}/self-scores", **final)
    if awaits_event:  # which 2.0.0 records only if the adoption has not come first
        program.wait_until_task_is_ready(units[0], f"round:{id_of(round_)}")
    program.act(units[0], f"{round_}/adoption", finals=finals)


def vote(program, round_or_sitting, voters, against=()):
    ballot_id = program.get(OFFICE, round_or_sitting)["ballot_id"]
    choices = {id_of(case): "no" for case in against}
    for voter in voters:
        program.act(voter, f"/ballots/{ballot_id}/papers", choices=choices, rest="yes")


def build_paper_count(program, login, round_or_sitting, cases, voters):
    """Build the minutes of a unanimous vote."""
    return {
        "held_at": program.get(login, round_or_sitting)["stage_since"],
        "ballot_papers": len(voters),
        "votes": [{"nomination_id": id_of(case), "yes": len(voters)} for case in cases],
        "minutes": program.upload(login, "selection_minutes"),
    }


def enter_paper_count(program, login, round_or_sitting, cases, voters, **fields):
    """Enter the minutes of a vote, which ``fields`` may make other than unanimous, and return the count's path."""
    minutes = build_paper_count(program, login, round_or_sitting, cases, voters)
    program.act(login, f"{round_or_sitting}/paper-counts", **minutes | fields)
    count = program.get(OFFICE, round_or_sitting)["paper_counts"][-1]
    return f"{round_or_sitting}/paper-counts/{count['ballot_id']}"


def convene(program, *cases, **fields):
    appraised_at = datetime.fromisoformat(program.get(SECRETARY, cases[-1])["stage_since"])
    sitting = {
        "council_id": "hoi-dong-tdkt",
        "meets_at": (appraised_at + timedelta(minutes=10)).isoformat(),
        "nomination_ids": [id_of(case) for case in cases],
    }
    return program.act(SECRETARY, "/sittings", **sitting | fields)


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

"""A bloc that scores by a table. All of it is invented: no source gives a provincial bloc's whole table."""

from decimal import Decimal
from typing import cast

from suyton.client import Json
from suyton.demo.act_player import StoryPlayer
from suyton.demo.stories.bloc_story import CHECK_REASON, act_on_round, submit_check_and_adopt_scores
from suyton.demo.story_file import CandidateScript, RoundScript

MAIN_CRITERION = "A"
"""The criterion where a self-score loses most points."""
REDUCED_CRITERION = "C"
"""The criterion that the checker reduces."""
MAX_POINTS = {
    MAIN_CRITERION: Decimal(50),
    "B": Decimal(20),
    REDUCED_CRITERION: Decimal(10),
    "D": Decimal(15),
    "E": Decimal(5),
}
CRITERIA: list[Json] = [
    {"code": MAIN_CRITERION, "group": "I", "name": "Thực hiện nhiệm vụ chính trị, chuyên môn"},
    {"code": "B", "group": "II", "name": "Xây dựng Đảng, đoàn thể"},
    {"code": REDUCED_CRITERION, "group": "II", "name": "Cải cách hành chính, chuyển đổi số"},
    {"code": "D", "group": "III", "name": "Công tác thi đua, khen thưởng"},
    {"code": "E", "group": "III", "name": "Hoạt động văn hóa, thể thao, xã hội của khối"},
]
BONUS_AND_DEDUCTION: list[Json] = [
    {
        "code": "+",
        "group": "IV",
        "name": "Khen thưởng cấp Nhà nước, cấp bộ",
        "maximum": "5",
        "kind": "bonus",
        "evidence": True,
    },
    {"code": "-", "group": "V", "name": "Báo cáo chậm, vi phạm", "maximum": "10", "kind": "deduction"},
]
TABLE: Json = {
    "criteria": [criterion | {"maximum": str(MAX_POINTS[criterion["code"]])} for criterion in CRITERIA]
    + BONUS_AND_DEDUCTION,
    "decimals": 1,
    "bonus_maximum": "5",
}
TABLE_VERSION = 1


def adopt_score_table(player: StoryPlayer, script: RoundScript, table: Json) -> bool:
    """Adopt the score table; return False if the round is scored by totals, as in older demonstration folders."""
    round_ = player.fetch_json(script.leader_login, f"/rounds/{script.id}")
    if not round_["table"] and any(unit_score["self_score"] for unit_score in round_["scores"]):
        return False
    message = "Khối thông qua bảng điểm của năm"
    act_on_round(player, script, script.leader_login, path="score-table", step="table", body=table, message=message)
    return True


def revise_last_years_score_table(player: StoryPlayer, script: RoundScript) -> Json:
    """Return last year's score table, replacing the last criterion suggested for removal by one about exemplars."""
    reviews = player.fetch_json(script.leader_login, f"/rounds/{script.year - 1}.{script.bloc_id}/criteria")
    codes_to_drop = [review["criterion"]["code"] for review in cast(list[Json], reviews) if review["advice"] == "drop"]
    dropped_codes = codes_to_drop[-1:]
    replacement = {"name": "Áp dụng, nhân rộng điển hình tiên tiến"}
    return TABLE | {
        "criteria": [
            criterion | replacement if criterion["code"] in dropped_codes else criterion
            for criterion in TABLE["criteria"]
        ]
    }


def play_scoring_with_score_table(player: StoryPlayer, script: RoundScript) -> None:
    if not adopt_score_table(player, script, TABLE):
        submit_check_and_adopt_scores(player, script)
        return

    for candidate in script.candidates:
        submit_self_score_sheet(player, script, candidate)
    for candidate in script.candidates:
        submit_cross_check_sheet(player, script, candidate)

    finals = [{"unit_id": candidate.unit_id} for candidate in script.candidates]
    body = {"table_version": TABLE_VERSION, "finals": finals}
    message = "Hội nghị thông qua điểm theo bảng điểm"
    act_on_round(player, script, script.leader_login, path="sheet-adoption", step="adopt", body=body, message=message)


def build_score_sheet_lines(self_score: Decimal, checked_score: Decimal) -> list[Json]:
    missing_points = sum(MAX_POINTS.values()) - self_score
    small_deduction = missing_points // 2 / 2
    deductions_by_code = {
        MAIN_CRITERION: missing_points - 2 * small_deduction,
        "B": small_deduction,
        "D": small_deduction,
        REDUCED_CRITERION: self_score - checked_score,
    }
    reasons_by_code = {REDUCED_CRITERION: CHECK_REASON} if self_score != checked_score else {}
    return [
        {
            "code": code,
            "points": str(maximum - deductions_by_code.get(code, 0)),
            "reason": reasons_by_code.get(code, ""),
        }
        for code, maximum in MAX_POINTS.items()
    ]


def submit_self_score_sheet(player: StoryPlayer, script: RoundScript, candidate: CandidateScript) -> None:
    unit_id = candidate.unit_id
    score = candidate.self_score
    body = {"unit_id": unit_id, "table_version": TABLE_VERSION, "lines": build_score_sheet_lines(score, score)}
    message = f"Tự chấm theo bảng điểm: {score} điểm"
    act_on_round(player, script, unit_id, path="self-sheets", step=f"self:{unit_id}", body=body, message=message)


def submit_cross_check_sheet(player: StoryPlayer, script: RoundScript, candidate: CandidateScript) -> None:
    unit_id = candidate.unit_id
    checker_id = script.get_cross_checker_id(candidate)
    criterion_scores = build_score_sheet_lines(candidate.self_score, candidate.checked_score)
    body = {"unit_id": unit_id, "by_unit_id": checker_id, "table_version": TABLE_VERSION, "lines": criterion_scores}
    message = f"Chấm chéo {unit_id} theo bảng điểm: {candidate.checked_score} điểm"
    act_on_round(player, script, checker_id, path="sheet-checks", step=f"check:{unit_id}", body=body, message=message)

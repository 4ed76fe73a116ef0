"""A bloc that scores by its table: adopted, filled, checked and settled, criterion by criterion.

The table and every figure below are invented: no source gives a provincial bloc's table whole.
"""

from decimal import Decimal
from typing import cast

from suyton.client import Json
from suyton.demo.bloc_story import CHECK_REASON, act_on_round, score_by_totals
from suyton.demo.player import Player
from suyton.demo.story_file import CandidateScript, RoundScript

ASSIGNED, CHECKED = "A", "C"
"""The criterion where a self-score loses most points, and the one that the checker reduces."""
FULL = {ASSIGNED: Decimal(50), "B": Decimal(20), CHECKED: Decimal(10), "D": Decimal(15), "E": Decimal(5)}
CRITERIA: list[Json] = [
    {"code": ASSIGNED, "group": "I", "name": "Thực hiện nhiệm vụ chính trị, chuyên môn"},
    {"code": "B", "group": "II", "name": "Xây dựng Đảng, đoàn thể"},
    {"code": CHECKED, "group": "II", "name": "Cải cách hành chính, chuyển đổi số"},
    {"code": "D", "group": "III", "name": "Công tác thi đua, khen thưởng"},
    {"code": "E", "group": "III", "name": "Hoạt động văn hóa, thể thao, xã hội của khối"},
]
EXTRA: list[Json] = [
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
    "criteria": [one | {"maximum": str(FULL[one["code"]])} for one in CRITERIA] + EXTRA,
    "decimals": 1,
    "bonus_maximum": "5",
}
VERSION = 1


def adopt_table(player: Player, script: RoundScript, table: Json) -> bool:
    """Adopt a score table. Return False if an earlier version scored this round by totals."""
    round_ = player.read(script.leader_login, f"/rounds/{script.id}")
    if not round_["table"] and any(line["self_score"] for line in round_["scores"]):
        return False
    message = "Khối thông qua bảng điểm của năm"
    act_on_round(player, script, script.leader_login, "score-table", "table", table, message)
    return True


def review_table(player: Player, script: RoundScript) -> Json:
    """Return last year's table with the last criterion advised for dropping replaced.

    The new criterion rewards the uptake of exemplary models.
    """
    weighed = player.read(script.leader_login, f"/rounds/{script.year - 1}.{script.bloc_id}/criteria")
    dropped = [one["criterion"]["code"] for one in cast(list[Json], weighed) if one["advice"] == "drop"][-1:]
    new = {"name": "Áp dụng, nhân rộng điển hình tiên tiến"}
    return TABLE | {"criteria": [one | new if one["code"] in dropped else one for one in TABLE["criteria"]]}


def score_by_table(player: Player, script: RoundScript) -> None:
    """Adopt a table, fill in and cross-check the sheets, and adopt the scores."""
    if not adopt_table(player, script, TABLE):
        score_by_totals(player, script)
        return
    for candidate in script.candidates:
        fill_sheet(player, script, candidate)
    for candidate in script.candidates:
        check_sheet(player, script, candidate)
    finals = [{"unit_id": candidate.unit_id} for candidate in script.candidates]
    body = {"table_version": VERSION, "finals": finals}
    message = "Hội nghị thông qua điểm theo bảng điểm"
    act_on_round(player, script, script.leader_login, "sheet-adoption", "adopt", body, message)


def lines_of(own: Decimal, checked: Decimal) -> list[Json]:
    """Build sheet lines that add up to ``checked``, for a unit whose self-score is ``own``."""
    lacking = sum(FULL.values()) - own
    share = lacking // 2 / 2
    less = {ASSIGNED: lacking - 2 * share, "B": share, "D": share, CHECKED: own - checked}
    why = {CHECKED: CHECK_REASON} if own != checked else {}
    return [
        {"code": code, "points": str(full - less.get(code, 0)), "reason": why.get(code, "")}
        for code, full in FULL.items()
    ]


def fill_sheet(player: Player, script: RoundScript, candidate: CandidateScript) -> None:
    """Submit the unit's self-score sheet."""
    unit, score = candidate.unit_id, candidate.self_score
    body = {"unit_id": unit, "table_version": VERSION, "lines": lines_of(score, score)}
    message = f"Tự chấm theo bảng điểm: {score} điểm"
    act_on_round(player, script, unit, "self-sheets", f"self:{unit}", body, message)


def check_sheet(player: Player, script: RoundScript, candidate: CandidateScript) -> None:
    """Cross-check the unit's sheet, as the next unit in the list."""
    unit, checker = candidate.unit_id, script.checker_of(candidate)
    lines = lines_of(candidate.self_score, candidate.checked_score)
    body = {"unit_id": unit, "by_unit_id": checker, "table_version": VERSION, "lines": lines}
    message = f"Chấm chéo {unit} theo bảng điểm: {candidate.checked_score} điểm"
    act_on_round(player, script, checker, "sheet-checks", f"check:{unit}", body, message)

"""A bloc that scores by its table: adopted, filled, checked and settled, criterion by criterion.

The table and every figure below are invented: no source gives a provincial bloc's table whole.
"""

from decimal import Decimal
from typing import cast

from suyton.client import Json
from suyton.demo.bloc_story import CHECK_REASON, score_by_totals
from suyton.demo.player import Player
from suyton.demo.story_file import CandidateScript, RoundScript

ASSIGNED, CHECKED = "A", "C"
"""The criteria that take most of what a unit's own score lacks, and what its checker takes off."""
FULL = {
    ASSIGNED: Decimal(50),
    "B": Decimal(20),
    CHECKED: Decimal(10),
    "D": Decimal(15),
    "E": Decimal(5),
}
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
    {
        "code": "-",
        "group": "V",
        "name": "Báo cáo chậm, vi phạm",
        "maximum": "10",
        "kind": "deduction",
    },
]
TABLE: Json = {
    "criteria": [one | {"maximum": str(FULL[one["code"]])} for one in CRITERIA] + EXTRA,
    "decimals": 1,
    "bonus_maximum": "5",
}
VERSION = 1


def adopt_table(player: Player, script: RoundScript, table: Json) -> bool:
    """The bloc adopts a table; False where an earlier version has played this year by totals."""
    round_ = player.read(script.leader_login, f"/rounds/{script.id}")
    if not round_["table"] and any(line["self_score"] for line in round_["scores"]):
        return False
    path, told = f"/rounds/{script.id}/score-table", "Khối thông qua bảng điểm của năm"
    player.act(script.leader_login, path, f"{script.id}:table", table, told)
    return True


def review_table(player: Player, script: RoundScript) -> Json:
    """Last year's table, in which the last criterion that told no units apart gives way to models."""
    weighed = player.read(
        script.leader_login, f"/rounds/{script.year - 1}.{script.bloc_id}/criteria"
    )
    dropped = [
        one["criterion"]["code"] for one in cast(list[Json], weighed) if one["advice"] == "drop"
    ][-1:]
    new = {"name": "Áp dụng, nhân rộng điển hình tiên tiến"}
    return TABLE | {
        "criteria": [one | new if one["code"] in dropped else one for one in TABLE["criteria"]]
    }


def score_by_table(player: Player, script: RoundScript) -> None:
    """From the bloc's table to the totals that the conference adopts."""
    if not adopt_table(player, script, TABLE):
        score_by_totals(player, script)
        return
    for candidate in script.candidates:
        fill_sheet(player, script, candidate)
    for place, candidate in enumerate(script.candidates):
        checker = script.candidates[(place + 1) % len(script.candidates)].unit_id
        check_sheet(player, script, candidate, checker)
    finals = [{"unit_id": candidate.unit_id} for candidate in script.candidates]
    player.act(
        script.leader_login,
        f"/rounds/{script.id}/sheet-adoption",
        f"{script.id}:adopt",
        {"table_version": VERSION, "finals": finals},
        "Hội nghị thông qua điểm theo bảng điểm",
    )


def lines_of(own: Decimal, checked: Decimal) -> list[Json]:
    """Lines that add up to ``checked``, of a unit that gave itself ``own``."""
    lacking = sum(FULL.values()) - own
    share = lacking // 2 / 2
    less = {ASSIGNED: lacking - 2 * share, "B": share, "D": share, CHECKED: own - checked}
    why = {CHECKED: CHECK_REASON} if own != checked else {}
    return [
        {"code": code, "points": str(full - less.get(code, 0)), "reason": why.get(code, "")}
        for code, full in FULL.items()
    ]


def fill_sheet(player: Player, script: RoundScript, candidate: CandidateScript) -> None:
    """A unit scores itself."""
    player.act(
        candidate.unit_id,
        f"/rounds/{script.id}/self-sheets",
        f"{script.id}:self:{candidate.unit_id}",
        {
            "unit_id": candidate.unit_id,
            "table_version": VERSION,
            "lines": lines_of(candidate.self_score, candidate.self_score),
        },
        f"Tự chấm theo bảng điểm: {candidate.self_score} điểm",
    )


def check_sheet(
    player: Player, script: RoundScript, candidate: CandidateScript, checker: str
) -> None:
    """Another unit checks it."""
    player.act(
        checker,
        f"/rounds/{script.id}/sheet-checks",
        f"{script.id}:check:{candidate.unit_id}",
        {
            "unit_id": candidate.unit_id,
            "by_unit_id": checker,
            "table_version": VERSION,
            "lines": lines_of(candidate.self_score, candidate.checked_score),
        },
        f"Chấm chéo {candidate.unit_id} theo bảng điểm: {candidate.checked_score} điểm",
    )

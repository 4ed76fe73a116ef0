"""A late dossier and an undone refusal, so that the auditor has something to find. All of this is invented."""

from datetime import timedelta

from suyton.demo.act_player import StoryPlayer, extract_case_id
from suyton.demo.stories.bloc_story import DOSSIER_PAPER_KINDS, upload_dossier_paper
from suyton.demo.stories.council_story import STANDING_OFFICER
from suyton.domain.working_days import to_local_date

MOVEMENT = "Chuyển đổi số trong cơ quan nhà nước"
LATE_UNIT = "so-y-te"
CHAIRMAN = "chu-tich"
DAYS_LATE = timedelta(days=12)
"""More than the days off at Tết, past which a last day moves."""


def play_late_dossier(player: StoryPlayer, award_id: str) -> None:
    """Send a dossier after a movement's last day, and have the Chairman accept it."""
    today = to_local_date(player.site.fetch_server_time())
    begins_on = today - timedelta(days=3 * 365)
    reviewed_on = today - timedelta(days=30)
    ends_on = today + timedelta(days=2 * 365)
    plan = {
        "name": MOVEMENT,
        "begins_on": str(begins_on),
        "ends_on": str(ends_on),
        "plan": "Giải quyết hồ sơ trực tuyến.",
    }
    movement_id = extract_case_id(
        player.perform_act(STANDING_OFFICER, "/movements", step="movement", body=plan, message="Phát động phong trào")
    )
    last_day = {"dossiers_due_on": str(today - DAYS_LATE)}
    player.perform_act(
        STANDING_OFFICER,
        f"/movements/{movement_id}/last-day",
        step="last-day",
        body=last_day,
        message="Đặt hạn nộp hồ sơ",
    )

    proposal = {
        "unit_id": LATE_UNIT,
        "award_id": award_id,
        "kind": "movement",
        "year": reviewed_on.year,
        "achievement": MOVEMENT,
        "achieved_from": str(begins_on),
        "achieved_to": str(reviewed_on),
        "summary": "Toàn bộ trạm y tế xã đã dùng hồ sơ sức khỏe điện tử.",
        "dossier": [upload_dossier_paper(player, LATE_UNIT, kind, reviewed_on.year) for kind in DOSSIER_PAPER_KINDS],
    }
    nomination_id = extract_case_id(
        player.perform_act(LATE_UNIT, "/nominations", step="late", body=proposal, message="Gửi hồ sơ sau hạn")
    )

    waiver = {"reason": "Đơn vị phải tập trung chống dịch trong tuần hết hạn nộp."}
    player.perform_act(
        CHAIRMAN,
        f"/nominations/{nomination_id}/lateness-waiver",
        step="waiver",
        body=waiver,
        message="Nhận hồ sơ nộp muộn",
    )


def play_undone_refusal(player: StoryPlayer, nomination_id: str) -> None:
    """Refuse the wrong dossier at its appraisal, and undo that."""
    path = f"/nominations/{nomination_id}"
    refusal = {"reason": "Báo cáo không có số liệu.", "ground": "standards"}
    remark = {"remark": "Ghi nhầm sang hồ sơ của đơn vị khác."}
    player.perform_act(STANDING_OFFICER, f"{path}/refusal", step="refusal", body=refusal, message="Thẩm định không đạt")
    player.perform_act(
        STANDING_OFFICER, f"{path}/taking-back", step="undo", body=remark, message="Rút lại kết quả thẩm định"
    )

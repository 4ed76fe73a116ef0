"""The flag of 2023 becomes an exemplary model, and two units take it up. All of this is invented."""

from datetime import timedelta

from suyton.client import Json, Refused
from suyton.demo.player import Player
from suyton.domain.errors import NotAwarded
from suyton.domain.exemplar.exemplar import exemplar_id

CASE = "2023.vhxh.ban-dan-toc.provincial_emulation_flag"
OFFICE, UNIT, PERSON = "so-noi-vu", "ban-dan-toc", "Triệu Thị Mai"
DONE, UNDER_WAY = "so-khoa-hoc", "so-lao-dong"
"""The units that apply it."""
NAMED: Json = {"title": "Nhận hồ sơ ngay tại chợ phiên", "sector": "administration"}
METHOD: Json = NAMED | {
    "gains": [
        {"what": "Thời gian chờ kết quả", "before": "15", "after": "4", "measure": "ngày"},
        {"what": "Số lần đi lại", "before": "3", "after": "1", "measure": "lần"},
        {"what": "Hồ sơ mỗi năm", "before": "310", "after": "1240"},
    ],
    "steps": [
        {"what": "Xin lịch chợ của các xã\nChọn giờ đông nhất, từ 7 đến 10 giờ.", "days": 7},
        {"what": "Mượn một gian hàng\nTreo bảng hướng dẫn bằng hai thứ tiếng.", "days": 14},
        {"what": "Làm thử ở hai chợ\nGhi lại giấy tờ nào bà con hay thiếu.", "days": 30},
        {"what": "Trả kết quả ở phiên chợ sau"},
    ],
    "needs": "Hai cán bộ, một người nói được tiếng Tày.\n400 nghìn đồng mỗi phiên.",
    "contact": f"Bà {PERSON}, Văn phòng Ban Dân tộc",
    "people": [PERSON],
}


def spread_exemplar(player: Player) -> None:
    """Play an exemplary model from its selection to the first confirmed result."""
    here = f"/exemplars/{exemplar_id(CASE)}"

    def do(login: str, act: str, path: str, body: Json) -> None:
        player.act(login, path, f"{act}:{login}", body, player.term("act", act))

    def upload(login: str, kind: str) -> Json:
        title = player.term("paper", kind)
        return player.site.person(login).upload(f"{title}.txt", kind, f"{title} (minh họa).\n")

    try:
        do(OFFICE, "open_exemplar", "/exemplars", NAMED | {"nomination_id": CASE})
    except Refused as refusal:
        if refusal.code == NotAwarded.code:  # a demo user has cancelled the award
            return
        raise
    if player.read(OFFICE, here)["stage"] == "forgotten":
        return
    do(UNIT, "write_exemplar", f"{here}/method", METHOD)
    do(UNIT, "record_consent", f"{here}/consents", {"person": PERSON, "paper": upload(UNIT, "consent")})
    read = {"revision": player.read(OFFICE, here)["revision"]}
    do(OFFICE, "publish_exemplar", f"{here}/publication", read)
    aims = {"before": "12", "aim": "5", "until": str(player.site.clock().date() + timedelta(90))}
    for unit in (DONE, UNDER_WAY):
        do(unit, "take_up_exemplar", f"{here}/uptakes", aims | {"unit_id": unit})
    result = {"reached": "5", "proof": upload(DONE, "uptake_proof")}
    do(DONE, "report_uptake", f"{here}/uptakes/{DONE}/result", result)
    do(OFFICE, "confirm_uptake", f"{here}/uptakes/{DONE}/confirmation", {"is_confirmed": True})

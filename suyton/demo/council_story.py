"""The province's part of a story: appraisal, the council's sitting, decisions and signatures."""

from collections.abc import Sequence
from datetime import UTC, datetime, timedelta

from suyton.client import Json
from suyton.demo.player import Player, case_of, from_now, instant
from suyton.demo.story_file import DecisionScript, SittingScript
from suyton.domain.calendar import HANOI

STANDING_OFFICER = "so-noi-vu"
SECRETARY = "thu-ky"
RECORDS_CLERK = "van-thu"
KEY_PASSWORD = "suyton-demo"  # noqa: S105 (opens the demonstration's own keys, which are worth nothing)
COUNCIL = "hoi-dong-tdkt"

SITTING_IN = timedelta(minutes=5)
"""A sitting must be convened for a future time, but can be opened at any time on its day."""
VOTING_TIME = timedelta(seconds=8)
"""Long enough for those present to vote. The sitting then times out with an opinion missing."""
NEARLY_OVER = timedelta(seconds=4)
LATER = timedelta(days=7)


def appraise(player: Player, nomination: str) -> None:
    """Pass the nomination's appraisal, as the standing body."""
    player.act(
        STANDING_OFFICER,
        f"/nominations/{nomination}/appraisal",
        f"{nomination}:appraise",
        {"remark": "Hồ sơ đủ điều kiện trình Hội đồng."},
        f"Thẩm định đạt: {nomination}",
    )


def convene(player: Player, step: str, nominations: Sequence[str], meets_in: timedelta = SITTING_IN) -> str:
    """Convene a sitting on these nominations, and return its id."""
    for nomination in nominations:
        player.wait_past(STANDING_OFFICER, f"/nominations/{nomination}", {"in_appraisal"})
    body = {"council_id": COUNCIL, "meets_at": from_now(meets_in), "nomination_ids": list(nominations)}
    message = f"Triệu tập phiên họp Hội đồng về {len(nominations)} đề nghị"
    receipt = player.act(SECRETARY, "/sittings", f"{step}:convene", body, message)
    for nomination in nominations:
        player.wait_past(STANDING_OFFICER, f"/nominations/{nomination}", {"awaiting_council"})
    return case_of(receipt)


def open_vote(player: Player, sitting: str, present: Sequence[str], voting_time: timedelta = VOTING_TIME) -> None:
    """Record attendance, which opens the vote."""
    body = {"present": list(present), "closes_at": from_now(voting_time), "postpone_to": from_now(LATER)}
    message = f"Điểm danh {len(present)} thành viên có mặt, mở bỏ phiếu"
    player.act(SECRETARY, f"/sittings/{sitting}/presence", f"{sitting}:presence", body, message)


def vote(player: Player, sitting: str, script: SittingScript) -> Json:
    """Cast the votes and written opinions, wait for the vote to end, and return the sitting."""
    path = f"/sittings/{sitting}"
    case = player.read(SECRETARY, path)
    agenda = {item["nomination_id"]: item["award_id"] for item in case["agenda"]}

    def answer(login: str, to: str, step: str, message: str) -> None:
        if case["stage"] == "voting" and _is_nearly_over(case):  # the deadline only moves later
            _keep_open(player, path)
        choices = choices_of(script, login, agenda)
        player.act(login, to, f"{sitting}:{step}:{login}", {"choices": choices}, message)

    for login in script.present:
        answer(login, f"/ballots/{case['ballot_id']}/papers", "paper", "Bỏ phiếu tại Hội đồng")
    for login in script.opinions:
        answer(login, f"{path}/opinions", "opinion", "Gửi ý kiến bằng văn bản")
    missing = len(case["seats"]) - len(script.present) - len(script.opinions)
    if missing and case["stage"] == "voting":
        closes_at = instant(player.read(SECRETARY, path)["closes_at"])
        player.note(f"Còn {missing} ý kiến chưa gửi: chờ hết hạn {closes_at.astimezone(HANOI):%H:%M:%S}")
    return player.wait_past(SECRETARY, path, {"voting"})


def recommend_all(
    player: Player, step: str, nominations: Sequence[str], seats: tuple[str, ...], voting_time: timedelta = VOTING_TIME
) -> None:
    """Play a sitting in which every member attends and votes for every nomination."""
    sitting = convene(player, step, nominations)
    player.sign_in(seats)
    open_vote(player, sitting, seats, voting_time)
    vote(player, sitting, SittingScript(len(seats), seats, {}, (), {}))


def choices_of(script: SittingScript, login: str, agenda: dict[str, str]) -> dict[str, str]:
    """Return a member's choices: yes for each item, unless the script says otherwise."""
    return {
        nomination: "no" if login in script.against.get(award_id, ()) else "yes"
        for nomination, award_id in agenda.items()
    }


def _is_nearly_over(sitting: Json) -> bool:
    return instant(sitting["closes_at"]) - datetime.now(UTC) <= NEARLY_OVER


def _keep_open(player: Player, path: str) -> None:
    """Extend the vote if it is about to close, as can happen on a slow machine."""
    case = player.read(SECRETARY, path)
    if case["stage"] != "voting" or not _is_nearly_over(case):
        return
    until = instant(case["closes_at"]) + VOTING_TIME
    player.act(
        SECRETARY,
        f"{path}/extension",
        f"{path}:extend:{case['closes_at']}",
        {"until": until.isoformat(), "reason": "Chờ đủ phiếu của các thành viên có mặt."},
        "Gia hạn bỏ phiếu",
    )


def draft(player: Player, step: str, script: DecisionScript, nominations: Sequence[str]) -> str:
    """Draft a decision for its signer, and return its id."""
    for nomination in nominations:
        player.wait_past(STANDING_OFFICER, f"/nominations/{nomination}", {"in_council"})
    body = {
        "award_id": script.award_id,
        "title": script.title,
        "nomination_ids": list(nominations),
        "signer_id": script.signer_login,
    }
    message = f"Trình ký quyết định cho {len(nominations)} đơn vị"
    return case_of(player.act(STANDING_OFFICER, "/decisions", f"{step}:draft", body, message))


def sign(player: Player, decision: str, script: DecisionScript) -> Json:
    """Sign and issue a decision, and return it once its nominations have been updated."""
    path = f"/decisions/{decision}"
    opened = {"secret": KEY_PASSWORD}
    player.act(script.signer_login, f"{path}/signature", f"{decision}:sign", opened, "Ký quyết định")
    sealed = opened | {"publish": True}
    message = "Cấp số, đóng dấu và ban hành"
    player.act(RECORDS_CLERK, f"{path}/issue", f"{decision}:issue", sealed, message)
    signed = player.read(STANDING_OFFICER, path)
    player.note(f"Quyết định số {signed['number']} ({player.term('capacity', signed['capacity'])})")
    for recipient in signed["recipients"]:
        nomination = f"/nominations/{recipient['nomination_id']}"
        player.wait_past(STANDING_OFFICER, nomination, {"awaiting_decision", "in_signing"})
    return signed

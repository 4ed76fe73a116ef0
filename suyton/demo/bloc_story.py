"""The bloc's part of a story: proposals, scores, the ballot, the report upward."""

from collections.abc import Callable
from datetime import timedelta

from suyton.client import Json
from suyton.demo.player import Player, from_now
from suyton.demo.province import BAC_KAN
from suyton.demo.province_file import read_province
from suyton.demo.story_file import CandidateScript, RoundScript
from suyton.demo.subjects import read_subjects
from suyton.demo.unit_papers import UnitPaper, find_unit, render_unit_paper

DOSSIER = ("submission_letter", "achievement_report", "selection_minutes")
SCORING_TIME = timedelta(days=10)
BALLOT_TIME = timedelta(days=1)

CHECK_REASON = "Chấm chéo theo minh chứng kèm theo."


def play_year(player: Player, script: RoundScript, score: Callable[[Player, RoundScript], None]) -> None:
    """Play a round from opening to report; ``score`` plays its scoring."""
    open_round(player, script)
    propose_all(player, script)
    score(player, script)
    vote(player, script)
    report(player, script)


def act_on_round(
    player: Player, script: RoundScript, login: str, path: str, step: str, body: Json, message: str
) -> None:
    """Call :meth:`Player.act`, with ``path`` and ``step`` relative to the round."""
    player.act(login, f"/rounds/{script.id}/{path}", f"{script.id}:{step}", body, message)


def open_round(player: Player, script: RoundScript) -> None:
    """Open the round for scoring, as the bloc's leader."""
    body = {"bloc_id": script.bloc_id, "year": script.year, "scores_due_at": from_now(SCORING_TIME)}
    message = f"Khối trưởng mở đợt bình xét năm {script.year}"
    player.act(script.leader_login, "/rounds", f"{script.id}:open", body, message)


def propose_all(player: Player, script: RoundScript) -> None:
    for candidate in script.candidates:
        propose(player, script, candidate)


def propose(player: Player, script: RoundScript, candidate: CandidateScript) -> str:
    """Submit a unit's nomination with its dossier, and return its id."""
    unit = candidate.unit_id
    body = {
        "round_id": script.id,
        "unit_id": unit,
        "award_id": candidate.award_id,
        "summary": _tell_deed(unit, script.year),
        "dossier": [_paper(player, unit, kind, script.year) for kind in DOSSIER],
    }
    award = "Cờ thi đua" if candidate.award_id.endswith("flag") else "Bằng khen"
    message = f"Gửi đề nghị {award} kèm {len(DOSSIER)} tài liệu"
    player.act(unit, "/nominations", f"{nomination_id(script, candidate)}:propose", body, message)
    return nomination_id(script, candidate)


def score_by_totals(player: Player, script: RoundScript) -> None:
    """Score and adopt one total per unit, for a bloc without a score table."""
    score_all(player, script)
    adopt(player, script)


def score_all(player: Player, script: RoundScript) -> None:
    """Submit each unit's self-score, then its cross-check by the next unit in the list."""
    for candidate in script.candidates:
        self_score(player, script, candidate)
    for candidate in script.candidates:
        cross_check(player, script, candidate)


def self_score(player: Player, script: RoundScript, candidate: CandidateScript) -> None:
    """Submit the unit's own score."""
    unit, score = candidate.unit_id, str(candidate.self_score)
    body, message = {"unit_id": unit, "score": score}, f"Tự chấm {score} điểm"
    act_on_round(player, script, unit, "self-scores", f"self:{unit}", body, message)


def cross_check(player: Player, script: RoundScript, candidate: CandidateScript) -> None:
    """Check the unit's score, as the next unit in the list."""
    unit, score = candidate.unit_id, str(candidate.checked_score)
    checker, message = script.checker_of(candidate), f"Chấm chéo {unit}: {score} điểm"
    body = {"unit_id": unit, "by_unit_id": checker, "score": score, "reason": CHECK_REASON}
    act_on_round(player, script, checker, "cross-checks", f"check:{unit}", body, message)


def adopt(player: Player, script: RoundScript) -> None:
    """Adopt the cross-checked scores unchanged."""
    finals = [{"unit_id": c.unit_id, "score": str(c.checked_score)} for c in script.candidates]
    message = "Hội nghị thông qua bảng điểm"
    act_on_round(player, script, script.leader_login, "adoption", "adopt", {"finals": finals}, message)


def vote(player: Player, script: RoundScript) -> Json:
    """Open the ballot, cast every unit's paper, and return the round once it is counted."""
    leader, path = script.leader_login, f"/rounds/{script.id}"
    closes_at = {"closes_at": from_now(BALLOT_TIME)}
    act_on_round(player, script, leader, "ballot", "ballot", closes_at, "Mở bỏ phiếu kín suy tôn")
    ballot_id = player.read(leader, path)["ballot_id"]
    slate = {one["nomination_id"] for one in player.read(leader, f"/ballots/{ballot_id}")["slate"]}
    for place, candidate in enumerate(script.candidates):
        paper = {n: choice for n, choice in paper_of(script, place).items() if n in slate}
        player.act(
            candidate.unit_id,
            f"/ballots/{ballot_id}/papers",
            f"{ballot_id}:paper:{candidate.unit_id}",
            {"choices": paper},
            "Bỏ phiếu kín",
        )
    return player.wait_past(leader, path, {"balloting"})


def report(player: Player, script: RoundScript) -> None:
    """Report the result with its minutes to the standing body, as the leader."""
    body = {"minutes": [hand_in_minutes(player, script.leader_login, script.id)]}
    message = "Báo cáo kết quả suy tôn kèm biên bản lên cơ quan thường trực"
    act_on_round(player, script, script.leader_login, "report", "report", body, message)
    for nomination in nomination_ids(script):
        path = f"/nominations/{nomination}"
        player.wait_past(script.leader_login, path, {"in_bloc", "in_ballot", "acclaimed"})


def paper_of(script: RoundScript, voter: int) -> dict[str, str]:
    """Build the ballot paper of the voter at this index, giving candidates their scripted votes.

    A candidate's yes votes come from itself and from the voters after it in the list.
    """
    voters = len(script.candidates)
    return {
        nomination_id(script, candidate): "yes" if (voter - place) % voters < candidate.votes else "no"
        for place, candidate in enumerate(script.candidates)
    }


def nomination_id(script: RoundScript, candidate: CandidateScript) -> str:
    """Return the id that the service gives the candidate's nomination."""
    return f"{script.id}.{candidate.unit_id}.{candidate.award_id}"


def nomination_ids(script: RoundScript) -> list[str]:
    return [nomination_id(script, candidate) for candidate in script.candidates]


def hand_in_minutes(player: Player, leader: str, round_id: str) -> Json:
    """Download the conference's rendered minutes, and upload them as if signed and scanned."""
    person, name = player.site.person(leader), player.term("paper", "conference_minutes")
    path = f"/rounds/{round_id}/papers/bloc_minutes"
    pdf: bytes = player.site.send("GET", path, headers=person.headers)
    return person.upload(f"{name}.pdf", "selection_minutes", pdf)


def _paper(player: Player, login: str, kind: str, year: int) -> Json:
    """Upload a dossier paper: a PDF for a unit of Bắc Kạn, otherwise a line of text."""
    person, title = player.site.person(login), player.term("paper", kind)
    province = read_province(BAC_KAN)
    try:
        unit = find_unit(province, login)
    except LookupError:
        return person.upload(f"{kind}-{login}-{year}.txt", kind, f"{title} năm {year}: {login}.\n")
    paper = UnitPaper(kind, title, year, _tell_deed(unit.id, year), unit.name)
    return person.upload(f"{title} {year}.pdf", kind, render_unit_paper(province, unit, paper))


def _tell_deed(unit_id: str, year: int) -> str:
    """Invent a sentence on the unit's achievements in the year."""
    return read_subjects().invent_achievement("collective", f"{unit_id}:{year}", unit_id)

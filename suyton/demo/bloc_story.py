"""The bloc's part of a story: proposals, scores, the ballot, the report upward."""

from collections.abc import Callable, Sequence
from datetime import timedelta

from suyton.client import Json
from suyton.demo.player import Player, from_now
from suyton.demo.province import BAC_KAN
from suyton.demo.province_file import read_province
from suyton.demo.story_file import CandidateScript, RoundScript
from suyton.demo.subjects import read_subjects
from suyton.demo.unit_papers import UnitPaper, draw_paper, find_unit

DOSSIER = ("submission_letter", "achievement_report", "selection_minutes")
SCORING_TIME = timedelta(days=10)
BALLOT_TIME = timedelta(days=1)

CHECK_REASON = "Chấm chéo theo minh chứng kèm theo."


def play_year(
    player: Player, script: RoundScript, score: Callable[[Player, RoundScript], None]
) -> None:
    """From its opening to its report; ``score`` is how the bloc comes by its scores."""
    open_round(player, script)
    propose_all(player, script)
    score(player, script)
    vote(player, script)
    report(player, script)


def open_round(player: Player, script: RoundScript) -> None:
    """The leader opens the year for scores."""
    player.act(
        script.leader_login,
        "/rounds",
        f"{script.id}:open",
        {
            "bloc_id": script.bloc_id,
            "year": script.year,
            "scores_due_at": from_now(SCORING_TIME),
        },
        f"Khối trưởng mở đợt bình xét năm {script.year}",
    )


def propose_all(player: Player, script: RoundScript) -> None:
    """Each unit puts itself forward with its dossier."""
    for candidate in script.candidates:
        propose(player, script, candidate)


def propose(player: Player, script: RoundScript, candidate: CandidateScript) -> str:
    """One unit's nomination; gives back its id."""
    unit = candidate.unit_id
    body = {
        "round_id": script.id,
        "unit_id": unit,
        "award_id": candidate.award_id,
        "summary": _tell_deed(unit, script.year),
        "dossier": [_paper(player, unit, kind, script.year) for kind in DOSSIER],
    }
    told = f"Gửi đề nghị {_award(candidate.award_id)} kèm {len(DOSSIER)} tài liệu"
    player.act(unit, "/nominations", f"{nomination_id(script, candidate)}:propose", body, told)
    return nomination_id(script, candidate)


def score_by_totals(player: Player, script: RoundScript) -> None:
    """A bloc without a table: one score in all for each unit."""
    score_all(player, script)
    adopt(player, script)


def score_all(player: Player, script: RoundScript) -> None:
    """Each unit scores itself, then the next one in the list checks it."""
    for candidate in script.candidates:
        self_score(player, script, candidate)
    for place, candidate in enumerate(script.candidates):
        checker = script.candidates[(place + 1) % len(script.candidates)].unit_id
        cross_check(player, script, candidate, checker)


def self_score(player: Player, script: RoundScript, candidate: CandidateScript) -> None:
    """A unit gives itself a score."""
    player.act(
        candidate.unit_id,
        f"/rounds/{script.id}/self-scores",
        f"{script.id}:self:{candidate.unit_id}",
        {"unit_id": candidate.unit_id, "score": str(candidate.self_score)},
        f"Tự chấm {candidate.self_score} điểm",
    )


def cross_check(
    player: Player, script: RoundScript, candidate: CandidateScript, checker: str
) -> None:
    """Another unit checks a score and says why its own differs."""
    player.act(
        checker,
        f"/rounds/{script.id}/cross-checks",
        f"{script.id}:check:{candidate.unit_id}",
        {
            "unit_id": candidate.unit_id,
            "by_unit_id": checker,
            "score": str(candidate.checked_score),
            "reason": CHECK_REASON,
        },
        f"Chấm chéo {candidate.unit_id}: {candidate.checked_score} điểm",
    )


def adopt(player: Player, script: RoundScript) -> None:
    """The conference adopts the checked scores as they are."""
    finals = [{"unit_id": c.unit_id, "score": str(c.checked_score)} for c in script.candidates]
    player.act(
        script.leader_login,
        f"/rounds/{script.id}/adoption",
        f"{script.id}:adopt",
        {"finals": finals},
        "Hội nghị thông qua bảng điểm",
    )


def vote(player: Player, script: RoundScript) -> Json:
    """Every unit casts its paper; gives back the round once the count is in."""
    path = f"/rounds/{script.id}"
    closes_at = {"closes_at": from_now(BALLOT_TIME)}
    player.act(
        script.leader_login,
        f"{path}/ballot",
        f"{script.id}:ballot",
        closes_at,
        "Mở bỏ phiếu kín suy tôn",
    )
    ballot_id = player.read(script.leader_login, path)["ballot_id"]
    ballot = player.read(script.leader_login, f"/ballots/{ballot_id}")
    slate = {candidate["nomination_id"] for candidate in ballot["slate"]}
    for place, candidate in enumerate(script.candidates):
        paper = {n: choice for n, choice in paper_of(script, place).items() if n in slate}
        player.act(
            candidate.unit_id,
            f"/ballots/{ballot_id}/papers",
            f"{ballot_id}:paper:{candidate.unit_id}",
            {"choices": paper},
            "Bỏ phiếu kín",
        )
    return player.wait_past(script.leader_login, path, {"balloting"})


def report(player: Player, script: RoundScript) -> None:
    """The leader sends the result with its minutes to the standing body."""
    minutes = hand_in_minutes(player, script.leader_login, script.id)
    player.act(
        script.leader_login,
        f"/rounds/{script.id}/report",
        f"{script.id}:report",
        {"minutes": [minutes]},
        "Báo cáo kết quả suy tôn kèm biên bản lên cơ quan thường trực",
    )
    for nomination in nomination_ids(script):
        path = f"/nominations/{nomination}"
        player.wait_past(script.leader_login, path, {"in_bloc", "in_ballot", "acclaimed"})


def paper_of(script: RoundScript, voter: int) -> dict[str, str]:
    """The paper of the voter at this place: every candidate gets just its number of yes votes.

    The yes votes of a candidate go to itself and to the voters after it in the list.
    """
    voters = len(script.candidates)
    return {
        nomination_id(script, candidate): "yes"
        if (voter - place) % voters < candidate.votes
        else "no"
        for place, candidate in enumerate(script.candidates)
    }


def nomination_id(script: RoundScript, candidate: CandidateScript) -> str:
    """As the service names it: one unit, one award, one round."""
    return f"{script.id}.{candidate.unit_id}.{candidate.award_id}"


def nomination_ids(script: RoundScript) -> list[str]:
    """Of every candidate, in the order of the script."""
    return [nomination_id(script, candidate) for candidate in script.candidates]


def of_award(script: RoundScript, award_id: str, units: Sequence[str]) -> list[str]:
    """The ids of these units' nominations for an award, in the order of the script."""
    return [
        nomination_id(script, candidate)
        for candidate in script.candidates
        if candidate.award_id == award_id and candidate.unit_id in units
    ]


def hand_in_minutes(player: Player, leader: str, round_id: str) -> Json:
    """The minutes of the conference as the service draws them, signed on paper and scanned."""
    person, name = player.site.person(leader), player.term("paper", "conference_minutes")
    path = f"/rounds/{round_id}/papers/bloc_minutes"
    drawn: bytes = player.site.send("GET", path, headers=person.headers)
    return person.upload(f"{name}.pdf", "selection_minutes", drawn)


def _paper(player: Player, login: str, kind: str, year: int) -> Json:
    """What a unit of Bắc Kạn hands in; one of another province sends a line of text in its place."""
    person, title = player.site.person(login), player.term("paper", kind)
    province = read_province(BAC_KAN)
    try:
        unit = find_unit(province, login)
    except LookupError:
        return person.upload(f"{kind}-{login}-{year}.txt", kind, f"{title} năm {year}: {login}.\n")
    paper = UnitPaper(kind, title, year, _tell_deed(unit.id, year), unit.name)
    return person.upload(f"{title} {year}.pdf", kind, draw_paper(province, unit, paper))


def _tell_deed(unit_id: str, year: int) -> str:
    """What the unit has done in the year, with figures."""
    return read_subjects().tell_deed("collective", f"{unit_id}:{year}", unit_id)


def _award(award_id: str) -> str:
    return "Cờ thi đua" if award_id.endswith("flag") else "Bằng khen"

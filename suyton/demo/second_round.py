"""A second year, left open so that everyone who signs in finds something that waits for them."""

from datetime import timedelta
from decimal import Decimal

from suyton.demo import bloc_story, council_story, score_table_story
from suyton.demo.exemplar_story import spread_exemplar
from suyton.demo.player import Player
from suyton.demo.province_file import ProvinceFile
from suyton.demo.story_file import CandidateScript, DecisionScript, RoundScript

YEAR = 2024
STORY_ID = f"bac-kan-{YEAR}"
FLAG = "provincial_emulation_flag"
CERTIFICATE = "provincial_certificate_of_merit"
FOR_WEEKS = timedelta(days=30)
IN_A_WEEK = timedelta(days=7)

# Everything below is invented: no source tells how this year went.


def _candidate(unit_id: str, award_id: str, score: str, votes: int, own: str = "") -> CandidateScript:
    """Build a candidate; ``own`` is the self-score, if it differs from the checked score."""
    return CandidateScript(unit_id, award_id, Decimal(own or score), Decimal(score), votes)


ECONOMY = RoundScript(
    "kinh-te",
    YEAR,
    "so-tai-chinh",
    (
        _candidate("so-tai-chinh", FLAG, "97.0", 4, own="98.0"),
        _candidate("so-xay-dung", CERTIFICATE, "94.0", 1),
        _candidate("so-nong-nghiep", CERTIFICATE, "96.0", 4),
        _candidate("so-cong-thuong", CERTIFICATE, "95.5", 3),
    ),
)
INTERNAL_AFFAIRS = RoundScript(
    "noi-chinh",
    YEAR,
    "van-phong",
    (
        _candidate("thanh-tra", CERTIFICATE, "95.0", 3),
        _candidate("so-tu-phap", FLAG, "96.5", 3),
        _candidate("van-phong", CERTIFICATE, "94.5", 1),
    ),
)
CULTURE = RoundScript(
    "vhxh",
    YEAR,
    "pho-khoi",
    (
        _candidate("so-y-te", FLAG, "97.0", 10),
        _candidate("ban-dan-toc", CERTIFICATE, "96.5", 9),
        _candidate("so-giao-duc", CERTIFICATE, "96.0", 9),
        _candidate("so-van-hoa", CERTIFICATE, "95.5", 3),
    ),
)


def leave_open(player: Player, province: ProvinceFile) -> None:
    """Play each bloc's year up to the point where tasks wait for demo users.

    Running it again changes nothing, whatever users have done in the meantime.
    """
    player.step("next_exemplar")
    spread_exemplar(player)
    player.step("next_scoring")
    _culture(player)
    player.step("next_blocs")
    bloc_story.play_year(player, ECONOMY, score_table_story.score_by_table)
    bloc_story.play_year(player, INTERNAL_AFFAIRS, bloc_story.score_by_totals)
    player.step("next_province")
    _sittings_and_decisions(player, province)


def _culture(player: Player) -> None:
    """Play the bloc of ten units: four proposals, one of them returned, and some scores."""
    bloc_story.open_round(player, CULTURE)
    bloc_story.propose_all(player, CULTURE)
    table = score_table_story.review_table(player, CULTURE)
    if score_table_story.adopt_table(player, CULTURE, table):
        for candidate in CULTURE.candidates:
            score_table_story.fill_sheet(player, CULTURE, candidate)
        score_table_story.check_sheet(player, CULTURE, CULTURE.candidates[0])
    returned = bloc_story.nomination_id(CULTURE, CULTURE.candidates[3])
    reason = "Báo cáo thành tích thiếu số liệu về cải cách hành chính; đề nghị bổ sung."
    player.act(
        CULTURE.leader_login,
        f"/nominations/{returned}/return",
        f"{returned}:return",
        {"reason": reason},
        "Trả lại hồ sơ để bổ sung",
    )


def _sittings_and_decisions(player: Player, province: ProvinceFile) -> None:
    """Leave three sittings: one over with decisions to sign, one voting, one yet to open."""
    seats = tuple(seat.account_id for seat in province.council.seats)
    flag, _, agriculture, industry = bloc_story.nomination_ids(ECONOMY)
    inspectorate, _, _ = bloc_story.nomination_ids(INTERNAL_AFFAIRS)
    for nomination in (flag, agriculture, industry, inspectorate):
        council_story.appraise(player, nomination)

    council_story.recommend_all(player, f"{YEAR}.a", [agriculture, inspectorate], seats)
    given = f"Tặng Bằng khen của Chủ tịch Ủy ban nhân dân tỉnh năm {YEAR} cho Khối thi đua"
    for_vice = DecisionScript(CERTIFICATE, f"{given} Kinh tế", "pho-chu-tich")
    council_story.draft(player, f"{YEAR}.a1", for_vice, [agriculture])
    for_chairman = DecisionScript(CERTIFICATE, f"{given} Nội chính", "chu-tich")
    council_story.draft(player, f"{YEAR}.a2", for_chairman, [inspectorate])

    voting = council_story.convene(player, f"{YEAR}.b", [industry])
    council_story.open_vote(player, voting, seats[:12], FOR_WEEKS)
    council_story.convene(player, f"{YEAR}.c", [flag], IN_A_WEEK)

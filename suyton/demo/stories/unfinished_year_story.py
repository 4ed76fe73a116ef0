"""A second year, left unfinished so that every demo user has tasks to do."""

from datetime import datetime, timedelta
from decimal import Decimal

from suyton.demo.act_player import StoryPlayer
from suyton.demo.province_file import ProvinceFile
from suyton.demo.qualifying_facts import record_facts_for_award_conditions
from suyton.demo.stories import bloc_story, council_story, exceptions_story, score_table_story
from suyton.demo.stories.exemplar_story import play_exemplar_story
from suyton.demo.story_file import CandidateScript, DecisionScript, RoundScript
from suyton.domain.working_days import HANOI

YEAR = 2024
STORY_ID = f"bac-kan-{YEAR}"
FLAG = "provincial_emulation_flag"
CERTIFICATE = "provincial_certificate_of_merit"
LONG_VOTING_TIME = timedelta(days=30)

# Everything below is invented: no source tells how this year went.


def _build_candidate(
    unit_id: str, award_id: str, score: str, yes_vote_count: int, self_score: str = ""
) -> CandidateScript:
    return CandidateScript(
        unit_id=unit_id,
        award_id=award_id,
        self_score=Decimal(self_score or score),
        checked_score=Decimal(score),
        yes_vote_count=yes_vote_count,
    )


ECONOMY = RoundScript(
    "kinh-te",
    YEAR,
    "so-tai-chinh",
    (
        _build_candidate("so-tai-chinh", FLAG, score="97.0", yes_vote_count=4, self_score="98.0"),
        _build_candidate("so-xay-dung", CERTIFICATE, score="94.0", yes_vote_count=1),
        _build_candidate("so-nong-nghiep", CERTIFICATE, score="96.0", yes_vote_count=4),
        _build_candidate("so-cong-thuong", CERTIFICATE, score="95.5", yes_vote_count=3),
    ),
)
INTERNAL_AFFAIRS = RoundScript(
    "noi-chinh",
    YEAR,
    "van-phong",
    (
        _build_candidate("thanh-tra", CERTIFICATE, score="95.0", yes_vote_count=3),
        _build_candidate("so-tu-phap", FLAG, score="96.5", yes_vote_count=3),
        _build_candidate("van-phong", CERTIFICATE, score="94.5", yes_vote_count=1),
    ),
)
CULTURE = RoundScript(
    "vhxh",
    YEAR,
    "pho-khoi",
    (
        _build_candidate("so-y-te", FLAG, score="97.0", yes_vote_count=10),
        _build_candidate("ban-dan-toc", CERTIFICATE, score="96.5", yes_vote_count=9),
        _build_candidate("so-giao-duc", CERTIFICATE, score="96.0", yes_vote_count=9),
        _build_candidate("so-van-hoa", CERTIFICATE, score="95.5", yes_vote_count=3),
    ),
)


def play_year_leaving_open_tasks(player: StoryPlayer, province: ProvinceFile) -> None:
    """Play each bloc's year until tasks wait for demo users. Idempotent, whatever users have done since."""
    player.print_step_heading("next_exemplar")
    play_exemplar_story(player)
    player.print_step_heading("next_scoring")
    _start_culture_bloc_round(player)
    player.print_step_heading("next_blocs")
    bloc_story.play_bloc_round(player, ECONOMY, score_table_story.play_scoring_with_score_table)
    bloc_story.play_bloc_round(player, INTERNAL_AFFAIRS, bloc_story.submit_check_and_adopt_scores)
    player.print_step_heading("next_province")
    _play_sittings_and_drafts(player, province)
    player.print_step_heading("next_exceptions")
    exceptions_story.play_late_dossier(player, CERTIFICATE)
    exceptions_story.play_undone_refusal(player, bloc_story.list_nomination_ids(INTERNAL_AFFAIRS)[1])


def _start_culture_bloc_round(player: StoryPlayer) -> None:
    bloc_story.open_round(player, CULTURE)
    bloc_story.submit_all_nominations(player, CULTURE)
    table = score_table_story.revise_last_years_score_table(player, CULTURE)
    if score_table_story.adopt_score_table(player, CULTURE, table):
        for candidate in CULTURE.candidates:
            score_table_story.submit_self_score_sheet(player, CULTURE, candidate)
        score_table_story.submit_cross_check_sheet(player, CULTURE, CULTURE.candidates[0])

    nomination_id = bloc_story.build_nomination_id(CULTURE, CULTURE.candidates[3])
    reason = "Báo cáo thành tích thiếu số liệu về cải cách hành chính; đề nghị bổ sung."
    player.perform_act(
        CULTURE.leader_login,
        f"/nominations/{nomination_id}/return",
        f"{nomination_id}:return",
        {"reason": reason},
        "Trả lại hồ sơ để bổ sung",
    )


def _play_sittings_and_drafts(player: StoryPlayer, province: ProvinceFile) -> None:
    """Set up three sittings: one closed, with decisions to sign and to issue; one voting; one to open today."""
    member_ids = tuple(seat.account_id for seat in province.council.seats)
    flag_case_id, _, agriculture_case_id, industry_case_id = bloc_story.list_nomination_ids(ECONOMY)
    inspectorate_case_id, _, _ = bloc_story.list_nomination_ids(INTERNAL_AFFAIRS)
    # The inspectorate passes unproven, for the auditor to find.
    for candidate in (ECONOMY.candidates[0], *ECONOMY.candidates[2:]):
        record_facts_for_award_conditions(player, candidate.unit_id, candidate.award_id, YEAR)
    for nomination_id in (flag_case_id, agriculture_case_id, industry_case_id, inspectorate_case_id):
        council_story.pass_appraisal(player, nomination_id)

    council_story.play_unanimous_sitting(player, f"{YEAR}.a", [agriculture_case_id, inspectorate_case_id], member_ids)
    title = f"Tặng Bằng khen của Chủ tịch Ủy ban nhân dân tỉnh năm {YEAR}"
    vice_chairman_script = DecisionScript(CERTIFICATE, title, "pho-chu-tich")
    council_story.draft_decision(player, f"{YEAR}.a1", vice_chairman_script, [agriculture_case_id])
    chairman_script = DecisionScript(CERTIFICATE, title, "chu-tich")
    decision_id = council_story.draft_decision(player, f"{YEAR}.a2", chairman_script, [inspectorate_case_id])
    council_story.sign_decision(player, decision_id, chairman_script)

    voting_sitting_id = council_story.convene_sitting(player, f"{YEAR}.b", [industry_case_id])
    council_story.record_presence_and_open_vote(player, voting_sitting_id, member_ids[:12], LONG_VOTING_TIME)

    now = datetime.now(HANOI)
    time_until_tonight = max(now.replace(hour=23, minute=0) - now, council_story.SITTING_LEAD_TIME)
    council_story.convene_sitting(player, f"{YEAR}.c", [flag_case_id], time_until_tonight)

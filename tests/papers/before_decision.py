"""Sample content for each paper that precedes a decision, for rendering tests."""

from dataclasses import replace

from suyton.domain.ballot.ballot import Meeting
from suyton.domain.documents import DocumentKind as Kind
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.state import Nomination
from suyton.domain.rules.award_rules import Station
from suyton.domain.sitting.past_events import SittingTimeline
from suyton.domain.units.organisation import Unit
from suyton.papers.achievement_report import UnitScore, build_achievement_report
from suyton.papers.bloc_minutes import build_bloc_minutes
from suyton.papers.council_minutes import build_council_minutes
from suyton.papers.formatting import Content
from suyton.papers.submission_letter import build_submission_letter
from suyton.papers.submission_to_chairman import build_submission_to_chairman
from suyton.papers.vote_count import build_round_vote_record, build_sitting_vote_record
from suyton.wording import Wording
from tests.papers.earlier_states import (
    AT,
    CULTURE,
    FLAG,
    HEALTH,
    HEALTH_UNIT,
    LATE,
    LETTER_OF_A_UNIT,
    MERIT,
    OF_A_PERSON,
    PERSON_CANDIDATE,
    RECORD,
    ROUND,
    SITTING,
    TIE_SETTLED,
)
from tests.papers.samples import OFFICE_FILE, RULES

RULED = {award.id: award for award in RULES.awards}
AWARD_NAMES = {
    candidate.nomination_id: RULED[candidate.award_id].name_vi
    for candidate in (CULTURE, HEALTH, PERSON_CANDIDATE, LATE)
}
RECOMMENDED = {"stage": NominationStage.AWAITING_DECISION, "sitting_id": SITTING.id}
LAID = {
    "n-1": replace(LETTER_OF_A_UNIT, **RECOMMENDED),
    "n-2": replace(LETTER_OF_A_UNIT, **RECOMMENDED),
    "n-3": replace(OF_A_PERSON, route=(Station.APPRAISAL, Station.COUNCIL, Station.FORWARDING), **RECOMMENDED),
}
MET = Meeting("Hội trường Ban Dân tộc", ("Nguyễn Văn Đếm", "Trần Thị Ghi", "Lê Văn Xem"))
COMMUNE = Unit("phu-thong", "Xã Phủ Thông")
OF_A_COMMUNE = replace(LETTER_OF_A_UNIT, unit_id=COMMUNE.id, unit_name=COMMUNE.name)
WITHIN_A_UNIT = replace(OF_A_PERSON, route=(Station.UNIT_DECISION,))
SCORE = UnitScore(ROUND.scores[1], ROUND.table)
_WORDING = Wording.load()


def term(vocabulary: str, code: str, /) -> str:
    return _WORDING.get_label("vi", vocabulary, code)


def _letter(case: Nomination, unit: Unit, award_id: str) -> tuple[Kind, Content]:
    return Kind.SUBMISSION_LETTER, build_submission_letter(case, unit, RULED[award_id], OFFICE_FILE, term)


EARLIER: dict[str, tuple[Kind, Content]] = {
    "bloc_minutes": (
        Kind.BLOC_MINUTES,
        build_bloc_minutes(
            ROUND, AT, {ROUND.tally.ballot_id: ["Trường Cao đẳng Bắc Kạn"]}, OFFICE_FILE, AWARD_NAMES, RULES
        ),
    ),
    "vote_count_record": (Kind.VOTE_COUNT_RECORD, build_round_vote_record(ROUND, AT, OFFICE_FILE, AWARD_NAMES, RULES)),
    "vote_count_of_sitting": (
        Kind.VOTE_COUNT_RECORD,
        build_sitting_vote_record(SITTING, AT, OFFICE_FILE, AWARD_NAMES, SittingTimeline()),
    ),
    "council_minutes": (
        Kind.COUNCIL_MINUTES,
        build_council_minutes(SITTING, OFFICE_FILE, AWARD_NAMES, SittingTimeline(), {}),
    ),
    "council_minutes_of_a_tie": (
        Kind.COUNCIL_MINUTES,
        build_council_minutes(TIE_SETTLED, OFFICE_FILE, AWARD_NAMES, SittingTimeline(), {}),
    ),
    "bloc_minutes_of_a_team": (
        Kind.BLOC_MINUTES,
        build_bloc_minutes(replace(ROUND, meeting=MET), AT, {}, OFFICE_FILE, AWARD_NAMES, RULES),
    ),
    "vote_count_record_of_a_team": (
        Kind.VOTE_COUNT_RECORD,
        build_round_vote_record(replace(ROUND, meeting=MET), AT, OFFICE_FILE, AWARD_NAMES, RULES),
    ),
    "council_minutes_of_a_team": (
        Kind.COUNCIL_MINUTES,
        build_council_minutes(replace(SITTING, meeting=MET), OFFICE_FILE, AWARD_NAMES, SittingTimeline(), {}),
    ),
    "submission_to_chairman": (
        Kind.SUBMISSION_TO_CHAIRMAN,
        build_submission_to_chairman(SITTING, LAID, OFFICE_FILE, AWARD_NAMES, term),
    ),
    "submission_letter": _letter(LETTER_OF_A_UNIT, HEALTH_UNIT, FLAG),
    "submission_letter_of_a_commune": _letter(OF_A_COMMUNE, COMMUNE, "exemplary_commune"),
    "submission_letter_for_a_person": _letter(OF_A_PERSON, HEALTH_UNIT, MERIT),
    "submission_letter_within_a_unit": _letter(WITHIN_A_UNIT, HEALTH_UNIT, "letter_of_praise"),
    "achievement_report": (
        Kind.ACHIEVEMENT_REPORT,
        build_achievement_report(LETTER_OF_A_UNIT, HEALTH_UNIT, RECORD, SCORE, RULED, OFFICE_FILE, term),
    ),
    "achievement_report_of_a_person": (
        Kind.ACHIEVEMENT_REPORT,
        build_achievement_report(OF_A_PERSON, HEALTH_UNIT, RECORD, None, RULED, OFFICE_FILE, term),
    ),
}
"""By the name of its picture."""

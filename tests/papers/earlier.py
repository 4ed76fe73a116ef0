"""One content for each paper that comes before a decision, for tests of how papers are drawn."""

from dataclasses import replace

from suyton.domain.ballot.ballot import Meeting
from suyton.domain.documents import DocumentKind as Kind
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.rules.terms import Station, SubjectKind
from suyton.domain.sitting.course import Course
from suyton.domain.units.organisation import Unit
from suyton.papers.achievement_report import UnitScore, achievement_report
from suyton.papers.bloc_minutes import bloc_minutes
from suyton.papers.council_minutes import council_minutes
from suyton.papers.phrases import Content
from suyton.papers.submission_letter import submission_letter
from suyton.papers.submission_to_chairman import SubmittedCase, submission_to_chairman
from suyton.papers.vote_count import vote_count_of_round, vote_count_of_sitting
from suyton.wording import Wording
from tests.papers.earlier_states import (
    AT,
    CULTURE,
    FLAG,
    HEALTH,
    LATE,
    LETTER_OF_A_UNIT,
    MERIT,
    OF_A_PERSON,
    PERSON,
    RECORD,
    ROUND,
    SITTING,
    TIE_SETTLED,
    UNIT,
)
from tests.papers.samples import OFFICE, RULES

RULED = {one.id: one for one in RULES.awards}
AWARDS = {one.nomination_id: RULED[one.award_id].name_vi for one in (CULTURE, HEALTH, PERSON, LATE)}
LAID = {
    "n-1": SubmittedCase(SubjectKind.COLLECTIVE),
    "n-2": SubmittedCase(SubjectKind.COLLECTIVE),
    "n-3": SubmittedCase(SubjectKind.INDIVIDUAL, decided_above=True),
}
MET = Meeting("Hội trường Ban Dân tộc", ("Nguyễn Văn Đếm", "Trần Thị Ghi", "Lê Văn Xem"))
COMMUNE = Unit("phu-thong", "Xã Phủ Thông")
OF_A_COMMUNE = replace(LETTER_OF_A_UNIT, unit_id=COMMUNE.id, unit_name=COMMUNE.name)
WITHIN_A_UNIT = replace(OF_A_PERSON, route=(Station.UNIT_DECISION,))
SCORE = UnitScore(ROUND.scores[1], ROUND.table)
_WORDING = Wording.load()


def term(vocabulary: str, code: str, /) -> str:
    return _WORDING.term("vi", vocabulary, code)


def _letter(case: Nomination, unit: Unit, award_id: str) -> tuple[Kind, Content]:
    return Kind.SUBMISSION_LETTER, submission_letter(case, unit, RULED[award_id], OFFICE, term)


EARLIER: dict[str, tuple[Kind, Content]] = {
    "bloc_minutes": (Kind.BLOC_MINUTES, bloc_minutes(ROUND, AT, ("Trường Cao đẳng Bắc Kạn",), OFFICE, AWARDS, RULES)),
    "vote_count_record": (Kind.VOTE_COUNT_RECORD, vote_count_of_round(ROUND, AT, OFFICE, AWARDS, RULES)),
    "vote_count_of_sitting": (Kind.VOTE_COUNT_RECORD, vote_count_of_sitting(SITTING, AT, OFFICE, AWARDS, Course())),
    "council_minutes": (Kind.COUNCIL_MINUTES, council_minutes(SITTING, OFFICE, AWARDS, Course(), {})),
    "council_minutes_of_a_tie": (Kind.COUNCIL_MINUTES, council_minutes(TIE_SETTLED, OFFICE, AWARDS, Course(), {})),
    "bloc_minutes_of_a_team": (
        Kind.BLOC_MINUTES,
        bloc_minutes(replace(ROUND, meeting=MET), AT, (), OFFICE, AWARDS, RULES),
    ),
    "vote_count_record_of_a_team": (
        Kind.VOTE_COUNT_RECORD,
        vote_count_of_round(replace(ROUND, meeting=MET), AT, OFFICE, AWARDS, RULES),
    ),
    "council_minutes_of_a_team": (
        Kind.COUNCIL_MINUTES,
        council_minutes(replace(SITTING, meeting=MET), OFFICE, AWARDS, Course(), {}),
    ),
    "submission_to_chairman": (
        Kind.SUBMISSION_TO_CHAIRMAN,
        submission_to_chairman(SITTING, LAID, OFFICE, AWARDS, term),
    ),
    "submission_letter": _letter(LETTER_OF_A_UNIT, UNIT, FLAG),
    "submission_letter_of_a_commune": _letter(OF_A_COMMUNE, COMMUNE, "exemplary_commune"),
    "submission_letter_for_a_person": _letter(OF_A_PERSON, UNIT, MERIT),
    "submission_letter_within_a_unit": _letter(WITHIN_A_UNIT, UNIT, "letter_of_praise"),
    "achievement_report": (
        Kind.ACHIEVEMENT_REPORT,
        achievement_report(LETTER_OF_A_UNIT, UNIT, RECORD, SCORE, RULED, OFFICE, term),
    ),
    "achievement_report_of_a_person": (
        Kind.ACHIEVEMENT_REPORT,
        achievement_report(OF_A_PERSON, UNIT, RECORD, None, RULED, OFFICE, term),
    ),
}
"""By the name of its picture."""

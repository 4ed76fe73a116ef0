"""A bloc's year, a sitting and a nomination with invented names, as they stand when papers are due."""

from dataclasses import replace
from datetime import UTC, date, datetime
from decimal import Decimal

from suyton.domain.ballot.ballot import Candidate, Choice, LineResult, Tally, TallyLine
from suyton.domain.documents import DocumentReference
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.record.record import (
    Attestation,
    Discipline,
    Honour,
    Initiative,
    Rating,
    RatingLevel,
    Share,
    SubjectRecord,
)
from suyton.domain.round.procedure import RoundStage
from suyton.domain.round.score_table import Criterion, CriterionKind, KeptSheet, ScoreLine, ScoreTable
from suyton.domain.rules.award_rules import Ratio, SubjectKind
from suyton.domain.sitting.procedure import SittingStage
from suyton.domain.sitting.state import Aside, DifferingOpinion, Guest, Opinion, SetAside, Sitting, StandIn, TieBreak
from suyton.domain.units.organisation import BlocYear, Seat, Unit
from tests.factories.blanks import FLAG, MERIT, blank_nomination, blank_round

AT = datetime(2023, 12, 27, 7, 30, tzinfo=UTC)
HEALTH_UNIT = Unit("so-y-te", "Sở Y tế", "Sở Y tế")


def _candidate(number: int, name: str, award_id: str) -> Candidate:
    return Candidate(f"n-{number}", f"u-{number}", name, award_id)


CULTURE = _candidate(1, "Sở Văn hóa, Thể thao và Du lịch", FLAG)
HEALTH = _candidate(2, "Sở Y tế", FLAG)
PERSON_CANDIDATE = _candidate(3, "Bà Nguyễn Thị Phượng Huyền, Trường Cao đẳng Bắc Kạn", MERIT)
LATE = _candidate(4, "Đài Phát thanh và Truyền hình", MERIT)


def _voted(candidate: Candidate, yes: int, no: int, needed: int, result: LineResult) -> TallyLine:
    return TallyLine(
        nomination_id=candidate.nomination_id,
        unit_name=candidate.unit_name,
        award_id=candidate.award_id,
        yes=yes,
        no=no,
        abstain=0,
        needed=needed,
        result=result,
    )


_UNITS = ("Sở Văn hóa, Thể thao và Du lịch", "Sở Y tế", "Ban Dân tộc", "Trường Cao đẳng Bắc Kạn")
_TABLE = ScoreTable(
    (
        Criterion("I.1", "Hoàn thành chỉ tiêu chuyên môn", "I", Decimal(80)),
        Criterion("I.2", "Cải cách hành chính", "I", Decimal(20)),
        Criterion(code="II", name="Điểm thưởng", group="II", maximum=Decimal(5), kind=CriterionKind.BONUS),
    ),
    bonus_maximum=Decimal(5),
    version=1,
)


def _scored(number: int, name: str) -> ScoreLine:
    points = (Decimal(78) - number, Decimal("19.5"), Decimal(1))
    total = sum(points, Decimal(0))
    sheet = KeptSheet("", points)
    return ScoreLine(
        f"u-{number}",
        name,
        self_score=total,
        cross_score=total,
        final_score=total,
        self_sheet=sheet,
        cross_sheet=sheet,
        final_sheet=sheet,
        place=number,
    )


ROUND = replace(
    blank_round(
        BlocYear(bloc_id="vhxh", year=2023, leader_unit_id="u-3", deputy_unit_id="u-4", member_unit_ids=()),
        AT,
        pack_id="2017-10",
    ),
    bloc_name="Khối thi đua Văn hóa - Xã hội",
    stage=RoundStage.COUNTED,
    scores=tuple(_scored(number, name) for number, name in enumerate(_UNITS, 1)),
    scores_due_at=AT,
    ballot_id="2023.vhxh.b1",
    slate=(CULTURE, HEALTH),
    tally=Tally(
        "2023.vhxh.b1",
        electorate=4,
        cast=3,
        quorum_needed=3,
        quorum_met=True,
        lines=(_voted(CULTURE, 3, 0, 3, LineResult.CARRIED), _voted(HEALTH, 1, 2, 3, LineResult.BELOW_THRESHOLD)),
    ),
    table=_TABLE,
)

_SEATS = (
    Seat("a-1", "Đỗ Quốc Khánh", "chair"),
    Seat("a-2", "Lê Thị Hạnh", "vice_chair"),
    Seat("a-3", "Trần Ngọc Ẩn", "member"),
    Seat("a-4", "Hoàng Giáng Hương", "member"),
    Seat("a-5", "Vũ Đức Thắng", "member"),
    Seat("a-6", "Quỳnh Như", "secretary", votes=False),
)

SITTING = Sitting(
    id="s-1",
    council_id="hoi-dong",
    council_name="Hội đồng Thi đua - Khen thưởng tỉnh Bắc Kạn",
    province_id="bac-kan",
    standing_body_id="so-noi-vu",
    founding_decision="Quyết định số 15/QĐ-UBND ngày 05 tháng 01 năm 2023",
    seats=_SEATS,
    agenda=(CULTURE, HEALTH, PERSON_CANDIDATE),
    stage=SittingStage.CONCLUDED,
    stage_since=AT,
    meets_at=datetime(2023, 12, 26, 1, 0, tzinfo=UTC),
    pack_id="2017-10",
    present=("a-1", "a-2", "a-3", "a-6"),
    opinions=(
        Opinion(
            account_id="a-5",
            name="Vũ Đức Thắng",
            choices={"n-1": Choice.YES, "n-2": Choice.NO, "n-3": Choice.YES},
            at=AT,
            remark="Đề nghị rà soát hồ sơ của Sở Y tế",
        ),
    ),
    ballot_id="s-1.b1",
    closes_at=AT,
    tally=Tally(
        "s-1.b1",
        electorate=5,
        cast=5,
        quorum_needed=4,
        quorum_met=True,
        lines=(
            _voted(CULTURE, 5, 0, 4, LineResult.CARRIED),
            _voted(HEALTH, 2, 3, 4, LineResult.BELOW_THRESHOLD),
            _voted(PERSON_CANDIDATE, 4, 1, 4, LineResult.CARRIED),
        ),
    ),
    guests=(Guest("Diễm Kiều", "Phó Chánh Văn phòng"),),
    stand_ins=(
        StandIn(
            member_id="a-4", account_id="a-7", name="Bích Ngọ", number="12/GUQ", dated_on=date(2023, 12, 20), came=True
        ),
    ),
    differing=(
        DifferingOpinion(
            account_id="a-3", name="Trần Ngọc Ẩn", text="Nên tổ chức thẩm định thực tế.", at=AT, nomination_id="n-2"
        ),
    ),
    set_aside=(SetAside(LATE, Aside.PUT_OFF, "Chờ kết luận kiểm tra", AT),),
)
TIE_SETTLED = replace(
    SITTING,
    tied=("n-1", "n-3"),
    tie_break=TieBreak(account_id="a-1", name="Đỗ Quốc Khánh", post="chair", reason="Thành tích nổi trội hơn", at=AT),
)

LETTER_OF_A_UNIT = replace(
    blank_nomination("2023.vhxh", HEALTH_UNIT.id, FLAG, AT, id="n-2", pack_id="2017-10"),
    unit_name=HEALTH_UNIT.name,
    stage=NominationStage.IN_BLOC,
    proposed_at=AT,
    dossier=(
        DocumentReference("", 0, "", kind="submission_letter"),
        DocumentReference("", 0, "", kind="achievement_report"),
    ),
    summary="Dẫn đầu khối thi đua.\nHoàn thành 12/12 chỉ tiêu được giao.",
)
OF_A_PERSON = replace(
    LETTER_OF_A_UNIT,
    id="n-3",
    round_id="",
    bloc_id="",
    award_id=MERIT,
    subject_kind=SubjectKind.INDIVIDUAL,
    subject_id="p-1",
    subject_name="Bà Nguyễn Thị Phượng Huyền",
    achieved_from=date(2022, 1, 1),
    achieved_to=date(2023, 12, 31),
)

RECORD = SubjectRecord(
    subject_id=HEALTH_UNIT.id,
    kind=SubjectKind.COLLECTIVE,
    name=HEALTH_UNIT.name,
    unit_id=HEALTH_UNIT.id,
    ratings=(Rating(2023, RatingLevel.EXCELLENT), Rating(2022, RatingLevel.GOOD)),
    honours=(
        Honour(MERIT, 2021, decision_number="2051/QĐ-UBND", decided_on=date(2021, 12, 30)),
        Honour(FLAG, 2020, decision_number="0009/QĐ-UBND", cancelled=True),
    ),
    initiatives=(
        Initiative(
            id="i-1",
            name="Số hóa hồ sơ bệnh án",
            scope="provincial",
            recognised_on=date(2023, 5, 4),
            decision_number="77/QĐ-SKHCN",
        ),
    ),
    disciplines=(Discipline("warning", date(2019, 3, 1), date(2020, 3, 1)),),
    attestations=(Attestation(2023, "targets_exceeded"), Attestation(2023, "unity", holds=False)),
    shares=(Share(2023, "advanced_worker", Ratio(21, 30)),),
)

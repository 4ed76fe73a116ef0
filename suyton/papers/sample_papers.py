"""Sample papers with fictitious data, for an office to check its details and templates."""

from collections.abc import Iterator
from dataclasses import replace
from datetime import UTC, date, datetime, time
from decimal import Decimal

from suyton.domain.audit import Entry
from suyton.domain.ballot.ballot import Candidate, LineResult, Tally, TallyLine
from suyton.domain.decision.procedure import DecisionStage
from suyton.domain.decision.state import Decision, DecisionKind, Recipient
from suyton.domain.documents import DocumentKind, DocumentReference
from suyton.domain.ministry_report_tables import TableLine, YearlyTable
from suyton.domain.nomination.outcomes.codes import CancellationGround
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.state import Nomination
from suyton.domain.record.record import SubjectRecord
from suyton.domain.roles_and_permissions import Role
from suyton.domain.round.procedure import RoundStage
from suyton.domain.round.score_table import ScoreLine
from suyton.domain.round.state import BlocRound
from suyton.domain.rules.award_rules import SubjectKind
from suyton.domain.rules.rulebook import AwardRule, Rulebook
from suyton.domain.sitting.past_events import SittingTimeline
from suyton.domain.sitting.procedure import SittingStage
from suyton.domain.sitting.state import Sitting
from suyton.domain.units.organisation import Seat, Unit
from suyton.domain.working_days import HANOI
from suyton.papers.achievement_report import build_achievement_report
from suyton.papers.bloc_minutes import build_bloc_minutes
from suyton.papers.case_history import build_case_history_paper
from suyton.papers.certificate import build_certificate_pages
from suyton.papers.council_minutes import build_council_minutes
from suyton.papers.decision import build_decision_content, build_signing_test_content
from suyton.papers.flag_order_sheet import build_flag_order_sheet
from suyton.papers.formatting import Content, LabelLookup
from suyton.papers.issuing_office import IssuingOffice
from suyton.papers.outcome_notices import build_award_notice, build_non_award_notice
from suyton.papers.prize_money_table import build_prize_money_table
from suyton.papers.signing_cover import build_signing_cover
from suyton.papers.submission_letter import build_submission_letter
from suyton.papers.submission_to_chairman import build_submission_to_chairman
from suyton.papers.vote_count import build_round_vote_record, build_sitting_vote_record
from suyton.papers.yearly_table import build_yearly_table_paper

SAMPLE_TIME = datetime(2024, 1, 5, 1, 30, tzinfo=UTC)
SAMPLE_UNIT = Unit("so-mau", "Sở Mẫu", "Sở M")
SAMPLE_LOOKUP_URL = "https://thidua.example.vn/verify/MAU"

Sample = tuple[DocumentKind, Content]

PREVIEWED_KINDS = (
    DocumentKind.DECISION,
    DocumentKind.CERTIFICATE,
    DocumentKind.MONEY_TABLE,
    DocumentKind.SUBMISSION_LETTER,
    DocumentKind.CERTIFICATE_OVERPRINT,
    DocumentKind.FLAG_ORDER_SHEET,
)
"""The kinds whose samples the administrator can open. The first three together show all of an office's details."""


def build_sample_content(
    kind: DocumentKind, office: IssuingOffice, rulebook: Rulebook, day: date, get_label: LabelLookup
) -> Content:
    decision = build_sample_decision(rulebook)
    match kind:
        case DocumentKind.SUBMISSION_LETTER:
            noon = datetime.combine(day, time(12), HANOI)
            nomination = replace(build_sample_nomination(rulebook), proposed_at=noon)
            return build_submission_letter(nomination, SAMPLE_UNIT, _pick_sample_award(rulebook), office, get_label)
        case DocumentKind.DECISION:
            return build_decision_content(decision, office, rulebook, day)[1]
        case DocumentKind.MONEY_TABLE:
            return build_prize_money_table(decision, office, rulebook, day, day)
        case DocumentKind.FLAG_ORDER_SHEET:
            return build_flag_order_sheet(decision, office, rulebook, day)
    return build_certificate_pages(decision, office, rulebook, day)


def list_sample_papers(office: IssuingOffice, rulebook: Rulebook, day: date, get_label: LabelLookup) -> list[Sample]:
    """List at least one sample of every kind of document."""
    return [
        *((kind, build_sample_content(kind, office, rulebook, day, get_label)) for kind in PREVIEWED_KINDS),
        *_build_nomination_samples(office, rulebook, day, get_label),
        *_build_vote_samples(office, rulebook, get_label),
        *_build_decision_samples(office, rulebook, day),
        (DocumentKind.YEARLY_TABLE, _build_yearly_table_sample(office, rulebook, day)),
        (DocumentKind.SIGNING_COVER, _build_signing_cover_sample(rulebook)),
        (DocumentKind.SIGNING_TEST, build_signing_test_content("Trần Thị Mẫu")),
    ]


def _build_nomination_samples(
    office: IssuingOffice, rulebook: Rulebook, day: date, get_label: LabelLookup
) -> Iterator[Sample]:
    case = build_sample_nomination(rulebook)
    award = rulebook.award(case.award_id)

    record = SubjectRecord(subject_id="mau", kind=case.subject_kind, name=case.subject_name, unit_id=case.unit_id)
    report = build_achievement_report(case, SAMPLE_UNIT, record, None, {award.id: award}, office, get_label)
    yield DocumentKind.ACHIEVEMENT_REPORT, report

    decision = replace(build_sample_decision(rulebook), number="01/QĐ-UBND")
    yield DocumentKind.NOTICE_OF_AWARD, build_award_notice(decision, decision.recipients[0], office, award, day)
    yield DocumentKind.NOTICE_OF_NON_AWARD, build_non_award_notice(case, office, award, "Chưa đủ điều kiện")

    entry = Entry(
        chain=case.chain,
        key="mau",
        tag="unit:nomination:proposed",
        at=SAMPLE_TIME,
        account_id="",
        account_name="Lê Văn Mẫu",
        role=Role.UNIT_OFFICER,
        scope_id=case.unit_id,
        stage_from=NominationStage.NEW,
        stage_to=case.stage,
    )
    summary = [("Hình thức", award.name_vi)]
    history = build_case_history_paper(case.title, summary, [(1, entry.account_name, entry)], office, get_label)
    yield DocumentKind.CASE_HISTORY, history


def _build_vote_samples(office: IssuingOffice, rulebook: Rulebook, get_label: LabelLookup) -> Iterator[Sample]:
    case = build_sample_nomination(rulebook)
    award_names = {case.id: rulebook.award(case.award_id).name_vi}
    candidate = Candidate(case.id, case.unit_id, case.unit_name, case.award_id)
    votes = TallyLine(
        case.id, case.unit_name, case.award_id, yes=1, no=0, abstain=0, needed=1, result=LineResult.CARRIED
    )
    tally = Tally("mau", electorate=1, cast=1, quorum_needed=1, quorum_met=True, lines=(votes,))

    round_ = _build_sample_round(candidate, tally)
    yield DocumentKind.BLOC_MINUTES, build_bloc_minutes(round_, SAMPLE_TIME, {}, office, award_names, rulebook)
    yield DocumentKind.VOTE_COUNT_RECORD, build_round_vote_record(round_, SAMPLE_TIME, office, award_names, rulebook)

    sitting = _build_sample_sitting(candidate, tally)
    timeline = SittingTimeline()
    yield DocumentKind.COUNCIL_MINUTES, build_council_minutes(sitting, office, award_names, timeline, {})
    yield DocumentKind.VOTE_COUNT_RECORD, build_sitting_vote_record(sitting, SAMPLE_TIME, office, award_names, timeline)

    cases_by_id = {case.id: replace(case, stage=NominationStage.AWAITING_DECISION, sitting_id=sitting.id)}
    submission = build_submission_to_chairman(sitting, cases_by_id, office, award_names, get_label)
    yield DocumentKind.SUBMISSION_TO_CHAIRMAN, submission


def _build_decision_samples(office: IssuingOffice, rulebook: Rulebook, day: date) -> Iterator[Sample]:
    grant = build_sample_decision(rulebook)
    grant_with_annex = replace(grant, recipients=grant.recipients * office.listed_up_to)
    state_award = next(award for award in rulebook.awards if award.is_decided_above)
    submission = replace(grant, kind=DecisionKind.FORWARD, award_id=state_award.id)

    amendment = replace(grant, refers_to_number="01/QĐ-UBND", explanation="Hồ sơ ghi sai.")
    renamed_recipient = replace(grant.recipients[0], corrected_name="Ông Nguyễn Văn Mậu")
    correction = replace(amendment, kind=DecisionKind.CORRECT, recipients=(renamed_recipient,))
    cancellation = replace(amendment, kind=DecisionKind.CANCEL, ground=CancellationGround.FALSE_DECLARATION)

    for decision in (grant_with_annex, submission, correction, cancellation):
        yield build_decision_content(decision, office, rulebook, day, lookup_url=SAMPLE_LOOKUP_URL, refers_on=day)


def _build_signing_cover_sample(rulebook: Rulebook) -> Content:
    warnings = ["Ông Nguyễn Văn Mẫu. Hồ sơ từng bị tạm dừng."]
    return build_signing_cover(build_sample_decision(rulebook), warnings, SAMPLE_LOOKUP_URL, SAMPLE_TIME)


def _build_yearly_table_sample(office: IssuingOffice, rulebook: Rulebook, day: date) -> Content:
    award = _pick_sample_award(rulebook)
    line = TableLine("1", award.name_vi, award.name_en, award_id=(award.id,))
    table = YearlyTable("0603", "Biểu mẫu", "Sample", award.citation, columns=(line,), rows=(line,))
    return build_yearly_table_paper(table, {}, day.year, office, day)


def build_alignment_test_page(office: IssuingOffice, rulebook: Rulebook, award_id: str, day: date) -> Content:
    """Build a sample certificate with rulers, to align the printer with preprinted stock."""
    decision = build_sample_decision(rulebook)
    decision = replace(decision, award_id=award_id, recipients=decision.recipients[:1])
    return {**build_certificate_pages(decision, office, rulebook, day), "ruled": True}


def _pick_sample_award(rulebook: Rulebook) -> AwardRule:
    needed_kinds = {SubjectKind.INDIVIDUAL, SubjectKind.COLLECTIVE}
    return next(award for award in rulebook.awards if needed_kinds <= set(award.subjects))


def build_sample_nomination(rulebook: Rulebook) -> Nomination:
    award = _pick_sample_award(rulebook)
    return Nomination(
        id="mau",
        round_id="2023.mau",
        bloc_id="mau",
        province_id="",
        standing_body_id="",
        unit_id=SAMPLE_UNIT.id,
        unit_name=SAMPLE_UNIT.name,
        award_id=award.id,
        year=2023,
        pack_id=rulebook.pack_id,
        pack_sha256=rulebook.pack_sha256,
        pack_reason="",
        stage=NominationStage.IN_BLOC,
        stage_since=SAMPLE_TIME,
        proposed_at=SAMPLE_TIME,
        dossier=tuple(DocumentReference("", 0, "", kind=kind) for kind in award.dossier),
        summary="Hoàn thành xuất sắc nhiệm vụ năm 2023.",
        subject_kind=SubjectKind.INDIVIDUAL,
        subject_name="Ông Nguyễn Văn Mẫu",
        achieved_from=date(2023, 1, 1),
        achieved_to=date(2023, 12, 31),
    )


def _build_sample_round(candidate: Candidate, tally: Tally) -> BlocRound:
    return BlocRound(
        id="2023.mau",
        bloc_id="mau",
        bloc_name="Khối thi đua Mẫu",
        province_id="",
        standing_body_id="",
        year=2023,
        leader_unit_id=SAMPLE_UNIT.id,
        deputy_unit_id="",
        stage=RoundStage.COUNTED,
        stage_since=SAMPLE_TIME,
        scores=(ScoreLine(SAMPLE_UNIT.id, SAMPLE_UNIT.name, final_score=Decimal(95), place=1),),
        scores_due_at=SAMPLE_TIME,
        pack_id="",
        pack_sha256="",
        pack_reason="",
        ballot_id=tally.ballot_id,
        slate=(candidate,),
        tally=tally,
    )


def _build_sample_sitting(candidate: Candidate, tally: Tally) -> Sitting:
    chair = Seat("mau", "Trần Thị Mẫu", "chair")
    return Sitting(
        id="mau",
        council_id="",
        council_name="Hội đồng Thi đua - Khen thưởng",
        province_id="",
        standing_body_id="",
        founding_decision="Quyết định số 01/QĐ-UBND",
        seats=(chair,),
        agenda=(candidate,),
        stage=SittingStage.CONCLUDED,
        stage_since=SAMPLE_TIME,
        meets_at=SAMPLE_TIME,
        pack_id="",
        present=(chair.account_id,),
        ballot_id=tally.ballot_id,
        closes_at=SAMPLE_TIME,
        tally=tally,
    )


def build_sample_decision(rulebook: Rulebook) -> Decision:
    return Decision(
        id="mau",
        award_id=_pick_sample_award(rulebook).id,
        title="Tặng thưởng thành tích năm 2023",
        province_id="",
        standing_body_id="",
        recipients=(
            Recipient(
                nomination_id="mau-1",
                unit_id=SAMPLE_UNIT.id,
                unit_name=SAMPLE_UNIT.name,
                name="Ông Nguyễn Văn Mẫu",
                subject_kind=SubjectKind.INDIVIDUAL,
                name_at_achievement="Sở Mẫu cũ",
                prize_vnd=2_700_000,
                merit="Đã hoàn thành xuất sắc nhiệm vụ năm 2023",
            ),
            Recipient("mau-2", SAMPLE_UNIT.id, SAMPLE_UNIT.name, prize_vnd=5_400_000),
        ),
        signer_id="",
        signer_name="Trần Thị Mẫu",
        signer_role=Role.VICE_CHAIRMAN,
        stage=DecisionStage.IN_SIGNING,
        stage_since=SAMPLE_TIME,
        total_vnd=8_100_000,
        fund="Quỹ thi đua, khen thưởng của tỉnh",
    )

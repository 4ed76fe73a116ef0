"""Sample papers with fictitious data, for an office to check its details and templates."""

from dataclasses import replace
from datetime import UTC, date, datetime, time

from suyton.domain.decision.procedure import DecisionStage
from suyton.domain.decision.state import Decision, Recipient
from suyton.domain.documents import DocumentKind, DocumentReference
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.nomination.state import Nomination
from suyton.domain.roles_and_permissions import Role
from suyton.domain.rules.award_rules import SubjectKind
from suyton.domain.rules.rulebook import AwardRule, Rulebook
from suyton.domain.units.organisation import Unit
from suyton.domain.working_days import HANOI
from suyton.papers.certificate import build_certificate_pages
from suyton.papers.decision import build_decision_content
from suyton.papers.flag_order_sheet import build_flag_order_sheet
from suyton.papers.formatting import Content, LabelLookup
from suyton.papers.issuing_office import IssuingOffice
from suyton.papers.prize_money_table import build_prize_money_table
from suyton.papers.submission_letter import build_submission_letter

SAMPLE_TIME = datetime(2024, 1, 5, 1, 30, tzinfo=UTC)
SAMPLE_UNIT = Unit("so-mau", "Sở Mẫu", "Sở M")

KINDS_WITH_SAMPLES = (
    DocumentKind.DECISION,
    DocumentKind.CERTIFICATE,
    DocumentKind.MONEY_TABLE,
    DocumentKind.SUBMISSION_LETTER,
    DocumentKind.CERTIFICATE_OVERPRINT,
    DocumentKind.FLAG_ORDER_SHEET,
)
"""The first three together show all of an office's details."""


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

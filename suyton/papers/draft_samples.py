"""Sample papers with fictitious data, for an office to check its details and templates."""

from dataclasses import replace
from datetime import UTC, date, datetime, time

from suyton.domain.authority import Role
from suyton.domain.calendar import HANOI
from suyton.domain.decision.decision import Decision, DecisionStage, Recipient
from suyton.domain.documents import DocumentKind, DocumentReference
from suyton.domain.nomination.nomination import Nomination
from suyton.domain.nomination.procedure import NominationStage
from suyton.domain.rules.rulebook import AwardRule, Rulebook
from suyton.domain.rules.terms import SubjectKind
from suyton.domain.units.organisation import Unit
from suyton.papers.certificate import certificates_of
from suyton.papers.decision import build_decision_content
from suyton.papers.flag_order import flag_order_of
from suyton.papers.money_table import money_table_of
from suyton.papers.office import IssuingOffice
from suyton.papers.phrases import Content, TermLookup
from suyton.papers.submission_letter import submission_letter

AT = datetime(2024, 1, 5, 1, 30, tzinfo=UTC)
UNIT = Unit("so-mau", "Sở Mẫu", "Sở M")

SAMPLED = (
    DocumentKind.DECISION,
    DocumentKind.CERTIFICATE,
    DocumentKind.MONEY_TABLE,
    DocumentKind.SUBMISSION_LETTER,
    DocumentKind.CERTIFICATE_OVERPRINT,
    DocumentKind.FLAG_ORDER_SHEET,
)
"""The kinds that have a sample. The first three together show all of an office's details."""


def build_sample_content(
    kind: DocumentKind, office: IssuingOffice, rulebook: Rulebook, on: date, terms: TermLookup
) -> Content:
    """Build the content of a sample paper about fictitious people."""
    decision = sample_decision(rulebook)
    match kind:
        case DocumentKind.SUBMISSION_LETTER:
            at = datetime.combine(on, time(12), HANOI)
            nomination = replace(sample_nomination(rulebook), proposed_at=at)
            return submission_letter(nomination, UNIT, _award(rulebook), office, terms)
        case DocumentKind.DECISION:
            return build_decision_content(decision, office, rulebook, on)[1]
        case DocumentKind.MONEY_TABLE:
            return money_table_of(decision, office, rulebook, on, on)
        case DocumentKind.FLAG_ORDER_SHEET:
            return flag_order_of(decision, office, rulebook, on)
    return certificates_of(decision, office, rulebook, on)


def ruled_certificate(office: IssuingOffice, rulebook: Rulebook, award_id: str, on: date) -> Content:
    """Build a sample certificate with rulers, to align the printer with preprinted stock."""
    decision = sample_decision(rulebook)
    decision = replace(decision, award_id=award_id, recipients=decision.recipients[:1])
    return {**certificates_of(decision, office, rulebook, on), "ruled": True}


def _award(rulebook: Rulebook) -> AwardRule:
    """Return the first award open to both individuals and collectives."""
    both = {SubjectKind.INDIVIDUAL, SubjectKind.COLLECTIVE}
    return next(one for one in rulebook.awards if both <= set(one.subjects))


def sample_nomination(rulebook: Rulebook) -> Nomination:
    """Make a nomination of a fictitious person."""
    award = _award(rulebook)
    return Nomination(
        id="mau",
        round_id="2023.mau",
        bloc_id="mau",
        province_id="",
        standing_body_id="",
        unit_id=UNIT.id,
        unit_name=UNIT.name,
        award_id=award.id,
        year=2023,
        pack_id=rulebook.pack_id,
        pack_sha256=rulebook.pack_sha256,
        pack_reason="",
        stage=NominationStage.IN_BLOC,
        stage_since=AT,
        proposed_at=AT,
        dossier=tuple(DocumentReference("", 0, "", kind=kind) for kind in award.dossier),
        summary="Hoàn thành xuất sắc nhiệm vụ năm 2023.",
        subject_kind=SubjectKind.INDIVIDUAL,
        subject_name="Ông Nguyễn Văn Mẫu",
        achieved_from=date(2023, 1, 1),
        achieved_to=date(2023, 12, 31),
    )


def sample_decision(rulebook: Rulebook) -> Decision:
    """Make a decision, with prize money, for a fictitious person and a renamed unit."""
    return Decision(
        id="mau",
        award_id=_award(rulebook).id,
        title="Tặng thưởng thành tích năm 2023",
        province_id="",
        standing_body_id="",
        recipients=(
            Recipient(
                "mau-1",
                UNIT.id,
                UNIT.name,
                name="Ông Nguyễn Văn Mẫu",
                subject_kind=SubjectKind.INDIVIDUAL,
                name_at_achievement="Sở Mẫu cũ",
                prize_vnd=2_700_000,
                merit="Đã hoàn thành xuất sắc nhiệm vụ năm 2023",
            ),
            Recipient("mau-2", UNIT.id, UNIT.name, prize_vnd=5_400_000),
        ),
        signer_id="",
        signer_name="Trần Thị Mẫu",
        signer_role=Role.VICE_CHAIRMAN,
        stage=DecisionStage.IN_SIGNING,
        stage_since=AT,
        total_vnd=8_100_000,
        fund="Quỹ thi đua, khen thưởng của tỉnh",
    )
